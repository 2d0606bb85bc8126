import { expect } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { prefixPattern } from '../../../../exporter/layouts/key-pattern.js';
import { KeyspaceView } from '../../../../exporter/sampler/known-keys/keyspace-view.js';
import type { ObservedChanges } from '../../../../exporter/sampler/known-keys/observed-changes.js';
import { ReportingResources } from '../../../../exporter/sampler/known-keys/reporting-resources.js';
import type { Deployment } from '../../../../exporter/sampler/nodes/deployment.js';
import type {
  FollowedEnd,
  FollowedLock,
  FollowPort,
  WatchPort,
  WatchReason,
} from '../../../../exporter/sampler/ports.js';
import { lockKeys } from '../../../../exporter/sampler/redis-queries/lock-keys.js';
import { LiveWatch } from '../../../../exporter/sampler/watch/live-watch.js';
import { waitFor } from '../../../support/wait-for.js';

/** What a watch saw. */
export class Seen implements FollowPort, WatchPort {
  reason: WatchReason | undefined;
  /** Sweeps that the watch asked for. */
  sweeps = 0;
  readonly reasons: WatchReason[] = [];
  readonly grants: (string | null)[] = [];
  readonly reports: FollowedLock['reports'][] = [];
  readonly renewals: number[] = [];
  readonly ends: FollowedEnd[] = [];
  readonly counts = { renewals: 0, handovers: 0, released: 0, expired: 0 };

  granted({ owner, reports }: FollowedLock) {
    this.reports.push(reports);
    this.grants.push(owner);
  }
  renewed(_: unknown, leftMs: number) {
    this.renewals.push(leftMs);
  }
  ended(_: unknown, end: FollowedEnd) {
    this.ends.push(end);
  }
  watchChanged(reason: WatchReason) {
    this.reason = reason;
    this.reasons.push(reason);
  }
  changesSeen(changes: Iterable<ObservedChanges>) {
    for (const change of changes)
      for (const kind of ['renewals', 'handovers', 'released', 'expired'] as const)
        this.counts[kind] += change[kind];
  }
}

export interface TestWatch {
  seen: Seen;
  view: KeyspaceView;
  /** Ends the watch and closes the deployment. */
  stop(): void;
}

/** Watches the keys that begin with `lock:`, and returns when the watch is as expected. */
export async function startWatch(
  deployment: Deployment,
  {
    limit = 500,
    until = 'ok',
    prefixes = ['lock:'],
  }: { prefixes?: readonly string[]; limit?: number; until?: WatchReason } = {},
): Promise<TestWatch> {
  const seen = new Seen();
  const patterns = prefixes.map(prefixPattern);
  const view = new KeyspaceView(() => 'r', undefined, undefined, new ReportingResources().marking(seen));
  const watch = new LiveWatch({
    deployment,
    view,
    lockKeys: lockKeys(patterns),
    patterns,
    limit,
    clock: systemClock(),
    port: seen,
    onUnwatched: () => {},
    sweepSoon: () => {
      seen.sweeps += 1;
    },
    reportFault: (error) => expect.fail(String(error)),
  });
  watch.start();
  const stop = () => {
    watch.stop();
    deployment.close();
  };
  await waitFor(() => seen.reason === until, { what: `the watch to be ${until}` });
  return { seen, view, stop };
}
