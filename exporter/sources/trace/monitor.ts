import type { Clock, Timer } from '../../../contract/clock.js';
import { CONNECTION_NAME } from '../../redis/connection-options.js';
import { Info } from '../../redis/info.js';
import { ignoredPartOf, renewLogin } from '../../redis/login.js';
import { SentinelMaster } from '../../redis/sentinel.js';
import { type DrainJob, readyWorker } from './drain-worker.js';
import { connectionFailed, failureOf, type GuardOptions, Guards, type Stopped } from './guards.js';
import { MonitorSocket } from './monitor-socket.js';
import { CommandReader, type CommandReaderOptions } from './parser.js';

export interface MonitorOptions extends GuardOptions, CommandReaderOptions {
  readonly clock: Clock;
  /** Every command before this time of Redis's clock was delivered. Comes several times a second, also on a silent server. */
  readonly onProgress: (untilUs: number) => void;
}

/** A stream without a gap. It never reconnects, and keeps the process alive until it has ended. */
export interface Monitor {
  /** Redis's clock. Every command since then is delivered, and maybe a few earlier ones. */
  readonly sinceUs: number;
  /** Resolves after the last callback; with undefined after `close()`. */
  readonly ended: Promise<Stopped | undefined>;
  readonly counts: { readonly bytes: number; readonly lines: number };
  /** Safe to repeat. Commands that were read before may be delivered until it resolves. */
  close(): Promise<void>;
}

/** Shown by CLIENT LIST. */
const TRACE_NAME = `${CONNECTION_NAME}-trace`;
const READY_TIMEOUT_MS = 2000;
const OPEN_TIMEOUT_MS = 10_000;
const CHECK_EVERY_MS = 200;
/** The commands of each check appear in the stream, so it is dead after this many checks without a byte. */
const MAX_SILENT_CHECKS = 25;

/** Runs the checks that come before a trace, without MONITOR. Never rejects. */
export async function checkServer(options: GuardOptions): Promise<Stopped | undefined> {
  const { redis } = options.node;
  if (redis.connections() === 0) await redis.untilReady(READY_TIMEOUT_MS);
  const stop = await new Guards(options).beforeStart();
  if (stop === undefined) readyWorker();
  return stop;
}

/** Checks the node's server and starts MONITOR on it. Never rejects, and makes no callback before it has resolved. */
export async function openMonitor(options: MonitorOptions): Promise<Monitor | Stopped> {
  const stop = await checkServer(options);
  if (stop !== undefined) return stop;
  const { settings } = options.node.redis;
  const { address } = settings;
  const sentinels = address.kind === 'sentinel' ? new SentinelMaster(settings, address) : undefined;
  const opened = await open(options, sentinels).catch((error: unknown) =>
    connectionFailed(`its thread did not start (${kindOf(error)})`),
  );
  if ('reason' in opened) sentinels?.close();
  else void opened.ended.then(() => sentinels?.close());
  return opened;
}

async function open(
  options: MonitorOptions,
  sentinels: SentinelMaster | undefined,
): Promise<Monitor | Stopped> {
  const { node, clock, budgetBytesPerS } = options;
  const address = await addressOf(options, sentinels);
  if (address === undefined) return connectionFailed('no Sentinel names the master');
  const socket = new MonitorSocket({ address, tls: node.redis.settings.readTls(), budgetBytesPerS });
  const timer = clock.setTimer(
    () => socket.close(connectionFailed('the server does not answer')),
    OPEN_TIMEOUT_MS,
  );
  const started = await start(socket, options);
  timer.cancel();
  if (started !== undefined && 'sinceUs' in started)
    return new OpenMonitor(socket, started, options, sentinels);
  socket.close(started);
  return (await socket.ended) ?? connectionFailed('it was closed');
}

async function addressOf(
  { node }: MonitorOptions,
  sentinels: SentinelMaster | undefined,
): Promise<DrainJob['address'] | undefined> {
  const { address } = node.redis.settings;
  if (address.kind === 'unix') return { path: address.path };
  if (address.kind === 'tcp') return { host: address.host, port: address.port };
  for (const _host of address.hosts) {
    const master = await sentinels?.current();
    if (master !== undefined) return master;
  }
  return undefined;
}

interface Started {
  readonly sinceUs: number;
  /** Undefined if CLIENT ID is refused. */
  readonly clientId: string | undefined;
}

/** Logs in and sends MONITOR. Undefined if the connection has ended. */
async function start(
  socket: MonitorSocket,
  { node }: MonitorOptions,
): Promise<Started | Stopped | undefined> {
  const { user, readPassword, address } = node.redis.settings;
  const password = readPassword();
  if (user !== undefined || password !== undefined) {
    const login = await socket.ask('AUTH', ...(user === undefined ? [] : [user]), password ?? '');
    if (login instanceof Error && ignoredPartOf(login.message) === undefined) return failureOf('AUTH', login);
  }
  const info = await socket.ask('INFO', 'server');
  if (typeof info !== 'string') return info && failureOf('INFO', info);
  // The guards use the node's connection, so both must reach the same server.
  if (new Info(info).runId !== (await node.readServerInfo()).id) {
    if (address.kind === 'sentinel') node.redis.reconnect();
    return connectionFailed('its address leads to another server than the one that is sampled');
  }
  await socket.ask('CLIENT', 'SETNAME', TRACE_NAME);
  const clientId = await socket.ask('CLIENT', 'ID');
  const reply = await socket.ask('MONITOR');
  if (typeof reply !== 'string') return reply && failureOf('MONITOR', reply);
  const [time] = await node.redis.batch([['TIME']]);
  if (!Array.isArray(time)) return failureOf('TIME', time);
  const sinceUs = Number(String(time[0])) * 1e6 + Number(String(time[1]));
  return { sinceUs, clientId: typeof clientId === 'string' ? clientId : undefined };
}

/** Reads the stream, and repeats the guards' checks until it ends. */
class OpenMonitor implements Monitor {
  readonly sinceUs: number;
  readonly ended: Promise<Stopped | undefined>;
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
    socket: MonitorSocket,
    started: Started,
    options: MonitorOptions,
    sentinels: SentinelMaster | undefined,
  ) {
    this.sinceUs = started.sinceUs;
    this.#socket = socket;
    this.#options = options;
    this.#reader = new CommandReader(options);
    this.#reader.push(Buffer.from('OK\n'));
    // Deferred, so that the caller has its Monitor before the first callback.
    const streaming = new Promise((resolve) => setImmediate(resolve)).then(() =>
      socket.stream((chunk) => this.#read(chunk)),
    );
    const { redis } = options.node;
    const stopRenewing = renewLogin(redis.settings, async (login) => {
      // The reply would vanish in the stream, so the node's connection shows whether Redis accepts the login.
      const [reply] = await redis.batch([['AUTH', ...login]]);
      if (reply instanceof Error) throw reply;
      socket.send('AUTH', ...login);
    });
    this.ended = streaming.then(async () => {
      const stop = await socket.ended;
      stopRenewing();
      this.#isEnded = true;
      for (const timer of this.#timers) timer.cancel();
      return stop;
    });
    const guards = new Guards(options);
    this.#repeat(async () => (await guards.whileOpen(started.clientId)) ?? this.#checkSilence());
    // Apart from the guards, which must not wait for a Sentinel that hangs.
    if (sentinels !== undefined) this.#repeat(() => this.#checkMaster(sentinels));
  }

  async close(): Promise<void> {
    this.#socket.close();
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
      const message = `The trace stopped at an internal error (${kindOf(error)}). Please report this.`;
      this.#socket.close({ reason: 'connection', message });
    }
  }

  #repeat(check: () => Promise<Stopped | undefined>): void {
    const timer = this.#options.clock.setTimer(async () => {
      this.#timers.delete(timer);
      const stop = await check();
      if (stop !== undefined) this.#socket.close(stop);
      else if (!this.#isEnded) this.#repeat(check);
    }, CHECK_EVERY_MS);
    this.#timers.add(timer);
  }

  #checkSilence(): Stopped | undefined {
    this.#silentChecks += 1;
    if (this.#silentChecks <= MAX_SILENT_CHECKS) return undefined;
    return connectionFailed('the stream shows nothing, although Redis runs commands');
  }

  async #checkMaster(sentinels: SentinelMaster): Promise<Stopped | undefined> {
    if (!(await sentinels.hasChanged())) return undefined;
    return connectionFailed('the Sentinels have chosen another master');
  }
}

/** Names an error without its message, which may quote the stream. */
function kindOf(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  return 'code' in error ? String(error.code) : error.name;
}
