import { hotTotal, unfiltered } from '../../exporter/model/across-exporters.js';
import { INTENDED, LOSS_ALERTS, OBSTACLES } from '../../exporter/model/paging.js';
import { LOSS_TEXTS } from './alerts-ownership.js';
import {
  besideSidecars,
  bridged,
  duration,
  increases,
  indent,
  LOSSES,
  policy,
  policyInfo,
  RESOURCE,
  RESOURCE_AT,
  ratio,
  STORE,
} from './promql.js';
import { recent } from './recent-events.js';
import type { AlertSpec } from './rule.js';
import type { Thresholds } from './thresholds.js';

/** Alerts on what the sampler and the ledger see in Redis itself. */
export function redisAlerts(thresholds: Thresholds): AlertSpec[] {
  return [
    ...storeAlerts(thresholds),
    exporterRefused(thresholds),
    notWatched(thresholds),
    notTraced(thresholds),
    unfollowed(thresholds),
    cannotPage(thresholds),
    ...withoutExpiry(thresholds),
    ...strayKeys(thresholds),
    foreignExpired(thresholds),
    overrun(thresholds),
    ...locksExpired(thresholds),
    ...hotLocks(thresholds),
  ];
}

/** Reasons of `redis_lock_up` with which Redis answers, but rejects the exporter's login or commands. */
const REFUSALS = 'no_auth|no_permission';

function refused(bridge: number): string {
  return `max by (${STORE}) (${bridged(`up{reason=~"${REFUSALS}"}`, bridge)}) == 0`;
}

/** A Redis that refuses an exporter is running. */
function redisDown(bridge: number): string {
  return `max by (${STORE}) (${bridged('up', bridge)}) == 0\nunless\n${refused(bridge)}`;
}

function exporterRefused({ durations }: Thresholds): AlertSpec {
  const query = `group by (reason) (max_over_time(redis_lock_up{job=%q,store=%q,reason=~'${REFUSALS}'}[${duration(durations.bridge)}]))`;
  return {
    name: 'ExporterRefused',
    needs: 'exporter',
    severity: 'warning',
    subject: 'access',
    signal: 'state',
    scope: 'store',
    expr: refused(durations.bridge),
    pending: durations.exporterRefusedFor,
    summary: 'Redis refuses the password or the commands of an exporter',
    says: `Redis is running, but refuses an exporter ({{ range $i, $s := query (printf "${query}" $labels.job $labels.store) | sortByLabel "reason" }}{{ if $i }}, {{ end }}{{ $s.Labels.reason }}{{ end }}). That exporter cannot read the locks, so silence does not mean that they are safe.`,
  };
}

function storeAlerts({ durations }: Thresholds): AlertSpec[] {
  const { bridge, sampleAge } = durations;
  const state = { subject: 'redis', signal: 'state', scope: 'store' } as const;
  const latest = bridged('sample_timestamp_seconds', durations.pageWindow);
  // Sidecars and shards sample the locks of their clients only, so they count only where no exporter sweeps the store.
  const sweeps = `on (${STORE}, instance) ${bridged('store_info{mode="sweep"}', durations.pageWindow)}`;
  const sampled = `max by (${STORE}) (${latest} and ${sweeps})\nor\nmax by (${STORE}) (${latest})`;
  const down = redisDown(bridge);
  return [
    {
      ...state,
      name: 'RedisDown',
      needs: 'exporter',
      severity: 'critical',
      expr: down,
      pending: durations.redisDownFor,
      summary: 'No exporter can read Redis',
      says: `no sample succeeded for ${duration(bridge + durations.redisDownFor)} or longer ({{ range $i, $s := query (printf "group by (reason) (redis_lock_up{job=%q,store=%q} == 0)" $labels.job $labels.store) }}{{ if $i }}, {{ end }}{{ $s.Labels.reason }}{{ end }}): callers very likely get no locks, and held ones cannot be extended.`,
    },
    {
      ...state,
      // Notifies nobody. RedisDown resolves at once so that the next outage pages; this alert inhibits the
      // after-effects.
      name: 'RedisWasDown',
      needs: 'exporter',
      severity: 'info',
      expr: down,
      pending: durations.redisDownFor,
      keep: durations.redisWasDownKeep,
      onlyMutes: true,
      summary: 'Redis was down a moment ago: alerts on what that left behind are muted',
      says: `no sample succeeded for ${duration(bridge + durations.redisDownFor)} or longer, now or within the last ${duration(durations.redisWasDownKeep)}. Calls that failed meanwhile are still in the windows of other alerts.`,
    },
    {
      ...state,
      name: 'SampleStale',
      needs: 'sweep',
      severity: 'warning',
      expr: `time() - (\n  ${indent(sampled)}\n) > ${sampleAge}`,
      pending: durations.sampleStaleFor,
      summary: 'The last sample of Redis is old',
      says: 'the last good sample is {{ $value | humanizeDuration }} old. Keys without expiry, orphans, ghosts and expiries are not seen.',
    },
    {
      ...state,
      name: 'SampleTruncated',
      needs: 'sweep',
      severity: 'warning',
      expr: `max by (${STORE}) (${bridged('sample_truncated', bridge)}) > 0`,
      pending: durations.sampleTruncatedFor,
      summary: 'Samples of Redis do not reach every lock',
      says: `for a long time no sample read every key itself ({{ range $i, $s := query (printf "group by (reason) (max_over_time(redis_lock_sample_incomplete{job=%q,store=%q}[${duration(bridge)}]))" $labels.job $labels.store) }}{{ if $i }}, {{ end }}{{ $s.Labels.reason }}{{ end }}). What it did not reach is not monitored.`,
    },
  ];
}

/** Stores at which no exporter had one of the `fine` reasons of a state gauge for even half of the time. */
function mostlyNot(gauge: string, fine: string, { durations }: Thresholds) {
  const window = duration(durations.watchWindow);
  // Each reason is a series of its own, so scrapes are counted over all of them.
  const scrapes = (by: string, matcher = '') =>
    `sum by (${by}) (count_over_time(redis_lock_${gauge}${matcher}[${window}]))`;
  const exporter = `${STORE}, instance`;
  const spec = {
    severity: 'warning',
    subject: 'redis',
    signal: 'state',
    scope: 'store',
    expr: [
      `${scrapes(STORE)} > 0`,
      `unless\non (${STORE}) (\n  2 * ${scrapes(exporter, `{reason=~"${fine}"}`)}\n  >=\n  ${scrapes(exporter)}\n)`,
      `unless\n(\n  ${indent(redisDown(durations.bridge))}\n)`,
    ].join('\n'),
    pending: durations.notWatchedFor,
    keep: durations.notWatchedKeep,
  } as const;
  const reasons = listOf(
    'reason',
    `count_over_time(redis_lock_${gauge}{job=%q,store=%q,reason!~'${fine}'}[${window}])`,
  );
  return { spec, reasons, since: `for ${duration(durations.notWatchedFor)} or longer` };
}

function notWatched(thresholds: Thresholds): AlertSpec {
  // With `learned` the value is 0, but every lock that was found is watched.
  const { spec, reasons, since } = mostlyNot('watching', 'ok|learned', thresholds);
  return {
    ...spec,
    name: 'NotWatched',
    needs: 'watch',
    summary: 'Changes of Redis locks are not followed, so most expiries are not seen',
    says: `${since}, some or all selected locks were only scanned now and then, most of the time (${reasons}). A lost lock would probably not page.`,
  };
}

const NOT_TRACED = 'Redis locks are not traced as --trace asks';

function notTraced(thresholds: Thresholds): AlertSpec {
  const { spec, reasons, since } = mostlyNot('tracing', 'ok', thresholds);
  return {
    ...spec,
    name: 'NotTraced',
    needs: 'trace',
    summary: NOT_TRACED,
    says: `${since}, the trace was off or had fallen back most of the time (${reasons}). A late holder may look like a dead one.`,
  };
}

function unfollowed({ durations: { eventWindow, eventKeep } }: Thresholds): AlertSpec {
  const counts = (matchers: string) =>
    `increase(redis_lock_trace_unfollowed_expiries_total${matchers}[${duration(eventWindow)}])`;
  return {
    name: 'NotTraced',
    needs: 'trace',
    severity: 'warning',
    subject: 'redis',
    signal: 'event',
    scope: 'store',
    expr: `max by (${STORE}) (${counts('')}) > 0`,
    keep: eventKeep,
    summary: NOT_TRACED,
    says: `locks expired, and the trace did not wait for their holders (${listOf('reason', `${counts('{job=%q,store=%q}')} > 0`)}). A loss among them would not have paged.`,
  };
}

/** One ticket for a store with resources for which no exporter could page even half of the time. */
function cannotPage({ durations }: Thresholds): AlertSpec {
  const window = duration(durations.pagingWindow);
  const fine = INTENDED.join('|');
  const counts = (matchers: string) => `count_over_time(redis_lock_loss_would_page${matchers}[${window}])`;
  const scrapes = (by: string, matchers = '') => `sum by (${by}) (${counts(matchers)})`;
  const able = `2 * ${scrapes(RESOURCE_AT, `{reason=~"${fine}"}`)}\n>=\n${scrapes(RESOURCE_AT)}`;
  const unable = `${scrapes(RESOURCE)}\nunless\non (${RESOURCE}) (\n  ${indent(able)}\n)`;
  const query = `group by (reason) (${counts(`{job=%q,store=%q,reason!~'${fine}'}`)})`;
  const fixes = Object.entries(OBSTACLES).map(
    ([reason, fix]) => `{{ if eq .Labels.reason "${reason}" }}${fix}{{ end }}`,
  );
  return {
    name: 'CannotPage',
    needs: 'watch',
    severity: 'warning',
    subject: 'redis',
    signal: 'state',
    scope: 'store',
    expr: `count by (${STORE}) (\n  ${indent(unable)}\n) > 0`,
    pending: durations.cannotPageFor,
    summary: 'A lost Redis lock would not page',
    says: `for ${duration(durations.cannotPageFor)} or longer, a loss would not have paged in resources that are meant to page. Such resources: {{ $value | printf "%.0f" }}.{{ range query (printf "${query}" $labels.job $labels.store) | sortByLabel "reason" }} For {{ .Labels.reason }}: ${fixes.join('')}.{{ end }}`,
  };
}

/** A template that lists the values of a label in a query, which has `%q` for the alert's job and store. */
function listOf(label: string, query: string): string {
  return `{{ range $i, $s := query (printf "group by (${label}) (${query})" $labels.job $labels.store) | sortByLabel "${label}" }}{{ if $i }}, {{ end }}{{ $s.Labels.${label} }}{{ end }}`;
}

function withoutExpiry({ durations }: Thresholds): AlertSpec[] {
  const { bridge, policyWindow } = durations;
  const common = {
    name: 'WithoutExpiry',
    needs: 'sweep',
    subject: 'expiry',
    signal: 'state',
    scope: 'resource',
    pending: durations.withoutExpiryFor,
    summary: 'A Redis lock has no expiry: if its holder dies, it is held forever',
  } as const;
  return [
    {
      ...common,
      severity: 'critical',
      expr: `max by (${RESOURCE}) (${bridged('keys_without_expiry', bridge)}) > 0\nand\n${policy('expiry="required"', policyWindow)}`,
      says: 'a key has no expiry, and the policy of this resource requires one. Such keys: {{ $value | printf "%.0f" }}.',
    },
    {
      ...common,
      severity: 'warning',
      // Keys that nobody wrote down may be meant to live forever.
      expr: [
        `(\n  max by (${RESOURCE}) (${bridged('reporting_keys_without_expiry', bridge)}) > 0\n  or`,
        `  max by (${RESOURCE}) (${bridged('troubled_keys{reason="no_expiry"}', bridge)}) > 0\n  and`,
        `  ${listed(policyWindow)}\n)`,
        `unless\n${policy('expiry=~"required|none"', policyWindow)}`,
      ].join('\n'),
      says: 'a lock has no expiry, so it blocks everybody if its holder dies. Such keys: {{ $value | printf "%.0f" }}.',
    },
  ];
}

function strayKeys({ durations }: Thresholds): AlertSpec[] {
  const common = { subject: 'expiry', signal: 'state', scope: 'resource', severity: 'warning' } as const;
  return [
    {
      ...common,
      name: 'OrphanKeys',
      needs: 'client',
      expr: `sum by (${RESOURCE}) (${bridged('orphan_keys', durations.bridge)}) > 0`,
      pending: durations.orphanKeysFor,
      summary: 'Redis holds locks of clients that are gone',
      says: 'keys belong to clients that have fallen silent. Such keys: {{ $value | printf "%.0f" }}. Nobody will release them; each blocks its lock until it expires.',
    },
    {
      ...common,
      name: 'ZombieRenewal',
      needs: 'client',
      subject: 'renewal',
      expr: `${increases('zombie_renewals_total', durations.zombieWindow)} > 0`,
      pending: durations.zombieRenewalFor,
      summary: 'A Redis lock is renewed although its holder released it',
      says: 'a lock was renewed after its holder had released it or said goodbye. A watchdog is still running and blocks the lock forever.',
    },
  ];
}

function foreignExpired({ durations, limits, floors }: Thresholds): AlertSpec {
  const { foreignWindow, policyWindow } = durations;
  // Sampled: exporters that sample one Redis see the same keys, so the largest share counts, not that of the sums.
  const ends = (how: string, fn: string) =>
    `max by (${RESOURCE_AT}) (${fn}(redis_lock_observed_${how}_total[${duration(foreignWindow)}]))`;
  const expired = ends('unreported_expired', 'rate');
  // Both are born with the store's first sample of the resource, so that neither side of the sum is missing.
  const all = (fn: string) => `(${ends('expired', fn)} + ${ends('released', fn)})`;
  const share = `${ratio(expired, all('rate'))}\nand\n${all('increase')} >= ${floors.foreignEnds}`;
  return {
    name: 'ForeignExpired',
    needs: 'sweep',
    severity: 'warning',
    subject: 'foreign',
    signal: 'state',
    scope: 'resource',
    expr: [
      `max by (${RESOURCE}) (\n  ${indent(share)}\n) > ${limits.foreignExpired}`,
      'unless',
      policy('kind=~"leader|cron|unknown"', policyWindow),
      // There a deploy is one ticket for the store.
      `unless\n(${listed(policyWindow)} and on (${RESOURCE}) ${bridged('resource_overruns_only', policyWindow)})`,
      // Its window outlasts the alerts on a loss, so inhibition would only delay a second notification.
      `unless\n${increases(LOSSES, foreignWindow)} > 0`,
      `unless\n(\n  ${indent(overruns(foreignWindow, policyWindow))}\n)`,
    ].join('\n'),
    pending: durations.foreignExpiredFor,
    summary: 'Many Redis locks end at their expiry, not by a release',
    says: '{{ $value | humanizePercentage }} of the locks ended at their expiry: their holders crashed, or worked on without the lock.',
  };
}

/** Nobody is paged for a lock that nobody wrote down. */
function listed(policyWindow: number): string {
  return `max by (${RESOURCE}) (${bridged('resource_listed', policyWindow)})`;
}

function overruns(window: number, policyWindow: number): string {
  return ofListedMutexes(`increase(redis_lock_overruns_total[${duration(window)}])`, policyWindow);
}

function ofListedMutexes(counts: string, policyWindow: number): string {
  return [
    `max by (${RESOURCE}) (${counts}) > 0`,
    `and\n${listed(policyWindow)}`,
    `and\n${policy(`kind="${LOSS_ALERTS.RedisLockOverrun.listedAs}"`, policyWindow)}`,
  ].join('\n');
}

/**
 * Of an overrun and a reported loss, only the first notifies. An overrun mutes RedisLockLost in Alertmanager, and does
 * not begin while RedisLockLost fires. Two inhibitions would mute both alerts when they arrive together.
 */
function overrun({ durations }: Thresholds): AlertSpec {
  const { eventPageKeep, policyWindow } = durations;
  const lost = `last_over_time(${recent('lost')}[${duration(eventPageKeep)}])`;
  return {
    name: 'Overrun',
    needs: 'watch',
    severity: 'critical',
    subject: 'foreign',
    signal: 'event',
    scope: 'resource',
    event: 'overrun',
    expr: `${ofListedMutexes(recent('overrun'), policyWindow)}\nunless\non (${RESOURCE}) ${lost}`,
    keep: durations.overrunKeep,
    ...LOSS_TEXTS,
  };
}

/** Where a late holder can be told from a dead one, its loss pages, and the other expiries are one ticket for the store. */
function locksExpired({ durations, floors }: Thresholds): AlertSpec[] {
  const { eventWindow, eventKeep, policyWindow, bridge } = durations;
  const counts = (matchers: string) =>
    `increase(redis_lock_observed_unreported_expired_total${matchers}[${duration(eventWindow)}])`;
  const overrunsOnly = bridged('resource_overruns_only', policyWindow);
  const expired = [
    `max by (${RESOURCE}) (${counts('')}) > ${floors.expiredLocks}`,
    `and\n${listed(policyWindow)}`,
    `unless\n${policy('kind=~"leader|cron"', policyWindow)}`,
    // A lock that was never seen released may be meant to expire, so its policy has to ask for the ticket.
    `unless\non (${RESOURCE}) (${policyInfo('kind="unknown"', policyWindow)} unless on (${RESOURCE}) ${overrunsOnly})`,
  ].join('\n');
  const toldApart = `on (${RESOURCE}) (${overrunsOnly} or ${bridged('resource_source_info{source=~"trace|application"}', bridge)} or ${besideSidecars(eventWindow)})`;
  const ticket = [
    `${expired}\nand\n${toldApart}`,
    `unless\n${increases(LOSSES, eventWindow)} > 0`,
    `unless\n(\n  ${indent(overruns(eventWindow, policyWindow))}\n)`,
  ].join('\n');
  const common = {
    name: 'LocksExpired',
    needs: 'sweep',
    subject: 'foreign',
    signal: 'event',
    keep: eventKeep,
    summary: 'Redis locks expired instead of being released',
  } as const;
  return [
    {
      ...common,
      severity: 'critical',
      scope: 'resource',
      expr: `${expired}\nunless\n${toldApart}`,
      says: 'several locks ended at their expiry. Their holders were killed, or worked on without the lock.',
    },
    {
      ...common,
      severity: 'warning',
      scope: 'store',
      expr: `count by (${STORE}) (\n  ${indent(ticket)}\n) > 0`,
      pending: durations.locksExpiredFor,
      says: `several locks ended at their expiry (${listOf('resource', `${counts('{job=%q,store=%q}')} > ${floors.expiredLocks}`)}), with no sign of a live holder. That is normal if their processes were killed, as in a deploy.`,
    },
  ];
}

function hotLocks({ durations, limits, floors }: Thresholds): AlertSpec[] {
  const { bridge, policyWindow } = durations;
  // Bridged after the sum, because each pod's busiest minute may be another one.
  const perLock = (gauge: 'hot_busy_ratio' | 'hot_attempts', more: { isMeasuredOnly?: true } = {}) => {
    const total = hotTotal(gauge, { by: `${RESOURCE}, lock`, select: unfiltered, ...more });
    return `max_over_time(${total}[${duration(bridge)}:${duration(bridge / 4)}])`;
  };
  const attemptsPerLock = perLock('hot_attempts', { isMeasuredOnly: true });
  const attempts = `sum by (${RESOURCE}) (${attemptsPerLock})`;
  const common = { subject: 'hot', signal: 'state', scope: 'resource' } as const;
  return [
    {
      ...common,
      name: 'HotLockSaturated',
      needs: 'client',
      severity: 'warning',
      // A watched lock has no attempts. It may be the lock of one long job, for which nobody waits.
      expr: `clamp_max(${perLock('hot_busy_ratio')}, 1) > ${limits.hotLockBusy}\nand\n${attemptsPerLock}\nunless\n${policy('kind="leader"', policyWindow)}`,
      pending: durations.hotLockSaturatedFor,
      summary: 'One Redis lock is held nearly all the time',
      says: 'lock {{ $labels.lock }} is held {{ $value | humanizePercentage }} of the time. Waits grow without bound as this comes near 100%.',
    },
    {
      ...common,
      name: 'HotLockSkew',
      needs: 'client',
      severity: 'info',
      expr: [
        `max by (${RESOURCE}) (${attemptsPerLock})\n/\n(${attempts} > 0) > ${limits.hotLockSkew}`,
        'and',
        `count by (${RESOURCE}) (${attemptsPerLock}) >= ${floors.hotLocks}`,
        'and',
        `${attempts} >= ${floors.hotAttempts}`,
        'unless',
        policy('kind=~"leader|cron"', policyWindow),
      ].join('\n'),
      pending: durations.hotLockSkewFor,
      summary: 'One Redis lock draws most of the attempts',
      says: 'one lock draws {{ $value | humanizePercentage }} of the attempts at the hot locks of this resource. Its neighbours are idle; a finer key would spread the load.',
    },
  ];
}
