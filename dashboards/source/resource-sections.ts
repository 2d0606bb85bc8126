import { NAMED } from './common-queries.js';
import { events, withoutRepeats } from './counts.js';
import {
  BY_RESOURCE,
  increase,
  maxBy,
  ONE_RESOURCE,
  perBar,
  quantile,
  rate,
  saturatedQuantile,
  sumBy,
} from './expressions.js';
import { timeseries } from './graph-panel.js';
import { NOTHING } from './meaning.js';
import { buckets, type FamilyName, family } from './metrics.js';
import type { PanelSource, PanelSpec, Section } from './panel-source.js';
import { heatmap } from './panels.js';
import { leaseUseByPod } from './pods.js';
import { LEASE_USE, NEAR_LEASE_TEXT } from './steps.js';

/** Panels about contention and wait times. */
export function waiting(): Section {
  return {
    title: '$resource: who waits for it',
    collapsed: true,
    panels: [
      spread('Spread of waits', 'acquire_wait_seconds', {
        description:
          'Good: dark at the bottom. A second band high up is a group of callers that queue behind long holds. Only acquires that were granted or timed out count.',
        width: 12,
        noData: NOTHING.traffic,
      }),
      timeseries({
        title: 'Wait, estimated from buckets',
        description:
          'Good: the 99th percentile well below the callers’ wait limit. A P99 in seconds lies near the upper bound of its bucket, so the true value can be much lower.',
        noData: NOTHING.calls,
        unit: 's',
        width: 12,
        queries: [
          { legend: 'P50', meaning: 'otherLine', expr: quantile(0.5, 'acquire_wait_seconds') },
          { legend: 'P99', meaning: 'line', expr: quantile(0.99, 'acquire_wait_seconds') },
          {
            legend: 'P99 beyond the largest bucket',
            expr: saturatedQuantile(0.99, 'acquire_wait_seconds'),
            due: 'trouble',
          },
        ],
      }),
    ],
  };
}

/** Panels about hold times, and how close they come to the lease. */
export function holding(): Section {
  return {
    title: '$resource: how long it is held',
    collapsed: true,
    panels: [
      spread('Spread of holds', 'hold_seconds', {
        description:
          'Good: one narrow band. A long tail means that some work is much slower: find it before the lease is too short for it. Time until the work settled, also after a loss.',
        width: 8,
        noData: NOTHING.traffic,
      }),
      leaseUseByPod(),
      timeseries({
        title: 'Lease used by the last hold',
        description: `Good: below ${NEAR_LEASE_TEXT}. The hold that was released last, for locks too rare for a quantile, such as a nightly job. With several exporters, that of the one with the latest grant.`,
        noData: NOTHING.traffic,
        unit: 'percentunit',
        width: 8,
        softMax: 1.2,
        steps: LEASE_USE,
        queries: [{ legend: NAMED, expr: lastHold() }],
      }),
    ],
  };
}

/**
 * The share of its lease that each resource's latest hold used. It looks back over the whole time range, because the
 * pod of a nightly job may be gone. It picks the exporter with the latest grant, because an idle pod still shows an old
 * hold.
 */
function lastHold(): string {
  const last = (name: FamilyName) => `last_over_time(${family(name)}[$__range])`;
  const grants = `(${last('last_acquired_timestamp_seconds')} and ${last('last_hold_lease_ratio')})`;
  const older = `${grants}\n< on (${ONE_RESOURCE.join(', ')}) group_left () ${maxBy(ONE_RESOURCE, grants)}`;
  const inStep = (how: string) => `${how}(${family('last_hold_lease_ratio')}[$__interval])`;
  const newHolds = `${inStep('max_over_time')} and ${inStep('changes')} > 0`;
  return maxBy(BY_RESOURCE, `${newHolds}\nor ${last('last_hold_lease_ratio')}\nunless ${older}`);
}

/** Whether leases are extended in time. */
export function renewing(): Section {
  const failures = family('renewal_failures_total');
  return {
    title: '$resource: how it is renewed',
    collapsed: true,
    panels: [
      timeseries({
        title: 'Renewals and their failures',
        description:
          'Good: renewals in step with long holds, no failures. expired or stolen: the lock was gone when it was to be extended, which is a loss. connection, command_timeout: Redis did not answer; retried until the lease ends.',
        noData: NOTHING.renewals,
        unit: 'ops',
        width: 12,
        meanings: { 'failed: expired': 'bad', 'failed: stolen': 'bad' },
        queries: [
          { legend: 'renewed', meaning: 'line', expr: sumBy([], rate(family('renewals_total'))) },
          {
            legend: 'failed: {{reason}}',
            meaning: 'warn',
            expr: sumBy(['reason'], withoutRepeats(rate(failures))),
          },
        ],
      }),
      timeseries({
        title: 'Lease left when a renewal was sent',
        description:
          'Good: about 67 % with the watchdog, which renews at a third of the lease. Low values of the worst percentile mean that renewals come late: a busy event loop, a pause of the process, or a slow Redis.',
        noData: NOTHING.renewals,
        unit: 'percentunit',
        width: 12,
        softMax: 1,
        queries: [
          { legend: 'median', expr: quantile(0.5, 'renewal_margin_ratio') },
          { legend: 'worst percentile', expr: quantile(0.01, 'renewal_margin_ratio') },
        ],
      }),
    ],
  };
}

/** Panels that need the lock client. */
export function ofClient(): Section {
  const bars = { unit: 'locale', width: 12, bars: true } as const;
  return {
    title: '$resource: with the lock client',
    collapsed: true,
    panels: [
      timeseries({
        ...bars,
        title: 'Lost by detection',
        description:
          'Good: no bars. deadline: the client’s own clock, before Redis reported it, as with a pause or slow work. renew, check, release: Redis said so first, as with a failover, a delete or an eviction.',
        noData: NOTHING.traffic,
        queries: [
          {
            legend: '{{detected_by}}',
            meaning: 'bad',
            expr: sumBy(['detected_by'], withoutRepeats(events('lost', 'bar'))),
          },
        ],
      }),
      timeseries({
        ...bars,
        title: 'Last lines of defence',
        description:
          'Good: no bars but held. fence rejected: the store refused a stale write, so a lost holder did write. duplicate: a business action ran twice; unabsorbed means that nothing made it harmless. Checks are those before a commit.',
        noData: 'None seen. Needs the lock client',
        meanings: {
          'check: held': 'line',
          'check: expired': 'bad',
          'check: stolen': 'bad',
          'duplicate, absorbed: false': 'bad',
        },
        queries: [
          {
            legend: 'check: {{outcome}}',
            meaning: 'unknown',
            expr: sumBy(['outcome'], perBar(family('checks_total'))),
          },
          {
            legend: 'fence rejected',
            meaning: 'bad',
            expr: sumBy([], perBar(family('fence_rejections_total'))),
          },
          {
            legend: 'duplicate, absorbed: {{absorbed}}',
            meaning: 'warn',
            expr: sumBy(['absorbed'], perBar(family('duplicate_executions_total'))),
            due: 'trouble',
          },
        ],
      }),
    ],
  };
}

function spread(
  title: string,
  name: FamilyName,
  words: Pick<PanelSpec, 'description' | 'noData' | 'width'>,
): PanelSource {
  const expr = sumBy(['le'], increase(buckets(name)));
  return heatmap({ ...words, title, unit: 's', queries: [{ legend: '{{le}}', expr }] });
}
