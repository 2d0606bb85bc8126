import { OTHER_RESOURCE } from '../../contract/resource.js';
import { ALL_RESOURCES, DEFAULT_POLICY, type ResourcePolicy } from '../config/policy.js';
import { type Settings, selectionOf } from '../config/settings.js';
import {
  type FoundSelection,
  LiveSelection,
  MAX_FOUND_RESOURCES,
  NOTHING_FOUND,
} from '../libraries/live-selection.js';
import { lockMatcher, matcherOf } from '../libraries/patterns.js';
import { groupBy } from '../model/basics.js';
import { isOfKnownLibrary, type Kind, kindOf } from './judge.js';
import { chooseLocks, type Found, type Plan, type SelectedLock, withoutIgnored } from './plan.js';
import { overrunsOf, type Resource, steadyRuleFor } from './resources.js';
import { type KeyFamily, KeyHistory, total } from './seen-keys.js';

/** A lock that has not been seen to end may be meant to expire. It is watched as long as by the command before it pages. */
const PROBATION_MS = 30_000;
/** In this time more evidence may correct the guess of a library. Later, a new sample would only have less. */
const LEARNING_MS = 600_000;
/** Far above the number of patterns, because the families of one library need none. */
const MAX_LOCKS = 500;
const MAX_IGNORED = 200;

/** Locks of one shape, with the evidence that outlasts their sample. */
interface Find extends SelectedLock {
  /** Monotonic time. */
  readonly foundMs: number;
  readonly wasReleased: boolean;
  readonly hasExpired: boolean;
  readonly isOfKnownLibrary: boolean;
}

export interface FoundResource extends Resource {
  readonly locks: readonly Found[];
  /** The user selected its keys, or they are those of a known library. */
  readonly mayPage: boolean;
  /** The expiry that ends its time as a mutex has still paged. */
  readonly wasMutex: boolean;
}

/** The knowledge of the store that watches the finds. */
export interface WatchedResources {
  hasClient(resource: string): boolean;
  hasExpired(resource: string): boolean;
  isNormallyReleased(resource: string): boolean;
}

const NOT_WATCHED: WatchedResources = {
  hasClient: () => false,
  hasExpired: () => false,
  isNormallyReleased: () => false,
};

/** The locks that `--discover` has found in one database. They stay until the exporter ends, however seldom they are used. */
export class Finds {
  selection: FoundSelection = NOTHING_FOUND;
  /** Without those that the user has listed. */
  resources: ReadonlyMap<string, FoundResource> = new Map();
  guesses: readonly Found[] = [];
  readonly #watched: WatchedResources;
  readonly #locks = new Map<string, Find>();
  #strays: readonly string[] = [];

  constructor(watched = NOT_WATCHED) {
    this.#watched = watched;
  }

  /** Judges a sample of the keys. @param nowMs monotonic time */
  add(seen: readonly KeyFamily[], settings: Settings, nowMs: number): void {
    const choice = chooseLocks(withoutIgnored(seen, settings.ignore), this.#merged(settings));
    const isIgnored = matcherOf(settings.ignore);
    for (const [id, { family }] of this.#locks)
      if (family.keys.every(({ name }) => isIgnored(name))) this.#locks.delete(id);
    for (const lock of choice.locks) this.#remember(lock, nowMs);
    const locks = [...this.#locks.values()];
    const selected = {
      keyPatterns: [...new Set(locks.flatMap(({ patterns }) => patterns))],
      locksOf: choice.selection.locksOf.filter((id) => locks.some(({ library }) => library?.id === id)),
      resourceRules: rulesOf(locks, this.selection),
    };
    this.selection = { ...selected, ignore: [] };
    const live = new LiveSelection(selectionOf(settings), this.selection);
    const isFound = lockMatcher(live.foundPatterns);
    const strays = choice.others.filter(({ name }) => isFound(name)).map(({ shape }) => shape);
    this.selection = { ...selected, ignore: this.#ignorable(strays) };
    this.resources = this.#name(live, settings, nowMs);
    this.guesses = choice.guesses;
  }

  /** The policy of a found resource. The user's policy for all resources wins where it differs from the default. */
  policyOf({ name, kind, mayPage }: FoundResource, common: ResourcePolicy): ResourcePolicy {
    return {
      ...common,
      kind: common.kind === DEFAULT_POLICY.kind ? kind : common.kind,
      page: common.page && (mayPage || this.#watched.hasClient(name)),
      pageOn: 'overruns',
    };
  }

  /** The user's selection and the finds, for a settings file. */
  plan(settings: Settings): Plan {
    const { resourceRules, policies, commonPolicy } = settings;
    return {
      selection: this.#merged(settings),
      locks: [...this.#locks.values()],
      guesses: this.guesses,
      rules: [...resourceRules, ...this.selection.resourceRules],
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

  #remember(lock: SelectedLock, nowMs: number): void {
    const { family } = lock;
    const id = `${family.library?.id ?? family.look} ${family.shape}`;
    const known = this.#locks.get(id);
    if (known === undefined && this.#locks.size >= MAX_LOCKS) return;
    const foundMs = known?.foundMs ?? nowMs;
    const libraries = [lock.library, known?.library].filter((library) => library !== undefined);
    // A token that was seen reused outweighs any sample that is too small to show that.
    const isLearning = nowMs - foundMs < LEARNING_MS && !known?.library?.isTokenReused;
    this.#locks.set(id, {
      ...lock,
      // The sample goes on changing, also in a flush that it does not report.
      family: { ...family, keys: family.keys.map((key) => Object.assign(new KeyHistory(key.name), key)) },
      foundMs,
      library: libraries.at(isLearning ? 0 : -1),
      patterns: [...(known?.patterns ?? []), ...lock.patterns],
      wasReleased: known?.wasReleased || total(family.keys, 'released') > 0,
      hasExpired: known?.hasExpired || total(family.keys, 'expired') > 0,
      isOfKnownLibrary: known?.isOfKnownLibrary || isOfKnownLibrary(family),
    });
  }

  /** Data may appear under a pattern after it was chosen. Its shapes are left out, unless that would hide a lock too. */
  #ignorable(shapes: readonly string[]): readonly string[] {
    const names = [...this.#locks.values()].flatMap(({ family }) => family.keys.map(({ name }) => name));
    this.#strays = [...new Set([...this.#strays, ...shapes])]
      .filter((shape) => !names.some(matcherOf([shape])))
      .slice(0, MAX_IGNORED);
    return this.#strays;
  }

  #name(live: LiveSelection, { policies }: Settings, nowMs: number): ReadonlyMap<string, FoundResource> {
    const named = [...this.#locks.values()].flatMap((lock) => {
      const names = new Set(lock.family.keys.map(({ name }) => live.classify(Buffer.from(name, 'latin1'))));
      return [...names].map((name) => ({ ...lock, name }));
    });
    const isChosen = ({ family }: Find) => family.keys.every(({ name }) => live.isChosen(name));
    const resources = [...groupBy(named, ({ name }) => name)]
      .filter(([name]) => !policies.has(name) && name !== OTHER_RESOURCE)
      .slice(0, MAX_FOUND_RESOURCES)
      .map(([name, locks]): FoundResource => {
        const kind = this.#kindOf(name, locks, nowMs);
        return {
          ...{ name, locks, kind, overruns: overrunsOf(locks) },
          isOfLibrary: locks.every(({ family }) => family.look === 'library'),
          mayPage: locks.every((lock) => lock.isOfKnownLibrary || isChosen(lock)),
          wasMutex: kind === 'mutex' || this.resources.get(name)?.wasMutex === true,
        };
      });
    return new Map(resources.map((resource) => [resource.name, resource]));
  }

  /** As {@link kindOf}, with the ends that earlier samples and the watch have seen. */
  #kindOf(resource: string, locks: readonly Find[], nowMs: number): Kind {
    const kind = kindOf(locks.map(({ family }) => family));
    const isFixed = locks.every(({ library }) => library?.discover?.isLeader || library?.staysAfterRelease);
    if (kind === 'cron' || isFixed) return kind;
    if (locks.some(({ wasReleased }) => wasReleased) || this.#watched.isNormallyReleased(resource))
      return 'mutex';
    if (kind !== 'mutex') return kind;
    const isNew = locks.every(({ foundMs }) => nowMs - foundMs < PROBATION_MS);
    const hasExpired = locks.some((lock) => lock.hasExpired) || this.#watched.hasExpired(resource);
    return isNew || hasExpired ? 'unknown' : 'mutex';
  }
}

/** A rule stays as it was first made. The first rule that matches wins, so the more specific ones come first. */
function rulesOf(locks: readonly Find[], { resourceRules }: FoundSelection): FoundSelection['resourceRules'] {
  const wanted = locks.flatMap((lock) => (lock.patterns.length > 0 && steadyRuleFor(lock)) || []);
  const byPattern = new Map(wanted.map((rule) => [rule.pattern, rule]));
  for (const rule of resourceRules) if (byPattern.has(rule.pattern)) byPattern.set(rule.pattern, rule);
  return [...byPattern.values()].sort((a, b) => b.pattern.length - a.pattern.length);
}
