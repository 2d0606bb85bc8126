import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { z } from 'zod';
import { envelopeSchema, holdSchema } from '../../../../../contract/wire/batch.js';
import { MAX_BATCH_HOLDS } from '../../../../../contract/wire/constants.js';
import { eventSchema, type LockEvent } from '../../../../../contract/wire/event.js';
import { PAIR_COLUMNS, pairSchema } from '../../../../../contract/wire/pair.js';
import { createReader, readEnvelope } from '../../../../../exporter/sources/client/read-batch.js';
import { runs } from '../../../../support/properties.js';
import { EXAMPLE_EVENTS, exampleBatch, examplePair } from '../../../../unit/contract/examples.js';
import { batch } from '../../../../unit/exporter/sources/client/ingest-bench.js';

type Fields = Record<string, unknown>;

const events: readonly LockEvent[] = Object.values(EXAMPLE_EVENTS).flat();
const [hold] = exampleBatch().holds ?? [];

/** What a batch has besides its lists. */
const factsSchema = envelopeSchema.omit({ events: true, holds: true });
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

/** Returns a check that the compiled reader accepts, refuses and strips a value as zod's ordinary parser does. */
function compareWithZod(schema: z.ZodType) {
  const read = createReader(schema);
  return (value: unknown) => {
    const [compiled, plain] = [read(value), schema.safeParse(value)];
    expect([value, 'data' in compiled && compiled.data]).toEqual([value, plain.success && plain.data]);
  };
}

describe('the compiled schema reader gives the same result as zod’s parser', () => {
  it.each([
    ['events', eventSchema, events],
    ['holds', holdSchema, hold ? [hold] : []],
  ] as const)('for %s with randomly changed fields', async (_, schema, valid) => {
    await fc.assert(fc.property(changed(fc.constantFrom<object>(...valid)), compareWithZod(schema)), {
      numRuns: runs(2000),
    });
  });

  it('for boundary values in every field of an event', () => {
    const compare = compareWithZod(eventSchema);
    for (const event of events)
      for (const name of Object.keys(event)) for (const value of BOUNDS) compare({ ...event, [name]: value });
  });

  it('for boundary values in every column of an acquire-release pair', () => {
    const compare = compareWithZod(pairSchema);
    for (const column of PAIR_COLUMNS) for (const value of BOUNDS) compare(examplePair({ [column]: value }));
    for (const other of [examplePair().slice(1), [...examplePair(), 1], {}, null]) compare(other);
  });

  it('for boundary values in every envelope field of a batch', () => {
    const compare = compareWithZod(factsSchema);
    const dropped = BOUNDS.flatMap((value) => [{ queue_full: value }, { [String(value)]: 1 }]);
    for (const name of [...Object.keys(facts), 'unknownField'])
      for (const value of name === 'dropped' ? [...BOUNDS, ...dropped] : BOUNDS)
        compare({ ...facts, [name]: value });
  });
});

describe('reading the holds of a batch', () => {
  it('strips an unknown field from a hold, and keeps the other holds unchanged', () => {
    const read = readEnvelope(batch({ holds: [hold, { ...hold, secret: 'x' }] as never }));
    expect(read).toMatchObject({ envelope: { holds: [hold, hold] } });
    expect(JSON.stringify(read)).not.toContain('secret');
  });

  it('names the index and field of the one invalid hold among many', () => {
    const holds = Array.from({ length: MAX_BATCH_HOLDS }, () => ({ ...hold }));
    const read = readEnvelope(batch({ holds: [...holds.slice(1), { ...hold, leaseMs: 0 }] as never }));
    expect(read).toEqual({ message: 'The batch cannot be read: holds.1999.leaseMs must be at least 1' });
  });
});
