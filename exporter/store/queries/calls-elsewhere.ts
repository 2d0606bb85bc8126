// Says which calls of our lock client this exporter does not get, and where they are counted. Alerts link to the central
// exporter, but failing calls, waits and most hold times are known only to the exporter that a client reports to.

import { groupBy } from '../../model/basics.js';
import type { CountedFigures, HotLock } from '../../model/figures.js';
import { mayBeSaturated } from '../../model/hot-advice.js';
import { keepKey, type ShownKey } from '../../model/revealed.js';
import { WHERE_CALLS_ARE } from '../../model/verdict.js';
import type { StoreState } from '../state.js';
import type { Trouble } from '../troubles/troubles.js';

type Share = NonNullable<CountedFigures['callsElsewhere']>;

/** A resource whose calls the verdict does not cover, or covers only in part. */
export interface CallsElsewhere {
  readonly store: string;
  readonly resource: string;
  readonly statement: string;
  /** Where the calls are counted. */
  readonly advice: string;
  /**
   * The resource's busiest lock, if many holds kept it nearly always held in the last full minute. That is no problem by
   * itself, because Redis does not show whether any caller had to wait.
   */
  readonly busy?: ShownKey & Pick<HotLock, 'lock' | 'busyRatio'>;
}

/** The fields of a verdict that decide its `elsewhere`. */
interface Judged {
  readonly resources: readonly Pick<CallsElsewhere, 'store' | 'resource'>[];
  readonly reasons: readonly { readonly code: string; readonly resource?: string }[];
  readonly troubles: readonly Trouble[];
}

const STATEMENTS: Readonly<Record<Share, string>> = {
  all: 'the lock clients do not report to this exporter, so failing calls, waits and nearly used leases may be missing from this status',
  some: 'this status has only the calls of the lock clients that report to this exporter, and others may report to a sidecar',
};
const IF_NOWHERE =
  'If neither has them, the events reach no exporter: check the `url` and `token` of the emitter.';

/** By resource: whether all of its calls are reported to other exporters or to none, or some may be. */
export function callsElsewhere(state: StoreState, nowMs: number): Map<string, Share> {
  const { coverage, unreportedHolds, inference, sampling, settings } = state;
  // A sidecar's service may share any resource, and leaves no sign in Redis while all of its calls fail.
  const others = inference?.connections?.others ?? sampling?.names.otherExporters;
  const hasSidecars = others === 'some' && settings.sampleMode !== 'held';
  const unreported = new Set(unreportedHolds.resources(nowMs).map(({ resource }) => resource));
  const shares = new Map<string, Share>();
  for (const [resource, { showsUnpublished, hasClient }] of coverage.shown()) {
    if (showsUnpublished) shares.set(resource, 'all');
    else if (hasClient && (hasSidecars || (others !== 'none' && unreported.has(resource))))
      shares.set(resource, 'some');
  }
  return shares;
}

/** Turns each 0 into `null` that says only that the events do not come here. Counts that Redis has shown stay. */
export function withoutFalseZeros(figures: CountedFigures, share: Share | undefined): CountedFigures {
  if (share === undefined) return figures;
  if (share === 'some' && figures.calls) return { ...figures, callsElsewhere: share };
  const { outcomes, ...rest } = figures;
  return {
    ...rest,
    ...(outcomes?.failed ? { outcomes } : { calls: null }),
    callsElsewhere: share,
    releasedInTime: figures.releasedInTime || null,
    renewals: figures.renewals || null,
    notOwned: figures.notOwned || null,
  };
}

/** Adds `elsewhere` to a verdict, except for resources whose events it already reports as missing. */
export function withCallsElsewhere<Verdict extends Judged>(
  verdict: Verdict,
  state: StoreState,
  hot: readonly HotLock[],
  nowMs: number,
): Verdict {
  const shares = callsElsewhere(state, nowMs);
  const missing = new Set(
    verdict.reasons.flatMap((one) => (one.code === 'missing_events' ? one.resource : [])),
  );
  const busiestFirst = hot.filter(mayBeSaturated).sort((a, b) => b.busyRatio - a.busyRatio);
  const busy = groupBy(busiestFirst, ({ resource }) => resource);
  const elsewhere = verdict.resources.flatMap(({ store, resource }): CallsElsewhere[] => {
    const share = shares.get(resource);
    if (share === undefined || missing.has(resource)) return [];
    const advice = share === 'all' ? `${WHERE_CALLS_ARE} ${IF_NOWHERE}` : WHERE_CALLS_ARE;
    const note = { store, resource, statement: STATEMENTS[share], advice };
    const [busiest] = busy.get(resource) ?? [];
    const isNamed = verdict.troubles.some((one) => one.hot && one.resource === resource);
    if (busiest === undefined || isNamed) return [note];
    const { lock, busyRatio } = busiest;
    return [{ ...note, busy: { lock, ...keepKey(state.keyOf(lock)), busyRatio } }];
  });
  return elsewhere.length > 0 ? { ...verdict, elsewhere } : verdict;
}
