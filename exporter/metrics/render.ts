// Renders "the page", the response of `/metrics`, in pieces. A family is one metric with all its series. A new counter
// shows 0 for a while, so that `increase()` sees its first increment.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Metric, Registry } from 'prom-client';
import type { Clock } from '../../contract/clock.js';
import { sumBy } from '../model/basics.js';
import type { FamilySpec } from './catalogue/spec.js';
import type { MetricValue, Series } from './series.js';

/** Once a piece has taken this long to render, it ends after the current metric, so that other work can run. */
export const PIECE_MS = 2;
/** A piece also ends with the metric that exceeds this many characters, to bound its memory. */
export const PIECE_LENGTH = 50_000;

export interface PageView {
  /** Monotonic time used to decide whether a new counter still shows 0. Default: the time at which rendering begins. */
  readonly asOfMs?: number;
  /** Filled during rendering: for each metric name, the total count that this page shows. */
  readonly shown?: Map<string, number>;
}

export interface PageFamily {
  readonly spec: FamilySpec;
  all(): readonly Series[];
}

export interface PageParts {
  readonly families: readonly PageFamily[];
  readonly processRegistry?: Registry | undefined;
  onRenderError(family: string): void;
}

type View = PageView & { readonly asOfMs: number };

/**
 * Asks prom-client for one metric at a time, and yields the text in pieces with a turn of the event loop after each.
 * `Registry.metrics()` would block for the whole page. Change notifications from Redis would then be handled too late
 * to tell a release from an expiry. It would also fail as a whole when one metric fails.
 */
export async function* renderPage(
  parts: PageParts,
  clock: Pick<Clock, 'monoMs'>,
  view: PageView = {},
): AsyncGenerator<string> {
  let startMs = clock.monoMs();
  const registry = createPageRegistry(parts, { asOfMs: startMs, ...view });
  let piece = '';
  for (const { name } of registry.getMetricsAsArray()) {
    try {
      piece += `${await registry.getSingleMetricAsString(name)}\n`;
    } catch {
      parts.onRenderError(name);
    }
    if (piece.length < PIECE_LENGTH && clock.monoMs() - startMs < PIECE_MS) continue;
    yield piece;
    await nextTurn();
    piece = '';
    startMs = clock.monoMs();
  }
  if (piece !== '') yield piece;
}

/** Registers every metric. Each page has its own registry, because concurrent scrapes have different views. */
function createPageRegistry({ families, processRegistry, onRenderError }: PageParts, view: View): Registry {
  const registry = new Registry();
  for (const family of families) {
    try {
      // The registry needs only `name` and `get()`, but its types accept only prom-client's own classes.
      registry.registerMetric(new PageMetric(family, view) as unknown as Metric);
    } catch {
      onRenderError(family.spec.name);
    }
  }
  return processRegistry ? Registry.merge([registry, processRegistry]) : registry;
}

interface CollectedMetric extends Pick<FamilySpec, 'name' | 'help' | 'type'> {
  readonly values: readonly MetricValue[];
}

/**
 * Adapts a family to prom-client. The list of series is fixed when the scrape begins; their values are read in `get`.
 */
class PageMetric {
  readonly name: string;
  readonly #spec: FamilySpec;
  readonly #series: readonly Series[];
  readonly #view: View;

  constructor(family: PageFamily, view: View) {
    this.name = family.spec.name;
    this.#spec = family.spec;
    this.#series = family.all();
    this.#view = view;
  }

  get(): CollectedMetric {
    const { name, help, type } = this.#spec;
    const { asOfMs, shown } = this.#view;
    const values: MetricValue[] = [];
    let count = 0;
    for (const series of this.#series) {
      values.push(...series.collect(asOfMs));
      count += series.countAt(asOfMs);
    }
    shown?.set(name, count);
    return { name, help, type, values };
  }
}

/** How much each metric has counted, whether it is shown yet or not. The exporter's own counters are left out. */
export function countFamilies(families: readonly PageFamily[]): Map<string, number> {
  const counted = families.filter(({ spec }) => spec.type !== 'gauge' && spec.sources.length > 0);
  return new Map(
    counted.map((family) => [
      family.spec.name,
      sumBy(family.all(), (series) => series.countAt(Number.POSITIVE_INFINITY)),
    ]),
  );
}
