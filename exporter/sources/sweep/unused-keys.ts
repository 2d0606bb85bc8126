import type { Clock, Timer } from '../../../contract/clock.js';
import { DEFAULT_KEY_PREFIX } from '../../../contract/resource.js';
import { prefixPattern, readPattern, toRegExp } from '../../libraries/patterns.js';
import type { KeySelection } from '../../libraries/selection.js';
import type { Log, LogFields } from '../../model/log.js';
import type { SamplerState } from './sampler.js';

/**
 * How long to wait before warning if no key matches at all. A new or idle Redis may have no locks for a while, but
 * after this time the prefixes or patterns are probably wrong.
 */
export const NO_KEY_MS = 5 * 60_000;

interface KeyContext {
  readonly clock: Clock;
  readonly log: Log;
  readonly state: () => SamplerState;
}

interface Selection extends KeySelection {
  readonly discover?: boolean;
}

interface Selector {
  readonly warning: string;
  readonly fields: LogFields;
  readonly names: RegExp;
}

/**
 * Warns about key prefixes and patterns that match no key, because nothing else would reveal a typo. Each is reported
 * once: at the first complete sample if others match keys, otherwise after {@link NO_KEY_MS}.
 */
export class UnusedKeys {
  readonly #context: KeyContext;
  readonly #unused: Set<Selector>;
  #isInUse = false;
  #timer: Timer | undefined;

  constructor(settings: Selection, context: KeyContext) {
    this.#context = context;
    this.#unused = new Set(selectorsOf(settings));
  }

  /** Marks the selectors that match this key as used, and returns the key. */
  see(key: Buffer): Buffer {
    this.#isInUse = true;
    const name = this.#unused.size > 0 ? key.toString('latin1') : '';
    for (const selector of this.#unused) if (selector.names.test(name)) this.#unused.delete(selector);
    return key;
  }

  /**
   * Warns about unmatched prefixes and patterns now, or starts the timer to do so. Call it when sampling begins to
   * work.
   */
  check(): void {
    if (this.#isInUse && this.#isComplete()) this.#warn();
    else if (this.#unused.size > 0) this.#wait();
  }

  /** Cancels the timer, which would otherwise keep a replaced sampler and all its keys in memory. */
  stop(): void {
    this.#timer?.cancel();
  }

  #wait(): void {
    if (this.#context.state().status === 'stopped') return;
    this.#timer ??= this.#context.clock.setTimer(() => {
      this.#timer = undefined;
      if (this.#isComplete()) this.#warn();
      else this.#wait();
    }, NO_KEY_MS);
  }

  #isComplete(): boolean {
    const { status, last } = this.#context.state();
    return status === 'ok' && last?.truncated === false;
  }

  #warn(): void {
    for (const { warning, fields } of this.#unused)
      this.#context.log.warn(`${warning}; check it, unless no lock is held now`, fields);
    this.#unused.clear();
  }
}

/**
 * Lists the prefixes and patterns to check. Skips the default prefix if the user selected other keys, because then it
 * may well be unused.
 */
function selectorsOf({ keyPrefixes, keyPatterns, locksOf, discover }: Selection): Selector[] {
  const hasOtherSelection = discover || keyPatterns.length + locksOf.length > 0;
  const prefixes = keyPrefixes.filter((prefix) => !hasOtherSelection || prefix !== DEFAULT_KEY_PREFIX);
  return [
    ...prefixes.map((prefix) => ({
      warning: 'no key begins with this --key-prefix',
      fields: { prefix },
      names: toRegExp(prefixPattern(prefix)),
    })),
    ...keyPatterns.map((pattern) => ({
      warning: 'no key matches this --key-pattern',
      fields: { pattern },
      names: toRegExp(readPattern(pattern)),
    })),
  ];
}
