import { ownerDigest } from '../../../../contract/lock-id.js';
import type { ChangeHandlers } from '../../../../exporter/redis/change-listener.js';
import { dataSetReader } from '../../../../exporter/redis/data-set.js';
import { type ConnectedNode, type Deployment, singleServer } from '../../../../exporter/redis/deployment.js';
import { StepFailure } from '../../../../exporter/redis/errors.js';
import { serverInfoReader } from '../../../../exporter/redis/info.js';
import type { KeyReading } from '../../../../lua/exporter/sampling-scripts.js';
import type { FakeClock } from '../../../support/clocks.js';

export interface TrueHold {
  readonly token: string;
  readonly sinceMs: number;
  expiresMs: number;
  end?: { readonly how: 'released' | 'expired' | 'dropped'; readonly atMs: number };
}

/** One Redis with string locks and client tracking, and the true end of each hold. Every answer takes a millisecond. */
export class SimulatedServer {
  readonly holds: TrueHold[] = [];
  policy = 'noeviction';
  /** The exporter is notified of each evicted key. */
  namesEvictions = false;
  /** The one application is connected all the time, unless a test changes this. */
  clients: 'calm' | 'refused' | 'churn' = 'calm';
  readonly #clock: FakeClock;
  readonly #keys = new Map<string, TrueHold>();
  readonly #listeners = new Set<{ handlers: ChangeHandlers; channel?: string | undefined; lose(): void }>();
  #onReady: (() => void)[] = [];
  #run = { id: 1, startMs: -1_000_000, loaded: 0, replid2: '0', flushes: 0, evicted: 0 };
  #connection = 1;
  #downs = 0;
  #cuts = 0;
  #stalledUntilMs = 0;

  constructor(clock: FakeClock) {
    this.#clock = clock;
  }

  take(name: string, token: string, leaseMs: number): void {
    if (this.#downs > 0 || this.#live(name)) return;
    const hold = { token, sinceMs: this.#clock.monoMs(), expiresMs: this.#clock.monoMs() + leaseMs };
    this.holds.push(hold);
    this.#keys.set(name, hold);
    this.#publish([name]);
  }

  renew(name: string, token: string, leaseMs: number): void {
    const hold = this.#downs > 0 ? undefined : this.#live(name);
    if (hold?.token !== token) return;
    hold.expiresMs = this.#clock.monoMs() + leaseMs;
    this.#publish([name]);
  }

  release(name: string, token: string): void {
    if (this.#downs > 0 || this.#live(name)?.token !== token) return;
    this.#end(name, 'released');
    this.#publish([name]);
  }

  flush(database: 'own' | 'other'): void {
    if (database === 'own') this.#dropAll();
    this.#run.flushes += 1;
    this.#publish(null);
  }

  evict(): void {
    this.#run.evicted += 1;
    const [name] = this.#names();
    if (name === undefined) return;
    this.#end(name, 'dropped');
    for (const { handlers, channel } of this.#listeners)
      if (channel) this.#clock.setTimer(() => handlers.onEvent(name, 'evicted', channel), 1);
    this.#publish([name]);
  }

  /** Another run takes over after this time. A promoted replica has none of the locks. */
  replace(by: 'empty' | 'loaded' | 'replica', downMs: number): void {
    if (by !== 'loaded') this.#dropAll();
    this.#downs += 1;
    this.#clock.setTimer(() => {
      const origin =
        by === 'replica'
          ? { startMs: -1_000_000, replid2: 'abc' }
          : { startMs: this.#clock.monoMs(), replid2: '0' };
      this.#run = { id: this.#run.id + 1, loaded: Number(by !== 'empty'), flushes: 0, evicted: 0, ...origin };
      this.#downs -= 1;
    }, downMs);
    this.cut(downMs + 1);
  }

  /** The exporter hears nothing for this time, and then all at once. */
  stall(forMs: number): void {
    this.#stalledUntilMs = this.#clock.monoMs() + forMs;
  }

  /** Only the exporter loses its connections. */
  cut(forMs: number): void {
    this.#cuts += 1;
    for (const listener of this.#listeners) listener.lose();
    this.#clock.setTimer(() => {
      this.#cuts -= 1;
      if (this.#cuts > 0) return;
      this.#connection += 1;
      for (const callback of this.#onReady) callback();
    }, forMs);
  }

  connect(): Deployment {
    const redis = {
      connections: () => this.#connection,
      batch: (commands: readonly unknown[]) =>
        this.#answer(() => commands.map(() => Buffer.from(this.#info()))).catch(() =>
          commands.map(() => new Error('Connection is closed.')),
        ),
      onReady: (callback: () => void) => void this.#onReady.push(callback),
      close: () => {
        this.#onReady = [];
      },
      explain: (reason: string) => reason,
      ...{
        errorReason: () => undefined,
        untilReady: async () => {},
        keepOpen: () => () => {},
        reconnect() {},
      },
    };
    const facts = () => ({
      serverUs: this.#clock.wallMs() * 1000,
      serverId: `run${this.#run.id}`,
      costUs: 0,
    });
    const node = {
      ...{ name: 'only', db: 0, redis },
      readDataSet: dataSetReader(redis, 0),
      readServerInfo: serverInfoReader(redis),
      query: (keys: readonly Buffer[]) =>
        this.#answer(() => ({ ...facts(), readings: keys.map((key) => this.#read(String(key))) })),
      step: () =>
        this.#answer(() => {
          const keys = this.#names().map((name) => ({ name, reading: this.#read(name) }));
          return { ...facts(), cursor: '0', found: keys.length, keys };
        }),
      ask: (commands: readonly (readonly unknown[])[]) =>
        this.#answer(() => {
          const flags = [Buffer.alloc(0), Buffer.from(this.namesEvictions ? 'Ke' : '')];
          return {
            costUs: 0,
            replies: commands.map(([name, what]) => {
              if (name === 'CONFIG') return flags;
              return what === 'LIST' ? this.#clientList() : Buffer.from(this.#info());
            }),
          };
        }),
      listen: (handlers: ChangeHandlers) => this.#listen(handlers),
    };
    return singleServer(node as unknown as ConnectedNode);
  }

  #listen(handlers: ChangeHandlers) {
    const entry = {
      handlers,
      channel: undefined as string | undefined,
      lose: () => {
        this.#listeners.delete(entry);
        this.#clock.setTimer(() => handlers.onLost(listener as never), 1);
      },
    };
    const listener = {
      connect: () => this.#answer(() => `run${this.#run.id}`),
      awaitRedirected: () => this.#answer(() => this.#listeners.add(entry).size),
      subscribeToEvents: async ([channel]: readonly string[]) => {
        entry.channel = channel;
      },
      isAlive: () => this.#answer(() => this.#listeners.has(entry)).catch(() => false),
      isDeposed: async () => false,
      close: () => void this.#listeners.delete(entry),
    };
    return listener;
  }

  #answer<T>(reply: () => T): Promise<T> {
    if (this.#cuts > 0) return Promise.reject(new StepFailure('connection'));
    const value = reply();
    return new Promise((resolve) => this.#deliver(() => resolve(value)));
  }

  /** With churn, the application has a new connection every second. */
  #clientId(): number {
    return this.clients === 'churn' ? 1 + Math.floor(this.#clock.monoMs() / 1000) : 1;
  }

  #clientList(): Buffer | Error {
    if (this.clients === 'refused') return new Error('NOPERM no permissions');
    const age = this.clients === 'churn' ? 0 : 1_000_000;
    return Buffer.from(`id=${this.#clientId()} addr=10.0.0.1:1 name= age=${age} idle=0 flags=N cmd=get\n`);
  }

  #info(): string {
    const { id, startMs, loaded, replid2, flushes, evicted } = this.#run;
    const fields = {
      ...{ run_id: `run${id}`, master_replid: `repl${id}`, master_replid2: replid2, role: 'master' },
      uptime_in_seconds: Math.floor(this.#clock.monoMs() / 1000) - Math.floor(startMs / 1000),
      ...{ loading: 0, aof_enabled: 0, rdb_last_load_keys_loaded: loaded, rdb_last_load_keys_expired: 0 },
      ...{ evicted_keys: evicted, maxmemory: 1, maxmemory_policy: this.policy },
      ...{ connected_clients: 1, total_connections_received: this.#clientId() },
      ...{ cmdstat_flushdb: `calls=${flushes}`, db0: `keys=${this.#keys.size}` },
    };
    return Object.entries(fields)
      .map(([name, value]) => `${name}:${value}\r\n`)
      .join('');
  }

  #publish(names: readonly string[] | null): void {
    for (const { handlers } of this.#listeners) this.#deliver(() => handlers.onNames(names));
  }

  #deliver(message: () => void): void {
    this.#clock.setTimer(message, Math.max(1, this.#stalledUntilMs - this.#clock.monoMs()));
  }

  #names(): string[] {
    return [...this.#keys.keys()].filter((name) => this.#live(name));
  }

  #read(name: string): KeyReading {
    const hold = this.#live(name);
    if (hold === undefined) return { state: 'gone' };
    const leftMs = Number.isFinite(hold.expiresMs) ? Math.floor(hold.expiresMs - this.#clock.monoMs()) : null;
    return {
      state: 'there',
      type: 'string',
      leftMs,
      owner: ownerDigest(hold.token),
      reply: Buffer.from(hold.token),
    };
  }

  #live(name: string): TrueHold | undefined {
    if ((this.#keys.get(name)?.expiresMs ?? Infinity) < this.#clock.monoMs()) {
      this.#end(name, 'expired');
      this.#publish([name]);
    }
    return this.#keys.get(name);
  }

  #dropAll(): void {
    for (const name of this.#names()) this.#end(name, 'dropped');
  }

  #end(name: string, how: NonNullable<TrueHold['end']>['how']): void {
    const hold = this.#keys.get(name);
    if (hold) hold.end = { how, atMs: Math.min(hold.expiresMs, this.#clock.monoMs()) };
    this.#keys.delete(name);
  }
}
