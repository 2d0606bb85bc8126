import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { answerSchema, refusalSchema } from '../../../../../contract/wire/batch.js';
import { SEQ_WINDOW } from '../../../../../exporter/sources/client/batch-counts.js';
import { exampleBatch, examplePair } from '../../../../unit/contract/examples.js';
import {
  answerOf,
  batch,
  commit,
  type IngestBench,
  makeIngest,
} from '../../../../unit/exporter/sources/client/ingest-bench.js';

/** What a client sends under one number, resends included. */
interface Sent {
  good: number;
  bad: number;
  pairs: number;
  badPairs: number;
  dropped: number;
}

const sent: fc.Arbitrary<Sent> = fc.record({
  good: fc.nat({ max: 3 }),
  bad: fc.nat({ max: 2 }),
  pairs: fc.nat({ max: 2 }),
  badPairs: fc.nat({ max: 1 }),
  dropped: fc.nat({ max: 9 }),
});

const NOTHING: Sent = { good: 0, bad: 0, pairs: 0, badPairs: 0, dropped: 0 };

/** In events: a pair is two. */
const good = (sent: Sent) => sent.good + 2 * sent.pairs;
const bad = (sent: Sent) => sent.bad + 2 * sent.badPairs;

/** A run of one client: its batches in order, `dropped` as an increment, and the numbers in order of delivery. */
const run = fc.array(sent, { minLength: 1, maxLength: 300 }).chain((batches) =>
  fc.record({
    batches: fc.constant(batches),
    delivered: fc.oneof(
      fc.array(fc.integer({ min: 1, max: batches.length }), { minLength: 1, maxLength: 400 }),
      nearlyInOrder(batches.length),
    ),
  }),
);

/** Most numbers come in order, a few are lost, doubled, or late by some places. */
function nearlyInOrder(count: number): fc.Arbitrary<number[]> {
  const fate = fc.oneof(
    { weight: 8, arbitrary: fc.constant([0]) },
    { weight: 1, arbitrary: fc.constant([]) },
    { weight: 2, arbitrary: fc.array(fc.integer({ min: 0, max: 90 }), { minLength: 1, maxLength: 3 }) },
  );
  return fc
    .array(fate, { minLength: count, maxLength: count })
    .map((fates) => fates.flatMap((lateBy, n) => lateBy.map((late) => ({ seq: n + 1, at: n + late }))))
    .map((places) => places.sort((a, b) => a.at - b.at).map(({ seq }) => seq))
    .filter((seqs) => seqs.length > 0);
}

/** The rules again, in the slow and plain way: the taken numbers are kept for ever. */
class Model {
  readonly taken = new Map<number, Sent>();
  first = 0;
  highest = 0;
  duplicates = 0;
  dropped = 0;
  #droppedSeen = 0;

  deliver(seq: number, what: Sent, droppedSoFar: number): boolean {
    if (this.first === 0) {
      this.first = seq;
      if (seq > 1) this.#droppedSeen = droppedSoFar;
    }
    if (this.taken.has(seq) || seq <= this.highest - SEQ_WINDOW) {
      this.duplicates += good(what) + bad(what);
      return false;
    }
    this.taken.set(seq, what);
    this.highest = Math.max(this.highest, seq);
    this.dropped += Math.max(0, droppedSoFar - this.#droppedSeen);
    this.#droppedSeen = Math.max(droppedSoFar, this.#droppedSeen);
    return true;
  }

  sum(part: (sent: Sent) => number): number {
    return [...this.taken.values()].reduce((sum, one) => sum + part(one), 0);
  }

  /** Numbers since the first one seen that never came, or came too late. */
  gaps(): number {
    let gaps = 0;
    for (let seq = this.first; seq <= this.highest; seq += 1) gaps += this.taken.has(seq) ? 0 : 1;
    return gaps;
  }
}

function bodyOf(seq: number, what: Sent, queueFull: number) {
  const events = [
    ...Array(what.good).fill(commit()),
    ...Array(what.bad).fill(commit(false)),
    ...Array(what.pairs).fill(examplePair()),
    ...Array(what.badPairs).fill(examplePair({ holdUs: -5 })),
  ];
  return batch({ seq, events, dropped: { queue_full: queueFull } });
}

function expectLaw({ totals, events }: IngestBench): void {
  expect(totals.received).toBe(totals.accepted + totals.rejected + totals.duplicate);
  expect(events).toHaveLength(totals.accepted);
}

describe('ingest with randomly lost, duplicated or delayed batches', () => {
  it('counts events, duplicates, gaps and drops exactly as a simple reference model does', async () => {
    const property = fc.property(run, async ({ batches, delivered }) => {
      const bench = makeIngest();
      const model = new Model();
      let droppedSoFar = 0;
      const cumulative = batches.map((one) => (droppedSoFar += one.dropped));
      for (const seq of delivered) {
        const what = batches[seq - 1] ?? NOTHING;
        const total = cumulative[seq - 1] ?? 0;
        const answer = answerOf(bench.ingest.receive(bodyOf(seq, what, total)));
        expect(answer.duplicate).toBe(!model.deliver(seq, what, total));
        expect([answer.accepted, answer.rejected.length]).toEqual([good(what), what.bad + what.badPairs]);
        expect(bench.totals.gaps).toBeLessThanOrEqual(model.gaps());
      }
      await bench.clock.advance(3_600_001);
      bench.ingest.forgetIdle();
      expectLaw(bench);
      expect(bench.totals).toMatchObject({
        accepted: model.sum(good),
        rejected: model.sum(bad),
        duplicate: model.duplicates,
        gaps: model.gaps(),
      });
      expect(bench.totals.dropped.queue_full ?? 0).toBe(model.dropped);
    });
    await fc.assert(property, { numRuns: 60 });
  });

  it('reports every event of a delivered batch to the client as either accepted or rejected', async () => {
    const property = fc.property(run, ({ batches, delivered }) => {
      const { ingest, totals } = makeIngest();
      const bodies = batches.map((what, n) => bodyOf(n + 1, what, 0));
      const settled = new Map<number, number>();
      for (const seq of delivered) {
        const body = bodies[seq - 1] ?? batch({ seq });
        const { accepted, rejected } = answerOf(ingest.receive(body));
        const refused = rejected.map(({ index }) => (Array.isArray(body.events[index]) ? 2 : 1));
        settled.set(seq, accepted + sum(refused));
      }
      const sizes = [...new Set(delivered)]
        .map((seq) => batches[seq - 1] ?? NOTHING)
        .map((sent) => good(sent) + bad(sent));
      expect(sum(settled.values())).toBe(sum(sizes));
      expect(totals.accepted + totals.rejected).toBeLessThanOrEqual(sum(sizes));
    });
    await fc.assert(property, { numRuns: 30 });
  });

  function sum(numbers: Iterable<number>): number {
    return [...numbers].reduce((total, one) => total + one, 0);
  }
});

describe('ingest of arbitrary request bodies', () => {
  /** Any JSON, with names that an object has by its prototype. */
  const anyJson = fc.oneof(
    fc.jsonValue({ stringUnit: 'binary' }),
    fc
      .tuple(fc.constantFrom('__proto__', 'constructor', 'hasOwnProperty', 'toString'), fc.jsonValue())
      .map(([name, value]) => JSON.parse(`{${JSON.stringify(name)}:${JSON.stringify(value)}}`) as unknown),
  );

  /** A valid batch in which some values, at any depth, are replaced. */
  const spoilt = fc
    .array(fc.tuple(fc.nat(), anyJson), { minLength: 1, maxLength: 4 })
    .map((changes) =>
      changes.reduce<unknown>((body, [at, value]) => replaceAt(body, at, value), exampleBody()),
    );

  it.each([
    ['any JSON', anyJson],
    [
      'a batch with one arbitrary field',
      fc
        .tuple(fc.constantFrom('events', 'holds', 'dropped', 'v'), anyJson)
        .map(([name, value]) => ({ ...exampleBody(), [name]: value })),
    ],
    ['a batch of arbitrary events', fc.array(anyJson).map((events) => ({ ...exampleBody(), events }))],
    ['a batch with corrupted values', spoilt],
  ])(
    'gives %s a response that matches the contract’s schema, and accounts for every event',
    async (_, bodies) => {
      const property = fc.property(fc.array(bodies, { minLength: 1, maxLength: 5 }), (posted) => {
        const bench = makeIngest();
        for (const body of posted) {
          const result = bench.ingest.receive(body);
          const schema = result.status === 200 ? answerSchema : refusalSchema;
          schema.parse(result.status === 200 ? result.answer : result.refusal);
        }
        expectLaw(bench);
        expect(bench.faults).toEqual([]);
        for (const { event } of bench.events) expect(JSON.stringify(event)).not.toContain('null');
        expect(Reflect.get({}, 'polluted')).toBeUndefined();
      });
      await fc.assert(property, { numRuns: 300 });
    },
  );

  function exampleBody(): object {
    const { events, ...rest } = exampleBatch();
    return {
      ...rest,
      store: 'orders',
      events: [examplePair(), ...events, examplePair({ fenceOffset: null })],
    };
  }

  /** A copy of `body` whose n-th inner value, counted over all depths and around, is `value`. */
  function replaceAt(body: unknown, at: number, value: unknown): unknown {
    const copy: unknown = JSON.parse(JSON.stringify(body));
    const places: (() => void)[] = [];
    const walk = (node: unknown) => {
      if (typeof node !== 'object' || node === null) return;
      for (const key of Object.keys(node)) {
        places.push(() => Reflect.set(node, key, value));
        walk(Reflect.get(node, key));
      }
    };
    walk(copy);
    places[at % Math.max(1, places.length)]?.();
    return copy;
  }
});
