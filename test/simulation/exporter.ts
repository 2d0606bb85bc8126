import { Socket } from 'node:net';
import { loadConfig } from '../../exporter/config/load.js';
import { type Settings, storesOf } from '../../exporter/config/settings.js';
import { type Answers, answersFrom } from '../../exporter/http/answers.js';
import { createParts } from '../../exporter/main.js';
import { createLog } from '../../exporter/model/log.js';
import { sleep } from '../../exporter/model/sleep.js';
import type { Connector } from '../../exporter/redis/connect.js';
import { intervalSchedule } from '../../exporter/sources/schedule.js';
import { statusOfStores } from '../../exporter/store/queries/status.js';
import { publishVerdicts } from '../../exporter/store/queries/verdict-gauge.js';
import type { Caller } from './apps/recipe.js';
import type { Chance } from './chance.js';
import { SECOND, type VirtualClock } from './clock.js';
import { connectorOf } from './redis/connector.js';
import type { Network } from './redis/network.js';
import { drainOf } from './redis/trace-socket.js';

/** It is never dialled. */
const ADDRESS = 'redis://redis.invalid:6379';
/** The default of `--sample-schedule`, as an interval. */
const SWEEP = { expression: '*/15 * * * * *', intervalMs: 15 * SECOND };
/** Time for running samples and open streams to end. */
const STOP_MS = 2 * SECOND;

interface ExporterOptions {
  readonly clock: VirtualClock;
  readonly network: Network;
  /** Models that stand in for other databases than 0, by their number. */
  readonly databases?: ReadonlyMap<number, Network>;
  /** Replaces the address of Redis, and the connections through `network`. */
  readonly redis?: { readonly address: string; readonly connector: Connector };
  readonly chance: Chance;
  /** The command line after the address of Redis. */
  readonly flags: readonly string[];
  /** The text of any file that the flags name. */
  readonly settingsFile?: string | undefined;
  /** The time for which its event loop has been busy. Default 0. */
  readonly busyMs?: () => number;
  readonly onLog: (line: string) => void;
  readonly onInternalError: (error: unknown) => void;
}

/** One run of the real exporter, without its two HTTP listeners. Call its methods while the clock stands still. */
export class SimulatedExporter {
  readonly answers: () => Answers;
  readonly #clock: VirtualClock;
  readonly #settings: Settings;
  readonly #parts: ReturnType<typeof createParts>;
  /** Identifies Prometheus to the exporter. It is never connected. */
  readonly #scraper = new Socket();

  constructor(options: ExporterOptions) {
    const { clock, network, flags, onLog, onInternalError, busyMs = () => 0 } = options;
    const { random } = options.chance;
    const { address, connector } = options.redis ?? {
      address: ADDRESS,
      connector: connectorOf(network, options.databases),
    };
    const readFile = () => options.settingsFile ?? '';
    const reading = loadConfig({ argv: [address, ...flags], env: {}, readFile });
    if (!reading.ok) throw new Error(reading.problems.join('; '));
    const context = {
      clock,
      random,
      readFile,
      log: createLog('info', onLog, clock),
      version: '0',
      processMetrics: false,
      busyMs,
      connector,
      startDrain: drainOf(network),
      scheduleSweeps: (expression: string) => {
        if (expression !== SWEEP.expression)
          throw new Error(`The simulation lacks the schedule ${expression}`);
        return intervalSchedule(SWEEP.intervalMs, clock, random);
      },
    };
    this.#clock = clock;
    this.#settings = reading.config.settings;
    this.#parts = createParts(this.#settings, context, onInternalError);
    const { stores, ingest } = this.#parts;
    this.answers = answersFrom(
      stores,
      (chosen) => ({ ...statusOfStores(chosen, ingest.producersByStore()), version: '0', uptimeS: 0 }),
      clock,
    );
  }

  async start(): Promise<void> {
    const { stores } = this.#parts;
    await stores.apply(storesOf(this.#settings));
    // A write takes real time, in which hours may pass. So the state is written only at the stop.
    for (const { stateFile } of stores.all()) if (stateFile) stateFile.save = () => Promise.resolve();
  }

  readonly receive: Caller['report'] = (body) => {
    const result = this.#parts.ingest.receive(body);
    return { status: result.status, body: result.status === 200 ? result.answer : result.refusal };
  };

  /** Answers a batch without a valid token, as the local listener does. */
  readonly refuse: Caller['report'] = () => {
    this.#parts.metrics.count('exporter_batches_total', 1, 'unauthorized');
    this.#parts.stores.batchRefused({ id: 'unauthorized' });
    return { status: 401, body: { error: { id: 'unauthorized', message: 'A token is needed' } } };
  };

  /** Puts the verdict into the next scrape. No alert reads it, so worlds save the time. */
  publishVerdict(): void {
    const { stores, ingest } = this.#parts;
    publishVerdicts(stores, ingest.producersByStore(), this.#clock);
  }

  /** The text of `/metrics`. */
  async scrape(): Promise<string> {
    const { metrics, ingest, finalScrape } = this.#parts;
    metrics.setProducers(ingest.forgetIdle());
    let page = '';
    for await (const part of finalScrape.render(this.#scraper)) page += part;
    finalScrape.scraped(this.#scraper);
    return page;
  }

  /** Ends a sidecar as SIGTERM does, so it waits for its last scrape. The caller keeps the clock running. */
  async terminate(): Promise<void> {
    const { stores, finalScrape } = this.#parts;
    const freeze = () => {
      for (const store of stores.all()) store.freeze();
    };
    finalScrape.beginEnd({ waitMs: this.#settings.finalScrapeWaitMs, isCentral: false });
    await stores.stopDiscovery();
    await sleep(this.#clock, this.#settings.shutdownGraceMs);
    await finalScrape.untilShown(freeze);
    freeze();
    for (const store of stores.all()) await store.close();
  }

  /** Moves the clock on by a few seconds. */
  async stop(): Promise<void> {
    const { stores } = this.#parts;
    const wait = () => this.#clock.runUntil(this.#clock.monoMs() + STOP_MS);
    await Promise.all([stores.stopDiscovery(), wait()]);
    for (const store of stores.all()) store.freeze();
    await wait();
    for (const store of stores.all()) await store.close();
  }
}
