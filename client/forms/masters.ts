import { EventEmitter } from 'node:events';
import { invalidOption } from '../options/option-checks.js';
import { DATABASE_CHECKED, isReady } from '../redis/database-check.js';
import {
  checkConnection,
  databaseOf,
  isClosedForGood,
  keyPrefixOf,
  type LockConnection,
} from '../redis/lock-connection.js';

const MIN_MASTERS = 3;

/**
 * Presents the independent masters of a Redlock as one connection, which is ready while a majority is. It poses as an
 * ioredis Cluster. The client then does not ask it for a server id, and knows from its `-node` event that a master has
 * disconnected and commands may be resent.
 */
export class Masters extends EventEmitter implements LockConnection {
  readonly isCluster = true;
  readonly options: LockConnection['options'] & {
    readonly redisOptions: { readonly db: number | undefined };
  };
  readonly all: readonly LockConnection[];
  readonly majority: number;
  readonly #stops: (() => void)[] = [];

  /** @throws RedisLockError `invalid_option` */
  constructor(all: readonly LockConnection[]) {
    super();
    checkMasters(all);
    this.all = [...all];
    this.majority = Math.floor(all.length / 2) + 1;
    const [db, ...others] = new Set(all.map(databaseOf));
    this.options = {
      keyPrefix: all[0]?.options.keyPrefix,
      redisOptions: { db: others.length === 0 ? db : undefined },
    };
  }

  get status(): string {
    if (this.all.filter(isReady).length >= this.majority) return 'ready';
    return this.all.filter((master) => !isClosedForGood(master)).length < this.majority
      ? 'end'
      : 'connecting';
  }

  /** Listens to the state changes of the masters' connections, and opens those with `lazyConnect`. */
  start(): void {
    for (const master of this.all) this.#follow(master);
    void this.connect();
  }

  /** Removes the listeners from the masters' connections. */
  stop(): void {
    for (const stop of this.#stops.splice(0)) stop();
  }

  connect(): Promise<unknown> {
    const lazy = this.all.filter(({ status }) => status === 'wait');
    return Promise.allSettled(lazy.map((master) => master.connect()));
  }

  /** These methods always reject, because `MajorityScripts` sends commands to the individual masters. */
  readonly evalsha = refuse;
  readonly eval = refuse;
  readonly info = refuse;

  #follow(master: LockConnection): void {
    let wasReady = isReady(master);
    const onChange = (): void => {
      if (wasReady && !isReady(master)) this.emit('-node');
      wasReady = isReady(master);
      this.emit(this.status);
    };
    const onError = (error: Error): void => {
      if (this.listenerCount('error') === 0) return;
      const ready = `${this.all.filter(isReady).length} of ${this.all.length} masters are connected`;
      // Pass an error reply of Redis, such as WRONGPASS, on unchanged, because it is later classified by its first
      // word.
      this.emit('error', error.name === 'ReplyError' ? error : new Error(`Only ${ready}: ${error.message}`));
    };
    const listeners = {
      ready: onChange,
      [DATABASE_CHECKED]: onChange,
      close: onChange,
      end: onChange,
      error: onError,
    };
    for (const [event, listener] of Object.entries(listeners)) {
      master.on(event, listener);
      this.#stops.push(() => master.off(event, listener));
    }
  }
}

function refuse(): Promise<never> {
  return Promise.reject(new Error('A command must be sent to one of the masters'));
}

function checkMasters(all: readonly LockConnection[]): void {
  if (!Array.isArray(all) || all.length < MIN_MASTERS || all.some((one) => typeof one?.on !== 'function'))
    throw invalidOption(`masters must be an array of at least ${MIN_MASTERS} connections`);
  for (const master of all) checkConnection('each of masters', master);
  if (new Set(all.map(addressOf)).size < all.length)
    throw invalidOption('masters must be different servers, but two connections have the same address');
  if (new Set(all.map(keyPrefixOf)).size > 1) throw invalidOption('masters must all have the same keyPrefix');
}

/** The master's address, or the connection object if its options do not name one server. */
function addressOf(master: LockConnection): unknown {
  const { host, port, path, sentinels } = master.options as Readonly<Record<string, unknown>>;
  if (master.isCluster || sentinels || host === undefined) return master;
  return path || `${host}:${port}`;
}
