import { BoundedMap } from '../../model/bounded-map.js';
import type { HotLock } from '../../model/figures.js';
import { chooseHot } from '../../model/hot-choice.js';

/** Up to this many holds in consecutive windows are few. They are short below this total in one window. */
const FEW = { holds: 5, totalMs: 1500 };
/** A single hold gets series if it has lasted this long when a window ends. */
const LASTING_MS = 10_000;
/** Windows for which a refusal is remembered. */
const REMEMBERED_WINDOWS = 10;
/** Weight of the earlier windows' counts against those of the latest. */
const DECAY = 0.8;

/** A lock's figures for one window, and the facts that show whether it is only passing. */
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
 * Chooses the locks that get series. Passing keys get none, because Prometheus keeps each series.
 *
 * One of many pods may hold a saturated key only once in a window, and get it at once. So refusals are remembered, and
 * their share ranks a lock: it shows how busy the lock is over all pods.
 */
export class SeriesChoice {
  readonly #contention: BoundedMap<string, Contention>;
  /** For the locks of the last window: their ended holds since a window without them. */
  #holdsInRow = new Map<string, number>();
  #window = 0;
  #eligible: readonly HotLock[] = [];

  /** @param capacity locks whose refusals are remembered */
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
      .filter((one) => this.#contention.has(one.hot.lock) || !isPassing(one, before.get(one.hot.lock)))
      .map(({ hot }) => hot);
  }

  choose(limit: number, mayHaveSeries: (lock: HotLock) => boolean): HotLock[] {
    const ranked = this.#eligible.filter(mayHaveSeries).map((hot) => {
      const { refused = 0, attempts = 1 } = this.#contention.get(hot.lock) ?? {};
      // The added attempt ranks one chance collision below many refusals.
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

function isPassing({ holds, heldMs, lastingMs, hadWaiters }: Candidate, earlierHolds = 0): boolean {
  if (hadWaiters || lastingMs >= LASTING_MS) return false;
  return holds <= 1 || (earlierHolds + holds <= FEW.holds && heldMs < FEW.totalMs);
}
