// What the exporter shows when its connection to a real Redis is interrupted.

import { describe, expect, it, type TestContext } from 'vitest';
import { LockClient } from '../../../client/index.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { startRedis } from '../../support/redis-server.js';
import { startTcpProxy } from '../../support/tcp-proxy.js';
import { waitFor } from '../../support/wait-for.js';

/** The exporter reaches Redis through a proxy, and the client directly. */
async function startSite({ onTestFinished }: TestContext, mode: string) {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const proxy = await startTcpProxy({ target: { port: server.port }, framing: 'raw' });
  onTestFinished(() => proxy.stop());
  const url = `redis://127.0.0.1:${proxy.port}`;
  const exporter = await startExporterProcess(['--redis-url', url, '--sample-mode', mode]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const redis = server.client().on('error', () => {});
  const emitter = endingEmitter({ app: 'shop', url: exporter.localUrl, onWarning() {} });
  const locks = new LockClient({ redis, emitter, onWarning() {} });
  onTestFinished(async () => void (await locks.close({ workMs: 1 })));
  const ask = async (path: string) => JSON.parse((await httpGet(`${exporter.localUrl}/api/v1/${path}`)).body);
  const untilAnswer = (answer: string) =>
    waitFor(async () => (await ask('verdict')).answer === answer, { what: answer });
  await locks.withLock('lock:stock:1', {}, async () => {});
  await untilAnswer('safe');
  return { server, redis, locks, ask, untilAnswer };
}

describe.concurrent('an interruption', () => {
  it.for(['watch', 'held'])(
    'behind a proxy that only hangs up makes the status not known in mode %s',
    async (mode, context) => {
      const { server, ask, untilAnswer } = await startSite(context, mode);
      await server.restart();
      await untilAnswer('unknown');
      expect((await ask('verdict')).reasons).toMatchObject([{ code: 'not_read' }]);
    },
  );

  it('by a demotion is called a failover, although the address still leads to the old master', async (context) => {
    const { redis, locks, ask } = await startSite(context, 'watch');
    const next = await startRedis({ args: ['--repl-diskless-sync-delay', '0'] });
    context.onTestFinished(() => next.stop());
    const lease = await locks.acquire('lock:stock:2', { leaseMs: 120_000, watchdog: false });
    await redis.replicaof(next.host, next.port);
    await waitFor(async () => (await redis.exists('lock:stock:2')) === 0, { what: 'the sync' });
    await lease.release().catch(() => {});
    const causes = async () => (await ask('findings')).findings.map(({ cause }: { cause: string }) => cause);
    await waitFor(async () => (await causes()).includes('failover'), { what: 'the cause' });
    expect(await causes()).toEqual(['failover']);
  });
});
