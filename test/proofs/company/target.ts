import type { Chance } from '../../simulation/chance.js';
import { SECOND } from '../../simulation/clock.js';
import type { SimulatedExporter } from '../../simulation/exporter.js';
import { Scrapes } from '../../simulation/scrapes.js';
import { samplesOf } from '../../support/history.js';
import type { WrittenSeries } from '../../support/remote-write.js';

/** The longest interval that the manual allows. */
const SCRAPE_MS = 30 * SECOND;
/** Scrapes fall on multiples of this time. */
export const TICK_MS = 5 * SECOND;

interface TargetOptions {
  readonly name: string;
  readonly exporter: SimulatedExporter;
  /** Wall time. */
  readonly startMs: number;
  readonly chance: Chance;
  /** The metrics to keep. */
  readonly metrics: readonly string[];
}

/** An exporter as Prometheus sees it: discovered after a few seconds, and scraped at a phase of its own. */
export class Target {
  readonly exporter: SimulatedExporter;
  readonly #name: string;
  readonly #startS: number;
  readonly #firstScrapeMs: number;
  readonly #scrapes: Scrapes;
  /** After the exporter has ended, one scrape fails before the target is removed. */
  #state: 'up' | 'down' | 'removed' = 'up';

  constructor({ name, exporter, startMs, chance, metrics }: TargetOptions) {
    this.exporter = exporter;
    this.#name = name;
    this.#startS = startMs / SECOND;
    this.#firstScrapeMs = (Math.ceil(startMs / TICK_MS) + chance.between(1, SCRAPE_MS / TICK_MS)) * TICK_MS;
    this.#scrapes = new Scrapes(['up', ...metrics]);
  }

  async terminate(): Promise<void> {
    await this.exporter.terminate();
    this.#state = 'down';
  }

  async scrapeIfDue(wallMs: number): Promise<void> {
    if (this.#state === 'removed' || wallMs < this.#timeOf(this.#scrapes.up.length)) return;
    if (this.#state === 'down') {
      this.#state = 'removed';
      return this.#scrapes.add('up 0');
    }
    this.exporter.publishVerdict();
    this.#scrapes.add(`up 1\nprocess_start_time_seconds ${this.#startS}\n${await this.exporter.scrape()}`);
  }

  series(): WrittenSeries[] {
    const target = { job: 'redis-lock', namespace: 'shop', instance: `${this.#name}:9722`, pod: this.#name };
    const [start, step] = [this.#firstScrapeMs / SECOND, SCRAPE_MS / SECOND];
    return this.#scrapes.all().map(({ metric, labels, values }) => ({
      labels: { __name__: metric, ...labels, ...target },
      samples: samplesOf({ start, step, end: this.#timeOf(values.length) / SECOND }, (atS) => {
        const value = values[(atS - start) / step];
        return Number.isNaN(value) ? undefined : value;
      }),
    }));
  }

  #timeOf(scrape: number): number {
    return this.#firstScrapeMs + scrape * SCRAPE_MS;
  }
}
