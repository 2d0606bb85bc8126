// Each script runs in its own process, which nothing else keeps alive. Node fails one whose `await` never settles.
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../../support/free-port.js';
import { runNodeScript } from '../../../support/node-script.js';
import { startRedis } from '../../../support/redis-server.js';

/** Runs the script with `masters`, of which `redis` is the first, and returns its lines. */
async function run(script: string, connect = 'createLockConnection'): Promise<string[]> {
  const servers = await Promise.all([1, 2, 3].map(() => startRedis()));
  for (const server of servers) onTestFinished(() => server.stop());
  const start = `const { once } = await import('node:events');
    const { Redis: Redis5 } = await import('./test/peers/node_modules/ioredis5/built/index.js');
    const masters = [${servers.map(({ port }) => port)}].map((port) => ${connect}({ host: '127.0.0.1', port }));
    await Promise.all(masters.map((one) => once(one, 'ready')));
    const [redis] = masters;
    const patient = { commandTimeoutMs: 3000, onWarning() {} };
    const locks = new LockClient({ redis, ...patient });
    const LONG = { leaseMs: 600_000, waitMs: 600_000 };
    const report = (error) => console.log(error.name, error.reason ?? '');`;
  const imports = { 'client/index.ts': 'AcquireError, LockClient, Redlock, createLockConnection' };
  return runNodeScript(`${start}\n${script}`, imports).trim().split('\n');
}

test('waiting acquires of every lock type reject when the connection ends, however long their retry delay', async () => {
  const lines = await run(`const slow = { ...LONG, retryBaseMs: 60_000, retryCapMs: 60_000 };
    const redlock = new Redlock({ masters, ...patient });
    const calls = [
      () => locks.acquire('a', slow),
      () => locks.fair.acquire('b', slow),
      () => locks.write.acquire('c', slow),
      () => locks.reentrant.acquire('d', { ...slow, owner: String(Math.random()) }),
      () => locks.multi.acquire(['e', 'f'], slow),
      () => redlock.acquire('g', slow),
    ];
    for (const call of calls) await call();
    const waiting = [...calls, () => locks.read.acquire('c', slow)].map((call) => call().catch(report));
    await redis.ping();
    await Promise.all(masters.map((one) => one.quit()));
    await Promise.all(waiting);`);
  expect(lines).toEqual(Array(7).fill(expect.stringMatching(/Error connection$/)));
});

test('when the process is about to exit, work that only awaits its signal rejects with its result and without a loss, for every lock type', async () => {
  const script = `const redlock = new Redlock({ masters, ...patient });
    const types = [locks, locks.fair, locks.read, locks.write, locks.reentrant, locks.multi, redlock];
    let left = types.length;
    const lead = async (lease) => {
      if (--left === 0) for (const one of masters) one.quit();
      await once(lease.signal, 'abort');
      return lease.signal.reason.id + ' ' + lease.loss;
    };
    const keyOf = (type, at) => (type === locks.multi ? ['a', 'b'] : 'key' + at);
    const calls = types.map((type, at) => type.withLock(keyOf(type, at), { ...LONG, watchdog: true }, lead));
    for (const { reason } of await Promise.allSettled(calls)) console.log(reason.id, reason.result);`;
  expect(await run(script)).toEqual(Array(7).fill('client_closed client_closed undefined'));
});

test('work that keeps running after the connection has ended loses its lock when the lease runs out', async () => {
  const script = `await locks.withLock('a', { ...LONG, leaseMs: 2000, watchdog: true }, ({ signal }) => {
      const work = setInterval(() => {}, 1000);
      for (const one of masters) one.disconnect();
      return once(signal, 'abort').then(() => clearInterval(work));
    }).catch(report);`;
  expect(await run(script)).toEqual(['LeaseLostError renewal_failed']);
});

test('idle work that ignores its aborted signal does not keep the process alive', async () => {
  const script = `void locks.withLock('a', LONG, ({ signal }) => {
      signal.addEventListener('abort', () => console.log('aborted'));
      for (const one of masters) one.disconnect();
      return new Promise(() => {});
    });`;
  expect(await run(script)).toEqual(['aborted']);
});

test('a leader election loop that checks a flag ends in both leader and standby when the connection quits', async () => {
  const loop = `while (!isStopping) {
    await locks.withLock('lock:leader:main', { leaseMs: 15_000, watchdog: true, maxHoldMs: 1e10 }, lead).catch((error) => {
      if (!(error instanceof AcquireError)) console.log(error.id);
    });
    await sleep(1000);
  }`;
  const script = `const { setTimeout: sleep } = await import('node:timers/promises');
    let isStopping = false;
    const lead = ({ signal }) => {
      isStopping = true;
      for (const one of masters) one.quit();
      return once(signal, 'abort').then(() => console.log('resigned'));
    };
    await Promise.all([1, 2].map(async () => { ${loop} }));
    console.log('ended');`;
  expect(await run(script)).toEqual(['resigned', 'client_closed', 'ended']);
});

test('calls settle when ioredis 5 is disconnected while reconnecting, although it emits no end event', async () => {
  const script = `const lease = await locks.acquire('a', LONG);
    redis.stream.destroy();
    await once(redis, 'reconnecting');
    for (const one of masters) one.disconnect();
    await locks.acquire('b', LONG).catch((error) => console.log(error.reason));
    for (const call of ['check', 'renew', 'release']) console.log((await lease[call]()).reason);`;
  expect(await run(script, 'new Redis5')).toEqual(Array(4).fill('connection'));
});

test('a waiting acquire keeps the process alive, but a held lease does not', async () => {
  const script = `await redis.set('a', 'another', 'PX', 500);
    for (const one of masters) one.stream.unref();
    console.log((await locks.acquire('a', { ...LONG, watchdog: true })).key);`;
  expect(await run(script)).toEqual(['a']);
});

test('quit() resolves on standalone, Cluster and Sentinel connections that are lazy, connecting or failing', async () => {
  const script = `const nowhere = { host: '127.0.0.1', port: ${await freePort()} };
    const there = { ...nowhere, port: redis.options.port };
    for (const one of masters) one.disconnect();
    for (const address of [there, nowhere, { cluster: [nowhere] }, { sentinels: [nowhere] }]) {
      const connect = (more) => createLockConnection({ ...address, ...more, onError() {} });
      console.log(await connect().quit(), await connect({ lazyConnect: true }).quit());
      const older = connect();
      await once(older, 'connect').catch(() => {});
      console.log(await older.quit());
    }`;
  expect(await run(script)).toEqual(Array(4).fill(['OK OK', 'OK']).flat());
});
