import { describe, expect, it } from 'vitest';
import type { PendingEvent } from '../../../../../client/emitter/emitter.js';
import { EventQueue } from '../../../../../client/emitter/event-queue.js';
import { EventTally } from '../../../../../client/emitter/event-tally.js';
import { type BatchContent, BatchEncoder } from '../../../../../client/emitter/http/batch-encoder.js';
import { MAX_EVENT_LENGTH } from '../../../../../client/emitter/http/encode-events.js';
import { HoldsReport } from '../../../../../client/emitter/http/holds-report.js';
import { type Batch, batchSchema } from '../../../../../contract/wire/batch.js';
import { MAX_BATCH_EVENTS, MAX_BODY_BYTES } from '../../../../../contract/wire/constants.js';
import type { LockEvent } from '../../../../../contract/wire/event.js';
import { FakeClock } from '../../../../support/clocks.js';
import { hold, numberedEvent, numbersOf, pending, range, TestSource } from '../test-events.js';

function setUp() {
  const source = new TestSource();
  const tally = new EventTally();
  const queue = new EventQueue(100_000);
  const clock = new FakeClock();
  const identity = { producer: 'producer-1', startedAtMs: clock.wallMs(), app: 'shop', instance: 'pod-1' };
  const encoder = new BatchEncoder(identity, source, queue, tally, clock);
  const push = (event: PendingEvent) => void queue.push(event, source.server());
  const encode = (content: Partial<BatchContent> = {}) =>
    encoder.encode({ server: source.server(), events: 'now', ...content });
  return { source, tally, queue, encode, clock, push };
}

function read(body: Buffer): Batch {
  expect(body.length).toBeLessThanOrEqual(MAX_BODY_BYTES);
  return batchSchema.parse(JSON.parse(body.toString('utf8')));
}

describe('BatchEncoder', () => {
  it('builds a schema-valid batch with the producer, the server id and the drop counts', () => {
    const { encode, tally, clock, push } = setUp();
    tally.drop('queue_full', 3);
    push(pending(1));
    push(pending(2));
    expect(read(encode().body)).toEqual({
      v: 1,
      producer: 'producer-1',
      startedAtMs: clock.wallMs(),
      seq: 1,
      sentAtMs: clock.wallMs(),
      store: 'main',
      serverId: 'run1',
      app: 'shop',
      instance: 'pod-1',
      commandTimeoutMs: 1000,
      dropped: { queue_full: 3 },
      events: [numberedEvent(1), numberedEvent(2)],
    });
  });

  it('omits serverId while it is unknown, and holds when there are none to report', () => {
    const { encode } = setUp();
    const batch = read(encode({ server: { id: undefined }, events: 'later' }).body);
    expect(batch).not.toHaveProperty('serverId');
    expect(batch).not.toHaveProperty('holds');
    expect(batch.events).toEqual([]);
  });

  it('splits too many events into ordered batches with sequence numbers from 1', () => {
    const { encode, push } = setUp();
    for (const number of range(MAX_BATCH_EVENTS * 2 + 1)) push(pending(number));
    const batches = [1, 2, 3].map(() => read(encode().body));
    expect(batches.map(({ seq }) => seq)).toEqual([1, 2, 3]);
    expect(batches.map(({ events }) => events.length)).toEqual([MAX_BATCH_EVENTS, MAX_BATCH_EVENTS, 1]);
    expect(numbersOf(batches.flatMap(({ events }) => events))).toEqual(range(MAX_BATCH_EVENTS * 2 + 1));
  });

  it('never mixes events from different Redis servers in one batch', () => {
    const { encode, source, push } = setUp();
    const [first, second] = [source.current, { id: 'run2' }];
    for (const [number, server] of [first, first, second, first].entries()) {
      source.current = server;
      push(pending(number));
    }
    const batches = [first, second, second, first].map((server) => read(encode({ server }).body));
    expect(batches.map(({ events }) => numbersOf(events))).toEqual([[0, 1], [2], [], [3]]);
  });

  it('stays within the body size limit with maximum-length events of three-byte characters', () => {
    const { encode, queue, push } = setUp();
    const resource = '錠'.repeat(MAX_EVENT_LENGTH - 300);
    for (const number of range(300)) {
      push({ urgent: false, encode: () => ({ ...numberedEvent(number), resource }) });
    }
    let sent = 0;
    while (queue.length > 0) {
      const batch = encode();
      expect(batch.body.length).toBeLessThanOrEqual(MAX_BODY_BYTES);
      sent += batch.events;
    }
    expect(sent).toBe(300);
  });

  it('drops an oversized event, and reports the drop in the same batch', () => {
    const { encode, tally, push } = setUp();
    const resource = 'x'.repeat(MAX_EVENT_LENGTH);
    push(pending(1));
    push({ urgent: false, encode: () => ({ ...numberedEvent(2), resource }) });
    push(pending(3));
    const batch = read(encode().body);
    expect(numbersOf(batch.events)).toEqual([1, 3]);
    expect(batch.dropped).toEqual({ too_large: 1 });
    expect(tally.dropTotal).toBe(1);
  });

  it('drops only the events that fail to encode, and sends the rest', () => {
    const { encode, push } = setUp();
    const broken = () => {
      throw new Error('broken');
    };
    push({ urgent: true, encode: broken });
    push(pending(2));
    push({ urgent: false, encode: () => undefined as unknown as LockEvent });
    push({ urgent: false, encode: () => ({ kind: 'commit', big: 1n }) as unknown as LockEvent });
    const batch = read(encode().body);
    expect(numbersOf(batch.events)).toEqual([2]);
    expect(batch.dropped).toEqual({ encode_failed: 3 });
  });

  it('counts a dropped event once when the remaining events span several batches', () => {
    const { encode, queue, tally, push } = setUp();
    const resource = 'x'.repeat(MAX_EVENT_LENGTH - 300);
    push({ urgent: false, encode: () => ({ ...numberedEvent(0), resource: resource.repeat(2) }) });
    for (const number of range(MAX_BATCH_EVENTS - 1)) {
      push({ urgent: false, encode: () => ({ ...numberedEvent(number), resource }) });
    }
    let sent = 0;
    while (queue.length > 0) sent += encode().events;
    expect([sent, tally.dropTotal]).toEqual([MAX_BATCH_EVENTS - 1, 1]);
  });

  it('fits a full batch of events beside the largest chunk of held locks', () => {
    const { encode, source, clock, push } = setUp();
    const keyBase64 = 'A'.repeat(1024);
    source.held = range(1500).map((number) => ({ ...hold(number), keyBase64 }));
    for (const number of range(MAX_BATCH_EVENTS)) push(pending(number));
    const report = new HoldsReport(source, clock);
    const part = report.take(0);
    const batch = read(encode({ holds: part }).body);
    expect(batch.holdsMore).toBe(true);
    expect(batch.events.length).toBe(MAX_BATCH_EVENTS);
  });
});
