import { includesRandomId, replacePossibleIds } from '../../contract/key-ids.js';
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

/** Name of a lock as the application knows it: without ioredis's `keyPrefix`. */
export type LockKey = string | Buffer;

/** Size of the cache in {@link LockNames}. A full cache is cleared and refills on demand. */
const MAX_CACHED_NAMES = 2048;

/** The names that the exporter may replace with its own. */
interface Guesses {
  /** Gives only the names that the user chose, and `default` for other keys. Absent: the user chose all. */
  readonly classifyChosen?: ResourceClassifier | undefined;
  /** The exporter may have another name for the store, and then needs each key for its lock id. Default false. */
  readonly mayChangeStore?: boolean;
}

/** All names of one lock. Digests are computed on first use, because an acquire can be sent without them. */
export class LockName implements LockLabel {
  /** As given by the caller, and as sent: ioredis puts its `keyPrefix` in front. */
  readonly key: LockKey;
  /** As Redis stores it. */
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

  /** Name of the fence key, as sent. */
  get fenceKey(): LockKey {
    this.#fenceKey ??= fenceKey(this.fullKey, this.#keyPrefix);
    return this.#fenceKey;
  }

  get lock(): string {
    this.#lock ??= lockId(this.#store, this.fullKey);
    return this.#lock;
  }

  get resource(): string {
    this.#resource ??= this.#findResource(this.#classify);
    return this.#resource;
  }

  /** Prefixes and rules may be written for the key as stored, or as the application knows it. */
  #findResource(classify: ResourceClassifier): string {
    const resource = classify(this.fullKey);
    return resource === DEFAULT_RESOURCE && this.#keyPrefix !== '' ? classify(this.key) : resource;
  }

  /** The key for the batches with this lock's events. Undefined if the exporter would change no name. */
  get batchKey(): BatchKey | undefined {
    if (this.#batchKey === undefined) this.#batchKey = this.#findBatchKey();
    return this.#batchKey ?? undefined;
  }

  /** As {@link batchKey}, but also if no name would change. Undefined for a key that is too long. */
  get requiredBatchKey(): BatchKey | undefined {
    const { keyBase64 } = this;
    if (keyBase64 !== undefined) this.#bareKey ??= { keyBase64 };
    return this.batchKey ?? this.#bareKey;
  }

  #findBatchKey(): BatchKey | null {
    const { classifyChosen, mayChangeStore } = this.#guesses;
    // The exporter reads a plain word after `lock:` as the client does. It removes ids from other names.
    const { resource } = this;
    const isWord = resource !== DEFAULT_RESOURCE && !/\d/.test(resource);
    // The key tells the exporter whether such a word was chosen.
    const isLikeId = isWord && includesRandomId(resource);
    const isPlain = this.#keyPrefix === '' && isWord && !isLikeId;
    const isGuessed = !isPlain && classifyChosen && this.#findResource(classifyChosen) === DEFAULT_RESOURCE;
    const keyBase64 = isGuessed || isLikeId || mayChangeStore ? this.keyBase64 : undefined;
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
    this.#guesses = guesses;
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

/** Equal for keys of one resource. Where the exporter names the resource, the keys may differ only in their ids. */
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
    return includesRandomId(resource) ? byRule(key) : resource;
  };
}

function joinPrefix(keyPrefix: string, key: LockKey): LockKey {
  if (keyPrefix === '') return key;
  return typeof key === 'string' ? keyPrefix + key : Buffer.concat([Buffer.from(keyPrefix), key]);
}
