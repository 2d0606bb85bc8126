import { isPersonal } from '../../contract/key-ids.js';
import {
  cleanResourceName,
  createResourceClassifier,
  DEFAULT_KEY_PREFIX,
  DEFAULT_RESOURCE,
  ResourceCap,
  type ResourceRule,
} from '../../contract/resource.js';
import { cached } from '../model/cached.js';
import { JAVA_STRING } from '../model/serialized.js';
import { namesOfKey, namesWithStem, withoutIds, withoutPersonalData, withoutRandomIds } from './key-shape.js';
import {
  type KeyPattern,
  type LockKeys,
  lockKeys,
  lockMatcher,
  matcherOf,
  prefixPattern,
} from './patterns.js';
import { type KeyRecognizer, LockRecognizer } from './recognizer.js';
import { createLockClassifier, type SelectionSettings, selectedPatterns } from './selection.js';

// Combines two sets of settings that select lock keys and name their resources. In this file, "given" means set by the
// user, and "found" means added by `--discover` while the exporter runs.

/**
 * Maximum number of discovered resources that get series of their own. They do not count toward the limit for other
 * resources.
 */
export const MAX_FOUND_RESOURCES = 100;
/** Size of the caches of resource names. It covers the keys of about one second at the highest lock rates. */
const MAX_CACHED = 4096;

/** The user's settings. */
export interface GivenSelection extends SelectionSettings {
  readonly ignore: readonly string[];
  readonly discover: boolean;
  /** Names and patterns of the resources that have a team. Default none. */
  readonly teamResources?: readonly string[];
  /** Limits the names that are derived from keys. Default: the first {@link MAX_FOUND_RESOURCES}, then `__other__`. */
  readonly admit?: (resource: string, key: string) => string;
}

/** The resources that have a policy or a team. */
export type ListedResources = Pick<GivenSelection, 'resources' | 'teamResources'>;

/** The settings that `--discover` adds. */
export interface FoundSelection {
  readonly keyPatterns: readonly string[];
  readonly locksOf: readonly string[];
  readonly resourceRules: readonly ResourceRule[];
  /**
   * Rules that merge resources whose keys differ in only one word, such as `acme:import:*` and `globex:import:*`. They
   * take precedence over the other discovered rules, and also apply to keys under the default prefix.
   */
  readonly siblings: readonly ResourceRule[];
  /** Keys to exclude, because they match a discovered pattern but turned out not to be locks. */
  readonly ignore: readonly string[];
  /**
   * Key prefixes for which to request change notifications, on behalf of patterns that begin with `*` and so have no
   * prefix of their own. These prefixes do not select any keys as locks.
   */
  readonly prefixes?: readonly string[];
  /**
   * Some lock keys are serialized Java strings, so change notifications must cover keys with Java's serialization
   * header.
   */
  readonly hasJavaKeys?: true;
  /**
   * Patterns of keys whose values may be secrets, such as one-time codes. No holder name is taken from those values.
   */
  readonly secret?: readonly string[];
  /** Resources that get their own series first, before others use up {@link MAX_FOUND_RESOURCES}. */
  readonly admitted?: readonly string[];
}

export const NOTHING_FOUND: FoundSelection = {
  keyPatterns: [],
  locksOf: [],
  resourceRules: [],
  siblings: [],
  ignore: [],
};

type Classify = (key: Buffer) => string;

/**
 * Decides which keys are locks, of which library and of which resource, while `--discover` adds to the user's settings.
 * A key that the user selected is read and named as if nothing had been found.
 */
export class LiveSelection {
  /** The user's patterns, highest priority first. */
  readonly patterns: readonly KeyPattern[];
  /** `lockKeys` and `recognizer` always use the current settings, so callers can keep a reference to them. */
  readonly lockKeys: LockKeys;
  readonly recognizer: KeyRecognizer;
  /** Whether the user explicitly selected this key. Matching only the default key prefix does not count. */
  readonly isChosen: (name: string) => boolean;
  /** Whether the user selected this key, or gave a rule for it. */
  readonly isNamedByUser: (name: string) => boolean;
  readonly #givenKeys: LockKeys;
  #given: GivenSelection;
  #found = NOTHING_FOUND;
  #now: {
    readonly patterns: readonly KeyPattern[];
    readonly keys: LockKeys;
    readonly recognizer: KeyRecognizer;
    readonly classify: Classify;
  };

  constructor(given: GivenSelection, found = NOTHING_FOUND) {
    const keyPrefixes = given.keyPrefixes.filter((prefix) => prefix !== DEFAULT_KEY_PREFIX);
    this.patterns = selectedPatterns(given);
    this.isChosen = lockMatcher(selectedPatterns({ ...given, keyPrefixes }));
    const byRule = createResourceClassifier(given.resourceRules, []);
    this.isNamedByUser = (name) =>
      this.isChosen(name) ||
      (given.resourceRules.length > 0 && byRule(Buffer.from(name, 'latin1')) !== DEFAULT_RESOURCE);
    this.#givenKeys = lockKeys(this.patterns, given.ignore);
    this.#given = given;
    this.#found = found;
    this.#now = this.#build();
    const recognizer = new LockRecognizer(given.locksOf);
    this.lockKeys = given.discover ? delegatingKeys(() => this.#now.keys) : this.#givenKeys;
    this.recognizer = given.discover
      ? chooseRecognizer((name) => (this.isChosen(name) ? recognizer : this.#now.recognizer))
      : recognizer;
  }

  get foundPatterns(): readonly KeyPattern[] {
    return selectedPatterns({ ...this.#found, keyPrefixes: [] });
  }

  /**
   * The discovered patterns for which change notifications are needed. The list ends with the known key prefixes of the
   * patterns that begin with `*`.
   */
  get foundToWatch(): readonly KeyPattern[] {
    const { prefixes = [], hasJavaKeys } = this.#found;
    return [
      ...this.foundPatterns,
      ...(hasJavaKeys ? [[JAVA_STRING, '']] : []),
      ...prefixes.map(prefixPattern),
    ];
  }

  /** The user's patterns and the found ones. The list is replaced only when the settings change. */
  get allPatterns(): readonly KeyPattern[] {
    return this.#now.patterns;
  }

  /** Maps a key to its resource, by the settings as they are now. */
  get classify(): Classify {
    return this.#now.classify;
  }

  /** Whether the user's settings, including the default prefix, select this key without the help of `--discover`. */
  isGiven(name: string): boolean {
    return this.#givenKeys.matches(name);
  }

  /** The resource of a key, if one of the merging rules in `FoundSelection.siblings` named it. Otherwise undefined. */
  joinedResourceOf(name: string): string | undefined {
    const resource = this.classify(Buffer.from(name, 'latin1'));
    return this.#found.siblings.some((rule) => rule.name === resource) ? resource : undefined;
  }

  setFound(found: FoundSelection): void {
    this.#found = found;
    this.#now = this.#build();
  }

  setResources({ resources, teamResources = [] }: ListedResources): void {
    this.#given = { ...this.#given, resources, teamResources };
    this.#now = this.#build();
  }

  #build() {
    const [given, found, givenKeys] = [this.#given, this.#found, this.#givenKeys];
    const isFound = lockMatcher(this.foundPatterns, [...given.ignore, ...found.ignore]);
    const patterns = [...this.patterns, ...this.foundPatterns];
    const keys: LockKeys = {
      ...lockKeys(patterns),
      matches: (name) => givenKeys.matches(name) || isFound(name),
    };
    const locksOf = [...given.locksOf, ...found.locksOf];
    const classify = given.discover ? this.#classifierWith(locksOf) : givenClassifier(given);
    const recognizer = withoutHolderNames(new LockRecognizer(given.locksOf, found.locksOf), found.secret);
    return { patterns, keys, recognizer, classify };
  }

  /**
   * Builds the function that maps a key to its resource when `--discover` is on. It removes ids from resource names
   * that come from a library's key format or from the default prefix, because the user has not reviewed those names.
   */
  #classifierWith(locksOf: readonly string[]): Classify {
    const given = this.#given;
    const bySiblings = createResourceClassifier(this.#found.siblings, []);
    const hasSiblings = this.#found.siblings.length > 0;
    const byGiven = givenClassifier(given);
    const isListed = listedMatcher(given);
    const listsAny = given.resources.length > 0 || Boolean(given.teamResources?.length);
    const byFound = createLockClassifier({ ...given, ...this.#found, locksOf });
    const isKept = (name: string) => given.resources.includes(name) || (isPersonal(name) && isListed(name));
    const safe = cached(MAX_CACHED, (name) => (isKept(name) ? name : withoutIds(name)));
    const cap = new ResourceCap(MAX_FOUND_RESOURCES);
    for (const resource of this.#found.admitted ?? []) cap.admit(resource);
    const { admit = (resource) => cap.admit(resource) } = given;
    const entries = [...given.resources, ...(given.teamResources ?? [])].map((one) =>
      listedMatcher({ resources: [], teamResources: [one] }),
    );
    // Whether a policy or a team would lose its locks by the new name.
    const mustStay = (old: string, own: string) =>
      old !== own && entries.some((lists) => lists(old) && !lists(own));
    const classify = cached(MAX_CACHED, (name) => {
      const key = Buffer.from(name, 'latin1');
      if (this.isNamedByUser(name)) return byGiven(key);
      const isGiven = this.#givenKeys.matches(name);
      const found = safe(isGiven ? byGiven(key) : byFound(key));
      const mayJoin = hasSiblings && !given.resources.includes(found);
      const joined = mayJoin ? bySiblings(key) : DEFAULT_RESOURCE;
      if (isGiven) return joined === DEFAULT_RESOURCE ? found : joined;
      const { own, plain, wider } = namesOfKey(name);
      if (joined !== DEFAULT_RESOURCE && (joined !== plain || own === plain)) return joined;
      // Derive the name from the key itself if `found` is no better. It is the default resource for a queue that is
      // named "default" or only by an id. It equals `plain` if a discovered rule was named after a tenant id's prefix,
      // as `org`.
      const isByKey = [DEFAULT_RESOURCE, plain, own].includes(found);
      const kept = isByKey && listsAny ? namesWithStem(name).find((one) => mustStay(one, own)) : undefined;
      const listed = [kept, isByKey ? plain : found, wider].find((one) => listsAny && one && isListed(one));
      const resource = cleanResourceName(listed ?? (isByKey ? own : found));
      return given.resources.includes(resource) ? resource : admit(resource, name);
    });
    return (key) => classify(key.toString('latin1'));
  }
}

/**
 * Builds the function that maps a key to its resource by the user's settings alone. It removes random ids and personal
 * data from a resource name, unless a rule, a policy or a team depends on the full name.
 */
function givenClassifier(given: GivenSelection): Classify {
  const byRule = createResourceClassifier(given.resourceRules, []);
  const rename = renamer(given);
  const classify = createLockClassifier(given, (name) => rename(name, withoutPersonalData(name)));
  const safe = cached(MAX_CACHED, (name) => rename(name, withoutRandomIds(name)));
  return (key) => {
    const resource = classify(key);
    const short = safe(resource);
    return short === resource || byRule(key) === resource ? resource : short;
  };
}

/**
 * Builds a function that replaces a resource name with a better one. The old name is kept if it has a policy, or if it
 * has a team and the better name has neither a team nor a policy.
 */
export function renamer(listed: ListedResources): (name: string, better: string) => string {
  const isListed = listedMatcher(listed);
  return (name, better) =>
    name === better || listed.resources.includes(name) || (isListed(name) && !isListed(better))
      ? name
      : better;
}

function listedMatcher({ resources, teamResources = [] }: ListedResources): (resource: string) => boolean {
  const hasTeam = teamResources.length > 0 ? matcherOf(teamResources) : () => false;
  return (resource) => resources.includes(resource) || hasTeam(Buffer.from(resource).toString('latin1'));
}

function delegatingKeys(current: () => LockKeys): LockKeys {
  return {
    get pattern() {
      return current().pattern;
    },
    get luaPatterns() {
      return current().luaPatterns;
    },
    get prefixes() {
      return current().prefixes;
    },
    matches: (name) => current().matches(name),
  };
}

function chooseRecognizer(choose: (name: string) => KeyRecognizer): KeyRecognizer {
  return {
    recognise: (name, live) => choose(name).recognise(name, live),
    isHelper: (name, content) => choose(name).isHelper(name, content),
    mainKeyOf: (name) => choose(name).mainKeyOf(name),
  };
}

function withoutHolderNames(
  recognizer: LockRecognizer,
  patterns: readonly string[] | undefined,
): KeyRecognizer {
  if (patterns === undefined) return recognizer;
  const isSecret = matcherOf(patterns);
  return {
    ...chooseRecognizer(() => recognizer),
    recognise: (name, key) => {
      const lock = recognizer.recognise(name, key);
      return lock && isSecret(name)
        ? { ...lock, holders: lock.holders.map(({ token }) => ({ token })) }
        : lock;
    },
  };
}
