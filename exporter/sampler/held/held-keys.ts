import { lockId } from '../../../contract/lock-id.js';
import type { Hold } from '../../../contract/wire/batch.js';
import type { LockEvent } from '../../../contract/wire/event.js';
import type { KeyReading } from '../../../lua/exporter/sampling-scripts.js';
import { ReportingResources } from '../known-keys/reporting-resources.js';

export interface HeldKeysSize {
  readonly keys: number;
  /** Total of locks that were evicted at the size limit. */
  readonly evicted: number;
  /** Total of locks that were refused because their key did not match their lock id. */
  readonly refused: number;
}

export interface HeldLock {
  /** Lock id. */
  readonly lock: string;
  /** Name of the key, one character for each byte. */
  readonly name: string;
  readonly resource: string;
  owner: string;
  /** Digests of other owners that also report holding the lock; undefined for nearly all locks. */
  others: string[] | undefined;
  /** The lock id was compared with the key's name. */
  isVerified: boolean;
  /** Number of consecutive samples in which the key was gone. */
  goneSamples: number;
}

const MAX_KEYS = 100_000;
/** Locks are evicted in batches of this share, because a Map is slow to find its first entry after many deletions. */
const EVICTED_SHARE = 0.01;
/** More holders of one lock at a time are a sign of forged events. */
const MAX_OTHERS = 15;
/** After this many samples without the key, its holder is dead or will report the loss itself. */
const MAX_GONE_SAMPLES = 12;

/** The fields of an event or of a reported hold that begin a hold. */
type HoldBegin = Pick<Hold, 'lock' | 'owner' | 'resource' | 'keyBase64'>;

/** The locks that clients report as held, in events or lists of holds, oldest first. Never shown or logged. */
export class HeldKeys {
  /** Resources of all holds that were reported. */
  readonly resources = new ReportingResources();
  readonly #store: string;
  readonly #maxKeys: number;
  readonly #locks = new Map<string, HeldLock>();
  #evicted = 0;
  #refused = 0;

  constructor(store: string, maxKeys: number = MAX_KEYS) {
    this.#store = store;
    this.#maxKeys = maxKeys;
  }

  /** Applies an accepted event; only those that begin or end a hold matter. Never throws. */
  applyEvent(event: LockEvent): void {
    if (event.kind === 'acquire' && event.outcome === 'acquired') this.#hold(event);
    else if (event.kind === 'release') this.#release(event.lock, event.owner);
  }

  /** Adds holds that a client reported. Never throws. */
  applyHolds(holds: readonly Hold[]): void {
    for (const hold of holds) this.#hold(hold);
  }

  list(): HeldLock[] {
    return [...this.#locks.values()];
  }

  /** Looks up lock ids, and skips those that are not held. */
  pick(locks: readonly string[]): HeldLock[] {
    return locks.flatMap((lock) => this.#locks.get(lock) ?? []);
  }

  /**
   * Whether to read this lock's key. False after its release, and when the lock id does not match the key, because a
   * forged event could make the exporter read a key that is not a lock.
   */
  mayRead(held: HeldLock): boolean {
    if (!this.#isHeld(held)) return false;
    held.isVerified ||= lockId(this.#store, Buffer.from(held.name, 'latin1')) === held.lock;
    if (held.isVerified) return true;
    this.#refused += 1;
    this.#locks.delete(held.lock);
    return false;
  }

  note(held: HeldLock, { state }: KeyReading): void {
    if (state === 'there') held.goneSamples = 0;
    else if (state === 'gone') held.goneSamples += 1;
    if (held.goneSamples >= MAX_GONE_SAMPLES && this.#isHeld(held)) this.#locks.delete(held.lock);
  }

  /** The resource that a client reported for this key, if one holds it. Costs a SHA-256. */
  resourceOf(key: Buffer): string | undefined {
    return this.#locks.size === 0 ? undefined : this.#locks.get(lockId(this.#store, key))?.resource;
  }

  size(): HeldKeysSize {
    return { keys: this.#locks.size, evicted: this.#evicted, refused: this.#refused };
  }

  /** The lock may have been released, and taken again, since it was listed. */
  #isHeld(held: HeldLock): boolean {
    return this.#locks.get(held.lock) === held;
  }

  #hold({ lock, owner, resource, keyBase64 }: HoldBegin): void {
    this.resources.add(resource);
    const held = this.#locks.get(lock);
    if (held !== undefined) {
      held.goneSamples = 0;
      const { others = [] } = held;
      if (owner === held.owner || others.includes(owner) || others.length >= MAX_OTHERS) return;
      held.others = [...others, owner];
    } else if (keyBase64 !== undefined) {
      const name = Buffer.from(keyBase64, 'base64').toString('latin1');
      const fresh = { others: undefined, isVerified: false, goneSamples: 0 };
      this.#locks.set(lock, { lock, name, resource, owner, ...fresh });
      if (this.#locks.size > this.#maxKeys) this.#evict();
    }
  }

  /** A release by one holder does not end the hold of another, who may not know yet that the lock was lost. */
  #release(lock: string, owner: string): void {
    const held = this.#locks.get(lock);
    if (held === undefined) return;
    const [nextOwner, ...others] = [held.owner, ...(held.others ?? [])].filter((one) => one !== owner);
    if (nextOwner === undefined) {
      this.#locks.delete(lock);
      return;
    }
    held.owner = nextOwner;
    held.others = others.length === 0 ? undefined : others;
  }

  #evict(): void {
    const targetSize = Math.ceil(this.#maxKeys * (1 - EVICTED_SHARE));
    for (const lock of this.#locks.keys()) {
      if (this.#locks.size <= targetSize) return;
      this.#locks.delete(lock);
      this.#evicted += 1;
    }
  }
}
