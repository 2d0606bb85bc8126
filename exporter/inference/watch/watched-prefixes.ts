import { type KeyPattern, prefixOf, toRegExp } from '../../libraries/patterns.js';
import { ChangeRate } from './budget.js';

/** Redis compares every changed key with every prefix, so more would slow down all writes. */
export const MAX_PREFIXES = 32;
/** Found locks may have all keys watched up to this many changes a second. Beyond it, that is paused. */
const ALL_KEYS = { maxRate: 10_000, pauseMs: 600_000 };

/** Literal prefixes of lock keys, one character for each byte. */
interface Prefixes {
  /** No prefix begins with another, because Redis refuses overlapping prefixes. */
  readonly watched: readonly string[];
  /** These locks are only swept. A pattern that begins with `*` has an empty prefix. */
  readonly unwatched: readonly string[];
}

/** A segment of a key that is probably an id: a number, or a text with several digits. Not the version in `:1:`. */
const ID_SEGMENT = /(?<=[^:]:)(?:\d+(?::|$)|(?:[^:\d]*\d){4})/;

const EVERY_KEY: Prefixes = { watched: [''], unwatched: [] };

/** A pattern that begins with `*`. */
interface OpenPattern {
  readonly pattern: KeyPattern;
  readonly names: RegExp;
  /** Receives the prefixes that are learned from its locks. */
  readonly learned: KeyPattern[];
}

/**
 * The prefixes to watch: first the user's, then those that `--discover` found. For a pattern that begins with `*` it
 * learns them from the locks that sweeps find. If the found prefixes do not fit, all keys are watched while Redis is
 * quiet enough.
 */
export class WatchedPrefixes {
  readonly #given: KeyPattern[];
  #found: readonly KeyPattern[] = [];
  #openFound: readonly OpenPattern[] = [];
  /** All keys are watched only because the found prefixes do not fit. */
  #isOverflowing = false;
  #rate: ChangeRate | undefined;
  #pausedUntilMs: number | undefined;
  #open: readonly OpenPattern[] = [];
  readonly #mayWatchAll: boolean;
  /** A pattern of the user begins with `*`, and no lock of such a pattern has been seen. */
  #isWaiting: boolean;
  #chosen: Prefixes = { watched: [], unwatched: [] };
  #givenPrefixes: readonly string[] = [];

  /**
   * @param mayWatchAll Redis may name every key, where prefixes do not cover all locks
   * @param mayBeUnused the application need not have any lock of the patterns that begin with `*`
   */
  constructor(patterns: readonly KeyPattern[], mayWatchAll: boolean, { mayBeUnused = false } = {}) {
    this.#given = [...patterns];
    this.#mayWatchAll = mayWatchAll;
    this.#isWaiting = !mayBeUnused && patterns.some((pattern) => prefixOf(pattern) === '');
    this.setFound([]);
  }

  get watched(): readonly string[] {
    return this.#chosen.watched;
  }

  get unwatched(): readonly string[] {
    return this.#chosen.unwatched;
  }

  /** `learned`: a pattern begins with `*`, and all its locks that were found so far are watched. */
  get coverage(): 'ok' | 'learned' | 'partly' {
    if (this.unwatched.length === 0) return 'ok';
    return this.#isWaiting || this.unwatched.some(Boolean) ? 'partly' : 'learned';
  }

  covers(name: string): boolean {
    return this.watched.some((prefix) => name.startsWith(prefix));
  }

  /** Whether a watched key would not be watched without the found patterns. */
  isFound(name: string): boolean {
    return this.#found.length > 0 && !this.#givenPrefixes.some((prefix) => name.startsWith(prefix));
  }

  /** Returns whether the watched prefixes have changed. */
  setFound(patterns: readonly KeyPattern[]): boolean {
    this.#found = patterns;
    const learned = new Map(this.#openFound.map(({ pattern, learned }) => [pattern.join('*'), learned]));
    this.#openFound = patterns.flatMap((one) => openPatterns([one], learned.get(one.join('*')) ?? []));
    this.#open = [...openPatterns(this.#given, this.#given), ...this.#openFound];
    return this.#choose();
  }

  /** Counts a changed key that Redis has reported. */
  countChange(): void {
    this.#rate?.add(1);
  }

  /** Pauses or resumes the watch of all keys for found locks. Returns whether the watched prefixes have changed. */
  review(nowMs: number): boolean {
    this.#rate = this.#isOverflowing ? (this.#rate ?? new ChangeRate(ALL_KEYS.maxRate, nowMs)) : undefined;
    if (this.#rate?.isExceeded(nowMs, nowMs)) this.#pausedUntilMs = nowMs + ALL_KEYS.pauseMs;
    else if (this.#pausedUntilMs !== undefined && nowMs >= this.#pausedUntilMs)
      this.#pausedUntilMs = undefined;
    else return false;
    this.#rate = undefined;
    return this.#choose();
  }

  /** Returns whether the watched prefixes have changed. */
  learn(locks: Iterable<{ readonly name: string }>): boolean {
    let hasChanged = false;
    for (const { name } of this.#open.length > 0 ? locks : []) {
      const open = this.#open.find(({ names }) => names.test(name));
      if (open?.learned === this.#given) this.#isWaiting = false;
      // One prefix beyond the limit shows that the limit is reached.
      if (open === undefined || this.covers(name) || this.unwatched.some(Boolean)) continue;
      open.learned.push([foundPrefix(name, open.pattern), '']);
      hasChanged = this.#choose() || hasChanged;
    }
    return hasChanged;
  }

  #choose(): boolean {
    const before = this.watched;
    const given = choosePrefixes(this.#given);
    const all = choosePrefixes([
      ...this.#given,
      ...this.#found,
      ...this.#openFound.flatMap(({ learned }) => learned),
    ]);
    const widened = (chosen: Prefixes) =>
      this.#mayWatchAll && chosen.unwatched.length > 0 ? EVERY_KEY : chosen;
    this.#givenPrefixes = widened(given).watched;
    const mayOverflow =
      !this.#mayWatchAll && this.#pausedUntilMs === undefined && !given.unwatched.some(Boolean);
    this.#isOverflowing = mayOverflow && all.unwatched.some(Boolean);
    this.#chosen = this.#isOverflowing ? EVERY_KEY : widened(all);
    return JSON.stringify(this.watched) !== JSON.stringify(before);
  }
}

function openPatterns(patterns: readonly KeyPattern[], learned: KeyPattern[]): OpenPattern[] {
  return patterns
    .filter((pattern) => prefixOf(pattern) === '')
    .map((pattern) => ({ pattern, names: toRegExp(pattern), learned }));
}

/** Replaces each prefix that begins with another by the shorter one, and keeps the order. */
export function joinPrefixes(prefixes: readonly string[]): readonly string[] {
  const shortestFirst = prefixes.toSorted((a, b) => a.length - b.length);
  return [...new Set(prefixes.map((one) => shortestFirst.find((other) => one.startsWith(other)) ?? one))];
}

/** Chooses the prefixes for which Redis reports changes. Earlier patterns have priority. */
export function choosePrefixes(patterns: readonly KeyPattern[]): Prefixes {
  const prefixes = [...new Set(patterns.map(prefixOf))];
  const watched = joinPrefixes(prefixes.filter(Boolean)).slice(0, MAX_PREFIXES);
  return {
    watched,
    unwatched: prefixes.filter((one) => !watched.some((prefix) => one.startsWith(prefix))),
  };
}

/**
 * The beginning that a lock probably shares with its like, and with few other keys: up to the pattern's first literal
 * text if the id follows that, else the first segment. It ends before anything that looks like an id.
 */
export function foundPrefix(name: string, [, literal = '', ...rest]: KeyPattern): string {
  const firstSegment = /^:*[^:]+:/.exec(name)?.[0] ?? /^\D+/.exec(name)?.[0] ?? name;
  const head = rest.length > 0 ? name.slice(0, name.indexOf(literal) + literal.length) : firstSegment;
  return head.slice(0, ID_SEGMENT.exec(head)?.index);
}
