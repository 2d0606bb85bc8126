// Which alert explains which, so that one cause notifies once, with any configuration of Alertmanager. An explained
// alert does not open while its source fires, and its `for` begins when the source has ended.

import type { PagingEvent } from '../../exporter/model/paging-events.js';
import { REFUSING } from './alerts-blocked.js';
import { SHORT_AGAIN } from './alerts-near-lease.js';
import { OWNERS } from './policy.js';
import { duration, indent, RESOURCE, STORE } from './promql.js';
import { LOST, recent } from './recent-events.js';
import { type AlertSpec, figureOf, type RuleOptions } from './rule.js';
import type { Thresholds } from './thresholds.js';

type Labels = Readonly<Record<string, string>>;

/** The sources of one alert. An explained alert explains nothing, so a row also lists the sources of its sources. */
export interface Explanation {
  readonly alert: string;
  /** Limits the row to those rules of the alert that have these labels. */
  readonly only?: Labels;
  /** Alerts about the same resource. */
  readonly resource?: readonly string[];
  /** Alerts about the whole store. They never explain the page for a loss. */
  readonly store?: readonly StoreSources[];
  /**
   * A recorded event of the same resource. Its alert would not do: it stays open long enough to hide a later loss, and
   * some rulers store `ALERTS` an evaluation late.
   */
  readonly event?: string;
  /** The alert ends by itself within minutes, so it may as well end when a source begins. */
  readonly isBrief?: true;
}

interface StoreSources {
  readonly names: readonly string[];
  /** The matcher that selects among the rules with these names. */
  readonly having?: string;
  /** Seconds for which they still count after their end, until their effects have left the alert's window. */
  readonly afterS?: number;
  /** They count only while this figure of the store exists, and not while `keep_firing_for` prolongs them. */
  readonly during?: string;
  /** They explain only the resources of their own team, because nobody else hears of them. */
  readonly isForOwnTeam?: true;
  /** They explain only the resources of this query, whoever owns them. */
  readonly among?: string;
}

/** The one table. The first row that fits an alert counts. */
export function explanations({ durations }: Thresholds): Explanation[] {
  const { afterOutagePage, afterOutageTicket, afterOutageRun, eventPageKeep, lateRelease } = durations;
  const within = (seconds: number, events: string) => `last_over_time(${events}[${duration(seconds)}])`;
  const pages = (...names: string[]) => ({ names, having: 'page="true"' });
  const states = (...names: string[]) => ({ names, having: 'signal="state"' });
  const overlap = within(lateRelease, recent('overlap'));
  // An event that only awaits the repeat of its page must not hide one that this page would not announce.
  const fresh = (seconds: number, kind: PagingEvent) =>
    `${within(seconds, recent(kind))} > time() - ${durations.eventWindow + seconds}`;
  const loss = ['Overlap', 'Overrun', 'Lost'];
  const massLoss = { names: ['MassLost'], isForOwnTeam: true } as const;
  const incident = pages('SplitBrain', 'Failover', 'MassLost');
  const outage = pages('RedisDown', 'RedisRefusing');
  const lateOutage = { ...outage, afterS: afterOutageTicket };
  // The losses of others may recur every hour, so they do not explain holds that are still slow.
  const stall = { ...pages('MassLost'), afterS: afterOutageTicket, among: `(${SHORT_AGAIN} or ${LOST})` };
  const failing = ['AcquireFailing', 'AcquireFailureRateHigh'];
  return [
    // Every detector sees the same bad hold. Of an overrun and a reported loss, the earlier one pages.
    { alert: 'Overrun', event: fresh(eventPageKeep, 'lost') },
    { alert: 'Lost', event: overlap, resource: ['Overrun'] },
    { alert: 'DuplicateExecution', event: fresh(lateRelease, 'overlap') },
    { alert: 'HoldBeyondLease', resource: loss },
    { alert: 'LocksExpired', only: { severity: 'critical' }, resource: loss },
    { alert: 'LocksExpired', only: { sign: 'wrong_token' }, resource: [...loss, 'LocksExpired'] },
    { alert: 'ForeignExpired', resource: [...loss, 'LocksExpired'] },
    { alert: 'ReleaseNotOwned', resource: loss, store: [pages('Failover'), massLoss] },
    { alert: 'GhostHolder', resource: loss, store: [massLoss] },
    { alert: 'AbandonedTakenOver', resource: loss, store: [massLoss] },
    { alert: 'FenceRejections', resource: ['FenceRegression', 'DuplicateExecution'] },
    { alert: 'LikelyLost', store: [incident] },
    { alert: 'Failover', only: { severity: 'warning' }, store: [incident] },
    // Without Redis, nobody gets or keeps a lock.
    {
      alert: 'AcquireFailing',
      only: { severity: 'critical' },
      store: [
        { names: ['RedisDown'], afterS: afterOutagePage },
        { ...pages('RedisRefusing'), during: REFUSING },
      ],
    },
    { alert: 'AcquireFailing', only: { sign: 'dead_waiters' }, resource: ['AcquireFailing'] },
    { alert: 'AcquireFailureRateHigh', resource: ['AcquireFailing', 'HotLockSaturated'], store: [outage] },
    { alert: 'AcquireWaitHigh', resource: ['AcquireFailing'], store: [lateOutage] },
    { alert: 'ContentionHigh', resource: [...failing, 'AcquireWaitHigh'], store: [outage] },
    {
      alert: 'RenewalFailures',
      resource: ['Deadlock'],
      store: [outage, massLoss].map((sources) => ({ ...sources, afterS: afterOutageRun })),
    },
    { alert: 'NotAcquired', store: [{ ...outage, afterS: afterOutageRun }] },
    // A lease that is too short is one ticket, whether its holds are renewed or not, and frequent or rare.
    { alert: 'HoldNearLease', store: [lateOutage, stall] },
    { alert: 'LeaseNearlyUsedUp', resource: ['HoldNearLease'], store: [lateOutage, stall] },
    { alert: 'LastHoldNearLease', resource: [...loss, 'HoldNearLease'], store: [massLoss] },
    { alert: 'WatchdogRunaway', only: { sign: 'oldest_hold' }, resource: ['Deadlock'] },
    { alert: 'WatchdogRunaway', only: { sign: 'further_hold' }, resource: ['Deadlock'], isBrief: true },
    { alert: 'WatchdogRunaway', only: { sign: 'max_hold' }, resource: ['Deadlock'] },
    { alert: 'HotLockSkew', resource: ['HotLockSaturated'] },
    // An exporter that is blind for one reason is one ticket.
    { alert: 'SampleStale', store: [lateOutage] },
    { alert: 'SampleTruncated', store: [outage] },
    { alert: 'NotTraced', only: { signal: 'state' }, store: [outage] },
    { alert: 'NotTraced', store: [states('NotTraced')] },
    { alert: 'CannotPage', store: [states('NotWatched', 'NotTraced', 'SampleStale', 'RedisDown')] },
  ];
}

function labelsOf({ severity, signal, labels }: AlertSpec): Labels {
  return { severity, signal, ...labels };
}

export function explanationOf(spec: AlertSpec, thresholds: Thresholds): Explanation | undefined {
  const labels = labelsOf(spec);
  return explanations(thresholds).find(
    ({ alert, only = {} }) =>
      alert === spec.name && Object.entries(only).every(([name, value]) => labels[name] === value),
  );
}

/** The names of the alerts that explain this one. */
export function sourcesOf(spec: AlertSpec, thresholds: Thresholds): string[] {
  const { resource = [], store = [] } = explanationOf(spec, thresholds) ?? {};
  return [...resource, ...store.flatMap(({ names }) => names)];
}

/** Puts every source before the alerts that it explains, so that both are judged in the same evaluation. */
export function sourcesFirst(specs: readonly AlertSpec[], thresholds: Thresholds): AlertSpec[] {
  const ordered = new Set<AlertSpec>();
  const add = (spec: AlertSpec) => {
    const names = sourcesOf(spec, thresholds).filter((name) => name !== spec.name);
    for (const source of specs) if (names.includes(source.name)) add(source);
    ordered.add(spec);
  };
  specs.forEach(add);
  return [...ordered];
}

/** Returns the condition of an alert, followed by the clause for its sources. */
export function unlessExplained(spec: AlertSpec, thresholds: Thresholds): string {
  const row = explanationOf(spec, thresholds);
  if (!row) return spec.expr;
  const on = `on (${spec.scope === 'resource' ? RESOURCE : STORE})`;
  const sources = [
    ...Map.groupBy(row.store ?? [], ({ isForOwnTeam, among }) => among ?? isForOwnTeam)
      .values()
      .map((alike) => ofStore(alike, spec)),
    row.event,
    row.resource && firing(row.resource),
  ].filter((source) => source !== undefined);
  const anySource = sources.length > 1 ? `(\n  ${sources.join('\n  or ')}\n)` : sources.join('');
  // An event has notified once it is open, so it does not matter when it ends.
  const lasts = (spec.signal === 'state' && !row.isBrief) || spec.outlastsExporters;
  if (!lasts) return `${spec.expr}\nunless ${on} ${anySource}`;
  // An open alert stays open. It would otherwise say "resolved", and come back as news.
  const own = Object.entries(row.only ?? {}).map(([name, value]) => `${name}="${value}"`);
  const clause = `${anySource}\nunless ${on} ${firing([spec.name], own.join(','))}`;
  return `${spec.expr}\nunless ${on} (\n  ${indent(clause)}\n)`;
}

/** Selects the stores or resources of an alert that these sources explain. */
function ofStore(sources: readonly StoreSources[], spec: AlertSpec): string {
  const each = sources.map(({ names, having, afterS, during }) =>
    [firing(names, having, afterS), during].filter(Boolean).join(` and on (${STORE}) `),
  );
  const alerts = each.length > 1 ? `(\n  ${each.join('\n  or ')}\n)` : each.join('');
  const explained =
    spec.scope === 'resource' ? `${sources[0]?.among ?? figureOf(spec)} and on (${STORE}) ${alerts}` : alerts;
  if (!sources.some(({ isForOwnTeam }) => isForOwnTeam)) return explained;
  return `${explained}\n    unless on (${RESOURCE}) (${OWNERS} unless on (${STORE}, team) ${alerts})`;
}

/** These alerts have no `for`, so they are never pending. */
const AT_ONCE = ['Overlap', 'Overrun', 'Lost'];

function firing(names: readonly string[], having?: string, afterS?: number): string {
  const name = names.length > 1 ? `=~"RedisLock(${names.join('|')})"` : `="RedisLock${names[0]}"`;
  const state = names.every((one) => AT_ONCE.includes(one)) ? '' : ',alertstate="firing"';
  const now = `ALERTS{alertname${name}${state}${having ? `,${having}` : ''}}`;
  return afterS ? `last_over_time(${now}[${duration(afterS)}])` : now;
}

const FIRING = /last_over_time\(ALERTS\{[^}]*\}\[\w+\]\)|ALERTS\{[^}]*\}/g;

/**
 * `rules --label cluster=NAME` gives that label to alerts whose series lack it, so a clause must match series with and
 * without it. The Helm chart rewrites its rules in the same way.
 */
export function withoutFixedLabels(expr: string, { labels = {} }: RuleOptions): string {
  return ['cluster', 'namespace'].reduce((text, name) => {
    const value = labels[name]?.replaceAll(/[\\.+*?()|[\]{}^$]/g, '\\$&');
    if (value === undefined) return text;
    const removal = `"${name}", "", "${name}", ${JSON.stringify(value)}`;
    return text.replaceAll(FIRING, (alerts) => `(${alerts} or label_replace(${alerts}, ${removal}))`);
  }, expr);
}
