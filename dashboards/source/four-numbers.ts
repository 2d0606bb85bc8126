import { RECORDED } from '../../exporter/model/across-exporters.js';
import { LEASE_USE as LEASE } from '../../exporter/model/counts.js';
import { attempts, FAILED, NAMED, REFUSED, recordedRenewals, renewalsPerMinute } from './common-queries.js';
import { counted, unmatched, zeroIfMeasured } from './counts.js';
import {
  BY_RESOURCE,
  maxBy,
  ONE_RESOURCE,
  quantile,
  rate,
  saturatedQuantile,
  share,
  sumBy,
} from './expressions.js';
import { timeseries } from './graph-panel.js';
import { SERIES_LINK } from './links.js';
import { NOTHING } from './meaning.js';
import { family, largestBucket, lookup, recorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { failureShare, perPoint, RULE_STEP } from './recorded-sums.js';
import { ANY, FAILURES, LEASE_USE } from './steps.js';
import { ofTeam } from './teams.js';

/** Every resource is drawn, because a ranking by traffic would hide a rare lock in trouble. */
const GRAPH = { width: 6, height: 9, link: SERIES_LINK } as const;

/** Queries for the rates and the P99 of each resource. */
interface Figures {
  failureShare(reasons: string): string;
  readonly leaseUse: string;
  readonly leaseUseBeyondBuckets: string;
  readonly renewals: string;
  readonly graph: typeof GRAPH & { readonly minStep?: string };
  readonly noData: Readonly<Record<'calls' | 'holds', string>>;
  /** The last sentence of a description. */
  readonly scope: string;
}

const RECORDED_P99 = perPoint('max', recorded(RECORDED.leaseUseP99));

const FIGURES = {
  recorded: {
    failureShare: (reasons) => failureShare(reasons, '$__interval'),
    leaseUse: `${RECORDED_P99} >= 0`,
    leaseUseBeyondBuckets: `${maxBy(ONE_RESOURCE, RECORDED_P99)} >= ${largestBucket(LEASE.metric)}`,
    // Where rules run less often than the step, a point without a sample would become 0.
    renewals: recordedRenewals(
      `${perPoint('avg', recorded(RECORDED.renewals))} or ${recorded(RECORDED.renewals)}`,
    ),
    graph: { ...GRAPH, minStep: RULE_STEP },
    noData: { calls: NOTHING.recordedCalls, holds: NOTHING.recordedHolds },
    scope: 'Over five minutes and all pods. Click a line to choose one pod.',
  },
  scraped: {
    failureShare: (reasons) =>
      share(sumBy(ONE_RESOURCE, rate(family('acquire_failures_total', reasons))), attempts(ONE_RESOURCE)),
    leaseUse: quantile(LEASE.quantile, LEASE.metric, ONE_RESOURCE),
    leaseUseBeyondBuckets: saturatedQuantile(LEASE.quantile, LEASE.metric, ONE_RESOURCE),
    renewals: renewalsPerMinute(rate(family('renewals_total'))),
    graph: GRAPH,
    noData: NOTHING,
    scope: 'With sidecars, Instance chooses one pod.',
  },
} as const satisfies Record<string, Figures>;

/** The four numbers as graphs by resource. Fills one row. Only scraped series can show one pod. */
export function fourNumbers(from: keyof typeof FIGURES): PanelSource[] {
  const figures = FIGURES[from];
  return [failures(figures), leaseUse(figures), returnedZero(), renewals(figures)];
}

function failures(figures: Figures): PanelSource {
  const expected = `on (${ONE_RESOURCE.join(', ')}) min_over_time(${lookup('refusals_expected')}[$__range] @ end()) == 1`;
  return timeseries({
    ...figures.graph,
    title: 'Failure rate (dashed: refused)',
    description: `Good: near 0. Share of calls that got no lock, in two parts. Solid: they gave up waiting, or failed. Dashed: they were turned away at once, as a try is by a holder; no alert pages for that. Grey lines do no harm, as with the standbys of a leader. ${figures.scope}`,
    noData: figures.noData.calls,
    unit: 'percentunit',
    softMax: 0.05,
    steps: FAILURES,
    queries: [
      {
        legend: NAMED,
        expr: maxBy(BY_RESOURCE, `${ofTeam(figures.failureShare(FAILED))}\nunless ${expected}`),
      },
      {
        legend: `${NAMED}, harmless`,
        meaning: 'unknown',
        expr: maxBy(BY_RESOURCE, `${ofTeam(figures.failureShare(FAILED))}\nand ${expected}`),
        due: 'trouble',
      },
      {
        legend: NAMED,
        isDashed: true,
        expr: `${maxBy(BY_RESOURCE, ofTeam(figures.failureShare(REFUSED)))} > 0`,
      },
    ],
  });
}

function leaseUse(figures: Figures): PanelSource {
  return timeseries({
    ...figures.graph,
    title: 'Hold P99 ÷ lease',
    description: `Good: below 80 %. The share of a lease that passed before the release or the next renewal. At 100 % a lock ends while it is needed: lengthen the lease, or shorten the work. A hold counts when it ends. ${figures.scope}`,
    noData: figures.noData.holds,
    unit: 'percentunit',
    softMax: 1,
    steps: LEASE_USE,
    queries: [
      {
        legend: NAMED,
        expr: maxBy(BY_RESOURCE, ofTeam(figures.leaseUse)),
      },
      {
        legend: `${NAMED} beyond the largest bucket`,
        expr: ofTeam(figures.leaseUseBeyondBuckets),
        due: 'trouble',
      },
    ],
  });
}

function returnedZero(): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Unlock returned 0: lock gone',
    description:
      'Good: no bars. Releases that found the lock gone or another’s, because it was lost. “By a bug”: no lock was lost, but the caller sent a wrong token or never had the lock.',
    noData: NOTHING.losses,
    unit: 'locale',
    bars: true,
    steps: ANY('bad'),
    queries: [
      { legend: NAMED, expr: sumBy(BY_RESOURCE, ofTeam(zeroIfMeasured(counted('notOwned', 'bar')))) },
      {
        legend: `${NAMED}, by a bug`,
        meaning: 'warn',
        expr: sumBy(BY_RESOURCE, ofTeam(unmatched('bar'))),
        due: 'trouble',
      },
    ],
  });
}

function renewals(figures: Figures): PanelSource {
  return timeseries({
    ...figures.graph,
    title: 'Renewals a minute',
    description: `Good: in step with long holds. A line that rises and stays may be a holder that hangs while its watchdog renews. A line that falls to 0 during long work is followed by losses. ${figures.scope}`,
    noData: figures.noData.holds,
    unit: 'opm',
    softMax: 5,
    queries: [{ legend: NAMED, expr: sumBy(BY_RESOURCE, ofTeam(figures.renewals)) }],
  });
}
