import fc from 'fast-check';
import { expect, test } from 'vitest';
import { runs } from '../../../support/properties.js';
import { CHECKS } from './checks.js';
import { type Step, type Story, World } from './world.js';

const act = fc.oneof(
  { weight: 8, arbitrary: fc.constant<Step['act']>('acquire') },
  { weight: 2, arbitrary: fc.constantFrom<Step['act']>('release', 'pause', 'release and pause') },
  {
    weight: 3,
    arbitrary: fc.constantFrom<Step['act']>('kill', 'close', 'cut off', 'delete', 'flush', 'fail over'),
  },
  {
    weight: 2,
    arbitrary: fc.constantFrom<Step['act']>('refuse', 'reject', 'restart exporter', 'pause exporter'),
  },
);

const stories: fc.Arbitrary<Story> = fc.record({
  steps: fc.array(fc.record({ waitMs: fc.integer({ min: 1, max: 1500 }), act, pod: fc.nat(2) }), {
    minLength: 10,
    maxLength: 40,
    size: 'max',
  }),
  seed: fc.nat(),
  hasSidecars: fc.boolean(),
  ids: fc.constantFrom('known', 'known', 'known', 'hidden', 'cluster'),
});

/** A pod pauses twice while the reply to its release is on its way. */
const PAUSED_TWICE = Array.from({ length: 10 }, (_, seed): [Story] => {
  const acts = ['acquire', 'release and pause', 'pause', 'acquire', 'acquire', 'acquire'] as const;
  const steps = acts.map((act) => ({ waitMs: 800, act, pod: 0 }));
  return [{ steps, seed, hasSidecars: false, ids: 'known' }];
});

/** The test proves little unless its stories meet each of these. */
const WANTED = [
  ...['killed while holding', 'closed while holding', 'a failover kept keys', 'a failover lost keys'],
  ...['a batch came twice', 'a batch was refused', 'a batch was rejected', 'events were dropped'],
  ...['a set was asked for', 'a restart during a hold', 'holders that must be unsure'],
  ...['renew', 'check', 'release', 'reports'].map((proof) => `overlap proven by ${proof}`),
  ...['exact length', 'approximate length', 'several others', 'overlap_other', 'ghost_holder'],
  ...['abandoned', 'abandoned, taken over', 'a hold that must be abandoned'],
  ...['a key is held', 'a key is foreign', 'a key is orphan', 'an orphan that must be found'],
];

test('under random faults, the ledger reports nothing false, and each provable overlap once per exporter run', async () => {
  const met = new Set<string>();
  const property = fc.asyncProperty(stories, async (story) => {
    const world = new World(story);
    await world.play();
    for (const run of world.runs) {
      for (const check of Object.values(CHECKS)) check(run, world);
      for (const { finding } of run.found) world.met.add(finding.kind);
    }
    for (const name of world.met) met.add(name);
  });
  await fc.assert(property, { numRuns: runs(300), examples: PAUSED_TWICE });
  expect(WANTED.filter((name) => !met.has(name))).toEqual([]);
});
