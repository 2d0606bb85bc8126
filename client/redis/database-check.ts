// After a failed SELECT, ioredis only emits an error, and goes on in database 0. A lock there excludes nobody.

import type { Command, Redis } from 'ioredis';
import type { ScriptConnection } from '../../lua/connection.js';
import { clearTimeout, setTimeout } from '../scheduling/real-time.js';
import { databaseOf, isConnected, isInHandoff, isMock, type LockConnection } from './lock-connection.js';
import { ReconnectPace } from './reconnect-pace.js';
import { isFailedSelect, replyDiscarded, selectFailed } from './redis-errors.js';

/** Event of a connection that may have become ready for locks, later than ioredis's `ready`. */
export const DATABASE_CHECKED = 'redis-lock:database-checked';

/** Receives each error reply to SELECT. */
type OnRefusal = (refusal: Error, db: number) => void;

const CHECKS = new WeakMap<object, DatabaseCheck>();

/** True when a command would be written at once, and would run in the database that the connection asks for. */
export function isReady(connection: LockConnection): boolean {
  return isConnected(connection) && !isInHandoff(connection) && isInDatabase(connection);
}

/** False while an open socket of the connection may be in another database than the one it asks for. */
export function isInDatabase(connection: LockConnection): boolean {
  return CHECKS.get(connection)?.isPassed ?? true;
}

/**
 * The connection on which to run scripts. Outside database 0, it rejects a script during which a SELECT failed.
 * @param via sends the scripts, if the connection itself does not
 */
export function guarded(connection: LockConnection, via: ScriptConnection = connection): ScriptConnection {
  return CHECKS.get(connection)?.guard(via) ?? via;
}

/** The database that ioredis will select at a reconnect, which follows the application's own SELECT. */
export function selectedDatabaseOf(connection: LockConnection): number {
  return (connection as Partial<Redis>).condition?.select ?? databaseOf(connection) ?? 0;
}

/**
 * Keeps lock commands out of the wrong database, without closing the connection, which may be the application's:
 *
 * - A socket outside database 0 is ready only after Redis has accepted a SELECT that was sent from here. The SELECT is
 *   repeated at the pace of reconnects. A Cluster is ready only if all its open sockets are.
 * - ioredis itself sends the commands that it had queued, right after its handshake. If its SELECT failed, our queued
 *   scripts are emptied first, and no reply to an earlier script counts.
 */
export class DatabaseCheck {
  readonly #connection: LockConnection;
  /** One for a server, and one for each node of a Cluster. */
  readonly #servers = new Map<Redis, ServerCheck>();
  readonly #watchers = new Set<{ readonly onRefusal: OnRefusal }>();
  /** Texts and SHAs of our scripts, which identify our commands in the queues of ioredis. */
  readonly #scripts = new Set<unknown>();
  /** The latest failure of a SELECT of ioredis's handshake. Each failure is a new object. */
  #handshakeFailure: Error | undefined;

  static of(connection: LockConnection): DatabaseCheck | undefined {
    return CHECKS.get(connection);
  }

  /** Checks the connection until the returned function is called. All lock clients on a connection share one check. */
  static watch(connection: LockConnection, onRefusal: OnRefusal = () => {}): () => void {
    if (isMock(connection) || !('select' in connection)) return () => {};
    const check = CHECKS.get(connection) ?? new DatabaseCheck(connection);
    CHECKS.set(connection, check);
    const watcher = { onRefusal };
    if (check.#watchers.add(watcher).size === 1) check.#start();
    return () => {
      if (check.#watchers.delete(watcher) && check.#watchers.size === 0) check.#stop();
    };
  }

  private constructor(connection: LockConnection) {
    this.#connection = connection;
  }

  get isPassed(): boolean {
    if (selectedDatabaseOf(this.#connection) === 0) return true;
    for (const server of this.#servers.values()) if (server.isInDoubt) return false;
    return true;
  }

  /** Why SELECT fails on an open socket. */
  get failure(): Error | undefined {
    return [...this.#servers.values()].find(({ failure }) => failure)?.failure;
  }

  /** Checks a socket that became ready without an event, as under fake timers or after a handoff of ioredis. */
  catchUp(): void {
    if (this.#watchers.size > 0) for (const server of this.#servers.values()) server.confirm();
  }

  guard(via: ScriptConnection): ScriptConnection {
    if (selectedDatabaseOf(this.#connection) === 0) return via;
    return {
      evalsha: (...args) => this.#unlessFailed(args[0], via.evalsha(...args)),
      eval: (...args) => this.#unlessFailed(args[0], via.eval(...args)),
    };
  }

  #unlessFailed(script: string, reply: Promise<unknown>): Promise<unknown> {
    this.#scripts.add(script);
    const before = this.#handshakeFailure;
    const check = (): void => {
      const failure = this.#handshakeFailure;
      if (failure && failure !== before) throw replyDiscarded(failure);
    };
    // Errors are replaced too, because NOSCRIPT would lead to an EVAL on that socket.
    return reply.then(
      (value) => {
        check();
        return value;
      },
      (error: unknown) => {
        check();
        throw error;
      },
    );
  }

  #start(): void {
    const connection = this.#connection as LockConnection & Partial<{ nodes(): Redis[] }>;
    this.#servers.clear();
    if (connection.nodes === undefined) this.#add(connection);
    else if (databaseOf(connection)) {
      connection.on('+node', this.#add);
      connection.on('-node', this.#remove);
      connection.nodes().forEach(this.#add);
    }
  }

  /** Keeps the servers' results, because a closed client may still write the note of a loss. */
  #stop(): void {
    this.#connection.off('+node', this.#add);
    this.#connection.off('-node', this.#remove);
    for (const server of this.#servers.values()) server.stop();
  }

  readonly #add = (given: object): void => {
    const redis = given as Redis;
    const server = new ServerCheck(redis, {
      pauseMs: ReconnectPace.of(this.#connection).pauseMs,
      onChange: () => (this.#connection as Partial<Redis>).emit?.(DATABASE_CHECKED),
      onRefusal: (refusal, db) => {
        for (const { onRefusal } of this.#watchers) onRefusal(refusal, db);
      },
      onHandshakeFailure: (failure) => {
        this.#handshakeFailure = failure;
        this.#emptyQueuedScripts(redis, failure);
      },
    });
    this.#servers.set(redis, server);
  };

  readonly #remove = (redis: object): void => {
    this.#servers.get(redis as Redis)?.stop();
    this.#servers.delete(redis as Redis);
    (this.#connection as Partial<Redis>).emit?.(DATABASE_CHECKED);
  };

  /**
   * Rejects our queued commands, and empties their scripts, because ioredis sends even a rejected command. They stay in
   * the queues, because they may be part of a pipeline with the application's commands.
   */
  #emptyQueuedScripts(redis: Redis, failure: Error): void {
    const { prevCommandQueue, offlineQueue } = redis as unknown as Record<string, Queue | null | undefined>;
    for (const { command } of [prevCommandQueue, offlineQueue].flatMap((queue) => queue?.toArray?.() ?? [])) {
      if (!/^eval(?:sha)?$/.test(command.name) || !this.#scripts.has(command.args[0])) continue;
      command.args[0] = '';
      command.reject(failure);
    }
  }
}

/** A private queue of ioredis. If a later version has none, a script may run in database 0, but its reply is discarded. */
interface Queue {
  toArray?(): { readonly command: Command }[];
}

interface ServerContext {
  readonly pauseMs: (attempt: number) => number;
  readonly onChange: () => void;
  readonly onRefusal: OnRefusal;
  readonly onHandshakeFailure: (failure: Error) => void;
}

/** The check of one socket. */
interface SocketCheck {
  readonly stream: unknown;
  isConfirmed: boolean;
  retry?: NodeJS.Timeout;
}

/** Confirms the database of each new socket to one server. */
class ServerCheck {
  /** Why the latest SELECT on the open socket failed. */
  failure: Error | undefined;
  readonly #redis: Redis;
  readonly #context: ServerContext;
  #socket: SocketCheck | undefined;
  /** The handshake began before this check, so its SELECT may have failed unseen. */
  #isJoinedLate: boolean;

  constructor(redis: Redis, context: ServerContext) {
    this.#redis = redis;
    this.#context = context;
    this.#isJoinedLate = redis.status === 'connect';
    redis.on('connect', this.#onConnect).on('ready', this.confirm).on('close', this.#onClose);
    this.confirm();
  }

  /** Whether a command that is passed to ioredis now may run in the wrong database, and nobody would notice. */
  get isInDoubt(): boolean {
    const { status, stream } = this.#redis;
    if (status === 'ready') return !this.#socket?.isConfirmed || this.#socket.stream !== stream;
    // A Cluster queues commands for a node that is in its handshake.
    return status === 'connect' && (this.#isJoinedLate || this.failure !== undefined);
  }

  readonly confirm = (): void => {
    const redis = this.#redis;
    if (!isConnected(redis) || (this.#socket && this.#socket.stream === redis.stream)) return;
    this.#socket = { stream: redis.stream, isConfirmed: selectedDatabaseOf(redis) === 0 };
    if (!this.#socket.isConfirmed) void this.#select(this.#socket, 1);
  };

  stop(): void {
    this.#redis.off('connect', this.#onConnect).off('ready', this.confirm).off('close', this.#onClose);
    this.#redis.off('error', this.#onError);
    clearTimeout(this.#socket?.retry);
    if (!this.#socket?.isConfirmed) this.#socket = undefined;
  }

  async #select(socket: SocketCheck, attempt: number): Promise<void> {
    const isCurrent = (): boolean => socket === this.#socket && socket.stream === this.#redis.stream;
    if (!isCurrent() || !isConnected(this.#redis)) return;
    try {
      await this.#redis.select(selectedDatabaseOf(this.#redis));
    } catch (error) {
      if (!isCurrent()) return;
      this.#fail(error as Error);
      const retry = (): void => void this.#select(socket, attempt + 1);
      socket.retry = setTimeout(retry, this.#context.pauseMs(attempt)).unref();
      return;
    }
    if (!isCurrent()) return;
    socket.isConfirmed = true;
    this.failure = undefined;
    this.#redis.off('error', this.#onError);
    this.#context.onChange();
  }

  #fail(error: Error): Error {
    this.failure = selectFailed(error);
    if (error.name === 'ReplyError') this.#context.onRefusal(error, selectedDatabaseOf(this.#redis));
    return this.failure;
  }

  /** Listens for errors only until the socket is confirmed, because ioredis prints them only if nobody listens. */
  readonly #onConnect = (): void => {
    if (selectedDatabaseOf(this.#redis) !== 0) this.#redis.on('error', this.#onError);
  };

  readonly #onError = (error: Error): void => {
    if (isFailedSelect(error)) this.#context.onHandshakeFailure(this.#fail(error));
  };

  readonly #onClose = (): void => {
    this.#redis.off('error', this.#onError);
    clearTimeout(this.#socket?.retry);
    this.#socket = undefined;
    this.failure = undefined;
    this.#isJoinedLate = false;
  };
}
