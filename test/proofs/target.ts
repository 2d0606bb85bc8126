import type { Chance } from '../simulation/chance.js';
import { SECOND } from '../simulation/clock.js';
import type { SimulatedExporter } from '../simulation/exporter.js';
import { Scrapes } from '../simulation/scrapes.js';
import { samplesOf } from '../support/history.js';
import type { WrittenSeries } from '../support/remote-write.js';

/** How Prometheus scrapes its targets. */
export interface ScrapeConfig {
  readonly namespace: string;
  readonly intervalMs: number;
  /** Scrapes fall on multiples of this time, which is in whole seconds. */
  readonly tickMs: number;
  /** The metrics to keep. Default: all. */
  readonly metrics?: readonly string[];
  /** Whether the scrapes need the verdict, which only dashboards read. */
  readonly hasVerdict: boolean;
}

interface TargetOptions {
  readonly name: string;
  readonly exporter: SimulatedExporter;
  /** Wall time. */
  readonly startMs: number;
  /** The wall time of the first scrape, or the chance that draws it. */
  readonly phase: Chance | number;
  readonly config: ScrapeConfig;
  /** Whether Prometheus can reach it now. Default: always. */
  readonly isReachable?: () => boolean;
}

/** An exporter as Prometheus sees it: discovered after a few seconds, and scraped at a phase of its own. */
export class Target {
  exporter: SimulatedExporter;
  readonly #name: string;
  readonly #config: ScrapeConfig;
  readonly #isReachable: () => boolean;
  #startS: number;
  readonly #firstScrapeMs: number;
  readonly #scrapes: Scrapes;
  /** After the exporter has ended, one scrape fails before the target is removed. */
  #state: 'up' | 'down' | 'removed' = 'up';

  constructor({ name, exporter, startMs, phase, config, isReachable = () => true }: TargetOptions) {
    const { intervalMs, tickMs, metrics } = config;
    this.exporter = exporter;
    this.#name = name;
    this.#config = config;
    this.#isReachable = isReachable;
    this.#startS = startMs / SECOND;
    this.#firstScrapeMs =
      typeof phase === 'number'
        ? phase
        : (Math.ceil(startMs / tickMs) + phase.between(1, intervalMs / tickMs)) * tickMs;
    this.#scrapes = new Scrapes(metrics && ['up', ...metrics]);
  }

  async terminate(): Promise<void> {
    await this.exporter.terminate();
    this.end();
  }

  /** Another run of the exporter takes over this address. */
  replace(exporter: SimulatedExporter, startMs: number): void {
    this.exporter = exporter;
    this.#startS = startMs / SECOND;
  }

  end(): void {
    if (this.#state === 'up') this.#state = 'down';
  }

  async scrapeIfDue(wallMs: number): Promise<void> {
    if (this.#state === 'removed' || wallMs < this.#timeOf(this.#scrapes.up.length)) return;
    if (this.#state === 'down') {
      this.#state = 'removed';
      return this.#scrapes.add('up 0');
    }
    if (!this.#isReachable()) return this.#scrapes.add('up 0');
    if (this.#config.hasVerdict) this.exporter.publishVerdict();
    this.#scrapes.add(`up 1\nprocess_start_time_seconds ${this.#startS}\n${await this.exporter.scrape()}`);
  }

  series(): WrittenSeries[] {
    const { namespace } = this.#config;
    const target = { job: 'redis-lock', namespace, instance: `${this.#name}:9722`, pod: this.#name };
    const [start, step] = [this.#firstScrapeMs / SECOND, this.#config.intervalMs / SECOND];
    return this.#scrapes.all().map(({ metric, labels, values }) => ({
      labels: { __name__: metric, ...labels, ...target },
      samples: samplesOf({ start, step, end: this.#timeOf(values.length) / SECOND }, (atS) => {
        const value = values[(atS - start) / step];
        return Number.isNaN(value) ? undefined : value;
      }),
    }));
  }

  #timeOf(scrape: number): number {
    return this.#firstScrapeMs + scrape * this.#config.intervalMs;
  }
}
