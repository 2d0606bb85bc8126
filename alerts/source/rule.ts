import type { PagingEvent } from '../../exporter/model/paging-events.js';

/** An alerting rule in the form of Prometheus's rule files. */
export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly keep_firing_for?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** A recording rule. */
export interface RecordingRule {
  readonly record: string;
  readonly expr: string;
}

export type Rule = AlertRule | RecordingRule;

/**
 * The recording rules that these texts read, also through other rules.
 * @param rules each before its readers
 */
export function readBy(texts: readonly string[], rules: readonly RecordingRule[]): RecordingRule[] {
  const read: RecordingRule[] = [];
  for (const rule of [...rules].reverse()) {
    const readers = [...texts, ...read.map(({ expr }) => expr)];
    if (readers.some((text) => text.includes(rule.record))) read.unshift(rule);
  }
  return read;
}

/** One group; its rules are evaluated in their order. */
export interface RuleGroup<Rule> {
  readonly name: string;
  readonly interval?: string;
  readonly rules: readonly Rule[];
}

/** Values of the label `subject`, which groups alerts about the same fault for inhibition. */
export type Subject =
  | 'ownership'
  | 'fencing'
  | 'acquire'
  | 'lease'
  | 'renewal'
  | 'expiry'
  | 'schedule'
  | 'hot'
  | 'redis'
  | 'access'
  | 'events'
  | 'foreign'
  | 'exporter';

/** Whom an alert is about; its labels, and the dashboard it links to, follow from it. */
export type Scope = 'resource' | 'store' | 'job' | 'instance';

/**
 * The least that an alert needs to fire; the list in `alerts/README.md` is grouped by it. Our client also meets
 * `trace` and `trace_always`.
 */
export type Need = 'exporter' | 'sweep' | 'watch' | 'trace' | 'trace_always' | 'client';

/** One alert before policies and links: what `alert-rules.ts` makes rules of. */
export interface AlertSpec {
  /** Without the prefix RedisLock. */
  readonly name: string;
  readonly needs: Need;
  readonly severity: 'critical' | 'warning' | 'info';
  readonly subject: Subject;
  /** `event`: something happened, there is no "resolved"; `state`: it lasts, and ends. */
  readonly signal: 'event' | 'state';
  readonly scope: Scope;
  readonly expr: string;
  /** Seconds. */
  readonly pending?: number;
  /** Seconds. */
  readonly keep?: number;
  /** It notifies nobody, and exists to mute other alerts. */
  readonly onlyMutes?: true;
  readonly summary: string;
  /** The sentence after "Lock resource … in store … (job …): ". */
  readonly says: string;
  /** The alert whose runbook it links to. Default: its own. */
  readonly runbook?: string;
  /** Labels beyond the usual ones. */
  readonly labels?: Readonly<Record<string, string>>;
  /** The counter whose exporters are named in the annotation `seen_by`, without its prefix. */
  readonly seenBy?: string;
  /** The event that it pages for. Such an alert reads the rules of `recent-events.ts`. */
  readonly event?: PagingEvent;
}

/** Where the pages and dashboards are published, without a slash at the end. */
export interface Links {
  readonly runbooks: string;
  readonly grafana: string;
  /** The exporter's own page. */
  readonly exporter: string;
}

/** Input of the rule generator. */
export interface RuleOptions {
  /** The value of `job` under which Prometheus scrapes the exporters. */
  readonly job: string;
  /** A link without an address is left out. */
  readonly links: { readonly [Name in keyof Links]?: string | undefined };
  /** How often the alerts are evaluated. Default: `durations.evaluation`. */
  readonly intervalS?: number | undefined;
  /** Fixed labels for every alert. Names and values are checked by the caller. */
  readonly labels?: Readonly<Record<string, string>>;
  /** For an evaluator that does not know `keep_firing_for`. */
  readonly lacksKeepFiringFor?: boolean | undefined;
}

/** The shipped values. `example.com` never resolves to anything of somebody else's: `redis-lock-exporter rules` takes the real addresses. */
export const DEFAULT_OPTIONS: RuleOptions & { readonly links: Links } = {
  job: 'redis-lock',
  links: {
    runbooks: 'https://runbooks.example.com/redis-lock',
    grafana: 'https://grafana.example.com',
    exporter: 'https://exporter.example.com',
  },
};
