import type { Clock } from '../../../../contract/clock.js';
import type { Client } from '../../../simulation/redis/client.js';
import type { Change, Entry } from '../../../simulation/redis/keyspace.js';
import { Network } from '../../../simulation/redis/network.js';
import { ModelRedis } from '../../../simulation/redis/server.js';

interface TrueHold {
  readonly sinceMs: number;
  end?: { readonly how: 'released' | 'expired' | 'dropped'; readonly atMs: number };
}

const APPLICATION_HOST = '10.0.0.1';
const ENDS = { deleted: 'released', expired: 'expired', evicted: 'dropped', flushed: 'dropped' } as const;

/** The model of Redis, with one application whose every step a test stages by hand, and the true end of each hold. */
export class StagedRedis {
  readonly holds: TrueHold[] = [];
  readonly network: Network;
  readonly #server: ModelRedis;
  readonly #open = new Map<string, TrueHold>();
  #application: Client;
  #churns = false;
  #downs = 0;

  constructor(clock: Clock) {
    this.#server = new ModelRedis(clock);
    this.#server.config.maxmemory = 2 ** 30;
    this.#server.keys.observe((name, change, entry) => this.#record(name, change, entry));
    this.#application = this.#server.connect(APPLICATION_HOST);
    this.network = new Network(this.#server);
    this.#stayActive();
  }

  set policy(policy: string) {
    this.#server.config.policy = policy;
  }

  /** Whether the exporter is notified of each evicted key. */
  set namesEvictions(isOn: boolean) {
    this.#server.config.notifications = isOn ? 'Ke' : '';
  }

  /** With `churn`, the application has a new connection every second. */
  set clients(clients: 'calm' | 'refused' | 'churn') {
    if (clients === 'refused') this.#server.refused.add('client|list');
    this.#churns = clients === 'churn';
  }

  /** @param leaseMs Infinity for a key without expiry */
  take(name: string, token: string, leaseMs: number): void {
    this.#send('SET', name, token, 'NX', ...(Number.isFinite(leaseMs) ? ['PX', String(leaseMs)] : []));
  }

  renew(name: string, token: string, leaseMs: number): void {
    if (this.#send('GET', name) === token) this.#send('PEXPIRE', name, String(leaseMs));
  }

  release(name: string, token: string): void {
    if (this.#send('GET', name) === token) this.#send('DEL', name);
  }

  flush(database: 'own' | 'other'): void {
    const { keys, run } = this.#server;
    if (database === 'own') keys.flush();
    run.calls.set('flushdb', (run.calls.get('flushdb') ?? 0) + 1);
    this.#server.flushed();
  }

  /** Evicts a lock, or else a key of another database. */
  evict(): void {
    if (!this.#server.keys.evict()) this.#server.run.evictedKeys += 1;
  }

  /** Another run takes over after this time. A promoted replica has none of the locks. */
  replace(by: 'empty' | 'loaded' | 'replica', downMs: number): void {
    if (by !== 'loaded') this.#server.keys.flush();
    this.#downs += 1;
    this.#server.clock.setTimer(() => {
      this.#server.restart(by);
      this.#application = this.#server.connect(APPLICATION_HOST);
      this.#downs -= 1;
    }, downMs);
    this.cut(downMs + 1);
  }

  stall(forMs: number): void {
    this.network.stall(forMs);
  }

  cut(forMs: number): void {
    this.network.cut(forMs);
  }

  #send(...words: string[]): unknown {
    return this.#downs > 0 ? undefined : this.#server.execute(this.#application, words);
  }

  #stayActive(): void {
    if (this.#churns) {
      this.#server.disconnect(this.#application);
      this.#application = this.#server.connect(APPLICATION_HOST);
    }
    this.#send('PING');
    this.#server.clock.setTimer(() => this.#stayActive(), 1000);
  }

  #record(name: string, change: Change, { expiresMs }: Entry): void {
    const { clock } = this.#server;
    if (change === 'written' || change === 'renewed') return;
    if (change === 'created') {
      const hold = { sinceMs: clock.monoMs() };
      this.holds.push(hold);
      this.#open.set(name, hold);
      return;
    }
    const hold = this.#open.get(name);
    if (hold)
      hold.end = { how: ENDS[change], atMs: clock.monoMs() + Math.min(0, expiresMs - clock.wallMs()) };
  }
}
