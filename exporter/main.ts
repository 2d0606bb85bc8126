import { randomUUID } from 'node:crypto';
import type { RequestListener } from 'node:http';
import type { ListenAddress } from '../contract/listen-address.js';
import { BATCH_RESULTS, type RefusalId } from '../contract/wire/refusals.js';
import type { StopMode } from './cli/run.js';
import { ADDRESS } from './config/flags.js';
import type { ConfigReading } from './config/load.js';
import { OPTIONS, STORE_OPTIONS } from './config/options.js';
import { changedOptions, type Settings, sampledBy, storesOf } from './config/settings.js';
import type { WebConfig } from './config/web.js';
import { StrayFiles } from './findings/stray-files.js';
import { createTokenSource } from './http/access.js';
import { answersFrom } from './http/answers.js';
import { reachable } from './http/api-pointer.js';
import { Connections, type ListenerName } from './http/connections.js';
import { type Listener, listen } from './http/listen.js';
import { createLocalApp } from './http/local-app.js';
import type { Logins } from './http/logins.js';
import { receiveLoss } from './http/losses.js';
import { createMetricsApp } from './http/metrics-app.js';
import { RefusedReports } from './http/refused-reports.js';
import { withWebRules } from './http/web-rules.js';
import type { InferenceSurroundings } from './inference/plugin.js';
import { FinalScrape } from './metrics/final-scrape.js';
import { createMetrics } from './metrics/metrics.js';
import { asPart, internalErrorReporter, type OnInternalError } from './model/internal-errors.js';
import { MESSAGES } from './model/log.js';
import { sleep } from './model/sleep.js';
import { CONNECTION_NAME } from './redis/connection-options.js';
import { LatestInfos } from './redis/info-reader.js';
import { Ingest } from './sources/client/ingest.js';
import { statusOfStores } from './store/queries/status.js';
import { publishVerdicts } from './store/queries/verdict-gauge.js';
import type { Store } from './store/store.js';
import { Stores } from './store/stores.js';
import { addPages, sendRefusalPage } from './web/pages.js';

export interface ExporterContext extends InferenceSurroundings {
  readonly version: string;
  /**
   * Add Node's process metrics. Default true. Each exporter that adds them starts monitors that run until the process
   * ends.
   */
  readonly processMetrics?: boolean;
  /** Receives the number of events in each accepted batch. */
  readonly onEvents?: ((events: number) => void) | undefined;
}

/** An exporter that listens and samples. Several may live in one process. */
export interface RunningExporter {
  /** `http://host:port` or `https://host:port`, with the real port. */
  readonly metricsAddress: string;
  /** Address of the listener for events, the API and the web UI: a URL like `metricsAddress`, or `unix:/path`. */
  readonly localAddress: string;
  /**
   * Applies reloaded settings. If they are invalid, the earlier settings stay in force. Process-wide options, such as
   * the listen addresses, keep their values until a restart. Never rejects.
   */
  reload(reading: ConfigReading): Promise<void>;
  /**
   * Shuts the exporter down. During the grace period (`shutdownGraceMs`) it still accepts events and serves metrics.
   * Then the local listener responds with 503 for up to a second, and no longer than the grace period. Finally the
   * stores are closed, then the local listener, and the metrics listener last. Safe to repeat. Never rejects.
   *
   * @param how default `after-grace`; `after-scrape` also waits until a scrape has shown all counts, up to
   *   `finalScrapeWaitMs`; `at-once` skips the grace period
   */
  stop(how?: StopMode): Promise<void>;
}

/**
 * How long the local listener responds with 503 at shutdown before it closes. Covers one round of the clients' retries.
 */
const REFUSE_MS = 1000;
const VERDICT_MAX_AGE_MS = 4000;
const CLOSE_GRACE_MS = 1000;

/**
 * Builds an exporter from its parts and starts it.
 * @throws RedisLockError `listen_failed`; nothing is left running then
 */
export async function startExporter(settings: Settings, context: ExporterContext): Promise<RunningExporter> {
  const { webConfigFile } = settings;
  const web = webConfigFile === undefined ? undefined : await loadWebAccess(webConfigFile, context);
  const exporter = new Exporter(settings, context, web);
  await exporter.start();
  return exporter;
}

interface WebAccess {
  readonly config: () => WebConfig;
  readonly logins: Logins;
}

/** Imports on demand, so that an exporter without a web configuration loads neither YAML nor bcrypt. */
async function loadWebAccess(path: string, context: ExporterContext): Promise<WebAccess> {
  const { createWebConfigSource } = await import('./config/web.js');
  const { Logins } = await import('./http/logins.js');
  const config = createWebConfigSource(path, context);
  return { config, logins: new Logins(() => config().users, context.clock) };
}

/** Builds everything but the listeners. Nothing runs before `stores.apply`. */
export function createParts(settings: Settings, context: ExporterContext, onInternalError: OnInternalError) {
  const { clock, log, version, processMetrics = true } = context;
  const { firstIncrementHoldMs } = settings;
  const metrics = createMetrics({ clock, version, firstIncrementHoldMs, processMetrics });
  const epoch = randomUUID();
  const connectionName = `${CONNECTION_NAME}:${epoch.slice(0, 8)}`;
  const shared = { ...context, onInternalError, connectionName, latestInfos: new LatestInfos() };
  const loadInference = async (isPaused: () => boolean) => {
    const { createInference } = await import('./inference/plugin.js');
    return createInference({ ...shared, onInternalError: stores.onSharedSourceError }, isPaused);
  };
  const stores: Stores = new Stores({ ...shared, metrics, loadInference });
  const ingest = new Ingest({
    epoch,
    ...asPart('client', { clock, onInternalError: stores.onSharedSourceError }),
    ports: stores.clientPorts,
    portOfDatabase: (db) => stores.portOfDatabase(db),
    count: metrics.count,
    onEvents: context.onEvents,
    onRefused: (batch) => stores.batchRefused(batch),
  });
  const finalScrape = new FinalScrape({ clock, log, metrics, firstIncrementHoldMs });
  const connections = new Connections(settings.maxConnections, context);
  const started = { startedAtMs: clock.wallMs(), startedMonoMs: clock.monoMs() };
  return {
    stores,
    strays: new StrayFiles(context),
    refusedReports: new RefusedReports(context),
    ingest,
    metrics,
    finalScrape,
    connections,
    epoch,
    ...started,
  };
}

export type StatusAnswer = ReturnType<Exporter['status']>;

/**
 * Wires the listeners to the stores, each of which monitors one Redis database. The phases are `starting`, `serving`
 * and `closing`. While closing, events are refused, so that the counters no longer change before the last scrape.
 */
class Exporter implements RunningExporter {
  readonly #settings: Settings;
  readonly #context: ExporterContext;
  readonly #parts: ReturnType<typeof createParts>;
  readonly #onInternalError: OnInternalError;
  readonly #web: (() => WebConfig) | undefined;
  readonly #logins: Logins | undefined;
  /** The open listeners, in the order in which they are closed. */
  readonly #listeners: Listener[] = [];
  metricsAddress = '';
  localAddress = '';
  #phase: 'starting' | 'serving' | 'closing' = 'starting';
  #judged = { atMs: Number.NEGATIVE_INFINITY, pagingEvents: 0, recovering: 0 };
  #refusedMs: number | undefined;
  #stopped: Promise<void> | undefined;
  #reloaded: Promise<void> = Promise.resolve();

  constructor(settings: Settings, context: ExporterContext, web: WebAccess | undefined) {
    this.#settings = settings;
    this.#context = context;
    this.#web = web?.config;
    this.#logins = web?.logins;
    this.#onInternalError = internalErrorReporter(context, (part) =>
      this.#parts.metrics.count('exporter_internal_errors_total', 1, part),
    );
    this.#parts = createParts(settings, context, this.#onInternalError);
  }

  async start(): Promise<void> {
    const { metricsListen, localListen, store, stores } = this.#settings;
    // Load before listening, to shorten the time in which the local listener refuses requests because no store runs
    // yet.
    await this.#parts.stores.load(storesOf(this.#settings));
    try {
      this.metricsAddress = await this.#listen('metrics', metricsListen, this.#metricsApp());
      this.localAddress = await this.#listen('local', localListen, this.#localApp());
    } catch (error) {
      await this.#closeAll();
      throw error;
    }
    // Start the stores after listening, so that a second exporter with the same settings fails on the busy port before
    // it touches the state file.
    await this.#applyStores(this.#settings, storesOf(this.#settings));
    this.#phase = 'serving';
    const [metrics, local] = [reachable(this.metricsAddress), reachable(this.localAddress)];
    const open = [metrics !== this.metricsAddress && 'metrics', local !== this.localAddress && 'local'];
    const onAllInterfaces = open.filter(Boolean).join(' ') || undefined;
    const names = stores.length > 0 ? { stores: stores.length } : { store };
    this.#context.log.info(MESSAGES.listening, { metrics, local, ...names, onAllInterfaces });
  }

  reload(reading: ConfigReading): Promise<void> {
    if (this.#stopped === undefined)
      this.#reloaded = this.#reloaded.then(() => this.#reload(reading)).catch(this.#onInternalError);
    return this.#reloaded;
  }

  async #reload(reading: ConfigReading): Promise<void> {
    const { log } = this.#context;
    const { stores, metrics } = this.#parts;
    if (!reading.ok) {
      metrics.settingsRefused();
      log.error('the settings have faults; the earlier ones stay in force', {
        faults: reading.problems.join('; '),
      });
      return;
    }
    const { settings } = reading.config;
    const fixed = changedOptions(this.#settings, settings).filter((option) => !STORE_OPTIONS.has(option));
    if (fixed.length > 0)
      log.warn('some settings change only with a restart', {
        options: fixed.map((option) => OPTIONS[option].flag).join(' '),
      });
    // A bare Redis address turns on `--reveal-keys` if `--local-listen` is local. A changed `--local-listen` needs a
    // restart, so keep the old `revealKeys` too, or keys could appear on a listener that other machines still reach.
    if (fixed.includes('localListen') && reading.config.origins.revealKeys === ADDRESS)
      fixed.push('revealKeys');
    const running = Object.fromEntries(fixed.map((option) => [option, this.#settings[option]]));
    const before = [...stores.byName.keys()];
    await this.#applyStores(
      { ...settings, ...running },
      storesOf(settings).map((store) => ({ ...store, ...running })),
    );
    const removed = before.filter((name) => !stores.byName.has(name)).join(' ') || undefined;
    log.info('the settings were reloaded', { stores: stores.byName.size, removed });
  }

  async #applyStores(top: Settings, list: readonly Settings[]): Promise<void> {
    const { stores, strays } = this.#parts;
    await strays.stop();
    await stores.apply(list);
    strays.start(top, stores.byName);
  }

  stop(how: StopMode = 'after-grace'): Promise<void> {
    this.#stopped ??= this.#stop(how);
    return this.#stopped;
  }

  async #stop(how: StopMode): Promise<void> {
    const { clock, log } = this.#context;
    const { stores, finalScrape } = this.#parts;
    const graceMs = how === 'at-once' ? 0 : this.#settings.shutdownGraceMs;
    const waitMs = how === 'after-scrape' ? this.#settings.finalScrapeWaitMs : 0;
    finalScrape.beginEnd({
      waitMs: Math.max(graceMs, waitMs),
      isCentral: stores.all().some(({ settings }) => sampledBy(settings) === 'sweep'),
    });
    await this.#reloaded;
    await stores.stopDiscovery();
    log.debug('the end has begun; locks are still watched, and events taken', { graceMs, waitMs });
    await sleep(clock, graceMs);
    for (const store of stores.all()) store.reportedLosses.stopWaiting();
    await finalScrape.untilShown(() => this.#refuse());
    const refusedMs = this.#refuse();
    await sleep(clock, Math.max(0, refusedMs + Math.min(REFUSE_MS, graceMs) - clock.monoMs()));
    await this.#closeAll();
    finalScrape.logUnseen(waitMs > 0 ? 'warn' : 'info');
  }

  /**
   * Stops accepting events, so that the counters no longer change. Clients keep their unsent events for the next
   * exporter. Returns the monotonic time of the first call.
   */
  #refuse(): number {
    this.#phase = 'closing';
    for (const store of this.#parts.stores.all()) store.freeze();
    this.#refusedMs ??= this.#context.clock.monoMs();
    return this.#refusedMs;
  }

  async #closeAll(): Promise<void> {
    this.#refuse();
    await Promise.all([this.#parts.strays.stop(), ...this.#parts.stores.all().map((store) => store.close())]);
    for (const listener of this.#listeners) await listener.close(CLOSE_GRACE_MS);
    this.#parts.refusedReports.flush();
  }

  /** @returns the address as a URL, or `unix:/path` */
  async #listen(name: ListenerName, wanted: ListenAddress, app: RequestListener): Promise<string> {
    const tls = wanted.kind === 'tcp' ? this.#web?.().tls : undefined;
    const { clock, log } = this.#context;
    const served = this.#web ? withWebRules(app, this.#web, { clock, isLimited: name === 'metrics' }) : app;
    const listener = await listen(served, wanted, {
      log,
      tls: tls && (() => this.#web?.().tls ?? tls),
      clock,
      onInternalError: this.#onInternalError,
      countRefusal: this.#refusalCounter(name),
      maxConnections: this.#parts.connections.limits[name],
    });
    this.#listeners.unshift(listener);
    return wanted.kind === 'unix' ? listener.address : `${tls ? 'https' : 'http'}://${listener.address}`;
  }

  #metricsApp(): RequestListener {
    const { ingest, metrics, finalScrape } = this.#parts;
    return createMetricsApp({
      clock: this.#context.clock,
      onInternalError: this.#onInternalError,
      countRefusal: this.#refusalCounter('metrics'),
      onRefused: (request, note) => this.#parts.refusedReports.add(request, note),
      renderMetrics: (connection) => {
        metrics.setProducers(ingest.forgetIdle());
        this.#publishVerdicts();
        return finalScrape.render(connection);
      },
      scraped: (connection) => finalScrape.scraped(connection),
      contentType: metrics.contentType,
      logins: this.#logins,
      localAddress: () => this.localAddress,
      isReady: () => this.#phase === 'serving',
    });
  }

  /**
   * Updates the metrics of the health verdict. This reads every resource and held lock, so scrapes in quick succession
   * share one result, unless a lock was lost or Redis was interrupted in between.
   */
  #publishVerdicts(): void {
    const { clock } = this.#context;
    const { stores, ingest, metrics } = this.#parts;
    const [atMs, pagingEvents] = [clock.monoMs(), metrics.pagingEvents()];
    const recovering = stores.all().filter(({ state }) => state.outages.recovery).length;
    const isSame = pagingEvents === this.#judged.pagingEvents && recovering === this.#judged.recovering;
    if (atMs - this.#judged.atMs < VERDICT_MAX_AGE_MS && isSame) return;
    this.#judged = { atMs, pagingEvents, recovering };
    try {
      publishVerdicts(stores, ingest.producersByStore(), clock);
    } catch (error) {
      this.#onInternalError(error);
    }
  }

  #localApp(): RequestListener {
    const { clock, readFile } = this.#context;
    const { tokenFile } = this.#settings;
    const { stores, ingest, metrics } = this.#parts;
    const answersOf = answersFrom(stores, (chosen) => this.status(chosen), clock);
    return createLocalApp({
      answersOf,
      addPages: (app) => addPages(app, answersOf, clock),
      sendRefusalPage,
      clock,
      onInternalError: this.#onInternalError,
      countRefusal: this.#refusalCounter('local'),
      onRefused: (request, note) => this.#parts.refusedReports.add(request, note),
      receiveBatch: (body) => ingest.receive(body),
      receiveLoss: (body) => receiveLoss(body, stores),
      countBatch: (result) => metrics.count('exporter_batches_total', 1, result),
      onBatchRefused: (batch) => stores.batchRefused(batch),
      logins: this.#logins,
      isLoginByProxy: this.#web?.().isByProxy,
      isClosing: () => this.#phase !== 'serving',
      ...(tokenFile === undefined ? {} : { tokens: createTokenSource(tokenFile, readFile, clock) }),
    });
  }

  /**
   * Builds the response of `/api/v1/status`, with its fields ordered for people. It contains no Redis URL, key or
   * token.
   */
  status(chosen: readonly Store[]) {
    const { epoch, startedAtMs, startedMonoMs, metrics, ingest } = this.#parts;
    const { store, sampler, producers, ledger, stores } = statusOfStores(chosen, ingest.producersByStore());
    const { version, clock } = this.#context;
    const batches = BATCH_RESULTS.map(
      (result) => [result, metrics.totalOf('exporter_batches_total', result)] as const,
    );
    return {
      store,
      /** A random id that changes when the exporter restarts. */
      epoch,
      version,
      startedAtMs,
      uptimeS: Math.floor(clock.monoMs() - startedMonoMs) / 1000,
      /** With several stores, the first sampler that is not `ok`, if any. */
      sampler,
      /** Number of known clients. */
      producers,
      ingest: {
        /** Numbers of batches of events, by the label `result` of `redis_lock_exporter_batches_total`. */
        batches: Object.fromEntries(batches.filter(([, count]) => count > 0)),
        /** Numbers of clients' events that were `received`, `accepted`, `rejected` or `duplicate`. */
        events: {
          received: metrics.totalOf('exporter_events_received_total'),
          accepted: metrics.totalOf('exporter_events_total'),
          rejected: metrics.totalOf('exporter_events_rejected_total'),
          duplicate: metrics.totalOf('exporter_events_duplicate_total'),
        },
      },
      ledger,
      listeners: {
        metrics: this.metricsAddress,
        /** A URL, or `unix:/path`. */
        local: this.localAddress,
      },
      stores,
    };
  }

  #refusalCounter(listener: ListenerName): (reason: RefusalId | 'too_many_connections') => void {
    return (reason) => {
      this.#parts.metrics.count('exporter_requests_refused_total', 1, listener, reason);
      if (reason === 'too_many_connections') this.#parts.connections.refused(listener);
    };
  }
}
