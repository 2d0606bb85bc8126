import { readShipped } from '../../test/support/monitoring.js';
import { type PrometheusServer, startPrometheus } from '../../test/support/prometheus-server.js';
import { sumsFor } from '../../test/support/sums-for-alerts.js';
import type { Lab } from './lab.js';
import type { ActiveAlert } from './result.js';

const RULE_FILE = 'alert-rules.yml';
const SUMS_FILE = 'recording-rules.yml';
const NOT_WATCHED = 'RedisLockNotWatched pending';
/** It follows from the exporter's settings and waits an hour, so it says nothing about a scenario. */
const CANNOT_PAGE = 'RedisLockCannotPage pending';

interface RuleGroup {
  readonly lastEvaluation: string;
  readonly rules: readonly {
    readonly name: string;
    readonly duration: number;
    readonly lastError?: string;
    readonly alerts: readonly { state: ActiveAlert['state']; labels: Record<string, string> }[];
  }[];
}

/** The shipped alert rules in a Prometheus that scrapes one exporter every second. */
export class AlertRules {
  readonly #lab: Lab;
  readonly #prometheus: PrometheusServer;

  private constructor(lab: Lab, prometheus: PrometheusServer) {
    this.#lab = lab;
    this.#prometheus = prometheus;
  }

  /** Resolves after the first scrape that shows a good sample of Redis. */
  static async start(lab: Lab, metricsUrl: string): Promise<AlertRules> {
    // A scenario is over before the tickets' own interval has passed.
    const rules = readShipped(RULE_FILE).replaceAll('interval: 30s', 'interval: 5s');
    const config = {
      global: { scrape_interval: '1s' },
      rule_files: [RULE_FILE, SUMS_FILE],
      scrape_configs: [{ job_name: 'redis-lock', static_configs: [{ targets: [new URL(metricsUrl).host] }] }],
    };
    const prometheus = await lab.use(
      startPrometheus({ config, files: { [RULE_FILE]: rules, [SUMS_FILE]: sumsFor(rules) } }),
    );
    await lab.until('the first scrape', async () => (await prometheus.query('redis_lock_up == 1')).length);
    return new AlertRules(lab, prometheus);
  }

  get prometheusUrl(): string {
    return this.#prometheus.url;
  }

  /** Waits for a scrape that began after this wall time. */
  async scrapedAfter(wallMs: number): Promise<void> {
    const scraped = `timestamp(up) > ${wallMs / 1000} and up == 1`;
    await this.#lab.until('a scrape', async () => (await this.#prometheus.query(scraped)).length);
  }

  /** Waits for such a scrape, and then for a whole evaluation of the rules. */
  async evaluatedAfter(wallMs: number): Promise<void> {
    await this.scrapedAfter(wallMs);
    const scrapedMs = Date.now();
    const evaluated = async () =>
      (await this.#groups()).every(({ lastEvaluation }) => Date.parse(lastEvaluation) > scrapedMs);
    await this.#lab.until('an evaluation of the rules', evaluated);
  }

  /** Pending and firing alerts. @throws Error when a rule failed, because its silence would prove nothing */
  async active(): Promise<ActiveAlert[]> {
    const alerts = (await this.#groups())
      .flatMap(({ rules }) => rules)
      .flatMap((rule) => {
        if (rule.lastError) throw new Error(`${rule.name} failed: ${rule.lastError}`);
        return rule.alerts.map(({ state, labels: { resource = '', severity = '' } }) => ({
          name: `${rule.name} ${resource}`.trim(),
          state,
          severity,
          forSeconds: rule.duration,
        }));
      });
    const distinct = new Map(alerts.map((alert) => [`${alert.name} ${alert.state}`, alert]));
    if (distinct.has(NOT_WATCHED) && (await this.#hasWatchLagged())) distinct.delete(NOT_WATCHED);
    distinct.delete(CANNOT_PAGE);
    return [...distinct.values()];
  }

  /** Whether the exporter has reported that it read changes late, which a busy machine causes and no scenario does. */
  async #hasWatchLagged(): Promise<boolean> {
    const lagging = 'count_over_time(redis_lock_watching{reason="lagging"}[3m])';
    return (await this.#prometheus.query(lagging)).length > 0;
  }

  async #groups(): Promise<RuleGroup[]> {
    const { body } = await this.#prometheus.get('/api/v1/rules?type=alert');
    const { groups } = (JSON.parse(body) as { data: { groups: RuleGroup[] } }).data;
    if (groups.length === 0) throw new Error(`Prometheus has loaded no group of ${RULE_FILE}`);
    return groups;
  }
}
