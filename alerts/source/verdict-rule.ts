import {
  AT_EXPORTER,
  HOT_BUSY_RULE,
  hotTotal,
  PARTIAL,
  settled,
  unfiltered,
} from '../../exporter/model/across-exporters.js';
import { COUNTS, type CountName, LEASE_USE, matchersOf } from '../../exporter/model/counts.js';
import { RECENT_MS } from '../../exporter/model/figures.js';
import { SATURATED_BUSY } from '../../exporter/model/hot-choice.js';
import {
  LOCAL_REASONS,
  PROMETHEUS_REASONS,
  REASONS,
  type ReasonRow,
  SHARE_REASONS,
  VERDICT_RULE,
} from '../../exporter/model/reasons.js';
import { TROUBLE_LIMITS, VERDICT_COUNTERS } from '../../exporter/model/verdict.js';
import {
  counted,
  duration,
  EXPORTERS_ONLY,
  increases,
  indent,
  JOB,
  policy,
  quantile,
  RESOURCE,
  ratio,
  STORE,
} from './promql.js';
import { lastEvent, timesWithin } from './recent-events.js';
import type { RecordingRule } from './rule.js';

const VERDICT = 'redis_lock_verdict';
const TARGET = `${JOB}, instance`;
const RECENT_S = RECENT_MS / 1000;
const RECENT = duration(RECENT_S);
const CLIENTS = unfiltered('resource_source_info', 'source="client"');

/** A reason, and the series of the resources that have it. */
type Case = readonly [reason: ReasonRow, when: string];

/** The most urgent reason of each resource: from the verdicts of its exporters, and from what only Prometheus knows. */
export function verdictRule(job: string): RecordingRule {
  // The most urgent first, because `or` keeps the first of two series with the same labels.
  const cases = [...ofEvents(), ...ofCounters(), ...ofSums(), ...ofPrometheus(job)]
    .sort(([a], [b]) => b.rank - a.rank)
    .map(([{ rank }, when]) => `${rank} * group by (${RESOURCE}) (${indent(when)})`);
  const parts = [...ofExporters(), ...cases];
  return { record: VERDICT_RULE, expr: `max by (${RESOURCE}) (\n  ${indent(parts.join('\nor\n'))}\n)` };
}

/** An idle sidecar, or an exporter that only scans, leaves the answer to one that sees the locks. */
function ofExporters(): string[] {
  const local = (more = '') => `${VERDICT}{reason=~"${LOCAL_REASONS}"${more}}`;
  const seeing = `(${VERDICT} unless ignoring (reason) ${local()})`;
  return [
    `${VERDICT}{reason!~"${LOCAL_REASONS}"}\n  unless ${overruled()}`,
    `${local(',resource!=""')}\n  unless on (cluster, namespace, store, resource) ${seeing}`,
    `${local(',resource=""')}\n  unless on (cluster, namespace, store) ${seeing}`,
  ];
}

/** The reasons of sidecars that {@link ofSums} replaces. One that no exporter contradicts is true of the sum too. */
function overruled(): string {
  const ofSidecars = `${VERDICT}{reason=~"${SHARE_REASONS}"} and on (${AT_EXPORTER}) ${PARTIAL}`;
  return `(${ofSidecars} and on (${RESOURCE}) ${VERDICT}{reason=~"safe|safe_since_start"})`;
}

/** The events that page. As for the page, one scrape is enough. */
function ofEvents(): Case[] {
  const others = ['overlap', 'split_brain', 'duplicate', 'fence_regression'] as const;
  return [
    [REASONS.lost, timesWithin(lastEvent('lost', 'failover', 'overrun'), RECENT_S)],
    ...others.map((event): Case => [REASONS[event], timesWithin(lastEvent(event), RECENT_S)]),
  ];
}

/** The counts that clients and applications report. They stay in the verdict when their exporter is gone. */
function ofCounters(): Case[] {
  const risen = (name: CountName) =>
    COUNTS[name].metrics
      .map((metric) => `increase(${unfiltered(metric, ...matchersOf(COUNTS[name]))}[${RECENT}]) > 0`)
      .join(' or ');
  const unlessKind = (kind: string, when: string) => `(${when}) unless ${policy(`kind="${kind}"`, RECENT_S)}`;
  const reported = VERDICT_COUNTERS.filter(({ count }) => COUNTS[count].from !== 'redis');
  return [
    ...reported.map(
      ({ count, code, answer }): Case => [
        REASONS[code],
        answer === 'unsafe' ? risen(count) : unlessKind('cron', risen(count)),
      ],
    ),
    [REASONS.stuck, unlessKind('leader', risen('givenUp'))],
  ];
}

/** Judges the resources of sidecars and shards by their sums, as `exporter/store/` judges those of one exporter. */
function ofSums(): Case[] {
  const split = `last_over_time(${CLIENTS}[${RECENT}]) and on (${AT_EXPORTER}) last_over_time(${PARTIAL}[${RECENT}])`;
  const ifSplit = (when: string) => `${when}\nand on (${RESOURCE}) (${split})`;
  const leaseUse = quantile(LEASE_USE.quantile, `${LEASE_USE.metric}_bucket`, RECENT_S);
  const followedSince = `last_over_time(${CLIENTS}[1m] offset ${duration(RECENT_S - 60)})`;
  return [
    [REASONS.saturated, ifSplit(saturated())],
    [REASONS.failing_calls, ifSplit(failingCalls())],
    [
      REASONS.near_lease,
      ifSplit(`${leaseUse} > ${TROUBLE_LIMITS.nearLease}\nunless ${policy('kind="cron"', RECENT_S)}`),
    ],
    [REASONS.safe_since_start, `${overruled()}\nunless on (${RESOURCE}) ${followedSince}`],
    [REASONS.safe, overruled()],
  ];
}

function saturated(): string {
  const by = `${RESOURCE}, lock`;
  return [
    `${HOT_BUSY_RULE} >= ${SATURATED_BUSY}`,
    `and on (${by}) ${settled(hotTotal('hot_holds', { by, select: unfiltered }))} > 1`,
    `and on (${by}) max_over_time(redis_lock_hot_contended_ratio[2m]) > 0`,
    `unless on (${RESOURCE}) redis_lock_resource_info{kind=~"leader|cron"}`,
  ].join('\n');
}

function failingCalls(): string {
  const { failingWindowMs, failingCalls: floor, failingShare } = TROUBLE_LIMITS;
  const windowS = failingWindowMs / 1000;
  const by = `${RESOURCE}, mode`;
  const calls = increases('acquire_total{mode!="unknown"}', windowS, by);
  const share = `${ratio(increases(counted('failedCalls'), windowS, by), calls)}\nand ${calls} >= ${floor}`;
  return `max_over_time((${share})[${duration(RECENT_S - windowS)}:30s]) > ${failingShare}`;
}

function ofPrometheus(job: string): Case[] {
  // A pod that ends may stay a target for a scrape or two.
  const down = [
    `(up{job="${job}",${EXPORTERS_ONLY}} == 0`,
    `and on (${TARGET}) last_over_time(redis_lock_exporter_build_info[1d])`,
    `unless on (${TARGET}) last_over_time(${PARTIAL}[1m]))`,
  ].join(' ');
  return [
    // A missing expiry ranks lower, and its own words say more.
    [
      PROMETHEUS_REASONS.paging,
      'ALERTS{alertname=~"RedisLock.*",alertstate="firing",page="true",signal="state",resource!="",alertname!="RedisLockWithoutExpiry"}',
    ],
    [PROMETHEUS_REASONS.exporter_down, `${down}\nor ${VERDICT} and on (${JOB}) ${down}`],
    [
      REASONS.not_read,
      `last_over_time(redis_lock_store_info[1h]) unless on (${STORE}) redis_lock_store_info`,
    ],
    [PROMETHEUS_REASONS.exporter_old, `redis_lock_store_info unless on (${TARGET}) ${VERDICT}`],
  ];
}
