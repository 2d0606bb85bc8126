import { expect } from 'vitest';
import { expectSoundTexts } from './alert-texts.js';
import { type Monitoring, TARGET_LABELS } from './monitoring.js';
import { waitFor } from './wait-for.js';
import type { NotifiedAlert } from './webhook-receiver.js';

const EVERY_MS = 200;

/** The labels that every alert about a store has. */
export function alertLabels(name: string, store: string, resource?: string): Record<string, string> {
  return {
    ...TARGET_LABELS,
    alertname: `RedisLock${name}`,
    job: 'redis-lock',
    store,
    ...(resource && { resource }),
  };
}

/** Follows the notifications of Alertmanager, and remembers which ones the test expects. */
export class AlertDesk {
  readonly #monitoring: Monitoring;
  readonly #expectedLines: string[] = [];
  readonly #expectedAlerts = new Set<string>();

  constructor(monitoring: Monitoring) {
    this.#monitoring = monitoring;
  }

  /**
   * Waits for one more notification of this kind, and checks its texts.
   * @param line such as `/page firing RedisLockLost orders stock`
   */
  async notified(line: string): Promise<NotifiedAlert> {
    const earlier = this.#expectedLines.filter((one) => one === line).length;
    this.#expectedLines.push(line);
    const find = () =>
      this.#notifications().filter((one) => one.line === line)[earlier]?.alert ??
      Promise.reject(new Error(`notified so far: ${this.#lines()}`));
    const alert = await waitFor(find, { what: line, everyMs: EVERY_MS });
    expectSoundTexts(alert);
    this.#expectedAlerts.add(nameOf(alert.labels));
    return alert;
  }

  /**
   * Checks that only the awaited notifications were sent, that only the awaited alerts ever fired, and that no server
   * complained.
   */
  async expectNothingElse(): Promise<void> {
    const { prometheus, alertmanager, unhealthyRules } = this.#monitoring;
    // A new Prometheus sends a group's alerts at once, but stores them only from its third evaluation.
    const stored = async () => {
      const fired = await prometheus.query('last_over_time(ALERTS{alertstate="firing"}[1h])');
      const names = new Set(fired.map(({ labels }) => nameOf(labels)));
      return [...this.#expectedAlerts].every((name) => names.has(name)) && names;
    };
    expect(await waitFor(stored, { what: 'the awaited alerts to be stored', everyMs: EVERY_MS })).toEqual(
      this.#expectedAlerts,
    );
    expect(this.#lines().sort()).toEqual(this.#expectedLines.toSorted());
    // A group that has not run yet, such as the hourly one, has not failed.
    expect((await unhealthyRules()).filter((rule) => !rule.includes(': unknown'))).toEqual([]);
    expect(prometheus.complaints()).toEqual([]);
    expect(alertmanager.complaints()).toEqual([]);
  }

  #lines(): string[] {
    return this.#notifications().map(({ line }) => line);
  }

  #notifications(): { line: string; alert: NotifiedAlert }[] {
    return this.#monitoring.webhook.notifications.flatMap(({ path, alerts }) =>
      alerts.map((alert) => ({ line: `${path} ${alert.status} ${nameOf(alert.labels)}`, alert })),
    );
  }
}

function nameOf({ alertname, store, resource }: Record<string, string>): string {
  return [alertname, store, resource].filter(Boolean).join(' ');
}
