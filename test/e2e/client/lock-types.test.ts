import { afterAll, beforeAll, expect, it } from 'vitest';
import { LockClient, Redlock } from '../../../client/index.js';
import { runCommand } from '../../redis/exporter/cli/run-command.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const common = { defaults: { leaseMs: 60_000, waitMs: 20_000 }, onWarning: () => {} };
let servers: [RedisServer, RedisServer, RedisServer];
let exporter: ExporterProcess;
let locks: LockClient;
let silent: LockClient;
let redlock: Redlock;

beforeAll(async () => {
  servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
  exporter = await startExporterProcess(['--redis-url', servers[0].url, '--first-increment-hold', '0s']);
  const emitter = endingEmitter({ app: 'shop', url: exporter.localUrl });
  locks = new LockClient({ ...common, emitter, redis: servers[0].client() });
  silent = new LockClient({ ...common, redis: servers[0].client() });
  redlock = new Redlock({ ...common, emitter, masters: servers.map((server) => server.client()) });
  await waitFor(() => exporter.value('redis_lock_watching', {}), { what: 'the exporter to watch' });
});
afterAll(async () => {
  await Promise.all([locks, silent, redlock].map((client) => client?.close({ workMs: 0 })));
  await exporter?.process.stop();
  await Promise.all(servers.map((server) => server.stop()));
});

const until = (family: string, resource: string, value: number) =>
  waitFor(async () => (await exporter.value(`redis_lock_${family}`, { resource })) === value, {
    what: `${family} of ${resource} to be ${value}`,
    everyMs: 100,
  });
const page = async (path: string) => JSON.parse((await httpGet(`${exporter.localUrl}/api/v1/${path}`)).body);
async function findingsOf(resource: string) {
  const findings: { kind: string; resource: string }[] = (await page('findings')).findings;
  return findings.filter((one) => one.resource === resource).map(({ kind }) => kind);
}

it.each(['read', 'reentrant'] as const)(
  '30 holds that share a %s lock are each counted once, and produce no finding',
  async (form) => {
    const options = { owner: 'task', leaseMs: 60_000 };
    const leases = await Promise.all(
      Array.from({ length: 30 }, () => locks[form].acquire(`lock:${form}:1`, options)),
    );
    await until('holders', form, 30);
    for (const lease of leases) await lease.release();
    await until('release_total', form, 30);
    await until('hold_seconds_count', form, 30);
    expect(await findingsOf(form)).toEqual([]);
  },
);

it.each([
  ['read', 'read', 0],
  ['read', 'write', 1],
  ['write', 'read', 1],
  ['reentrant', 'reentrant', 1],
] as const)(
  'when a lost %s lock is taken by another holder as a %s lock, the exporter counts one loss, and the overlap count is %i',
  async (first, second, overlaps) => {
    const resource = `${first}-${second}`;
    const key = `lock:${resource}:1`;
    const lost = await locks[first].acquire(key);
    await servers[0].client().del(key);
    await locks[second].withLock(key, {}, () => lost.check());
    await lost.release();
    await until('release_total', resource, 2);
    expect(await exporter.value('redis_lock_lost_total', { resource })).toBe(1);
    expect(await exporter.value('redis_lock_overlaps_total', { resource })).toBe(overlaps);
  },
);

it('a Redlock on three masters counts as one hold, and a second holder after its expiry as one overlap', async () => {
  const key = 'lock:majority:1';
  const late = await redlock.acquire(key, { leaseMs: 2000 });
  await redlock.withLock(key, {}, () => until('acquire_total', 'majority', 2));
  await late.release();
  await until('overlaps_total', 'majority', 1);
});

it('without client events, the locks command and the API still list every lock type, and the command counts a read lock’s holders and waiters', async () => {
  await silent.fair.acquire('lock:shown:1');
  await silent.multi.acquire(['lock:shown:2']);
  await Promise.all([silent.read.acquire('lock:shown:3'), silent.read.acquire('lock:shown:3')]);
  silent.write.acquire('lock:shown:3').catch(() => {});
  await redlock.acquire('lock:shown:4');
  await silent.reentrant.acquire('lock:shown:5');
  await silent.write.acquire('lock:shown:6');
  const libraries = ['rle-fair', 'rle-multi', 'rle-read', 'rle-redlock', 'rle-reentrant', 'rle-write'];
  const librariesOf = (rows: { library: string }[]) => rows.map(({ library }) => library).sort();

  const listed = JSON.parse(
    (await runCommand(servers[0].url, ['locks', '--json', '--resource', 'shown'])).out,
  ).locks;
  expect(librariesOf(listed)).toEqual(libraries);
  expect(listed).toContainEqual(expect.objectContaining({ key: 'lock:shown:3', holders: 2, waiters: 1 }));
  await expect.poll(async () => librariesOf((await page('locks?resource=shown')).locks)).toEqual(libraries);
});
