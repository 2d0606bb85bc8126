import { RECORDED } from '../../exporter/model/across-exporters.js';
import { LEASE_USE as LEASE } from '../../exporter/model/counts.js';
import { attempts, FAILED, NAMED, REFUSED, renewalsPerMinute } from './common-queries.js';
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
import { family, largestBucket, recorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { outcomeShare, perPoint, RULE_STEP } from './recorded-sums.js';
import { ANY, FAILURES, LEASE_USE } from './steps.js';
import { ofTeam, unlessOtherTeam } from './teams.js';

/**
 * Settings common to the four graphs. Each draws every resource, because a top list by traffic would hide a rarely used
 * lock that has a problem.
 */
const GRAPH = { width: 6, height: 8, link: SERIES_LINK, minStep: RULE_STEP } as const;

/** Queries for the rates and the P99 of each resource. */
interface Figures {
  readonly failed: string;
  readonly refused: string;
  readonly leaseUse: string;
  readonly leaseUseBeyondBuckets: string;
  readonly renewals: string;
  readonly noData: Readonly<Record<'calls' | 'holds', string>>;
  readonly standbys: string;
  /** The end of the panel's description, which says what time and which pods a point covers. */
  readonly scope: string;
}

const RECORDED_P99 = perPoint('max', recorded(RECORDED.leaseUseP99));

/**
 * Makes a query on raw series match the recording rules: it uses 5-minute rates, and takes the maximum of each step.
 */
const asRecorded = (figure: string) =>
  `max_over_time((${figure.replaceAll('$__rate_interval', '5m')})[$__interval:${RULE_STEP}])`;
const scrapedShare = (reasons: string) =>
  asRecorded(
    share(sumBy(ONE_RESOURCE, rate(family('acquire_failures_total', reasons))), attempts(ONE_RESOURCE)),
  );

const FIGURES = {
  recorded: {
    failed: ofTeam(perPoint('max', outcomeShare('failed'))),
    refused: ofTeam(perPoint('max', outcomeShare('refused'))),
    leaseUse: ofTeam(`${RECORDED_P99} >= 0`),
    leaseUseBeyondBuckets: ofTeam(`${RECORDED_P99} >= ${largestBucket(LEASE.metric)}`),
    renewals: ofTeam(perPoint('max', recorded(RECORDED.renewalsPerMinute))),
    noData: { calls: NOTHING.recordedCalls, holds: NOTHING.recordedHolds },
    standbys: 'are left out',
    scope:
      'Each point is the worst five minutes since the point before, over all pods. Click a line to choose one pod.',
  },
  scraped: {
    failed: scrapedShare(FAILED),
    refused: scrapedShare(REFUSED),
    leaseUse: asRecorded(quantile(LEASE.quantile, LEASE.metric, ONE_RESOURCE)),
    leaseUseBeyondBuckets: asRecorded(saturatedQuantile(LEASE.quantile, LEASE.metric, ONE_RESOURCE)),
    renewals: asRecorded(renewalsPerMinute(rate(family('renewals_total')))),
    noData: NOTHING,
    standbys: 'count too, and do no harm',
    scope:
      'Each point is the worst five minutes since the point before. With sidecars, Instance chooses one pod.',
  },
} as const satisfies Record<string, Figures>;

/**
 * One row of four graphs by resource: failure rate, lease used, unlocks that returned 0, and renewals. They read either
 * recording rules or scraped series. Only the scraped series can be filtered to one pod.
 */
export function fourNumbers(from: keyof typeof FIGURES): PanelSource[] {
  const figures = FIGURES[from];
  return [failures(figures), leaseUse(figures), returnedZero(), renewals(figures)];
}

function failures(figures: Figures): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Failure rate',
    description: `Good: near 0. Share of the calls that gave up waiting, or had an error. “Refused” are those that found the lock held and did not wait; no alert pages for them. The standbys of a leader or a cron job ${figures.standbys}. ${figures.scope}`,
    noData: figures.noData.calls,
    unit: 'percentunit',
    softMax: 0.05,
    steps: FAILURES,
    queries: [
      { legend: NAMED, expr: maxBy(BY_RESOURCE, figures.failed) },
      { legend: `${NAMED}, refused`, expr: `${maxBy(BY_RESOURCE, figures.refused)} > 0` },
    ],
  });
}

function leaseUse(figures: Figures): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Lease used, P99',
    description: `Good: below 80 %. Hold time against the lease: the share that passed before the release or the next renewal. At 100 % a lock ends while it is needed: lengthen the lease, or shorten the work. A hold counts when it ends. ${figures.scope}`,
    noData: figures.noData.holds,
    unit: 'percentunit',
    softMax: 1,
    steps: LEASE_USE,
    queries: [
      {
        legend: NAMED,
        expr: maxBy(BY_RESOURCE, figures.leaseUse),
      },
      {
        legend: `${NAMED} beyond the largest bucket`,
        expr: maxBy(BY_RESOURCE, figures.leaseUseBeyondBuckets),
        due: 'trouble',
      },
    ],
  });
}

function returnedZero(): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Unlock returned 0',
    description:
      'Good: no bars. Releases that found the lock gone or another’s, because it was lost. “By a bug”: no lock was lost, but the caller sent a wrong token or never had the lock.',
    noData: NOTHING.losses,
    unit: 'locale',
    bars: true,
    steps: ANY('bad'),
    queries: [
      {
        legend: NAMED,
        expr: sumBy(BY_RESOURCE, unlessOtherTeam(zeroIfMeasured(counted('notOwned', 'bar')))),
      },
      {
        legend: `${NAMED}, by a bug`,
        meaning: 'warn',
        expr: sumBy(BY_RESOURCE, unlessOtherTeam(unmatched('bar'))),
        due: 'trouble',
      },
    ],
  });
}

function renewals(figures: Figures): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Renewals a minute',
    description: `Good: in step with long holds. A line that rises and stays may be a holder that hangs while its watchdog renews. A line that falls to 0 during long work is followed by losses. ${figures.scope}`,
    noData: figures.noData.holds,
    unit: 'opm',
    softMax: 5,
    queries: [{ legend: NAMED, expr: sumBy(BY_RESOURCE, figures.renewals) }],
  });
}
