// Runs again with other versions of Redis.
import { Cluster, Redis } from 'ioredis';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import {
  createLockConnection,
  type LockClient,
  type LockWarning,
  noEmitter,
  Redlock,
} from '../../../client/index.js';
import { END_DELAY_MS, MAX_NOTES, NOTES_KEY } from '../../../contract/loss-notes.js';
import { noteSchema } from '../../../contract/wire/note.js';
import { keySlot } from '../../../lua/key-slot.js';
import { BUDGET_MS, LOSSES_AT_ONCE, REFILL_MS } from '../../../lua/note-script.js';
import { FakeClock } from '../../support/clocks.js';
import { runNodeScript } from '../../support/node-script.js';
import { startCluster } from '../../support/redis-cluster.js';
import { startRedis } from '../../support/redis-server.js';
import { closeClients, realClient } from './real-client.js';

afterEach(closeClients);

const emitter = { ...noEmitter(), sender: { app: 'shop', instance: 'pod-1' } };
const CLIENT = { emitter, commandTimeoutMs: 10_000 };
const LONG = { leaseMs: 60_000, waitMs: 60_000 };

let nextId = 0;

async function setUp() {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  return { server, admin: server.client() };
}

async function entriesIn(admin: Pick<Redis, 'xrange'>) {
  const entries = await admin.xrange(NOTES_KEY, '-', '+');
  return entries.map(([, [, text]]) => noteSchema.parse(JSON.parse(String(text))));
}

const notesIn = async (admin: Pick<Redis, 'xrange'>) =>
  (await entriesIn(admin)).filter(({ delayMs }) => delayMs !== END_DELAY_MS);
const addedIn = async (admin: Redis) =>
  (await entriesIn(admin)).filter(({ delayMs }) => delayMs === END_DELAY_MS);
const isAnswer = ({ work }: { work?: object | undefined }) => work !== undefined && 'hadOtherHolder' in work;
const endsIn = async (admin: Redis) => (await addedIn(admin)).filter((entry) => !isAnswer(entry));

async function lose(client: Pick<LockClient, 'acquire'>, admin: Redis, key: string) {
  const lease = await client.acquire(key, LONG);
  await admin.del(key);
  await lease.release();
}

/** Runs a process that exits in the listener of its signal. */
function exitOnLoss(connection: string, key: string) {
  const script = `const locks = new LockClient({ redis: ${connection}, onWarning() {},
      emitter: createHttpEmitter({ app: 'shop', url: 'unix:/nowhere/events.sock', onWarning() {} }) });
    await locks.withLock('${key}', { leaseMs: 3000, waitMs: 60000 }, ({ signal }) =>
      new Promise(() => signal.addEventListener('abort', () => process.exit(0))));`;
  runNodeScript(script, { 'client/index.ts': 'LockClient, createHttpEmitter, createLockConnection' });
}

test('a lost lock writes one expiring loss note without the token to Redis, and a normal release writes none', async () => {
  const { server, admin } = await setUp();
  const { client } = realClient(server, CLIENT);
  await client.withLock('lock:stock:1', LONG, () => {});
  expect(await admin.exists(NOTES_KEY)).toBe(0);
  const lease = await client.acquire('invoice:7', LONG);
  const token = String(await admin.getdel('invoice:7'));
  await lease.check();
  await lease.release();
  expect(await notesIn(admin)).toMatchObject([
    { ...emitter.sender, keyBase64: btoa('invoice:7'), isResourceGuessed: true, event: { by: 'check' } },
  ]);
  expect(JSON.stringify(await admin.xrange(NOTES_KEY, '-', '+'))).not.toContain(token);
  expect(await admin.pttl(NOTES_KEY)).toBeGreaterThan(0);
});

test.each([{ lossNotes: false }, { emitter: noEmitter() }])(
  'a client with lossNotes: false or a no-op emitter writes no loss note to Redis for a lost lock (options: %j)',
  async (options) => {
    const { server, admin } = await setUp();
    const { client } = realClient(server, { ...CLIENT, ...options });
    await lose(client, admin, 'lock:stock:1');
    await client.close();
    expect(await admin.exists(NOTES_KEY)).toBe(0);
  },
);

test.each(['ioredis', './test/peers/node_modules/ioredis5/built/index.js'])(
  'a loss note is written despite an immediate process.exit(), with keyPrefix and auto-pipelining in %s',
  async (module) => {
    const { server, admin } = await setUp();
    const options = `{ port: ${server.port}, host: '127.0.0.1', keyPrefix: 'app:', enableAutoPipelining: true }`;
    exitOnLoss(`new (await import('${module}')).Redis(${options})`, 'lock:stock:1');
    await expect.poll(() => notesIn(admin)).toMatchObject([{ keyBase64: btoa('app:lock:stock:1') }]);
  },
);

test('a loss note is written despite an immediate process.exit(), on a Cluster master that has none of the locks', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const masterOf = (key: string) => Math.floor((3 * keySlot(Buffer.from(key))) / 16_384);
  const key = [1, 2, 3, 4]
    .map((id) => `lock:stock:${id}`)
    .find((one) => masterOf(one) !== masterOf(NOTES_KEY));
  exitOnLoss(
    `createLockConnection({ cluster: [{ host: '127.0.0.1', port: ${cluster.masters[0]?.port} }] })`,
    String(key),
  );
  const admin = cluster.client();
  await expect.poll(() => notesIn(admin)).toMatchObject([{ keyBase64: btoa(String(key)) }]);
});

test('a lost Redlock writes its loss note to every master', async () => {
  const sites = await Promise.all([setUp(), setUp(), setUp()]);
  const masters = sites.map(({ server }) => createLockConnection({ host: '127.0.0.1', port: server.port }));
  const redlock = new Redlock({ masters, ...CLIENT, onWarning: () => {} });
  await (await redlock.acquire('lock:stock:1', LONG)).renew(1);
  for (const { admin } of sites) await expect.poll(() => notesIn(admin)).toHaveLength(1);
  await redlock.close();
  for (const master of masters) master.disconnect();
});

test('without ACL permission for streams, locking works, loss notes are dropped and one warning is emitted', async () => {
  const { server, admin } = await setUp();
  await admin.acl('SETUSER', 'app', 'on', '>secret', '~*', '+@all', '-@stream');
  const redis = new Redis({ host: '127.0.0.1', port: server.port, username: 'app', password: 'secret' });
  const warnings: LockWarning[] = [];
  const { client } = realClient({ redis }, { ...CLIENT, onWarning: (warning) => warnings.push(warning) });
  warnings.length = 0;
  for (const id of [1, 2, 3]) await lose(client, admin, `lock:stock:${id}`);
  await expect.poll(() => client.stats.notesDropped).toBe(3);
  expect(warnings).toEqual([{ code: 'loss_note_refused', message: expect.stringContaining('+xadd') }]);
  redis.disconnect();
});

test('loss notes are retried after Redis refuses writes, and record their delay', async () => {
  const { server, admin } = await setUp();
  const clock = new FakeClock();
  const { client, redis } = realClient(server, { ...CLIENT, clock });
  for (const id of [1, 2]) await client.acquire(`lock:stock:${id}`, { leaseMs: 100 });
  await admin.config('SET', 'min-replicas-to-write', 1);
  await clock.advance(100);
  await redis.info('server');
  await admin.config('SET', 'min-replicas-to-write', 0);
  expect(await notesIn(admin)).toEqual([]);
  await clock.advance(100);
  await expect.poll(() => notesIn(admin)).toMatchObject([{ delayMs: 100 }, { delayMs: 100 }]);
});

/** Loses many locks at once. The work of each ends before Redis has confirmed its note. */
async function storm(server: Parameters<typeof realClient>[0], resource: string, count: number) {
  const clock = new FakeClock();
  const { client } = realClient(server, { ...CLIENT, clock });
  const take = () => client.acquire(`lock:${resource}:${nextId++}`, LONG);
  const leases = await Promise.all(Array.from({ length: count }, take));
  clock.stall(LONG.leaseMs);
  await Promise.all(leases.map((lease) => (lease.isValid() ? undefined : lease.release())));
  await client.close();
  return client.stats.notesDropped ?? 0;
}

test('all clients share the budget of a resource, and exactly the noted losses get their ends', async () => {
  const { server, admin } = await setUp();
  const startMs = Date.now();
  await storm(server, 'rare', 1);
  let dropped = 0;
  for (const count of [300, 300, 700]) dropped += await storm(server, 'storm', count);
  await storm(server, 'late', 1);
  const notes = await notesIn(admin);
  expect([notes[0]?.event.resource, notes.at(-1)?.event.resource]).toEqual(['rare', 'late']);
  expect(notes.length + dropped).toBe(1302);
  expect(notes.length - 2).toBeGreaterThanOrEqual(LOSSES_AT_ONCE);
  expect(notes.length - 2).toBeLessThanOrEqual(LOSSES_AT_ONCE + (Date.now() - startMs) / REFILL_MS);
  const ended = new Set((await endsIn(admin)).map(({ event }) => event.owner));
  expect(notes.filter(({ event }) => !ended.has(event.owner))).toEqual([]);
  const livesMs = await Promise.all((await admin.keys('*budget*')).map((key) => admin.pttl(key)));
  expect(livesMs).not.toContain(-1);
  expect(Math.max(...livesMs)).toBeLessThanOrEqual(BUDGET_MS);
});

test('a note that timed out is charged once, although its retry is written too', async () => {
  const { server, admin } = await setUp();
  const clock = new FakeClock();
  const redis = server.client();
  const evaluate = redis.eval.bind(redis) as (...words: unknown[]) => Promise<unknown>;
  const { client } = realClient({ redis }, { ...CLIENT, clock });
  const lease = await client.acquire('lock:stock:1', LONG);
  const timeOut = (...words: unknown[]) =>
    evaluate(...words).then(() => Promise.reject(new Error('Command timed out')));
  vi.spyOn(redis, 'eval').mockImplementationOnce(timeOut as typeof redis.eval);
  clock.stall(LONG.leaseMs);
  lease.isValid();
  await expect.poll(() => clock.advance(100).then(() => notesIn(admin))).toHaveLength(2);
  for (const key of await admin.keys('*budget*'))
    expect(await admin.pttl(key)).toBeLessThanOrEqual(REFILL_MS);
});

const RIGHTS = '-@all +evalsha +eval +set +get +del +pexpire +pttl +time +info +xadd +xrevrange +hello +auth';
const NO_BUDGET = `~lock:* ~redis-lock-fence:{* ~${NOTES_KEY}`;

test.each([
  { keyPrefix: '', keys: '~lock:* ~redis-lock-fence:*', budgets: 1 },
  { keyPrefix: 'app:', keys: `~app:lock:* ~app:redis-lock-fence:* ~${NOTES_KEY}`, budgets: 1 },
  { keyPrefix: '{app}:', keys: `~{app}:* ~${NOTES_KEY}`, budgets: 1 },
  { keyPrefix: '', keys: NO_BUDGET, budgets: 0 },
])('notes are written with the ACL $keys, with $budgets budgets', async ({ keyPrefix, keys, budgets }) => {
  const { server, admin } = await setUp();
  await admin.call('ACL', 'SETUSER', 'app', 'on', '>secret', ...`${keys} ${RIGHTS}`.split(' '));
  const login = { username: 'app', password: 'secret', keyPrefix };
  const redis = new Redis({ host: '127.0.0.1', port: server.port, ...login });
  onTestFinished(() => redis.disconnect());
  expect(await storm({ redis }, 'stock', 120)).toBe(0);
  expect([(await notesIn(admin)).length, (await endsIn(admin)).length]).toEqual([120, 120]);
  expect(await admin.keys('*budget*')).toHaveLength(budgets);
});

test('a loss note is written despite an immediate process.exit(), if the ACL refuses its budget', async () => {
  const { server, admin } = await setUp();
  await admin.call('ACL', 'SETUSER', 'app', 'on', '>secret', ...`${NO_BUDGET} +@all`.split(' '));
  const options = `{ port: ${server.port}, host: '127.0.0.1', username: 'app', password: 'secret' }`;
  exitOnLoss(`createLockConnection(${options})`, 'lock:stock:1');
  await expect.poll(() => notesIn(admin)).toHaveLength(1);
});

test('on a Cluster, the budget is in the slot of the stream with any keyPrefix', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  for (const [at, keyPrefix] of ['', 'app:', '{app}:'].entries()) {
    const redis = new Cluster([{ host: '127.0.0.1', port: Number(cluster.masters[0]?.port) }], { keyPrefix });
    onTestFinished(() => redis.disconnect());
    expect(await storm({ redis }, `stock${'abc'[at]}`, 100)).toBe(0);
  }
  const keys = await Promise.all(cluster.masters.map((master) => master.client().keys('*budget*')));
  const slots = keys.flat().map((key) => keySlot(Buffer.from(key)));
  expect(slots).toEqual(Array(3).fill(keySlot(Buffer.from(NOTES_KEY))));
});

test('a flood of loss notes with the longest names keeps their stream below the 16 MiB that exporters read', async () => {
  const { server, admin } = await setUp();
  const sender = { app: '锁'.repeat(64), instance: '锁'.repeat(64) };
  const { client } = realClient(server, {
    ...CLIENT,
    store: 's'.repeat(64),
    emitter: { ...emitter, sender },
  });
  for (let id = 0; id < MAX_NOTES + 50; id += 1) {
    const acquire = (key: string | Buffer) =>
      client.acquire(key, { ...LONG, resource: `${id}`.padEnd(64, '锁') });
    await lose({ acquire }, admin, 'lock:'.padEnd(768, 'x'));
  }
  await client.close();
  expect([await admin.xlen(NOTES_KEY), client.stats.notesDropped]).toEqual([MAX_NOTES, undefined]);
  expect(await admin.memory('USAGE', NOTES_KEY, 'SAMPLES', 0)).toBeLessThan(16 * 2 ** 20);
});

test('the end of lost work and its commit reach Redis, for every lock type', async () => {
  const { server, admin } = await setUp();
  const masters = [admin, (await setUp()).admin, (await setUp()).admin];
  const { client } = realClient(server, CLIENT);
  const redlock = new Redlock({ masters, ...CLIENT, onWarning() {} });
  const types = [client, client.reentrant, client.fair, client.read, client.write, redlock];
  const leases = await Promise.all([
    ...types.map((type, at) => type.acquire(`lock:a:${at}`, LONG)),
    client.multi.acquire(['lock:b:1'], LONG),
  ]);
  for (const master of masters) await master.flushdb();
  for (const lease of leases) {
    await lease.check();
    lease.committed();
    await lease.release();
  }
  await Promise.all([client.close(), redlock.close()]);
  const work = { endMs: expect.any(Number), committedMs: expect.any(Number), commits: 1 };
  expect((await endsIn(admin)).map((end) => end.work)).toEqual(Array(7).fill(work));
  expect(await notesIn(admin)).toHaveLength(7);
});

test.for(['a check', 'the release'])(
  'the first write after the release is noted, if %s found the loss',
  async (by) => {
    const { server, admin } = await setUp();
    const { client } = realClient(server, CLIENT);
    const lease = await client.acquire('lock:a:1', LONG);
    await admin.flushdb();
    if (by === 'a check') await lease.check();
    await lease.release();
    for (let write = 0; write < 3; write += 1) lease.committed();
    await client.close();
    const late = (await endsIn(admin)).flatMap(({ work }) => (work?.commits ? work : []));
    expect(late).toMatchObject([{ commits: 1 }]);
    expect(late[0]?.committedMs).toBeGreaterThan(Number(late[0]?.endMs));
  },
);

/** Loses a lock that a check has confirmed. With `isTaken`, another client holds it before the work ends. */
async function loseBeside(server: Awaited<ReturnType<typeof startRedis>>, key: string, isTaken: boolean) {
  const { client } = realClient(server, CLIENT);
  const lease = await client.acquire(key, LONG);
  await lease.check();
  await server.client().del(key);
  await lease.check();
  if (isTaken) await realClient(server).client.withLock(key, LONG, () => {});
  // The end of the work is dated by the holder's last reply, so it must be later than any error of that.
  await new Promise((resolve) => setTimeout(resolve, isTaken ? 1000 : 0));
  await lease.release();
  await client.close();
}

test.each([true, false])(
  'the note says after the release whether another holder had the lock: %s',
  async (isTaken) => {
    const { server, admin } = await setUp();
    await loseBeside(server, 'lock:stock:1', isTaken);
    expect(await entriesIn(admin)).toMatchObject([
      { event: { by: 'check', checkedMs: expect.any(Number) } },
      { work: { endMs: expect.any(Number) } },
      { work: { hadOtherHolder: isTaken } },
    ]);
  },
);
