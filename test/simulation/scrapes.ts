import { SECOND } from './clock.js';

export const SCRAPE_MS = 15 * SECOND;

export interface Series {
  /** The name and the labels, as on the page. */
  readonly text: string;
  readonly metric: string;
  readonly labels: Readonly<Record<string, string>>;
  /** By the number of the scrape. NaN or missing where the series was absent. */
  readonly values: number[];
}

/** What Prometheus would have stored. Scrape number n is at n × {@link SCRAPE_MS}. */
export class Scrapes {
  /** For each scrape, whether the exporter answered. */
  readonly up: boolean[] = [];
  readonly #metrics: ReadonlySet<string> | undefined;
  readonly #series = new Map<string, Series>();

  /** @param metrics the names to keep. Default: all */
  constructor(metrics?: Iterable<string>) {
    this.#metrics = metrics && new Set(metrics);
  }

  all(): Series[] {
    return [...this.#series.values()];
  }

  /** @param page undefined if the exporter is down */
  add(page: string | undefined): void {
    const at = this.up.length;
    this.up.push(page !== undefined);
    for (const line of page?.split('\n') ?? []) {
      const metric = /^\w+/.exec(line)?.[0];
      if (metric === undefined || this.#metrics?.has(metric) === false) continue;
      const space = line.lastIndexOf(' ');
      const { values } = this.#seriesOf(line.slice(0, space), metric);
      while (values.length < at) values.push(Number.NaN);
      values.push(Number(line.slice(space + 1)));
    }
  }

  #seriesOf(text: string, metric: string): Series {
    const known = this.#series.get(text);
    if (known) return known;
    const series = { text, metric, labels: labelsOf(text), values: [] };
    this.#series.set(text, series);
    return series;
  }
}

export function labelsOf(text: string): Record<string, string> {
  const pairs = text.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g);
  return Object.fromEntries([...pairs].map(([, name, value]) => [name, value]));
}
