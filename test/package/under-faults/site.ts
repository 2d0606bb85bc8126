import { onTestFinished } from 'vitest';
import { seededRandom } from '../../support/clocks.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';

export type Site = Awaited<ReturnType<typeof startSite>>;

/** A Redis behind a proxy, for the programs in the folder `cwd`. Their events reach no exporter. */
export async function startSite(cwd: string, seed: number) {
  const redis = await startRedis();
  const proxy = await startTcpProxy({ target: redis });
  onTestFinished(() => proxy.stop().then(() => redis.stop()));
  const admin = redis.client();
  const random = seededRandom(seed);
  const cut = () => {
    proxy.refuse();
    proxy.cutAll();
  };
  return {
    cwd,
    redis,
    proxy,
    admin,
    random,
    cut,
    shuffled: <T>(items: readonly T[]) =>
      items
        .map((item) => ({ item, rank: random() }))
        .sort((a, b) => a.rank - b.rank)
        .map(({ item }) => item),
    async start(args: string[], variables = {}) {
      const env = {
        REDIS_URL: `redis://127.0.0.1:${proxy.port}`,
        EXPORTER_URL: `unix:${cwd}/none.sock`,
        ...variables,
      };
      const child = await spawnChild(process.execPath, { args, cwd, env });
      onTestFinished(async () => void (await child.kill()));
      return child;
    },
    /** Saves waiting for the lease of a paused or killed holder. */
    async endLeases() {
      for (const key of await admin.keys('lock:*')) await admin.pexpire(key, 0);
    },
    /** Redis loses everything but the hashes that stand in for the web service's database. */
    async restart() {
      cut();
      await admin.call('CLIENT', 'KILL', 'TYPE', 'normal');
      for (const key of await admin.keys('*')) if (!key.startsWith('example:')) await admin.del(key);
      await admin.save();
      await redis.restart();
      await proxy.accept();
    },
  };
}
