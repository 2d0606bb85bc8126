import { LIBRARIES } from '../../libraries/all.js';
import type { Library, TokenForm } from '../../libraries/library.js';

/** Libraries that can only be guessed: the application names their keys, and their token format is not unique. */
export const GUESSABLE = LIBRARIES.filter(
  ({ keys, isDistinct, discover }) => (keys.length === 0 && !isDistinct) || discover?.fits,
);

/**
 * The properties that discovery keeps of a key's value. The value itself is not kept, because it may be a secret
 * instead of a lock token.
 */
export interface TokenTraits extends TokenForm {
  readonly digest: string;
  /** The libraries in `GUESSABLE` whose token format fits the value. */
  readonly writers: readonly Library[];
  /** The library among `writers` for which this format is distinctive, according to its `ownToken` pattern. */
  readonly typicalOf: Library | undefined;
}

export function traitsOf(value: string, digest: string): TokenTraits {
  const writers = GUESSABLE.filter(({ read }) => read({ type: 'string', value })?.length);
  return {
    digest,
    length: value.length,
    hasUuidVersion: /^.{12}[14]...[89ab]/.test(value),
    writers,
    typicalOf: writers.find(({ discover }) => discover?.ownToken?.test(value)),
  };
}
