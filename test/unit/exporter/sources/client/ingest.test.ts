import { describe, expect, it } from 'vitest';
import { SEQ_WINDOW } from '../../../../../exporter/sources/client/batch-counts.js';
import { exampleBatch } from '../../../contract/examples.js';
import { answerOf, batch, commit, makeIngest, refusalOf } from './ingest-bench.js';

const bad = commit(false);

describe('an accepted event batch', () => {
  it('gets a response with the exporter’s epoch and the accepted and rejected events', () => {
    const { ingest } = makeIngest();
    const result = ingest.receive(batch({ events: [commit(), commit()] }));
    expect(result).toEqual({
      status: 200,
      answer: { epoch: 'epoch-1', accepted: 2, rejected: [], duplicate: false, pairs: true },
    });
  });

  it('is applied in order: events, then holds, then the heartbeat', () => {
    const { ingest, calls, holds } = makeIngest();
    const { holds: some, events } = exampleBatch();
    ingest.receive(batch({ holds: some, events: events.slice(0, 2), holdsMore: true }));
    expect(calls).toEqual(['acquire', 'acquire', 'holds', 'heartbeat']);
    expect(holds).toEqual([{ holds: some, isContinued: false, isLast: false }]);
  });

  it('passes on an empty list of holds as a complete set', () => {
    const { ingest, holds } = makeIngest();
    ingest.receive(batch({ holds: [] }));
    expect(holds).toEqual([{ holds: [], isContinued: false, isLast: true }]);
  });

  it('does not update the known holds if it has no holds field', () => {
    const { ingest, calls } = makeIngest();
    ingest.receive(batch());
    expect(calls).toEqual(['heartbeat']);
  });

  it('passes its sender’s identity and its timestamps along with each event', () => {
    const { ingest, events, heartbeats, clock } = makeIngest();
    ingest.receive(batch({ serverId: 'abc', events: [commit()] }));
    ingest.receive(batch({ seq: 2, commandTimeoutMs: 5000, events: [commit()] }));
    expect(events[1]?.context.commandTimeoutMs).toBe(5000);
    expect(events[0]?.context).toEqual({
      store: 'orders',
      producer: 'producer-1',
      seq: 1,
      app: 'shop',
      instance: 'shop-1',
      startedAtMs: 1_796_000_000_000,
      sentAtMs: 1_796_000_001_000,
      serverId: 'abc',
      commandTimeoutMs: 1000,
      eventsLost: false,
      closing: false,
      receivedMonoMs: clock.monoMs(),
    });
    expect(heartbeats).toHaveLength(2);
  });

  it('gets wantsHolds in its response only when the exporter needs the client’s full set of holds', () => {
    const wishes = () => ({ wantsHolds: true });
    expect(answerOf(makeIngest({}, { wishes }).ingest.receive(batch())).wantsHolds).toBe(true);
    expect(answerOf(makeIngest().ingest.receive(batch()))).not.toHaveProperty('wantsHolds');
  });

  it('is flagged eventsLost if the exporter rejected an event, or the client dropped one since the previous batch', () => {
    const { ingest, heartbeats } = makeIngest();
    for (const change of [
      {},
      { events: [bad] },
      {},
      { dropped: { queue_full: 1 } },
      { dropped: { queue_full: 1 } },
    ])
      ingest.receive(batch({ seq: heartbeats.length + 1, ...change }));
    expect(heartbeats.map(({ eventsLost }) => eventsLost)).toEqual([false, true, false, true, false]);
  });

  it('may carry fields that this version does not know', () => {
    const { ingest, totals } = makeIngest();
    const body = { ...batch(), later: 1, events: [{ ...commit(), later: 1 }] };
    expect(answerOf(ingest.receive(body)).accepted).toBe(1);
    expect(totals.results).toEqual({ accepted: 1 });
  });
});

describe('an invalid event in a batch', () => {
  it('is rejected while the other events are accepted', () => {
    const { ingest, totals, events } = makeIngest();
    const answer = answerOf(ingest.receive(batch({ events: [commit(), bad, commit()] })));
    const rejected = [{ index: 1, path: 'sinceGrantMs', message: 'must be at least 0' }];
    expect(answer).toMatchObject({ accepted: 2, rejected, duplicate: false });
    expect(events).toHaveLength(2);
    expect(totals).toMatchObject({ received: 3, accepted: 2, rejected: 1, reasons: { out_of_range: 1 } });
  });

  it('does not cause the batch to be refused, even if it is the only event', () => {
    const { ingest, totals } = makeIngest();
    expect(answerOf(ingest.receive(batch({ events: [bad] }))).rejected).toHaveLength(1);
    expect(totals.results).toEqual({ accepted: 1 });
  });
});

describe('a resent batch', () => {
  it('gets the original response marked as duplicate, and is not applied again', () => {
    const { ingest, totals, events, heartbeats } = makeIngest();
    const body = batch({ events: [commit(), bad], dropped: { queue_full: 3 } });
    const first = answerOf(ingest.receive(body));
    expect(answerOf(ingest.receive(body))).toEqual({ ...first, duplicate: true });
    expect(events).toHaveLength(1);
    expect(heartbeats).toHaveLength(1);
    expect(totals).toMatchObject({ received: 4, accepted: 1, rejected: 1, duplicate: 2 });
    expect(totals.dropped).toEqual({ queue_full: 3 });
    expect(totals.results).toEqual({ accepted: 1, duplicate: 1 });
  });

  it('is recognised as a duplicate when other batches arrived in between', () => {
    const { ingest } = makeIngest();
    const seqs = [1, 2, 3, 2, 1, 4, 3];
    const duplicates = seqs.map((seq) => answerOf(ingest.receive(batch({ seq }))).duplicate);
    expect(duplicates).toEqual([false, false, false, true, true, false, true]);
  });

  it('is treated as a duplicate when its sequence number is older than the deduplication window', () => {
    const { ingest, totals } = makeIngest();
    for (let seq = 1; seq <= SEQ_WINDOW + 1; seq += 1) ingest.receive(batch({ seq }));
    const answer = answerOf(ingest.receive(batch({ seq: 1, events: [commit(), bad] })));
    expect(answer).toMatchObject({ accepted: 1, rejected: [{ index: 1 }], duplicate: true });
    expect(totals).toMatchObject({ received: 2, accepted: 0, duplicate: 2 });
  });

  it('is not confused with another producer’s batch that has the same sequence number', () => {
    const { ingest } = makeIngest();
    ingest.receive(batch({ producer: 'producer-1' }));
    expect(answerOf(ingest.receive(batch({ producer: 'producer-2' }))).duplicate).toBe(false);
  });
});

describe('gaps in batch sequence numbers', () => {
  it('are not counted for batches that are reordered within the window', () => {
    const { ingest, totals } = makeIngest();
    for (const seq of [1, 5, 3, 2, 4, 6]) ingest.receive(batch({ seq, events: [commit()] }));
    for (let seq = 7; seq < 200; seq += 1) ingest.receive(batch({ seq }));
    expect(totals).toMatchObject({ gaps: 0, accepted: 6 });
  });

  it('are counted when the missing number leaves the window, not before', () => {
    const { ingest, totals } = makeIngest();
    ingest.receive(batch({ seq: 1 }));
    for (let seq = 3; seq <= 1 + SEQ_WINDOW; seq += 1) ingest.receive(batch({ seq }));
    expect(totals.gaps).toBe(0);
    ingest.receive(batch({ seq: 2 + SEQ_WINDOW }));
    expect(totals.gaps).toBe(1);
  });

  it('are counted when their idle producer is forgotten', async () => {
    const { ingest, totals, clock } = makeIngest();
    for (const seq of [1, 4]) ingest.receive(batch({ seq }));
    await clock.advance(3_600_001);
    ingest.forgetIdle();
    expect(totals).toMatchObject({ gaps: 2, forgotten: 1, producers: 0 });
  });

  it('are not counted before the first number that this exporter received', () => {
    const { ingest, totals } = makeIngest();
    for (let seq = 50; seq < 200; seq += 1) ingest.receive(batch({ seq }));
    expect(totals.gaps).toBe(0);
  });

  it('do not include the numbers skipped by an implausibly large jump, which restarts the sequence', () => {
    const { ingest, totals } = makeIngest();
    for (const seq of [1, 3, Number.MAX_SAFE_INTEGER]) ingest.receive(batch({ seq, events: [commit()] }));
    expect(totals).toMatchObject({ gaps: 1, accepted: 3 });
  });
});

describe('the count of events that a producer dropped', () => {
  it('rises by the increase of the producer’s cumulative totals', () => {
    const { ingest, totals } = makeIngest();
    [{ queue_full: 2 }, { queue_full: 2 }, { queue_full: 7, shutdown: 1 }].forEach((dropped, n) => {
      ingest.receive(batch({ seq: n + 1, dropped }));
    });
    expect(totals.dropped).toEqual({ queue_full: 7, shutdown: 1 });
  });

  it('excludes drops from before this exporter first saw the producer', () => {
    const { ingest, totals } = makeIngest();
    ingest.receive(batch({ seq: 9, dropped: { queue_full: 500 } }));
    ingest.receive(batch({ seq: 10, dropped: { queue_full: 501, refused: 1 } }));
    expect(totals.dropped).toEqual({ queue_full: 1, refused: 1 });
  });

  it('never decreases when a batch reports a lower total than before', () => {
    const { ingest, totals } = makeIngest();
    [5, 3, 0, 6].forEach((queue_full, n) => {
      ingest.receive(batch({ seq: n + 1, dropped: { queue_full } }));
    });
    expect(totals.dropped).toEqual({ queue_full: 6 });
  });

  it('groups unknown drop reasons under other', () => {
    const { ingest, totals } = makeIngest();
    ingest.receive(batch({ seq: 1, dropped: { constructor: 1, brand_new: 2 } as never }));
    ingest.receive(batch({ seq: 2, dropped: { constructor: 2, brand_new: 2 } as never }));
    expect(totals.dropped).toEqual({ other: 4 });
  });
});

describe('the bounded table of producers', () => {
  it('evicts the least recently seen producer for a new one, and counts the eviction', () => {
    const { ingest, totals } = makeIngest({ maxProducers: 2 });
    for (const name of ['aaaaaaaa', 'bbbbbbbb']) ingest.receive(batch({ producer: name }));
    ingest.receive(batch({ producer: 'aaaaaaaa', seq: 2 }));
    ingest.receive(batch({ producer: 'cccccccc' }));
    expect(totals).toMatchObject({ producers: 2, forgotten: 1 });
    expect(answerOf(ingest.receive(batch({ producer: 'aaaaaaaa', seq: 2 }))).duplicate).toBe(true);
    expect(answerOf(ingest.receive(batch({ producer: 'bbbbbbbb', seq: 1 }))).duplicate).toBe(false);
  });

  it('forgets a producer that was silent for an hour when any other batch arrives', async () => {
    const { ingest, totals, clock } = makeIngest();
    ingest.receive(batch({ producer: 'aaaaaaaa' }));
    await clock.advance(3_600_001);
    ingest.receive(batch({ producer: 'bbbbbbbb' }));
    expect(totals).toMatchObject({ producers: 1, forgotten: 1 });
  });

  it('forgets no producer when the wall clock jumps', () => {
    const { ingest, totals, clock } = makeIngest();
    ingest.receive(batch({ producer: 'aaaaaaaa' }));
    clock.jumpWall(86_400_000);
    ingest.receive(batch({ producer: 'bbbbbbbb' }));
    expect(totals.producers).toBe(2);
  });
});

describe('a producer that keeps its id across a restart', () => {
  const restarted = { startedAtMs: 1_796_000_060_000 };

  it('starts a new sequence, so its batches are not treated as duplicates', () => {
    const { ingest, totals } = makeIngest();
    for (const seq of [1, 2, 3]) ingest.receive(batch({ seq, dropped: { queue_full: 4 } }));
    const again = batch({ ...restarted, seq: 1, dropped: { queue_full: 1 }, events: [commit()] });
    expect(answerOf(ingest.receive(again)).duplicate).toBe(false);
    expect(totals.dropped).toEqual({ queue_full: 5 });
  });

  it('has a late batch from before the restart counted as a duplicate', () => {
    const { ingest, totals } = makeIngest();
    ingest.receive(batch({ ...restarted, seq: 1 }));
    const late = answerOf(ingest.receive(batch({ seq: 400, events: [commit()] })));
    expect(late).toMatchObject({ accepted: 1, duplicate: true });
    expect(totals).toMatchObject({ accepted: 0, duplicate: 1, gaps: 0 });
  });

  it('is not treated as restarted when its start time shifts but its sequence continues', () => {
    const { ingest, heartbeats } = makeIngest();
    const moves = [0, 1500, -1500, -60_000, 60_000];
    const duplicates = moves.map((ms, at) => {
      const startedAtMs = 1_796_000_000_000 + ms;
      return answerOf(ingest.receive(batch({ seq: at + 1, startedAtMs }))).duplicate;
    });
    expect(duplicates).toEqual(moves.map(() => false));
    expect(new Set(heartbeats.map(({ startedAtMs }) => startedAtMs)).size).toBe(1);
  });

  it('is not treated as restarted when its start time differs by a few milliseconds', () => {
    const { ingest } = makeIngest();
    ingest.receive(batch({ seq: 1 }));
    expect(answerOf(ingest.receive(batch({ seq: 1, startedAtMs: 1_796_000_000_004 }))).duplicate).toBe(true);
  });
});

describe('refusing a whole event batch', () => {
  it('names both stores and both options to change when the batch is for another store', () => {
    const { ingest, totals, calls } = makeIngest();
    const refusal = refusalOf(ingest.receive(batch({ store: 'carts', events: [commit()] })));
    expect(refusal.id).toBe('wrong_store');
    for (const word of ['"carts"', '"orders"', "client's store", '--store carts'])
      expect(refusal.message).toContain(word);
    expect(totals).toMatchObject({ received: 0, results: { wrong_store: 1 } });
    expect(calls).toEqual([]);
  });

  it('does not use up the sequence number, so a corrected batch is still accepted', () => {
    const { ingest } = makeIngest();
    ingest.receive(batch({ store: 'carts' }));
    ingest.receive({ ...batch(), app: '' });
    expect(answerOf(ingest.receive(batch())).duplicate).toBe(false);
  });

  it.each([
    ['a list', [batch()], 'one JSON object'],
    ['null', null, 'one JSON object'],
    ['text', 'hello', 'one JSON object'],
    ['no producer', { ...batch(), producer: undefined }, 'producer is missing'],
    ['a number as text', { ...batch(), seq: '1' }, 'seq must be a number, not text'],
    ['a number that is not whole', { ...batch(), seq: 1.5 }, 'seq must be a whole number'],
    ['seconds for milliseconds', { ...batch(), sentAtMs: 1_796_000_000 }, 'this looks like seconds'],
    ['a newer version', { ...batch(), v: 2 }, 'upgrade the exporter'],
    ['too many events', { ...batch(), events: Array(1001).fill(0) }, '1001 events, but at most 1000'],
    ['too many holds', { ...batch(), holds: Array(2001).fill(0) }, '2001 holds, but at most 2000'],
    ['a bad hold', { ...batch(), holds: [{ lock: 'x' }] }, 'holds.0.lock must be 16 lower-case hex digits'],
    [
      'a bad reason',
      { ...batch(), dropped: { 'A b': 1 } },
      'dropped.A b must have names of 1 to 32 of a-z _',
    ],
    [
      'a negative count',
      { ...batch(), dropped: { queue_full: -1 } },
      'dropped.queue_full must be at least 0',
    ],
  ])('returns bad_envelope and explains the problem for %s', (_, body, words) => {
    const { ingest, totals } = makeIngest();
    const refusal = refusalOf(ingest.receive(body));
    expect(refusal.id).toBe('bad_envelope');
    expect(refusal.message).toContain(words);
    expect(totals.results).toEqual({ bad_envelope: 1 });
  });

  it('lists the first three validation errors, and how many more there are', () => {
    const message = refusalOf(makeIngest().ingest.receive({ v: 1 })).message;
    expect(message).toMatch(/producer is missing; .* is missing; .* is missing; and \d more$/);
  });
});

describe('an exception while a batch is applied', () => {
  const boom = new Error('boom');
  const fail = () => {
    throw boom;
  };

  it('is reported as an internal error, and the batch is still accepted', () => {
    const { ingest, totals, faults } = makeIngest({}, { applyHolds: fail, applyEvents: fail });
    const answer = answerOf(ingest.receive(batch({ events: [commit(), commit()], holds: [] })));
    expect(answer.accepted).toBe(2);
    expect(totals.accepted).toBe(2);
    expect(faults).toEqual([boom, boom]);
  });
});
