// Which alert explains which. An explained alert does not open while its source fires, and its `for` begins when the
// source has ended. Most clauses read `ALERTS`, so a source that is deleted or not recorded hides nothing.

import { OWNERS } from './policy.js';
import { duration, indent, RESOURCE, STORE } from './promql.js';
import { recent } from './recent-events.js';
import type { AlertSpec, RuleOptions } from './rule.js';

/** A name, and the labels that tell its rules apart, such as `NotTraced signal=state`. */
type Pick = string;

interface Row {
  readonly alerts: readonly Pick[];
  /** Sources about the same resource. An explained alert explains nothing, so its own sources stand here too. */
  readonly resource?: readonly string[];
  /** Sources about the whole store. They never explain the page for a loss. */
  readonly store?: readonly string[];
  /** A recorded source about the same resource. Unlike an alert, it is never stored later than the alert's own figure. */
  readonly figure?: string;
  /** What the sources must have besides their names. */
  readonly only?: string;
  /** Seconds for which the sources about the store still count after their end. */
  readonly after?: number;
}

const LOSS = ['Overlap', 'Overrun', 'Lost'];
/** A release may find the lock gone five minutes after the second holder came. A later loss pages. */
const OVERLAP = `last_over_time(${recent('overlap')}[5m])`;
const OUTAGE = { store: ['RedisDown', 'RedisRefusing'], only: 'page="true"' };

const TABLE: readonly Row[] = [
  { alerts: ['Lost'], figure: OVERLAP, resource: ['Overrun'] },
  { alerts: ['DuplicateExecution'], figure: OVERLAP },
  { alerts: ['LocksExpired severity=critical', 'LocksExpired sign=wrong_token'], resource: LOSS },
  {
    alerts: ['LikelyLost', 'Failover severity=warning'],
    store: ['SplitBrain', 'Failover', 'MassLost'],
    only: 'page="true"',
  },
  { alerts: ['AcquireFailing'], ...OUTAGE, after: 60 },
  { alerts: ['AcquireFailureRateHigh'], resource: ['AcquireFailing', 'HotLockSaturated'], ...OUTAGE },
  { alerts: ['HoldNearLease'], ...OUTAGE, store: [...OUTAGE.store, 'MassLost'], after: 300 },
  { alerts: ['LastHoldNearLease'], resource: [...LOSS, 'HoldNearLease'], store: ['MassLost'] },
  {
    alerts: ['WatchdogRunaway sign=oldest_hold', 'WatchdogRunaway sign=further_hold'],
    resource: ['Deadlock'],
  },
  { alerts: ['NotWatched', 'NotTraced signal=state'], ...OUTAGE },
  { alerts: ['NotTraced signal=event'], store: ['NotTraced'], only: 'signal="state"' },
  { alerts: ['CannotPage'], store: ['NotWatched', 'NotTraced', 'RedisDown'], only: 'signal="state"' },
];

const labelsOf = ({ severity, signal, labels }: AlertSpec): Record<string, string> => ({
  severity,
  signal,
  ...labels,
});

function rowOf(spec: AlertSpec): Row | undefined {
  const fits = (pick: Pick) => {
    const [name, label, value] = pick.split(/[ =]/);
    return name === spec.name && (!label || labelsOf(spec)[label] === value);
  };
  return TABLE.find(({ alerts }) => alerts.some(fits));
}

/** The names of the alerts that explain this one. */
export function sourcesOf(spec: AlertSpec): string[] {
  const { resource = [], store = [] } = rowOf(spec) ?? {};
  return [...resource, ...store];
}

/** Puts every source before what it explains, so that both are judged in the same evaluation. */
export function sourcesFirst(specs: readonly AlertSpec[]): AlertSpec[] {
  const ordered = new Set<AlertSpec>();
  const add = (spec: AlertSpec) => {
    const names = sourcesOf(spec).filter((name) => name !== spec.name);
    for (const source of specs) if (names.includes(source.name)) add(source);
    ordered.add(spec);
  };
  specs.forEach(add);
  return [...ordered];
}

/** The condition of an alert, with the clause for its sources. */
export function unlessExplained(spec: AlertSpec, all: readonly AlertSpec[], options: RuleOptions): string {
  const row = rowOf(spec);
  if (!row) return spec.expr;
  const firing = (names: readonly string[], more?: string, after?: number) => {
    const name = names.length > 1 ? `=~"RedisLock(${names.join('|')})"` : `="RedisLock${names[0]}"`;
    const now = `ALERTS{alertname${name},alertstate="firing"${more ? `,${more}` : ''}}`;
    return withoutFixed(after ? `last_over_time(${now}[${duration(after)}])` : now, options);
  };
  const on = `on (${spec.scope === 'resource' ? RESOURCE : STORE})`;
  const ofStore = row.store && firing(row.store, row.only, row.after);
  const sources = [
    ...(ofStore ? [spec.scope === 'resource' ? `${OWNERS} and on (${STORE}) ${ofStore}` : ofStore] : []),
    ...(row.figure ? [row.figure] : []),
    ...(row.resource ? [firing(row.resource)] : []),
  ];
  const explained = sources.length > 1 ? `(${sources.join('\n  or ')})` : sources[0];
  // An alert that may last for days stays open. It would otherwise say "resolved", and come back as news.
  if (spec.signal === 'event' && !spec.outlastsExporters) return `${spec.expr}\nunless ${on} ${explained}`;
  const own = Object.entries(labelsOf(spec))
    .filter(([label, value]) =>
      all.some((other) => other.name === spec.name && labelsOf(other)[label] !== value),
    )
    .map(([label, value]) => `${label}="${value}"`);
  return `${spec.expr}\nunless ${on} (\n  ${indent(`${explained}\nunless ${on} ${firing([spec.name], own.at(-1))}`)}\n)`;
}

/** `rules --label cluster=NAME` gives that label to alerts whose series lack it, and the clause must match both kinds. */
function withoutFixed(alerts: string, { labels = {} }: RuleOptions): string {
  return ['cluster', 'namespace']
    .filter((name) => name in labels)
    .reduce(
      (text, name) =>
        `(${text} or label_replace(${text}, "${name}", "", "${name}", ${JSON.stringify(labels[name])}))`,
      alerts,
    );
}
