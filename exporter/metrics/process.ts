import { createHistogram, type Histogram, performance } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import { msToMultiple, SLOW_TICK_MS } from '../sources/schedule.js';
import { LEFT_OUT_PROCESS_FAMILIES, LOOP_DELAY_FAMILIES } from './catalogue/catalogue.js';

/**
 * The least time for which an event-loop delay stays in the metrics. It covers any usual scrape interval, so every
 * scraper sees each stall.
 */
const LOOP_DELAY_WINDOW_MS = 60_000;

/** A turn of the event loop that takes longer than this is recorded as a delay, even if the probe timer was not due. */
const STALL_MS = 50;

const NS_PER_MS = 1e6;
const NS_PER_SECOND = 1e9;
/**
 * Interval for prom-client's own event-loop monitor. We replace its metrics, so it should fire as rarely as possible.
 */
const HARDLY_EVER_MS = 2 ** 31 - 1;

type LoopDelayName = keyof typeof LOOP_DELAY_FAMILIES;

/**
 * Node's process defaults in a registry of their own, so that an application's global registry is not touched.
 * Each call starts a watch on garbage collection and event-loop delay that lasts as long as the process.
 */
export function createProcessRegistry(delays = new LoopDelays()): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: HARDLY_EVER_MS });
  for (const name of LEFT_OUT_PROCESS_FAMILIES) registry.removeSingleMetric(name);
  registerLoopDelays(registry, delays);
  setInterval(() => delays.turn(), LOOP_DELAY_WINDOW_MS).unref();
  return registry;
}

/**
 * Event-loop delays of the last one to two windows, the same for all who read them. Two histograms record at a time; the
 * older one is read, until it is emptied at the end of a window and becomes the newer one.
 */
export class LoopDelays {
  #older = createHistogram();
  #newer = createHistogram();

  constructor() {
    this.#probeLater();
    this.#watchTurn(busyMs());
  }

  /** The histogram to report, which is the older of the two. Times in ns. */
  get recorded(): Pick<Histogram, 'max' | 'mean' | 'stddev' | 'percentile'> {
    return this.#older;
  }

  turn(): void {
    const emptied = this.#older;
    emptied.reset();
    this.#older = this.#newer;
    this.#newer = emptied;
  }

  /**
   * Probes the event loop by recording how late a timer fires. The timer is aligned to `SLOW_TICK_MS`, when the
   * exporter's other timers wake the process anyway.
   */
  #probeLater(): void {
    const waitMs = msToMultiple(performance.now(), SLOW_TICK_MS);
    const dueMs = performance.now() + waitMs;
    setTimeout(() => {
      this.#record(performance.now() - dueMs);
      this.#probeLater();
    }, waitMs).unref();
  }

  /**
   * Records stalls that fall between two probes. An unref'd `setImmediate` runs once in each turn of the event loop,
   * but does not wake an idle process.
   */
  #watchTurn(beforeMs: number): void {
    setImmediate(() => {
      const nowMs = busyMs();
      if (nowMs - beforeMs > STALL_MS) this.#record(nowMs - beforeMs);
      this.#watchTurn(nowMs);
    }).unref();
  }

  #record(delayMs: number): void {
    const delayNs = Math.max(1, Math.round(delayMs * NS_PER_MS));
    for (const histogram of [this.#older, this.#newer]) histogram.record(delayNs);
  }
}

/** The time for which the event loop has been busy, from an arbitrary origin. */
export function busyMs(): number {
  return performance.now() - performance.nodeTiming.idleTime;
}

/**
 * Replaces prom-client's event-loop gauges with ours. prom-client resets its histogram at each scrape, so with two
 * scrapers, the second would miss the delays that the first one saw.
 */
function registerLoopDelays(registry: Registry, delays: LoopDelays): void {
  const readNs: Readonly<Record<LoopDelayName, () => number | Promise<number>>> = {
    nodejs_eventloop_lag_seconds: measureTurn,
    nodejs_eventloop_lag_max_seconds: () => delays.recorded.max,
    nodejs_eventloop_lag_mean_seconds: () => delays.recorded.mean,
    nodejs_eventloop_lag_stddev_seconds: () => delays.recorded.stddev,
    nodejs_eventloop_lag_p50_seconds: () => delays.recorded.percentile(50),
    nodejs_eventloop_lag_p90_seconds: () => delays.recorded.percentile(90),
    nodejs_eventloop_lag_p99_seconds: () => delays.recorded.percentile(99),
  };
  for (const name of Object.keys(readNs) as LoopDelayName[]) {
    registry.removeSingleMetric(name);
    new Gauge({
      name,
      help: LOOP_DELAY_FAMILIES[name],
      registers: [registry],
      async collect() {
        // The mean of an empty histogram is NaN, so report 0.
        this.set(((await readNs[name]()) || 0) / NS_PER_SECOND);
      },
    });
  }
}

/** How long a turn of the event loop takes now. */
async function measureTurn(): Promise<number> {
  const startNs = process.hrtime.bigint();
  await nextTurn();
  return Number(process.hrtime.bigint() - startNs);
}
