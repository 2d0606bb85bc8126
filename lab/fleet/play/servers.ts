import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { ChildHandle } from '../../../test/support/processes.js';
import { requireBinary } from '../../../test/support/require-binary.js';
import { makeTempDir } from '../../../test/support/temp-dir.js';
import { waitFor } from '../../../test/support/wait-for.js';
import type { Variant } from '../day.js';
import type { Network, Pod } from './network.js';

export const REDIS_PORT = 7000;
const SENTINEL_PORT = 27_000;
const SENTINEL_HOSTS = ['10.77.0.21', '10.77.0.22', '10.77.0.23'] as const;
export const SENTINELS = SENTINEL_HOSTS.map((host) => `${host}:${SENTINEL_PORT}`).join();

/** A master, its replica and three Sentinels. */
export class Servers {
  readonly failoversMs: number[] = [];
  onNewMaster = () => {};
  readonly #processes = new Map<Pod, ChildHandle>();
  readonly #sentinel = new Redis(SENTINEL_PORT, SENTINEL_HOSTS[0], { lazyConnect: true });

  private constructor(
    public master: Pod,
    private replica: Pod,
    private readonly cache: Variant['cache'],
  ) {}

  static async start(network: Network, cache: Variant['cache']): Promise<Servers> {
    const servers = new Servers(
      await network.addPod('10.77.0.11'),
      await network.addPod('10.77.0.12'),
      cache,
    );
    await servers.#startRedis(servers.master);
    await servers.#startRedis(servers.replica);
    await Promise.all(
      SENTINEL_HOSTS.map(async (host) => startSentinel(await network.addPod(host), servers.master)),
    );
    servers.#sentinel.on('error', () => {});
    setInterval(() => servers.#followMaster(), 200);
    // The health probe of the master's pod.
    setInterval(
      () => servers.master.spawn([requireBinary('redis-cli'), '-p', `${REDIS_PORT}`, 'ping']),
      5000,
    );
    return servers;
  }

  get masterAddress(): string {
    return `${this.master.host}:${REDIS_PORT}`;
  }

  async version(): Promise<string> {
    const info = await this.#sentinel.info('server');
    return (/valkey_version:(\S+)/.exec(info) ?? /redis_version:(\S+)/.exec(info))?.[1] ?? 'unknown';
  }

  /** Resolves when the replica is promoted. The old master grants locks until Sentinel demotes it. */
  async failOver(): Promise<void> {
    const old = this.master;
    await this.#sentinel.call('SENTINEL', 'FAILOVER', 'fleet');
    this.failoversMs.push(Date.now());
    await waitFor(() => this.master !== old, { what: 'a new master' });
  }

  /** Kills the master after writes that its replica does not get, and restarts it as a replica. */
  async crashMaster(lastWrites: () => Promise<void>): Promise<void> {
    const old = this.master;
    const route = `blackhole ${this.replica.host}/32`;
    await old.configure(`route add ${route}`);
    await lastWrites();
    await this.#processes.get(old)?.kill();
    this.failoversMs.push(Date.now());
    await sleep(30_000);
    await waitFor(() => this.master !== old, { what: 'a new master' });
    await old.configure(`route del ${route}`);
    await this.#startRedis(old);
  }

  async #followMaster(): Promise<void> {
    const [host] = (await this.#sentinel.call('SENTINEL', 'get-master-addr-by-name', 'fleet')) as string[];
    if (host !== this.replica.host) return;
    [this.master, this.replica] = [this.replica, this.master];
    this.onNewMaster();
  }

  async #startRedis(pod: Pod): Promise<void> {
    const isMaster = pod === this.master;
    const command = serverCommand([
      `port ${REDIS_PORT}`,
      'save ""',
      'timeout 120',
      'repl-diskless-sync-delay 0',
      ...(this.cache === 'full' ? ['maxmemory 512mb', 'maxmemory-policy allkeys-lru'] : ['maxmemory 1gb']),
      ...(isMaster ? [] : [`replicaof ${this.master.host} ${REDIS_PORT}`]),
    ]);
    const ready = isMaster ? /Ready to accept connections/ : /sync: Finished with success/;
    this.#processes.set(pod, await pod.start('redis', command, { ready }));
  }
}

async function startSentinel(pod: Pod, master: Pod): Promise<void> {
  const command = serverCommand([
    `port ${SENTINEL_PORT}`,
    `sentinel monitor fleet ${master.host} ${REDIS_PORT} 2`,
    'sentinel down-after-milliseconds fleet 5000',
    'sentinel failover-timeout fleet 20000',
  ]);
  await pod.start('sentinel', [...command, '--sentinel'], { ready: /\+sentinel / });
}

function serverCommand(config: readonly string[]): string[] {
  const dir = makeTempDir('redis').path;
  const file = join(dir, 'redis.conf');
  writeFileSync(file, [`dir ${JSON.stringify(dir)}`, 'protected-mode no', ...config, ''].join('\n'));
  return [requireBinary('redis-server'), file];
}
