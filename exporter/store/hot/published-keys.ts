import { matcherOf } from '../../libraries/patterns.js';
import type { HotLock } from '../../model/figures.js';
import { unwrapped } from '../../model/serialized.js';
import { maskedKeyOf } from '../../model/session-ids.js';
import { keyText, plainText } from '../../text/plain.js';

/** Minutes in a row among the hottest, after which a lock's key gets its series. */
const MINUTES = 3;
/** An unknown key is asked for in these minutes of that row. A client never sends a very long one. */
const ASKED = { from: MINUTES - 1, until: MINUTES + 2 };
/** Where there are more locks than places, cold ones fill the list. A lock must then reach one of these. */
const LEAST = { uses: 10, busyRatio: 0.05 };
/** A longer key keeps this many characters at each end. */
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
  /** One character for each byte. */
  readonly keyOf: (lock: string) => string | undefined;
}

/** Decides which keys of hot locks may be on `/metrics`. Passing keys stay out, because Prometheus keeps each series. */
export class PublishedKeys {
  /** The key of a lock that is about to get its series is not known. Short holds are reported without their keys. */
  lacksKey = false;
  readonly #context: PublishedKeysContext;
  /** By lock id. */
  #streaks = new Map<string, Streak>();

  constructor(context: PublishedKeysContext) {
    this.#context = context;
  }

  /** @param isCrowded the minute had more locks than these */
  minuteEnded(hottest: readonly HotLock[], { isCrowded }: { readonly isCrowded: boolean }): void {
    const hot = hottest.filter((one) => !one.isHeldByDesign && (!isCrowded || standsOut(one)));
    this.#streaks = new Map(
      hot.map(({ lock, resource }) => {
        const { minutes = 0, key } = this.#streaks.get(lock) ?? {};
        return [lock, { resource, minutes: minutes + 1, key }];
      }),
    );
  }

  /** Looks for the missing keys, and returns those that have a series now. Call it every second. */
  read(): PublishedKey[] {
    const patterns = this.#context.patterns();
    this.lacksKey = false;
    if (patterns.length === 0) return [];
    const isChosen = matcherOf(patterns);
    return [...this.#streaks].flatMap(([lock, streak]) => {
      const { resource, minutes } = streak;
      if (!isChosen(Buffer.from(resource).toString('latin1'))) return [];
      streak.key ??= labelOf(this.#context.keyOf(lock));
      this.lacksKey ||= streak.key === undefined && ASKED.from <= minutes && minutes <= ASKED.until;
      return streak.key !== undefined && minutes >= MINUTES ? { resource, lock, key: streak.key } : [];
    });
  }
}

function standsOut({ attempts, holds, refusedAttempts, busyRatio }: HotLock): boolean {
  return (attempts ?? holds + (refusedAttempts ?? 0)) >= LEAST.uses || busyRatio >= LEAST.busyRatio;
}

/** Masks before it cuts, because the cut may remove the word that shows a session. */
function labelOf(name: string | undefined): string | undefined {
  if (name === undefined) return undefined;
  const masked = maskedKeyOf(name);
  const text = [...(masked === undefined ? keyText(unwrapped(name)) : plainText(masked))];
  if (text.length > 2 * END_LENGTH) text.splice(END_LENGTH, text.length - 2 * END_LENGTH, '…');
  return text.join('');
}
