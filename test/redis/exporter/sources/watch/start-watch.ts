import { expect, vi } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import { lockKeys, prefixPattern, readPattern } from '../../../../../exporter/libraries/patterns.js';
import type { WatchPort, WatchReason } from '../../../../../exporter/model/source-states.js';
import type { Deployment } from '../../../../../exporter/redis/deployment.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { LiveWatch, type LiveWatchOptions } from '../../../../../exporter/sources/watch/watch.js';
import { loneStream } from '../../../../support/lone-stream.js';
import { ObservedEvents } from '../../../../support/observed-events.js';
import { waitFor } from '../../../../support/wait-for.js';

/** What a watch saw. */
export class Seen implements WatchPort {
  reason: WatchReason | undefined;
  /** Sweeps that the watch asked for. */
  sweeps = 0;
  /** Without the phases of lag, which depend on the machine. */
  readonly reasons: WatchReason[] = [];
  readonly events = new ObservedEvents();

  get grants() {
    return this.events.of('acquire');
  }
  get renewals() {
    return this.events.of('renew');
  }
  get ends() {
    return this.events.of('release', 'expired');
  }
  get counts() {
    return this.events.counts();
  }

  watchWasBlind() {}

  watchChanged(reason: WatchReason) {
    if (reason === 'lagging' || reason === this.reason) return;
    this.reason = reason;
    this.reasons.push(reason);
  }
}

export interface TestWatchOptions
  extends Partial<Pick<LiveWatchOptions, 'limit' | 'areNotificationsOn' | 'mayWatchAllKeys'>> {
  prefixes?: readonly string[];
  patterns?: readonly string[];
  /** Keys that count as locks once the watch is given their patterns. */
  later?: readonly string[];
  until?: WatchReason;
}

export interface TestWatch {
  watch: LiveWatch;
  seen: Seen;
  view: KeyspaceView;
  /** Waits for the next check of the server's data, to which the one after it is compared. */
  isChecked(): Promise<void>;
  /** Ends the watch and closes the deployment. */
  stop(): void;
}

/** Watches the keys that begin with `lock:`, and returns when the watch is as expected. */
export async function startWatch(
  deployment: Deployment,
  { until = 'ok', prefixes = ['lock:'], patterns: texts = [], later = [], ...options }: TestWatchOptions = {},
): Promise<TestWatch> {
  const seen = new Seen();
  const patterns = [...prefixes.map(prefixPattern), ...texts.map(readPattern)];
  const view = new KeyspaceView(() => 'r', seen.events.emit);
  const watch = new LiveWatch({
    deployment,
    view,
    lockKeys: lockKeys([...patterns, ...later.map(readPattern)]),
    patterns,
    limit: options.limit,
    areNotificationsOn: options.areNotificationsOn ?? false,
    mayWatchAllKeys: options.mayWatchAllKeys ?? false,
    streamOf: () => loneStream(systemClock()),
    onSetAside: () => {},
    clock: systemClock(),
    port: seen,
    onUnwatched: () => {},
    sweepSoon: () => {
      seen.sweeps += 1;
    },
    onInternalError: (error) => expect.fail(String(error)),
  });
  watch.start();
  const stop = () => {
    watch.stop();
    deployment.close();
  };
  await waitFor(() => seen.reason === until, { what: `the watch to be ${until}` });
  const isChecked = async () => {
    const { masters } = await deployment.knownNodes();
    const reads = masters.map((master) => vi.spyOn(master, 'readDataSet').mockClear());
    const isRead = () =>
      reads.every(({ mock }) => mock.settledResults.filter(({ type }) => type === 'fulfilled').length > 1);
    await waitFor(isRead, { what: 'a check of the data' });
  };
  return { seen, view, watch, isChecked, stop };
}
