import { mayHaveSecret } from '../../../contract/key-ids.js';
import { dataWordOf } from '../../libraries/key-shape.js';
import { findHelper } from '../../libraries/recognizer.js';
import type { DeletedHold } from '../trace/events.js';
import { isLikeToken } from './judge.js';
import { type KeyFamily, KeyHistory } from './seen-keys.js';

/**
 * Keys are monitored after this many deletions by their takers, if this share of the written keys was deleted. A name
 * with a word such as "session" needs more.
 */
const REQUIRED = { usual: { times: 10, share: 0.8 }, namedAsData: { times: 20, share: 0.95 } };
/** Deletions by their takers that show how keys are released. */
const LEAST_RELEASES = 3;
const COMPARED_SHARE = 0.8;
/** The counts are halved at this many writes, so that recent use decides. */
const MAX_WRITES = 1000;

/** Counts how often the keys of one shape are taken with NX and an expiry, and then deleted without a token. */
export class Deletions {
  /** Monotonic time of the latest deletion. */
  lastMs = Number.NEGATIVE_INFINITY;
  #writes = 0;
  #deleted = 0;
  #read = 0;
  #byTaker = 0;
  #first: DeletedHold | undefined;
  #isKeyReused = false;
  #doValuesDiffer = false;

  countWrite(): void {
    this.#writes += 1;
    if (this.#writes < MAX_WRITES) return;
    this.#writes /= 2;
    this.#deleted /= 2;
    this.#read /= 2;
    this.#byTaker /= 2;
  }

  add(hold: DeletedHold, nowMs: number): void {
    this.#isKeyReused ||= hold.key === this.#first?.key;
    this.#first ??= hold;
    this.#doValuesDiffer ||= hold.owner !== this.#first.owner;
    this.#deleted += 1;
    this.#read += Number(hold.wasRead);
    this.#byTaker += Number(hold.isByTaker);
    this.lastMs = nowMs;
  }

  get release(): KeyFamily['release'] {
    if (this.#byTaker < LEAST_RELEASES) return undefined;
    return this.#doValuesDiffer && this.#read >= this.#deleted * COMPARED_SHARE ? 'compared' : 'plain';
  }

  /** The keys as a family of locks; undefined unless they are used like locks. */
  familyOf(shape: string): KeyFamily | undefined {
    const { times, share } = REQUIRED[dataWordOf(shape) === undefined ? 'usual' : 'namedAsData'];
    if (!this.#first || this.#byTaker < times || this.#deleted < this.#writes * share) return undefined;
    const { key, leaseMs } = this.#first;
    if (findHelper(key, undefined)) return undefined;
    const counts = { released: times, regranted: Number(this.#isKeyReused), leaseMs };
    const family: KeyFamily = {
      shape,
      category: 'brief',
      library: undefined,
      hasMore: false,
      hasKeyWithoutExpiry: false,
      keys: [Object.assign(new KeyHistory(key), counts)],
    };
    // A one-time code is also read and then deleted.
    const mayBeCode = isLikeToken(family) || (mayHaveSecret(key) && !this.#isKeyReused);
    return { ...family, release: mayBeCode ? 'plain' : this.release };
  }
}
