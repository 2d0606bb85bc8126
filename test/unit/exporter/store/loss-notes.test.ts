import { describe, expect, it, vi } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { END_DELAY_MS } from '../../../../contract/loss-notes.js';
import { judgeFinding } from '../../../../exporter/findings/kinds.js';
import { wholeFinding } from '../../../../exporter/findings/list.js';
import type { BatchFacts } from '../../../../exporter/sources/client/read-batch.js';
import { freedByPerson } from '../../../../exporter/store/losses/freed-by-person.js';
import { mergeFindings } from '../../../../exporter/store/queries/merge-answers.js';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import { readSeries } from '../metrics/page-reader.js';
import { acquired, BATCH } from '../sources/client/events.js';
import { bench, noteOf } from './lost-hold.js';
import { type makeStore, START_MS } from './make-store.js';
import { HOLD, KEY } from './marked-hold.js';

it.each(['note note', 'grant note', 'trace note', 'report note', 'expiry trace post', 'report post'])(
  'counts and lists a lost lock once when its evidence arrives in the order: %s',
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
])(
  'a loss note alone creates a finding that pages, and that shows the lock key only with --reveal-keys (flags: %j)',
  async (argv, key) => {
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
  },
);

it('labels a loss by the client’s event, not by its loss note, when the event arrives shortly after the note', async () => {
  const { play, steps, wait, counts } = await bench();
  await play('grant');
  steps.note?.();
  await wait(2);
  await play('post');
  expect(await counts()).toEqual({ deadline: 1 });
});

it('counts a traced loss under the resource that the client chose, by waiting for its loss note', async () => {
  const { steps, write, wait, values } = await bench();
  await wait(15);
  steps.trace?.();
  write(noteOf({ resource: 'chosen' }));
  await wait();
  expect(await values('lost_total', 'resource')).toEqual({ chosen: 1 });
});

describe('work that continues after maxHoldMs until its key expires', () => {
  it.each([
    'maxHold outlivedPost trace',
    'maxHold outlivedPost outlivedNote',
    'maxHold outlivedNote expiry trace outlivedPost',
    'outlivedNote maxHold outlivedPost',
    'outlivedNote expiry trace',
    'maxHold expiry trace outlivedNote outlivedPost',
  ])('pages and counts as one loss when the evidence arrives in the order: %s', async (order) => {
    const { play, counts, times, findings, answers } = await bench();
    await play(order);
    const { max_hold: reached = 0, ...losses } = await counts();
    expect([reached, Object.values(losses)]).toEqual([Number(order.includes('maxHold')), [1]]);
    expect(await times()).toHaveProperty('lost');
    expect(findings().map(({ id }) => answers.finding(id)?.paging.pages)).toEqual([true]);
  });

  it('is logged only as info, and does not page, while its key has not yet expired', async () => {
    const { play, counts, times, lines } = await bench();
    await play('maxHold');
    expect(await counts()).toEqual({ max_hold: 1 });
    expect([await times(), lines.map(({ level }) => level)]).toEqual([{}, ['info']]);
  });
});

describe('a loss note written before the exporter started', () => {
  it('creates a finding with its original time, but is counted only when the client’s event arrives', async () => {
    const { write, wait, play, counts, times, findings } = await bench();
    write(noteOf(), 61_050);
    await wait();
    expect([await counts(), await times()]).toEqual([{}, { lost: START_MS / 1000 - 60 }]);
    await play('post');
    expect([await counts(), findings().length]).toEqual([{ deadline: 1 }, 1]);
  });

  it('is merged into its restored finding without a new log line, and still counts as part of its failover', async () => {
    const [first, next] = [await bench(), await bench({ seed: 2 })];
    first.redis.failoverMs = first.clock.monoMs();
    const note = noteOf({}, { watchdog: true });
    first.write(note);
    await first.wait();
    for (const kept of first.store.state.findings.list.all())
      next.store.state.restoreFinding(wholeFinding(kept));
    next.write(note, 60_000);
    await next.wait();
    expect([next.findings(), Object.keys(await next.times()), next.lines]).toEqual([
      first.findings(),
      ['failover', 'incident'],
      [],
    ]);
  });
});

it.each([
  [500, 'failover', true],
  [5000, 'note', true],
  [500, 'note', false],
])(
  'a loss note for a 1 s hold that arrives %i ms after a failover is counted with detected_by="%s" (watchdog: %s)',
  async (afterMs, label, watchdog) => {
    const { redis, clock, write, wait, counts } = await bench();
    redis.failoverMs = clock.monoMs() - afterMs;
    write(noteOf({}, { watchdog }));
    await wait();
    expect(await counts()).toEqual({ [label]: 1 });
  },
);

it('counts a loss under its failover if the clock of the new master is a minute ahead', async () => {
  const { redis, clock, write, wait, counts } = await bench();
  redis.failoverMs = clock.monoMs() - 500;
  const atMs = clock.wallMs();
  write(noteOf({ atMs }, { watchdog: true, grantUs: (atMs - 1000) * 1000 }), 0, atMs + 60_000);
  await wait();
  expect(await counts()).toEqual({ failover: 1 });
});

describe('a loss note that waited 4 s in a blocked Redis', () => {
  /** The lease of 1 s has just ended, half a second into the stall. Redis writes the note when the stall ends. */
  async function afterStall({ endMs = 5000, clientAheadMs = 0, grantAheadMs = 0, idAheadMs = 0, ageMs = 0 }) {
    const site = await bench();
    const { redis, clock, write, wait } = site;
    const [lostAtMs, fromMs] = [clock.wallMs(), clock.monoMs() - 500];
    await clock.advance(4000);
    redis.stall = { fromMs, untilMs: clock.monoMs() };
    const hold = { grantUs: (lostAtMs - 1000 + grantAheadMs) * 1000, work: { endMs } };
    write(noteOf({ atMs: lostAtMs + clientAheadMs }, hold), ageMs, clock.wallMs() + idAheadMs);
    await wait();
    return site;
  }

  it.each([
    { work: 'ended with the stall', cause: 'stall' },
    { work: 'ended 4 s before the stall did', endMs: 1100, cause: 'slow_work' },
    {
      work: 'ended with the stall, on a machine whose clock is behind',
      clientAheadMs: -60_000,
      cause: 'stall',
    },
    { work: 'ended with the stall, on a node whose clock is behind', grantAheadMs: -60_000, cause: 'stall' },
    {
      work: 'ended with the stall, and the ids of the stream are ahead',
      idAheadMs: 60_000,
      ageMs: -60_000,
      cause: 'stall',
    },
  ])('gets the cause $cause if the work $work', async ({ cause, ...staged }) => {
    const { findings } = await afterStall(staged);
    expect(findings()).toMatchObject([{ cause, stallMs: 4500 }]);
  });

  it('still counts and pages if the clock of Redis has jumped an hour ahead', async () => {
    const { counts, times } = await afterStall({ idAheadMs: 3_600_000 });
    expect(await counts()).toEqual({ note: 1 });
    expect((await times()).lost).toBeGreaterThan(START_MS / 1000);
  });
});

it('no longer blames a stall for slow work once the stall has gone on long after that work', async () => {
  const { redis, clock, write, wait, findings } = await bench();
  const lostMs = clock.monoMs();
  redis.stall = { fromMs: lostMs - 500, untilMs: lostMs + 1500 };
  write(noteOf({}, { work: { endMs: 2500 } }));
  await wait();
  expect(findings()).toMatchObject([{ cause: 'stall' }]);
  redis.stall = { ...redis.stall, untilMs: lostMs + 6000 };
  await wait();
  expect(findings()).toMatchObject([{ cause: 'slow_work', stallMs: 6500 }]);
});

describe('a live holder whose lock a person has freed', () => {
  const FREED = { kind: 'lost', isFreed: true, cause: 'deleted', publishedAs: [] };
  /** The bench's client sends no heartbeats, so its hold is also listed as abandoned. */
  const isLoss = ({ kind }: { readonly kind: string }) => kind !== 'abandoned';

  it.each(['note', 'note note', 'note trace', 'grant post', 'grant post note', 'grant note post'])(
    'is listed and logged once, without a count or a page, when its evidence arrives in the order: %s',
    async (order) => {
      const { store, play, counts, times, findings, answers, lines } = await bench();
      freedByPerson(store.state, HOLD.owner);
      await play(order);
      expect([await counts(), await times(), lines.length]).toEqual([{}, {}, 1]);
      expect(findings().filter(isLoss)).toMatchObject([FREED]);
      expect(findings().filter(isLoss).map(judgeFinding)[0]?.advice).toMatch(
        /its end. A person freed the lock/,
      );
      expect(answers.finding(findings()[0]?.id ?? '')?.paging).toEqual({
        pages: false,
        text: expect.stringContaining('a person freed the lock'),
      });
    },
  );

  it('gets the end of its work from the second note', async () => {
    const { store, play, write, wait, findings } = await bench();
    freedByPerson(store.state, HOLD.owner);
    await play('note');
    const work = { endMs: 4000, committedMs: 3900 };
    write(noteOf({}, { delayMs: END_DELAY_MS, work }));
    await wait();
    expect(findings()).toMatchObject([{ ...FREED, work }]);
  });

  it('is without its lock from the time of the release, although it noticed only its deadline', async () => {
    const { store, clock, write, wait, findings } = await bench();
    freedByPerson(store.state, HOLD.owner);
    await clock.advance(5000);
    write(noteOf({ leaseMs: 6000, sinceGrantMs: 6000 }));
    await wait();
    expect(findings()[0]?.damage?.goneMs).toBe(1000);
  });

  it('still pages for an overlap with the next holder', async () => {
    const { store, play, findings, answers } = await bench();
    freedByPerson(store.state, HOLD.owner);
    await play('grant post overlap');
    expect(findings().filter(isLoss)).toMatchObject([{ kind: 'overlap', isFreed: true }]);
    expect(
      findings()
        .filter(isLoss)
        .map(({ id }) => answers.finding(id)?.paging.text),
    ).toEqual(['RedisLockOverlap']);
  });

  it.each([
    ['before', ''],
    ['after', 'note'],
  ])('causes no page if the exporter restarts %s its note', async (_, order) => {
    const [first, next] = [await bench(), await bench({ seed: 2 })];
    freedByPerson(first.store.state, HOLD.owner);
    await first.play(order);
    for (const kept of first.store.state.findings.list.all())
      next.store.state.restoreFinding(wholeFinding(kept));
    new SavedWatch(next.store.state).restore(new SavedWatch(first.store.state).save(), {
      isStillWatched: false,
    });
    await next.play('note');
    expect([await next.counts(), await next.times()]).toEqual([{}, {}]);
    expect(next.findings()).toMatchObject([FREED]);
  });
});

it.each([
  [[], 'note', 1],
  [['--ignore', 'other:*'], 'note', 1],
  [['--ignore', 'stock:*'], 'note', 0],
  [['--ignore', 'stock:*'], 'grant note', 1],
])(
  'with flags %j and the events "%s", a loss note for a key that no key pattern selects counts %i losses',
  async (argv, order, count) => {
    const { play, counts } = await bench({ argv, selects: () => false });
    await play(order);
    expect((await counts()).note ?? 0).toBe(count);
  },
);

describe('a sidecar', () => {
  async function sidecar() {
    const made = await bench({ argv: ['--sample-mode', 'held'] });
    const beat = (change: Partial<BatchFacts> = {}) =>
      made.store.clientEvents.heartbeat({ ...BATCH, receivedMonoMs: made.clock.monoMs(), ...change });
    const grant = (owner = HOLD.owner) => {
      made.store.clientEvents.applyEvents([acquired({ ...HOLD, owner, leaseMs: 1000 })], BATCH);
      beat();
    };
    return { ...made, beat, grant, read: vi.spyOn(made.notes, 'read') };
  }

  it.each([0, 300])('pages for the note that its holder writes after %i s of silence', async (seconds) => {
    const { grant, wait, steps, counts, times } = await sidecar();
    grant();
    await wait(seconds);
    steps.note?.();
    await wait(35);
    expect([await counts(), Object.keys(await times())]).toEqual([{ note: 1 }, ['lost']]);
  });

  it('pages for the note of a silent holder that had reached maxHoldMs', async () => {
    const { grant, play, counts } = await sidecar();
    grant();
    await play('maxHold outlivedNote wait wait');
    expect(await counts()).toEqual({ max_hold: 1, note: 1 });
  });

  /** The note of a hold that began a second after the client's last batch. */
  const unreported = (sender = {}) => noteOf({ atMs: BATCH.sentAtMs + 2000, sinceGrantMs: 1000 }, sender);

  it.each([0, 7200])(
    'pages for the note of a hold that it never heard of, after %i idle seconds',
    async (seconds) => {
      const { beat, wait, write, counts, times } = await sidecar();
      beat();
      await wait(seconds);
      write(unreported());
      await wait(15);
      expect([await counts(), Object.keys(await times())]).toEqual([{ note: 1 }, ['lost']]);
    },
  );

  it('pages for such a note although the process has started again under the same name', async () => {
    const { beat, wait, write, counts } = await sidecar();
    beat();
    write(unreported());
    beat({ producer: 'producer-b', startedAtMs: BATCH.sentAtMs + 3000, sentAtMs: BATCH.sentAtMs + 4000 });
    await wait(15);
    expect(await counts()).toEqual({ note: 1 });
  });

  it.each([
    ['another pod', { instance: 'shop-2' }, 0],
    ['another service', { app: 'mail' }, 0],
    [
      'a client that has sent a heartbeat since the grant, and so reports the hold to another shard',
      {},
      2000,
    ],
  ])('takes no note of %s', async (_, sender, laterMs) => {
    const { beat, wait, write, findings, read } = await sidecar();
    beat({ sentAtMs: BATCH.sentAtMs + laterMs });
    write(unreported(sender));
    await wait(15);
    expect([read.mock.calls.length, findings()]).toEqual([2, []]);
  });

  it('reads no notes while its client keeps sending, nor after it has closed', async () => {
    const { beat, wait, read } = await sidecar();
    for (let second = 0; second < 30; second += 1) {
      beat();
      await wait(1);
    }
    beat({ closing: true });
    await wait(30);
    expect(read).not.toHaveBeenCalled();
  });

  it('reads every ten seconds for 500 killed holders, and takes no other note', async () => {
    const { grant, write, wait, read, counts, times, values } = await sidecar();
    for (let id = 0; id < 500; id += 1) grant(ownerDigest(`${id}`));
    for (const json of [noteOf({}, { instance: 'shop-2' }), '{']) write(json);
    await wait(100);
    expect(read).toHaveBeenCalledTimes(10);
    const rejected = await values('exporter_events_rejected_total', 'reason');
    expect([await counts(), await times(), rejected]).toEqual([{}, {}, {}]);
  });

  it('logs once that it may not read notes, and adds no warning to its verdict', async () => {
    const { grant, notes, wait, lines, store, values, answers } = await sidecar();
    notes.state = 'refused';
    grant();
    await wait(60);
    expect(lines.filter(({ hint }) => String(hint).includes('+xrevrange'))).toHaveLength(1);
    expect([store.state.noteStatus.warnings(), await values('notes_up', 'databases')]).toEqual([[], {}]);
    expect(answers.resources()[0]?.paging).toMatchObject({ text: expect.stringContaining('+xrevrange') });
  });

  it('lists a note once together with the central exporter', async () => {
    const [own, central] = [await sidecar(), await bench()];
    own.grant();
    for (const { play } of [own, central]) await play('note wait');
    const answers = [own, central].map((one) => one.answers.findings());
    expect([...answers, mergeFindings(answers)].map(({ findings }) => findings.length)).toEqual([1, 1, 1]);
  });
});

it('counts each malformed loss note once as rejected, and still processes the next valid note', async () => {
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

it('caps the new resource names that loss notes can create, and still counts every loss', async () => {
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
  'with access to loss notes "%s", other exporters "%s" and earlier events [%s], the API answers "%s" to whether a loss would page',
  async (state, others, order, pages, text) => {
    const { notes, connections, play, answers } = await bench();
    notes.state = state;
    connections.others = others;
    await play(order);
    expect(answers.resources()).toMatchObject([{ paging: { pages, text: expect.stringContaining(text) } }]);
  },
);

describe('the lost_total series for loss notes', () => {
  const noted = async ({ metrics }: Pick<ReturnType<typeof makeStore>, 'metrics'>) =>
    [...(await readSeries(metrics))].flatMap(([name, value]) => (name.includes('by="note"') ? [value] : []));

  it('is 0 before the first loss, and 1 after it', async () => {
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

it('the end of lost work amends its finding, and by itself counts and lists nothing', async () => {
  const { write, wait, play, counts, findings, times } = await bench();
  const work = { endMs: 13_000, committedMs: 12_900 };
  const end = noteOf({}, { work, delayMs: END_DELAY_MS });
  write(end);
  await wait();
  expect([await counts(), await times(), findings()]).toEqual([{}, {}, []]);
  await play('note');
  const published = await times();
  write(end);
  await wait();
  expect([await counts(), await times(), findings()]).toMatchObject([{ note: 1 }, published, [{ work }]]);
});

it('a note adds no time of Redis to the end of work that the client has already reported without one', async () => {
  const { write, wait, play, findings, store } = await bench();
  await play('post');
  store.state.lossDetails.addPostedEnd(HOLD.lock, HOLD.owner, { endMs: 13_000 });
  write(noteOf({}, { work: { endMs: 13_000, committedMs: 12_900 }, delayMs: END_DELAY_MS }));
  await wait();
  expect(findings()).toMatchObject([{ work: { committedMs: 12_900 }, suspectUntilUs: null }]);
});
