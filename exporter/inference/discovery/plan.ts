import { SEGMENT_SEPARATOR } from '../../../contract/key-ids.js';
import { DEFAULT_KEY_PREFIX } from '../../../contract/resource.js';
import type { ResourcePolicy } from '../../config/policy.js';
import type { Teams } from '../../config/teams.js';
import { saysLock, shapeOf } from '../../libraries/key-shape.js';
import type { Library } from '../../libraries/library.js';
import { LibraryNames } from '../../libraries/names.js';
import { MAX_INNER_STARS, matcherOf, toRegExp } from '../../libraries/patterns.js';
import { type KeySelection, selectedPatterns } from '../../libraries/selection.js';
import { shortenWholeKey } from '../../libraries/whole-keys.js';
import type { LockCandidate, SelectedLock } from './candidate.js';
import { judge, kindOf, libraryOf } from './judge.js';
import { mergeFamilies } from './merge-families.js';
import { type Naming, nameResources } from './resources.js';
import type { KeyFamily } from './seen-keys.js';

export interface Choice {
  readonly selection: KeySelection;
  readonly locks: readonly SelectedLock[];
  readonly guesses: readonly LockCandidate[];
  /** Sampled keys that are not locks. */
  readonly others: readonly { readonly name: string; readonly family: KeyFamily }[];
}

/** Settings for the locks of one database. */
export interface Plan extends Naming, Teams, Omit<Choice, 'others'> {
  /** Policies from the user's settings, by resource name. They override the discovered ones in `resources`. */
  readonly policies?: ReadonlyMap<string, ResourcePolicy>;
  /** Glob patterns of non-lock keys that the locks' key patterns match too, and that the exporter must ignore. */
  readonly ignore: readonly string[];
  /** Some discovered patterns were left out, because they are whole keys that must not be revealed. Default false. */
  readonly hasHiddenKeys?: boolean;
}

/**
 * Maximum number of key patterns that discovery creates. If it is ever reached, the user can replace several with a
 * wider one.
 */
export const MAX_PATTERNS = 100;
export const TOO_MANY_PATTERNS = 'there are too many patterns';
export const MAX_IGNORED_EACH = 10;
/** Groups of keys whose names differ in one segment are evaluated as one group if there are at least this many. */
const LEAST_TO_JUDGE_TOGETHER = 5;

const DEFAULT_SELECTION: KeySelection = { keyPrefixes: [DEFAULT_KEY_PREFIX], keyPatterns: [], locksOf: [] };

/** Chooses key patterns and libraries for the locks among one database's sampled keys, and names their resources. */
export function planSettings(seen: readonly KeyFamily[]): Plan {
  const choice = chooseLocks(seen, DEFAULT_SELECTION);
  const ignore = choice.locks.flatMap((lock) => lock.ignore ?? []);
  return { ...choice, ignore, ...nameResources(choice.locks, choice.selection) };
}

/** Removes the keys that `--ignore` matches, and any group of keys that is then empty. */
export function withoutIgnored(seen: readonly KeyFamily[], ignore: readonly string[]): readonly KeyFamily[] {
  if (ignore.length === 0) return seen;
  const isIgnored = matcherOf(ignore);
  return seen
    .map((family) => ({ ...family, keys: family.keys.filter(({ name }) => !isIgnored(name)) }))
    .filter(({ keys }) => keys.length > 0);
}

/**
 * Adds key patterns and libraries to `given` until it covers all locks in the sample. A pattern that would also match
 * non-lock keys is added only if an ignore pattern can exclude those keys.
 */
export function chooseLocks(seen: readonly KeyFamily[], given: KeySelection): Choice {
  const { certain, uncertain } = splitByCertainty(seen);
  const others = new OtherKeys(uncertain, certain);
  const selector = new Selector(others, given);
  const locks: SelectedLock[] = [];
  const refused: LockCandidate[] = [];
  for (const family of widen(certain, others)) {
    const found = { family, library: libraryOf(family), reason: judge(family).reason };
    const choice = selector.select(family, found.library);
    if ('obstacle' in choice)
      refused.push({ ...found, ...choice, reason: `these are locks, but ${choice.obstacle}` });
    else locks.push({ ...found, ...choice });
  }
  const selection = selector.selection();
  const isIgnored = matcherOf(locks.flatMap(({ ignore = [] }) => ignore));
  const isMatched = selects(selection);
  const isSelected = (family: KeyFamily) =>
    isMatched(family) && !family.keys.some(({ name }) => isIgnored(name));
  const guesses = uncertain
    .map((family) => ({ family, library: undefined, ...judge(family) }))
    .filter(({ is, family }) => is !== 'data' && (isStuck(family) || !isSelected(family)))
    .sort((a, b) => Number(b.is === 'likely') - Number(a.is === 'likely'));
  return { selection, locks, guesses: [...refused, ...guesses], others: others.keys };
}

/** Whether the keys are named like locks and some have no TTL. */
export function isStuck({ shape, hasKeyWithoutExpiry }: KeyFamily): boolean {
  return hasKeyWithoutExpiry && saysLock(shape);
}

/**
 * Splits groups of keys into certain locks and the rest. Uncertain groups with similar names are merged and evaluated
 * again, because `user:ann:lock` and `user:bob:lock` may have enough evidence only together.
 */
function splitByCertainty(seen: readonly KeyFamily[]) {
  const isLock = (family: KeyFamily) => judge(family).is === 'lock';
  const read = new Set(seen.filter(({ category }) => category !== 'brief').map(({ shape }) => shape));
  const rest = seen.filter(
    (family) => !isLock(family) && !(family.category === 'brief' && read.has(family.shape)),
  );
  const merged = mergeFamilies(rest, LEAST_TO_JUDGE_TOGETHER, (family) =>
    family.hasKeyWithoutExpiry && family.keys.some(({ name }) => saysLock(name))
      ? saysLock(family.shape)
      : family.category !== 'data',
  );
  return {
    certain: [...seen.filter(isLock), ...merged.filter(isLock)],
    uncertain: merged.filter((family) => !isLock(family)),
  };
}

/**
 * Merges groups of locks with similar names, so that their key pattern also covers future locks. Libraries with fixed
 * key names need no merging. Locks of no recognised library are sorted first, because they expire most often and only
 * the first patterns get change notifications.
 */
function widen(locks: readonly KeyFamily[], others: OtherKeys): readonly KeyFamily[] {
  const isFixed = (family: KeyFamily) =>
    Boolean(family.library?.keys.length) || kindOf([family]) === 'leader';
  const isSafe = ({ shape }: KeyFamily) => others.matchedBy([shape]) === undefined;
  const widened = mergeFamilies(
    locks.filter((family) => !isFixed(family)),
    2,
    isSafe,
  );
  return [...widened, ...locks.filter(isFixed)].sort(
    (a, b) =>
      Number(a.category === 'library') - Number(b.category === 'library') ||
      b.keys.length - a.keys.length ||
      a.shape.localeCompare(b.shape),
  );
}

function selects(selection: KeySelection): (family: KeyFamily) => boolean {
  const patterns = selectedPatterns(selection).map(toRegExp);
  return ({ keys }) => keys.every(({ name }) => patterns.some((pattern) => pattern.test(name)));
}

/**
 * A library's key patterns under the application's prefix, such as `app:*:lock` for BullMQ. They are meant to match
 * more than the keys seen so far: the locks of every job queue, if only one queue was seen.
 */
function libraryPatterns({ library, keys, shape }: KeyFamily): readonly string[] {
  if (library === undefined) return [];
  const namespaced = new LibraryNames(library).patternOf(keys[0]?.name ?? '');
  if (namespaced) return [shapeOf(namespaced.join('*'))];
  const [prefix] = /^[^:*]+:/.exec(shape) ?? [];
  const suffixes = library.keys.flatMap((key) => /^[^*]+:(\*:[^*]+)$/.exec(key)?.[1] ?? []);
  return prefix === undefined ? [] : suffixes.map((suffix) => prefix + suffix);
}

/** The sampled keys that are not locks. No discovered key pattern may match them. */
class OtherKeys {
  readonly keys: Choice['others'];
  readonly #lockNames: readonly string[];

  constructor(uncertain: readonly KeyFamily[], locks: readonly KeyFamily[]) {
    // Skip keys also seen as locks, because a lock can briefly look like data. Skip keys under the default key prefix,
    // because the exporter always monitors those.
    const lockNames = new Set(locks.flatMap(({ keys }) => keys.map(({ name }) => name)));
    this.#lockNames = [...lockNames];
    const lockShapes = new Set(locks.map(({ shape }) => shape));
    this.keys = uncertain
      .filter((family) => family.category !== 'brief' && judge(family).is !== 'likely')
      .filter(({ category, shape }) => category !== 'token' || !lockShapes.has(shape))
      .flatMap((family) => family.keys.map(({ name }) => ({ name, family })))
      .filter(({ name }) => !lockNames.has(name) && !name.startsWith(DEFAULT_KEY_PREFIX));
  }

  /** The name of the first non-lock key that one of the patterns matches, with `*` for each id. */
  matchedBy(patterns: readonly string[]): string | undefined {
    const matches = matcherOf(patterns);
    return this.keys.find(({ name }) => matches(name))?.family.shape;
  }

  /**
   * Patterns for `--ignore` that exclude the non-lock keys which the glob pattern `shape` matches. Undefined if too
   * many are needed, or one would also match a lock.
   */
  ignoredUnder(shape: string): string[] | undefined {
    const matches = matcherOf([shape]);
    const shapes = new Set(this.keys.filter(({ name }) => matches(name)).map(({ family }) => family.shape));
    const hidesLock = (pattern: string) => this.#lockNames.some(matcherOf([pattern]));
    const ignore = [...shapes].map((other) => {
      // Prefer a wider pattern such as `order:*:*`, which also covers sub-keys that the sample lacks.
      const [separator] = other.startsWith(shape)
        ? (SEGMENT_SEPARATOR.exec(other.charAt(shape.length)) ?? [])
        : [];
      const deeper = `${shape}${separator}*`;
      return separator && shape.split('*').length <= MAX_INNER_STARS && !hidesLock(deeper) ? deeper : other;
    });
    const distinct = [...new Set(ignore)];
    return distinct.length > MAX_IGNORED_EACH || distinct.some(hidesLock) ? undefined : distinct;
  }
}

type Selected = Pick<SelectedLock, 'patterns' | 'ignore'> | { readonly obstacle: string };

/** Builds a selection of libraries and key patterns, and checks that none of them matches a sampled non-lock key. */
class Selector {
  readonly #others: OtherKeys;
  readonly #keyPrefixes: readonly string[];
  readonly #keyPatterns: string[];
  readonly #isLibrarySafe: Map<string, boolean>;

  constructor(others: OtherKeys, { keyPrefixes, keyPatterns, locksOf }: KeySelection) {
    this.#others = others;
    this.#keyPrefixes = keyPrefixes;
    this.#keyPatterns = [...keyPatterns];
    this.#isLibrarySafe = new Map(locksOf.map((id) => [id, true]));
  }

  selection(): KeySelection {
    const locksOf = [...this.#isLibrarySafe].filter(([, isSafe]) => isSafe).map(([id]) => id);
    return { keyPrefixes: this.#keyPrefixes, keyPatterns: this.#keyPatterns, locksOf };
  }

  select(family: KeyFamily, library: Library | undefined): Selected {
    const isNew = library !== undefined && !this.#isLibrarySafe.has(library.id);
    if (isNew) this.#isLibrarySafe.set(library.id, this.#others.matchedBy(library.keys) === undefined);
    const choice = selects(this.selection())(family) ? { patterns: [] } : this.#choosePatterns(family);
    if ('patterns' in choice) this.#keyPatterns.push(...choice.patterns);
    else if (isNew) this.#isLibrarySafe.delete(library.id);
    return choice;
  }

  #choosePatterns(family: KeyFamily): Selected {
    const { shape } = family;
    if (!/[^*:/|#{}._\- ]/.test(shape))
      return { obstacle: 'their names have no fixed text to select them by' };
    if (this.#keyPatterns.length >= MAX_PATTERNS) return { obstacle: TOO_MANY_PATTERNS };
    // Fallback: one pattern for each first digit, which matches `order:17` but not `order:list`.
    const byDigit = [...'0123456789'].map((digit) => shape.replace('*', `${digit}*`));
    const patterns = [...libraryPatterns(family).map((pattern) => [pattern]), [shape], byDigit].find(
      (keyPatterns) =>
        selects({ keyPrefixes: [], keyPatterns, locksOf: [] })(family) &&
        this.#others.matchedBy(keyPatterns) === undefined,
    );
    if (patterns) return { patterns };
    const ignore = this.#others.ignoredUnder(shape);
    if (ignore) return { patterns: [shape], ignore };
    return {
      obstacle: `the pattern also selects other keys: ${JSON.stringify(shortenWholeKey(this.#others.matchedBy([shape]) ?? shape))}`,
    };
  }
}
