// With its defaults, ioredis stays on a demoted master forever, and on a dead socket for minutes.

import type { Cluster, Command, Redis } from 'ioredis';
import type { RedisReason } from '../../contract/wire/outcomes.js';
import { clearTimeout, setImmediate, setTimeout } from '../scheduling/real-time.js';
import { isInHandoff, isMock, type LockConnection } from './lock-connection.js';
import { PROBE_LIMIT_MS, pause, roleOf, runEmptyScript, withProbe } from './probe.js';
import { explainFailure } from './redis-errors.js';

/** First and longest pause between two probes. */
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 2000;
/** Probes for a new master after one READONLY. The limit lets an idle client on a replica's address fall silent. */
const MAX_MASTER_PROBES = 60;
/** A silent socket is probed after this many further command timeouts. */
const SILENT_TIMEOUTS = 3;
/** A shorter command timeout does not speed up the verdict, because TCP needs time to resend a lost packet. */
const SHORTEST_TIMEOUT_MS = 500;
/** The slowest upload that is waited for. Redis sends nothing until it has read a whole command. */
const UPLOAD_BYTES_PER_MS = 100;
/** A command that may block for longer is treated as one without a limit. */
const MAX_BLOCK_MS = 3_600_000;

const RECOVERIES = new WeakMap<object, ConnectionRecovery>();

/**
 * Makes ioredis replace a socket on which locks cannot work. The connection may be the application's, and ioredis resends
 * all unanswered commands after a reconnect. So a failure only starts an inquiry, and the socket is closed only if a new
 * connection to the same address, the probe, does better:
 *
 * - After READONLY, the probe must reach a master, while the old socket still leads to a replica.
 * - After a timeout, the probe must run two scripts, one command timeout apart, while the old socket receives no byte,
 *   also after the time limit of a blocking command. A stalled server delays both connections alike.
 *
 * Nothing is sent while commands succeed.
 */
export class ConnectionRecovery {
  readonly #connection: Redis | Cluster;
  readonly #watchers = new Set<{ readonly timeoutMs: number }>();
  /** The running inquiries, at most one of each kind for a server or a Cluster's node. */
  readonly #inquiries = {
    demotion: new Map<Redis, AbortController>(),
    silence: new Map<Redis, AbortController>(),
  };
  /** The oldest unanswered command at the latest `onSent`, and when it was first seen. */
  #oldest: Command | undefined;
  #oldestSeenMs = 0;

  static of(connection: object): ConnectionRecovery | undefined {
    return RECOVERIES.get(connection);
  }

  /** Looks after the connection until the returned function is called. All lock clients on it share one instance. */
  static watch(connection: LockConnection, commandTimeoutMs: number): () => void {
    if (isMock(connection) || !('duplicate' in connection)) return () => {};
    const recovery = RECOVERIES.get(connection) ?? new ConnectionRecovery(connection as Redis | Cluster);
    RECOVERIES.set(connection, recovery);
    const watcher = { timeoutMs: commandTimeoutMs };
    recovery.#watchers.add(watcher);
    return () => {
      if (!recovery.#watchers.delete(watcher) || recovery.#watchers.size > 0) return;
      RECOVERIES.delete(connection);
      for (const running of Object.values(recovery.#inquiries))
        for (const one of running.values()) one.abort();
    };
  }

  private constructor(connection: Redis | Cluster) {
    this.#connection = connection;
  }

  /** Takes the reason why a command failed. */
  onFailure(reason: RedisReason): void {
    const connection = this.#connection;
    // A socket that dies during its handshake never becomes ready, so its commands fail with `connection`.
    if (reason === 'command_timeout' || reason === 'connection') {
      for (const server of 'nodes' in connection ? connection.nodes('master') : [connection])
        this.#inquire('silence', server, (signal) => this.#leaveDeadSocket(server, signal));
    }
    // Only a replica replies MASTERDOWN. A Cluster's demoted node redirects the client by itself.
    if ((reason === 'readonly' || reason === 'master_down') && !('nodes' in connection))
      this.#inquire('demotion', connection, (signal) => leaveReplica(connection, signal));
  }

  /**
   * Notices silence without a timer, from one command to the next. It is for the masters of a Redlock, where no call
   * times out while the majority replies.
   */
  onSent(nowMs: number): void {
    const oldest = 'nodes' in this.#connection ? undefined : oldestCommandOf(this.#connection);
    if (oldest !== this.#oldest) {
      this.#oldest = oldest;
      this.#oldestSeenMs = nowMs;
    } else if (oldest && nowMs - this.#oldestSeenMs >= SHORTEST_TIMEOUT_MS) this.onFailure('command_timeout');
  }

  /** Watches a command that has no time limit of its own. */
  follow(reply: Promise<unknown>): void {
    const timer = setTimeout(() => this.onFailure('command_timeout'), this.#timeoutMs).unref();
    void reply
      .catch((error: unknown) => this.onFailure(explainFailure(error).reason))
      .finally(() => clearTimeout(timer));
  }

  get #timeoutMs(): number {
    return Math.max(SHORTEST_TIMEOUT_MS, ...[...this.#watchers].map(({ timeoutMs }) => timeoutMs));
  }

  /** Starts an inquiry, unless one is running. Its signal is aborted when the socket closes. */
  #inquire(kind: 'demotion' | 'silence', server: Redis, run: (signal: AbortSignal) => Promise<void>): void {
    const running = this.#inquiries[kind];
    if (this.#watchers.size === 0 || running.has(server) || !isInUse(server)) return;
    const { stream } = server;
    const inquiry = new AbortController();
    const abort = (): void => inquiry.abort();
    running.set(server, inquiry);
    stream.once('close', abort);
    void run(inquiry.signal)
      // The application's `retryStrategy` or a wrapper of its connection may throw. The socket then stays.
      .catch(() => {})
      .finally(() => {
        abort();
        stream.off('close', abort);
        // The pause bounds the reconnects if a server hides its role, or a proxy misreports it.
        if (kind === 'demotion') setTimeout(() => running.delete(server), LONGEST_PAUSE_MS).unref();
        else running.delete(server);
      });
  }

  async #leaveDeadSocket(server: Redis, signal: AbortSignal): Promise<void> {
    const oldest = oldestCommandOf(server);
    const blockMs = oldest ? longestBlockMs(oldest) : Infinity;
    if (oldest === undefined || blockMs > MAX_BLOCK_MS) return;
    const { stream } = server;
    const { bytesRead } = stream;
    const isSilent = (): boolean => !signal.aborted && isInUse(server) && stream.bytesRead === bytesRead;
    const timeoutMs = this.#timeoutMs;
    const keys = oldest.getKeys().slice(0, 1);
    await pause(blockMs + SILENT_TIMEOUTS * timeoutMs + sizeOf(oldest) / UPLOAD_BYTES_PER_MS, signal);
    while (isSilent()) {
      const works = await withProbe(
        server,
        { signal, limitMs: PROBE_LIMIT_MS + timeoutMs },
        async (probe) => {
          await runEmptyScript(probe, keys);
          await pause(timeoutMs, signal);
          await runEmptyScript(probe, keys);
          return true;
        },
      );
      // Let Node read all sockets, because the old one's reply may have arrived together with the probe's.
      await new Promise((resolve) => setImmediate(resolve));
      if (!isSilent()) return;
      const isNode = 'nodes' in this.#connection;
      if (works) return isNode || willReconnect(server) ? reset(stream) : undefined;
      // The node may be gone. ioredis drops it once the other nodes name its successor, but does not ask them by itself.
      if (isNode) (this.#connection as Cluster).refreshSlotsCache();
      await pause(LONGEST_PAUSE_MS, signal);
    }
  }
}

async function leaveReplica(redis: Redis, signal: AbortSignal): Promise<void> {
  const isOpen = (): boolean => !signal.aborted && isInUse(redis);
  for (let attempt = 0; attempt < MAX_MASTER_PROBES && isOpen(); attempt += 1) {
    // The old server is asked too, because it may have been promoted again.
    const oldRole = await withProbe(redis, { signal, limitMs: PROBE_LIMIT_MS }, async (probe) =>
      (await roleOf(probe)) !== 'replica' && isOpen() ? roleOf(redis) : undefined,
    );
    if (oldRole !== undefined) {
      // This ends only the sending side, so the replies to commands in flight are still read.
      if (oldRole !== 'master' && isOpen() && willReconnect(redis)) redis.disconnect(true);
      return;
    }
    await pause(Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** attempt), signal);
  }
}

/** False once the application has called `quit()` or `disconnect()`, and while ioredis itself replaces the socket. */
function isInUse(redis: Redis): boolean {
  const { manuallyClosing } = redis as unknown as { manuallyClosing?: boolean };
  const isOpen = (redis.status === 'ready' || redis.status === 'connect') && redis.stream?.writable === true;
  return isOpen && !isInHandoff(redis) && manuallyClosing !== true;
}

/** Whether ioredis opens a new socket after this one. Otherwise, closing it would end the application's connection. */
function willReconnect({ options }: Redis): boolean {
  return typeof options.retryStrategy?.(1) === 'number';
}

/** How long a command can keep its own connection waiting while Redis serves others; `Infinity` without a known limit. */
function longestBlockMs({ name, args }: Command): number {
  const limitMs = (given: unknown, unitMs: number): number => Number(given) * unitMs || Infinity;
  if (/^xread/i.test(name)) {
    const at = args.findIndex((arg) => /^block$/i.test(String(arg)));
    return at < 0 ? 0 : limitMs(args[at + 1], 1);
  }
  if (/^b[lz]mpop$/i.test(name)) return limitMs(args[0], 1000);
  if (/^b[lrz]/i.test(name)) return limitMs(args.at(-1), 1000);
  // A name with a dot is a module's, which may work in another thread.
  return /^(wait|flush|shutdown|(?!json\.).*\.)/i.test(name) ? Infinity : 0;
}

/** The command whose reply must come next. */
function oldestCommandOf({ commandQueue }: Redis): Command | undefined {
  return commandQueue?.peekFront()?.command as Command | undefined;
}

function sizeOf({ args }: Command): number {
  return args.reduce<number>((sum, arg) => sum + (Buffer.isBuffer(arg) ? arg : String(arg)).length, 0);
}

/** Closes a socket and discards its unsent bytes, which the kernel would otherwise deliver if the network recovers. */
function reset(stream: Redis['stream']): void {
  try {
    stream.resetAndDestroy();
  } catch {
    // Node.js can reset only a plain TCP socket.
    stream.destroy();
  }
}
