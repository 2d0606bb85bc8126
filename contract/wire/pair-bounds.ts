// A pair packs an acquire event and its release event into one array, with most times as offsets from the grant. Its
// limits are kept apart from its schema, so that the client can build pairs without loading zod.

/** Grants before 2004 or after 2223 by Redis's clock are not sent as pairs, so every time in a pair stays in range. */
export const MIN_GRANT_US = 1_100_000_000_000_000;
export const MAX_GRANT_US = 8_000_000_000_000_000;
/** Largest offset of a pair's other times, or its fencing token, from the grant: about 11 days. */
export const MAX_OFFSET_US = 1_000_000_000_000;
/** Largest offset of the client's clock from Redis's: about 115 days. */
export const MAX_OFFSET_MS = 10_000_000_000;

/** Events that a pair stands for. */
export const EVENTS_PER_PAIR = 2;

/** Whether a time or fencing token can be written as its offset from the grant: an integer within the contract's bounds. */
export function fitsPair(offset: unknown, unit: 'us' | 'ms'): boolean {
  const most = unit === 'us' ? MAX_OFFSET_US : MAX_OFFSET_MS;
  return isWhole(offset, -most, most);
}

/** Whether a pair can report a grant at this time of Redis's clock. */
export function isPairGrantUs(grantUs: unknown): boolean {
  return isWhole(grantUs, MIN_GRANT_US, MAX_GRANT_US);
}

/** Whether a value is an integer within these bounds, both included. */
export function isWhole(value: unknown, least: number, most: number): boolean {
  return Number.isInteger(value) && Number(value) >= least && Number(value) <= most;
}
