import { BoundedMap } from '../../model/bounded-map.js';
import type { HotLock } from '../../model/figures.js';
import { STALL_S } from '../../model/hot-advice.js';
import { chooseHot } from '../../model/hot-choice.js';

/**
 * A lock counts as briefly used if it had at most `holds` holds in consecutive windows, and was held for less than
 * `totalMs` in the latest.
 */
const BRIEF_USE = { holds: 5, totalMs: 1500 };
/** A lock qualifies for series even with a single hold, if that hold has lasted this long when a window ends. */
const LASTING_MS = 10_000;
/** Number of windows for which a lock's contention is remembered after its last refused attempt. */
const REMEMBERED_WINDOWS = 10;
/** Weight of the earlier windows' counts against those of the latest. */
const DECAY = 0.8;

/** A lock's statistics for one window, with the facts that show whether it was used only briefly. */
export interface Candidate {
  readonly hot: HotLock;
  /** Holds that began, ran or ended in the window. */
  readonly holds: number;
  readonly heldMs: number;
  /** Age of the oldest hold that ran at the beginning or at the end of the window. */
  readonly lastingMs: number;
  readonly hadWaiters: boolean;
}

interface Contention {
  readonly attempts: number;
  readonly refused: number;
  /** Number of the last window with a refusal. */
  readonly window: number;
}

/**
 * Chooses, after each time window, the locks that get their own Prometheus series. Locks that are used only briefly get
 * none, to limit cardinality.
 *
 * A sidecar exporter sees only one of many pods. That pod may acquire a saturated lock just once in a window, and
 * succeed at once. So refused attempts are remembered over several windows, and locks are ranked by the share of
 * attempts that were refused, which reflects how busy a lock is across all pods.
 */
export class SeriesChoice {
  readonly #contention: BoundedMap<string, Contention>;
  /**
   * For each lock of the last window: its number of ended holds, summed over the consecutive windows in which it was
   * used.
   */
  #holdsInRow = new Map<string, number>();
  #window = 0;
  #eligible: readonly HotLock[] = [];

  /** @param capacity maximum number of locks whose refused attempts are remembered */
  constructor(capacity: number) {
    this.#contention = new BoundedMap(capacity);
  }

  windowEnded(candidates: readonly Candidate[]): void {
    this.#window += 1;
    for (const [lock, { window }] of this.#contention)
      if (this.#window - window > REMEMBERED_WINDOWS) this.#contention.delete(lock);
    for (const one of candidates) this.#remember(one);
    const before = this.#holdsInRow;
    this.#holdsInRow = new Map(
      candidates.map(({ hot: { lock, holds } }) => [lock, holds + (before.get(lock) ?? 0)]),
    );
    this.#eligible = candidates
      .filter((one) => this.#contention.has(one.hot.lock) || !isBrieflyUsed(one, before.get(one.hot.lock)))
      .map(({ hot }) => hot);
  }

  choose(limit: number, mayHaveSeries: (lock: HotLock) => boolean): HotLock[] {
    const ranked = this.#eligible.filter(mayHaveSeries).map((hot) => {
      const { refused = 0, attempts = 1 } = this.#contention.get(hot.lock) ?? {};
      // Add 1 to the attempts, so that a chance collision (1 of 1 refused) ranks below steady contention (90 of 100).
      return { ...hot, refusedAttempts: refused / (attempts + 1), hot };
    });
    return chooseHot(ranked, limit).map(({ hot }) => hot);
  }

  #remember({ hot: { lock, refusedAttempts }, holds }: Candidate): void {
    const refused = refusedAttempts ?? 0;
    const before = this.#contention.get(lock);
    const window = refused > 0 ? this.#window : before?.window;
    if (window === undefined) return;
    this.#contention.setNewest(lock, {
      attempts: DECAY * (before?.attempts ?? 0) + refused + holds,
      refused: DECAY * (before?.refused ?? 0) + refused,
      window,
    });
  }
}

function isBrieflyUsed({ hot, holds, heldMs, lastingMs, hadWaiters }: Candidate, earlierHolds = 0): boolean {
  if (hadWaiters || lastingMs >= LASTING_MS) return false;
  // A pod's only hold may have stalled the callers of all other pods.
  if ((hot.longestHoldMs ?? 0) > STALL_S * 1000) return false;
  return holds <= 1 || (earlierHolds + holds <= BRIEF_USE.holds && heldMs < BRIEF_USE.totalMs);
}
