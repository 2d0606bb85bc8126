import { createHistogram, type Histogram, performance } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import { msToMultiple, SLOW_TICK_MS } from '../sources/schedule.js';
import { LEFT_OUT_PROCESS_FAMILIES, LOOP_DELAY_FAMILIES } from './catalogue/catalogue.js';

/** No usual scrape interval is longer, so every scraper sees each stall. */
const LOOP_DELAY_WINDOW_MS = 60_000;

/** A turn of the event loop that takes longer than this counts as a delay, even if no probe was due in it. */
const STALL_MS = 50;

const NS_PER_MS = 1e6;
const NS_PER_SECOND = 1e9;
/** prom-client records event-loop delays as well, and nobody reads them: its timer should fire as rarely as possible. */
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

  /** The values that are read. Times in ns. */
  get recorded(): Pick<Histogram, 'max' | 'mean' | 'stddev' | 'percentile'> {
    return this.#older;
  }

  turn(): void {
    const emptied = this.#older;
    emptied.reset();
    this.#older = this.#newer;
    this.#newer = emptied;
  }

  /** Records how late a timer fires. It is due when the sources wake the process anyway. */
  #probeLater(): void {
    const waitMs = msToMultiple(performance.now(), SLOW_TICK_MS);
    const dueMs = performance.now() + waitMs;
    setTimeout(() => {
      this.#record(performance.now() - dueMs);
      this.#probeLater();
    }, waitMs).unref();
  }

  /** Records the stalls between two probes. An immediate that is not referenced runs once a turn, and wakes nothing. */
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

/** prom-client empties its record with each scrape, so that the second of two scrapers misses what the first one saw. */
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
        // Without any record there is no mean.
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
