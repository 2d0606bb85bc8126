import type { Clock } from '../../contract/clock.js';
import { Quota } from '../../exporter/model/quota.js';
import { ChangeStream } from '../../exporter/sources/watch/change-stream.js';

/** A stream that no other store shares. */
export function loneStream(clock: Clock): ChangeStream {
  return new ChangeStream({ clock, joinUnread: (used) => new Quota().join(used, 200_000), onEnd: () => {} });
}
