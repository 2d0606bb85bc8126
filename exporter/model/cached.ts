/** Longer texts are not kept, which bounds the memory of a cache. */
const MAX_TEXT_LENGTH = 256;

/**
 * Memoizes a pure function for recent strings. This pays off for Redis keys, because several commands on the same key
 * usually arrive close together. The cache is emptied when it is full, which is cheaper than evicting the oldest entry.
 */
export function cached<Result extends {}>(
  limit: number,
  compute: (text: string) => Result,
): (text: string) => Result {
  const results = new Map<string, Result>();
  return (text) => {
    const known = results.get(text);
    if (known !== undefined) return known;
    if (text.length > MAX_TEXT_LENGTH) return compute(text);
    if (results.size >= limit) results.clear();
    const own = copyOf(text);
    const result = compute(own);
    results.set(own, result);
    return result;
  };
}

/**
 * Copies a string that will be kept. In V8, a slice of a long string keeps the whole long string in memory. The
 * concatenation forces a new string.
 */
export function copyOf(text: string): string {
  return ` ${text}`.slice(1);
}
