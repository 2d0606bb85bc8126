import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'vitest';
import { THRESHOLDS, type Thresholds } from '../../alerts/source/thresholds.js';
import { AlertDesk } from './alert-desk.js';
import { httpPost } from './http.js';
import { type Monitoring, startMonitoring } from './monitoring.js';
import { waitFor } from './wait-for.js';

/** Divides `keep_firing_for`: 15 minutes become 3 s. */
const KEEP_FACTOR = 300;
/** Divides the waits of the routes. */
const ROUTE_FACTOR = 30;
/** Shortened, these would turn a failed scrape into an alert. */
const UNCHANGED = ['exporterDownFor', 'exporterAbsentFor'];
/** `increase()` extrapolates, and after fewer scrapes of 0 it can count one event twice. */
export const ZERO_SCRAPES = 3;

/** Values by series, as {@link series} writes them. */
export type Values = Readonly<Record<string, number>>;

/** Options of a script. */
export interface ScriptOptions {
  /** More text for each scrape, such as the page of a real exporter. The scrape fails if it rejects. */
  readonly page?: () => Promise<string>;
  readonly durations?: Partial<Thresholds['durations']>;
  /** Seconds that an hour of the daily figures takes. */
  readonly hour?: number;
  /** Replaces the text of `alertmanager.yml`. */
  readonly routes?: string;
}

/** `redis_lock_lost_total{store="shop",resource="mail"}` */
export function series(family: string, labels: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `redis_lock_${family}{${pairs.join()}}`;
}

/**
 * A real Prometheus and Alertmanager with a target whose series the test writes.
 *
 * The rules wait only a second, but their windows are the shipped ones. So a failed scrape or a late evaluation delays an
 * alert, and never loses or ends it. A window ends when the test calls `passWindows`.
 */
export class AlertScript {
  readonly #values = new Map<string, number>();
  #step = 0;
  /** `127.0.0.1:port` of the target. */
  target!: string;
  monitoring!: Monitoring;
  desk!: AlertDesk;

  /** Starts the servers, which end with the test. */
  static async start({ onTestFinished }: TestContext, options: ScriptOptions = {}): Promise<AlertScript> {
    const script = new AlertScript();
    const server = createServer((_, response) => {
      // Taken first, so that the other page is at least as new as the step.
      const own = script.#page();
      (options.page?.() ?? Promise.resolve('')).then(
        (more) => response.setHeader('content-type', 'text/plain; version=0.0.4').end(own + more),
        () => response.writeHead(503).end(),
      );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close().closeAllConnections());
    script.target = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    script.monitoring = await startMonitoring({
      target: script.target,
      scrapeMs: 1000,
      thresholds: { ...THRESHOLDS, durations: { ...shortWaits(), ...options.durations } },
      routeFactor: ROUTE_FACTOR,
      hour: options.hour,
      routes: options.routes,
    });
    onTestFinished(() => script.monitoring.stop());
    script.desk = new AlertDesk(script.monitoring);
    await script.monitoring.connected();
    return script;
  }

  /** Sets all values in one scrape, and waits until Prometheus has them. */
  async set(values: Values): Promise<void> {
    for (const [name, value] of Object.entries(values)) this.#values.set(name, value);
    await this.scraped();
  }

  /** Takes a series off the page, as the exporter does with a gauge that no longer applies. */
  async remove(name: string): Promise<void> {
    this.#values.delete(name);
    await this.scraped();
  }

  /** Increments all counters in one scrape. A new counter is scraped as 0 first, as with the exporter. */
  async add(increments: Values): Promise<void> {
    const fresh = Object.keys(increments).filter((name) => !this.#values.has(name));
    for (const name of fresh) this.#values.set(name, 0);
    for (let n = 0; fresh.length > 0 && n < ZERO_SCRAPES; n += 1) await this.scraped();
    const sums = Object.entries(increments).map(([name, by]) => [name, (this.#values.get(name) ?? 0) + by]);
    await this.set(Object.fromEntries(sums));
  }

  /** Waits until Prometheus has stored a scrape that began after this call. */
  async scraped(): Promise<void> {
    this.#step += 1;
    await this.until(`script_step >= ${this.#step}`);
  }

  /** Waits until the query has a result. */
  async until(query: string): Promise<void> {
    await waitFor(async () => (await this.monitoring.prometheus.query(query)).length > 0, {
      what: query,
      everyMs: 200,
    });
  }

  /** Deletes the earlier samples, so that the rules see only the current values, as if every window had passed. */
  async passWindows(selector = '{__name__=~"redis_lock_.+"}'): Promise<void> {
    const query = new URLSearchParams({ 'match[]': selector, end: new Date().toISOString() });
    await this.scraped();
    const { status, body } = await httpPost(
      `${this.monitoring.prometheus.url}/api/v1/admin/tsdb/delete_series?${query}`,
      '',
    );
    if (status !== 204) throw new Error(`prometheus did not delete the samples: ${body}`);
  }

  #page(): string {
    const lines = [...this.#values, ['script_step', this.#step]].map(([name, value]) => `${name} ${value}\n`);
    return withTimestamps(lines.join(''));
  }
}

/** Gives each sample of a page the current time. A series with its own timestamp does not go stale when a scrape fails. */
export function withTimestamps(page: string): string {
  return page.replaceAll(/^\w.*$/gm, `$& ${Date.now()}`);
}

function shortWaits(): Thresholds['durations'] {
  const shorten = (name: string, seconds: number) => {
    if (UNCHANGED.includes(name)) return seconds;
    if (/([eE]valuation|For)$/.test(name)) return 1;
    return name.endsWith('Keep') ? seconds / KEEP_FACTOR : seconds;
  };
  const entries = Object.entries(THRESHOLDS.durations).map(([name, seconds]) => [
    name,
    shorten(name, seconds),
  ]);
  return Object.fromEntries(entries);
}
