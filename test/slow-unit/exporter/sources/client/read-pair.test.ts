import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_DURATION_MS } from '../../../../../contract/wire/constants.js';
import { eventSchema, type LockEvent } from '../../../../../contract/wire/event.js';
import { MAX_LEASE_MS } from '../../../../../contract/wire/outcomes.js';
import { PAIR_COLUMNS, type Pair } from '../../../../../contract/wire/pair.js';
import { EVENTS_PER_PAIR } from '../../../../../contract/wire/pair-bounds.js';
import { readEvents } from '../../../../../exporter/sources/client/read-batch.js';
import { EXAMPLE_EVENTS, eventsOfPair, examplePair } from '../../../../unit/contract/examples.js';
import { readPage } from '../../../../unit/exporter/metrics/page-reader.js';
import {
  answerOf,
  batch,
  commit,
  makeIngest,
} from '../../../../unit/exporter/sources/client/ingest-bench.js';
import { makeStore } from '../../../../unit/exporter/store/make-store.js';

const SOME_US = 1_796_000_000_000_000;
const hex = (length: number) => fc.stringMatching(new RegExp(`^[0-9a-f]{${length}}$`));
const thousandths = fc.oneof(
  fc.nat(5000),
  fc.maxSafeNat().map((value) => value % (MAX_DURATION_MS * 1000)),
);
const near = (most: number) => fc.oneof(fc.integer({ min: -9000, max: 9000 }), fc.constantFrom(-most, most));
const grantUs = fc.oneof(
  fc.integer({ min: 0, max: 9000 }).map((us) => SOME_US + us),
  fc.constantFrom(1.1e15, 8e15),
);

/** Any pair that the contract allows; of few locks and owners, so that holds meet. */
const pairs: fc.Arbitrary<Pair> = fc.tuple(
  fc.oneof(fc.constantFrom('stock', 'carts'), fc.stringMatching(/^[^\p{C}\p{Z}]{1,64}$/u).map(firstChars)),
  fc.oneof(fc.constantFrom('0123456789abcdef', '00000000000000aa'), hex(16)),
  fc.oneof(fc.constantFrom('fedcba9876543210', '00000000000000bb'), hex(16)),
  fc.option(near(1e12)),
  fc.constantFrom('try', 'wait'),
  thousandths,
  fc.nat({ max: 1e9 }),
  fc.integer({ min: 1, max: MAX_LEASE_MS }),
  fc.boolean(),
  grantUs,
  near(1e10),
  thousandths,
  thousandths,
  thousandths,
  near(1e10),
  near(1e12),
  near(1e12),
);

const others: fc.Arbitrary<LockEvent> = fc.constantFrom(...Object.values(EXAMPLE_EVENTS).flat());
const entries = fc.array(fc.oneof({ weight: 3, arbitrary: pairs }, others), { maxLength: 20 });

function firstChars(text: string): string {
  return text.slice(0, 64);
}

/** What a client that sends no pairs would send. */
function sentApart(list: readonly (Pair | LockEvent)[]): LockEvent[] {
  return list.flatMap((entry) => (Array.isArray(entry) ? eventsOfPair(entry) : [entry]));
}

/** How one entry fares between two good events: the rejection with its reasons, or undefined. */
function judge(entry: unknown) {
  const { accepted, rejected, reasons } = readEvents([commit(), entry, commit()]);
  expect(accepted.length + reasons.length).toBe(Array.isArray(entry) ? 4 : 3);
  return rejected[0] && { ...rejected[0], reasons };
}

describe('a compact acquire-release pair', () => {
  it('is expanded into an acquire event and a release event', () => {
    const { accepted, rejected } = readEvents([examplePair()]);
    expect(rejected).toEqual([]);
    expect(accepted).toEqual([
      {
        kind: 'acquire',
        outcome: 'acquired',
        atMs: 1_795_999_999_996,
        resource: 'stock',
        lock: '0123456789abcdef',
        serverUs: 1_796_000_000_000_123,
        owner: 'fedcba9876543210',
        fence: 1_796_000_000_000_146,
        mode: 'wait',
        waitMs: 12.5,
        attempts: 2,
        leaseMs: 3000,
        watchdog: true,
      },
      {
        kind: 'release',
        outcome: 'released',
        atMs: 1_796_000_000_005,
        resource: 'stock',
        lock: '0123456789abcdef',
        serverUs: 1_796_000_000_008_523,
        owner: 'fedcba9876543210',
        fence: 1_796_000_000_000_146,
        holdMs: 8.25,
        leaseMs: 3000,
        renewals: 0,
        peakUse: 0.003,
        lost: false,
        settledUs: 1_796_000_000_008_123,
        loopDelayMs: 3.001,
      },
    ]);
  });

  it('gives events without a fence field when it has no fencing token', () => {
    const pair = examplePair({ fenceOffset: null });
    const { accepted } = readEvents([pair]);
    expect(accepted).toStrictEqual(eventsOfPair(pair));
    for (const event of accepted) expect(event).not.toHaveProperty('fence');
  });

  it('keeps its position among the other events of the batch', () => {
    const { accepted } = readEvents([commit(), examplePair(), commit(), examplePair()]);
    const kinds = ['commit', 'acquire', 'release', 'commit', 'acquire', 'release'];
    expect(accepted.map(({ kind }) => kind)).toEqual(kinds);
  });
});

describe('acquire-release pairs and the same events sent separately', () => {
  it('give the same ingest response, events and totals', async () => {
    const property = fc.property(entries, (list) => {
      const [together, apart] = [makeIngest(), makeIngest()];
      const first = answerOf(together.ingest.receive(batch({ serverId: 's1', events: list })));
      const second = answerOf(apart.ingest.receive(batch({ serverId: 's1', events: sentApart(list) })));
      expect(first).toEqual(second);
      expect(together.events).toStrictEqual(apart.events);
      expect(together.calls).toEqual(apart.calls);
      expect(together.totals).toEqual(apart.totals);
      for (const { event } of together.events) expect(eventSchema.parse(event)).toStrictEqual(event);
    });
    await fc.assert(property, { numRuns: 500 });
  });

  it('give the same /metrics response and the same findings', async () => {
    const property = fc.property(fc.array(entries, { maxLength: 3 }), async (lists) => {
      const [together, apart] = [makeExporter(), makeExporter()];
      lists.forEach((list, n) => {
        together.receive(n + 1, list);
        apart.receive(n + 1, sentApart(list));
      });
      expect(together.answers.findings()).toEqual(apart.answers.findings());
      expect(await readPage(together.metrics)).toBe(await readPage(apart.metrics));
    });
    await fc.assert(property, { numRuns: 60 });
  });

  it('give the same overlap finding and metrics when holds overlap', async () => {
    const [together, apart] = [makeExporter(), makeExporter()];
    const next = { owner: '00000000000000bb', grantUs: SOME_US + 5000 };
    const late = sentApart([examplePair()]).map((event) =>
      event.kind === 'release' ? ({ ...event, outcome: 'expired', lost: true } as const) : event,
    );
    const list = [...late, examplePair(next)];
    together.receive(1, list);
    apart.receive(1, sentApart(list));
    expect(together.answers.findings().findings.map(({ kind }) => kind)).toContain('overlap');
    expect(together.answers.findings()).toEqual(apart.answers.findings());
    expect(await readPage(together.metrics)).toBe(await readPage(apart.metrics));
  });
});

describe('an invalid acquire-release pair', () => {
  it.each(PAIR_COLUMNS)('is rejected as a whole, naming the invalid column %s', (column) => {
    for (const value of [-1e13, 'tok-3f9c', {}, [[[]]], undefined]) {
      const pair = examplePair({ [column]: value });
      const isFine = column === 'resource' && value === 'tok-3f9c';
      const [reason] = judge(pair)?.reasons ?? [];
      const refused = { index: 1, path: column, message: expect.any(String), reasons: [reason, reason] };
      expect([value, judge(pair)]).toEqual([value, isFine ? undefined : refused]);
      expect(String(judge(pair)?.message)).not.toContain('tok-3f9c');
    }
  });

  it.each([
    ['a count below its range', { attempts: -3 }, 'attempts', 'out_of_range', 'must be at least 0'],
    ['text for a duration', { holdUs: '191' }, 'holdUs', 'wrong_type', 'must be a number, not text'],
    ['null where a value must be', { waitUs: null }, 'waitUs', 'wrong_type', 'must be a number, not null'],
    ['milliseconds for a grant', { grantUs: 1_796_000_000_000 }, 'grantUs', 'out_of_range', 'microseconds'],
    ['a time for an offset', { settledOffsetUs: SOME_US }, 'settledOffsetUs', 'out_of_range', 'at most'],
    ['an unknown mode', { mode: 'later' }, 'mode', 'unknown_word', 'must be one of try, wait'],
    ['a fraction for a fence', { fenceOffset: 1.5 }, 'fenceOffset', 'wrong_type', 'must be a whole number'],
    ['a lock id in capitals', { lock: 'ABCDEF0123456789' }, 'lock', 'bad_format', 'hex digits'],
  ])('is rejected with the matching reason and message for %s', (_, change, path, reason, words) => {
    const message = expect.stringContaining(words);
    expect(judge(examplePair(change))).toEqual({ index: 1, path, message, reasons: [reason, reason] });
  });

  it.each([
    ['nothing in it', []],
    ['one value too few', examplePair().slice(1)],
    ['one value too many', [...examplePair(), 1]],
    ['an event in it', [commit()]],
    ['pairs in it', [examplePair(), examplePair()]],
    ['a great many values', new Array(100_000).fill('x')],
  ])('is rejected for its length when it has %s', (_, entry) => {
    const message = 'must hold 17 values, as a pair does';
    expect(judge(entry)).toEqual({ index: 1, path: '', message, reasons: ['bad_format', 'bad_format'] });
  });

  it('counts as two rejected events, while the rest of the batch is accepted', () => {
    const { ingest, totals, events } = makeIngest();
    const bad = examplePair({ holdUs: -1 });
    const answer = answerOf(ingest.receive(batch({ events: [examplePair(), bad, commit()] })));
    const rejected = [{ index: 1, path: 'holdUs', message: 'must be at least 0' }];
    expect(answer).toMatchObject({ accepted: 3, rejected });
    expect(events).toHaveLength(3);
    expect(totals).toMatchObject({ received: 5, accepted: 3, rejected: 2, reasons: { out_of_range: 2 } });
  });
});

describe('a resent batch with acquire-release pairs', () => {
  const body = batch({ events: [examplePair(), examplePair({ attempts: -1 }), commit()] });

  it('gets the original response, and its events count as duplicates', () => {
    const { ingest, totals, events } = makeIngest();
    const first = answerOf(ingest.receive(body));
    expect(answerOf(ingest.receive(body))).toEqual({ ...first, duplicate: true });
    expect(events).toHaveLength(3);
    expect(totals).toMatchObject({ received: 10, accepted: 3, rejected: 2, duplicate: 5 });
  });
});

it('accepts a full batch of 1,000 acquire-release pairs as 2,000 events', () => {
  const { ingest, totals, events } = makeIngest();
  const answer = answerOf(ingest.receive(batch({ events: new Array(1000).fill(examplePair()) })));
  expect(answer).toMatchObject({ accepted: 1000 * EVENTS_PER_PAIR, rejected: [], pairs: true });
  expect(events).toHaveLength(2000);
  expect(totals).toMatchObject({ received: 2000, accepted: 2000, kinds: { acquire: 1000, release: 1000 } });
});

/** An exporter's ingest with the real ledger and the real metrics behind it. */
function makeExporter() {
  const { store, metrics, answers } = makeStore();
  const fail = (error: unknown) => {
    throw error;
  };
  const { ingest } = makeIngest(
    {},
    {},
    { ports: new Map([['orders', store.clientEvents]]), count: metrics.count, onInternalError: fail },
  );
  const receive = (seq: number, events: (Pair | LockEvent)[]) =>
    answerOf(ingest.receive(batch({ seq, serverId: 's1', events })));
  return { metrics, answers, receive };
}
