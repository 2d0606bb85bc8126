import { cleanResourceName, DEFAULT_KEY_PREFIX, DEFAULT_RESOURCE } from '../../../../contract/resource.js';
import { FENCE_MARKER } from '../../../../lua/fence-key.js';
import { LIBRARIES } from '../../../libraries/all.js';
import { dataWordOf, resourceNameOf, saysLock, shapeOf } from '../../../libraries/key-shape.js';
import type { Library } from '../../../libraries/library.js';
import { describeHolder } from '../../../libraries/lock-reader.js';
import { LibraryNames } from '../../../libraries/names.js';
import { type KeyRecognizer, LockRecognizer } from '../../../libraries/recognizer.js';
import { createLockClassifier } from '../../../libraries/selection.js';
import { BoundedMap } from '../../../model/bounded-map.js';
import { copyOf } from '../../../model/cached.js';
import { unwrapped } from '../../../model/serialized.js';
import type { Conclusion, TracerOptions } from '../events.js';
import type { Identity, InferredHold, KeyGroup, Lock } from './state.js';

const MAX_ENDED_TOKENS = 16;
const MAX_GROUPS = 5000;
const MAX_WITHHELD_EACH = 2000;
const MAX_WITHHELD = 50_000;
const MAX_KEY_BYTES = 1024;
/**
 * A key that is deleted without a token is more likely data than a lock if its TTL is longer than this, or if its value
 * does not match `PLAIN_VALUE`.
 */
const MAX_PLAIN_LEASE_MS = 3_600_000;
const PLAIN_VALUE = /^(?![[{]|[a-zA-Z]:\d+:)[ -~]{1,100}$/;

const NAMED = LIBRARIES.filter(({ keys, hasCommonNames }) => keys.length > 0 && !hasCommonNames).map(
  (library) => new LibraryNames(library),
);
const ALIASES = LIBRARIES.flatMap(({ trace }) => trace?.nameOf ?? []);
const UNDER_DEFAULT_PREFIX = createLockClassifier({
  keyPrefixes: [DEFAULT_KEY_PREFIX],
  keyPatterns: [],
  locksOf: [],
  resourceRules: [],
  resources: [],
});

/**
 * Groups the keys that MONITOR shows, decides which groups are locks, and passes on their events. With a `selection` of
 * lock keys, each resource is a group. Without one, keys are grouped by shape, which is the key with its ids replaced
 * by `*`, and a group's events are withheld until its usage proves that its keys are locks.
 */
export class KeyGroups {
  readonly #options: TracerOptions;
  readonly #recognizer: KeyRecognizer;
  readonly #proven = new Map<string, KeyGroup>();
  readonly #candidates = new Map<string, KeyGroup>();
  readonly #shapes = new WeakMap<KeyGroup, string>();
  #withheld = 0;

  constructor(options: TracerOptions) {
    this.#options = options;
    this.#recognizer = options.selection?.recognizer ?? new LockRecognizer(options.selection?.locksOf);
  }

  get hasSelection(): boolean {
    return this.#options.selection !== undefined;
  }

  /**
   * Returns the group of a key. Undefined if the key is not selected, or is a helper key such as a fencing token
   * counter.
   */
  of(db: number, key: string): KeyGroup | undefined {
    const { selection } = this.#options;
    if (key.length > MAX_KEY_BYTES || key.includes(FENCE_MARKER)) return undefined;
    const resource = selection && (selection.resourceOf(db, key) ?? this.#byAlias(db, key));
    if (selection && resource === undefined) return undefined;
    if (this.#recognizer.isHelper(key) || this.#recognizer.mainKeyOf(key) !== key) return undefined;
    return resource === undefined ? this.#ofShape(key) : this.ofResource(resource);
  }

  ofResource(resource: string): KeyGroup {
    return this.#proven.get(resource) ?? this.#keep(this.#proven, resource, newGroup(resource));
  }

  /**
   * Derives the library and the holder from a written value, in the same way as when a key is read from Redis.
   * Undefined if a key with this content is not a lock.
   */
  identify(key: string, type: InferredHold['type'], token: string, value = '1'): Identity | undefined {
    const bytes = Buffer.from(token, 'latin1');
    const members = type === 'set' ? [bytes] : [bytes, Buffer.from(value, 'latin1')];
    const reply = type === 'string' ? bytes : members;
    const lock = this.#recognizer.recognise(key, { type, reply });
    return lock && { library: lock.library, ownerInfo: describeHolder(lock.holders[0]) };
  }

  emit({ group }: Lock, event: Conclusion): void {
    const { withheld } = group;
    if (withheld === undefined) this.#options.emit(event);
    else if (withheld.length >= MAX_WITHHELD_EACH || this.#withheld >= MAX_WITHHELD) group.droppedEvents += 1;
    else {
      withheld.push(event);
      this.#withheld += 1;
    }
  }

  /** Takes a grant as proof that the group's keys are locks, if only a lock library would write this key. */
  noteGrant({ group }: Lock, { library, isConditional }: InferredHold): void {
    if (library?.isDistinct || (library?.hasUniqueNames && isConditional)) this.#prove(group);
  }

  /**
   * Decides whether a release or renewal proves that the group's keys are locks. It needs further signs, because cache
   * entries, sessions and one-time tokens are also added and then deleted or extended.
   */
  noteUse({ group }: Lock, hold: InferredHold, by: 'token' | 'connection', client: string): void {
    if (group.withheld === undefined || !hold.isConditional) return;
    const isHeld = hold.client === client || hold.wasContended === true;
    const isNamed = group.nameSays === 'lock' || (hold.library?.keys.length ?? 0) > 0;
    const looksPlain =
      (hold.leaseMs ?? 0) <= MAX_PLAIN_LEASE_MS && PLAIN_VALUE.test(unwrapped(hold.token ?? ''));
    const isLock =
      by === 'token'
        ? group.nameSays !== 'data' || hold.wasContended || hold.renewals > 0
        : group.nameSays !== 'data' && !group.holdsData && isHeld && looksPlain;
    if (isNamed || isLock) this.#prove(group);
  }

  #prove(group: KeyGroup): void {
    const { withheld, droppedEvents } = group;
    const shape = this.#shapes.get(group);
    if (withheld === undefined || shape === undefined) return;
    group.withheld = undefined;
    this.#withheld -= withheld.length;
    this.#candidates.delete(shape);
    this.#keep(this.#proven, shape, group);
    for (const event of withheld) this.#options.emit(event);
    for (let count = 0; count < droppedEvents; count += 1) this.#options.onEvicted?.();
  }

  #byAlias(db: number, key: string): string | undefined {
    const name = nameOf(key);
    return name === undefined ? undefined : this.#options.selection?.resourceOf(db, name);
  }

  #ofShape(key: string): KeyGroup {
    const shape = shapeOf(key);
    const known = this.#proven.get(shape) ?? this.#candidates.get(shape);
    if (known) return known;
    const nameSays = saysLock(shape) ? 'lock' : dataWordOf(shape) === undefined ? undefined : 'data';
    const group: KeyGroup = { ...newGroup(inferResource(copyOf(key), shape)), nameSays, withheld: [] };
    this.#shapes.set(group, shape);
    return this.#keep(this.#candidates, shape, group);
  }

  #keep(groups: Map<string, KeyGroup>, name: string, group: KeyGroup): KeyGroup {
    groups.set(name, group);
    if (groups.size <= MAX_GROUPS) return group;
    for (const [oldName, old] of [...groups].slice(0, MAX_GROUPS / 10)) {
      groups.delete(oldName);
      const events = old.withheld?.splice(0).length ?? 0;
      old.droppedEvents += events;
      this.#withheld -= events;
    }
    return group;
  }
}

/**
 * Returns the application's name for a lock that its library stores under a different key; otherwise undefined. A Redis
 * key that equals the returned name is not itself a lock.
 */
export function nameOf(key: string): string | undefined {
  for (const alias of ALIASES) {
    const name = alias(key);
    if (name !== undefined) return name;
  }
  return undefined;
}

function newGroup(resource: string): KeyGroup {
  return {
    resource,
    nameSays: undefined,
    withheld: undefined,
    droppedEvents: 0,
    scores: { read: 0, del: 0, script: 0, same_connection: 0, same_reader: 0 },
    failedCalls: 0,
    foreignCommands: 0,
    evidence: new Map(),
    endedTokens: new BoundedMap(MAX_ENDED_TOKENS),
  };
}

/** Names a resource as `discover` does: by the library's scheme, the default prefix, or the words of the shape. */
export function inferResource(key: string, shape = shapeOf(key)): string {
  const names = NAMED.find((one) => one.isOwn(key));
  if (names) return cleanResourceName(withoutIds(names.resourceOf(key), names.library));
  const segment = UNDER_DEFAULT_PREFIX(Buffer.from(key, 'latin1'));
  const isGood =
    segment !== DEFAULT_RESOURCE && !shapeOf(Buffer.from(segment).toString('latin1')).includes('*');
  return isGood ? segment : cleanResourceName(resourceNameOf(shape) || 'locks');
}

function withoutIds(name: string | undefined, { id }: Library): string {
  if (name === undefined) return id;
  const shape = shapeOf(name);
  return shape.includes('*') ? resourceNameOf(shape) || id : shape;
}
