import { mayHaveSecret } from '../../../contract/key-ids.js';
import { dataWordOf } from '../../libraries/key-shape.js';
import { findHelper } from '../../libraries/recognizer.js';
import type { DeletedHold } from '../trace/events.js';
import { isLikeToken } from './judge.js';
import { type KeyFamily, KeyHistory } from './seen-keys.js';

/**
 * Keys are monitored as locks once the connection that set a key has also deleted it `times` times, and at least
 * `share` of all writes ended in a deletion. The thresholds are higher if the name suggests data, as "session" does.
 */
const REQUIRED = { usual: { times: 10, share: 0.8 }, namedAsData: { times: 20, share: 0.95 } };
/** Number of deletions by the connection that set the key, before `release` says how the keys are released. */
const LEAST_RELEASES = 3;
const COMPARED_SHARE = 0.8;
/** The counts are halved at this many writes, so that recent use decides. */
const MAX_WRITES = 1000;

/**
 * Counts how often similarly named keys, such as `order:*`, are set with NX and a TTL, and then deleted by a command
 * without a token. Simple hand-written locks look like this in MONITOR.
 */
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

  /**
   * Describes the keys as a group of locks with the name pattern `shape`. Undefined unless they are used like locks.
   */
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
    // If the keys may be one-time codes, do not take a read before the deletion for a token check, because such codes
    // are read and then deleted too.
    const mayBeCode = isLikeToken(family) || (mayHaveSecret(key) && !this.#isKeyReused);
    return { ...family, release: mayBeCode ? 'plain' : this.release };
  }
}
