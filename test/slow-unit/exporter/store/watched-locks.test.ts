import { describe, expect, it } from 'vitest';
import { lockId, ownerDigest } from '../../../../contract/lock-id.js';
import { REPORTING_MARK } from '../../../../contract/token-mark.js';
import { CATALOGUE } from '../../../../exporter/metrics/catalogue/catalogue.js';
import { KeyspacePart } from '../../../../exporter/sources/keys/known-key.js';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { timelineText } from '../../../../exporter/text/timeline.js';
import { atOnce } from '../../../support/observed-events.js';
import { labelOf, readSeries } from '../../../unit/exporter/metrics/page-reader.js';
import { acquired, BATCH, HOLD, lost, release } from '../../../unit/exporter/sources/client/events.js';
import { makeStore, redisson, START_MS } from '../../../unit/exporter/store/make-store.js';

const PROCESS = '285475da-9152-4c83-822a-67ee2f116a79';
const NEXT = '11111111-9152-4c83-822a-67ee2f116a79';
const START_US = START_MS * 1000;
const token = (text: string, leftMs: number | null) =>
  ({ state: 'there', type: 'string', leftMs, owner: ownerDigest(text), reply: Buffer.from(text) }) as const;

type Bench = ReturnType<typeof makeStore>;

async function seriesOf({ metrics }: Bench, family: string, resource: string) {
  const all = [...(await readSeries(metrics))];
  return all.filter(
    ([name]) => name.startsWith(`redis_lock_${family}{`) && labelOf(name, 'resource') === resource,
  );
}
const totalOf = async (bench: Bench, family: string, resource: string) => {
  const series = await seriesOf(bench, family, resource);
  return series.length === 0 ? undefined : series.reduce((sum, [, value]) => sum + value, 0);
};

it('the timeline lists a release before the next grant, even if the first grant was read with a longer delay', async () => {
  const { view, clock, answers } = makeStore();
  const part = new KeyspacePart();
  part.beginRound();
  const read = (holder: string, lagMs: number) => {
    const time = atOnce({ monoMs: clock.monoMs(), serverUs: clock.wallMs() * 1000, serverId: 's1' });
    view.follow(part, 'order:1', redisson(holder, 1000), { ...time, monoMs: time.monoMs - lagMs });
  };
  read(`${PROCESS}:1`, 12);
  await clock.advance(100);
  read(`${NEXT}:1`, 8);
  const text = timelineText(answers.timelineOfKey(Buffer.from('order:1')));
  expect(text.match(/acquired|released/g)).toEqual(['acquired', 'released', 'acquired']);
});

describe('the finding for an expired lock of another library', () => {
  it.each([
    ['{ kind: mutex }', true, { pages: true, text: 'RedisLockOverrun' }],
    ['{ hold-limit: 2h }', false, { pages: false, text: expect.stringContaining('not seen alive') }],
    ['{ page-on: expiries }', false, { pages: false, text: expect.stringContaining('three expiries') }],
    ['{ kind: mutex, page: false }', true, { pages: false, text: expect.stringContaining('page: false') }],
    ['{ kind: leader }', true, { pages: false, text: expect.stringContaining('kind: mutex') }],
  ])(
    'says whether it pages, and by which alert or why not (resource settings: %s, holder seen alive after the expiry: %s)',
    async (policy, isAlive, paging) => {
      const { answers, clock, expire, watch } = makeStore({ config: `resources: { order: ${policy} }` });
      await expire('order:1', `${PROCESS}:52`);
      await clock.advance(700);
      if (isAlive) watch('order:2', redisson(`${PROCESS}:7`, 1000));
      const finding = answers.finding(answers.findings().findings[0]?.id ?? '');
      expect(finding?.paging).toEqual(paging);
      expect(finding?.holderAliveUs).toBe(isAlive ? clock.wallMs() * 1000 : undefined);
    },
  );

  async function renewedAndExpired(...argv: string[]) {
    const bench = makeStore({ argv });
    const { watch, clock } = bench;
    watch('order:4711', redisson(`${PROCESS}:52`, 1000));
    await clock.advance(400);
    watch('order:4711', redisson(`${PROCESS}:52`, 1000));
    await clock.advance(1050);
    watch('order:4711');
    await clock.advance(200);
    watch('order:4711', redisson(`${NEXT}:7`, 1000));
    return bench;
  }

  it('includes the hold, the key, the holder and the next holder', async () => {
    const { answers } = await renewedAndExpired('--reveal-keys');
    const [finding] = answers.findings().findings;
    expect(finding).toMatchObject({
      kind: 'expired',
      source: 'watch',
      resource: 'order',
      library: 'redisson',
      lock: lockId('orders', 'order:4711'),
      key: 'order:4711',
      suspectFromUs: START_US + 1_400_000,
      hold: { isGrantSeen: true, sinceUs: START_US, heldMs: 1400, leaseMs: 1000, renewals: 1 },
      holder: { owner: ownerDigest(`${PROCESS}:52`), ownerInfo: { process: PROCESS, thread: '52' } },
      other: { grantUs: START_US + 1_650_000, ownerInfo: { process: NEXT, thread: '7' } },
    });
    const kinds = answers.finding(finding?.id ?? '')?.entries.map(({ kind }) => kind);
    expect(kinds).toEqual(['acquire', 'renew', 'expired', 'acquire']);
    expect(timelineText(answers.timeline(finding?.lock ?? ''))).toMatch(
      /key order:4711[\s\S]*thread 52 +expired[\s\S]*\|> its lock ended/,
    );
  });

  it('hides key and holder in API responses without --reveal-keys, and always in logs and metrics', async () => {
    const [hidden, revealed] = [await renewedAndExpired(), await renewedAndExpired('--reveal-keys')];
    const { answers, clock } = hidden;
    const [finding] = answers.findings().findings;
    await clock.advance(60_000);
    const shown = [
      answers.findings(),
      answers.finding(finding?.id ?? ''),
      answers.timelineOfKey(Buffer.from('order:4711')),
      answers.hot(5),
    ];
    const never = [revealed.lines, [...(await readSeries(revealed.metrics))]];
    expect(JSON.stringify([shown, never])).not.toMatch(/order:4711|285475da|11111111-/);
    expect(shown).toMatchObject(Array(4).fill({ keysRevealed: false }));
    expect(hidden.lines).toMatchObject([
      { id: finding?.id, lock: finding?.lock, library: 'redisson', renewals: 1 },
    ]);
  });

  it.each(['watch', 'sweep'])(
    'has a minimum hold time and no lease when the lock predates the exporter and the %s sees it expire',
    async (source) => {
      const { answers, sweep, watch, clock } = makeStore({ argv: ['--reveal-keys'] });
      sweep({ 'order:ä': redisson(`${PROCESS}:52`, 9000) });
      await clock.advance(8500);
      sweep({ 'order:ä': redisson(`${PROCESS}:52`, 500) });
      await clock.advance(600);
      if (source === 'watch') watch('order:ä');
      else sweep({});
      const [finding] = answers.findings().findings;
      expect(finding).toMatchObject({
        source,
        key: 'order:ä',
        holder: { grantUs: undefined, ownerInfo: { thread: '52' } },
        hold: { isGrantSeen: false, heldMs: 9000, leaseMs: null, renewals: null },
      });
      const facts = Object.fromEntries(finding ? findingFacts(finding, START_MS) : []);
      expect([facts.Held?.slice(0, 11), facts.Lease, facts.Renewed]).toEqual([
        'at least 9s',
        undefined,
        undefined,
      ]);
    },
  );

  it.each([
    ['resources: { order: { kind: cron } }', 0],
    ['resources: { "*": { kind: leader } }', 1],
    ['resources: { "*": { kind: unknown } }', 1],
    ['resources: { "*": { kind: cron }, order: { kind: mutex } }', 1],
  ])('is created unless the resource is of kind cron, with the settings %s', async (config, findings) => {
    const bench = makeStore({ config });
    await bench.expire('order:1');
    expect([bench.answers.findings().total, await totalOf(bench, 'observed_expired_total', 'order')]).toEqual(
      [findings, 1],
    );
  });

  it('survives a flood of another resource’s expiries, as do a more severe finding and its timeline', async () => {
    const bench = makeStore();
    const { store, answers, watch, clock } = bench;
    store.clientEvents.applyEvents([acquired(), lost()], BATCH);
    await bench.expire('order:1');
    const keys = Array.from({ length: 11_000 }, (_, n) => `throttle:${n}`);
    for (const key of keys) watch(key, token(key, 1000));
    await clock.advance(1100);
    for (const key of keys) watch(key);
    const { findings, total } = answers.findings();
    expect([total, findings.length]).toEqual([11_002, 501]);
    expect(findings.slice(-2).map(({ resource }) => resource)).toEqual(['order', 'stock']);
    expect(store.state.timelines.read(HOLD.lock).entries).toEqual([]);
    expect(answers.timeline(HOLD.lock).entries.map(({ kind }) => kind)).toEqual(['acquire', 'lost']);
  });
});

describe('a hold seen by both a lock client and the watch counts once', () => {
  it.each([
    ['its token marks a reporting client', `${REPORTING_MARK}abc`, false],
    ['its owner was reported', 'an unmarked token', true],
  ])('the watch leaves an expired hold to the client’s reports if %s', async (_, text, isReported) => {
    const bench = makeStore();
    if (isReported) bench.store.clientEvents.applyEvents([acquired({ owner: ownerDigest(text) })], BATCH);
    bench.watch('stock:1', token(text, 1000));
    await bench.clock.advance(1100);
    bench.watch('stock:1');
    expect(await totalOf(bench, 'observed_expired_total', 'stock')).toBe(1);
    expect(await totalOf(bench, 'observed_unreported_expired_total', 'stock')).toBeFalsy();
    expect(await totalOf(bench, 'hold_seconds_count', 'stock')).toBeFalsy();
    expect(bench.answers.findings().findings).toEqual([]);
  });

  it('the watch records no hold time for a lock whose owner it could not read, if clients report that lock’s resource', async () => {
    const bench = makeStore();
    bench.store.clientEvents.applyEvents([acquired()], BATCH);
    for (const key of ['stock:1', 'order:1']) {
      bench.watch(key, { state: 'there', type: 'string', leftMs: 1000, owner: null });
      bench.watch(key);
    }
    expect([
      await totalOf(bench, 'hold_seconds_count', 'stock'),
      await totalOf(bench, 'hold_seconds_count', 'order'),
    ]).toEqual([0, 1]);
  });

  it('a key that expires after its client reported the release counts as released, not expired', async () => {
    const bench = makeStore();
    const owner = ownerDigest('kept');
    bench.watch('stock:1', token('kept', 1000));
    bench.store.clientEvents.applyEvents(
      [acquired({ owner }), release({ owner, outcome: 'released', lost: false })],
      BATCH,
    );
    await bench.clock.advance(1100);
    bench.watch('stock:1');
    expect([
      await totalOf(bench, 'observed_released_total', 'stock'),
      await totalOf(bench, 'observed_expired_total', 'stock'),
    ]).toEqual([1, 0]);
  });
});

describe('metrics that no source can measure are absent', () => {
  it('client-only metrics have no series until a lock client reports the resource', async () => {
    const reading = {
      resource: 'order',
      reports: 'no',
      owner: 'a'.repeat(16),
      leftMs: 5,
      lastSeenUs: 1,
      expiresUs: 2,
    } as const;
    const bench = makeStore({ sampledKeys: () => [reading] });
    bench.watch('order:2', redisson(`${NEXT}:1`, 1000));
    await bench.clock.advance(500);
    bench.watch('order:2', redisson(`${NEXT}:1`, 1000));
    await bench.expire('order:1');
    bench.sampled();
    await bench.clock.advance(60_000);
    bench.store.tick();
    const ofClients = CATALOGUE.filter(({ sources }) => sources.join() === 'client').map(({ name }) => name);
    const shown = async () =>
      [...(await readSeries(bench.metrics)).keys()].filter((series) =>
        ofClients.includes(series.replace(/(_bucket|_sum|_count)?\{.*/, '')),
      );
    expect(await totalOf(bench, 'foreign_keys', 'order')).toBe(1);
    expect(await shown()).toEqual([]);
    bench.store.clientEvents.applyEvents([acquired({ resource: 'order' })], BATCH);
    for (const family of [
      'lost_total',
      'overlaps_total',
      'release_not_owned_total',
      'acquire_failures_total',
    ])
      expect(await totalOf(bench, family, 'order'), family).toBe(0);
  });

  it('a lock without an expiry has a hold time, but no lease ratios and no wait time', async () => {
    const bench = makeStore();
    bench.watch('report:1', token('a', null));
    await bench.clock.advance(2000);
    bench.watch('report:1');
    const totals = [
      'hold_seconds_sum',
      'hold_lease_ratio_count',
      'lease_peak_use_ratio_count',
      'last_hold_lease_ratio',
    ];
    expect(await Promise.all(totals.map((family) => totalOf(bench, family, 'report')))).toEqual([
      2,
      0,
      0,
      undefined,
    ]);
    const text = timelineText(bench.answers.timelineOfKey(Buffer.from('report:1')));
    expect(text).toMatch(/held 2000 ms[\s\S]*\|#{60}\|$/m);
    expect(text).not.toMatch(/waited|lease \d|fence|unknown/);
  });

  it('resource_source_info lists only the sources that currently cover each resource', async () => {
    const bench = makeStore();
    const sourcesOf = async (resource: string) => {
      bench.store.tick();
      return (await seriesOf(bench, 'resource_source_info', resource)).map(([name]) =>
        labelOf(name, 'source'),
      );
    };
    await bench.expire('order:1');
    bench.store.clientEvents.applyEvents([acquired()], BATCH);
    expect([await sourcesOf('order'), await sourcesOf('stock')]).toEqual([['watch', 'sweep'], ['client']]);
    bench.redis.isWatched = false;
    expect(await sourcesOf('order')).toEqual(['sweep']);
    bench.redis.status = 'failed';
    expect(await sourcesOf('order')).toEqual([]);
  });
});

describe('hot locks seen only by the watch', () => {
  it('have a hold count and a busy ratio, but no attempts or contention', async () => {
    const bench = makeStore({ argv: ['--reveal-keys'] });
    for (let hold = 0; hold < 20; hold += 1) {
      bench.watch('order:1', token(`t${hold}`, 30_000));
      await bench.clock.advance(1500);
      bench.watch('order:1');
      await bench.clock.advance(1500);
    }
    expect(bench.answers.hot(5)).toMatchObject({
      attempts: null,
      locks: [
        { key: 'order:1', holds: 20, busyRatio: 0.5, meanHoldMs: 1500, attempts: null, contendedRatio: null },
      ],
    });
    const families = ['hot_holds', 'hot_busy_ratio', 'hot_attempts', 'hot_contended_ratio'];
    expect(await Promise.all(families.map((family) => totalOf(bench, family, 'order')))).toEqual([
      20,
      0.5,
      undefined,
      undefined,
    ]);
  });

  it('count a lock without an expiry as busy only while it is watched', async () => {
    const { watch, clock, view, answers } = makeStore();
    watch('report:1', token('a', null));
    await clock.advance(15_000);
    view.forgetFollowed();
    await clock.advance(45_000);
    expect(answers.hot(5).locks).toMatchObject([{ busyRatio: 0.25, holds: 0 }]);
  });
});
