import type { Redis } from 'ioredis';
import * as today from '../../../client/index.js';
import { type Clock, systemClock } from '../../../contract/clock.js';
import { type Held, type LockType, lockOf } from '../../support/lock-types.js';
import { startTcpProxy, type TcpProxy } from '../../support/tcp-proxy.js';
import { waitFor } from '../../support/wait-for.js';
import type { Site, Version } from './site.js';

/** Stands for a process that takes locks of one type: a client with its own timers, behind a proxy for each server. */
export class Actor {
  readonly #connections: readonly Redis[];
  readonly #client: today.LockClient | today.Redlock;
  /** Timers that fell due during the pause; undefined while the actor runs. */
  #overdue: Set<() => void> | undefined;
  #closedConnections = 0;

  private constructor(
    readonly type: LockType,
    readonly version: Version,
    readonly proxies: readonly TcpProxy[],
    { createLockConnection, LockClient, Redlock }: typeof today,
    commandTimeoutMs: number,
    db: number,
  ) {
    const masters = proxies.map(({ host, port }) =>
      createLockConnection({ host, port, db, commandTimeoutMs, onError() {} }),
    );
    for (const redis of masters) redis.on('close', () => this.#closedConnections++);
    const options = { clock: this.#pausableClock(), commandTimeoutMs, onWarning() {} };
    this.#connections = masters;
    this.#client =
      type === 'redlock'
        ? new Redlock({ masters, ...options })
        : new LockClient({ redis: masters[0] as Redis, ...options });
  }

  static async start(site: Site, type: LockType, version: Version, commandTimeoutMs: number): Promise<Actor> {
    const servers = type === 'redlock' ? site.servers : site.servers.slice(0, 1);
    const proxies = await Promise.all(servers.map(({ port }) => startTcpProxy({ target: { port } })));
    const actor = new Actor(
      type,
      version,
      proxies,
      version === 'released' ? site.released : today,
      commandTimeoutMs,
      site.db,
    );
    await actor.recover();
    return actor;
  }

  get name(): string {
    return `${this.version} ${this.type}`;
  }

  /** Runs `work` under the lock. Resolves with the client's error, if any. */
  async withLock(
    key: string,
    options: today.ReentrantOptions,
    work: (held: Held) => unknown,
  ): Promise<Error | undefined> {
    const { locks, keys } = lockOf(this.#client, this.type, key);
    try {
      await locks.withLock(keys, options, work);
      return undefined;
    } catch (error) {
      // By id, because the released client has its own classes.
      if (/^(acquire_|lease_lost)/.test((error as today.RedisLockError).id)) return error as Error;
      throw error;
    }
  }

  /** As in a stopped process, time passes, but no timer of the client fires and no answer arrives. */
  pause(): void {
    this.#overdue ??= new Set();
    for (const proxy of this.proxies) proxy.holdReplies();
  }

  /** Cuts the connections and keeps new ones from getting ready. Resolves when the client has noticed. */
  async cut(proxies = this.proxies): Promise<void> {
    const closed = this.#closedConnections + proxies.length;
    for (const proxy of proxies) {
      // A proxy that stopped listening could lose its port to another test.
      proxy.holdRequests();
      proxy.cutAll();
    }
    await waitFor(() => this.#closedConnections >= closed, { what: 'the cut connections to close' });
  }

  /** Ends every disturbance, and waits for the connections. */
  async recover(): Promise<void> {
    const overdue = this.#overdue ?? [];
    for (const fire of overdue) fire();
    this.#overdue = undefined;
    for (const proxy of this.proxies) {
      proxy.releaseRequests();
      proxy.releaseReplies();
    }
    await waitFor(() => this.#connections.every(({ status }) => status === 'ready'), {
      what: 'the connections',
    });
  }

  async stop(): Promise<void> {
    await this.recover();
    await this.#client.close({ workMs: 0 });
    for (const redis of this.#connections) redis.disconnect();
    await Promise.all(this.proxies.map((proxy) => proxy.stop()));
  }

  #pausableClock(): Clock {
    const clock = systemClock();
    const setTimer: Clock['setTimer'] = (callback, delayMs) => {
      const fire = () => callback();
      const timer = clock.setTimer(() => (this.#overdue ? this.#overdue.add(fire) : fire()), delayMs);
      const cancel = () => {
        timer.cancel();
        this.#overdue?.delete(fire);
      };
      return { cancel };
    };
    return { ...clock, setTimer };
  }
}
