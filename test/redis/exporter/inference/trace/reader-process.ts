import { onTestFinished } from 'vitest';
import { spawnChild } from '../../../../support/processes.js';
import type { RedisServer } from '../../../../support/redis-server.js';
import { PATIENCE_MS } from '../../../../support/wait-for.js';

/** Runs the built monitor in a process of its own, which prints why the monitor has ended. */
export async function startReader(server: RedisServer, { needsServerLimit = true, password = '' } = {}) {
  const from = (path: string) => JSON.stringify(new URL(`../../../../../dist/${path}.js`, import.meta.url));
  const script = `import { systemClock } from ${from('contract/clock')};
    import { SampleRedis } from ${from('exporter/redis/connection')};
    import { serverInfoReader } from ${from('exporter/redis/info')};
    import { InfoReader } from ${from('exporter/redis/info-reader')};
    import { LeaseProbe } from ${from('exporter/inference/trace/lease-probe')};
    import { openMonitor } from ${from('exporter/inference/trace/monitor')};
    const [clock, none] = [systemClock(), () => {}];
    const address = { kind: 'tcp', host: '127.0.0.1', port: ${server.port} };
    const login = { db: 0, readPassword: () => '${password}' || undefined, readTls: none, commandTimeoutMs: ${PATIENCE_MS} };
    const redis = new SampleRedis({ address, ...login, clock, random: Math.random });
    await redis.untilReady(${PATIENCE_MS});
    const node = { redis, info: new InfoReader(redis, clock), readServerInfo: serverInfoReader(redis) };
    const guards = { budgetBytesPerS: Infinity, leaseProbe: new LeaseProbe(), needsServerLimit: ${needsServerLimit} };
    const monitor = await openMonitor({ node, clock, ...guards, onCommand: none, onProgress: none });
    console.log(monitor.message ?? 'open');
    console.log((await monitor.ended).reason);
    redis.close();`;
  const reader = await spawnChild(process.execPath, { args: ['--input-type=module', '-e', script] });
  onTestFinished(async () => void (await reader.kill('SIGKILL')));
  await reader.stdout.next(/^open$/, { what: 'the monitor to open' });
  return reader;
}
