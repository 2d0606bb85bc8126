// Runs the trace on one server: it reads the output of MONITOR (the stream) to find holders that lost a lock. Terms:
// - hold: one ownership of a lock. After an expiry, its holder is awaited: the stream is searched for its commands.
// - continuous stream: a stream that stays open. A window is a stream that is open only while holders are awaited.
// - seeding: reading a key, to give the tracer a hold that began before the stream.
// - watch: the source that observes locks through Redis's change notifications.
// - store: the part of the exporter that receives the events and turns them into metrics.

import type { ExpiredEvent, Observation, ObservedEvent } from '../../model/events.js';
import type { GivenUp, TraceCost, TracedParties, TraceState } from '../../model/source-states.js';
import type { StreamMode } from '../../model/traced-events.js';
import type { SampledNode } from '../../redis/deployment.js';
import { expiryMonoMs, type KnownKey } from '../../sources/keys/known-key.js';
import { AwaitedHolds } from './awaited-holds.js';
import type { WindowNeed } from './budget.js';
import { type Backlog, NO_BACKLOG } from './chunk-queue.js';
import type {
  Conclusion,
  TracedKey,
  TracePort,
  Tracer,
  TraceSelection,
  UnfollowedReason,
  WindowReach,
} from './events.js';
import { LastWindow } from './last-window.js';
import { LeaseProbe } from './lease-probe.js';
import { TraceLimits, type TraceLimitsOptions } from './limits.js';
import type { checkServer, Monitor, MonitorOptions, openMonitor, ServerOptions } from './monitor.js';
import { NarrowWindow } from './narrow-window.js';
import { emitTraced, refusalOf } from './observations.js';
import { createTracer } from './rules/tracer.js';
import {
  type HoldSources,
  holdOfEnd,
  holdOfKey,
  holdOnOldMaster,
  readHolders,
  SeededStream,
} from './seeding.js';
import { internalError, OVERLOADED, type Stopped } from './stopped.js';
import { WithheldEnds } from './withheld-ends.js';

export interface NodeTracingOptions
  extends HoldSources,
    TraceLimitsOptions,
    Pick<MonitorOptions, 'mustContain'> {
  readonly needsServerLimit: boolean;
  readonly selection: TraceSelection;
  readonly server: TraceLimitsOptions['server'] & {
    readonly open: typeof openMonitor;
    readonly check: typeof checkServer;
  };
  readonly port: Omit<TracePort, 'countStream' | 'emit' | 'streamEnded'>;
  readonly emit: TracePort['emit'];
  readonly countStream: TracePort['countStream'];
  /**
   * Called when a continuous stream has emitted its last event. That can happen while the store is calling this class.
   */
  readonly onStreamEnd: () => void;
  /** Whether the exporter gives up this work now, for lack of CPU. Default never. */
  readonly givesUp?: (work: GivenUp) => boolean;
  readonly onInternalError: (error: unknown) => void;
}

/** The state of the trace, with a message that explains it to the operator. */
export interface NodeState extends TraceState {
  readonly message?: string;
}

/** Why tracing has stopped, and the monotonic time of the next attempt. */
interface Pause extends Stopped {
  readonly untilMs: number;
}

interface Stream {
  readonly mode: StreamMode;
  readonly monitor: Monitor;
  readonly seeded: SeededStream;
  readonly openedMs: number;
  /** Keys that still have to be seeded. They are taken from the end, where the next to expire is. */
  readonly unseeded: string[];
  seededMs: number;
  countedBytes: number;
  /** A filter for the awaited keys. Set only for a window that was opened while the exporter is short of CPU. */
  readonly narrow: NarrowWindow | undefined;
  /** When the stream began to close. Set while its last commands are still being applied. */
  finishingMs?: number;
  /** Why a window was kept open at the last tick. */
  need?: WindowNeed | undefined;
  /** Since when a continuous stream has been due, but has had to wait for this window to close. */
  delaysSinceMs?: number | undefined;
}

const RETRY_MS = {
  connection: 1000,
  internal_error: 1000,
  low_memory: 1000,
  no_server_limit: 5000,
  refused: 15_000,
};
/** The pause after an overload doubles each time, until a stream has lasted as long as the longest pause. */
const BACKOFF_MS = { first: 10_000, longest: 600_000 };
/** Between windows, `auto` checks this often whether MONITOR could open, so that the reported state stays current. */
const RECHECK_MS = 5000;
/**
 * How long the token of an expired lock is looked for, except in mode `after-expiry`. The long wait costs Redis
 * nothing, because it uses only streams that are open anyway.
 */
const WAIT_FOR_TOKEN_MS = 3_600_000;
/**
 * Each second, one key is seeded for this many bytes of the traffic budget. Reading a key adds about 300 bytes to the
 * stream, so seeding uses at most a quarter of the budget.
 */
const BUDGET_BYTES_PER_SEED = 1200;
const SEED_EVERY_MS = 1000;
/** An exporter that is short of CPU drops the backlog of a closed stream after this time, or it would never catch up. */
const FINISH_MS = 400;
/** If a stream ends for one of these reasons, an oversized value may be the cause, and `LastWindow` checks for that. */
const LARGE_VALUE_SYMPTOMS: readonly UnfollowedReason[] = [
  'low_memory',
  'over_budget',
  'overloaded',
  'connection',
];
/** A master gets this command for each key that a cluster moves to it. */
const KEY_IMPORT_COMMAND = 'restore-asking';
const NO_FILTER: readonly string[] = [];

/**
 * Decides when MONITOR is open on one server. The state is the first that applies:
 *
 * - `off`: the server is not checked yet, a check or a window has failed, or `auto` finds it overloaded. It is checked
 *   again after a pause.
 * - `always`: one stream stays open. It pauses after an overload of Redis or of the exporter, and with `auto` while it
 *   costs too much.
 * - `after-expiry`: a window is open while a holder is awaited, within the budgets.
 */
export class NodeTracing {
  readonly node: SampledNode;
  readonly #options: NodeTracingOptions;
  readonly #isOwnKey: (key: string) => boolean;
  readonly #tracer: Tracer;
  readonly #awaited: AwaitedHolds;
  readonly #withheldEnds: WithheldEnds;
  readonly #limits: TraceLimits;
  readonly #lastWindow: LastWindow;
  readonly #leaseProbe = new LeaseProbe();
  readonly #overloads = { always: 0, 'after-expiry': 0 };
  readonly #closing = new Set<Promise<void>>();
  #stream: Stream | undefined;
  /** A check or an opening that is in flight. */
  #attempt: Promise<void> | undefined;
  #pause: Pause | undefined;
  #alwaysPause: Pause | undefined;
  /** Why the stream is being ended. Undefined at all other times. */
  #endsBy: UnfollowedReason | undefined;
  /** When the server last passed the safety checks for MONITOR; undefined until it has. */
  #checkedMs: number | undefined;
  /** True from the decision to trace in windows until a continuous stream opens. */
  #hasWindows = false;
  #isCluster = false;
  #connection: number;
  #serverId: string | undefined;
  #countedMs: number;
  #isClosed = false;

  constructor(node: SampledNode, isOwnKey: (key: string) => boolean, options: NodeTracingOptions) {
    const { mode, clock, port, windowMs } = options;
    const selection: TraceSelection = {
      ...options.selection,
      resourceOf: (db, key) =>
        this.#stream?.narrow?.leavesOut(key) ? undefined : options.selection.resourceOf(db, key),
    };
    const onEvicted = () => port.countEvicted();
    const waitForTokenMs = mode === 'after-expiry' ? windowMs : WAIT_FOR_TOKEN_MS;
    this.node = node;
    this.#options = options;
    this.#isOwnKey = isOwnKey;
    this.#connection = node.redis.connections();
    this.#countedMs = clock.monoMs();
    this.#limits = new TraceLimits(node, () => this.isOpen, options);
    this.#lastWindow = new LastWindow({
      clock,
      windowMs,
      read: (keys) => readHolders(node, keys, options),
      onVanished: (hold) => {
        if (!port.needsNoWindow(hold.resource)) this.#awaited.evicted(hold, port.claimWindow(hold.resource));
      },
    });
    this.#awaited = new AwaitedHolds({
      clock,
      windowMs,
      waitForTokenMs,
      onEvicted,
      emit: (event) => this.#emit(event),
      // Waits that end because the exporter restarts or reloads are not counted as failures of the trace. The report on
      // the expired lock still says that its wait was cut short.
      onUnfollowed: (reason, resource) => {
        if (!this.#isClosed || reason !== 'starting') port.countUnfollowed(reason, resource);
      },
    });
    this.#withheldEnds = new WithheldEnds({
      pass: (event) => this.#route(event, this.#endsBy),
      read: (key) => this.#stream?.seeded.seed([key]),
      reinstate: (hold) => this.#tracer.reinstate(hold),
      isCluster: () => this.#isCluster,
      onMoved: (event) => {
        this.#route(event, 'moved');
        this.#tracer.forget(event.hold);
        this.#awaited.interrupt('moved', event.hold.key);
      },
    });
    const emit = (event: Conclusion) => this.#withheldEnds.take(event);
    const onRefused = (lock: TracedKey, atUs: number) => {
      if (this.#stream?.mode === 'always') options.emit(refusalOf(lock, atUs, this.#serverId));
    };
    this.#tracer = createTracer({
      selection,
      waitForHolderMs: windowMs,
      waitForTokenMs,
      onEvicted,
      onRefused,
      emit,
    });
  }

  get state(): NodeState {
    if (this.#stream?.mode === 'always') return { mode: 'always', reason: 'ok' };
    const stop = this.#pause ?? this.#limits.overload;
    const mode = stop || this.#checkedMs === undefined ? 'off' : 'after-expiry';
    const isAuto = this.#options.mode === 'auto';
    const { reason, message } =
      stop ?? this.#lastWindow.stop ?? this.#ownOverload() ?? (isAuto ? undefined : this.#alwaysPause) ?? {};
    if (reason && message) return { mode, reason, message };
    const isChosen = this.#limits.isMeasured && this.#hasWindows;
    return isChosen && mode !== 'off' ? { mode, reason: 'ok' } : { mode: 'off', reason: 'starting' };
  }

  get isOpen(): boolean {
    return this.#stream !== undefined;
  }

  get backlog(): Backlog {
    return this.#stream?.monitor.backlog ?? NO_BACKLOG;
  }

  /** Whether {@link tick} should be called at the fast rate, because something may soon be due. */
  get isWaiting(): boolean {
    if (this.awaitsHolder) return true;
    if (this.#stream) return this.#stream.mode !== 'always' || this.#limits.isCostly;
    return !this.#limits.isMeasured || this.#attempt !== undefined;
  }

  get cost(): TraceCost | undefined {
    return this.#limits.cost;
  }

  get reach(): WindowReach {
    return this.#stream?.mode === 'always' ? 'whole' : this.#limits.reach;
  }

  /** Start of the continuous stream, by Redis's clock; undefined if none is open. */
  get tracedSinceUs(): number | undefined {
    return this.#stream?.mode === 'always' ? this.#stream.monitor.sinceUs : undefined;
  }

  /**
   * Returns the holders and waiters of a lock. It needs a continuous stream, because a window is too short to show
   * waiters.
   */
  partiesOf(key: string): TracedParties | undefined {
    return this.#stream?.mode === 'always' ? this.#tracer.partiesOf({ db: this.node.db, key }) : undefined;
  }

  /**
   * Whether this is the id of the traced server, or either id is unknown. False for the old master after a failover,
   * whose commands the stream does not show.
   */
  isOn(serverId: string | undefined): boolean {
    return serverId === undefined || serverId === (this.#serverId ?? serverId);
  }

  /** Whether any holder is awaited. In a cluster, its key may move to another master during the wait. */
  get awaitsHolder(): boolean {
    return this.#awaited.need !== undefined;
  }

  follows(expiry: ExpiredEvent): boolean {
    const isInStream = this.isOn(expiry.serverId) && expiry.serverUs >= (this.tracedSinceUs ?? Infinity);
    return isInStream || this.#awaited.follows(expiry);
  }

  leaseEnds(key: KnownKey): void {
    const hold = holdOfKey(key, this.node.db);
    if (hold === undefined) return;
    this.#checkConnection();
    if (this.tracedSinceUs === undefined || this.#stream?.finishingMs !== undefined) {
      const claim = this.#whyNoStream() ? 'none' : this.#options.port.claimWindow(key.resource);
      if (claim === 'none') return;
      this.#awaited.expect(hold, claim);
    }
    this.#seedOrOpen(hold.key);
  }

  /**
   * Starts to await the holder of an expired lock. This is needed even with a continuous stream, which may not know the
   * hold, as when the key came from another master.
   */
  expired(expiry: ExpiredEvent): void {
    const { port } = this.#options;
    this.#checkConnection();
    if (this.#awaited.expired(expiry)) return;
    const hold = holdOfEnd(expiry, this.node.db);
    const claim = hold ? port.claimWindow(expiry.resource) : 'none';
    if (hold && claim !== 'none') {
      this.#awaited.expect(hold, claim);
      this.#awaited.expired(expiry);
      this.#seedOrOpen(hold.key);
    }
    // Count the expiry as not followed. The reason is `refused` if the token is unknown, as it is without the ACL
    // permission to read the lock.
    else if (!this.follows(expiry) && !expiry.isUnseen && !expiry.disturbedBy)
      port.countUnfollowed(hold ? 'time_share' : 'refused', expiry.resource);
  }

  /**
   * Handles a key that was found gone at `goneUs`, before its expiry, while Redis was evicting keys. It counts as
   * evicted unless the stream shows another end up to that time.
   */
  mayBeEvicted(end: ObservedEvent, goneUs: number): void {
    const hold = holdOfEnd({ ...end, serverUs: goneUs }, this.node.db);
    if (hold && this.isOn(end.serverId))
      this.#stream?.seeded.after(goneUs, () => this.#tracer.vanished(hold));
  }

  /**
   * Awaits the holder of a lock that only the old master has after a failover. On the new master, that lock is gone.
   */
  stranded(seen: Observation): void {
    const hold = holdOnOldMaster(seen, this.node.db);
    const claim = hold ? this.#options.port.claimWindow(hold.resource) : 'none';
    if (hold === undefined || claim === 'none') return;
    // First close the stream if it still comes from the old master, where the holder's release would succeed.
    this.#checkConnection();
    this.#awaited.stranded(hold, claim);
    this.#seedOrOpen(hold.key);
  }

  /**
   * Stops the wait that {@link stranded} began, if any, because the hold has ended. A client may repeat on the new
   * master a release that succeeded on the old one, and that must not count as a lost lock.
   */
  endStranded({ key, owner }: Observation): void {
    const hold = this.#awaited.takeStranded(key, owner);
    if (hold) this.#tracer.unseed(hold);
  }

  /** Takes the watch's report of a renewal, or of a hold that has ended other than by expiry. */
  observed(event: ObservedEvent): void {
    this.#awaited.observed(event);
  }

  /** Passes each awaited holder whose key has another master now to the tracing of that master. */
  handOver(tracingOf: (key: string) => NodeTracing | undefined): void {
    for (const key of this.#awaited.keys()) {
      const other = tracingOf(key);
      if (other === undefined || other === this) continue;
      this.#tracer.forget({ db: this.node.db, key });
      this.#awaited.moveTo(other.#awaited, key);
      other.#seedOrOpen(key);
    }
  }

  tick(): void {
    this.#count();
    this.#awaited.tick(this.#whyNoStream());
    this.#checkConnection();
    void this.#limits.sampleIfDue(() => this.awaitsHolder).catch(this.#options.onInternalError);
    this.#hasWindows ||= this.#limits.isMeasured && !this.#isAlwaysDue();
    this.#endLastWindowIfDue();
    if (this.#stream) this.#endIfDue(this.#stream);
    if (this.#stream && this.#stream.finishingMs === undefined) this.#seedMore(this.#stream);
    this.#startIfDue();
  }

  /**
   * Stops tracing this server. Never rejects.
   * @param reason why the awaited holders are given up
   */
  async close(reason: UnfollowedReason): Promise<void> {
    this.#isClosed = true;
    this.#limits.close();
    this.#end(reason);
    this.#awaited.end();
    await this.#attempt;
    await Promise.all(this.#closing);
  }

  /** Ends the stream and measures again if the node has reconnected, because it may now reach another server. */
  #checkConnection(): void {
    const [before, now] = [this.#connection, this.node.redis.connections()];
    this.#connection = now;
    if (now === before || before === 0) return;
    this.#limits.restart();
    this.#end('connection');
    // Holders come back right after a failover, so the next attempt does not wait.
    this.#pause = { reason: 'connection', message: 'The connection to Redis was lost.', untilMs: -Infinity };
  }

  /** Returns `OVERLOADED` if a continuous stream is wanted, but the exporter itself lacks the CPU for it. */
  #ownOverload(): Stopped | undefined {
    return this.#limits.wantsAlways && this.#options.givesUp?.('stream') ? OVERLOADED : undefined;
  }

  #route(event: Conclusion, endsBy: UnfollowedReason | undefined): void {
    const { port } = this.#options;
    const stream = { sinceUs: this.#stream?.monitor.sinceUs ?? Infinity, endsBy };
    if (this.#awaited.take(event, stream)) return;
    const mayAwait = event.kind === 'lapsed' && !port.needsNoWindow(event.hold.resource);
    const claim = mayAwait ? port.claimWindow(event.hold.resource) : 'none';
    if (this.#stream?.mode === 'always') {
      const isAwaited =
        mayAwait && claim !== 'none' && this.#awaited.lapsed(event, 'confirmed', claim, stream);
      if (!isAwaited) this.#emit(event);
    } else if (event.kind === 'mistake' || event.kind === 'blind_spot') this.#emit(event);
    else if (event.kind === 'released' && this.#stream?.monitor.mayEvict) this.#emit(event);
    else if (mayAwait) this.#awaited.lapsed(event, 'suspected', claim, stream);
  }

  /**
   * Emits an event with the mode of its stream. A lock that ended before the continuous stream began is reported with
   * `after-expiry`, as from a window, because the watch has counted that hold already.
   */
  #emit(event: Conclusion): void {
    const sinceUs = this.tracedSinceUs;
    const isWhole = sinceUs !== undefined && (event.kind !== 'lapsed' || event.atUs >= sinceUs);
    const streamMode = isWhole ? 'always' : 'after-expiry';
    emitTraced(event, { streamMode, serverId: this.#serverId }, this.#options.emit);
  }

  /** Returns why no stream can be open; undefined if one is open, or could open now for a new expiry. */
  #whyNoStream(): UnfollowedReason | undefined {
    if (this.#stream) return undefined;
    const stop = this.#pause ?? this.#limits.overload;
    if (stop) return stop.reason;
    if (!this.#limits.isMeasured) return 'starting';
    return this.#isAlwaysDue() ? undefined : this.#limits.whyNotOpen('first');
  }

  #seedOrOpen(key: string): void {
    if (this.#stream === undefined) this.#startIfDue();
    else if (this.#stream.finishingMs === undefined) this.#stream.seeded.seed([key]);
  }

  async #examineEnd(): Promise<void> {
    await this.#lastWindow.examine();
    if (this.#lastWindow.stop) this.#pause = undefined;
    this.#endLastWindowIfDue();
  }

  #endLastWindowIfDue(): void {
    const { stop, isOver } = this.#lastWindow;
    if (stop && (isOver || !this.#awaited.awaitsEvicted)) this.#fail(stop, 'after-expiry');
  }

  #isAlwaysDue(): boolean {
    if (this.#lastWindow.stop || this.#ownOverload()) return false;
    return (
      this.#limits.wantsAlways && this.#options.clock.monoMs() >= (this.#alwaysPause?.untilMs ?? -Infinity)
    );
  }

  #endIfDue(stream: Stream): void {
    const { clock, givesUp } = this.#options;
    if (stream.finishingMs !== undefined) {
      if (givesUp?.('stream') && clock.monoMs() - stream.finishingMs >= FINISH_MS) this.#end('overloaded');
    } else if (this.#limits.overload) this.#end('over_budget');
    else if (stream.mode === 'after-expiry') this.#endWindowIfDue(stream);
    else if (givesUp?.('stream')) this.#finish(stream, 'overloaded');
    else if (!this.#isAlwaysDue() && !this.#limits.mayLinger(this.#awaited.need))
      this.#finish(stream, 'over_budget');
  }

  /**
   * Ends a stream after applying all commands that Redis has sent, because any of them may come from an awaited holder.
   */
  #finish(stream: Stream, reason: UnfollowedReason): void {
    stream.finishingMs = this.#options.clock.monoMs();
    void stream.monitor
      .close({ finishes: true })
      .then(() => this.#stream === stream && this.#end(reason))
      .catch(this.#options.onInternalError);
  }

  /**
   * Closes a window that is no longer needed, or is out of budget. A switch to a continuous stream leaves a gap, so it
   * is put off for up to `windowMs` while holders are awaited.
   */
  #endWindowIfDue(stream: Stream): void {
    const { clock, windowMs } = this.#options;
    const nowMs = clock.monoMs();
    stream.need = this.#awaited.need;
    stream.delaysSinceMs = this.#isAlwaysDue() ? (stream.delaysSinceMs ?? nowMs) : undefined;
    const shortage = stream.need && this.#limits.whyClose(stream.need);
    if (stream.need === undefined) this.#end('time_share', { isCalm: true });
    else if (shortage) this.#end(shortage);
    else if (nowMs - (stream.delaysSinceMs ?? nowMs) >= windowMs) this.#end('over_budget');
  }

  #startIfDue(): void {
    if (this.#isClosed || this.#stream || this.#attempt) return;
    this.#attempt = this.#nextAttempt()
      ?.catch(this.#options.onInternalError)
      .finally(() => {
        this.#attempt = undefined;
      });
  }

  /** Starts the check or opens the stream that is due next. Returns undefined if nothing is due. */
  #nextAttempt(): Promise<void> | undefined {
    const { mode, clock } = this.#options;
    const nowMs = clock.monoMs();
    if (this.#lastWindow.needsExamination) return this.#examineEnd();
    if (this.#pause && nowMs < this.#pause.untilMs) return undefined;
    // While the load is unknown or too high, do not even check the server, because a check may open MONITOR briefly.
    if (!this.#limits.isMeasured || this.#limits.overload) return undefined;
    const { need } = this.#awaited;
    // After Redis has refused MONITOR, open a window even if none is needed, because only trying shows whether it is
    // allowed again. If no holder is awaited, the next tick closes the window.
    const needsWindow = (need && !this.#limits.whyNotOpen(need)) || this.#pause?.reason === 'refused';
    const isCheckDue =
      this.#checkedMs === undefined || (mode === 'auto' && nowMs >= this.#checkedMs + RECHECK_MS);
    if (this.#isAlwaysDue()) return this.#open('always');
    if (needsWindow) return this.#open('after-expiry');
    return this.#pause || isCheckDue ? this.#check() : undefined;
  }

  #serverOptions(mode: StreamMode): ServerOptions {
    const { clock, budgetBytesPerS, needsServerLimit, port } = this.#options;
    return {
      node: this.node,
      clock,
      budgetBytesPerS,
      needsServerLimit,
      leaseProbe: this.#leaseProbe,
      mayExceedBudget: this.#limits.mayExceedBudget(mode),
      largeValues: port.largeValues,
      isLastWindow: this.#lastWindow.stop !== undefined,
    };
  }

  async #check(): Promise<void> {
    const { server, clock } = this.#options;
    const stop = await server.check(this.#serverOptions('after-expiry'));
    if (stop) return this.#fail(stop, 'after-expiry');
    if (this.#pause === undefined) this.#overloads['after-expiry'] = 0;
    this.#checkedMs = clock.monoMs();
    this.#pause = undefined;
  }

  async #open(mode: StreamMode): Promise<void> {
    const { server, clock, mustContain, selection, givesUp, onInternalError } = this.#options;
    const narrow = mode === 'after-expiry' && givesUp?.('stream') ? new NarrowWindow() : undefined;
    const seeded = this.#seededStream(mode, narrow);
    // Only a continuous stream searches all keys for undiscovered locks. Windows serve busy servers, where that is too
    // slow.
    const isSearching = () => mode === 'always' && selection.uses !== undefined && !givesUp?.('search');
    const { id, isCluster } = await this.node.readServerInfo();
    const terms = this.#serverOptions(mode);
    const monitor = await server.open({
      ...terms,
      mustContain: () => narrow?.parts ?? (isSearching() ? undefined : mustContain?.()) ?? NO_FILTER,
      onCommand: (command) => {
        if (command.name === KEY_IMPORT_COMMAND) this.found(command.args[0] ?? '');
        seeded.apply(command);
      },
      onProgress: (untilUs) => seeded.progress(untilUs),
    });
    if ('reason' in monitor) return this.#fail(monitor, mode);
    // Close the new stream if tracing has stopped meanwhile, or if it was opened for a `LastWindow` that is over by
    // now.
    if (this.#isClosed || (terms.isLastWindow && !this.#lastWindow.stop)) return monitor.close();
    this.#count();
    const { urgent, later } = this.#awaited.unreadKeys();
    // Seed all held locks for a continuous stream. A window needs them only to notice evictions.
    const held = mode === 'always' || monitor.mayEvict ? this.#knownKeys() : [];
    const unseeded = mode === 'always' ? [...later, ...held] : held;
    const openedMs = clock.monoMs();
    const stream = {
      mode,
      monitor,
      seeded,
      narrow,
      unseeded,
      openedMs,
      seededMs: -Infinity,
      countedBytes: 0,
    };
    this.#stream = stream;
    this.#serverId = id ?? undefined;
    this.#isCluster = isCluster;
    this.#checkedMs = openedMs;
    this.#pause = undefined;
    if (mode === 'always') this.#alwaysPause = undefined;
    this.#hasWindows &&= mode !== 'always';
    seeded.begin(monitor.sinceUs);
    this.#seedMore(stream, urgent);
    void monitor.ended
      .then((stop) => stop && this.#stream === stream && this.#fail(stop, mode))
      .catch(onInternalError);
  }

  #seededStream(mode: StreamMode, narrow: NarrowWindow | undefined): SeededStream {
    return new SeededStream({
      tracer: this.#tracer,
      read: (keys) => {
        narrow?.add(keys);
        return readHolders(this.node, keys, this.#options);
      },
      onRead: (key, holders) => this.#awaited.read(key, holders),
      onReached: (key, holders) => {
        this.#withheldEnds.reached(key, holders);
        for (const hold of holders ? this.#awaited.expiredAt(holders) : []) this.#tracer.seedExpired(hold);
      },
      onOverflow: () =>
        this.#fail({ reason: 'over_budget', message: 'Redis replies too slowly for its traffic.' }, mode),
      // End the stream, because the commands that were queued during the failed seeding are lost.
      onInternalError: (error) => this.#fail(internalError(error), mode),
    });
  }

  #knownKeys(): string[] {
    const endMs = (key: KnownKey) => expiryMonoMs(key) ?? Number.MAX_SAFE_INTEGER;
    return [...this.#options.view.values()]
      .filter(({ name, hold }) => hold?.state !== 'released' && this.#isOwnKey(name))
      .sort((one, other) => endMs(other) - endMs(one))
      .map(({ name }) => name);
  }

  /** Queues a newly found lock for seeding, because the continuous stream may not have shown its grant. */
  found(key: string): void {
    const stream = this.#stream;
    if (stream?.mode === 'always' && stream.unseeded.length < this.#options.view.size)
      stream.unseeded.push(key);
  }

  #seedMore(stream: Stream, urgent: readonly string[] = []): void {
    const { clock, budgetBytesPerS } = this.#options;
    if (stream.unseeded.length + urgent.length === 0 || clock.monoMs() < stream.seededMs + SEED_EVERY_MS)
      return;
    stream.seededMs = clock.monoMs();
    stream.seeded.seed([
      ...urgent,
      ...stream.unseeded.splice(-Math.ceil(budgetBytesPerS / BUDGET_BYTES_PER_SEED)),
    ]);
  }

  #fail(stop: Stopped, mode: StreamMode): void {
    if (this.#isClosed) return;
    const { reason } = stop;
    if (reason === 'internal_error') this.#options.onInternalError(stop.error);
    const nowMs = this.#options.clock.monoMs();
    const wasContinuous = this.#stream?.mode === 'always';
    this.#end(reason);
    if (reason === 'low_memory') this.#lastWindow.stop = undefined;
    const isTooMuch = reason === 'over_budget' || reason === 'overloaded';
    if (!isTooMuch) this.#pause = { ...stop, untilMs: nowMs + RETRY_MS[reason] };
    if (!isTooMuch && !(reason === 'low_memory' && wasContinuous)) return;
    // After-expiry backs off less, because its next attempt is only a check.
    const longestMs = mode === 'always' ? BACKOFF_MS.longest : BACKOFF_MS.longest / 10;
    const pause = {
      ...stop,
      untilMs: nowMs + Math.min(longestMs, BACKOFF_MS.first * 2 ** this.#overloads[mode]++),
    };
    if (mode === 'always') this.#alwaysPause = pause;
    else this.#pause = pause;
  }

  /** Closes the stream, if there is one. @param reason why the holders that are still awaited have a gap */
  #end(reason: UnfollowedReason, { isCalm = false } = {}): void {
    const { clock } = this.#options;
    const stream = this.#stream;
    this.#count();
    if (stream && LARGE_VALUE_SYMPTOMS.includes(reason)) {
      const { monitor } = stream;
      this.#lastWindow.streamBroke({ monitor, holds: monitor.mayEvict ? this.#tracer.liveHolds() : [] });
    }
    this.#endsBy = reason;
    stream?.seeded.end();
    this.#withheldEnds.end();
    this.#endsBy = undefined;
    this.#stream = undefined;
    this.#awaited.interrupt(reason);
    if (stream === undefined) return;
    if (stream.mode === 'always') this.#options.onStreamEnd();
    if (isCalm || clock.monoMs() - stream.openedMs >= BACKOFF_MS.longest) this.#overloads[stream.mode] = 0;
    const closing: Promise<void> = stream.monitor.close().then(() => void this.#closing.delete(closing));
    this.#closing.add(closing);
  }

  #count(): void {
    const { clock, countStream } = this.#options;
    const stream = this.#stream;
    const elapsedMs = clock.monoMs() - this.#countedMs;
    const bytes = stream ? stream.monitor.counts.bytes - stream.countedBytes : 0;
    this.#countedMs += elapsedMs;
    this.#limits.pass(elapsedMs, stream && { mode: stream.mode, need: stream.need, bytes });
    if (stream === undefined) return;
    countStream(elapsedMs, bytes);
    stream.countedBytes += bytes;
  }
}
