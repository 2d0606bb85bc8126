import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { propertySeed, runs } from '../../../support/properties.js';
import { CHECKS } from './checks.js';
import { type Step, type Story, World } from './world.js';

// With small batches, a queue of events or a set of holds often takes several of them.
vi.mock(import('../../../../contract/wire/constants.js'), async (original) =>
  Object.assign({ ...(await original()) }, { MAX_BATCH_EVENTS: 4, MAX_BATCH_HOLDS: 2 }),
);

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

/** The test proves little unless at least this many stories meet each situation. */
const WANTED: Readonly<Record<string, number>> = {
  // Clients.
  'granted while another works': 100,
  'taken without a fence': 20,
  'renew: renewed': 100,
  'renew: expired': 50,
  'renew: stolen': 10,
  'check: expired': 50,
  'check: stolen': 10,
  'lost by deadline': 100,
  'release: unknown': 30,
  'killed while holding': 20,
  'closed while holding': 20,
  // Redis.
  'a failover kept keys': 20,
  'a failover lost keys': 20,
  'a client stayed with the old master': 20,
  'fences were lost': 30,
  // Between client and exporter.
  'a batch came late': 100,
  'a batch came twice': 100,
  'a batch came after a later one': 3,
  'a batch was missed': 10,
  'a batch was refused': 20,
  'a batch was rejected': 10,
  'events were dropped': 10,
  'a set was asked for': 10,
  'a set came in parts': 10,
  // Exporters.
  'a restart during a hold': 20,
  'an exporter was paused': 30,
  'a client was unsure': 20,
  // Findings.
  'overlap proven by renew': 3,
  'overlap proven by check': 3,
  'overlap proven by release': 50,
  'overlap proven by reports': 20,
  'exact length': 50,
  'approximate length': 20,
  'several others': 3,
  overlap_other: 5,
  ghost_holder: 5,
  abandoned: 50,
  'abandoned, taken over': 10,
  'a hold that must be abandoned': 10,
  'a key is held': 100,
  'a key is foreign': 100,
  'a key is orphan': 50,
  'an orphan that must be found': 10,
  'holders that must be unsure': 20,
};

test('under random faults, the ledger reports nothing false, and each provable overlap once per exporter run', async () => {
  const met = new Map<string, number>();
  const property = fc.property(stories, async (story) => {
    const world = new World(story);
    await world.play();
    for (const run of world.runs) {
      for (const check of Object.values(CHECKS)) check(run, world);
      for (const { finding } of run.found) world.met.add(finding.kind);
    }
    for (const name of world.met) met.set(name, (met.get(name) ?? 0) + 1);
  });
  await fc.assert(property, { numRuns: runs(1500), examples: PAUSED_TWICE });
  const rare = Object.entries(WANTED).filter(([name, least]) => (met.get(name) ?? 0) < least);
  expect(rare, `met with the seed ${propertySeed()}: ${JSON.stringify([...met])}`).toEqual([]);
});
