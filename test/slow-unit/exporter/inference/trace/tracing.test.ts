import { describe, expect, it } from 'vitest';
import { internalError } from '../../../../../exporter/inference/trace/stopped.js';
import {
  LOST_CONNECTION,
  OTHER,
  OVERLOAD,
  start,
  TOKEN,
} from '../../../../unit/exporter/inference/trace/start-tracing.js';

describe('--trace after-expiry', () => {
  it('starts no MONITOR for a lock that is renewed in time, or that expires by design', async () => {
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

  it('keeps one MONITOR running until the holders of all expired locks have sent their release', async () => {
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
  ])('reports nothing for a lock that was %s unnoticed just before MONITOR started', async (_, leftMs) => {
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

  it('starts MONITOR for an expiry that it learns of late, and catches the late release', async () => {
    const { pass, expire, release, kinds } = await start({ watches: () => false });
    await expire('job:1');
    await pass(500);
    release('job:1');
    expect(kinds()).toEqual(['ended', 'lost', 'release']);
  });

  it('withholds a late release seen in MONITOR until the expiry is confirmed, and then reports the loss', async () => {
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

  it('with a 1% time budget and constant expiries, runs MONITOR for at most 1% of the elapsed time plus 1% of an hour', async () => {
    const { seen, pass, expire } = await start({ share: 0.01 });
    await expire('job:1');
    await pass(11_000);
    expect(seen.events).toMatchObject([{ kind: 'ended' }, { kind: 'wait_ended', holder: 'not_seen' }]);
    expect(seen.unfollowed).toEqual([]);
    for (let round = 2; round < 60; round += 1) await expire(`job:${round}`);
    expect(seen.openMs).toBeLessThan(0.01 * (3_600_000 + 75_000) + 200);
    expect(new Set(seen.unfollowed)).toEqual(new Set(['time_share']));
  });

  it('reserves 30 s of MONITOR for each new expiry, even after many killed holders have used up the rest', async () => {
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

  it('keeps waiting for a late holder after MONITOR reconnects, and reports the loss once', async () => {
    const { seen, redis, pass, expire, release, kinds } = await start();
    await expire('job:1');
    redis.breakStream(LOST_CONNECTION);
    await pass(2000);
    release('job:1');
    await pass(20_000);
    expect([redis.attempts, kinds(), seen.unfollowed]).toEqual([2, ['ended', 'lost', 'release'], []]);
  });

  it('does not raise the count of unfollowed holders when the exporter shuts down during a wait', async () => {
    const { tracing, seen, expire } = await start();
    await expire('job:1');
    await tracing.stop();
    expect(seen.events.at(-1)).toMatchObject({ kind: 'wait_ended', holder: 'unfollowed' });
    expect(seen.unfollowed).toEqual([]);
  });

  it('reports a bug in the MONITOR stream as an internal error, and reopens the stream', async () => {
    const [bug, reported] = [new TypeError(), [] as unknown[]];
    const { tracing, seen, redis, pass, expire } = await start({
      onInternalError: (error) => reported.push(error),
    });
    await expire('job:1');
    redis.breakStream(internalError(bug));
    await pass(200);
    expect([tracing.state().reason, reported]).toEqual(['internal_error', [bug]]);
    await pass(20_000);
    expect([tracing.state().reason, seen.unfollowed]).toEqual(['ok', ['internal_error']]);
  });

  it.each([
    ['brief, as in a failover', 12_000, []],
    ['long', 50_000, ['connection']],
  ])(
    'marks a holder "unfollowed", not "not_seen", after a MONITOR outage that is %s',
    async (_, gapMs, counted) => {
      const { seen, redis, pass, expire } = await start({ windowMs: 60_000 });
      await expire('job:1');
      redis.stop = LOST_CONNECTION;
      redis.breakStream(LOST_CONNECTION);
      await pass(gapMs);
      redis.stop = undefined;
      await pass(60_000);
      const last = seen.events.filter(({ kind }) => kind !== 'ended');
      expect(last).toMatchObject([{ kind: 'wait_ended', holder: 'unfollowed' }]);
      expect(seen.unfollowed).toEqual(counted);
    },
  );

  it.each([
    ['still holds it', 60_000],
    ['has released it', 0],
  ])(
    'reports no loss if the same token retook the lock during a MONITOR outage and %s',
    async (_, leftMs) => {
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
    },
  );

  it.each([
    ['1', ['blind_spot']],
    ['locked', ['blind_spot']],
    [TOKEN, []],
  ])(
    'reports a blind spot, without starting MONITOR, only if a lock’s token is not random (token "%s")',
    async (token, expected) => {
      const { redis, lease, pass, kinds } = await start();
      await pass(500);
      redis.token = token;
      lease('job:1');
      await pass(100);
      expect([kinds(), redis.attempts]).toEqual([expected, 0]);
    },
  );

  it.each([
    ['gone', 'not_seen', []],
    ['elsewhere', 'unfollowed', ['moved']],
  ] as const)(
    'in a cluster, if an expired lock’s holder sends no release and its key is %s, marks the holder "%s"',
    async (state, holder, reasons) => {
      const { seen, redis, pass, expire } = await start({}, { isCluster: true });
      await expire('job:1');
      redis.missing = state;
      await pass(16_000);
      expect(seen.events.filter(({ kind }) => kind === 'wait_ended')).toMatchObject([{ holder }]);
      expect(seen.unfollowed).toEqual(reasons);
    },
  );

  it('stops waiting for a late holder while Redis is over the budget, reports why, and recovers afterwards', async () => {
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

describe('--trace always', () => {
  const RENEW =
    "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end";

  it.each([
    ['no loss if the key still has time left, as when Redis refused the write', 60_000, ['renew', 'release']],
    ['a loss if the key is gone', 0, ['ended', 'lost', 'renew', 'release']],
  ])('when a renewal script writes nothing, reports %s', async (_, leftMs, expected) => {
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

  it('reports the loss of a late holder whose grant it missed, even after another holder has had the lock', async () => {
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
  ])(
    'reports a late release as a loss only within an hour after it stopped waiting for the holder (%d minutes, %s in MONITOR)',
    async (minutes, gap, expected) => {
      const { seen, redis, pass, expire, release, kinds } = await start({ mode: 'always' });
      await expire('job:1');
      await pass(11_000);
      expect(seen.events).toMatchObject([{ kind: 'ended' }, { kind: 'wait_ended', holder: 'not_seen' }]);
      if (gap === 'a gap') redis.breakStream(LOST_CONNECTION);
      await pass(minutes * 60_000);
      release('job:1');
      expect([kinds().slice(2), seen.unfollowed]).toEqual([expected, []]);
    },
  );

  it('retries MONITOR with backoff while Redis is overloaded, and resumes afterwards', async () => {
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
