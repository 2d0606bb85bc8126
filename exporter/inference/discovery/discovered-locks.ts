// Remembers the locks that `--discover` has found, and derives key patterns, resource names and policies from them. One
// entry stands for a "family" of similar keys, whose "shape" is their name with `*` for each id, as in `order:*`.
// "Siblings" are shapes that differ in one word, such as a tenant's name.

import type { Clock } from '../../../contract/clock.js';
import { OTHER_RESOURCE, type ResourceRule } from '../../../contract/resource.js';
import { ALL_RESOURCES, DEFAULT_POLICY, type ResourcePolicy } from '../../config/policy.js';
import { type Settings, selectionOf } from '../../config/settings.js';
import { libraryById } from '../../libraries/all.js';
import { saysLock, shapeOf } from '../../libraries/key-shape.js';
import {
  type FoundSelection,
  LiveSelection,
  MAX_FOUND_RESOURCES,
  NOTHING_FOUND,
} from '../../libraries/live-selection.js';
import { lockMatcher, matcherOf } from '../../libraries/patterns.js';
import { isWholeKey } from '../../libraries/whole-keys.js';
import { groupBy } from '../../model/basics.js';
import { isJavaString } from '../../model/serialized.js';
import type { UnselectedLocks } from '../../store/resources/coverage.js';
import type { LockCandidate, SelectedLock } from './candidate.js';
import { areNearlyAllReleased, isDeletedLikeData, isSureLock, mayBeMeantToExpire } from './confirmation.js';
import { evictedResources, redundantLocks, resourcesOf, unusedLocks } from './eviction.js';
import { type Kind, kindOf } from './judge.js';
import {
  type Choice,
  chooseLocks,
  MAX_PATTERNS,
  type Plan,
  TOO_MANY_PATTERNS,
  withoutIgnored,
} from './plan.js';
import { type Resource, resourceNameFor, ruleOf, separatingRules, stableRuleFor } from './resources.js';
import { type DiscoveredLock, restoreLock, type SavedDiscovery, saveLock } from './saved-discovery.js';
import { hasDataContent, isFoundByDeletions, type KeyFamily, KeyHistory, total } from './seen-keys.js';
import { dataShapesUnder, forAllSiblings, prefixesUnder, sharedPatterns } from './shared-patterns.js';
import { siblingRules, variantsOf } from './siblings.js';

/**
 * How long a resource's former policy `kind` can still affect alerts. The alert rules remember a kind for 30 minutes,
 * and look at events of the 15 minutes before.
 */
const KIND_MEMORY_MS = 45 * 60_000;
/**
 * A newly found lock that was not yet seen to be released or to expire gets the kind `mutex` only after this time,
 * because the application may intend it to expire. The `discover` command observes keys for equally long.
 */
const PROBATION_MS = 30_000;
/**
 * For this long after finding a lock, discovery may revise its guess of the lock's library. Then the guess is fixed,
 * because discovery regularly discards its sample of keys, and a new sample has less evidence.
 */
const LEARNING_MS = 600_000;
/**
 * Maximum number of groups of lock keys, such as `order:*`, that discovery remembers. It is far above the limit of key
 * patterns, because the locks of a known library need no pattern of their own.
 */
const MAX_LOCKS = 500;
const MAX_IGNORED = 200;

export interface DiscoveredResource extends Resource {
  /**
   * The keys are proven to be locks, or the user selected them. Until then an expiry counts as a lost lock only if
   * MONITOR shows the holder using its token afterwards.
   */
  readonly isConfirmed: boolean;
  /**
   * Until this time, the resource counts as a former `mutex`, which can page. The alert rules remember a past kind for a while, so an
   * expiry that made discovery change the kind can still page.
   */
  readonly mutexUntilMs: number;
  /** One of the resource's keys, as a latin1 string. */
  readonly example: string;
  /** Monotonic time at which a key pattern was last added for this resource. */
  readonly selectedMs: number;
}

/** The exporter's record of each monitored resource, by name. Lists only the fields that discovery reads. */
export type WatchedResources = ReadonlyMap<
  string,
  {
    readonly hasClient: boolean;
    readonly isMarked: boolean;
    readonly key: string | undefined;
    readonly library: string | undefined;
    readonly usedMs: number;
    readonly ends: { readonly released: number; readonly expired: number };
  }
>;

export interface DiscoveredLocksContext {
  readonly watched: WatchedResources;
  /** Called for each lock, resource or rule that is dropped because a limit is reached. */
  readonly onDropped: () => void;
  /** The number of holds of a resource that have not ended. */
  readonly countOpen: (resource: string) => number;
  /**
   * The policy `kind`, such as `mutex` or `leader`, that fits how a monitored resource was recently used. Undefined
   * until its use is clear.
   */
  readonly kindOf?: (resource: string) => Kind | undefined;
}

/**
 * The locks that `--discover` has found in one database. Even rarely used ones are kept, until a limit is reached and
 * a new lock needs their entry.
 */
export class DiscoveredLocks {
  selection: FoundSelection = NOTHING_FOUND;
  /** Discovered resources by name, except those that have a policy in the user's settings. */
  resources: ReadonlyMap<string, DiscoveredResource> = new Map();
  guesses: readonly LockCandidate[] = [];
  /** The `guesses` (keys that may be locks) that the current key patterns do not fully cover. */
  unmonitored: readonly LockCandidate[] = [];
  unselected: readonly UnselectedLocks[] = [];
  /** The unused resources that the last {@link add} evicted. */
  evicted: readonly string[] = [];
  readonly #watched: WatchedResources;
  readonly #onDropped: () => void;
  readonly #countOpen: (resource: string) => number;
  readonly #usedKindOf: (resource: string) => Kind | undefined;
  readonly #locks = new Map<string, DiscoveredLock>();
  #dataShapes: readonly string[] = [];

  constructor({
    watched = new Map(),
    onDropped = () => {},
    countOpen = () => 0,
    kindOf: usedKindOf = () => undefined,
  }: Partial<DiscoveredLocksContext> = {}) {
    this.#watched = watched;
    this.#onDropped = onDropped;
    this.#countOpen = countOpen;
    this.#usedKindOf = usedKindOf;
  }

  get isEmpty(): boolean {
    return this.#locks.size === 0;
  }

  /**
   * Returns a fingerprint of the evidence that {@link add} depends on, so that the caller can skip `add` while it is
   * unchanged. It leaves out further releases and renewals of confirmed locks, which change nothing. Undefined while
   * any resource is unconfirmed or of unknown kind, because the result can then change with time alone.
   */
  evidenceOf(seen: readonly KeyFamily[]): string | undefined {
    const resources = [...this.resources.values()];
    if (resources.some(({ isConfirmed, kind }) => !isConfirmed || kind === 'unknown')) return undefined;
    const families = seen.map((family) => {
      const { keys, traced, release, hasKeyWithoutExpiry } = family;
      const isSettled = this.#locks.get(idOf(family))?.isConfirmed;
      const changes = isSettled ? 0 : total(keys, 'released', 'renewed', 'regranted', 'replaced', 'missed');
      return [
        idOf(family),
        keys.length,
        traced,
        release,
        hasKeyWithoutExpiry,
        changes,
        total(keys, 'expired'),
      ];
    });
    const uses = resources.map(({ name }) => [this.#usedKindOf(name), this.#watched.get(name)?.hasClient]);
    return JSON.stringify([families, uses, this.#watched.size]);
  }

  /**
   * Finds the locks in a sample of keys, and updates `selection` (which keys to monitor) and `resources`.
   * @param nowMs monotonic time
   */
  add(seen: readonly KeyFamily[], settings: Settings, nowMs: number): void {
    this.evicted = [];
    this.#forgetRefuted(seen);
    const families = withoutIgnored(seen, settings.ignore);
    const first = this.#admit(families, settings, nowMs);
    const hasFreedPatterns =
      countWaiting(first.choice) > 0 && this.#merged(settings).keyPatterns.length < MAX_PATTERNS;
    const { choice, dropped, live } = hasFreedPatterns ? this.#admit(families, settings, nowMs) : first;
    const dataShapes = dataShapesUnder(lockMatcher(live.foundPatterns), this.#families(), choice.others);
    const besideLocks = [...first.choice.locks, ...choice.locks].flatMap(({ ignore = [] }) => ignore);
    this.selection = { ...this.selection, ignore: this.#updateIgnored([...besideLocks, ...dataShapes]) };
    this.resources = this.#buildResources(live, settings, nowMs);
    const admitted = [...this.resources.values()].filter(({ example }) => !live.isGiven(example));
    this.selection = { ...this.selection, admitted: admitted.map(({ name }) => name) };
    this.guesses = choice.guesses;
    this.unmonitored = this.guesses.filter(
      ({ family }) => !family.keys.every(({ name }) => live.lockKeys.matches(name)),
    );
    const tooMany = dropped.filter(({ patterns }) => patterns.length > 0);
    const refused = [
      ...choice.guesses,
      ...tooMany.map((one) => ({ ...one, obstacle: 'there are too many' })),
    ];
    this.unselected = refused.flatMap(({ family, obstacle: why }) =>
      why
        ? [{ name: resourceNameFor(family), why, mayPage: isSureLock(family) || saysLock(family.shape) }]
        : [],
    );
  }

  /**
   * Returns the state to keep in `--state-dir`.
   * @param wallOf converts a monotonic time to wall time
   */
  save(settings: Settings, wallOf: (monoMs: number) => number): SavedDiscovery {
    const live = new LiveSelection(selectionOf(settings), this.selection);
    // A whole key is saved only with `--reveal-keys`, or if it is the pattern without which the lock would not be
    // monitored after a restart.
    const isNeedlessKey = ({ family, patterns }: DiscoveredLock) =>
      patterns.length === 0 && isWholeKey(family.shape);
    // When a lock was last seen in use, by discovery's sample or by regular monitoring, which also sees locks that the
    // sample misses.
    const usedMsOf = ({ family, sampledMs }: DiscoveredLock) =>
      Math.max(
        sampledMs,
        this.#watched.get(live.classify(Buffer.from(family.keys[0]?.name ?? '', 'latin1')))?.usedMs ??
          sampledMs,
      );
    const locks = [...this.#locks.values()]
      .filter((lock) => settings.revealKeys || !isNeedlessKey(lock))
      .flatMap((lock) => saveLock(lock, { live, usedAtMs: wallOf(usedMsOf(lock)) }) ?? []);
    const { locksOf, resourceRules, ignore, siblings } = this.selection;
    const rules = { resourceRules: [...resourceRules], siblings: [...siblings] };
    return { locks, locksOf: [...locksOf], ignore: [...ignore], ...rules };
  }

  /** Restores the saved locks that were in use within `--state-max-age`. Later scans re-evaluate them. */
  restore(saved: SavedDiscovery, settings: Settings, clock: Pick<Clock, 'monoMs' | 'wallMs'>): void {
    const nowMs = clock.monoMs();
    for (const one of saved.locks.slice(0, MAX_LOCKS)) {
      const ageMs = Math.max(0, clock.wallMs() - one.usedAtMs);
      const lock = restoreLock(one, { foundMs: nowMs - PROBATION_MS, sampledMs: nowMs - ageMs });
      if (ageMs <= settings.stateMaxAgeMs) this.#locks.set(idOf(lock.family), lock);
    }
    this.#dataShapes = saved.ignore;
    this.selection = { ...NOTHING_FOUND, resourceRules: saved.resourceRules, siblings: saved.siblings ?? [] };
    const live = this.#select(saved.locksOf, settings);
    this.selection = { ...this.selection, ignore: this.#updateIgnored([]) };
    this.resources = this.#buildResources(live, settings, nowMs);
  }

  /** Policy of a discovered resource. The user's policy for all resources wins where it differs from the default. */
  policyOf(found: DiscoveredResource, common: ResourcePolicy): ResourcePolicy {
    // Keys not yet confirmed as locks get the kind `unknown`, which keeps them from paging. `page: false` would do that
    // too, but the alert rules would then stay muted for half an hour after the confirmation.
    const own = found.kind === 'mutex' && !found.isConfirmed ? 'unknown' : found.kind;
    const kind = common.kind === DEFAULT_POLICY.kind ? own : common.kind;
    const page = common.page && !found.mayBeData;
    return { ...common, kind, page, pageOn: kind === 'unknown' ? common.pageOn : 'overruns' };
  }

  /**
   * The keys that the user selected plus the discovered locks, ready to be written as a settings file. Discovered whole
   * keys are included only with `--reveal-keys`.
   */
  plan(settings: Settings): Plan {
    const { resourceRules, policies, commonPolicy, team, teams } = settings;
    const isShown = (pattern: string) => settings.revealKeys || !isWholeKey(pattern);
    const merged = this.#merged(settings);
    const keyPatterns = merged.keyPatterns.filter(
      (one) => isShown(one) || settings.keyPatterns.includes(one),
    );
    const foundRules = [...this.selection.siblings, ...this.selection.resourceRules];
    return {
      team,
      teams,
      selection: { ...merged, keyPatterns },
      hasHiddenKeys: keyPatterns.length < merged.keyPatterns.length,
      locks: [...this.#locks.values()],
      guesses: this.guesses.filter(({ family }) => isShown(family.shape)),
      ignore: this.selection.ignore.filter(isShown),
      rules: [...resourceRules, ...foundRules.filter(({ pattern }) => isShown(pattern))],
      resources: [...this.resources.values()],
      policies:
        commonPolicy === DEFAULT_POLICY ? policies : new Map([[ALL_RESOURCES, commonPolicy], ...policies]),
    };
  }

  #merged({ keyPrefixes, keyPatterns, locksOf }: Settings): Plan['selection'] {
    return {
      keyPrefixes,
      keyPatterns: [...new Set([...keyPatterns, ...this.selection.keyPatterns])],
      locksOf: [...new Set([...locksOf, ...this.selection.locksOf])],
    };
  }

  #families(): KeyFamily[] {
    return [...this.#locks.values()].map(({ family }) => family);
  }

  /**
   * Remembers the locks in a sample, and selects them for monitoring. `dropped` lists the new locks that did not fit
   * into `MAX_LOCKS`.
   */
  #admit(seen: readonly KeyFamily[], settings: Settings, nowMs: number) {
    const choice = chooseLocks(seen, this.#merged(settings));
    const select = () => this.#select(choice.selection.locksOf, settings);
    for (const lock of choice.locks) this.#remember(lock, nowMs);
    const live = select();
    this.#joinSiblings(live, settings);
    const hasShared = this.#sharePatterns(choice, live);
    const { size } = this.#locks;
    this.#evict(hasShared ? 0 : countWaiting(choice), live, settings, nowMs);
    const dropped = [...this.#locks.values()].slice(MAX_LOCKS);
    this.#drop(dropped);
    return { choice, dropped, live: hasShared || this.#locks.size < size ? select() : live };
  }

  /** Replaces the key patterns of siblings with one that matches them all. Returns whether any was replaced. */
  #sharePatterns({ others }: Choice, live: LiveSelection): boolean {
    const shared = sharedPatterns(this.selection.keyPatterns, this.#families(), others);
    for (const { shape, members } of shared) {
      const locks = [...this.#locks.values()].filter(({ patterns }) =>
        patterns.some((one) => members.includes(one)),
      );
      for (const lock of locks) {
        const patterns = lock.patterns.map((one) => (members.includes(one) ? shape : one));
        this.#locks.set(idOf(lock.family), { ...lock, patterns });
      }
      // If all these siblings belong to one resource, add a resource rule for the shared pattern. Siblings that appear
      // later get no rule of their own, and must map to that resource too.
      const [name, ...otherNames] = new Set(locks.flatMap((lock) => resourcesOf(lock, live)));
      const { siblings } = this.selection;
      if (
        name &&
        otherNames.length === 0 &&
        locks.every(stableRuleFor) &&
        !siblings.some((rule) => rule.name === name)
      )
        this.selection = { ...this.selection, siblings: [...siblings, ruleOf(shape, name)] };
    }
    return shared.length > 0;
  }

  /**
   * Evicts redundant and unused entries, as far as the limits of entries, resources and patterns require.
   * @param waiting number of new locks that need a key pattern
   */
  #evict(waiting: number, live: LiveSelection, { policies }: Settings, nowMs: number): void {
    const all = () => [...this.#locks.values()];
    if (this.#locks.size > MAX_LOCKS)
      for (const { family } of redundantLocks(all(), live).slice(0, this.#locks.size - MAX_LOCKS))
        this.#locks.delete(idOf(family));
    const names = new Set(
      all()
        .flatMap((lock) => resourcesOf(lock, live))
        .filter((name) => !policies.has(name)),
    );
    const excess = Math.max(0, this.#locks.size - MAX_LOCKS, names.size - MAX_FOUND_RESOURCES);
    if (waiting + excess === 0) return;
    const unused = unusedLocks(all(), { live, watched: this.#watched, countOpen: this.#countOpen, nowMs });
    const withPatterns = unused.filter(({ patterns }) => patterns.length > 0);
    const evicted = [...unused.slice(0, excess), ...withPatterns.slice(0, waiting)];
    this.#drop(evicted);
    this.evicted = [...this.evicted, ...evictedResources(evicted, all(), live)];
  }

  #drop(locks: readonly DiscoveredLock[]): void {
    for (const { family } of locks) if (this.#locks.delete(idOf(family))) this.#onDropped();
  }

  /**
   * Rebuilds the key patterns and rules from the discovered locks, and forgets the locks that `--ignore` matches.
   * @param libraries ids of the lock libraries whose key patterns match no sampled non-lock key
   */
  #select(libraries: readonly string[], settings: Settings): LiveSelection {
    const isIgnored = matcherOf(settings.ignore);
    for (const [id, { family }] of this.#locks)
      if (family.keys.every(({ name }) => isIgnored(name))) this.#locks.delete(id);
    const locks = [...this.#locks.values()];
    const keyPatterns = [...new Set(locks.flatMap(({ patterns }) => patterns))];
    // A lock needs a resource rule if it has its own key pattern. A sibling that a shared pattern covers needs one only
    // if the user has a policy for its resource name, so that it keeps that name.
    const needsRule = ({ patterns, family }: DiscoveredLock) =>
      patterns.length > 0 ||
      (settings.policies.has(resourceNameFor(family)) &&
        variantsOf(family.shape).some((one) => keyPatterns.includes(one)));
    const secret = this.#families().flatMap((one) =>
      isFoundByDeletions(one) && !saysLock(one.shape) ? one.shape : [],
    );
    this.selection = {
      keyPatterns,
      ...(secret.length > 0 && { secret }),
      prefixes: prefixesUnder([...settings.keyPatterns, ...keyPatterns], this.#families()),
      ...(locks.some(({ family }) => family.keys.some(({ name }) => isJavaString(name))) && {
        hasJavaKeys: true,
      }),
      locksOf: libraries.filter((id) =>
        locks.some((lock) => lock.library?.id === id && mayNameLibrary(lock)),
      ),
      resourceRules: rulesOf(locks.filter(needsRule), this.selection, separatingRules(this.#families())),
      siblings: this.selection.siblings,
      ignore: [],
    };
    return new LiveSelection(selectionOf(settings), this.selection);
  }

  /**
   * Forgets discovered locks that new evidence refutes:
   * - Locks restored from `--state-dir` whose keys now hold only ordinary data.
   * - Locks recognised by their value alone, if their keys are counted, or only written unconditionally (no NX).
   */
  #forgetRefuted(seen: readonly KeyFamily[]): void {
    const byShape = groupBy(seen, ({ shape }) => shape);
    for (const [id, { family, isRestored }] of this.#locks) {
      const mayBeData = family.category !== 'library' || family.library?.discover?.mayBeData;
      const isRefuted = (now: KeyFamily) =>
        (isRestored && hasDataContent(now) && !hasDataContent(family) && !isFoundByDeletions(family)) ||
        (mayBeData && !saysLock(family.shape) && now.traced === 'overwritten');
      const alike = byShape.get(family.shape);
      const same = alike?.find((now) => idOf(now) === id);
      if (same ? isRefuted(same) : alike?.every(isRefuted)) this.#locks.delete(id);
    }
  }

  /**
   * Adds rules that merge resources whose keys differ in one word, such as a user name. Resources named by the user, a
   * lock client or a library are left alone. Keys that are already monitored count too, because discovery's sample
   * misses many.
   */
  #joinSiblings(live: LiveSelection, { policies }: Settings): void {
    const watched = [...this.#watched.values()].flatMap(({ key, hasClient, isMarked, library }) =>
      key === undefined || hasClient || isMarked || libraryById(library)?.name ? [] : [key],
    );
    const found = [...this.#locks.values()].flatMap(({ family: { library, keys } }) =>
      library?.name || library?.isOwnClient ? [] : keys.map(({ name }) => name),
    );
    const resources = new Map<string, string>();
    for (const [shape, [key]] of groupBy([...watched, ...found], shapeOf)) {
      const isFree = live.lockKeys.matches(key) && !live.isNamedByUser(key);
      const name = isFree ? live.classify(Buffer.from(key, 'latin1')) : undefined;
      if (name !== undefined && !policies.has(name)) resources.set(shape, name);
    }
    const rules = siblingRules(resources);
    const all = new Map([...this.selection.siblings, ...rules].map((rule) => [rule.pattern, rule]));
    if (all.size === this.selection.siblings.length && all.size <= MAX_FOUND_RESOURCES) return;
    const isInUse = ({ pattern }: ResourceRule) => found.some(matcherOf([pattern]));
    this.selection = {
      ...this.selection,
      siblings: this.#atMost(MAX_FOUND_RESOURCES, [...all.values()], isInUse),
    };
    live.setFound(this.selection);
  }

  /** Adds or updates a lock. */
  #remember(lock: SelectedLock, nowMs: number): void {
    const { family } = lock;
    const id = idOf(family);
    const known = this.#locks.get(id);
    const foundMs = known?.foundMs ?? nowMs;
    const libraries = [lock.library, known?.library].filter((library) => library !== undefined);
    // Never revise the guess of a library that reuses tokens, because an earlier sample showed the reuse and a later
    // one may be too small to show it.
    const isLearning = nowMs - foundMs < LEARNING_MS && !known?.library?.isTokenReused;
    this.#locks.set(id, {
      ...lock,
      // Copy each key's counters, because the running scan keeps updating them, and would count the keys that a FLUSHDB
      // deletes as released.
      family: {
        ...family,
        release: family.release ?? known?.family.release,
        keys: family.keys.map((key) => Object.assign(new KeyHistory(key.name), key)),
      },
      foundMs,
      sampledMs: nowMs,
      isRestored: false,
      selectedMs: lock.patterns.length > 0 ? nowMs : (known?.selectedMs ?? Number.NEGATIVE_INFINITY),
      library: libraries.at(isLearning ? 0 : -1),
      patterns: [...(known?.patterns ?? []), ...lock.patterns],
      wasReleased: known?.wasReleased || total(family.keys, 'released') > 0,
      hasExpired: known?.hasExpired || total(family.keys, 'expired') > 0,
      isConfirmed: known?.isConfirmed || isSureLock(family),
    });
  }

  /**
   * Adds glob patterns of non-lock keys to the ignore list, because such keys may appear under a lock's key pattern
   * after it was chosen. Skips patterns that would also match a lock.
   */
  #updateIgnored(shapes: readonly string[]): readonly string[] {
    const names = [...this.#locks.values()].flatMap(({ family }) => family.keys.map(({ name }) => name));
    const hidesNoLock = (shape: string) => !names.some(matcherOf([shape]));
    const widest = (shape: string) =>
      [forAllSiblings(shape, this.selection.keyPatterns), shape].find(hidesNoLock) ?? [];
    const sampled = new Set([...new Set(shapes)].flatMap(widest));
    const all = [...new Set([...this.#dataShapes.flatMap(widest), ...sampled])];
    const matchers = all.slice(0, MAX_IGNORED).map((shape) => matcherOf([shape]));
    const isCovered = (shape: string, at: number) =>
      matchers.some((matches, other) => other < at && matches(shape));
    this.#dataShapes = this.#atMost(
      MAX_IGNORED,
      all.filter((shape, at) => !isCovered(shape, at)),
      (shape) => sampled.has(shape) || shapes.some(matcherOf([shape])),
    );
    return this.#dataShapes;
  }

  /**
   * Cuts a list down to `limit` items. Removes unused items first, from the start of the list, and then any items from
   * its end.
   */
  #atMost<T>(limit: number, items: readonly T[], isInUse = (_: T) => true): readonly T[] {
    if (items.length <= limit) return items;
    for (let excess = items.length - limit; excess > 0; excess -= 1) this.#onDropped();
    const evicted = new Set(items.filter((item) => !isInUse(item)).slice(0, items.length - limit));
    return items.filter((item) => !evicted.has(item)).slice(0, limit);
  }

  #buildResources(
    live: LiveSelection,
    { policies }: Settings,
    nowMs: number,
  ): ReadonlyMap<string, DiscoveredResource> {
    const named = [...this.#locks.values()].flatMap((lock) => {
      const byName = groupBy(lock.family.keys, ({ name }) => live.classify(Buffer.from(name, 'latin1')));
      return [...byName].map(([name, [key]]) => ({ ...lock, name, example: key.name }));
    });
    const isChosen = ({ family }: DiscoveredLock) => family.keys.every(({ name }) => live.isChosen(name));
    const unlisted = [...groupBy(named, ({ name }) => name)].filter(
      ([name]) => !policies.has(name) && name !== OTHER_RESOURCE,
    );
    const resources = this.#atMost(MAX_FOUND_RESOURCES, unlisted).map(([name, all]): DiscoveredResource => {
      // If the resource has locks with stronger evidence, ignore the keys that count as locks only because MONITOR
      // showed them being set and deleted.
      const better = all.filter(({ family }) => !isFoundByDeletions(family));
      const locks = better.length > 0 ? better : all;
      const isConfirmed = this.#confirm(
        name,
        locks.filter((lock) => !lock.isConfirmed && !isChosen(lock)),
      );
      const { ends, hasClient } = this.#watched.get(name) ?? {};
      const kind =
        !isConfirmed && ends && mayBeMeantToExpire(ends) && this.#usedKindOf(name) !== 'leader'
          ? 'unknown'
          : this.#kindOf(name, locks, nowMs);
      // Keys that may still be confirmed as locks get `page: false` only after one has expired, because the alert rules
      // would stay muted for a while after the confirmation.
      const isInDoubt = better.length === 0 || (!isConfirmed && Boolean(ends?.expired));
      const isLikeData =
        !hasClient && locks.every((lock) => isDeletedLikeData(lock.family) && !isChosen(lock));
      const mayBeData = isInDoubt && isLikeData;
      return {
        name,
        locks,
        kind,
        isConfirmed,
        isLikeData,
        mayBeData,
        example: all[0].example,
        selectedMs: Math.max(...all.map(({ selectedMs }) => selectedMs)),
        isOfLibrary: locks.every(({ family }) => family.category === 'library'),
        mutexUntilMs: mutexUntilMs(kind === 'mutex' && isConfirmed, this.resources.get(name), nowMs),
      };
    });
    return new Map(resources.map((resource) => [resource.name, resource]));
  }

  /**
   * Whether a resource's keys are confirmed as locks. If enough releases have now been seen, sets `isConfirmed` on
   * them.
   * @param unconfirmed the resource's locks that are not confirmed yet
   */
  #confirm(resource: string, unconfirmed: readonly DiscoveredLock[]): boolean {
    const watched = this.#watched.get(resource);
    if (unconfirmed.length === 0 || watched?.hasClient) return true;
    const families = unconfirmed.map(({ family }) => family);
    if (!watched || !areNearlyAllReleased(families, watched.ends, () => this.#countOpen(resource)))
      return false;
    for (const [id, lock] of this.#locks)
      if (families.includes(lock.family)) this.#locks.set(id, { ...lock, isConfirmed: true });
    return true;
  }

  /**
   * Chooses the policy `kind` of a resource. Unless its library fixes the kind, the use seen by regular monitoring
   * decides. Until that use is clear, discovery's sample decides.
   */
  #kindOf(resource: string, locks: readonly DiscoveredLock[], nowMs: number): Kind {
    const kind = kindOf(locks.map(({ family }) => family));
    const isFixed = locks.every(({ library }) => library?.discover?.isLeader || library?.staysAfterRelease);
    if (kind === 'cron' || isFixed) return kind;
    const used = this.#usedKindOf(resource);
    if (used) return used;
    const watched = this.#watched.get(resource);
    if (locks.some(({ wasReleased }) => wasReleased)) return 'mutex';
    if (kind !== 'mutex') return kind;
    const isNew = locks.every(({ foundMs }) => nowMs - foundMs < PROBATION_MS);
    const hasExpired = locks.some((lock) => lock.hasExpired) || (watched?.ends.expired ?? 0) > 0;
    return isNew || hasExpired ? 'unknown' : 'mutex';
  }
}

/**
 * Whether discovery may add this lock's library to the `locks-of` setting. For a library without fixed key names the
 * lock must be confirmed first, because the setting attributes every key with that token format to the library.
 */
function mayNameLibrary({ isConfirmed, library }: DiscoveredLock): boolean {
  return isConfirmed || library?.keys.length !== 0;
}

function mutexUntilMs(isMutex: boolean, before: DiscoveredResource | undefined, nowMs: number): number {
  return isMutex ? Infinity : Math.min(before?.mutexUntilMs ?? -Infinity, nowMs + KIND_MEMORY_MS);
}

function countWaiting({ guesses }: Choice): number {
  return guesses.filter(({ obstacle }) => obstacle === TOO_MANY_PATTERNS).length;
}

function idOf({ library, category, shape }: KeyFamily): string {
  return `${library?.id ?? category} ${shape}`;
}

/**
 * Rules that map the locks' key patterns to resource names. An existing rule keeps its name. Longer patterns come
 * first, because the first match wins.
 */
function rulesOf(
  locks: readonly DiscoveredLock[],
  { resourceRules }: FoundSelection,
  overriding: readonly ResourceRule[],
): FoundSelection['resourceRules'] {
  const wanted = locks.flatMap((lock) => stableRuleFor(lock) ?? []);
  const byPattern = new Map(wanted.map((rule) => [rule.pattern, rule]));
  for (const rule of resourceRules) if (byPattern.has(rule.pattern)) byPattern.set(rule.pattern, rule);
  for (const rule of overriding) byPattern.set(rule.pattern, rule);
  return [...byPattern.values()].sort((a, b) => b.pattern.length - a.pattern.length);
}
