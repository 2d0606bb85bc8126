import { RECENT_MS } from '../../model/figures.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import type { RefusingKey } from '../../store/queries/discovery-view.js';
import type { LockCandidate } from './candidate.js';
import { isStuck } from './plan.js';
import { resourceNameFor } from './resources.js';
import type { KeyHistory } from './seen-keys.js';

/**
 * Minimum number of refused attempts before a key is listed. Fewer may be duplicate requests, which a deduplication key
 * is meant to refuse.
 */
const MIN_CALLS = 3;

interface Suspect {
  readonly resource: string;
  readonly history: KeyHistory;
  readonly sinceMs: number;
  calls: number;
  lastCallMs: number;
}

/**
 * Finds stuck locks among the sampled keys that are named like locks and have no TTL, by counting the attempts to
 * acquire them. A lock that was left behind before the exporter started never changes, so only these attempts
 * distinguish it from a permanent flag. Times are monotonic.
 */
export class RefusingKeys {
  /** The keys that may be stuck, by name. The map needs no limit, because discovery's sample of keys has one. */
  #suspects = new Map<string, Suspect>();

  /** Tracks the keys that may be stuck among `guesses`, discovery's uncertain locks. Forgets all other keys. */
  follow(guesses: readonly LockCandidate[], nowMs: number): void {
    const before = this.#suspects;
    this.#suspects = new Map();
    for (const { family } of guesses.filter((guess) => isStuck(guess.family))) {
      const resource = resourceNameFor(family);
      for (const history of family.keys.filter(isHeldForever)) {
        const counted = before.get(history.name) ?? { sinceMs: nowMs, calls: 0, lastCallMs: -Infinity };
        this.#suspects.set(history.name, { ...counted, resource, history });
      }
    }
  }

  asked(key: string, nowMs: number): void {
    const suspect = this.#suspects.get(key);
    if (suspect === undefined) return;
    suspect.calls += 1;
    suspect.lastCallMs = nowMs;
  }

  /**
   * Lists the keys that seem stuck: a caller recently tried to acquire the key when it had already existed for longer
   * than `longHoldMs`.
   */
  list(nowMs: number): RefusingKey[] {
    return [...this.#suspects.values()]
      .filter(({ history, calls }) => calls >= MIN_CALLS && isHeldForever(history))
      .filter(({ sinceMs, lastCallMs }) => lastCallMs - sinceMs > TROUBLE_LIMITS.longHoldMs)
      .filter(({ lastCallMs }) => nowMs - lastCallMs < RECENT_MS)
      .map(({ resource, history, sinceMs, calls }) => ({ key: history.name, resource, sinceMs, calls }));
  }
}

/**
 * Whether the key exists, has no TTL, and has kept its value. A key whose value changes is a counter or a timestamp,
 * not a stuck lock.
 */
function isHeldForever({ isHeld, leaseMs, replaced }: KeyHistory): boolean {
  return isHeld && leaseMs === Infinity && replaced === 0;
}
