import { describe, expect, it, vi } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { wholeFinding } from '../../../../exporter/findings/list.js';
import { readFinding, writeFinding } from '../../../../exporter/findings/state-format.js';
import type { ExpiredEvent, ObservedEvent } from '../../../../exporter/model/events.js';
import { freedByPerson } from '../../../../exporter/store/losses/freed-by-person.js';
import { type LiveHolderLimits, LiveHolders } from '../../../../exporter/store/watch/live-holders.js';
import { MEMORY_MS, RELEASE_DELAY_MS } from '../../../../exporter/store/watch/live-runs.js';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { makeMetrics, readSeries } from '../metrics/page-reader.js';
import { applySeen, makeStore, redisson } from './make-store.js';

const EXPIRED_US = 1000;

function event(kind: ObservedEvent['kind'], atUs: number, fields: object = {}) {
  const holder = { owner: 'a', ownerInfo: { process: 'p' }, library: 'redisson', serverId: 's1' };
  return { kind, source: 'watch', ...holder, serverUs: atUs, notBeforeUs: atUs, ...fields } as ObservedEvent;
}

/** Lists the resource of each overrun, and each eviction. Each expiry has a resource and a lock of its own. */
function makeOverruns(limits: LiveHolderLimits = {}) {
  const seen: string[] = [];
  const { store, metrics, clock } = makeStore();
  let monoMs = 0;
  vi.spyOn(clock, 'monoMs').mockImplementation(() => monoMs);
  metrics.countOverruns = (resource, count) => void (count > 0 && seen.push(resource));
  metrics.count = () => void seen.push('evicted');
  const { unreleased } = store.redisEvents;
  const holds = new LiveHolders(store.state, unreleased, limits);
  const overruns = {
    observed: (change: ObservedEvent, nowMs: number) => {
      monoMs = nowMs;
      holds.changeRead(change);
    },
    tick: (nowMs: number) => holds.runs.tick(nowMs),
    freedByPerson: (owner: string, nowMs: number) => holds.runs.freedByPerson(owner, nowMs),
  };
  const expire = (name: string, fields: object = {}, { awaitsToken = false } = {}) => {
    const expiry = event('expired', EXPIRED_US, { resource: name, key: name, ...fields }) as ExpiredEvent;
    holds.check(unreleased.addExpiry(expiry), expiry, { awaitsToken: () => awaitsToken });
  };
  return { overruns, seen, expire };
}

describe('evidence that the holder of an expired lock was still alive (an overrun)', () => {
  it.each(['acquire', 'renew', 'release'] as const)(
    'accepts a later %s by the same process, whether it is read before or after the expiry',
    (kind) => {
      const { overruns, seen, expire } = makeOverruns();
      expire('first');
      expire('later than the proof', { serverUs: EXPIRED_US + 2 });
      overruns.observed(event(kind, EXPIRED_US + 1), 0);
      overruns.tick(RELEASE_DELAY_MS);
      expire('second');
      overruns.observed(event(kind, EXPIRED_US + 2), RELEASE_DELAY_MS);
      overruns.tick(2 * RELEASE_DELAY_MS);
      expect(seen).toEqual(['first', 'second']);
    },
  );

  it('is ignored for a hold whose grant was not observed, while MONITOR is still waiting for a late command with its token', () => {
    const { overruns, seen, expire } = makeOverruns();
    expire('left over by a failover', { holdMs: undefined }, { awaitsToken: true });
    expire('granted in sight', { holdMs: 1 }, { awaitsToken: true });
    overruns.observed(event('acquire', EXPIRED_US + 1), 0);
    expect(seen).toEqual(['granted in sight']);
  });

  it.each<[string, ObservedEvent['kind'], object, object?]>([
    ['a change that was read after the expiry but may predate it', 'acquire', { notBeforeUs: EXPIRED_US }],
    ['a change of unknown time', 'renew', { notBeforeUs: undefined }],
    ['a change seen only by a sweep', 'acquire', { source: 'sweep' }],
    ['an expiry that a sweep only inferred', 'acquire', {}, { source: 'sweep' }],
    ['a change by another process', 'acquire', { ownerInfo: { process: 'q' } }],
    ['a change timed by another server’s clock', 'acquire', { serverId: 's2' }],
    [
      'a change timed by an unknown server’s clock',
      'acquire',
      { serverId: undefined },
      { serverId: undefined },
    ],
    [
      'a holder identified only by a pid',
      'acquire',
      { library: 'rq-scheduler' },
      { library: 'rq-scheduler' },
    ],
    [
      'a holder identified only by a host name',
      'acquire',
      { ownerInfo: { host: 'h' } },
      { ownerInfo: { host: 'h' } },
    ],
    ['a second expiry of the same holder', 'expired', {}],
    ['a key that is no longer watched', 'unwatched', {}],
  ])('reports no overrun for %s', (_, kind, proof, expiry) => {
    const { overruns, seen, expire } = makeOverruns();
    expire('first', expiry);
    overruns.observed(event(kind, 2 * EXPIRED_US, proof), 0);
    overruns.tick(RELEASE_DELAY_MS);
    expire('second', expiry);
    expect(seen).toEqual([]);
  });

  it('ignores a release that an operator has already announced as manual', () => {
    const { overruns, seen, expire } = makeOverruns();
    expire('first');
    overruns.freedByPerson('a', 0);
    overruns.tick(1000);
    overruns.observed(event('release', 2 * EXPIRED_US), 1000);
    overruns.tick(1000 + RELEASE_DELAY_MS);
    expect(seen).toEqual([]);
  });

  it('still marks an overrun when it arrives long after the expiry', () => {
    const { overruns, seen, expire } = makeOverruns();
    expire('first');
    overruns.tick(100 * MEMORY_MS);
    overruns.observed(event('acquire', 2 * EXPIRED_US), 100 * MEMORY_MS);
    expect(seen).toEqual(['first']);
  });

  it('is kept in bounded tables, which count their evictions', () => {
    const { overruns, seen, expire } = makeOverruns({ waiting: 2, runs: 1, freed: 1 });
    for (const name of ['first', 'second', 'third']) expire(name);
    overruns.observed(event('acquire', 2 * EXPIRED_US), 0);
    expect(seen.splice(0)).toEqual(['evicted', 'second', 'third']);
    overruns.observed(event('acquire', 0, { ownerInfo: { process: 'q' } }), 0);
    for (const owner of ['a', 'b']) overruns.freedByPerson(owner, 0);
    expect(seen.splice(0)).toEqual(['evicted', 'evicted']);
    overruns.tick(MEMORY_MS + 1);
    overruns.observed(event('acquire', 0), MEMORY_MS + 1);
    overruns.freedByPerson('c', MEMORY_MS + 1);
    expect(seen).toEqual([]);
  });
});

describe('overruns (expiries whose holder was still alive)', () => {
  const ALIVE = '285475da-9152-4c83-822a-67ee2f116a79';
  const KILLED = '11111111-9152-4c83-822a-67ee2f116a79';
  const COUNTER = 'redis_lock_overruns_total{store="orders",resource="order"}';

  async function overrun(config = '') {
    const bench = makeStore({ config });
    await bench.expire('order:1', `${ALIVE}:1`);
    await bench.expire('order:2', `${KILLED}:1`);
    bench.watch('mail:1', redisson(`${ALIVE}:2`, 1000));
    return bench;
  }

  it('are marked, counted and logged for a live holder, but not for a holder that was never seen again', async () => {
    const { answers, metrics, lines, clock } = await overrun();
    const [killed, alive] = answers.findings().findings;
    expect(killed).not.toHaveProperty('holderSeenAlive');
    expect(alive).toMatchObject({ kind: 'expired', holderSeenAlive: true });
    expect(alive && Object.fromEntries(findingFacts(alive, clock.wallMs())).What).toMatch(/holder was alive/);
    expect((await readSeries(metrics)).get(COUNTER)).toBe(1);
    expect(lines.filter(({ level }) => level === 'warn')).toMatchObject([
      { msg: expect.stringMatching(/^overrun/), id: alive?.id, holderSeenAlive: true },
    ]);
    expect(JSON.stringify(lines)).not.toContain(ALIVE);
  });

  it('keep their holderSeenAlive flag when the finding is saved and read back', async () => {
    const { store } = await overrun();
    const lines = store.state.findings.list
      .all()
      .map((kept) => writeFinding(wholeFinding(kept), store.settings));
    expect(lines.map((line) => readFinding(line)?.holderSeenAlive)).toEqual([true, undefined]);
  });

  it('are not counted for a cron lock, which expires by design', async () => {
    const { metrics } = await overrun('resources: { order: { kind: cron } }');
    expect((await readSeries(metrics)).get(COUNTER)).toBe(0);
  });

  it('are counted and logged even if a flood of expiries has evicted the finding', async () => {
    const { expire, watch, metrics, lines } = makeStore();
    await expire('order:0', `${ALIVE}:1`);
    for (let n = 1; n <= 500; n += 1)
      await expire(`order:${n}`, `${String(n).padStart(8, '0')}${KILLED.slice(8)}:1`);
    watch('mail:1', redisson(`${ALIVE}:2`, 1000));
    expect((await readSeries(metrics)).get(COUNTER)).toBe(1);
    expect(lines.at(-1)).toMatchObject({ resource: 'order', holderSeenAlive: true });
  });

  it.each([
    ['its holder', 1],
    ['a person', 0],
  ])(
    'are inferred when the holder later releases another lock, but not when an operator does (released by %s, the counter is %i)',
    async (who, count) => {
      const { store, expire, watch, metrics, clock } = makeStore();
      watch('order:2', redisson(`${ALIVE}:2`, 60_000));
      await expire('order:1', `${ALIVE}:1`);
      applySeen(
        store,
        event('release', clock.wallMs() * 1000, {
          resource: 'order',
          key: 'order:2',
          outcome: 'released',
          owner: ownerDigest(`${ALIVE}:2`),
          ownerInfo: { process: ALIVE },
        }),
      );
      store.tick();
      if (who === 'a person') freedByPerson(store.state, ownerDigest(`${ALIVE}:2`));
      await clock.advance(RELEASE_DELAY_MS);
      store.tick();
      expect((await readSeries(metrics)).get(COUNTER)).toBe(count);
    },
  );

  it('have no counter for locks whose token identifies no process', async () => {
    const { watch, metrics } = makeStore();
    watch('order:1', { state: 'there', type: 'string', leftMs: 1000, owner: 'a', reply: Buffer.from('x') });
    expect((await readSeries(metrics)).has(COUNTER)).toBe(false);
  });

  it('start their counter at 0, so that Prometheus sees the first overrun as an increase', async () => {
    const { clock } = makeStore();
    const metrics = makeMetrics({ clock, store: 'orders', firstIncrementHoldMs: 1000 });
    metrics.recordEvent(event('unwatched', 0, { resource: 'order' }));
    metrics.countOverruns('order', 1);
    expect((await readSeries(metrics)).get(COUNTER)).toBe(0);
    await clock.advance(1001);
    expect((await readSeries(metrics)).get(COUNTER)).toBe(1);
  });
});
