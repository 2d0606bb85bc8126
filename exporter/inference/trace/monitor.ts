import type { Timer } from '../../../contract/clock.js';
import { renewLogin } from '../../redis/login.js';
import type { SentinelMaster } from '../../redis/sentinel.js';
import { nextMultiple } from '../../sources/schedule.js';
import type { Backlog } from './chunk-queue.js';
import { type ConnectOptions, connectForTrace, type TraceConnection } from './connect.js';
import { readyWorker } from './drain-worker.js';
import { type GuardOptions, Guards } from './guards.js';
import type { LeaseProbe } from './lease-probe.js';
import type { MonitorSocket } from './monitor-socket.js';
import { type Lease, openingOf, QUEUED_STEPS, Seams, stepOf, TRACE_NAME } from './monitor-timeout.js';
import { CommandReader, type CommandReaderOptions } from './parser.js';
import { connectionFailed, failureOf, internalError, type Stopped } from './stopped.js';

export interface ServerOptions extends ConnectOptions, Pick<GuardOptions, 'largeValues' | 'isLastWindow'> {
  /** The node's own probe, which tests whether the server can end MONITOR by itself if the exporter stops reading. */
  readonly leaseProbe: LeaseProbe;
  /**
   * Whether a server that cannot end MONITOR by itself must have an output buffer limit, to disconnect a stalled
   * reader.
   */
  readonly needsServerLimit: boolean;
  /** If true, `budgetBytesPerS` is ignored on a server that can end MONITOR by itself. Default false. */
  readonly mayExceedBudget?: boolean;
}

export interface MonitorOptions
  extends ServerOptions,
    Pick<CommandReaderOptions, 'onCommand' | 'mustContain'> {
  /**
   * Reports that every command before this time of Redis's clock was delivered. Called at least twice a second, even on
   * an idle server.
   */
  readonly onProgress: (untilUs: number) => void;
}

/** A MONITOR stream without a gap. It never reconnects, and keeps the process alive until it has ended. */
export interface Monitor {
  /** Start of the stream, by Redis's clock. Every command since then is delivered, and maybe a few earlier ones. */
  readonly sinceUs: number;
  /** Whether the policy of the server lets it evict locks. Default false. */
  readonly mayEvict?: boolean;
  /** Resolves after the last callback; with undefined after `close()`. */
  readonly ended: Promise<Stopped | undefined>;
  readonly counts: { readonly bytes: number; readonly lines: number };
  /** After the stream has ended, finds out whether an oversized value was the cause. See {@link Guards.afterEnd}. */
  findLargeValue(): Promise<Stopped | undefined>;
  /** Output that is received but not yet processed. Default none. */
  readonly backlog?: Backlog;
  /**
   * Closes the stream. Safe to repeat. Commands that were already read may be delivered until it resolves.
   * @param how with `finishes`, all commands that Redis has sent by now are delivered first
   */
  close(how?: { readonly finishes: boolean }): Promise<void>;
}

/** How a server that has passed the checks is traced. */
interface Terms extends GuardOptions {
  /** How to make the server end MONITOR if the exporter stops reading; undefined if the server cannot do that. */
  readonly lease: Lease | undefined;
  readonly guards: Guards;
}

const READY_TIMEOUT_MS = 2000;
const CHECK_EVERY_MS = { leased: 500, other: 200 };
/**
 * A stream that sends nothing for this long is dead, because it should at least show the commands of our own checks.
 */
const MAX_SILENT_MS = 5000;

/**
 * Checks whether MONITOR could safely run on the server. Only the first check on a connection opens MONITOR, for a
 * moment. Never rejects.
 */
export async function checkServer(options: ServerOptions): Promise<Stopped | undefined> {
  const terms = await termsOf(options);
  return 'reason' in terms ? terms : undefined;
}

/** Checks the node's server and starts MONITOR on it. Never rejects, and makes no callback before it has resolved. */
export async function openMonitor(options: MonitorOptions): Promise<Monitor | Stopped> {
  const terms = await termsOf(options);
  if ('reason' in terms) return terms;
  return await connectForTrace({ ...options, ...terms }, async (connection) => {
    const started = await start(connection, terms);
    if (started !== undefined && 'sinceUs' in started)
      return new OpenMonitor(connection, started, terms, options);
    if (started?.reason === 'refused' && terms.lease) options.leaseProbe.forget();
    return started;
  });
}

async function termsOf(options: ServerOptions): Promise<Terms | Stopped> {
  const { node, clock, leaseProbe, needsServerLimit, mayExceedBudget, largeValues, isLastWindow } = options;
  const server = { node, clock, largeValues, isLastWindow };
  if (node.redis.connections() === 0) await node.redis.untilReady(READY_TIMEOUT_MS);
  const budgetBytesPerS = mayExceedBudget ? Infinity : options.budgetBytesPerS;
  const leasing =
    leaseProbe.known(options) ??
    // The probe opens MONITOR too, so the server must be able to bear that.
    (await new Guards({ ...server, budgetBytesPerS, protection: 'lease' }).beforeStart()) ??
    (await leaseProbe.run(options));
  if ('reason' in leasing) return leasing;
  const { lease } = leasing;
  const terms: Omit<Terms, 'guards'> = lease
    ? { ...server, lease, budgetBytesPerS, protection: 'lease' }
    : {
        ...server,
        lease,
        budgetBytesPerS: options.budgetBytesPerS,
        protection: needsServerLimit ? 'server_limit' : 'none',
      };
  const guards = new Guards(terms);
  const stop = await guards.beforeStart();
  if (stop === undefined) {
    readyWorker();
    return { ...terms, guards };
  }
  if (stop.reason !== 'no_server_limit' || leasing.lease) return stop;
  leaseProbe.forgetIfOld(options);
  return { ...stop, message: `${leasing.whyNot} ${stop.message}` };
}

interface Started {
  readonly sinceUs: number;
  /** Undefined if CLIENT ID is refused. */
  readonly clientId: string | undefined;
}

/** Sends MONITOR. Undefined if the connection has ended. */
async function start(
  { socket, login }: TraceConnection,
  { node, lease }: Terms,
): Promise<Started | Stopped | undefined> {
  if (!lease) await socket.ask('CLIENT', 'SETNAME', TRACE_NAME);
  const clientId = await socket.ask('CLIENT', 'ID');
  if (lease) {
    const step = stepOf(lease, login);
    socket.renewWith(step);
    socket.send(...Array.from({ length: QUEUED_STEPS }, () => step).flat());
  } else socket.send(['MONITOR']);
  for (const [name = ''] of lease ? openingOf(lease, login) : [['MONITOR']]) {
    const reply = await socket.reply();
    if (typeof reply !== 'string') return reply && failureOf(name, reply);
  }
  const [time] = await node.redis.batch([['TIME']]);
  if (!Array.isArray(time)) return failureOf('TIME', time);
  const sinceUs = Number(String(time[0])) * 1e6 + Number(String(time[1]));
  return { sinceUs, clientId: typeof clientId === 'string' ? clientId : undefined };
}

/** Reads the stream, and repeats the guards' checks until it ends. */
class OpenMonitor implements Monitor {
  readonly sinceUs: number;
  readonly ended: Promise<Stopped | undefined>;
  readonly mayEvict: boolean;
  readonly findLargeValue: Monitor['findLargeValue'];
  readonly counts = { bytes: 0, lines: 0 };
  readonly #socket: MonitorSocket;
  readonly #options: MonitorOptions;
  readonly #reader: CommandReader;
  readonly #timers = new Set<Timer>();
  #untilUs = 0;
  #silentChecks = 0;
  #isEnded = false;
  #hasInternalError = false;

  constructor(
    { socket, sentinels }: TraceConnection,
    started: Started,
    terms: Terms,
    options: MonitorOptions,
  ) {
    const { lease, guards } = terms;
    this.sinceUs = started.sinceUs;
    this.mayEvict = guards.evictionPolicy !== undefined;
    this.#socket = socket;
    this.#options = options;
    const seams =
      lease &&
      new Seams(lease, (stop, cause) => {
        if (cause === 'error') options.leaseProbe.forget();
        socket.close(stop);
      });
    this.#reader = new CommandReader({ ...options, isAtStart: true, intercept: seams });
    // Deferred, so that the caller has its Monitor before the first callback.
    const streaming = new Promise((resolve) => setImmediate(resolve)).then(() =>
      socket.stream((chunk) => this.#read(chunk), options.clock),
    );
    const { redis } = options.node;
    const stopRenewing = renewLogin(redis.settings, async (login) => {
      if (lease) socket.renewWith(stepOf(lease, login));
      else socket.send(['AUTH', ...login]);
    });
    const takeLargest = () => this.#reader.takeLargestBytes();
    this.findLargeValue = () =>
      this.ended.then(() => guards.afterEnd(takeLargest(), this.#reader.unfinishedBytes));
    this.ended = streaming.then(async () => {
      const stop = await socket.ended;
      stopRenewing();
      this.#isEnded = true;
      for (const timer of this.#timers) timer.cancel();
      return stop;
    });
    const everyMs = lease ? CHECK_EVERY_MS.leased : CHECK_EVERY_MS.other;
    this.#repeat(
      everyMs,
      async () => (await guards.whileOpen(started.clientId, takeLargest)) ?? this.#checkSilence(everyMs),
    );
    // This check has its own timer, so that a Sentinel that hangs cannot delay the memory checks above.
    if (sentinels !== undefined) this.#repeat(CHECK_EVERY_MS.other, () => this.#checkMaster(sentinels));
  }

  get backlog(): Backlog {
    return this.#socket.backlog;
  }

  async close({ finishes = false } = {}): Promise<void> {
    if (finishes) this.#socket.finish();
    else this.#socket.abandon();
    await this.ended;
  }

  #read(chunk: Buffer): void {
    if (this.#hasInternalError || chunk.length === 0) return;
    this.#silentChecks = 0;
    this.counts.bytes += chunk.length;
    try {
      this.#reader.push(chunk);
      this.counts.lines = this.#reader.counts.lines;
      const untilUs = this.#reader.deliveredUntilUs ?? this.#untilUs;
      if (untilUs === this.#untilUs) return;
      this.#untilUs = untilUs;
      this.#options.onProgress(untilUs);
    } catch (error) {
      // The rest of the chunk is lost, which is a gap.
      this.#hasInternalError = true;
      this.#socket.close(internalError(error));
    }
  }

  #repeat(everyMs: number, check: () => Promise<Stopped | undefined>): void {
    const nowMs = this.#options.clock.monoMs();
    const timer = this.#options.clock.setTimer(async () => {
      this.#timers.delete(timer);
      const stop = await check().catch(internalError);
      if (stop !== undefined) this.#socket.close(stop);
      else if (!this.#isEnded) this.#repeat(everyMs, check);
    }, nextMultiple(nowMs, everyMs) - nowMs);
    this.#timers.add(timer);
  }

  #checkSilence(everyMs: number): Stopped | undefined {
    this.#silentChecks += 1;
    if (this.#silentChecks * everyMs <= MAX_SILENT_MS) return undefined;
    return connectionFailed('the stream shows nothing, although Redis runs commands');
  }

  async #checkMaster(sentinels: SentinelMaster): Promise<Stopped | undefined> {
    if (!(await sentinels.hasChanged())) return undefined;
    return connectionFailed('the Sentinels have chosen another master');
  }
}
