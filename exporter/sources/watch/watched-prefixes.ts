// Chooses the "watched" key prefixes, for which Redis sends change notifications. Key patterns come from the user's
// settings ("given") or from `--discover` ("found").

import { type KeyPattern, prefixOf, toRegExp } from '../../libraries/patterns.js';
import { ChangeRate } from './budget.js';

/**
 * Maximum number of watched prefixes. Redis compares every changed key with every prefix, so more would slow down all
 * writes.
 */
export const MAX_PREFIXES = 32;
/**
 * If the discovered locks need too many prefixes, all keys are watched instead. Above `maxRate` changes per second,
 * this fallback is paused for `pauseMs`.
 */
const ALL_KEYS = { maxRate: 10_000, pauseMs: 600_000 };

/** Literal prefixes of lock keys, as latin1 strings. */
interface Prefixes {
  /** Prefixes to subscribe to. None begins with another, because Redis refuses overlapping prefixes. */
  readonly watched: readonly string[];
  /** Prefixes whose locks only the periodic SCAN sees. A pattern that begins with `*` appears as an empty prefix. */
  readonly unwatched: readonly string[];
}

/**
 * Matches a key segment that is probably an id: a number, or text with at least four digits. It does not match the
 * version number in a leading `:1:`.
 */
const ID_SEGMENT = /(?<=[^:]:)(?:\d+(?::|$)|(?:[^:\d]*\d){4})/;

const EVERY_KEY: Prefixes = { watched: [''], unwatched: [] };

/** A pattern that begins with `*`. */
interface OpenPattern {
  readonly pattern: KeyPattern;
  readonly names: RegExp;
  /** List to which the prefixes of this pattern's locks are appended, as scans find them. */
  readonly learned: KeyPattern[];
}

/**
 * The prefixes to watch: first the user's, then those that `--discover` found. A pattern that begins with `*` has no
 * prefix, so prefixes are learned from the matching locks that the periodic SCAN finds. If the discovered prefixes
 * exceed `MAX_PREFIXES`, all keys are watched, as long as Redis is quiet enough.
 */
export class WatchedPrefixes {
  readonly #given: KeyPattern[];
  #found: readonly KeyPattern[] = [];
  #openFound: readonly OpenPattern[] = [];
  /** True while all keys are watched only because the discovered prefixes exceed `MAX_PREFIXES`. */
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
   * @param mayWatchAll allows watching all keys, if a list of prefixes cannot cover all locks
   * @param mayBeUnused the patterns that begin with `*` may match no lock at all, so `coverage` does not wait for one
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

  /**
   * Whether the watched prefixes cover all locks (`ok`) or only some (`partly`). `learned` means that a pattern begins
   * with `*`, and all of its locks seen so far are covered.
   */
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

  /** Sets the patterns that `--discover` has found. Returns whether the watched prefixes have changed. */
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

  /**
   * Pauses or resumes the fallback of watching all keys (see `ALL_KEYS`). Returns whether the watched prefixes have
   * changed.
   */
  review(nowMs: number): boolean {
    this.#rate = this.#isOverflowing ? (this.#rate ?? new ChangeRate(ALL_KEYS.maxRate, nowMs)) : undefined;
    if (this.#rate?.isExceeded(nowMs, nowMs)) this.#pausedUntilMs = nowMs + ALL_KEYS.pauseMs;
    else if (this.#pausedUntilMs !== undefined && nowMs >= this.#pausedUntilMs)
      this.#pausedUntilMs = undefined;
    else return false;
    this.#rate = undefined;
    return this.#choose();
  }

  /**
   * Adds the prefixes of the locks that match a pattern beginning with `*`. Returns whether the watched prefixes have
   * changed.
   */
  learn(locks: Iterable<{ readonly name: string }>): boolean {
    let hasChanged = false;
    for (const { name } of this.#open.length > 0 ? locks : []) {
      const open = this.#open.find(({ names }) => names.test(name));
      if (open?.learned === this.#given) this.#isWaiting = false;
      // Stop learning once a prefix has not fitted into the limit. One is enough to report that some locks are not
      // watched.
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
 * Guesses a prefix that a lock's key shares with similar locks, but with few other keys. For a pattern such as
 * `*:lock:*`, it is the key up to and including `:lock:`. For a pattern with one `*`, such as `*:lock`, it is the key's
 * first segment. The prefix is cut off before anything that looks like an id.
 */
export function foundPrefix(name: string, [, literal = '', ...rest]: KeyPattern): string {
  const firstSegment = /^:*[^:]+:/.exec(name)?.[0] ?? /^\D+/.exec(name)?.[0] ?? name;
  const head = rest.length > 0 ? name.slice(0, name.indexOf(literal) + literal.length) : firstSegment;
  return head.slice(0, ID_SEGMENT.exec(head)?.index);
}
