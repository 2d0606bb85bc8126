import { randomUUID } from 'node:crypto';
import type { RequestListener } from 'node:http';
import type { Clock, Random } from '../contract/clock.js';
import type { ListenAddress } from '../contract/listen-address.js';
import { BATCH_RESULTS, type RefusalId } from '../contract/wire/refusals.js';
import type { StopMode } from './cli/run.js';
import type { Settings } from './config/settings.js';
import { LockTracker } from './correlation/lock-tracker.js';
import { answerLocks, createTextDigest } from './correlation/locks-answer.js';
import { ObservedLocks } from './correlation/observed-locks.js';
import type { LocksQuery } from './http/api-routes.js';
import { Connections, type ListenerName } from './http/listener/connections.js';
import { type Listener, listen } from './http/listener/listen.js';
import { createLocalApp } from './http/local-app.js';
import { createMetricsApp } from './http/metrics-app.js';
import { createTokenSource } from './http/requests/token-file.js';
import { Ingest, type ReportPort } from './ingest/ingest.js';
import { FinalScrape } from './metrics/final-scrape.js';
import { createMetrics } from './metrics/recorder.js';
import type { Log } from './process/log.js';
import type { ReadFile } from './process/read-regular-file.js';
import type { SamplePort, WatchPort } from './sampler/ports.js';
import { createResourceNamer } from './setup/listed-resources.js';
import { makeSampling, type Sampling } from './setup/sampling.js';
import { addPages } from './web/pages.js';

export interface ExporterContext {
  readonly clock: Clock;
  readonly version: string;
  /** Add Node's process metrics. Default true; each true starts watches that last with the process. */
  readonly processMetrics?: boolean;
  readonly log: Log;
  readonly random: Random;
  readonly readFile: ReadFile;
}

/** An exporter that listens and samples. Several may live in one process. */
export interface RunningExporter {
  /** `http://host:port`, with the real port. */
  readonly metricsAddress: string;
  /** The same, or `unix:/path`. */
  readonly localAddress: string;
  /**
   * Ends it in order: sampling; after the grace, in which events are still accepted and metrics served, the local
   * listener, which refuses with 503 for up to a second (not longer than the grace) before it closes; the metrics
   * last. May be repeated. Never rejects.
   *
   * @param how default `after-grace`; `after-scrape` also waits until a scrape has shown all counts, up to
   *   `finalScrapeWaitMs`; `at-once` leaves out the grace
   */
  stop(how?: StopMode): Promise<void>;
}

/** How long clients are asked to come back later before nobody answers them: one round of their retries. */
const REFUSE_MS = 1000;
const CLOSE_GRACE_MS = 1000;

/**
 * Builds an exporter from its parts and starts it.
 * @throws RedisLockError `listen_failed`; nothing is left running then
 */
export async function startExporter(settings: Settings, context: ExporterContext): Promise<RunningExporter> {
  const exporter = new Exporter(settings, context);
  await exporter.start();
  return exporter;
}

/** Connects the parts: samples of Redis and reports of clients meet in the tracker, and become metrics. */
function connectParts(settings: Settings, context: ExporterContext, reportFault: (error: unknown) => void) {
  const { clock, log, version, processMetrics = true } = context;
  const { store, firstIncrementHoldMs, sampleMode, policies: byResource, commonPolicy: byDefault } = settings;
  const metrics = createMetrics({
    clock,
    version,
    store,
    firstIncrementHoldMs,
    sampleMode: sampledBy(settings),
    policies: { byResource, byDefault },
    processMetrics,
  });
  let sampling: Sampling | undefined;
  const sampledKeys = () => sampling?.sampler.sweptKeys() ?? [];
  const tracker = new LockTracker({ store, clock, log, metrics, reportFault, sampledKeys });
  if (sampleMode !== 'off') {
    const port: SamplePort & WatchPort = {
      ...metrics,
      publishSample: (sample) => {
        metrics.publishSample(sample);
        tracker.sampled();
      },
      withdrawSample: (reason) => {
        metrics.withdrawSample(reason);
        tracker.sampleWithdrawn();
      },
    };
    const followPort = new ObservedLocks({ store, clock, metrics, tracker });
    const ports = { port, heldPort: tracker, followPort };
    sampling = makeSampling(settings, { ...context, reportFault, ...ports });
  }
  const nameResource = createResourceNamer(settings);
  const port: ReportPort = {
    applyEvents: (reported, batch) => {
      const events = reported.map(nameResource);
      for (const event of events) sampling?.heldKeys.applyEvent(event);
      tracker.applyEvents(events, batch);
    },
    applyHolds: (part, batch) => {
      const holds = part.holds.map(nameResource);
      sampling?.heldKeys.applyHolds(holds);
      tracker.applyHolds({ ...part, holds }, batch);
    },
    heartbeat: (batch) => tracker.heartbeat(batch),
    wishes: (batch) => tracker.wishes(batch),
  };
  const epoch = randomUUID();
  const ingest = new Ingest({ store, epoch, clock, port, count: metrics.count, reportFault });
  const finalScrape = new FinalScrape({ clock, log, metrics, firstIncrementHoldMs });
  const started = { startedAtMs: clock.wallMs(), startedMonoMs: clock.monoMs() };
  const connections = new Connections(settings.maxConnections, context);
  return { sampling, ingest, tracker, metrics, finalScrape, connections, epoch, ...started };
}

export type StatusAnswer = ReturnType<Exporter['status']>;

/** A watch goes on beside sweeps; alert rules and readers of the status ask whether there are any. */
function sampledBy({ sampleMode }: Settings): 'sweep' | 'held' | 'off' {
  return sampleMode === 'watch' ? 'sweep' : sampleMode;
}

/** `starting` → `serving` → `closing`: events are refused, and the counts stand still until the last scrape. */
class Exporter implements RunningExporter {
  readonly #settings: Settings;
  readonly #context: ExporterContext;
  readonly #parts: ReturnType<typeof connectParts>;
  /** In the order in which they close. */
  readonly #listeners: Listener[] = [];
  metricsAddress = '';
  localAddress = '';
  #phase: 'starting' | 'serving' | 'closing' = 'starting';
  #stopped: Promise<void> | undefined;

  constructor(settings: Settings, context: ExporterContext) {
    this.#settings = settings;
    this.#context = context;
    this.#parts = connectParts(settings, context, this.#reportFault);
  }

  async start(): Promise<void> {
    const { metricsListen, localListen, store } = this.#settings;
    try {
      this.metricsAddress = await this.#listen('metrics', metricsListen, this.#metricsApp());
      this.localAddress = await this.#listen('local', localListen, this.#localApp());
    } catch (error) {
      await this.#closeAll();
      throw error;
    }
    this.#phase = 'serving';
    this.#parts.tracker.start();
    this.#parts.sampling?.start();
    const { metricsAddress: metrics, localAddress: local } = this;
    this.#context.log.info('listening', { metrics, local, store });
  }

  stop(how: StopMode = 'after-grace'): Promise<void> {
    this.#stopped ??= this.#stop(how);
    return this.#stopped;
  }

  async #stop(how: StopMode): Promise<void> {
    const { clock, log } = this.#context;
    const { sampling, finalScrape } = this.#parts;
    const graceMs = how === 'at-once' ? 0 : this.#settings.shutdownGraceMs;
    const waitMs = how === 'after-scrape' ? this.#settings.finalScrapeWaitMs : 0;
    const pause = (ms: number) => new Promise<void>((resolve) => void clock.setTimer(resolve, ms));
    finalScrape.beginEnd(clock.monoMs() + Math.max(graceMs, waitMs));
    await sampling?.stop();
    log.debug('sampling has ended; events are still taken', { graceMs, waitMs });
    await pause(graceMs);
    await finalScrape.untilShown(() => this.#refuse());
    this.#refuse();
    await pause(Math.min(REFUSE_MS, graceMs));
    await this.#closeAll();
    finalScrape.logUnseen(waitMs > 0 ? 'warn' : 'info');
  }

  /** Accepts no more events, so that counts stand still: clients keep theirs for the next exporter. */
  #refuse(): void {
    this.#phase = 'closing';
    this.#parts.tracker.stop();
  }

  async #closeAll(): Promise<void> {
    this.#refuse();
    await this.#parts.sampling?.stop();
    this.#parts.sampling?.close();
    for (const listener of this.#listeners) await listener.close(CLOSE_GRACE_MS);
  }

  /** @returns the address as a URL, or `unix:/path` */
  async #listen(name: ListenerName, wanted: ListenAddress, app: RequestListener): Promise<string> {
    const listener = await listen(app, wanted, {
      clock: this.#context.clock,
      reportFault: this.#reportFault,
      countRefusal: this.#refusalCounter(name),
      maxConnections: this.#parts.connections.limits[name],
    });
    this.#listeners.unshift(listener);
    return listener.address.startsWith('unix:') ? listener.address : `http://${listener.address}`;
  }

  #metricsApp(): RequestListener {
    const { ingest, metrics, finalScrape } = this.#parts;
    return createMetricsApp({
      clock: this.#context.clock,
      reportFault: this.#reportFault,
      countRefusal: this.#refusalCounter('metrics'),
      renderMetrics: (connection) => {
        metrics.setProducers(ingest.forgetIdle());
        return finalScrape.render(connection);
      },
      scraped: (connection) => finalScrape.scraped(connection),
      contentType: metrics.contentType,
      isReady: () => this.#phase === 'serving',
    });
  }

  #localApp(): RequestListener {
    const { clock, readFile } = this.#context;
    const { store, revealKeys, tokenFile } = this.#settings;
    const { tracker, ingest, sampling, metrics } = this.#parts;
    const holderOf = (owner: string) => tracker.holderOf(owner);
    const clientsOf = (lock: string) => tracker.clientsOf(lock);
    const shown = { revealKeys, digestOf: createTextDigest(), holderOf, clientsOf };
    const locks = (query: LocksQuery) => answerLocks(query, store, sampling?.sampler, shown);
    const answers = {
      status: () => this.status(),
      findings: () => tracker.findings(),
      timeline: (lock: string) => tracker.timeline(lock),
      locks,
    };
    return createLocalApp({
      ...answers,
      addPages: (app) => addPages(app, { ...answers, expiries: (ms) => sampling?.expiries(ms) }, clock),
      clock,
      reportFault: this.#reportFault,
      countRefusal: this.#refusalCounter('local'),
      receiveBatch: (body) => ingest.receive(body),
      timelineOfKey: (key) => tracker.timelineOfKey(key),
      freedByPerson: (owner) => tracker.freedByPerson(owner),
      hot: (limit) => tracker.hot(limit),
      countBatch: (result) => metrics.count('exporter_batches_total', 1, result),
      isClosing: () => this.#phase === 'closing',
      ...(tokenFile === undefined ? {} : { tokens: createTokenSource(tokenFile, readFile, clock) }),
    });
  }

  /** In the order in which people read it. Holds no URL of Redis, no key and no token. */
  status() {
    const { store } = this.#settings;
    const { epoch, startedAtMs, startedMonoMs, sampling, metrics, tracker, ingest } = this.#parts;
    const { version, clock } = this.#context;
    const batches = BATCH_RESULTS.map(
      (result) => [result, metrics.totalOf('exporter_batches_total', result)] as const,
    );
    return {
      store,
      epoch,
      version,
      startedAtMs,
      uptimeS: Math.floor(clock.monoMs() - startedMonoMs) / 1000,
      sampler: { mode: sampledBy(this.#settings), ...sampling?.sampler.state() },
      producers: ingest.forgetIdle(),
      ingest: {
        batches: Object.fromEntries(batches.filter(([, count]) => count > 0)),
        events: {
          received: metrics.totalOf('exporter_events_received_total'),
          accepted: metrics.totalOf('exporter_events_total'),
          rejected: metrics.totalOf('exporter_events_rejected_total'),
          duplicate: metrics.totalOf('exporter_events_duplicate_total'),
        },
      },
      ledger: tracker.size(),
      listeners: { metrics: this.metricsAddress, local: this.localAddress },
    };
  }

  #refusalCounter(listener: ListenerName): (reason: RefusalId | 'too_many_connections') => void {
    return (reason) => {
      this.#parts.metrics.count('exporter_requests_refused_total', 1, listener, reason);
      if (reason === 'too_many_connections') this.#parts.connections.refused(listener);
    };
  }

  /** The stack holds no values; the message of an unknown error could. */
  #reportFault = (error: unknown): void => {
    const name = error instanceof Error ? error.name : typeof error;
    const stack = error instanceof Error ? error.stack?.split('\n').slice(1).join('\n') : undefined;
    this.#context.log.error('a fault of this program', { name, stack });
  };
}
