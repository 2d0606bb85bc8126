// Entry point of the trace, which reads the output of MONITOR (the stream) to find holders that lost a lock. It learns
// of locks from key scans and from the watch, the source that uses Redis's change notifications. A store is one
// monitored Redis deployment, and `port` leads to the exporter's state for it.

import type { Timer } from '../../../contract/clock.js';
import { discovers } from '../../config/settings.js';
import type { KeyPattern } from '../../libraries/patterns.js';
import {
  asExpiry,
  type ExpiredEvent,
  type Observation,
  type ObservedEvent,
  TRACE_MODES,
} from '../../model/events.js';
import { asPart } from '../../model/internal-errors.js';
import type { TraceCost, TracedParties, TraceState } from '../../model/source-states.js';
import { NOT_TRACED, type TraceAnswer, type TracedEvent } from '../../model/traced-events.js';
import type { Deployment } from '../../redis/deployment.js';
import { readFailure } from '../../redis/errors.js';
import { MASTERS_REFRESH_MS, PerMaster } from '../../redis/per-master.js';
import { mayBeKept } from '../../sources/keys/expired-or-released.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import type { SampledRedis } from '../../sources/redis-sources.js';
import { FAST_TICK_MS, msToMultiple, SLOW_TICK_MS } from '../../sources/schedule.js';
import { type Backlog, NO_BACKLOG } from './chunk-queue.js';
import type { StartDrain } from './drain-worker.js';
import { EndingLeases } from './ending-leases.js';
import { type KeyUses, type TracePort, type Tracing, WINDOW_REACHES, type WindowReach } from './events.js';
import { checkServer, openMonitor } from './monitor.js';
import { type NodeState, NodeTracing, type NodeTracingOptions } from './node-tracing.js';
import { blindSpotOf } from './observations.js';
import { readHolders } from './seeding.js';
import { readTotals } from './server-load.js';
import { logTracing } from './state-log.js';
import { TokenChecks } from './token-checks.js';

export interface StoreTracingOptions
  extends Omit<NodeTracingOptions, 'countStream' | 'emit' | 'onStreamEnd'> {
  readonly port: TracePort;
  readonly deployment: Pick<Deployment, 'nodes' | 'knownNodes'>;
  /** Whether the watch reads the changes of this key. */
  readonly watches: (key: string) => boolean;
  readonly onChange: (state: NodeState) => void;
}

const STARTING: TraceState = { mode: 'off', reason: 'starting' };

/**
 * Traces one store. It passes each lease that is about to end to the `NodeTracing` of the key's master, and reports the
 * state of the master on which tracing works least well.
 */
export class StoreTracing implements Tracing {
  readonly #options: StoreTracingOptions & NodeTracingOptions;
  readonly #leases: EndingLeases;
  readonly #tokens: TokenChecks;
  readonly #nodes = new PerMaster<NodeTracing>();
  /**
   * Events that arise during {@link observed}. They are returned and not emitted, to avoid a reentrant call to the
   * store.
   */
  readonly #confirmed: TracedEvent[] = [];
  /**
   * Expiries whose master is not known yet, as at startup. They are passed on after the next refresh of the masters.
   */
  readonly #expiriesWithoutMaster: ExpiredEvent[] = [];
  #isAnswering = false;
  #hasStreamEnded = false;
  #tickMs = SLOW_TICK_MS;
  #state = STARTING;
  #refreshMs = -Infinity;
  #countedMs = 0;
  #timer: Timer | undefined;

  constructor(options: StoreTracingOptions) {
    const { port, clock } = options;
    // Time in which several masters have a stream open is counted only once.
    const countStream = (openMs: number, bytes: number) => {
      const nowMs = clock.monoMs();
      port.countStream(Math.min(openMs, nowMs - this.#countedMs), bytes);
      this.#countedMs = nowMs;
    };
    const emit = (event: TracedEvent) =>
      this.#isAnswering ? void this.#confirmed.push(event) : port.emit(event);
    this.#options = { ...options, countStream, emit, onStreamEnd: () => this.#streamEnded() };
    this.#leases = new EndingLeases(options.view, clock, (key) => this.#leaseEnds(key));
    this.#tokens = new TokenChecks(clock, (lock, atUs) => emit(blindSpotOf(lock, atUs)));
  }

  state(): TraceState {
    return this.#state;
  }

  cost(): TraceCost | undefined {
    return [...this.#nodes.values()].flatMap(({ cost }) => cost ?? []).sort((a, b) => b.share - a.share)[0];
  }

  backlog(): Backlog {
    let worst = NO_BACKLOG;
    for (const { backlog } of this.#nodes.values()) if (backlog.lagMs > worst.lagMs) worst = backlog;
    return worst;
  }

  reach(): WindowReach {
    const reaches = [...this.#nodes.values()].map(({ reach }) => reach);
    return WINDOW_REACHES.find((one) => reaches.includes(one)) ?? 'whole';
  }

  start(): void {
    this.#options.port.traceChanged(this.#state);
    this.#tick();
  }

  /** Closes all streams. Never rejects. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#leases.stop();
    const closing = [...this.#nodes.values()].map((node) => node.close('starting'));
    this.#nodes.clear();
    await Promise.all(closing);
  }

  observed(event: ObservedEvent): TraceAnswer {
    if (this.#timer === undefined) return NOT_TRACED;
    const node = this.#nodes.of(event.key);
    this.#isAnswering = true;
    try {
      this.#follow(event, node);
    } finally {
      this.#isAnswering = false;
    }
    if (event.kind !== 'acquire' && event.kind !== 'release' && event.kind !== 'renew') this.#tickSoon();
    const tracedSinceUs = node?.isOn(event.serverId) ? node.tracedSinceUs : undefined;
    const expiry = event.kind === 'expired' ? event : unseenExpiryOf(event);
    const mayBeUnplaced = event.kind !== 'dropped' && expiry?.isUnseen === true;
    const isFollowed = expiry !== undefined && (mayBeUnplaced || node?.follows(expiry) === true);
    const isUnfollowed =
      event.kind === 'expired' &&
      !isFollowed &&
      !event.mayBeRelease &&
      !this.#options.port.needsNoWindow(event.resource);
    const mayExplain = event.kind === 'unwatched' && event.early !== undefined && node?.isOpen === true;
    if (
      tracedSinceUs === undefined &&
      !isFollowed &&
      !isUnfollowed &&
      !mayExplain &&
      this.#confirmed.length === 0
    )
      return NOT_TRACED;
    const confirmed = this.#confirmed.length === 0 ? NOT_TRACED.confirmed : this.#confirmed.splice(0);
    return { tracedSinceUs, isFollowed, isUnfollowed, mayExplain, confirmed };
  }

  tracedSinceUs(key: string): number | undefined {
    return this.#nodes.of(key)?.tracedSinceUs;
  }

  partiesOf(key: string): TracedParties | undefined {
    return this.#nodes.of(key)?.partiesOf(key);
  }

  awaitHolder(expiry: ExpiredEvent): void {
    const node = this.#nodes.of(expiry.key);
    if (node) node.expired(expiry);
    else this.#expiriesWithoutMaster.push(expiry);
  }

  awaitStranded(hold: Observation): void {
    if (!this.#options.port.needsNoWindow(hold.resource)) this.#nodes.of(hold.key)?.stranded(hold);
    this.#tickSoon();
  }

  #follow(event: ObservedEvent, node: NodeTracing | undefined): void {
    const { port } = this.#options;
    const { kind, key, source } = event;
    if (kind === 'acquire' && source === 'sweep') node?.found(key);
    if (port.needsNoWindow(event.resource)) return;
    if (kind === 'acquire' && node && this.#state.mode !== 'off')
      this.#tokens
        .granted(event.resource, () => readHolders(node.node, [key], this.#options))
        .catch(this.#options.onInternalError);
    if (kind !== 'acquire' && kind !== 'renew') {
      this.#leases.delete(key);
      node?.endStranded(event);
    } else if (!this.#leases.update(key)) port.countEvicted();
    const unseen = unseenExpiryOf(event);
    if (unseen) this.awaitHolder(unseen);
    else if (kind === 'expired') {
      if (event.mayBeRelease) return;
      if (node) node.expired(event);
      else port.countUnfollowed('starting', event.resource);
    } else if (kind !== 'acquire') node?.observed(event);
    if (kind === 'unwatched' && event.early?.goneUs)
      node?.mayBeEvicted(event.early.release, event.early.goneUs);
    if (kind === 'dropped' && event.cause === 'eviction') node?.mayBeEvicted(event, event.serverUs);
  }

  #leaseEnds(key: KnownKey): void {
    const { watches, port } = this.#options;
    if (mayBeKept(key) || (key.owner !== null && port.isExplained?.(key.owner))) return;
    if (watches(key.name) && !port.needsNoWindow(key.resource)) this.#nodes.of(key.name)?.leaseEnds(key);
    this.#tickSoon();
  }

  /** Records the end of a stream. The store is notified at the next tick, because a call now could be reentrant. */
  #streamEnded(): void {
    this.#hasStreamEnded = true;
    this.#tickSoon();
  }

  /** Reschedules the next tick to the fast interval, if it was planned for the slow one. */
  #tickSoon(): void {
    if (this.#timer && this.#tickMs === SLOW_TICK_MS) this.#tickAfter(FAST_TICK_MS);
  }

  #tickAfter(tickMs: number): void {
    const { clock } = this.#options;
    this.#timer?.cancel();
    this.#tickMs = tickMs;
    this.#timer = clock.setTimer(() => this.#tick(), msToMultiple(clock.monoMs(), tickMs));
  }

  #tick(): void {
    const { clock, port, onInternalError } = this.#options;
    this.#tickAfter(SLOW_TICK_MS);
    try {
      if (clock.monoMs() >= this.#refreshMs) void this.#refresh().catch(onInternalError);
      this.#leases.tick();
      for (const node of this.#nodes.values()) node.tick();
      this.#publish();
      if (this.#hasStreamEnded) port.streamEnded?.();
      this.#hasStreamEnded = false;
      const nodes = [...this.#nodes.values()];
      if (nodes.length === 0 || nodes.some(({ isWaiting }) => isWaiting)) this.#tickSoon();
    } catch (error) {
      onInternalError(error);
    }
  }

  async #refresh(): Promise<void> {
    const { clock, deployment } = this.#options;
    this.#refreshMs = clock.monoMs() + MASTERS_REFRESH_MS;
    // While the holder of an expired lock is awaited, ask Redis for the masters. The key no longer exists, so the watch
    // would not notice that its slot has moved.
    const awaitsHolder = [...this.#nodes.values()].some((node) => node.awaitsHolder);
    const set = await (awaitsHolder ? deployment.nodes() : deployment.knownNodes()).catch(readFailure);
    if (!('masters' in set) || this.#timer === undefined) return;
    const replaced: NodeTracing[] = [];
    this.#nodes.update(set, (node) => replaced.push(node));
    this.#nodes.fill(
      (master) => new NodeTracing(master, (key) => this.#nodes.masterOf(key) === master, this.#options),
    );
    for (const node of [...replaced, ...this.#nodes.values()]) node.handOver((key) => this.#nodes.of(key));
    for (const node of replaced) void node.close('connection');
    for (const expiry of this.#expiriesWithoutMaster.splice(0)) this.#nodes.of(expiry.key)?.expired(expiry);
  }

  #publish(): void {
    const states = [...this.#nodes.values()].map(({ state }) => state);
    const rankOf = ({ mode, reason }: NodeState) => 2 * TRACE_MODES.indexOf(mode) + Number(reason === 'ok');
    const [lowest = STARTING] = states.sort((a, b) => rankOf(a) - rankOf(b));
    const { mode, reason } = lowest;
    if (mode === this.#state.mode && reason === this.#state.reason) return;
    this.#state = { mode, reason };
    this.#options.port.traceChanged(this.#state);
    this.#options.onChange(lowest);
  }
}

/**
 * Returns an expiry event for a lock that may have ended without a release although the watch saw no expiry, as in a
 * failover or an eviction. A later command with the holder's token can still prove that the lock was lost.
 */
function unseenExpiryOf(event: ObservedEvent): ExpiredEvent | undefined {
  if (event.kind === 'unwatched') return event.lapse?.expiry;
  if (event.kind !== 'dropped' || event.rival) return undefined;
  return event.failover || event.cause === 'eviction' ? asExpiry(event) : undefined;
}

export interface TracingPorts extends Pick<StoreTracingOptions, 'givesUp' | 'watches' | 'port'> {
  /** Is notified of how clients use keys, as seen in MONITOR, so that `--discover` can learn which keys are locks. */
  readonly uses?: KeyUses;
}

/** Builds the tracing, unless `--trace` is off. Sends nothing to Redis before `start()`. */
export function makeTracing(
  redis: SampledRedis,
  ports: TracingPorts,
  startDrain?: StartDrain,
): StoreTracing | undefined {
  const { settings, selection, view, lockKeys } = redis;
  const { trace: mode, locksOf, redisUrl } = settings;
  if (mode === 'off') return undefined;
  const context = { ...asPart('trace', redis), ...ports, recognizer: selection.recognizer };
  return new StoreTracing({
    ...context,
    mode,
    budgetBytesPerS: settings.traceBudgetBytesPerS,
    isBudgetSet: settings.isTraceBudgetSet,
    needsServerLimit: !settings.traceAcceptRisk,
    windowMs: settings.traceWindowMs,
    share: mode !== 'auto' || settings.isTraceShareSet ? settings.traceShare : undefined,
    mustContain: longestParts(() => selection.allPatterns),
    selection: {
      locksOf,
      recognizer: context.recognizer,
      uses: discovers(settings) ? ports.uses : undefined,
      resourceOf: (db, key) =>
        db === redisUrl.db && lockKeys.matches(key) ? view.resourceOf(view.mainKeyOf(key)) : undefined,
    },
    server: {
      open: (options) => openMonitor({ ...options, startDrain }),
      check: (options) => checkServer({ ...options, startDrain }),
      readTotals,
    },
    onChange: logTracing(settings, context),
  });
}

/**
 * Returns a function that gives the longest literal part of each key pattern. Every lock key contains one of those
 * parts, so they serve as a quick filter for the stream.
 */
function longestParts(patternsNow: () => readonly KeyPattern[]): () => readonly string[] {
  let patterns: readonly KeyPattern[] | undefined;
  let parts: readonly string[] = [];
  return () => {
    if (patterns === patternsNow()) return parts;
    patterns = patternsNow();
    parts = patterns.map((pattern) => pattern.toSorted((a, b) => b.length - a.length)[0] ?? '');
    return parts;
  };
}
