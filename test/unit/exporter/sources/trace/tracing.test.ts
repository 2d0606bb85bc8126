import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../../contract/lock-id.js';
import { LockRecognizer } from '../../../../../exporter/libraries/recognizer.js';
import { type ConnectedNode, singleServer } from '../../../../../exporter/redis/deployment.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import type { Stopped } from '../../../../../exporter/sources/trace/guards.js';
import type { MonitorOptions } from '../../../../../exporter/sources/trace/monitor.js';
import { StoreTracing, type StoreTracingOptions } from '../../../../../exporter/sources/trace/tracing.js';
import type { KeyReading } from '../../../../../lua/exporter/sampling-scripts.js';
import { FakeClock } from '../../../../support/clocks.js';
import { atOnce } from '../../../../support/observed-events.js';
import { recordTrace } from '../../../../support/trace-port.js';

const TOKEN = '285475da-9152-4c83-822a-67ee2f116a79';
const OVERLOAD: Stopped = { reason: 'over_budget', message: 'too much' };

/** Traces a Redis whose keys, watch and stream are played by the test. A key's resource is its first segment. */
async function start(options: Partial<StoreTracingOptions> = {}, { isCluster = false } = {}) {
  const clock = new FakeClock();
  const { port, seen } = recordTrace();
  const expiries = new Map<string, number>();
  const redis = {
    attempts: 0,
    missing: 'gone' as 'gone' | 'elsewhere',
    stop: undefined as Stopped | undefined,
    stream: undefined as MonitorOptions | undefined,
  };
  const nowUs = () => clock.wallMs() * 1000;
  const read = (key: string): KeyReading => {
    const leftMs = (expiries.get(key) ?? 0) - clock.wallMs();
    if (leftMs <= 0) return { state: redis.missing };
    return { state: 'there', type: 'string', leftMs, owner: ownerDigest(TOKEN), reply: Buffer.from(TOKEN) };
  };
  const node = {
    name: 'one',
    db: 0,
    redis: { connections: () => 1 },
    readServerInfo: async () => ({ id: 's1', isCluster }),
    query: async (keys: Buffer[]) => ({
      serverUs: nowUs(),
      serverId: 's1',
      readings: keys.map((key) => read(`${key}`)),
    }),
  } as unknown as ConnectedNode;
  const view = new KeyspaceView(
    (key) => `${key}`.split(':')[0] ?? '',
    (event) => {
      const emitted = seen.events.length;
      const { confirmed } = tracing.observed(event);
      expect(seen.events).toHaveLength(emitted);
      seen.events.push(...confirmed);
    },
  );
  const open: StoreTracingOptions['server']['open'] = async (stream) => {
    redis.attempts += 1;
    if (redis.stop) return redis.stop;
    redis.stream = stream;
    const close = async () => {
      redis.stream = undefined;
    };
    return { sinceUs: nowUs(), ended: new Promise(() => {}), counts: { bytes: 0, lines: 0 }, close };
  };
  const tracing: StoreTracing = new StoreTracing({
    ...{ mode: 'after-expiry', budgetBytesPerS: 1e6, needsServerLimit: true, windowMs: 10_000, share: 0.1 },
    ...{ clock, port, view, recognizer: new LockRecognizer(), deployment: singleServer(node) },
    selection: { locksOf: [], resourceOf: (_, key) => view.resourceOf(key) },
    server: { open, check: async () => redis.stop },
    watches: () => true,
    onChange: () => {},
    onInternalError: (error) => expect.fail(String(error)),
    ...options,
  });
  const part = new KeyspacePart();
  part.beginRound();
  const watch = (key: string) =>
    view.follow(part, key, read(key), atOnce({ monoMs: clock.monoMs(), serverUs: nowUs(), serverId: 's1' }));
  const pass = async (ms: number) => {
    for (let leftMs = ms; leftMs > 0; leftMs -= 500) {
      await clock.advance(Math.min(500, leftMs));
      redis.stream?.onProgress(nowUs());
    }
  };
  const lease = (key: string) => {
    expiries.set(key, clock.wallMs() + 1000);
    watch(key);
  };
  const expire = async (key: string) => {
    lease(key);
    await pass(1050);
    watch(key);
    await clock.settle();
  };
  const release = (key: string) =>
    redis.stream?.onCommand({
      atUs: nowUs(),
      db: 0,
      client: 'a:1',
      name: 'delex',
      args: [key, 'IFEQ', TOKEN],
      inner: [],
    });
  tracing.start();
  await clock.settle();
  const kinds = () => seen.events.map(({ kind }) => kind);
  return { tracing, seen, redis, expiries, watch, pass, lease, expire, release, kinds, now: nowUs };
}

describe('after-expiry', () => {
  it('opens no window for a lease that is renewed in time, or expires by design', async () => {
    const { redis, lease, pass, expire } = await start();
    for (let round = 0; round < 3; round += 1) {
      await pass(850);
      lease('job:1');
    }
    expect(redis.attempts).toBe(0);
    const other = await start();
    await other.expire('cron:1');
    expect(other.redis.attempts).toBe(0);
    await expire('job:1');
    expect(redis.attempts).toBe(1);
  });

  it('keeps one window open until all holders have shown up', async () => {
    const { redis, pass, expire, release, kinds } = await start();
    await expire('job:1');
    await expire('job:2');
    release('job:1');
    await pass(500);
    expect(redis.stream).toBeDefined();
    release('job:2');
    await pass(500);
    expect(redis).toMatchObject({ attempts: 1, stream: undefined });
    expect(kinds()).toEqual(['ended', 'lost', 'release', 'ended', 'lost', 'release']);
  });

  it.each([
    ['released', 0],
    ['renewed', 5000],
  ])('reports nothing of a lock that was %s unseen just before the window', async (_, leftMs) => {
    const { redis, expiries, watch, lease, pass, release, kinds } = await start();
    await pass(500);
    lease('job:1');
    expiries.set('job:1', leftMs && (expiries.get('job:1') ?? 0) + leftMs);
    await pass(950);
    watch('job:1');
    await pass(100);
    release('job:1');
    await pass(500);
    expect(redis).toMatchObject({ attempts: 1, stream: undefined });
    expect(kinds()).toEqual([]);
  });

  it('opens a window for an expiry that it learns of late', async () => {
    const { pass, expire, release, kinds } = await start({ watches: () => false });
    await expire('job:1');
    await pass(500);
    release('job:1');
    expect(kinds()).toEqual(['ended', 'lost', 'release']);
  });

  it('answers an expiry with the events that it had withheld', async () => {
    const { watch, lease, pass, expire, release, kinds, redis, now } = await start({ watches: () => false });
    await expire('job:1');
    const args = ['job:2', TOKEN, 'NX', 'PX', '1000'];
    redis.stream?.onCommand({ atUs: now(), db: 0, client: 'a:1', name: 'set', args, inner: [] });
    lease('job:2');
    await pass(1500);
    release('job:2');
    expect(kinds()).toEqual([]);
    watch('job:2');
    expect(kinds()).toEqual(['ended', 'lost', 'release']);
  });

  it('takes no more than its share of the time, and what it saves in an hour', async () => {
    const { seen, pass, expire } = await start({ share: 0.01 });
    await expire('job:1');
    await pass(11_000);
    expect(seen.events).toMatchObject([{ kind: 'ended' }, { kind: 'wait_ended', holder: 'not_seen' }]);
    expect(seen.unfollowed).toEqual([]);
    for (let round = 2; round < 60; round += 1) await expire(`job:${round}`);
    expect(seen.openMs).toBeLessThan(0.01 * (3_600_000 + 75_000) + 200);
    expect(new Set(seen.unfollowed)).toEqual(new Set(['time_share']));
  });

  it('shortens the windows of dead holders, says so, and still sees the next late one', async () => {
    const { seen, pass, expire, release, kinds } = await start({ share: 0.01 });
    for (let round = 0; round < 4; round += 1) {
      await expire(`job:${round}`);
      await pass(11_000);
    }
    expect(seen.unfollowed).toEqual(['time_share', 'time_share']);
    await expire('job:late');
    await pass(500);
    release('job:late');
    expect(kinds().slice(-2)).toEqual(['lost', 'release']);
  });

  it.each([
    ['gone', 'not_seen', []],
    ['elsewhere', 'unfollowed', ['moved']],
  ] as const)('in a cluster, a silent holder whose key is %s is %s', async (state, holder, reasons) => {
    const { seen, redis, pass, expire } = await start({}, { isCluster: true });
    await expire('job:1');
    redis.missing = state;
    await pass(12_000);
    expect(seen.events).toMatchObject([{ kind: 'ended' }, { kind: 'wait_ended', holder }]);
    expect(seen.unfollowed).toEqual(reasons);
  });

  it('gives up an expiry on an overloaded server, and says so', async () => {
    const { tracing, seen, redis, pass, expire } = await start();
    await pass(500);
    redis.stop = OVERLOAD;
    await expire('job:1');
    expect(seen.unfollowed).toEqual(['over_budget']);
    expect(tracing.state()).toEqual({ mode: 'off', reason: 'over_budget' });
    redis.stop = undefined;
    await pass(11_000);
    expect(tracing.state()).toEqual({ mode: 'after-expiry', reason: 'ok' });
  });
});

describe('always', () => {
  const RENEW =
    "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end";

  it.each([
    ['Redis has refused its write', 60_000, ['renew', 'release']],
    ['the lock is gone', 0, ['ended', 'lost', 'renew', 'renew', 'release']],
  ])('reads the key when a renewal writes nothing because %s', async (_, leftMs, expected) => {
    const { redis, expiries, pass, release, kinds, now } = await start({ mode: 'always' });
    const send = async (name: string, args: string[], inner: { name: string; args: string[] }[] = []) => {
      redis.stream?.onCommand({ atUs: now(), db: 0, client: 'a:1', name, args, inner });
      await pass(1000);
    };
    const renew = ({ writes }: { writes: boolean }) =>
      send(
        'eval',
        [RENEW, '1', 'job:1', TOKEN, '60000'],
        [
          { name: 'get', args: ['job:1'] },
          ...(writes ? [{ name: 'pexpire', args: ['job:1', '60000'] }] : []),
        ],
      );
    await pass(500);
    await send('set', ['job:1', TOKEN, 'NX', 'PX', '60000']);
    await renew({ writes: true });
    const before = kinds().length;
    expiries.set('job:1', now() / 1000 + leftMs);
    await renew({ writes: false });
    await renew({ writes: leftMs > 0 });
    release('job:1');
    expect(kinds().slice(before)).toEqual(expected);
  });

  it('backs off while the server is overloaded, and returns', async () => {
    const { tracing, redis, pass } = await start({ mode: 'always' });
    redis.stop = OVERLOAD;
    await pass(60_000);
    expect(redis.attempts).toBe(3);
    expect(tracing.state()).toEqual({ mode: 'off', reason: 'over_budget' });
    redis.stop = undefined;
    await pass(60_000);
    expect(tracing.state()).toEqual({ mode: 'always', reason: 'ok' });
  });
});
