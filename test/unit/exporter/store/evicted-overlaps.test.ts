import { expect, it } from 'vitest';
import { DEFAULT_FINDING_LIMITS, wholeFinding } from '../../../../exporter/findings/list.js';
import { acquired, BATCH, lost, release } from '../sources/client/events.js';
import { bench } from './lost-hold.js';
import { at, HOLD } from './marked-hold.js';

const LOSS = { by: 'deadline', sinceGrantMs: 1000, leaseMs: 1000 } as const;
const END = { leaseMs: 1000, holdMs: 4000, committedMs: 3900, settledUs: at(4000), serverUs: at(4001) };
const NEXT = { latestFence: 101, latestGrantUs: at(2000), hadOtherHolder: true };

/** Plays the reports of one hold. `evict` empties the list, and `saved` has the findings at `save` and at the end. */
async function story(order: string) {
  const site = await bench();
  const { clientEvents, state } = site.store;
  const { list } = state.findings;
  const events = {
    grant: acquired({ ...HOLD, leaseMs: 1000, serverUs: at(0) }),
    post: lost({ ...HOLD, ...LOSS }),
    release: release({ ...HOLD, ...END, ...NEXT }),
    unprovenRelease: release({ ...HOLD, ...END }),
    next: acquired({ ...HOLD, owner: 'b'.repeat(16), fence: 101, serverUs: at(2000) }),
  };
  const saved: ReturnType<typeof wholeFinding>[] = [];
  for (const [name, event] of Object.entries(events))
    site.steps[name] = () => clientEvents.applyEvents([event], BATCH);
  site.steps.save = () => saved.push(...list.all().map(wholeFinding));
  site.steps.evict = () => {
    list.limitTo({ grave: 0, expiries: 0 });
    list.limitTo(DEFAULT_FINDING_LIMITS);
  };
  await site.play(order);
  // The client sends no heartbeats between the steps, so its holds also count as abandoned.
  const isOfLoss = ({ kind }: { kind: string }) => kind !== 'abandoned';
  saved.push(...list.all().map(wholeFinding));
  return { ...site, findings: () => site.findings().filter(isOfLoss), saved: saved.filter(isOfLoss) };
}

it.each([
  'grant post evict release',
  'grant post evict next release',
  'grant post evict unprovenRelease next',
  'grant post unprovenRelease evict next',
])('an overlap is listed and pages after its loss was evicted, in the order: %s', async (order) => {
  const [kept, evicted] = [await story(order.replace('evict', 'wait')), await story(order)];
  expect(evicted.findings()).toMatchObject([{ kind: 'overlap', other: kept.findings()[0]?.other }]);
  expect(Object.values(await evicted.counts())).toEqual([1]);
  expect(await evicted.times()).toEqual(await kept.times());
});

it.each(['trace post', 'trace note', 'sample post', 'sample note', 'note post', 'post note'])(
  'an evicted loss is not listed, counted or published again by later evidence: %s',
  async (sources) => {
    const [first, second] = sources.split(' ');
    const [kept, evicted] = [
      await story(`grant ${first} wait ${second}`),
      await story(`grant ${first} evict ${second}`),
    ];
    expect([kept.findings().length, evicted.findings()]).toEqual([1, []]);
    expect([await evicted.counts(), await evicted.times()]).toEqual([
      await kept.counts(),
      await kept.times(),
    ]);
  },
);

it.each(['its own', 'another'])(
  'a restart lists only the overlap of a hold whose evicted loss 0.6 saved with %s id',
  async (which) => {
    const [{ saved }, next] = [await story('grant post save release'), await bench({ seed: 2 })];
    expect(saved.map(({ kind }) => kind)).toEqual(['lost', 'overlap']);
    for (const [index, one] of saved.entries())
      next.store.state.restoreFinding(which === 'another' ? { ...one, id: `${index}`.repeat(12) } : one);
    await next.play('note');
    expect([next.findings().map(({ kind }) => kind), await next.counts()]).toEqual([['overlap'], {}]);
  },
);

it('lists every overlap with its late commit after a storm', async () => {
  const { store, findings, counts } = await bench();
  const holds = Array.from({ length: 800 }, (_, id) => {
    const digest = id.toString(16).padStart(16, '0');
    return { lock: digest, owner: digest };
  });
  const events = [
    ...holds.map((hold) => acquired({ ...hold, leaseMs: 1000, serverUs: at(0) })),
    ...holds.map((hold) => lost({ ...hold, ...LOSS })),
    ...holds.map((hold, id) => release({ ...hold, ...END, ...(id % 4 ? { hadOtherHolder: false } : NEXT) })),
  ];
  store.clientEvents.applyEvents(events, BATCH);
  const overlaps = findings().filter(({ kind }) => kind === 'overlap');
  expect(overlaps.map(({ damage }) => damage?.commit)).toEqual(Array(200).fill('without_lock'));
  expect(await counts()).toEqual({ deadline: 800 });
});
