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

/** Fewer ends than these may be one odd event. */
export const MIN_ENDS = 3;
/** At this many ends all counts are halved, so that recent holds weigh more. */
const MAX_ENDS = 200;
/** Keys are normally released once this share of their grants was. */
const RELEASED_SHARE = 0.75;
/** For each recent release they stay so for this long whatever happens, so that an outage is not learned as normal. */
const TRUST_MS = 600_000;
/** With more expiries for each release, a key that stays long may be meant to. */
const MAX_EXPIRED_SHARE = 0.1;
/** A deploy hands a leader's lock on several times, so each long term outweighs this many short holds. */
const HOLDS_PER_TERM = 10;

const amount = z.number().finite().min(0);
export const savedHabitSchema = z.object({
  counts: z.object({
    /** Without the holds whose ends are not known. */
    granted: amount,
    released: amount,
    /** Holds that expired without a renewal, and whose holders were not seen again. */
    expired: amount,
    /** Holders that came back after their lock was gone. */
    late: amount,
    /** Releases that look like the end of some work: without a renewal, or with a pause after them. */
    finished: amount,
    /** Holds that lasted as long as a leader's. */
    terms: amount,
    renewals: amount,
    /** Released holds that had no expiry, and those that had one. */
    endless: amount,
    leased: amount,
  }),
  trustedUntilMs: amount,
  holds: savedLongestSchema,
  /** Times for which a holder that renews has been silent. */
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
  /** `null`: it had no expiry. */
  readonly leaseMs: number | null | undefined;
  readonly isRenewed: boolean;
}

/** How some keys were used recently. Everything here ages. Times are wall times, because they are saved. */
export class Habit {
  readonly saved: SavedHabit;
  /** The last release, until the next grant has shown whether a pause followed it. */
  #handover: { readonly atMs: number; readonly hold: EndedHold; readonly isTerm: boolean } | undefined;
  #finishedKey: string | undefined;
  /** The hold that has last raised the usual length, with the lengths before it. */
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

  /** Whether `longMs` rests on enough releases to call a longer hold trouble. */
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

  /** Whether the keys are probably meant to expire: most do, and their holders do not come back. */
  isLeftToExpire(nowMs: number): boolean {
    const { released, expired, late } = this.counts;
    return expired >= MIN_ENDS && expired > released + late && !this.isNormallyReleased(nowMs);
  }

  /** Whether a holder that renews this key means to keep it, because such holds are not known to end with their work. */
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

  /** @param gapMs the time since the grant or the renewal before */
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

  /** A holder that has renewed did not mean its key to expire, so its death says nothing about the use. */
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
