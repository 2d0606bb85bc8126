import type { Clock } from '../../../contract/clock.js';
import type { TokenSource } from './guard.js';

/** A changed file is noticed within this; reading it for every request would let a flood of requests read it. */
const READ_EVERY_MS = 2000;

/**
 * Gives the tokens of a file, one a line, read again now and then. A file that cannot be read, or holds none, leaves
 * the last tokens in force.
 */
export function createTokenSource(
  path: string,
  readFile: (path: string) => string,
  clock: Pick<Clock, 'monoMs'>,
): TokenSource {
  let tokens: readonly string[] = [];
  let readAtMs = Number.NEGATIVE_INFINITY;
  return () => {
    if (clock.monoMs() - readAtMs < READ_EVERY_MS) return tokens;
    readAtMs = clock.monoMs();
    // A file that is being replaced must not lock clients out, which would drop events. To revoke, write other tokens.
    try {
      const lines = readFile(path).split('\n');
      const fresh = lines.map((line) => line.trim()).filter((line) => line !== '');
      if (fresh.length > 0) tokens = fresh;
    } catch {
      // The last tokens stay in force.
    }
    return tokens;
  };
}
