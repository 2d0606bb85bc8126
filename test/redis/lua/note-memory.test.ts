import type { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { END_DELAY_MS, MAX_NOTES, NOTE_FIELD, NOTES_KEY } from '../../../contract/loss-notes.js';
import {
  budgetKey,
  FALLBACK_BYTES,
  LOSSES_AT_ONCE,
  MEMORY_SHARE,
  NOTE_SCRIPT,
  REFILL_MS,
} from '../../../lua/note-script.js';
import { startRedis } from '../../support/redis-server.js';

const MB = 2 ** 20;
const RIGHTS =
  '~lock:* ~redis-lock-fence:* -@all +eval +set +pexpire +pttl +time +info +xadd +xrevrange +select';

let nextId = 0;

/** Starts a server, and logs in with the client's ACL permissions that notes use. */
async function setUp(maxMb: number, { policy = 'noeviction', without = '' } = {}) {
  const server = await startRedis({ args: ['--maxmemory', `${maxMb}mb`, '--maxmemory-policy', policy] });
  onTestFinished(() => server.stop());
  const [admin, app] = [server.client(), server.client()];
  await admin.call('ACL', 'SETUSER', 'app', 'on', '>secret', ...`${RIGHTS} ${without}`.trim().split(' '));
  await app.auth('app', 'secret');
  return { admin, app };
}

const textOf = (resource: string, bytes: number, delayMs: number) =>
  JSON.stringify({ resource, id: `${nextId++}`.padEnd(bytes - 60, 'x'), delayMs });

/** Writes losses, each with its end and its answer. Returns how many notes were accepted. */
async function lose(app: Redis, resource: string, count: number, bytes = 620) {
  const budget = budgetKey(resource.padStart(16, '0'));
  let noted = 0;
  for (let loss = 0; loss < count; loss += 1) {
    const ends = [1, 2].flatMap(() => [budget, 0, textOf(resource, bytes, END_DELAY_MS)]);
    const note = [budget, REFILL_MS, textOf(resource, bytes, 0)];
    const [isNoted = 0] = (await app.eval(NOTE_SCRIPT, 2, NOTES_KEY, budget, ...note, ...ends)) as number[];
    noted += isNoted;
  }
  return noted;
}

const bytesIn = async (admin: Redis) => Number(await admin.memory('USAGE', NOTES_KEY, 'SAMPLES', 0));
const resourcesIn = async (admin: Redis) => [
  ...new Set((await admin.xrange(NOTES_KEY, '-', '+')).map(([, [, text]]) => JSON.parse(`${text}`).resource)),
];

test.each([
  { maxMb: 4, policy: 'noeviction', bytes: 620 },
  { maxMb: 25, policy: 'noeviction', bytes: 620 },
  { maxMb: 25, policy: 'volatile-ttl', bytes: 2100 },
  { maxMb: 25, policy: 'allkeys-lru', bytes: 2900 },
  { maxMb: 100, policy: 'noeviction', bytes: 1100 },
])('storms stay within the share of maxmemory, and evict no note of a quiet resource: %j', async (row) => {
  const { admin, app } = await setUp(row.maxMb, row);
  await lose(app, 'early', 1);
  for (const resource of ['a', 'b', 'c']) await lose(app, resource, LOSSES_AT_ONCE, row.bytes);
  await lose(app, 'late', 1);
  expect(await bytesIn(admin)).toBeLessThan(row.maxMb * MB * MEMORY_SHARE);
  expect(await resourcesIn(admin)).toEqual(['early', 'a', 'b', 'c', 'late']);
  expect(await admin.acl('LOG')).toEqual([]);
});

test.each([0, 128, 100_000])(
  'with maxmemory %d MB, a whole budget keeps its notes and ends',
  async (maxMb) => {
    const { admin, app } = await setUp(maxMb);
    expect(await lose(app, 'a', LOSSES_AT_ONCE - 1)).toBe(LOSSES_AT_ONCE - 1);
    expect(await admin.xlen(NOTES_KEY)).toBe(3 * (LOSSES_AT_ONCE - 1));
  },
);

test('ends leave room for a whole budget of notes', async () => {
  const { app } = await setUp(40);
  expect(await lose(app, 'a', LOSSES_AT_ONCE)).toBe(LOSSES_AT_ONCE);
});

test('the first notes of very many resources are all written, and evict the oldest', async () => {
  const { admin, app } = await setUp(8);
  for (let id = 0; id < 1000; id += 1) expect(await lose(app, `r${id}`, 1, id % 7 ? 620 : 2500)).toBe(1);
  expect(await bytesIn(admin)).toBeLessThan(8 * MB * MEMORY_SHARE);
  expect((await resourcesIn(admin)).at(-1)).toBe('r999');
});

test.each(['noeviction', 'volatile-ttl'])(
  'storms do not fill a nearly full Redis with %s',
  async (policy) => {
    const { admin, app } = await setUp(0, { policy });
    await admin.setrange('data', 50 * MB, 'x');
    await admin.set('lock:held', 'token', 'EX', 600);
    await lose(app, 'early', 1);
    const usedBytes = Number(/used_memory:(\d+)/.exec(await admin.info('memory'))?.[1]);
    await admin.config('SET', 'maxmemory', usedBytes + MB / 2);
    for (const resource of ['a', 'b', 'c']) await lose(app, resource, LOSSES_AT_ONCE);
    expect(await bytesIn(admin)).toBeLessThan(MB / 8);
    expect(await resourcesIn(admin)).toEqual(['early', 'a', 'b', 'c']);
    expect([await admin.set('more', 'x'.repeat(50_000)), await admin.get('lock:held')]).toEqual([
      'OK',
      'token',
    ]);
  },
);

test('databases that are in use divide the share', async () => {
  const { admin, app } = await setUp(25);
  for (const db of [1, 2, 3, 0]) await admin.select(db).then(() => admin.set('data', ''));
  await lose(app, 'a', LOSSES_AT_ONCE);
  expect(await bytesIn(admin)).toBeLessThan((25 * MB * MEMORY_SHARE) / 4);
});

test('without INFO, a fixed limit applies that fits a whole budget of notes', async () => {
  const { admin, app } = await setUp(25, { without: '-info' });
  expect(await lose(app, 'a', LOSSES_AT_ONCE)).toBe(LOSSES_AT_ONCE);
  for (const resource of ['b', 'c']) await lose(app, resource, LOSSES_AT_ONCE);
  expect(await bytesIn(admin)).toBeLessThan(FALLBACK_BYTES);
  expect(await resourcesIn(admin)).toEqual(['a', 'b', 'c']);
  // Before Redis 7, a script cannot ask for its permissions.
  const canAsk = await admin.eval("return rawget(redis, 'acl_check_cmd') ~= nil", 0);
  expect(await admin.acl('LOG')).toHaveLength(canAsk ? 0 : 1);
});

test.each(['-xrevrange', '-time'])(
  'with the ACL %s, notes are written and stay within the share',
  async (without) => {
    const { admin, app } = await setUp(8, { without });
    for (const resource of ['a', 'b']) await lose(app, resource, 200);
    expect(await bytesIn(admin)).toBeLessThan(8 * MB * MEMORY_SHARE);
    expect((await resourcesIn(admin)).at(-1)).toBe('b');
  },
);

/** Adds entries without a tally, as other clients do. */
async function addForeign(admin: Redis, count: number, ageMs: number) {
  const atMs = Date.now() - ageMs;
  const add = (at: number) => admin.xadd(NOTES_KEY, `${atMs}-${at}`, NOTE_FIELD, textOf('foreign', 620, 0));
  await Promise.all(Array.from({ length: count }, (_, at) => add(at)));
}

test('one note trims a stream that another client has filled beyond the share', async () => {
  const { admin, app } = await setUp(25);
  await addForeign(admin, MAX_NOTES, 1000);
  expect(await lose(app, 'a', 1)).toBe(1);
  expect(await bytesIn(admin)).toBeLessThan(25 * MB * MEMORY_SHARE);
  expect(await resourcesIn(admin)).toEqual(['foreign', 'a']);
});

test('notes that can no longer page make room for a new storm', async () => {
  const { admin, app } = await setUp(25);
  await addForeign(admin, 450, 3_600_000);
  expect(await lose(app, 'a', 200)).toBe(200);
  expect(await resourcesIn(admin)).toEqual(['a']);
});

test('a crowded stream takes the next note of a resource after a minute', async () => {
  const { admin, app } = await setUp(25);
  await lose(app, 'a', LOSSES_AT_ONCE);
  expect(await lose(app, 'b', 2)).toBe(1);
  const entries = await admin.xrange(NOTES_KEY, '-', '+');
  await admin.del(NOTES_KEY);
  for (const [id, fields] of entries)
    await admin.xadd(
      NOTES_KEY,
      id.replace(/\d+/, (ms) => String(Number(ms) - 61_000)),
      ...fields,
    );
  expect(await lose(app, 'b', 2)).toBe(1);
});
