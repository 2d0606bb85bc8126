// Derives the names of a lock from its key: the lock id (a hash of the key and of `store`, the name of the Redis), and
// the resource (the label that groups locks in metrics). A resource or store that the user did not choose is only a
// guess. The client then sends the key with its events, so that the exporter can replace the guess.

import { includesRandomId, isPersonal, replaceIds, replacePossibleIds } from '../../contract/key-ids.js';
import { lockId } from '../../contract/lock-id.js';
import {
  cleanResourceName,
  createResourceClassifier,
  DEFAULT_RESOURCE,
  type ResourceClassifier,
  type ResourceRule,
} from '../../contract/resource.js';
import type { BatchKey } from '../../contract/wire/batch.js';
import { MAX_KEY_BASE64_LENGTH } from '../../contract/wire/constants.js';
import { fenceKey } from '../../lua/fence-key.js';
import type { LockLabel } from '../errors.js';
import { ExampleKeys } from './example-keys.js';

/** Name of a lock as the application knows it: without ioredis's `keyPrefix`. */
export type LockKey = string | Buffer;

/** Size of each cache of names. A full cache is cleared and refills on demand. */
const MAX_CACHED_NAMES = 2048;

const namesWithoutId = new Map<string, string>();

/**
 * Cuts a name before its random id: `cus` for `cus_NffrFeUfNV2Hib`. A name without one stays whole. The result is
 * cached, because many keys share one name.
 */
function withoutRandomId(name: string): string {
  let result = namesWithoutId.get(name);
  if (result === undefined) {
    result = includesRandomId(name)
      ? replaceIds(name).replace(/^\{|[_./-]*\*.*/gs, '') || DEFAULT_RESOURCE
      : name;
    if (namesWithoutId.size >= MAX_CACHED_NAMES) namesWithoutId.clear();
    namesWithoutId.set(name, result);
  }
  return result;
}

/** The names that the exporter may replace with its own. */
interface Guesses {
  /**
   * Returns a key's resource if the user chose it by a rule or prefix, and otherwise `default`. If absent, every
   * resource counts as chosen.
   */
  readonly classifyChosen?: ResourceClassifier | undefined;
  /**
   * True if the exporter may use another name for the store. It then needs each key to recompute the lock id. Default
   * false.
   */
  readonly mayChangeStore?: boolean;
  readonly examples?: ExampleKeys;
}

/** All names of one lock. Digests are computed on first use, because an acquire can be sent without them. */
export class LockName implements LockLabel {
  /** The key as the caller gave it, without the `keyPrefix` that ioredis adds. */
  readonly key: LockKey;
  /** The key as Redis stores it, with the `keyPrefix`. */
  readonly fullKey: LockKey;
  readonly #store: string;
  readonly #keyPrefix: string;
  readonly #classify: ResourceClassifier;
  readonly #guesses: Guesses;
  #batchKey: BatchKey | null | undefined;
  #bareKey: BatchKey | undefined;
  #fenceKey: LockKey | undefined;
  #lock: string | undefined;
  #resource: string | undefined;
  /** Whether the classifier's name has a random id. Set together with `#resource`. */
  #hasRandomId = false;
  #keyBase64: string | null | undefined;

  constructor(
    key: LockKey,
    store: string,
    keyPrefix: string,
    classify: ResourceClassifier,
    guesses: Guesses = {},
  ) {
    this.#guesses = guesses;
    // Copied, because the key may be sent later or resent, and the application may reuse its buffer.
    this.key = typeof key === 'string' ? key : Buffer.from(key);
    this.fullKey = joinPrefix(keyPrefix, this.key);
    this.#store = store;
    this.#keyPrefix = keyPrefix;
    this.#classify = classify;
  }

  /** Name of the key that stores the lock's fencing token, without the `keyPrefix`. */
  get fenceKey(): LockKey {
    this.#fenceKey ??= fenceKey(this.fullKey, this.#keyPrefix);
    return this.#fenceKey;
  }

  get lock(): string {
    this.#lock ??= lockId(this.#store, this.fullKey);
    return this.#lock;
  }

  get resource(): string {
    this.#resource ??= this.#nameResource();
    return this.#resource;
  }

  /** A random id, such as a customer's, names a resource only if the user chose that name. */
  #nameResource(): string {
    const found = this.#findResource(this.#classify);
    const cut = withoutRandomId(found);
    this.#hasRandomId = cut !== found;
    return this.#hasRandomId && this.#isGuessed() ? cut : found;
  }

  #isGuessed(): boolean {
    const { classifyChosen } = this.#guesses;
    return classifyChosen !== undefined && this.#findResource(classifyChosen) === DEFAULT_RESOURCE;
  }

  /** Classifies the key with the `keyPrefix`, and then without it, because users may write their rules for either. */
  #findResource(classify: ResourceClassifier): string {
    const resource = classify(this.fullKey);
    return resource === DEFAULT_RESOURCE && this.#keyPrefix !== '' ? classify(this.key) : resource;
  }

  /**
   * The key to send with this lock's events. Undefined if the exporter would change neither the resource nor the store.
   */
  get batchKey(): BatchKey | undefined {
    if (this.#batchKey === undefined) this.#batchKey = this.#findBatchKey();
    return this.#batchKey ?? undefined;
  }

  /** As {@link batchKey}, but set even if the exporter would change no name. Undefined for a key that is too long. */
  get requiredBatchKey(): BatchKey | undefined {
    const { keyBase64 } = this;
    if (keyBase64 !== undefined) this.#bareKey ??= { keyBase64 };
    return this.batchKey ?? this.#bareKey;
  }

  #findBatchKey(): BatchKey | null {
    const { classifyChosen, mayChangeStore, examples } = this.#guesses;
    const { resource } = this;
    // The client never derives such a name from a key, so the user chose it.
    if (isPersonal(resource) && this.keyBase64) return { keyBase64: this.keyBase64, isResourceChosen: true };
    // For a plain word, such as `stock` in `lock:stock:1`, the exporter would find the same resource and needs no key.
    // It may rename other resources, by removing ids from them.
    const isWord = resource !== DEFAULT_RESOURCE && !/\d/.test(resource);
    // If the word looks like a random id, always send the key. `guessedResource` then shows whether the user chose the
    // word.
    const isLikeId = isWord && this.#hasRandomId;
    const isPlain = this.#keyPrefix === '' && isWord && !isLikeId;
    const isGuessed = !isPlain && this.#isGuessed();
    const isExample = isPlain && classifyChosen && examples?.choose(String(this.key), resource);
    const keyBase64 = isGuessed || isLikeId || isExample || mayChangeStore ? this.keyBase64 : undefined;
    if (keyBase64 === undefined) return null;
    return isGuessed ? { keyBase64, guessedResource: this.resource } : { keyBase64 };
  }

  /** The bytes of the full key in base64; undefined for a key too long for the contract. */
  get keyBase64(): string | undefined {
    if (this.#keyBase64 === undefined) {
      const text = Buffer.from(this.fullKey).toString('base64');
      this.#keyBase64 = text.length <= MAX_KEY_BASE64_LENGTH ? text : null;
    }
    return this.#keyBase64 ?? undefined;
  }
}

/** The names of recently used locks. */
export class LockNames {
  readonly #store: string;
  readonly #keyPrefix: string;
  readonly #classify: ResourceClassifier;
  readonly #guesses: Guesses;
  readonly #cache = new Map<string, LockName>();

  constructor(store: string, keyPrefix: string, classify: ResourceClassifier, guesses: Guesses = {}) {
    this.#guesses = { ...guesses, examples: new ExampleKeys() };
    this.#store = store;
    this.#keyPrefix = keyPrefix;
    this.#classify = classify;
  }

  /** @param resource overrides the rules */
  of(key: LockKey, resource?: string): LockName {
    if (resource !== undefined) {
      const guesses = { ...this.#guesses, classifyChosen: undefined };
      return new LockName(key, this.#store, this.#keyPrefix, () => cleanResourceName(resource), guesses);
    }
    if (typeof key !== 'string')
      return new LockName(key, this.#store, this.#keyPrefix, this.#classify, this.#guesses);
    return this.#cache.get(key) ?? this.#addToCache(key);
  }

  #addToCache(key: string): LockName {
    if (this.#cache.size >= MAX_CACHED_NAMES) this.#cache.clear();
    const name = new LockName(key, this.#store, this.#keyPrefix, this.#classify, this.#guesses);
    this.#cache.set(key, name);
    return name;
  }
}

/**
 * Returns a string that is equal for the keys of one resource. If the resource is only a guess, this is the key with
 * its ids replaced by `*`.
 */
export function resourceGroupOf({ resource, batchKey, key }: LockName): string {
  return batchKey?.guessedResource === undefined ? resource : replacePossibleIds(String(key));
}

/** Makes `classifyChosen`. A segment after the user's prefix counts as chosen unless it has a random id. */
export function createChosenClassifier(
  rules: readonly ResourceRule[] | undefined,
  keyPrefixes: readonly string[] = [],
): ResourceClassifier {
  const byRule = createResourceClassifier(rules, []);
  const byRuleOrPrefix = createResourceClassifier(rules, keyPrefixes);
  return (key) => {
    const resource = byRuleOrPrefix(key);
    return withoutRandomId(resource) === resource ? resource : byRule(key);
  };
}

function joinPrefix(keyPrefix: string, key: LockKey): LockKey {
  if (keyPrefix === '') return key;
  return typeof key === 'string' ? keyPrefix + key : Buffer.concat([Buffer.from(keyPrefix), key]);
}
