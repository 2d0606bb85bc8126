import { LIBRARIES } from '../../libraries/all.js';
import type { Library, TokenForm } from '../../libraries/library.js';

/** Libraries that can only be guessed: the application names their keys, and their token format is not unique. */
export const GUESSABLE = LIBRARIES.filter(
  ({ keys, isDistinct, discover }) => (keys.length === 0 && !isDistinct) || discover?.fits,
);

/** All that discovery keeps of a value, which may be a secret and no lock's token. */
export interface TokenTraits extends TokenForm {
  readonly digest: string;
  /** The guessable libraries that write such tokens. */
  readonly writers: readonly Library[];
  /** The library whose `ownToken` matches. */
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
