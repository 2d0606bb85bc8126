import type { Library } from '../../libraries/library.js';
import type { KeyFamily } from './seen-keys.js';

/** A group of similarly named keys, such as `order:*`, that are or may be locks. */
export interface LockCandidate {
  readonly family: KeyFamily;
  readonly library: Library | undefined;
  /** Text for the user: why the keys were taken for locks, or why that is uncertain. */
  readonly reason: string;
  /** Set if the keys are certainly locks but no key pattern can select them for monitoring. The text says why. */
  readonly obstacle?: string;
}

export interface SelectedLock extends LockCandidate {
  /** Key patterns that were added to select these locks. */
  readonly patterns: readonly string[];
  /** Glob patterns of non-lock keys that `patterns` match too, and that the exporter must ignore. */
  readonly ignore?: readonly string[] | undefined;
}
