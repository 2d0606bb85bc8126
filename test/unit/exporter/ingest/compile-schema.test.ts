import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { envelopeSchema, holdSchema, MAX_BATCH_HOLDS } from '../../../../contract/wire/batch.js';
import { eventSchema, type LockEvent } from '../../../../contract/wire/event.js';
import { PAIR_COLUMNS, pairSchema } from '../../../../contract/wire/pair.js';
import { compileSchema } from '../../../../exporter/ingest/compile-schema.js';
import { readEnvelope } from '../../../../exporter/ingest/read-envelope.js';
import { EXAMPLE_EVENTS, exampleBatch, examplePair } from '../../../contract/examples.js';
import { batch } from './ingest-bench.js';

type Fields = Record<string, unknown>;

const events: readonly LockEvent[] = Object.values(EXAMPLE_EVENTS).flat();
const [hold] = exampleBatch().holds ?? [];

const isEvent = compileSchema<LockEvent>(eventSchema);
const isHold = compileSchema(holdSchema);
const isPair = compileSchema(pairSchema);
/** What a batch has besides its lists. */
const factsSchema = envelopeSchema.omit({ events: true, holds: true });
const isFacts = compileSchema(factsSchema);
const { events: _events, holds: _holds, ...facts } = exampleBatch();

/** Values at and beyond every bound that a field has, and of every type. */
const BOUNDS: readonly unknown[] = [
  ...[0, -0, -1, 1, 0.5, 64, 1e9, 1e9 + 1, 1e10, 1e10 + 1, 86_400_000, 86_400_001],
  ...[-1e12, -1e12 - 1, 1e12 + 1, -1e10, -1e10 - 1, 1.1e15, 1.1e15 - 1, 8e15, 8e15 + 1],
  ...[999_999_999_999, 1e12, 9_999_999_999_999, 1e13, 2 ** 53 - 1, 2 ** 53, 1e300, Number.NaN, Infinity],
  ...['', 'try', 'wait', 'acquired', 'contended', 'released', 'renewed', 'expired', 'acquire', 'release'],
  ...['0123456789abcdef', '0123456789ABCDEF', '0123456789abcdef\n', 'bG9jaw==', 'bG9jaw===', '=', 'a b'],
  ...['x'.repeat(40), 'x'.repeat(41), 'x'.repeat(64), 'x'.repeat(65), 'x'.repeat(1024), 'x'.repeat(1025)],
  ...['a\u0000', 'a\u009f', 'a\u00a0', 'a\u2028', '\ud800', 'ü', true, false, null, undefined, {}, [], [1]],
];
const values = fc.oneof(
  fc.constantFrom(...BOUNDS),
  fc.string({ unit: 'binary', maxLength: 70 }),
  fc.double(),
);
const names = fc.constantFrom(
  ...new Set([...events, ...(hold ? [hold] : [])].flatMap((one) => Object.keys(one))),
  'unknownField',
);
const change = fc.oneof(
  fc.record({ name: names, value: values }).map(({ name, value }) => ({ [name]: value })),
  names.map((name) => ({ drop: name })),
);

/** One or two fields of a valid object are changed, added or left out. */
function changed(of: fc.Arbitrary<object>): fc.Arbitrary<Fields> {
  return fc.tuple(of, fc.array(change, { minLength: 1, maxLength: 2 })).map(([valid, changes]) => {
    const result: Fields = { ...valid };
    for (const one of changes) {
      if ('drop' in one) delete result[String(one.drop)];
      else Object.assign(result, one);
    }
    return result;
  });
}

/** What zod makes of a value, where that is the value itself. */
function isReadAsItIs(schema: z.ZodType, value: unknown): boolean {
  const read = schema.safeParse(value);
  return read.success && isDeepStrictEqual(read.data, value);
}

describe('a compiled schema', () => {
  it.each([
    ['events', isEvent, eventSchema, events],
    ['holds', isHold, holdSchema, hold ? [hold] : []],
  ] as const)('accepts exactly the %s that zod would return as they are', (_, check, schema, valid) => {
    const property = fc.property(changed(fc.constantFrom<object>(...valid)), (one) => {
      if (Object.values(one).includes(undefined)) return;
      expect(check(one)).toBe(isReadAsItIs(schema, one));
    });
    fc.assert(property, { numRuns: 20_000 });
  });

  it('draws every bound of every field where zod draws it', () => {
    for (const event of events) {
      for (const name of Object.keys(event)) {
        for (const value of BOUNDS.filter((bound) => bound !== undefined)) {
          const one = { ...event, [name]: value };
          expect([one, isEvent(one)]).toEqual([one, isReadAsItIs(eventSchema, one)]);
        }
      }
    }
  });

  it('draws every bound of every column of a pair where zod draws it', () => {
    for (const column of PAIR_COLUMNS) {
      for (const value of BOUNDS) {
        const pair = examplePair({ [column]: value });
        expect([column, value, isPair(pair)]).toEqual([column, value, pairSchema.safeParse(pair).success]);
      }
    }
    const [, ...short] = examplePair();
    expect([short, [...examplePair(), 1], {}, null].map(isPair)).toEqual([false, false, false, false]);
  });

  it('draws every bound of the facts of a batch where zod draws it', () => {
    const dropped = BOUNDS.flatMap((value) => [{ queue_full: value }, { [String(value)]: 1 }]);
    expect(isFacts(facts)).toBe(true);
    for (const name of [...Object.keys(facts), 'unknownField']) {
      for (const value of name === 'dropped' ? [...BOUNDS, ...dropped] : BOUNDS) {
        if (value === undefined) continue;
        const one = { ...facts, [name]: value };
        expect([one, isFacts(one)]).toEqual([one, isReadAsItIs(factsSchema, one)]);
      }
    }
  });

  it('accepts every event of the examples, so that zod is not asked for valid ones', () => {
    expect(events.filter((event) => !isEvent(event))).toEqual([]);
  });

  it('refuses to be made from a part of a schema that it does not know', () => {
    expect(() => compileSchema(z.record(z.string(), z.number()).and(z.object({})))).toThrow('cannot check');
  });
});

describe('the holds of a batch', () => {
  it('leaves out the unknown field of a hold, and of the holds beside it nothing', () => {
    const read = readEnvelope(batch({ holds: [hold, { ...hold, secret: 'x' }] as never }));
    expect(read).toMatchObject({ envelope: { holds: [hold, hold] } });
    expect(JSON.stringify(read)).not.toContain('secret');
  });

  it('names the fault of one hold among many', () => {
    const holds = Array.from({ length: MAX_BATCH_HOLDS }, () => ({ ...hold }));
    const read = readEnvelope(batch({ holds: [...holds.slice(1), { ...hold, leaseMs: 0 }] as never }));
    expect(read).toEqual({ message: 'The batch cannot be read: holds.1999.leaseMs must be at least 1' });
  });
});
