import { LEASE_USE as LEASE } from '../../exporter/model/counts.js';
import { failureRate, NAMED, REFUSED, renewalsPerMinute } from './common-queries.js';
import { counted, unmatched, zeroIfMeasured } from './counts.js';
import { BY_RESOURCE, maxBy, ONE_RESOURCE, quantile, rate, saturatedQuantile, sumBy } from './expressions.js';
import { timeseries } from './graph-panel.js';
import { SERIES_LINK } from './links.js';
import { NOTHING } from './meaning.js';
import { lookup } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { ANY, FAILURES, LEASE_USE } from './steps.js';
import { ofTeam } from './teams.js';

/** Every resource is drawn, because a ranking by traffic would hide a rare lock in trouble. */
const GRAPH = { width: 6, height: 9, link: SERIES_LINK } as const;

/** The four numbers as graphs by resource. Fills one row. */
export function fourNumbers(): PanelSource[] {
  return [failures(), leaseUse(), returnedZero(), renewals()];
}

function failures(): PanelSource {
  const expected = `on (${ONE_RESOURCE.join(', ')}) min_over_time(${lookup('refusals_expected')}[$__range] @ end()) == 1`;
  return timeseries({
    ...GRAPH,
    title: 'Failure rate (dashed: refused)',
    description:
      'Good: near 0. Share of calls that got no lock, in two parts. Solid: they gave up waiting, or failed. Dashed: they were turned away at once, as a try is by a holder; no alert pages for that. Grey lines do no harm, as with the standbys of a leader.',
    noData: NOTHING.calls,
    unit: 'percentunit',
    softMax: 0.05,
    steps: FAILURES,
    queries: [
      { legend: NAMED, expr: maxBy(BY_RESOURCE, `${ofTeam(failureRate(rate))}\nunless ${expected}`) },
      {
        legend: `${NAMED}, harmless`,
        meaning: 'unknown',
        expr: maxBy(BY_RESOURCE, `${ofTeam(failureRate(rate))}\nand ${expected}`),
        due: 'trouble',
      },
      {
        legend: NAMED,
        isDashed: true,
        expr: `${maxBy(BY_RESOURCE, ofTeam(failureRate(rate, REFUSED)))} > 0`,
      },
    ],
  });
}

function leaseUse(): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Hold P99 ÷ lease',
    description:
      'Good: below 80 %. The share of a lease that passed before the release or the next renewal. At 100 % a lock ends while it is needed: lengthen the lease, or shorten the work. A hold counts when it ends.',
    noData: NOTHING.holds,
    unit: 'percentunit',
    softMax: 1,
    steps: LEASE_USE,
    queries: [
      {
        legend: NAMED,
        expr: maxBy(BY_RESOURCE, ofTeam(quantile(LEASE.quantile, LEASE.metric, ONE_RESOURCE))),
      },
      {
        legend: `${NAMED} beyond the largest bucket`,
        expr: ofTeam(saturatedQuantile(LEASE.quantile, LEASE.metric, ONE_RESOURCE)),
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

function renewals(): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Renewals a minute',
    description:
      'Good: in step with long holds. A line that rises and stays may be a holder that hangs while its watchdog renews. A line that falls to 0 during long work is followed by losses.',
    noData: NOTHING.holds,
    unit: 'opm',
    softMax: 5,
    queries: [{ legend: NAMED, expr: sumBy(BY_RESOURCE, ofTeam(renewalsPerMinute())) }],
  });
}
