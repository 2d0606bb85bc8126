import type { Clock } from '../../../contract/clock.js';
import type { ExpiredEvent, ObservedEvent } from '../../model/events.js';
import type { StreamMode } from '../../model/traced-events.js';
import type { SampledNode } from '../../redis/deployment.js';
import { expiryMonoMs, type KnownKey } from '../keys/known-key.js';
import { AwaitedHolds } from './awaited-holds.js';
import { DoubtedEnds } from './doubted-ends.js';
import type {
  TracedHold,
  TraceEvent,
  TracePort,
  Tracer,
  TraceSelection,
  TraceState,
  UnfollowedReason,
} from './events.js';
import type { Stopped } from './guards.js';
import type { checkServer, Monitor, openMonitor } from './monitor.js';
import { emitTraced } from './observations.js';
import { createTracer } from './rules/tracer.js';
import { type HoldSources, holdOfEnd, holdOfKey, readHolders, SeededStream } from './seeding.js';
import { TimeShare } from './time-share.js';

export interface NodeTracingOptions extends HoldSources {
  readonly mode: StreamMode;
  readonly budgetBytesPerS: number;
  readonly needsServerLimit: boolean;
  readonly windowMs: number;
  /** Of all time, for the windows of after-expiry. */
  readonly share: number;
  readonly selection: TraceSelection;
  /** Each selected key contains one of these. */
  readonly mustContain?: readonly string[];
  readonly server: { readonly open: typeof openMonitor; readonly check: typeof checkServer };
  readonly port: Omit<TracePort, 'countStream' | 'emit'>;
  readonly emit: TracePort['emit'];
  readonly countStream: TracePort['countStream'];
  readonly clock: Clock;
  readonly onInternalError: (error: unknown) => void;
}

/** A state, and the line that explains it. */
export interface NodeState extends TraceState {
  readonly message?: string;
}

/** A stop, and the monotonic time of the next attempt. */
interface Pause extends Stopped {
  readonly untilMs: number;
}

interface Stream {
  readonly mode: StreamMode;
  readonly monitor: Monitor;
  readonly seeded: SeededStream;
  readonly openedMs: number;
  /** Keys from before the stream that `always` has yet to read; the next to expire comes last. */
  readonly unseeded: string[];
  seededMs: number;
  countedBytes: number;
}

const RETRY_MS = { connection: 1000, no_server_limit: 5000, refused: 15_000 };
/** The pause after an overload doubles each time, until a stream has lasted as long as the longest pause. */
const BACKOFF_MS = { first: 10_000, longest: 600_000 };
/** Readings appear in the stream, so they may take only a quarter of its budget, at about 300 bytes for a key. */
const BUDGET_BYTES_PER_SEED = 1200;
const SEED_EVERY_MS = 1000;

/**
 * Decides when MONITOR is open on one server. The state is the first that applies:
 *
 * - `off`: the server is not checked yet, or a check or a window has failed. It is checked again after a pause.
 * - `always`: one stream stays open. After an overload it pauses, and after-expiry takes over.
 * - `after-expiry`: a window is open while a holder is awaited, within the share of the time.
 */
export class NodeTracing {
  readonly node: SampledNode;
  readonly #options: NodeTracingOptions;
  readonly #isOwnKey: (key: string) => boolean;
  readonly #tracer: Tracer;
  readonly #awaited: AwaitedHolds;
  readonly #doubted: DoubtedEnds;
  readonly #share: TimeShare;
  /** Key and owner of each hold whose holder has come back, until its last event. */
  readonly #cameBack = new Set<string>();
  readonly #overloads = { always: 0, 'after-expiry': 0 };
  readonly #closing = new Set<Promise<void>>();
  #stream: Stream | undefined;
  /** A check or an opening that is in flight. */
  #attempt: Promise<void> | undefined;
  #pause: Pause | undefined;
  #alwaysPause: Pause | undefined;
  /** Why holders are given up now. Undefined while a stream is open. */
  #givingUp: UnfollowedReason | undefined;
  #isChecked = false;
  #isCluster = false;
  #connection: number;
  #serverId: string | undefined;
  #countedMs: number;
  #isClosed = false;

  constructor(node: SampledNode, isOwnKey: (key: string) => boolean, options: NodeTracingOptions) {
    const { clock, port, selection, share, windowMs } = options;
    const onEvicted = () => port.countEvicted();
    this.node = node;
    this.#options = options;
    this.#isOwnKey = isOwnKey;
    this.#connection = node.redis.connections();
    this.#countedMs = clock.monoMs();
    this.#share = new TimeShare(share, windowMs);
    const emit = (event: TraceEvent) => this.#emit(event, 'after-expiry');
    this.#awaited = new AwaitedHolds({ clock, windowMs, waitMs: () => this.#share.waitMs, emit, onEvicted });
    this.#doubted = new DoubtedEnds({
      pass: this.#route,
      read: (key) => this.#stream?.seeded.seed([key]),
      reinstate: (hold) => this.#tracer.reinstate(hold),
      isCluster: () => this.#isCluster,
      onMoved: (event) => {
        this.#givingUp = 'moved';
        this.#route(event);
        this.#givingUp = undefined;
      },
    });
    const doubt = (event: TraceEvent) => this.#doubted.take(event);
    this.#tracer = createTracer({ selection, waitForHolderMs: windowMs, onEvicted, emit: doubt });
  }

  get state(): NodeState {
    if (this.#stream?.mode === 'always') return { mode: 'always', reason: 'ok' };
    const pause = this.#pause ?? this.#alwaysPause;
    const mode = this.#pause || !this.#isChecked ? 'off' : 'after-expiry';
    if (pause) return { mode, reason: pause.reason, message: pause.message };
    const isReady = this.#isChecked && this.#options.mode === 'after-expiry';
    return isReady ? { mode, reason: 'ok' } : { mode: 'off', reason: 'starting' };
  }

  /** Redis's clock since which all events are passed on. */
  get tracedSinceUs(): number | undefined {
    return this.#stream?.mode === 'always' ? this.#stream.monitor.sinceUs : undefined;
  }

  follows(expiry: ExpiredEvent): boolean {
    return expiry.serverUs >= (this.tracedSinceUs ?? Infinity) || this.#awaited.follows(expiry);
  }

  leaseEnds(key: KnownKey): void {
    const hold = holdOfKey(key, this.node.db);
    if (hold === undefined || this.tracedSinceUs !== undefined || this.#whyNoWindow(key.resource)) return;
    this.#awaited.expect(hold);
    this.#seedOrOpen(hold.key);
  }

  expired(expiry: ExpiredEvent): void {
    if (this.#awaited.expired(expiry) || this.follows(expiry)) return;
    const hold = holdOfEnd(expiry, this.node.db);
    // Without the right to read a lock, its token is not known.
    const reason = hold ? this.#whyNoWindow(expiry.resource) : 'refused';
    if (reason) this.#options.port.countUnfollowed(reason, expiry.resource);
    if (reason || hold === undefined) return;
    this.#awaited.expect(hold);
    this.#awaited.expired(expiry);
    this.#seedOrOpen(hold.key);
  }

  /** Takes a renewal, or an end that is no expiry. */
  observed(event: ObservedEvent): void {
    this.#awaited.observed(event);
  }

  tick(): void {
    this.#count();
    this.#awaited.tick();
    const connection = this.node.redis.connections();
    // The new connection may lead to another server, with other settings.
    if (connection !== this.#connection && this.#connection > 0)
      this.#fail({ reason: 'connection', message: 'The connection to Redis was lost.' }, 'after-expiry');
    this.#connection = connection;
    const stream = this.#stream;
    if (stream?.mode === 'always') this.#seedMore(stream);
    else if (stream && !this.#awaited.needsWindow) this.#end('time_share', { isCalm: true });
    else if (stream && this.#share.isSpent) this.#end('time_share');
    else if (stream && this.#isAlwaysDue(this.#options.windowMs)) this.#end('over_budget');
    this.#startIfDue();
  }

  /** Never rejects. @param reason why the awaited holders are given up */
  async close(reason?: UnfollowedReason): Promise<void> {
    this.#isClosed = true;
    this.#end(reason);
    await this.#attempt;
    await Promise.all(this.#closing);
  }

  readonly #route = (event: TraceEvent): void => {
    const { port } = this.#options;
    const sinceUs = this.#stream?.monitor.sinceUs ?? Infinity;
    if (this.#awaited.take(event, sinceUs)) return;
    if (this.#stream?.mode === 'always') this.#emit(event, 'always');
    else if (event.kind === 'mistake' || event.kind === 'blind_spot') this.#emit(event, 'after-expiry');
    else if ('hold' in event && !port.needsNoWindow(event.hold.resource))
      this.#awaited.suspect(event, sinceUs);
  };

  #emit(event: TraceEvent, streamMode: StreamMode): void {
    if ('lapse' in event && event.lapse) this.#countIfUnfollowed(event.kind, event.hold);
    emitTraced(event, { streamMode, serverId: this.#serverId }, this.#options.emit);
  }

  #countIfUnfollowed(kind: TraceEvent['kind'], { key, owner, resource }: TracedHold): void {
    const { port } = this.#options;
    if (kind === 'lost') this.#cameBack.add(`${owner} ${key}`);
    if (kind !== 'late_release' && kind !== 'silent' && kind !== 'unfollowed') return;
    const isKnown = this.#cameBack.delete(`${owner} ${key}`) || kind !== 'unfollowed';
    if (!isKnown && this.#givingUp && !port.needsNoWindow(resource))
      port.countUnfollowed(this.#givingUp, resource);
  }

  #whyNoWindow(resource: string): UnfollowedReason | undefined {
    if (!this.#stream && this.#pause) return this.#pause.reason;
    const hasTime = this.#stream !== undefined || this.#share.allowsWindow;
    return hasTime && this.#options.port.claimWindow(resource) ? undefined : 'time_share';
  }

  #seedOrOpen(key: string): void {
    if (this.#stream) this.#stream.seeded.seed([key]);
    else this.#startIfDue();
  }

  /** @param graceMs how long an open window may delay the attempt */
  #isAlwaysDue(graceMs = 0): boolean {
    const { mode, clock } = this.#options;
    return mode === 'always' && clock.monoMs() >= (this.#alwaysPause?.untilMs ?? -Infinity) + graceMs;
  }

  #startIfDue(): void {
    const { clock, onInternalError } = this.#options;
    if (this.#isClosed || this.#stream || this.#attempt) return;
    if (this.#pause && clock.monoMs() < this.#pause.untilMs) return;
    // Only MONITOR itself shows that it is allowed again. Without an awaited hold, the next tick closes it.
    const needsWindow = this.#awaited.needsWindow || this.#pause?.reason === 'refused';
    let attempt: Promise<void>;
    if (this.#isAlwaysDue()) attempt = this.#open('always');
    else if (needsWindow) attempt = this.#open('after-expiry');
    else if (this.#pause || !this.#isChecked) attempt = this.#check();
    else return;
    this.#attempt = attempt.catch(onInternalError).finally(() => {
      this.#attempt = undefined;
    });
  }

  async #check(): Promise<void> {
    const stop = await this.#options.server.check({ ...this.#options, node: this.node });
    if (stop) return this.#fail(stop, 'after-expiry');
    this.#isChecked = true;
    this.#pause = undefined;
  }

  async #open(mode: StreamMode): Promise<void> {
    const { server, clock, onInternalError } = this.#options;
    const { node } = this;
    const seeded: SeededStream = new SeededStream({
      tracer: this.#tracer,
      read: (keys) => readHolders(node, keys, this.#options),
      onRead: (key, holders) => this.#awaited.read(key, holders),
      onReached: (key, holders) => this.#doubted.reached(key, holders),
      onOverflow: () =>
        this.#fail({ reason: 'over_budget', message: 'Redis answers too slowly for its traffic.' }, mode),
      onInternalError,
    });
    const { budgetBytesPerS, needsServerLimit, mustContain } = this.#options;
    const { id, isCluster } = await node.readServerInfo();
    const monitor = await server.open({
      ...{ node, clock, budgetBytesPerS, needsServerLimit, mustContain },
      onCommand: (command) => seeded.apply(command),
      onProgress: (untilUs) => seeded.progress(untilUs),
    });
    if ('reason' in monitor) return this.#fail(monitor, mode);
    if (this.#isClosed) return monitor.close();
    this.#count();
    const unseeded = mode === 'always' ? this.#knownKeys() : [];
    const stream = {
      mode,
      monitor,
      seeded,
      unseeded,
      openedMs: clock.monoMs(),
      seededMs: -Infinity,
      countedBytes: 0,
    };
    this.#stream = stream;
    this.#serverId = id ?? undefined;
    this.#isCluster = isCluster;
    this.#givingUp = undefined;
    this.#isChecked = true;
    this.#pause = undefined;
    if (mode === 'always') this.#alwaysPause = undefined;
    seeded.begin(monitor.sinceUs);
    this.#seedMore(stream, this.#awaited.keysToSeed());
    void monitor.ended
      .then((stop) => stop && this.#stream === stream && this.#fail(stop, mode))
      .catch(onInternalError);
  }

  #knownKeys(): string[] {
    const endMs = (key: KnownKey) => expiryMonoMs(key) ?? Number.MAX_SAFE_INTEGER;
    return [...this.#options.view.values()]
      .filter(
        ({ name, facts, hold }) =>
          facts.reports !== 'yes' && hold?.state !== 'released' && this.#isOwnKey(name),
      )
      .sort((one, other) => endMs(other) - endMs(one))
      .map(({ name }) => name);
  }

  /** A sweep has found a lock, which may be older than the stream. */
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
    const nowMs = this.#options.clock.monoMs();
    this.#end(reason);
    if (reason !== 'over_budget' && reason !== 'low_memory') {
      this.#pause = {
        ...stop,
        untilMs: nowMs + RETRY_MS[reason],
      };
      return;
    }
    // After-expiry backs off less, because its next attempt is only a check.
    const longestMs = mode === 'always' ? BACKOFF_MS.longest : BACKOFF_MS.longest / 10;
    const pause = {
      ...stop,
      untilMs: nowMs + Math.min(longestMs, BACKOFF_MS.first * 2 ** this.#overloads[mode]++),
    };
    if (mode === 'always') this.#alwaysPause = pause;
    else this.#pause = pause;
  }

  /** Closes the stream, if there is one. @param reason why the holders that are still awaited are given up */
  #end(reason: UnfollowedReason | undefined, { isCalm = false } = {}): void {
    const { clock } = this.#options;
    const stream = this.#stream;
    this.#count();
    this.#givingUp = reason;
    stream?.seeded.end();
    this.#doubted.end();
    this.#stream = undefined;
    this.#awaited.interrupt();
    if (stream === undefined) return;
    if (isCalm || clock.monoMs() - stream.openedMs >= BACKOFF_MS.longest) this.#overloads[stream.mode] = 0;
    const closing: Promise<void> = stream.monitor.close().then(() => void this.#closing.delete(closing));
    this.#closing.add(closing);
  }

  #count(): void {
    const { clock, countStream } = this.#options;
    const stream = this.#stream;
    const elapsedMs = clock.monoMs() - this.#countedMs;
    this.#countedMs += elapsedMs;
    this.#share.pass(elapsedMs, stream?.mode === 'after-expiry' ? elapsedMs : 0);
    if (stream === undefined) return;
    const { bytes } = stream.monitor.counts;
    countStream(elapsedMs, bytes - stream.countedBytes);
    stream.countedBytes = bytes;
  }
}
