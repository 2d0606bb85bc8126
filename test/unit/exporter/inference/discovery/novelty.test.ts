import { expect, it } from 'vitest';
import { Novelty } from '../../../../../exporter/inference/discovery/novelty.js';
import { SeenKeys } from '../../../../../exporter/inference/discovery/seen-keys.js';
import { TracedShapes } from '../../../../../exporter/inference/discovery/traced-shapes.js';

const token = (leftMs: number) =>
  ({ state: 'there', type: 'string', owner: null, reply: Buffer.from('3f9a7c1e5b2d4f60'), leftMs }) as const;

it('discovery slows its scan while it finds nothing new, and speeds up for a new key pattern', () => {
  const seen = new SeenKeys();
  const novelty = new Novelty(seen, () => undefined);
  expect([0, 29_000, 30_000].map((ms) => novelty.stepPauseMs(ms))).toEqual([0, 0, 250]);
  seen.add('order:1', token(5000), 0, 'scan');
  expect([31_000, 61_000].map((ms) => novelty.stepPauseMs(ms))).toEqual([0, 250]);
  seen.add('order:2', token(5000), 0, 'scan');
  expect(novelty.stepPauseMs(62_000)).toBe(250);
});

it('discovery speeds up its scan when MONITOR shows a rarely used lock candidate, but not for a frequent one', () => {
  const trace = new TracedShapes();
  const novelty = new Novelty(new SeenKeys(), () => trace);
  const pauseAfterWrite = (ms: number) => {
    trace.mayBeLock(`job:${ms}`, ms);
    return novelty.stepPauseMs(ms);
  };
  expect([0, 60_000, 120_000, 3_600_000].map(pauseAfterWrite)).toEqual([0, 2000, 2000, 0]);
});

it('discovery reads few keys of a pattern already seen in MONITOR, but keeps reading a key that it is following', () => {
  const [trace, seen] = [new TracedShapes(), new SeenKeys()];
  const novelty = new Novelty(seen, () => trace);
  const admitted = (name: string, ms: number) =>
    Array.from({ length: 1000 }, (_, id) => `${name}:${id}`).filter((key) => novelty.admits(key, ms)).length;
  trace.written('page:1', 'unconditionally');
  expect([admitted('page', 0), admitted('other', 0), admitted('page', 5000)]).toEqual([30, 300, 1]);
  seen.add('page:7', token(5000), 0, 'change');
  expect(['page:7', 'page:8'].map((key) => novelty.admits(key, 5000))).toEqual([true, false]);
});

it('discovery polls a key with a ten-minute TTL fewer than 20 times, and still sees that it expired', () => {
  const seen = new SeenKeys();
  seen.add('session:1', token(600_000), 0, 'scan');
  let polls = 0;
  for (let ms = 1000; ms < 700_000; ms += 2000)
    for (const { name } of seen.held().filter((key) => key.isPollDue(ms))) {
      polls += 1;
      seen.add(name, ms < 600_000 ? token(600_000 - ms) : { state: 'gone' }, ms, 'change');
    }
  expect(polls).toBeLessThan(20);
  expect(seen.families()[0]?.keys).toMatchObject([{ expired: 1, released: 0 }]);
});

it('discovery counts no release for a key that may have been evicted since its last poll', () => {
  const seen = new SeenKeys();
  seen.add('session:1', token(600_000), 0, 'scan');
  seen.confirmReleases(true);
  seen.add('session:1', { state: 'gone' }, 60_000, 'change');
  seen.confirmReleases(false);
  expect(seen.families()[0]?.keys).toMatchObject([{ isHeld: false, released: 0 }]);
});
