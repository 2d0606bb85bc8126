export const US_PER_MS = 1000;
export const MS_PER_SECOND = 1000;
export const MS_PER_DAY = 86_400_000;

/** `Map.groupBy`, with a type that says that no group is empty. */
export function groupBy<T, Key>(items: readonly T[], keyOf: (item: T) => Key): Map<Key, [T, ...T[]]> {
  return Map.groupBy(items, keyOf) as Map<Key, [T, ...T[]]>;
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
