// Learns the usage pattern of a group of lock keys: whether they are released or left to expire, and how long they are
// normally held. It also tells a mutex, which is released when its work is done, from a leader's lock, which is renewed
// and kept. One long hold of a leader is called a term.

import { z } from 'zod';
import { stuckMsOf, TROUBLE_LIMITS } from '../../model/verdict.js';
import {
  type Longest,
  longestOf,
  savedLongestSchema,
  usualMsOf,
  withDuration,
  withOutlier,
} from './longest.js';

/** Minimum number of ended holds from which a pattern is concluded. Fewer could come from a single unusual event. */
export const MIN_ENDS = 3;
/** When this many holds have ended, all counts are halved, so that recent holds weigh more. */
const MAX_ENDS = 200;
/** Keys count as "normally released" once this share of their acquisitions has ended in a release. */
const RELEASED_SHARE = 0.75;
/**
 * Keys keep counting as "normally released" for this long per recent release, however many expire meanwhile. This keeps
 * the expiries of an outage from being learned as normal.
 */
const TRUST_MS = 600_000;
/**
 * Maximum ratio of expiries to releases for a hold limit to apply. Above it, a long-lived key may simply be meant to
 * expire.
 */
const MAX_EXPIRED_SHARE = 0.1;
/**
 * Number of short holds that are disregarded for each term when deciding whether a lock is a leader's. A deploy passes
 * a leader's lock on several times in quick succession.
 */
const HOLDS_PER_TERM = 10;

const amount = z.number().finite().min(0);
export const savedHabitSchema = z.object({
  counts: z.object({
    /** Acquisitions, not counting holds for which it is unknown how they ended. */
    granted: amount,
    released: amount,
    /** Holds that expired without a renewal, and whose holders were not seen again. */
    expired: amount,
    /** Holders that sent a command for their lock after it was gone. */
    late: amount,
    /**
     * Releases that look like finished work rather than a change of leader: the hold was never renewed, or the lock
     * stayed free for a while afterwards.
     */
    finished: amount,
    /** Renewed holds that lasted long enough to count as a leader's term. */
    terms: amount,
    renewals: amount,
    /** Released holds that had no expiry, and those that had one. */
    endless: amount,
    leased: amount,
  }),
  trustedUntilMs: amount,
  holds: savedLongestSchema,
  /** The longest intervals between two renewals of a hold. */
  gaps: savedLongestSchema,
});
type SavedHabit = z.infer<typeof savedHabitSchema>;

/** A hold that has ended. Whatever was not measured is undefined. */
export interface EndedHold {
  readonly key?: string | undefined;
  readonly owner: string | undefined;
  readonly heldMs: number;
  /** `heldMs` may include a time in which the key was not watched, such as a restart of the exporter. */
  readonly isEstimated?: boolean;
  /** Length of the lease; `null` if the key had no expiry. */
  readonly leaseMs: number | null | undefined;
  readonly isRenewed: boolean;
}

/**
 * The recent usage pattern of a group of keys. Old observations lose weight over time. Times are wall times, because
 * they are saved across restarts.
 */
export class Habit {
  readonly saved: SavedHabit;
  /** One of the keys was held for work that is meant to end. Not saved, because every such hold shows it again. */
  hasFiniteWork = false;
  /**
   * The last release of a renewed hold. It is kept until the next acquisition shows whether the lock stayed free
   * (finished work) or was taken over at once (a change of leader).
   */
  #handover: { readonly atMs: number; readonly hold: EndedHold; readonly isTerm: boolean } | undefined;
  #finishedKey: string | undefined;
  /**
   * The owner of the last hold that set a new longest hold time, and the statistics before it, so that {@link
   * freedByPerson} can undo the change.
   */
  #longest: { readonly owner: string | undefined; readonly before: Longest } | undefined;
  #freedOwner: string | undefined;

  constructor(saved?: SavedHabit) {
    this.saved = structuredClone(saved) ?? {
      counts: {
        granted: 0,
        released: 0,
        expired: 0,
        late: 0,
        finished: 0,
        terms: 0,
        renewals: 0,
        endless: 0,
        leased: 0,
      },
      trustedUntilMs: 0,
      holds: longestOf(),
      gaps: longestOf(),
    };
  }

  get counts(): Readonly<SavedHabit['counts']> {
    return this.saved.counts;
  }

  get longestMs(): number {
    return usualMsOf(this.saved.holds);
  }

  /** The longest usual hold; undefined until enough holds were released to show what is usual. */
  get usualMs(): number | undefined {
    return this.counts.released >= TROUBLE_LIMITS.usualHolds ? this.longestMs : undefined;
  }

  /** Age above which a hold is far longer than any that was seen. */
  get longMs(): number {
    return Math.max(TROUBLE_LIMITS.longHoldMs, TROUBLE_LIMITS.longHoldFactor * this.longestMs);
  }

  /** Whether the keys are released often and reliably enough to report a hold longer than `longMs` as a problem. */
  get hasLimit(): boolean {
    return (
      this.usualMs !== undefined &&
      this.counts.expired <= MAX_EXPIRED_SHARE * this.counts.released &&
      this.saved.trustedUntilMs > 0
    );
  }

  /** Whether most holds have no expiry. */
  get isEndless(): boolean {
    return this.counts.endless > this.counts.leased;
  }

  /** The longest time between two renewals; undefined until enough were seen. */
  get longestGapMs(): number | undefined {
    return this.counts.renewals >= 2 * MIN_ENDS ? usualMsOf(this.saved.gaps) : undefined;
  }

  isNormallyReleased(nowMs: number): boolean {
    const { released, expired } = this.counts;
    const { trustedUntilMs } = this.saved;
    return nowMs < trustedUntilMs || (trustedUntilMs > 0 && released > expired);
  }

  /** Whether the keys are probably meant to expire: most of them do, and their holders send no command afterwards. */
  isLeftToExpire(nowMs: number): boolean {
    const { released, expired, late } = this.counts;
    return expired >= MIN_ENDS && expired > released + late && !this.isNormallyReleased(nowMs);
  }

  /**
   * Whether a holder that renews this key is assumed to be a leader that keeps it indefinitely. That is assumed until
   * enough holds were released like finished work.
   */
  isKept(key: string | undefined): boolean {
    const { finished, released, terms } = this.counts;
    const isOfSeveralKeys = key !== undefined && (this.#finishedKey ?? key) !== key;
    const excused = HOLDS_PER_TERM * terms;
    return (
      finished - excused < (isOfSeveralKeys ? 1 : MIN_ENDS) && released - excused < TROUBLE_LIMITS.usualHolds
    );
  }

  granted(nowMs: number): void {
    const { counts } = this.saved;
    const last = this.#handover;
    counts.granted += 1;
    this.#handover = undefined;
    if (last === undefined || nowMs - last.atMs <= Math.max(last.hold.heldMs, last.hold.leaseMs ?? 0)) return;
    counts.finished += 1;
    counts.terms = Math.max(0, counts.terms - Number(last.isTerm));
  }

  /** Records a renewal. @param gapMs time since the previous renewal, or since the acquisition */
  renewed(gapMs: number, nowMs: number): void {
    this.saved.counts.renewals += 1;
    this.wasSilent(gapMs, nowMs);
  }

  wasSilent(gapMs: number, nowMs: number): void {
    this.saved.gaps = withDuration(this.saved.gaps, gapMs, nowMs);
  }

  released(hold: EndedHold, nowMs: number): void {
    const { saved } = this;
    const { counts } = saved;
    const isTerm = this.#isTerm(hold);
    this.#learnLength(hold, nowMs);
    counts.released += 1;
    counts.terms += Number(isTerm);
    counts.endless += Number(hold.leaseMs === null);
    counts.leased += Number(Boolean(hold.leaseMs));
    this.#handover = hold.isRenewed ? { atMs: nowMs, hold, isTerm } : undefined;
    if (!hold.isRenewed) {
      counts.finished += 1;
      this.#finishedKey = hold.key;
    }
    if (counts.released >= Math.max(MIN_ENDS, RELEASED_SHARE * (counts.granted - counts.late)))
      saved.trustedUntilMs = nowMs + TRUST_MS * counts.released;
    this.#age();
  }

  /**
   * Records an expiry. That of a renewed hold is no evidence that the keys are meant to expire, because its holder
   * wanted to keep the lock and has probably died.
   */
  expired(hold: EndedHold): void {
    const { counts } = this.saved;
    counts.terms += Number(this.#isTerm(hold));
    if (hold.isRenewed) this.endedUnseen();
    else counts.expired += 1;
    this.#age();
  }

  endedUnseen(): void {
    this.saved.counts.granted = Math.max(0, this.counts.granted - 1);
  }

  cameBack(): void {
    const { counts } = this.saved;
    counts.expired = Math.max(0, counts.expired - 1);
    counts.late += 1;
  }

  /**
   * Forgets the length of a hold that an operator freed with the `release` command, because it does not show how long
   * work takes. The exporter may see the key's deletion before or after this call.
   */
  freedByPerson(owner: string): void {
    if (this.#longest?.owner === owner) this.saved.holds = this.#longest.before;
    else this.#freedOwner = owner;
  }

  #learnLength(hold: EndedHold, nowMs: number): void {
    const { owner, heldMs, key, isRenewed, leaseMs } = hold;
    const before = this.saved.holds;
    if (owner !== undefined && owner === this.#freedOwner) {
      this.#freedOwner = undefined;
      return;
    }
    if (hold.isEstimated && this.usualMs && heldMs <= TROUBLE_LIMITS.longHoldMs) return;
    const isLongest = heldMs > before.period.ms;
    if (isLongest) this.#longest = { owner, before };
    const hadLimit = isRenewed
      ? !this.isKept(key) && (this.hasLimit || heldMs > stuckMsOf(leaseMs))
      : this.hasLimit;
    const wasTrouble = isLongest && hadLimit && heldMs > this.longMs;
    this.saved.holds = (wasTrouble ? withOutlier : withDuration)(before, heldMs, nowMs);
  }

  #isTerm({ key, isRenewed, heldMs, leaseMs }: EndedHold): boolean {
    return isRenewed && heldMs > stuckMsOf(leaseMs) && this.isKept(key);
  }

  #age(): void {
    const { counts } = this.saved;
    if (counts.released + counts.expired + counts.late < MAX_ENDS) return;
    for (const name of Object.keys(counts) as (keyof typeof counts)[]) counts[name] /= 2;
  }
}
