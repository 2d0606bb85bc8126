// The metrics of one store that only MONITOR (the `trace`) can fill. `recorder.ts` has those of the other sources.

import { groupBy, MS_PER_SECOND } from '../model/basics.js';
import type { Source } from '../model/events.js';
import type { UnmatchedCause } from '../model/traced-events.js';
import { TRACED_MODE } from './catalogue/events.js';
import type { POLICY_FAMILIES, TRACE_FAMILIES } from './catalogue/exporter.js';
import type { LEDGER_FAMILIES } from './catalogue/ledger.js';
import type { FamilySpec } from './catalogue/spec.js';
import type { FamiliesOf, ResourceNames } from './families.js';
import type { ResourceMetrics, SourceTraits } from './resource-metrics.js';
import type { EarlyEnd } from './series.js';

/** Creates the recorder of one source. `reactionsOf` picks that source's reactions from an entry of the catalogue. */
export type RecorderOf = (
  reactionsOf: (spec: FamilySpec) => object | undefined,
  traits?: Partial<SourceTraits>,
) => ResourceMetrics;

interface TraceFamilies {
  readonly trace: FamiliesOf<typeof TRACE_FAMILIES>;
  readonly ledger: FamiliesOf<typeof LEDGER_FAMILIES>;
  readonly policy: FamiliesOf<typeof POLICY_FAMILIES>;
}

export function createTraceMetrics(
  { trace, ledger, policy }: TraceFamilies,
  names: ResourceNames,
  recorderOf: RecorderOf,
) {
  const tracedHolds = recorderOf(
    ({ sources, onAny }) => (sources.includes('trace_always') ? onAny : undefined),
    {
      earlyEndOf: earlyEndOfTraced,
    },
  );
  const tracedRecorderOf = (source: Source) =>
    recorderOf(({ sources, on }) => (sources.includes(source) ? on : undefined), {
      seedsOf: ({ seeds, tracedSeeds }) => tracedSeeds ?? seeds,
      earlyEndOf: earlyEndOfTraced,
    });
  return {
    tracedHolds,
    tracedLosses: tracedRecorderOf('trace'),
    tracedCalls: tracedRecorderOf('trace_always'),
    /** Removes those hold metrics of a resource that can be counted only while MONITOR runs all the time. */
    withdrawTracedHolds: (resource: string) =>
      tracedHolds.withdraw(resource, ({ sources }) => !sources.includes('watch')),
    /** Publishes the state of MONITOR tracing. @param state undefined with `--trace off` */
    publishTracing: (state: { readonly mode: string; readonly reason: string } | undefined) => {
      if (state) for (const family of Object.values(trace)) if (family !== trace.tracing) family.seed();
      const value = Number(state?.reason === 'ok');
      trace.tracing.publish(state ? [{ values: [state.mode, state.reason], value }] : []);
    },
    countTraceStream: (openMs: number, bytes: number) => {
      trace.trace_open_seconds_total.series().inc(openMs / MS_PER_SECOND);
      trace.trace_bytes_total.series().inc(bytes);
    },
    countTraceCpu: (ms: number) => trace.trace_cpu_seconds_total.series().inc(ms / MS_PER_SECOND),
    countUnfollowed: (reason: string) => trace.trace_unfollowed_expiries_total.series(reason).inc(),
    countUnmatched: (resource: string, cause: UnmatchedCause) =>
      ledger.release_unmatched_total.series(names.shownAs(resource), cause).inc(),
    /**
     * Replaces all series of the gauge `refusals_expected`. It is 1 if a resource's failed acquires in MONITOR are
     * normal, such as those of processes that wait to become the leader.
     */
    publishExpectedRefusals: (all: readonly (readonly [resource: string, isExpected: boolean])[]) =>
      policy.refusals_expected.publish(
        [...groupBy(all, ([resource]) => names.shownAs(resource))].map(([name, some]) => ({
          values: [name, TRACED_MODE],
          value: Number(some.every(([, isExpected]) => isExpected)),
        })),
      ),
  };
}

/**
 * Lets a new series show its count after one scrape, instead of 0 for all of `--first-increment-hold`, if it needs
 * MONITOR to run all the time. Such a series may be short-lived, because it is removed while MONITOR is closed.
 */
function earlyEndOfTraced({ sources }: FamilySpec): EarlyEnd | undefined {
  return sources.includes('watch') || sources.includes('trace') ? undefined : 'after_first_page';
}
