import { expect, onTestFinished, test } from 'vitest';
import { TestExporter } from '../../../quick/client/emitter/test-exporter.js';
import { nodeScriptArgs } from '../../../support/node-script.js';
import { spawnChild } from '../../../support/processes.js';
import { startRedis } from '../../../support/redis-server.js';

test.each([
  ['a plain lock', "await locks.withLock('a', wait, () => {})", 1],
  ['a multi lock', "await locks.multi.withLock(['0', 'a'], wait, () => {})", 1],
  ['a Redlock', "await new Redlock({ masters, emitter }).acquire('a', wait)", 1],
  [
    'a signal’s time limit',
    "await locks.fair.acquire('a', { ...wait, waitMs: 1e6, signal: AbortSignal.timeout(50) })",
    1,
  ],
  [
    'a third try beside a held lock',
    "await locks.acquire('b', wait).catch(() => {}); const take = () => locks.acquire('a', wait); await take().catch(take).catch(take)",
    3,
  ],
])(
  'the exporter gets the failed call of %s, although its error ends the process',
  async (_, call, failures) => {
    const [exporter, ...servers] = await Promise.all([
      new TestExporter().start(),
      startRedis(),
      startRedis(),
      startRedis(),
    ]);
    for (const one of [exporter, ...servers]) onTestFinished(async () => void (await one.stop()));
    await Promise.all(servers.map((server) => server.client().set('a', 'taken')));
    const script = `const masters = ${JSON.stringify(servers.map(({ url }) => url))}.map((url) => createLockConnection(url));
    await Promise.all(masters.map((one) => new Promise((resolve) => one.once('ready', resolve))));
    const emitter = createHttpEmitter({ app: 'shop', url: '${exporter.url}' });
    const locks = new LockClient({ redis: masters[0], emitter });
    const wait = { leaseMs: 60_000, waitMs: 1000 };
    await locks.withLock('warm', {}, () => locks.flush()).catch(() => {});
    ${call}`;
    const imports = { 'client/index.ts': 'LockClient, Redlock, createHttpEmitter, createLockConnection' };
    const child = await spawnChild(process.execPath, { args: nodeScriptArgs(script, imports) });
    expect(await child.exited).toMatchObject({ code: 1 });
    const failed = () =>
      exporter.accepted.filter((event) => event.kind === 'acquire' && event.outcome !== 'acquired');
    await expect.poll(failed).toHaveLength(failures);
  },
);
