/** Longer texts are not kept, which bounds the memory of a cache. */
const MAX_TEXT_LENGTH = 256;

/**
 * Remembers the results of a pure function for recent texts. The sources need the facts of a key at each of its commands,
 * which come within a moment. The cache is emptied when it is full, which is cheaper than evicting the oldest entry.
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

/** A text may be a slice of a far longer one, which V8 would retain with it. Joining makes a new string. */
export function copyOf(text: string): string {
  return ` ${text}`.slice(1);
}
