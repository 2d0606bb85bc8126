import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ObservedEvent } from '../../../../exporter/model/events.js';
import { runs } from '../../../support/properties.js';
import { readSeries } from '../../../unit/exporter/metrics/page-reader.js';
import { simulatedStore } from '../../../unit/exporter/store/simulated-store.js';

const STORY_MS = 8000;
/** A hold that begins and ends within a gap of less than a second is not seen, as the manual says. */
const SEEN_MS = 1200;
const between = (min: number, max: number) => fc.integer({ min, max });

const HOLD_FIELDS = {
  key: between(1, 5),
  atMs: between(1, STORY_MS),
  leaseMs: between(1500, 6000),
  renewals: between(0, 1),
  usedPercent: between(1, 75),
};
const HOLD = fc.record({
  ...HOLD_FIELDS,
  isReleased: fc.oneof({ weight: 30, arbitrary: fc.constant(true) }, fc.constant(false)),
});
const KINDS = ['flush', 'other flush', 'eviction', 'empty', 'loaded', 'replica', 'cut', 'reload'] as const;
const FAULT = fc.record({
  kind: fc.constantFrom(...KINDS),
  atMs: between(1, STORY_MS),
  forMs: fc.constantFrom(30, 300, 3000),
});
const STORY = fc.record({
  holds: fc.array(HOLD, { minLength: 2, maxLength: 12 }),
  faults: fc.array(FAULT, { maxLength: 3 }),
  evictions: fc.constantFrom('named', 'counted', 'unexpected'),
});
type Story = typeof STORY extends fc.Arbitrary<infer T> ? T : never;

async function play({ holds, faults, evictions }: Story) {
  const bench = simulatedStore();
  const { clock, server } = bench;
  server.policy = evictions === 'unexpected' ? 'noeviction' : 'allkeys-lru';
  server.namesEvictions = evictions === 'named';
  await clock.advance(500);
  await bench.healthy();
  for (const [index, { kind, atMs, forMs }] of faults.entries())
    clock.setTimer(() => {
      if (kind === 'flush' || kind === 'other flush') server.flush(kind === 'flush' ? 'own' : 'other');
      else if (kind === 'eviction') server.evict();
      else if (kind === 'cut') server.cut(forMs);
      else if (kind === 'reload') bench.reload(`key-pattern: ["other${index}:*"]`);
      else server.replace(kind, forMs);
    }, atMs);
  for (const [index, { key, atMs, leaseMs, renewals, usedPercent, isReleased }] of holds.entries()) {
    const lock = [`lock:stock:${key}`, String(index).padStart(32, 'f')] as const;
    const at = (step: number, act: () => void) =>
      clock.setTimer(act, atMs + Math.round((step * leaseMs * usedPercent) / 100));
    at(0, () => server.take(...lock, leaseMs));
    if (renewals > 0) at(1, () => server.renew(...lock, leaseMs));
    if (isReleased) at(renewals + 1, () => server.release(...lock));
  }
  await clock.advance(STORY_MS + 20_000);
  server.take('lock:stock:open', 'e'.repeat(32), 60_000);
  await clock.advance(15_000);
  const series = [...(await readSeries(bench.metrics))];
  const total = (name: string) =>
    series
      .filter(([one]) => one.startsWith(`redis_lock_${name}_total{`))
      .reduce((sum, [, value]) => sum + value, 0);
  const result = {
    ...bench,
    total,
    answer: bench.answers().verdict().answer,
    open: [...(bench.store.state.sampling?.view.all() ?? [])].length,
  };
  await bench.store.close();
  expect(bench.faults).toEqual([]);
  return result;
}

/** One for each hold. The watch reports again a grant that a sweep has read first. */
function grantsOf(events: readonly ObservedEvent[]) {
  return events.filter(({ kind, source, owner }, index) => {
    const before = events.slice(0, index).findLast((earlier) => earlier.owner === owner);
    return (
      kind === 'acquire' && !(source === 'watch' && before?.kind === 'acquire' && before.source === 'sweep')
    );
  });
}

it('under random faults every hold is open or has exactly one end, and the verdict is never safe after a lost lock', async () => {
  const seen = { safe: 0, unsafe: 0, unknown: 0, trouble: 0, unjudged: 0 };
  await fc.assert(
    fc.property(STORY, async (story) => {
      const { events, server, total, answer, open } = await play(story);
      const ends = [
        ...events.of('release', 'expired', 'dropped'),
        ...events.of('unwatched').filter(({ hasEnded }) => hasEnded),
      ];
      // A hold that is over before its key is read has only an end.
      const holds = grantsOf(events.all).length + ends.filter(({ owner }) => owner === undefined).length;
      expect([holds, open]).toEqual([open + ends.length, 1]);
      const counters = [
        'observed_released',
        'observed_expired',
        'observed_unknown_ends',
        'lost',
        'likely_lost',
      ];
      expect(counters.map(total).reduce((sum, count) => sum + count)).toBe(ends.length);

      const cutShort = server.holds.filter(({ end }) => end && end.how !== 'released');
      if (cutShort.some(({ sinceMs, end }) => Number(end?.atMs) - sinceMs > SEEN_MS))
        expect(answer).not.toBe('safe');
      // After a first fault, a release may be unseen when the second comes.
      if (story.faults.length <= 1)
        expect(total('lost')).toBeLessThanOrEqual(
          cutShort.filter(({ end }) => end?.how === 'dropped').length,
        );
      seen[answer] += 1;
    }),
    { numRuns: runs(60) },
  );
  expect(Math.min(seen.safe, seen.unsafe, seen.unknown)).toBeGreaterThan(0);
});

it('the verdict is safe for any set of holds that are all released in time', async () => {
  await fc.assert(
    fc.property(STORY, async (story) => {
      const holds = story.holds.map((hold) => ({ ...hold, isReleased: true }));
      expect((await play({ ...story, holds, faults: [] })).answer).toBe('safe');
    }),
    { numRuns: runs(15) },
  );
});

it('the verdict is never safe for a period with a lost lock, no matter when the locks are discovered or the exporter restarts', async () => {
  const config = '{ discover: true, reveal-keys: true }';
  const seen = { safe: 0, safeAfterLoss: 0, other: 0 };
  const stories = fc.record({
    holds: fc.array(fc.record({ ...HOLD_FIELDS, isReleased: fc.boolean() }), { minLength: 1, maxLength: 3 }),
    foundAtMs: between(1, 2 * STORY_MS),
    restart: fc.option(fc.record({ atMs: between(1, 2 * STORY_MS), forMs: fc.constantFrom(30, 3000) })),
  });
  await fc.assert(
    fc.property(stories, async ({ holds, foundAtMs, restart }) => {
      let bench = simulatedStore(config);
      const { clock, server } = bench;
      await clock.advance(500);
      await bench.healthy();
      for (const [index, { key, atMs, leaseMs, usedPercent, isReleased }] of holds.entries()) {
        const lock = [`pay:${key}`, String(index).padStart(32, 'f')] as const;
        clock.setTimer(() => server.take(...lock, leaseMs), atMs);
        if (isReleased) clock.setTimer(() => server.release(...lock), atMs + (leaseMs * usedPercent) / 100);
      }
      clock.setTimer(() => bench.find('pay:1', 'pay:2'), foundAtMs);
      let knewOfLoss = false;
      if (restart) {
        await clock.advance(restart.atMs);
        knewOfLoss = bench.store.state.findings.shown().length > 0;
        const earlier = bench.end();
        await clock.advance(restart.forMs);
        bench = simulatedStore(config, earlier);
      }
      await clock.advance(2 * STORY_MS + 5000);
      bench.find('pay:1', 'pay:2');
      server.take('pay:9', 'e'.repeat(32), 60_000);
      await clock.advance(10_000);
      const { answer, sinceAtMs } = bench.answers().verdict();
      const sinceMs = sinceAtMs - clock.wallMs() + clock.monoMs();
      void bench.store.close();
      expect(bench.faults).toEqual([]);
      const losses = server.holds.flatMap(({ end }) => (end?.how === 'expired' ? [end.atMs] : []));
      if (knewOfLoss || losses.some((atMs) => atMs >= sinceMs)) expect(answer).not.toBe('safe');
      seen[answer !== 'safe' ? 'other' : losses.length > 0 ? 'safeAfterLoss' : 'safe'] += 1;
    }),
    { numRuns: runs(80) },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(0);
});

it.each([
  [30_000, 'safe'],
  [1500, 'unknown'],
])(
  'when the exporter stalls for one second in five, the verdict for leases of %i ms is %s',
  async (leaseMs, answer) => {
    const bench = simulatedStore();
    const { clock, server } = bench;
    await clock.advance(500);
    for (let turn = 0; turn < 200; turn += 1) {
      if (turn % 20 === 10) server.stall(1000);
      const lock = [`lock:stock:${turn % 7}`, String(turn).padStart(32, 'f')] as const;
      server.take(...lock, leaseMs);
      await clock.advance(150);
      server.release(...lock);
      await clock.advance(100);
    }
    await clock.advance(5000);
    expect([bench.answers().verdict().answer, bench.faults]).toEqual([answer, []]);
    void bench.store.close();
  },
);
