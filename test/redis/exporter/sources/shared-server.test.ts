import type { Redis } from 'ioredis';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { loadConfig } from '../../../../exporter/config/load.js';
import { createLog } from '../../../../exporter/model/log.js';
import { Quota } from '../../../../exporter/model/quota.js';
import { Ledger } from '../../../../exporter/sources/client/ledger.js';
import { connectSources } from '../../../../exporter/sources/redis-sources.js';
import { SharedServers } from '../../../../exporter/sources/shared-servers.js';
import { connectWatch } from '../../../../exporter/sources/watch/setup.js';
import { SharedStreams } from '../../../../exporter/sources/watch/shared-streams.js';
import { seededRandom } from '../../../support/ids.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { NO_SHEDDING } from '../../../support/trace-port.js';
import { waitFor } from '../../../support/wait-for.js';
import { RecordedSamples } from './sweep/recorded-samples.js';
import { Seen } from './watch/start-watch.js';

const LONG_MS = 600_000;
const SHEDLOCK = 'ADDED:2026-12-24T13:00:00.000Z@host-1';

/** The user's missing rights decide how Redis names changes. */
const WAYS = { redirect: [], push: ['-client|id'], notifications: ['-client|tracking'] };

let server: RedisServer;
let admin: Redis;
let streams: SharedStreams;
let servers: SharedServers;
let stops: (() => Promise<void>)[];
let faults: unknown[];
beforeEach(async () => {
  server = await startRedis();
  admin = server.client();
  streams = new SharedStreams();
  [servers, stops, faults] = [new SharedServers(new Quota()), [], []];
  await allow('redirect');
});
afterEach(async () => {
  await Promise.all(stops.map((stop) => stop()));
  await server.stop();
  expect(faults).toEqual([]);
});

async function allow(way: keyof typeof WAYS, channels = ['allchannels']): Promise<void> {
  await admin.config('SET', 'notify-keyspace-events', 'KA');
  await admin.call('ACL', 'SETUSER', 'watcher', 'on', '>word', '~*', '+@all', ...channels, ...WAYS[way]);
}

/** Starts the samplers of one database, and returns after the first sample, when the watch is as expected. */
async function open(db: number, { flags = ['--key-prefix=lock:'], until = 'ok' } = {}) {
  const argv = [`--redis-url=redis://127.0.0.1:${server.port}/${db}`, '--redis-user=watcher', ...flags];
  const reading = loadConfig({
    argv: [...argv, '--redis-password-file=/word'],
    env: {},
    readFile: () => 'word',
  });
  if (!reading.ok) throw new Error(reading.problems.join());
  const clock = systemClock();
  const seen = new Seen();
  const samples = new RecordedSamples();
  const sampling = connectSources(reading.config.settings, {
    clock,
    servers,
    shortestLeaseMs: () => undefined,
    countDropped: () => {},
    usesLibrary: () => false,
    random: seededRandom,
    readFile: () => 'word',
    log: createLog('error', () => {}, clock),
    onInternalError: (fault) => void faults.push(fault),
    emit: seen.events.emit,
    connectFollowers: (redis) =>
      connectWatch(
        redis,
        {
          port: { watchWasBlind() {}, watchChanged: (reason) => seen.watchChanged(reason) },
          shedding: NO_SHEDDING,
          needsCloseTiming: () => true,
          onStranded() {},
        },
        streams,
      ),
    heldKeys: new Ledger({}, 'test').heldKeys,
    heldPort: { heldKeysRead() {}, heldSampleEnded() {}, endingLocks: () => [], leaseEndsRead() {} },
    port: {
      publishSample: (report) => samples.publishSample(report),
      withdrawSample: (reason) => samples.withdrawSample(reason),
      sampleError() {},
      sampleSkipped() {},
    },
  });
  const stop = () => sampling.stop().then(sampling.close);
  stops.push(stop);
  sampling.start();
  await waitFor(() => seen.reason === until && samples.up !== 'starting', { what: `database ${db}` });
  const redis = server.client();
  if (samples.up === 'ok') await redis.select(db);
  // A sweep that reads a key before the watch does reports the grant too.
  const watched = () => seen.grants.filter(({ source }) => source === 'watch');
  const grant = async (key: string, token = `owner-${db}`) => {
    const before = watched().length;
    await redis.set(key, token, 'PX', LONG_MS);
    await waitFor(
      () =>
        watched()
          .slice(before)
          .some((one) => one.key === key),
      {
        what: `the grant of ${key}`,
      },
    );
  };
  const release = async (key: string) => {
    const before = seen.ends.length;
    await redis.del(key);
    await waitFor(() => seen.ends.slice(before).some((one) => one.key === key), {
      what: `the release of ${key}`,
    });
  };
  return { seen, watched, samples, redis, grant, release, stop };
}

/** The flags of the exporter's connections. */
async function connections(): Promise<string[]> {
  const lines = String(await admin.client('LIST')).split('\n');
  return lines
    .filter((line) => line.includes('user=watcher'))
    .map((line) => /flags=(\w+)/.exec(line)?.[1] ?? '');
}

describe.each(['redirect', 'push', 'notifications'] as const)(
  'stores on one Redis server, with changes delivered by %s',
  (way) => {
    const untilOneSubscription = () =>
      waitFor(
        async () => {
          const count = async (flag: string) =>
            (await connections()).filter((one) => one.includes(flag)).length;
          return (await count('P')) === 1 && (await count('t')) === (way === 'notifications' ? 0 : 1);
        },
        { what: 'one subscription' },
      );

    it('three databases share one subscription, and each counts only its own lock of the same name', async () => {
      await allow(way);
      const stores = await Promise.all([open(0), open(1), open(2)]);
      await untilOneSubscription();
      for (const [db, { grant, release }] of stores.entries()) {
        for (let hold = 0; hold < db; hold += 1) await grant('lock:a').then(() => release('lock:a'));
        await grant('lock:a');
      }
      await stores[0].redis.pexpire('lock:a', 2 * LONG_MS);
      for (const { grant } of stores) await grant('lock:last');
      expect(
        stores.map(({ seen, watched }) => [watched().length, seen.renewals.length, seen.ends.length]),
      ).toEqual([
        [2, 1, 0],
        [3, 0, 1],
        [4, 0, 2],
      ]);
    });

    it('a store keeps watching its holds while the first store stops and one with a wider prefix starts', async () => {
      await allow(way);
      const flags = ['--key-prefix=lock:order:'];
      const first = await open(0, { flags });
      const staying = await open(1, { flags });
      await staying.grant('lock:order:1');
      await first.stop();
      await staying.grant('lock:order:2');
      const last = await open(2);
      await untilOneSubscription();
      await last.grant('lock:mail:1');
      await staying.release('lock:order:1');
      expect(staying.seen.reasons).toEqual(['starting', 'ok']);
      expect([staying.seen.events.of('unwatched'), staying.watched().length]).toEqual([[], 2]);
      await Promise.all([staying.stop(), last.stop()]);
      await waitFor(async () => (await connections()).length === 0, { what: 'all connections to close' });
    });
  },
);

it('releasing a ShedLock key does not release the lock of the same name in another database', async () => {
  const [one, two] = await Promise.all([open(1), open(2)]);
  for (const { grant } of [one, two]) await grant('lock:job', SHEDLOCK);
  await two.redis.set('lock:job', SHEDLOCK, 'PX', LONG_MS / 2, 'XX');
  for (const { grant } of [one, two]) await grant('lock:last');
  expect([one.seen.ends.length, two.seen.ends.length]).toEqual([0, 1]);
});

it('a store that exceeds its --watch-limit, or whose database does not exist, does not affect another store’s watch', async () => {
  const missing = await open(99, { until: 'starting' });
  const flooded = await open(1, { flags: ['--key-prefix=batch:', '--watch-limit=1'] });
  const calm = await open(2);
  await calm.grant('lock:a');
  for (let at = 0; at < 30; at += 1) await flooded.redis.set(`batch:${at}`, 'x');
  await waitFor(() => flooded.seen.reason === 'too_many_changes', { what: 'the stop' });
  await calm.release('lock:a');
  expect([calm.seen.reasons, missing.seen.reasons]).toEqual([['starting', 'ok'], ['starting']]);
});

it('a store without ACL permission for its channels is refused, while another store keeps watching', async () => {
  await allow('notifications', ['resetchannels', '&__keyspace@1__:lock:*']);
  await open(0, { until: 'refused' });
  const allowed = await open(1);
  await open(2, { until: 'refused' });
  await allowed.grant('lock:a');
  expect(allowed.seen.reasons).toEqual(['starting', 'ok']);
});

it('--sample-max-keys limits the keys of all stores together', async () => {
  const fill = "redis.call('SELECT', ARGV[1]) for at = 1, 3000 do redis.call('SET', 'lock:' .. at, 'x') end";
  for (const db of [1, 2]) await admin.eval(fill, 0, db);
  const options = { flags: ['--key-prefix=lock:', '--sample-max-keys=3100'] };
  const stores = await Promise.all([open(1, options), open(2, options)]);
  expect(stores.flatMap(({ samples }) => samples.samples[0]?.incomplete)).toContain('max_keys');
});
