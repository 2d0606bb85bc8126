import { sumOf } from '../../test/support/exporter-process.js';
import type { ActiveAlert, Check } from './result.js';

/** The state that exporter and Prometheus must show. Every finding and alert that is not named must be absent. */
export interface Expectation {
  /** Exact sums by selector, without `redis_lock_`: `'lost_total{detected_by="renew"}': 1`. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Number of findings by kind, resource and cause if there is one: `'overlap stock pause': 1`. */
  readonly findings?: Readonly<Record<string, number>>;
  /** Alerts by rule and resource: `RedisLockLost stock`. */
  readonly firing?: readonly string[];
  /** Alerts that fire only if a scrape shows them before the overlap that explains them. */
  readonly mayFire?: readonly string[];
  /** Alerts whose condition must be true, but whose `for` is longer than the scenario. */
  readonly pending?: readonly string[];
  /** Alerts that may be pending or not, because their condition depends on the machine's speed. None may fire. */
  readonly mayBePending?: readonly string[];
}

/** The fields of `/api/v1/findings` that scenarios use. */
export interface Finding {
  readonly kind: string;
  readonly resource: string;
  readonly cause: string | null;
  readonly lengthMs: number | null;
}

/** The state that exporter and Prometheus show. */
export interface Shown {
  readonly page: string;
  readonly findings: readonly Finding[];
  readonly alerts: readonly ActiveAlert[];
}

type Comparison = Omit<Check, 'passed'>;

/** Sum of the series that match a selector of {@link Expectation.metrics}; undefined when there are none. */
export function metricOf(page: string, selector: string): number | undefined {
  const [, name, labels = ''] = /^(\w+)(?:\{((?:\w+="[^"]*",?)+)\})?$/.exec(selector) ?? [];
  if (name === undefined) throw new Error(`write the selector ${selector} as name{label="value",…}`);
  const pairs = [...labels.matchAll(/(\w+)="([^"]*)"/g)].map(([, label, value]) => [label, value]);
  return sumOf(page, `redis_lock_${name}`, Object.fromEntries(pairs));
}

/** Pairs each part of an expectation with the value that is shown. */
export function compare(expectation: Expectation, shown: Shown): Comparison[] {
  const { metrics, findings = {}, firing = [], mayFire = [], pending = [], mayBePending = [] } = expectation;
  const alerts = (state: ActiveAlert['state']) =>
    shown.alerts.flatMap((alert) => (alert.state === state ? [alert.name] : [])).sort();
  return [
    ...Object.entries(metrics).map(([selector, wanted]) => ({
      what: `\`redis_lock_${selector}\``,
      seen: metricOf(shown.page, selector),
      wanted,
    })),
    { what: 'findings', seen: countFindings(shown.findings), wanted: findings },
    {
      what: `firing alerts${mayFire.length > 0 ? `, apart from ${mayFire.join(', ')}` : ''}`,
      seen: alerts('firing').filter((name) => !mayFire.includes(name)),
      wanted: firing.toSorted(),
    },
    {
      what: `pending alerts${mayBePending.length > 0 ? `, apart from ${mayBePending.join(', ')}` : ''}`,
      seen: alerts('pending').filter((name) => !mayBePending.includes(name)),
      wanted: pending.toSorted(),
    },
  ];
}

function countFindings(findings: readonly Finding[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { kind, resource, cause } of findings) {
    const name = `${kind} ${resource} ${cause ?? ''}`.trim();
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}
