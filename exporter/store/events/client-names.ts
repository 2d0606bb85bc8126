import { lockId } from '../../../contract/lock-id.js';
import { createResourceClassifier, DEFAULT_RESOURCE, OTHER_RESOURCE } from '../../../contract/resource.js';
import type { BatchKey, Hold } from '../../../contract/wire/batch.js';
import { discovers, type Settings, selectionOf } from '../../config/settings.js';
import { teamOf } from '../../config/teams.js';
import { type FoundSelection, LiveSelection } from '../../libraries/live-selection.js';
import { matcherOf } from '../../libraries/patterns.js';
import type { BatchFacts } from '../../sources/client/read-batch.js';

/** Size of the cache of keys. A full cache is cleared. */
const MAX_CACHED = 10_000;

type Named = Pick<Hold, 'lock' | 'resource'>;

/** The exporter's names for a key, and the lock id by which its client reports it. */
interface KeyNames extends Named {
  readonly reportedLock: string;
}

/**
 * Gives the reports of lock clients the names that watch and trace use for the same keys. It changes the lock id if the
 * batch names another store, and the resource if nobody chose it. Make a new one when its arguments change.
 */
export class ClientNames {
  readonly #settings: Settings;
  readonly #selection: LiveSelection;
  readonly #isIgnored: (key: string) => boolean;
  readonly #listed: ReadonlyMap<string, string>;
  readonly #cache = new Map<string, KeyNames>();

  constructor(settings: Settings, found?: FoundSelection) {
    // A sidecar searches nothing, but takes the names of an exporter beside Redis that does.
    const discover = discovers(settings) || settings.sampleMode === 'held';
    this.#settings = settings;
    this.#selection = new LiveSelection({ ...selectionOf(settings), discover }, found);
    this.#isIgnored = matcherOf(settings.ignore);
    this.#listed = listLocks(settings);
  }

  ofEvents<T extends Named>(
    reports: readonly T[],
    { store, keys = [] }: Pick<BatchFacts, 'store' | 'keys'>,
  ): T[] {
    const byLock = new Map<string, KeyNames & { readonly replaces: string | undefined }>();
    for (const { keyBase64, guessedResource } of keys) {
      const names = this.#ofKey(keyBase64, store);
      const replaces = this.#mayReplace(guessedResource, names) ? guessedResource : undefined;
      if (replaces || !byLock.has(names.reportedLock)) byLock.set(names.reportedLock, { ...names, replaces });
    }
    return reports.map((report) => {
      const names = keys.length > 0 ? byLock.get(report.lock) : undefined;
      if (names === undefined) return this.#withListedName(report);
      const { resource } = report.resource === names.replaces ? names : report;
      return { ...report, lock: names.lock, resource };
    });
  }

  ofHolds(holds: readonly Hold[], { store = this.#settings.store }: BatchFacts): Hold[] {
    const keys = holds.flatMap(({ keyBase64, resource, isResourceGuessed }): BatchKey[] => {
      if (keyBase64 === undefined) return [];
      if (isResourceGuessed) return [{ keyBase64, guessedResource: resource }];
      return store === this.#settings.store ? [] : [{ keyBase64 }];
    });
    return this.ofEvents(holds, { store, keys });
  }

  /** A name that has a policy or a team in the settings stays. */
  #mayReplace(guessed: string | undefined, { resource }: KeyNames): boolean {
    const { policies, teams } = this.#settings;
    if (guessed === undefined || resource === DEFAULT_RESOURCE || resource === OTHER_RESOURCE) return false;
    const isSet = (name: string) => policies.has(name) || teamOf(name, { teams }) !== undefined;
    return guessed === DEFAULT_RESOURCE || !isSet(guessed) || (!policies.has(guessed) && isSet(resource));
  }

  #ofKey(keyBase64: string, store = this.#settings.store): KeyNames {
    const id = `${store} ${keyBase64}`;
    const known = this.#cache.get(id);
    if (known) return known;
    const key = Buffer.from(keyBase64, 'base64');
    const lock = lockId(this.#settings.store, key);
    const names = {
      lock,
      reportedLock: store === this.#settings.store ? lock : lockId(store, key),
      resource: this.#isIgnored(key.toString('latin1')) ? DEFAULT_RESOURCE : this.#selection.classify(key),
    };
    if (this.#cache.size >= MAX_CACHED) this.#cache.clear();
    this.#cache.set(id, names);
    return names;
  }

  /** Without its key, `lock:nightly-report` is recognised by its lock id, if the settings name `nightly-report`. */
  #withListedName<T extends Named>(report: T): T {
    const resource = report.resource === DEFAULT_RESOURCE ? this.#listed.get(report.lock) : undefined;
    return resource === undefined ? report : { ...report, resource };
  }
}

/** Resources by lock id, for each key prefix with each configured name, and for rules that name one key. */
function listLocks(settings: Settings): ReadonlyMap<string, string> {
  const { store, keyPrefixes, resourceRules, policies } = settings;
  const names = [...policies.keys(), ...resourceRules.map((rule) => rule.name)];
  const classify = createResourceClassifier(resourceRules, keyPrefixes, [...policies.keys()]);
  const byLock = new Map<string, string>();
  const prefixed = keyPrefixes.flatMap((prefix) => names.map((name) => prefix + name));
  for (const key of [...prefixed, ...resourceRules.map(({ pattern }) => pattern)]) {
    const resource = classify(key);
    if (resource !== DEFAULT_RESOURCE) byLock.set(lockId(store, key), resource);
  }
  return byLock;
}
