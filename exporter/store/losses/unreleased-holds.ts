import type { ShownFinding } from '../../findings/shown-finding.js';
import { isGuess } from '../../libraries/advice.js';
import { BoundedMap } from '../../model/bounded-map.js';
import { type ExpiredEvent, isSameExpiry } from '../../model/events.js';
import { withoutNames } from '../../model/revealed.js';
import type { StoreState } from '../state.js';
import type { ExpiryMeaning } from '../usage/expiry-meaning.js';
import { isDropped, isProvenByCommand, withFacts } from './outcome.js';
import { publishHold } from './publish-hold.js';
import type { HoldEvidence, UnreleasedHold } from './unreleased-hold.js';

/** Maximum number of (lock, owner) pairs whose holds are remembered. */
const MAX_OWNERS = 10_000;
/** Maximum number of holds for one (lock, owner) pair. There can be several, because some libraries reuse tokens. */
const MAX_PER_OWNER = 4;

/**
 * Keeps one record for each hold that was seen in Redis to end without a release, and adds the evidence of all sources
 * to it. `outcome.ts` classifies the hold from these facts. `publish-hold.ts` counts the result, and lists it in the API as
 * a finding.
 */
export class UnreleasedHolds {
  readonly #state: StoreState;
  readonly #meaningOf: (expiry: ExpiredEvent) => ExpiryMeaning;
  readonly #byOwner = new BoundedMap<string, UnreleasedHold[]>(MAX_OWNERS, (holds) => {
    if (holds.some(awaitsRelease)) this.#state.metrics.count('exporter_ledger_evicted_total', 1, 'trace');
  });

  constructor(state: StoreState, meaningOf: (expiry: ExpiredEvent) => ExpiryMeaning) {
    this.#state = state;
    this.#meaningOf = meaningOf;
  }

  /**
   * Finds the record of the hold with this lock, owner and end, or creates it.
   * @param isDrop Redis dropped the key, so any overlap in time is a match: another source may report a later end
   */
  holdOf(end: ExpiredEvent, { isDrop = false } = {}): UnreleasedHold {
    const lock = this.#state.lockOf(end.key);
    const name = `${lock} ${end.owner}`;
    const holds = this.#byOwner.get(name) ?? [];
    const known = holds.findLast(
      ({ sinceUs, endUs, facts }) =>
        isSameExpiry(endUs, end.serverUs) ||
        ((isDrop || isDropped(facts)) && sinceUs <= end.serverUs && end.sinceUs <= endUs),
    );
    const hold = known ?? this.#create(lock, end);
    if (!known) this.#byOwner.setNewest(name, [...holds.slice(1 - MAX_PER_OWNER), hold]);
    return hold;
  }

  add(hold: UnreleasedHold, evidence: HoldEvidence): void {
    const { facts = {}, details, end } = evidence;
    if (!this.#state.losses.isListed(hold.owner)) this.#joinReport(hold, end);
    hold.facts = withFacts(hold.facts, facts);
    hold.details = { ...hold.details, ...details };
    if (evidence.isWaitOver) {
      const until = end && !isDropped(hold.facts) ? { ...end, key: '', ownerInfo: undefined } : undefined;
      hold.length = { until };
    }
    publishHold(this.#state, hold, evidence);
  }

  /**
   * Adds an expiry that was read from Redis.
   * @param holder `awaited` if MONITOR waits for a further command of the holder, `unfollowed` if it should but cannot,
   *   and undefined if it is not meant to
   */
  addExpiry(expiry: ExpiredEvent, holder?: 'awaited' | 'unfollowed'): UnreleasedHold {
    const { mayBeRelease, disturbedBy, shortenedToMs } = expiry;
    const hold = this.holdOf(expiry);
    hold.endUs = expiry.serverUs;
    this.add(hold, {
      end: expiry,
      facts: { hasExpired: true, isExpirySettled: true, mayBeRelease, disturbedBy },
      details: {
        ...(shortenedToMs !== undefined && { shortenedToMs }),
        ...(holder && { trace: hold.details.trace ?? { holder } }),
      },
      isWaitOver: holder !== 'awaited',
    });
    return hold;
  }

  /**
   * Recreates the record of a hold that expired before a restart, so that its finding is updated if the holder sends
   * another command.
   */
  restore(finding: ShownFinding, expiry: ExpiredEvent): void {
    const hold = this.holdOf(expiry);
    const end = finding.certain === false ? { mayHaveExpired: true } : { hasExpired: true };
    hold.facts = withFacts(hold.facts, { ...end, ...(finding.failover && { disturbedBy: 'failover' }) });
    hold.finding = withoutNames(finding);
    hold.counted.add('timeline').add('length');
  }

  /** Whether a hold of this owner is known to have ended without a release. */
  has(lock: string, owner: string | undefined): boolean {
    return this.#byOwner.has(`${lock} ${owner}`);
  }

  /**
   * Whether MONITOR has shown, and counted, that this owner tried to release its latest hold after the lock was gone.
   */
  hasLateRelease(lock: string, owner: string): boolean {
    const hold = this.#byOwner.get(`${lock} ${owner}`)?.at(-1);
    return hold?.details.trace?.releasedUs !== undefined && isProvenByCommand(hold.facts);
  }

  #create(lock: string, end: ExpiredEvent): UnreleasedHold {
    return {
      lock,
      owner: end.owner,
      resource: end.resource,
      lostAs: this.#state.clientNames.ofSeenLoss(end, this.#state.ledger),
      sinceUs: end.sinceUs,
      endUs: end.serverUs,
      facts: { meaning: this.#meaningOf(end) },
      details: isGuess(end.library, this.#state.settings.locksOf) ? { isLibraryGuessed: true } : {},
      counted: new Set(),
      length: undefined,
      finding: undefined,
    };
  }

  /** Links the hold to an application's report of its loss, which may have come before Redis showed the hold. */
  #joinReport(hold: UnreleasedHold, end: ExpiredEvent | undefined): void {
    const { findings } = this.#state;
    const own = findings.list.find(hold.finding?.id ?? '')?.shown;
    const isOpen = end !== undefined && !hold.counted.has('lost');
    const finding = own ?? (isOpen ? findings.claimReport({ ...end, lock: hold.lock }) : undefined);
    if (!finding?.report) return;
    hold.facts = withFacts(hold.facts, { isReported: true });
    hold.finding = withoutNames(finding);
  }
}

function awaitsRelease({ length, counted, facts }: UnreleasedHold): boolean {
  return length === undefined && !counted.has('length') && !isDropped(facts);
}
