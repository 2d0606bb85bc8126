import { describe, expect, it } from 'vitest';
import { isAnswer, isRefusal } from '../../../contract/wire/answer-checks.js';
import { type Answer, answerSchema, type Refusal, refusalSchema } from '../../../contract/wire/batch.js';
import { MAX_COUNT, MAX_EPOCH_LENGTH } from '../../../contract/wire/constants.js';

const ANSWER: Required<Answer> = {
  epoch: 'run',
  accepted: 2,
  rejected: [{ index: 0, path: 'kind', message: 'is missing' }],
  duplicate: false,
  wantsHolds: true,
  wantsBeat: false,
  pairs: true,
};
const REFUSAL: Required<Refusal> = { error: { id: 'bad_json', message: 'The body is not JSON' } };

const NUMBERS = [-1, 0, 0.5, MAX_COUNT, MAX_COUNT + 1, Number.MAX_SAFE_INTEGER, 2 ** 53];
const TEXTS = [0, 1, MAX_EPOCH_LENGTH, MAX_EPOCH_LENGTH + 1].flatMap((length) => [
  '1'.repeat(length),
  '🔒'.repeat(length),
]);
const REPLACEMENTS = [undefined, null, true, [], {}, ...NUMBERS, ...TEXTS];

/** Copies of a value, each with one part replaced or one field added, at any depth. */
function variantsOf(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return REPLACEMENTS;
  if (Array.isArray(value)) return [...REPLACEMENTS, ...variantsOf(value[0]).map((one) => [...value, one])];
  const changed = Object.entries(value).flatMap(([name, part]) =>
    variantsOf(part).map((one) => ({ ...value, [name]: one })),
  );
  return [...REPLACEMENTS, ...changed, { ...value, newer: 1 }];
}

describe('the client’s validators for exporter responses', () => {
  it.each([
    ['success bodies', ANSWER, isAnswer, answerSchema],
    ['error bodies', REFUSAL, isRefusal, refusalSchema],
  ])('accept the same %s as the schema', (_name, valid, check, schema) => {
    expect(check(valid)).toBe(true);
    expect(variantsOf(valid).filter((one) => check(one) !== schema.safeParse(one).success)).toEqual([]);
  });
});
