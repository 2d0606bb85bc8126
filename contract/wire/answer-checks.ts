// Validates the exporter's HTTP responses without zod, so that the client does not have to load it. A test compares
// these checks with the zod schemas.
import type { Answer, Refusal } from './batch.js';
import { MAX_COUNT, MAX_EPOCH_LENGTH } from './constants.js';
import { isWhole } from './pair-bounds.js';

/** Whether `answerSchema` accepts this JSON value. */
export function isAnswer(value: unknown): value is Answer {
  const { epoch, accepted, rejected, duplicate, wantsHolds, wantsBeat, pairs } = fieldsOf(value);
  return (
    typeof epoch === 'string' &&
    isWhole([...epoch].length, 1, MAX_EPOCH_LENGTH) &&
    isWhole(accepted, 0, MAX_COUNT) &&
    Array.isArray(rejected) &&
    rejected.every(isRejectedEvent) &&
    typeof duplicate === 'boolean' &&
    [wantsHolds, wantsBeat, pairs].every((flag) => flag === undefined || typeof flag === 'boolean')
  );
}

/** Whether `refusalSchema` accepts this JSON value. */
export function isRefusal(value: unknown): value is Refusal {
  const { error } = fieldsOf(value);
  const { id, message } = fieldsOf(error);
  return typeof id === 'string' && typeof message === 'string';
}

function isRejectedEvent(value: unknown): boolean {
  const { index, path, message } = fieldsOf(value);
  return (
    isWhole(index, 0, Number.MAX_SAFE_INTEGER) && typeof path === 'string' && typeof message === 'string'
  );
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' ? { ...value } : {};
}
