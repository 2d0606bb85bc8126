export const US_PER_MS = 1000;
export const MS_PER_SECOND = 1000;
export const MS_PER_DAY = 86_400_000;

/** Groups items in the order of their first appearance, like `Map.groupBy`, which Node.js 20 does not have. */
export function groupBy<T, Key>(items: readonly T[], keyOf: (item: T) => Key): Map<Key, [T, ...T[]]> {
  const groups = new Map<Key, [T, ...T[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

export function sum(numbers: readonly number[]): number {
  return sumBy(numbers, (number) => number);
}

export function sumBy<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}

/** The error code, such as `ENOENT`. Messages use it instead of the error's own text, which could quote a secret. */
export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
}
