import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { LockEvent } from '../../../../../../contract/wire/event.js';
import type { SplitBrain, SplitBrainEnd } from '../../../../../../exporter/findings/finding.js';
import { LedgerBench, WALL_MS } from '../../../../../unit/exporter/sources/client/batches.js';
import { acquired, release } from '../../../../../unit/exporter/sources/client/events.js';

/** One hold of the lock, as it really was. */
interface TrueHold {
  readonly owner: string;
  readonly master: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A batch of a client, and its arrival. */
interface Batch {
  readonly producer: string;
  readonly sentMs: number;
  readonly comesMs: number;
  readonly events: readonly LockEvent[];
}

const clock = fc.integer({ min: -100_000, max: 100_000 });
/** Each master has one client, which takes the lock again and again; what comes first makes the clocks known. */
const master = fc.record({
  aheadMs: clock,
  clientAheadMs: clock,
  holds: fc.array(fc.record({ gapMs: fc.nat({ max: 3000 }), workMs: fc.nat({ max: 5000 }) }), {
    minLength: 3,
    maxLength: 6,
  }),
  /** Of a command there and back, between two batches, and of a batch there and back. */
  wayMs: fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 7, maxLength: 7 }),
  pauseMs: fc.array(fc.integer({ min: 20, max: 400 }), { minLength: 5, maxLength: 5 }),
  batchMs: fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 11, maxLength: 11 }),
});
type Master = typeof master extends fc.Arbitrary<infer T> ? T : never;

/** Above all that batches and commands take: an overlap that is longer must be found. */
const MUST_FIND_MS = 2500;

/** Takes the numbers in turn, for ever. */
function turns(numbers: readonly number[]): () => number {
  let at = 0;
  return () => numbers[at++ % numbers.length] ?? 0;
}

function play(number: number, { aheadMs, clientAheadMs, holds, wayMs, pauseMs, batchMs }: Master) {
  const [way, pause, travel] = [turns(wayMs), turns(pauseMs), turns(batchMs)];
  const told: { atMs: number; event: LockEvent }[] = [];
  const truth: TrueHold[] = [];
  let nowMs = 0;
  const redisUs = (ms: number) => (WALL_MS + ms + aheadMs) * 1000;
  const tell = (atMs: number, event: LockEvent) =>
    void told.push({
      atMs,
      event: { ...event, atMs: WALL_MS + atMs + clientAheadMs, serverId: `m${number}` },
    });
  holds.forEach(({ gapMs, workMs }, index) => {
    const owner = `${number}${index}`.padStart(16, '0');
    const sentMs = nowMs + gapMs;
    const fromMs = sentMs + way();
    const hereMs = fromMs + way();
    const untilMs = hereMs + workMs;
    const releasedMs = untilMs + way();
    nowMs = releasedMs + way();
    truth.push({ owner, master: number, fromMs, untilMs });
    const who = { owner, fence: redisUs(fromMs) };
    tell(hereMs, acquired({ ...who, serverUs: redisUs(fromMs), waitMs: hereMs - sentMs }));
    const end = { serverUs: redisUs(releasedMs), settledUs: redisUs(untilMs) };
    tell(nowMs, release({ ...who, ...end, outcome: 'released', lost: false }));
  });
  const batches: Batch[] = [];
  for (let sentMs = 1; told.length > 0;) {
    const events = told.filter(({ atMs }) => atMs <= sentMs).map(({ event }) => event);
    told.splice(0, events.length);
    const comesMs = sentMs + travel();
    batches.push({ producer: `p${number}`, sentMs: sentMs + clientAheadMs, comesMs, events });
    sentMs = comesMs + travel() + pause();
  }
  return { truth, batches };
}

it('a split brain is certain only if two holds really overlapped, and long overlaps are always found, for any clock skew', async () => {
  const seen = { certain: 0, likely: 0, must: 0, apart: 0 };
  const property = fc.property(master, master, (one, another) => {
    const [a, b] = [play(1, one), play(2, another)];
    const bench = new LedgerBench();
    const startMs = bench.nowMs;
    const found: (SplitBrain | SplitBrainEnd)[] = [];
    for (const batch of [...a.batches, ...b.batches].sort((x, y) => x.comesMs - y.comesMs)) {
      bench.nowMs = startMs + batch.comesMs;
      const { producer, events, sentMs } = batch;
      const findings = bench.send(producer, { events, sentAtMs: WALL_MS + sentMs });
      for (const finding of findings)
        if (finding.kind === 'split_brain' || finding.kind === 'split_brain_end') found.push(finding);
    }
    const truth = [...a.truth, ...b.truth];
    const metMs = (x: TrueHold, y: TrueHold) => Math.min(x.untilMs, y.untilMs) - Math.max(x.fromMs, y.fromMs);
    const last = new Map(found.map((one) => [[one.holder.owner, one.other.owner].sort().join(), one]));
    for (const { certain, holder, other, lengthMs, uncertaintyMs } of last.values()) {
      seen[certain ? 'certain' : 'likely'] += 1;
      const [x, y] = [holder, other].map(({ owner }) => truth.find((hold) => hold.owner === owner));
      if (!certain || !x || !y) continue;
      expect(metMs(x, y)).toBeGreaterThan(0);
      expect(Math.abs(lengthMs - metMs(x, y))).toBeLessThanOrEqual(uncertaintyMs);
    }
    for (const x of a.truth) {
      const longest = Math.max(...b.truth.map((y) => metMs(x, y)));
      if (longest <= 0) seen.apart += 1;
      if (longest < MUST_FIND_MS) continue;
      seen.must += 1;
      const isFound = found.some(
        ({ certain, holder, other }) => certain && [holder.owner, other.owner].includes(x.owner),
      );
      expect(isFound, `${x.owner} met another for ${longest} ms`).toBe(true);
    }
  });
  await fc.assert(property, { numRuns: 300 });
  for (const [what, count] of Object.entries(seen)) expect(count, what).toBeGreaterThan(10);
});
