import type { Clock } from '../../contract/clock.js';
import { ChangeStream } from '../../exporter/inference/watch/change-stream.js';
import { Quota } from '../../exporter/store/limits.js';

/** A stream that no other store shares. */
export function loneStream(clock: Clock): ChangeStream {
  return new ChangeStream({ clock, joinUnread: (used) => new Quota().join(used, 200_000), onEnd: () => {} });
}
