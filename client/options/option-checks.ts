import { RedisLockError } from '../../contract/errors.js';

export function invalidOption(detail: string): RedisLockError {
  return new RedisLockError('invalid_option', detail);
}

/** Checks that a value is a number of ms within inclusive bounds. */
export function checkMs(name: string, value: unknown, min: number, max: number): number {
  if (typeof value === 'number' && value >= min && value <= max) return value;
  throw invalidOption(`${name} must be a number from ${min} to ${max} ms, not ${show(value)}`);
}

/** Describes a value for an error message. Only numbers are shown, because other values may contain anything. */
export function show(value: unknown): string {
  if (typeof value === 'number') return String(value);
  if (value === '') return 'an empty text';
  return value === null ? 'null' : `a ${typeof value}`;
}
