import { matcherOf } from '../../libraries/patterns.js';
import type { HotLock } from '../../model/figures.js';
import { maskedKeyOf } from '../../model/masks.js';
import { unwrapped } from '../../model/serialized.js';
import { keyText, plainText } from '../../text/plain.js';

/**
 * A lock's key is published once the lock has been among the busiest for this many consecutive minutes (its streak).
 */
const MIN_STREAK = 3;
/**
 * The minutes of a streak in which clients are asked for the lock's key, if it is unknown. The asking ends, because
 * clients never send very long keys.
 */
const ASK_MINUTES = { from: MIN_STREAK - 1, until: MIN_STREAK + 2 };
/**
 * Minimum activity in a minute, of which a lock must reach either value. It applies only if there are more locks than
 * the list of the busiest can hold, because nearly idle locks then fill up the list.
 */
const MIN_ACTIVITY = { uses: 10, busyRatio: 0.05 };
/** A long key is shortened to this many characters from its start, plus as many from its end. */
const END_LENGTH = 60;

/** The key of a hot lock, as the text of a label. */
export interface PublishedKey {
  readonly resource: string;
  readonly lock: string;
  readonly key: string;
}

interface Streak {
  readonly resource: string;
  readonly minutes: number;
  key: string | undefined;
}

interface PublishedKeysContext {
  /** The value of `--publish-hot-keys`. */
  readonly patterns: () => readonly string[];
  /** Looks up the key for a lock id. The result has one character for each byte. */
  readonly keyOf: (lock: string) => string | undefined;
}

/**
 * Decides which keys of the busiest locks appear as labels on `/metrics`. Keys that are busy only briefly are left out,
 * because each key adds a series that Prometheus must store.
 */
export class PublishedKeys {
  /**
   * True if a lock is about to be published but its key is unknown, because clients report short holds without their
   * keys.
   */
  lacksKey = false;
  readonly #context: PublishedKeysContext;
  /** The streak of each lock that was among the busiest in the last minute, by lock id. */
  #streaks = new Map<string, Streak>();

  constructor(context: PublishedKeysContext) {
    this.#context = context;
  }

  /**
   * Extends the streaks of this minute's busiest locks, and ends all other streaks.
   * @param isCrowded more locks were used in this minute than `hottest` can hold
   */
  minuteEnded(hottest: readonly HotLock[], { isCrowded }: { readonly isCrowded: boolean }): void {
    const hot = hottest.filter((one) => !one.isHeldByDesign && (!isCrowded || standsOut(one)));
    this.#streaks = new Map(
      hot.map(({ lock, resource }) => {
        const { minutes = 0, key } = this.#streaks.get(lock) ?? {};
        return [lock, { resource, minutes: minutes + 1, key }];
      }),
    );
  }

  /** Looks up the keys that are still unknown, and returns the keys to publish now. Call it every second. */
  read(): PublishedKey[] {
    const patterns = this.#context.patterns();
    this.lacksKey = false;
    if (patterns.length === 0) return [];
    const isChosen = matcherOf(patterns);
    return [...this.#streaks].flatMap(([lock, streak]) => {
      const { resource, minutes } = streak;
      if (!isChosen(Buffer.from(resource).toString('latin1'))) return [];
      streak.key ??= labelOf(this.#context.keyOf(lock));
      this.lacksKey ||=
        streak.key === undefined && ASK_MINUTES.from <= minutes && minutes <= ASK_MINUTES.until;
      return streak.key !== undefined && minutes >= MIN_STREAK ? { resource, lock, key: streak.key } : [];
    });
  }
}

function standsOut({ attempts, holds, refusedAttempts, busyRatio }: HotLock): boolean {
  return (
    (attempts ?? holds + (refusedAttempts ?? 0)) >= MIN_ACTIVITY.uses || busyRatio >= MIN_ACTIVITY.busyRatio
  );
}

/**
 * Turns a key into a label value. Secrets are masked before the key is shortened, because shortening could remove
 * the word by which a session key is recognised.
 */
function labelOf(name: string | undefined): string | undefined {
  if (name === undefined) return undefined;
  const masked = maskedKeyOf(name);
  const text = [...(masked === undefined ? keyText(unwrapped(name)) : plainText(masked))];
  if (text.length > 2 * END_LENGTH) text.splice(END_LENGTH, text.length - 2 * END_LENGTH, '…');
  return text.join('');
}
