import type { Clock } from '../../../contract/clock.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { TracedKey } from './events.js';
import { isRandom } from './rules/tokens.js';
import type { KeyHolders } from './seeding.js';

const CHECK_EVERY_MS = 600_000;
/** Time until the next try if a check gave no result, as when the lock was released before it could be read. */
const RETRY_MS = 5000;
const MAX_RESOURCES = 10_000;

/**
 * Reads a lock token of each resource now and then, and calls `onUnfit` if it is not random. A token such as a constant
 * does not identify its holder, so it cannot prove that the holder lost the lock. Without these checks, that would be
 * noticed only once MONITOR is open, and until then the resource would seem to have no losses.
 */
export class TokenChecks {
  readonly #clock: Clock;
  readonly #onUnfit: (lock: TracedKey, atUs: number) => void;
  readonly #dueMs = new BoundedMap<string, number>(MAX_RESOURCES);
  /** Resources whose last token was random. */
  readonly #fit = new BoundedMap<string, true>(MAX_RESOURCES);

  constructor(clock: Clock, onUnfit: (lock: TracedKey, atUs: number) => void) {
    this.#clock = clock;
    this.#onUnfit = onUnfit;
  }

  /** @param read reads the lock that has just been granted */
  async granted(resource: string, read: () => Promise<readonly KeyHolders[]>): Promise<void> {
    const nowMs = this.#clock.monoMs();
    if (nowMs < (this.#dueMs.get(resource) ?? -Infinity)) return;
    this.#dueMs.set(resource, nowMs + RETRY_MS);
    const [reading] = await read();
    const [hold] = reading?.holds ?? [];
    if (reading === undefined || hold?.token === undefined) return;
    const isFit = isRandom(hold.token);
    // A random token sometimes looks like a name by chance. So if the previous token was random, wait for one more.
    if (!isFit && this.#fit.delete(resource)) return;
    this.#dueMs.set(resource, nowMs + CHECK_EVERY_MS);
    if (isFit) this.#fit.set(resource, true);
    else this.#onUnfit(hold, reading.atUs);
  }
}
