import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { wholeFinding } from '../../../../exporter/findings/list.js';
import { freedByPerson } from '../../../../exporter/store/events/freed-by-person.js';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import { readSeries } from '../metrics/page-reader.js';
import { bench, noteOf } from './lost-hold.js';
import { type makeStore, START_MS } from './make-store.js';
import { HOLD, KEY } from './marked-hold.js';

it.each(['note note', 'grant note', 'trace note', 'report note', 'expiry trace post', 'report post'])(
  'one hold has one count and one finding in the order: %s',
  async (order) => {
    const { play, counts, findings } = await bench();
    await play(order);
    expect(Object.values(await counts())).toEqual([1]);
    expect(findings()).toMatchObject([{ kind: 'lost', holder: { owner: HOLD.owner, instance: 'shop-1' } }]);
  },
);

it.each([
  [[], undefined],
  [['--reveal-keys'], KEY],
])('with %j, a note alone pages and shows the key as %s', async (argv, key) => {
  const { play, counts, findings, lines, values, answers } = await bench({ argv });
  await play('note');
  expect(await counts()).toEqual({ note: 1 });
  expect(findings()[0]?.key).toBe(key);
  expect(answers.finding(findings()[0]?.id ?? '')).toMatchObject({
    cause: 'slow_work',
    paging: { pages: true },
  });
  expect(lines).toMatchObject([{ level: 'warn', holderInstance: 'shop-1' }]);
  expect(JSON.stringify(lines)).not.toContain(KEY);
  expect(await values('resource_source_info', 'source')).not.toHaveProperty('client');
});

it('a post that follows its note soon keeps its label', async () => {
  const { play, steps, wait, counts } = await bench();
  await play('grant');
  steps.note?.();
  await wait(2);
  await play('post');
  expect(await counts()).toEqual({ deadline: 1 });
});

it('the trace waits for the note, which has the resource that the client chose', async () => {
  const { steps, write, wait, values } = await bench();
  await wait(15);
  steps.trace?.();
  write(noteOf({ resource: 'chosen' }));
  await wait();
  expect(await values('lost_total', 'resource')).toEqual({ chosen: 1 });
});

describe('work that outlives its key after maxHoldMs', () => {
  it.each([
    'maxHold outlivedPost trace',
    'maxHold outlivedPost outlivedNote',
    'maxHold outlivedNote expiry trace outlivedPost',
    'outlivedNote maxHold outlivedPost',
    'outlivedNote expiry trace',
  ])('pages without a second count: %s', async (order) => {
    const { play, counts, times, findings, answers } = await bench();
    await play(order);
    expect(await counts()).toEqual(order.includes('maxHold') ? { max_hold: 1 } : {});
    expect(await times()).toHaveProperty('lost');
    expect(findings().map(({ id }) => answers.finding(id)?.paging.pages)).toEqual([true]);
  });

  it('is no warning while it may still stop in time', async () => {
    const { play, times, lines } = await bench();
    await play('maxHold');
    expect([await times(), lines.map(({ level }) => level)]).toEqual([{}, ['info']]);
  });
});

describe('a note from before the start', () => {
  it('gives a finding and its time, and leaves the count to a post', async () => {
    const { write, wait, play, counts, times, findings } = await bench();
    write(noteOf(), 61_050);
    await wait();
    expect([await counts(), await times()]).toEqual([{}, { lost: START_MS / 1000 - 60 }]);
    await play('post');
    expect([await counts(), findings().length]).toEqual([{ deadline: 1 }, 1]);
  });

  it('joins its saved finding, also that of a failover', async () => {
    const [first, next] = [await bench(), await bench({ seed: 2 })];
    first.redis.failoverMs = first.clock.monoMs();
    await first.play('note');
    for (const kept of first.store.state.findings.list.all())
      next.store.state.restoreFinding(wholeFinding(kept));
    next.write(noteOf(), 60_000);
    await next.wait();
    expect([next.findings(), Object.keys(await next.times()), next.lines]).toEqual([
      first.findings(),
      ['failover', 'incident'],
      [],
    ]);
  });
});

it.each([
  [500, 'failover'],
  [5000, 'note'],
])('a loss %i ms after a failover, in a hold of a second, counts as %s', async (afterMs, label) => {
  const { redis, clock, play, counts } = await bench();
  redis.failoverMs = clock.monoMs() - afterMs;
  await play('note');
  expect(await counts()).toEqual({ [label]: 1 });
});

it('the note of a lock that a person freed does not page, also after a restart', async () => {
  const [first, next] = [await bench(), await bench()];
  freedByPerson(first.store.state, HOLD.owner);
  new SavedWatch(next.store.state).restore(new SavedWatch(first.store.state).save(), {
    isStillWatched: false,
  });
  for (const { play, times, findings } of [first, next]) {
    await play('note');
    expect([await times(), findings()]).toEqual([{}, []]);
  }
});

it.each([
  [[], 'note', 0, 1],
  [[], 'grant note', 1, 0],
  [['--discover'], 'note', 1, 0],
  [['--discover', '--ignore', 'stock:*'], 'note', 0, 0],
])(
  'with %j and "%s", an unselected key has %i findings and %i warnings',
  async (argv, order, found, warned) => {
    const { play, findings, lines, store } = await bench({ argv, selects: () => false });
    await play(order);
    expect([findings().length, store.state.noteStatus.warnings().length]).toEqual([found, warned]);
    expect(lines.filter(({ notes }) => notes === 1)).toHaveLength(1 - found);
  },
);

it('bad notes are counted once, and do not hide the next', async () => {
  const { write, play, counts, values } = await bench();
  for (const json of [
    '{',
    'null',
    '{}',
    noteOf().padEnd(3001),
    noteOf({ owner: 'x' }),
    noteOf({ by: 'max_hold' }),
  ])
    write(json);
  await play('note');
  expect(await values('exporter_events_rejected_total', 'reason')).toEqual({
    not_an_object: 2,
    missing_field: 1,
    out_of_range: 1,
    bad_format: 1,
    unknown_word: 1,
  });
  expect(await counts()).toEqual({ note: 1 });
});

it('notes name a bounded number of new resources, and all count', async () => {
  const { write, wait, values } = await bench();
  for (let id = 0; id < 100; id += 1) write(noteOf({ owner: ownerDigest(`${id}`), resource: `r${id}` }));
  await wait();
  expect(Object.values(await values('lost_total', 'resource')).sort()).toEqual([...Array(40).fill(1), 60]);
});

it.each([
  ['ok', 'some', '', 'yes', 'note'],
  ['ok', 'none', '', 'at_times', 'lossNotes: false'],
  ['ok', 'none', 'note', 'yes', 'note'],
  ['refused', 'some', '', 'at_times', '+xrevrange'],
  ['refused', 'none', '', 'no', '+xrevrange'],
] as const)(
  'with notes %s and %s other exporters, after "%s" a loss would page: %s',
  async (state, others, order, pages, text) => {
    const { notes, connections, play, answers } = await bench();
    notes.state = state;
    connections.others = others;
    await play(order);
    expect(answers.resources()).toMatchObject([{ paging: { pages, text: expect.stringContaining(text) } }]);
  },
);

describe('the counter of noted losses', () => {
  const noted = async ({ metrics }: Pick<ReturnType<typeof makeStore>, 'metrics'>) =>
    [...(await readSeries(metrics))].flatMap(([name, value]) => (name.includes('by="note"') ? [value] : []));

  it('is 0 before the first loss, which raises the same series', async () => {
    const made = await bench();
    await made.wait();
    expect(await noted(made)).toEqual([0]);
    await made.play('note');
    expect(await noted(made)).toEqual([1]);
  });

  it('is absent while notes cannot be read', async () => {
    const made = await bench();
    made.notes.state = 'refused';
    await made.play('grant');
    expect(await noted(made)).toEqual([]);
  });

  it('is absent for the locks of other libraries', async () => {
    const made = await bench();
    const reply = Buffer.from('0f8fad5bd9cb469fa16570867728950e');
    made.watch('lock:mail:1', {
      state: 'there',
      type: 'string',
      leftMs: 60_000,
      owner: ownerDigest(reply),
      reply,
    });
    await made.wait();
    expect(made.store.state.coverage.shown()).toHaveLength(2);
    expect(await noted(made)).toEqual([0]);
  });
});
