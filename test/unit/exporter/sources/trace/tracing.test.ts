import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../../contract/lock-id.js';
import { LockRecognizer } from '../../../../../exporter/libraries/recognizer.js';
import { type ConnectedNode, singleServer } from '../../../../../exporter/redis/deployment.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import type { MonitorOptions } from '../../../../../exporter/sources/trace/monitor.js';
import type { Stopped } from '../../../../../exporter/sources/trace/stopped.js';
import { StoreTracing, type StoreTracingOptions } from '../../../../../exporter/sources/trace/tracing.js';
import type { KeyReading } from '../../../../../lua/exporter/sampling-scripts.js';
import { FakeClock } from '../../../../support/clocks.js';
import { atOnce } from '../../../../support/observed-events.js';
import { recordTrace } from '../../../../support/trace-port.js';

const TOKEN = '285475da-9152-4c83-822a-67ee2f116a79';
const OTHER = '0b9f6c1e7d2a4f58a3c1';
const LOST_CONNECTION: Stopped = { reason: 'connection', message: 'closed' };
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
    token: TOKEN,
    bytesPerS: 0,
    cpuShare: 0 as number | undefined,
    breakStream: (_stop: Stopped) => {},
  };
  const nowUs = () => clock.wallMs() * 1000;
  const read = (key: string): KeyReading => {
    const leftMs = (expiries.get(key) ?? 0) - clock.wallMs();
    if (leftMs <= 0) return { state: redis.missing };
    return {
      state: 'there',
      type: 'string',
      leftMs,
      owner: ownerDigest(redis.token),
      reply: Buffer.from(redis.token),
    };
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
    const ended = new Promise<Stopped>((resolve) => {
      redis.breakStream = resolve;
    });
    return { sinceUs: nowUs(), ended, counts: { bytes: 0, lines: 0 }, close };
  };
  const totals = { atMs: clock.monoMs(), streamBytes: 0, cpuMs: 0 };
  const readTotals = async () => {
    const elapsedMs = clock.monoMs() - totals.atMs;
    totals.atMs += elapsedMs;
    totals.streamBytes += (redis.bytesPerS * elapsedMs) / 1000;
    totals.cpuMs += (redis.cpuShare ?? 0) * elapsedMs;
    return { ...totals, cpuMs: redis.cpuShare === undefined ? undefined : totals.cpuMs };
  };
  const tracing: StoreTracing = new StoreTracing({
    ...{ mode: 'after-expiry', budgetBytesPerS: 1e6, needsServerLimit: true, windowMs: 10_000, share: 0.1 },
    ...{ clock, port, view, recognizer: new LockRecognizer(), deployment: singleServer(node) },
    selection: { locksOf: [], resourceOf: (_, key) => view.resourceOf(key) },
    server: { open, check: async () => redis.stop, readTotals },
    isBudgetSet: false,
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

  it('gives each expiry 30 s before any gets more, also after many holders were killed', async () => {
    const { seen, pass, expire, release, kinds } = await start({ windowMs: 150_000 });
    for (let deploy = 0; deploy < 6; deploy += 1) {
      for (let holder = 0; holder < 3; holder += 1) await expire(`job:${deploy}:${holder}`);
      await pass(160_000);
    }
    const ends = seen.events.flatMap((event) => (event.kind === 'wait_ended' ? event.holder : []));
    expect(ends).toEqual([...Array(3).fill('not_seen'), ...Array(15).fill('unfollowed')]);
    expect(seen.unfollowed).toEqual(Array(15).fill('time_share'));
    for (let late = 0; late < 4; late += 1) {
      await expire(`job:late:${late}`);
      await pass(29_500);
      release(`job:late:${late}`);
      expect(kinds().slice(-2)).toEqual(['lost', 'release']);
      await pass(500);
    }
  });

  it('looks for a holder again in the next stream, and reports it once', async () => {
    const { seen, redis, pass, expire, release, kinds } = await start();
    await expire('job:1');
    redis.breakStream(LOST_CONNECTION);
    await pass(2000);
    release('job:1');
    await pass(20_000);
    expect([redis.attempts, kinds(), seen.unfollowed]).toEqual([2, ['ended', 'lost', 'release'], []]);
  });

  it('does not call a holder unseen that may have come back in a gap', async () => {
    const { seen, redis, pass, expire } = await start();
    await expire('job:1');
    redis.breakStream(LOST_CONNECTION);
    await pass(20_000);
    expect(seen.events).toMatchObject([{ kind: 'ended' }, { kind: 'wait_ended', holder: 'unfollowed' }]);
    expect(seen.unfollowed).toEqual(['connection']);
  });

  it.each([
    ['holds it still', 60_000],
    ['has released it', 0],
  ])('concludes nothing from a token that got the lock again in a gap, and %s', async (_, leftMs) => {
    const { redis, expiries, watch, pass, expire, release, kinds, now } = await start();
    await expire('job:1');
    redis.breakStream(LOST_CONNECTION);
    await pass(200);
    for (const ms of [60_000, leftMs]) {
      expiries.set('job:1', now() / 1000 + ms);
      watch('job:1');
      await pass(100);
    }
    await pass(2000);
    release('job:1');
    expect(kinds()).not.toContain('lost');
  });

  it.each([
    ['1', ['blind_spot']],
    ['locked', ['blind_spot']],
    [TOKEN, []],
  ])('knows without a window whether the token %s can prove a loss', async (token, expected) => {
    const { redis, lease, pass, kinds } = await start();
    await pass(500);
    redis.token = token;
    lease('job:1');
    await pass(100);
    expect([kinds(), redis.attempts]).toEqual([expected, 0]);
  });

  it.each([
    ['gone', 'not_seen', []],
    ['elsewhere', 'unfollowed', ['moved']],
  ] as const)('in a cluster, a silent holder whose key is %s is %s', async (state, holder, reasons) => {
    const { seen, redis, pass, expire } = await start({}, { isCluster: true });
    await expire('job:1');
    redis.missing = state;
    await pass(16_000);
    expect(seen.events.filter(({ kind }) => kind === 'wait_ended')).toMatchObject([{ holder }]);
    expect(seen.unfollowed).toEqual(reasons);
  });

  it('gives up an expiry on an overloaded server, and says so', async () => {
    const { tracing, seen, redis, pass, expire } = await start();
    await pass(500);
    redis.stop = OVERLOAD;
    await expire('job:1');
    await pass(5500);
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

  it('finds a late holder whose grant it has not seen, also after another has had the lock', async () => {
    const { redis, watch, lease, pass, release, kinds, now } = await start({
      mode: 'always',
      watches: () => false,
    });
    await pass(500);
    lease('job:1');
    await pass(1100);
    const inner = [{ name: 'del', args: ['job:1'] }];
    redis.stream?.onCommand({
      atUs: now(),
      db: 0,
      client: 'b:1',
      name: 'set',
      args: ['job:1', OTHER, 'NX', 'PX', '900'],
      inner: [],
    });
    redis.stream?.onCommand({
      atUs: now(),
      db: 0,
      client: 'b:1',
      name: 'evalsha',
      args: ['s', '1', 'job:1', OTHER],
      inner: [{ name: 'get', args: ['job:1'] }, ...inner],
    });
    watch('job:1');
    await pass(500);
    release('job:1');
    expect(kinds().slice(-3)).toEqual(['ended', 'lost', 'release']);
  });

  it.each([
    [59, 'no gap', ['lost', 'release']],
    [59, 'a gap', ['lost', 'release']],
    [61, 'no gap', []],
  ])('after the window, and %d minutes with %s, a token gives %j', async (minutes, gap, expected) => {
    const { seen, redis, pass, expire, release, kinds } = await start({ mode: 'always' });
    await expire('job:1');
    await pass(11_000);
    expect(seen.events).toMatchObject([{ kind: 'ended' }, { kind: 'wait_ended', holder: 'not_seen' }]);
    if (gap === 'a gap') redis.breakStream(LOST_CONNECTION);
    await pass(minutes * 60_000);
    release('job:1');
    expect([kinds().slice(2), seen.unfollowed]).toEqual([expected, []]);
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

describe('auto', () => {
  const [ALWAYS, WINDOWS] = ['always', 'after-expiry'].map((mode) => ({ mode, reason: 'ok' }));

  it.each([
    [450_000, ALWAYS],
    [550_000, WINDOWS],
  ])('at %d bytes a second, it starts with %o', async (bytesPerS, state) => {
    const { seen, redis, pass } = await start({ mode: 'auto' });
    redis.bytesPerS = bytesPerS;
    await pass(600_000);
    expect(seen.states).toEqual([{ mode: 'off', reason: 'starting' }, state]);
    expect(redis.attempts).toBe(Number(state === ALWAYS));
  });

  it('does not take the readings of its own start for a busy server', async () => {
    const { seen, redis, pass } = await start({ mode: 'auto' });
    redis.bytesPerS = 4e6;
    await pass(1000);
    redis.bytesPerS = 0;
    await pass(3000);
    expect(seen.states).toEqual([{ mode: 'off', reason: 'starting' }, ALWAYS]);
  });

  it('leaves at once, returns after quiet minutes, and waits longer if that was too early', async () => {
    const { tracing, redis, pass } = await start({ mode: 'auto' });
    const burst = async () => {
      redis.bytesPerS = 2e6;
      await pass(2000);
      redis.bytesPerS = 0;
      expect([tracing.state(), redis.stream]).toEqual([WINDOWS, undefined]);
    };
    await pass(2000);
    for (const quietMs of [120_000, 240_000]) {
      await burst();
      await pass(quietMs - 5000);
      expect(tracing.state()).toEqual(WINDOWS);
      await pass(10_000);
      expect(tracing.state()).toEqual(ALWAYS);
    }
  });

  it('goes on in a window with the holders that it awaited all the time', async () => {
    const { tracing, seen, redis, pass, expire, release, kinds } = await start({ mode: 'auto' });
    await pass(2000);
    await expire('job:1');
    redis.breakStream(OVERLOAD);
    await pass(1000);
    release('job:1');
    await pass(1000);
    expect([kinds(), seen.unfollowed]).toEqual([['ended', 'lost', 'release'], []]);
    expect([tracing.state(), redis.stream]).toEqual([WINDOWS, undefined]);
  });

  it.each([
    ['the default budget', false, 0, true],
    ['a budget of the user', true, 0, false],
    ['the default budget, where INFO shows no CPU time', false, undefined, false],
  ])('whether a window may exceed %s', async (_, isBudgetSet, cpuShare, mayExceedBudget) => {
    const { redis, pass, expire } = await start({ mode: 'auto', isBudgetSet });
    Object.assign(redis, { bytesPerS: 5e6, cpuShare });
    await pass(4000);
    await expire('job:1');
    expect(redis.stream).toMatchObject({ mayExceedBudget });
  });

  it('opens nothing on a server that uses 40 % of a core, says so, and returns', async () => {
    const { tracing, seen, redis, pass, expire } = await start({ mode: 'auto' });
    redis.cpuShare = 0.45;
    await pass(4000);
    await expire('job:1');
    await pass(20_000);
    expect([tracing.state(), redis.attempts, seen.unfollowed]).toEqual([
      { mode: 'off', reason: 'over_budget' },
      0,
      ['over_budget'],
    ]);
    redis.cpuShare = 0.3;
    await pass(5000);
    expect(tracing.state()).toEqual(WINDOWS);
  });

  it.each([
    [0.7, true],
    [0.9, false],
  ])('a window that raises the CPU time to %d stays open: %s', async (cpuShare, isOpen) => {
    const { redis, pass, expire } = await start({ mode: 'auto' });
    Object.assign(redis, { bytesPerS: 5e6, cpuShare: 0.35 });
    await pass(4000);
    await expire('job:1');
    await pass(1000);
    redis.cpuShare = cpuShare;
    await pass(5000);
    expect([redis.stream !== undefined, redis.attempts]).toEqual([isOpen, 1]);
  });

  it('notices between its windows that none could open', async () => {
    const { tracing, redis, pass } = await start({ mode: 'auto' });
    redis.bytesPerS = 5e6;
    await pass(4000);
    redis.stop = { reason: 'low_memory', message: 'full' };
    await pass(6000);
    expect(tracing.state()).toEqual({ mode: 'off', reason: 'low_memory' });
  });
});
