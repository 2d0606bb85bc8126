import { withRealTicks } from '../scheduling/real-time.js';
import { DATABASE_CHECKED, DatabaseCheck, isInDatabase, isReady } from './database-check.js';
import { isEnded, type LockConnection } from './lock-connection.js';
import { causeOfClusterError, isRefusedHandshake } from './redis-errors.js';

export interface GateWaiter {
  /** The connection is ready: send now. */
  onReady(): void;
  onEnd(): void;
}

interface EndWatcher {
  onConnectionEnd(): void;
}

/**
 * Holds commands back while the connection is not ready. ioredis would queue them, and could carry out an acquire long
 * after its caller gave up; a command that waits here can still be cancelled.
 *
 * Listens on the connection only while a command or a call waits.
 */
export class ReadyGate {
  readonly #connection: LockConnection;
  readonly #servers: readonly LockConnection[];
  readonly #waiters = new Set<GateWaiter>();
  readonly #endWatchers = new Set<EndWatcher>();
  #lastError: Error | undefined;

  /** @param servers the real connections: `connection` itself, or the masters of a Redlock */
  constructor(connection: LockConnection, servers: readonly LockConnection[]) {
    this.#connection = connection;
    this.#servers = servers;
  }

  /** True when a command may be sent at once. Includes an ended connection, which rejects the command itself. */
  get isOpen(): boolean {
    return isReady(this.#connection) || isEnded(this.#connection);
  }

  /** Why SELECT fails, or else the latest connection error seen while a command was waiting. */
  get lastError(): Error | undefined {
    return this.#servers.map((server) => DatabaseCheck.of(server)?.failure).find(Boolean) ?? this.#lastError;
  }

  /** Waiters are called once each, in order. Connects a lazy connection. */
  wait(waiter: GateWaiter): void {
    if (this.#waiters.size === 0) this.#listen();
    this.#waiters.add(waiter);
    // A failure shows as `reconnecting` or `end`; there is nothing to handle here.
    if (this.#connection.status === 'wait') withRealTicks(() => this.#connection.connect()).catch(() => {});
  }

  /** Lets the waiters send if the connection has become ready without an event. */
  recheck(): void {
    for (const server of this.#servers) DatabaseCheck.of(server)?.catchUp();
    this.#onChecked();
  }

  leave(waiter: GateWaiter): void {
    if (this.#waiters.delete(waiter) && this.#waiters.size === 0) this.#unlisten();
  }

  /** Notifies the watcher if the connection ends for good. Safe to repeat. */
  watchEnd(watcher: EndWatcher): void {
    if (this.#endWatchers.size === 0) this.#connection.on('end', this.#notifyOfEnd);
    this.#endWatchers.add(watcher);
  }

  unwatchEnd(watcher: EndWatcher): void {
    if (this.#endWatchers.delete(watcher) && this.#endWatchers.size === 0)
      this.#connection.off('end', this.#notifyOfEnd);
  }

  readonly #notifyOfEnd = (): void => {
    for (const watcher of this.#endWatchers) watcher.onConnectionEnd();
  };

  #listen(): void {
    this.#connection.on('ready', this.#onReady);
    this.#connection.on(DATABASE_CHECKED, this.#onChecked);
    this.#connection.on('end', this.#onEnd);
    this.#connection.on('error', this.#onError);
    this.#connection.on('node error', this.#onNodeError);
  }

  #unlisten(): void {
    this.#connection.off('ready', this.#onReady);
    this.#connection.off(DATABASE_CHECKED, this.#onChecked);
    this.#connection.off('end', this.#onEnd);
    this.#connection.off('error', this.#onError);
    this.#connection.off('node error', this.#onNodeError);
  }

  readonly #onError = (error: Error): void => {
    this.#lastError = causeOfClusterError(error);
  };

  /** A Cluster whose ready check meets a refusing node emits no `error`. */
  readonly #onNodeError = (error: Error): void => {
    if (isRefusedHandshake(error)) this.#lastError = error;
  };

  readonly #onChecked = (): void => {
    if (isReady(this.#connection)) this.#onReady();
  };

  readonly #onReady = (): void => {
    if (!isInDatabase(this.#connection)) return;
    this.#lastError = undefined;
    for (const waiter of this.#takeAll()) waiter.onReady();
  };

  readonly #onEnd = (): void => {
    for (const waiter of this.#takeAll()) waiter.onEnd();
  };

  #takeAll(): GateWaiter[] {
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    this.#unlisten();
    return waiters;
  }
}
