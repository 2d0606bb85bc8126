// Panels that split one resource by pod. They read the scraped series, because the recording rules add up the pods.

import { RECORDED } from '../../exporter/model/across-exporters.js';
import { COUNTS, EXPECTED_TIMEOUTS, LEASE_USE as LEASE, matchersOf } from '../../exporter/model/counts.js';
import { events, lostBy, ofReporters } from './counts.js';
import {
  increaseShown,
  ONE_RESOURCE,
  quantile,
  rate,
  saturatedQuantile,
  share,
  sumBy,
} from './expressions.js';
import { timeseries } from './graph-panel.js';
import { NOTHING } from './meaning.js';
import { buckets, family, lookupRecorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { RULE_STEP } from './recorded-sums.js';
import { ANY, FAILURES, LEASE_USE, NEAR_LEASE_TEXT } from './steps.js';
import { table } from './table-panel.js';

/** Outside Kubernetes, a target has only `instance`. */
const BY_POD = ['pod', 'instance'];
const POD = '{{pod}} {{instance}}';
const NEEDS_SIDECARS =
  'Only sidecars tell pods apart. Otherwise this shows the exporter to which they all report.';
const GRAPH = { width: 8, unit: 'percentunit', minStep: RULE_STEP } as const;

/** The failure rate of each pod. @param count `rate` or an increase */
function failedShare(count: (selector: string) => string): string {
  const kinds = lookupRecorded(RECORDED.resources, `kind=~"${EXPECTED_TIMEOUTS.kinds.join('|')}"`);
  const waits = count(family('acquire_failures_total', `reason=~"${EXPECTED_TIMEOUTS.reasons.join('|')}"`));
  const standbys = `${waits}\n  and on (${ONE_RESOURCE.join(', ')}) last_over_time(${kinds}[$__range] @ end())`;
  const failed = `${count(family('acquire_failures_total', ...matchersOf(COUNTS.failedCalls)))}\nunless (${standbys})`;
  // MONITOR shows the calls of all pods together, with the mode `unknown`.
  return share(sumBy(BY_POD, failed), sumBy(BY_POD, count(family('acquire_total', 'mode!="unknown"'))));
}

export function podTable(): PanelSource {
  const count = { unit: 'locale', decimals: 0 } as const;
  const total = (series: string) => sumBy(BY_POD, ofReporters(series));
  const leaseUse = sumBy([...BY_POD, 'le'], increaseShown(buckets(LEASE.metric)));
  return table({
    title: 'In which pod? Losses and failed calls of the time shown',
    description: `Good: no losses, and all pods alike. The worst first. Lease used is the P99, and should stay below ${NEAR_LEASE_TEXT}. If one pod stands out, look at that pod and its node; if all suffer, at the lock or at Redis. A pod that died before it was scraped is missing, but the web UI names it. ${NEEDS_SIDECARS}`,
    noData: 'Needs the lock client. The web UI names the holders of other libraries',
    width: 24,
    height: 6,
    rows: BY_POD,
    sortColumns: 3,
    widths: { Lost: 100, Failed: 100, 'Lease used': 120, 'Unlock returned 0': 160, Calls: 120 },
    columns: [
      { ...count, title: 'Lost', steps: ANY('bad'), expr: lostBy(BY_POD) },
      {
        title: 'Failed',
        unit: 'percentunit',
        decimals: 1,
        steps: FAILURES,
        expr: failedShare(increaseShown),
      },
      {
        title: 'Lease used',
        unit: 'percentunit',
        decimals: 0,
        steps: LEASE_USE,
        expr: `histogram_quantile(${LEASE.quantile}, ${leaseUse}) >= 0\nand ${total(increaseShown(family('acquire_total')))}`,
      },
      { ...count, title: 'Unlock returned 0', steps: ANY('bad'), expr: total(events('notOwned', 'shown')) },
      { ...count, title: 'Calls', expr: total(increaseShown(family('acquire_total'))) },
    ],
  });
}

export function failuresByPod(): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Failed calls by pod',
    description: `Good: near 0 in every pod. Share of the calls that timed out or had an error. Standbys are left out. ${NEEDS_SIDECARS}`,
    noData: 'No calls of a lock client seen',
    softMax: 0.05,
    steps: FAILURES,
    queries: [{ legend: POD, expr: failedShare(rate) }],
  });
}

export function leaseUseByPod(): PanelSource {
  return timeseries({
    ...GRAPH,
    title: 'Lease used by pod, P99',
    description: `Good: below ${NEAR_LEASE_TEXT}, and all pods alike. One high line is a slow pod. ${NEEDS_SIDECARS}`,
    noData: NOTHING.holds,
    softMax: 1,
    steps: LEASE_USE,
    queries: [
      { legend: POD, expr: quantile(LEASE.quantile, LEASE.metric, BY_POD) },
      {
        legend: `${POD} beyond the largest bucket`,
        expr: saturatedQuantile(LEASE.quantile, LEASE.metric, BY_POD),
        due: 'trouble',
      },
    ],
  });
}
