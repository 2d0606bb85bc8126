/** A microsecond, for times in milliseconds. */
const MS_DECIMALS = 3;
/** Ratios, and whatever else is no whole number. */
const DECIMALS = 4;

/** Copies an answer, with its numbers rounded for people to read. */
export function roundNumbers(value: unknown, name = ''): unknown {
  if (typeof value === 'number') return Number.isInteger(value) ? value : round(value, name);
  if (Array.isArray(value)) return value.map((item) => roundNumbers(item, name));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, roundNumbers(item, key)]));
}

function round(value: number, name: string): number {
  return Number(value.toFixed(name.endsWith('Ms') ? MS_DECIMALS : DECIMALS));
}
