import { createResourceClassifier } from '../contract/resource.js';
import { REPORTING_MARK } from '../contract/token-mark.js';
import { senderTag } from '../contract/token-sender.js';
import { DEFAULT_STORE, STORE_PATTERN } from '../contract/wire/constants.js';
import { loadLockScripts } from '../lua/scripts.js';
import { AcquireCall } from './acquire/acquire-call.js';
import { LoadShedding } from './acquire/load-shedding.js';
import { checkQueueOptions } from './acquire/queue.js';
import { TokenSource } from './acquire/tokens.js';
import { traceIdHook } from './acquire/trace-id.js';
import { WaitingLines } from './acquire/waiting-lines.js';
import type { ClientContext } from './client-context.js';
import { closeClient } from './closing.js';
import { noEmitter } from './emitter/emitter.js';
import { EventSink } from './events/event-sink.js';
import { FailureFlush } from './events/failure-flush.js';
import { createChosenClassifier, type LockName, LockNames } from './events/lock-name.js';
import { HoldRegistry } from './hold/hold-registry.js';
import { abortIdleWorkAtExit } from './hold/idle-work.js';
import type { AcquireResult } from './hold/lease.js';
import { holdingClients } from './hold/overdue-holds.js';
import { SleepWatch } from './hold/sleep-watch.js';
import { LossNotes } from './notes/loss-notes.js';
import { adviseOnConnection, warnOfRefusedSelect } from './options/connection-advice.js';
import {
  ACQUIRE_OPTIONS,
  CLIENT_OPTIONS,
  CLOSE_OPTIONS,
  REENTRANT_OPTIONS,
} from './options/known-options.js';
import { adviseOnLease } from './options/lease-advice.js';
import { invalidOption } from './options/option-checks.js';
import {
  type AcquireDefaults,
  type AcquireOptions,
  type AcquirePlan,
  type CallKind,
  type CloseOptions,
  checkClientLimits,
  checkCloseOptions,
  checkDefaults,
  checkFlag,
  type LockClientOptions,
  type LockKey,
  planAcquire,
} from './options/options.js';
import { warnOfUnknownOptions } from './options/unknown-options.js';
import { CleanUp } from './redis/clean-up.js';
import { nameAfter } from './redis/connection-naming.js';
import { DatabaseCheck } from './redis/database-check.js';
import { checkConnection, databaseOf, keyPrefixOf, type LockConnection } from './redis/lock-connection.js';
import { ReconnectPace } from './redis/reconnect-pace.js';
import { ConnectionRecovery } from './redis/recovery.js';
import { ScriptSender } from './redis/script-sender.js';
import { shareConnection } from './redis/shared-connection.js';
import { Roster } from './roster.js';
import { DeadlineQueue } from './scheduling/deadline-queue.js';
import { LoopDelay } from './scheduling/loop-delay.js';
import { REAL_CLOCK } from './scheduling/real-time.js';
import type { LockTracer } from './tracing/tracer.js';
import { type LockWarning, Warnings, warnThroughNode } from './warnings.js';

/** Counters of one lock client. */
export interface LockClientStats {
  /**
   * Locks held now, including those whose release is in flight. A lost lock counts until it is released, or until the
   * client stops waiting for its release.
   */
  readonly held: number;
  readonly acquiring: number;
  /**
   * Pending background releases of locks that may have been left in Redis. `cleanUpsDropped` counts those that were
   * skipped because too many were pending.
   */
  readonly cleanUps: number;
  readonly cleanUpsDropped: number;
  /** Records of lost locks that were not written to Redis, because of a limit or a Redis failure. Absent if 0. */
  readonly notesDropped?: number;
}

/** The real connections of a client: one, or the masters of a Redlock. */
export interface Servers {
  readonly connections: readonly LockConnection[];
  /** Called when the client has ended. */
  readonly onEnd?: () => void;
}

/** Wires up the parts of one lock client, which all lock types share. */
export class ClientCore {
  readonly context: ClientContext;
  readonly tracer: LockTracer | undefined;
  readonly failures: FailureFlush;
  readonly #names: LockNames;
  readonly #defaults: AcquireDefaults;
  readonly #warnOnce = (warning: LockWarning): void => this.context.warnings.give(warning.message, warning);
  #isClosed = false;
  #closing: Promise<void> | undefined;

  constructor(options: LockClientOptions, servers: Servers = { connections: [options.redis] }) {
    const { redis, store = DEFAULT_STORE, resourceRules, keyPrefixes, defaults = {} } = options;
    checkConnection('redis', redis);
    if (typeof store !== 'string' || !STORE_PATTERN.test(store))
      throw invalidOption('store must be 1 to 64 of A-Z a-z 0-9 _ . -');
    this.tracer = checkTracer(options.tracer);
    checkDefaults(defaults);
    this.#defaults = { ...defaults };
    this.#names = new LockNames(
      store,
      keyPrefixOf(redis),
      createResourceClassifier(resourceRules, keyPrefixes),
      {
        classifyChosen: createChosenClassifier(resourceRules, keyPrefixes),
        mayChangeStore: options.store === undefined && Boolean(databaseOf(redis)),
      },
    );
    this.context = makeContext(options, store, servers);
    this.failures = new FailureFlush(this.context);
    warnOfUnknownOptions(options, CLIENT_OPTIONS, 'the lock client', this.#warnOnce);
    for (const connection of servers.connections) {
      adviseOnConnection(connection, this.context.warnings);
      nameAfter(connection, options.emitter?.sender);
    }
  }

  plan(options: AcquireOptions | undefined, kind: CallKind): AcquirePlan {
    const known = kind.form === 'reentrant' ? REENTRANT_OPTIONS : ACQUIRE_OPTIONS;
    warnOfUnknownOptions(options, known, 'this lock', this.#warnOnce);
    return planAcquire(options, this.#defaults, kind);
  }

  nameOf(key: LockKey, resource?: string): LockName {
    checkKey(key);
    return this.#names.of(key, resource);
  }

  take(name: LockName, plan: AcquirePlan, onResult: (result: AcquireResult, name: LockName) => void): void {
    adviseOnLease(plan, name, this.context.warnings);
    const call = new AcquireCall(this.context, name, plan, onResult);
    if (this.#isClosed) call.close();
    call.start();
  }

  /**
   * Waits until pending loss events are posted to the exporter. A call that lost its `own` lock always waits. It waits
   * for the losses of `others` only if this client holds no lock, because the wait could use up that lock's lease.
   */
  flushLosses(whose: 'own' | 'others'): Promise<void> | undefined {
    const { events, holds } = this.context;
    return whose === 'own' || !holds.hasHeld ? events.flushLosses() : undefined;
  }

  get stats(): LockClientStats {
    const { holds, calls, cleanUp, notes } = this.context;
    return {
      held: holds.size,
      acquiring: calls.size,
      cleanUps: cleanUp.pending,
      cleanUpsDropped: cleanUp.dropped,
      ...(notes?.dropped ? { notesDropped: notes.dropped } : {}),
    };
  }

  close(options: CloseOptions): Promise<void> {
    const limits = checkCloseOptions(options);
    warnOfUnknownOptions(options, CLOSE_OPTIONS, 'close()', this.#warnOnce);
    // Set first, because a listener called during closing may try to acquire a lock.
    this.#isClosed = true;
    this.#closing ??= closeClient(this.context, limits);
    return this.#closing;
  }
}

function makeContext(options: LockClientOptions, store: string, servers: Servers): ClientContext {
  const { redis, clock = REAL_CLOCK, random = Math.random, emitter = noEmitter() } = options;
  // Options are checked first, because nobody can close a client whose constructor throws.
  const limits = checkClientLimits(options);
  const queue = checkQueueOptions(options.queue);
  const shedding = options.shedding && new LoadShedding(options.shedding);
  const sender = checkFlag('lossNotes', options.lossNotes ?? true) ? emitter.sender : undefined;
  const warnings = new Warnings(options.onWarning ?? warnThroughNode, clock);
  const origin = { store, isStoreSet: options.store !== undefined || undefined, db: databaseOf(redis) };
  const { redisRuns, gate } = shareConnection(redis, servers.connections);
  const holds: HoldRegistry = new HoldRegistry(holdingClients(clock), (leaseMs) => {
    events.holdsChanged();
    loopDelay.start(clock.monoMs(), leaseMs);
  });
  const sleep = new SleepWatch(clock, holds);
  const loopDelay = new LoopDelay(
    clock,
    () => holds.estimateShortestLeaseMs(),
    () => sleep.check(),
  );
  const commands = {
    redis,
    clock,
    redisRuns,
    deadlines: new DeadlineQueue(clock),
    gate,
    sender: new ScriptSender(redis, options.scripts ?? loadLockScripts(), redisRuns, options),
    ...limits,
  };
  const channel = emitter.open({
    ...origin,
    // The contract requires an integer.
    commandTimeoutMs: Math.ceil(limits.commandTimeoutMs),
    server: () => redisRuns.current,
    holds: () => holds.reports(redisRuns),
    holdCount: () => holds.size,
    shortestLeaseMs: () => holds.findShortestLeaseMs(),
  });
  const events = new EventSink(store, clock, redisRuns, channel);
  const stops = servers.connections.flatMap((one) => [
    ReconnectPace.follow(one, () => holds.findShortestValidMs()),
    DatabaseCheck.watch(one, (refusal, db) => warnOfRefusedSelect(refusal, db, warnings)),
    ConnectionRecovery.watch(one, limits.commandTimeoutMs),
  ]);
  const stopListening = abortIdleWorkAtExit();
  return {
    ...commands,
    queue,
    random,
    events,
    holds,
    tokens: new TokenSource(options.fillRandom, options.emitter && REPORTING_MARK),
    senderTag: senderTag(emitter.sender),
    calls: new Roster(),
    lines: new WaitingLines(),
    loopDelay,
    cleanUp: new CleanUp(commands),
    warnings,
    notes: sender && new LossNotes({ ...origin, ...sender }, servers.connections, clock, warnings),
    shedding,
    traceId: traceIdHook(options.traceId),
    detach: () => {
      for (const stop of stops) stop();
      stopListening();
      servers.onEnd?.();
    },
  };
}

function checkTracer(tracer: LockTracer | undefined): LockTracer | undefined {
  if (tracer === undefined || typeof tracer?.startSpan === 'function') return tracer;
  throw invalidOption("tracer must be an OpenTelemetry Tracer, such as trace.getTracer('locks')");
}

function checkKey(key: unknown): void {
  if (typeof key === 'string' ? key !== '' : Buffer.isBuffer(key) && key.length > 0) return;
  throw invalidOption('key must be a text or a Buffer of at least one byte');
}
