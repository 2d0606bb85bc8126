import type { Finding, SplitBrain, SplitSpan } from '../../../findings/finding.js';
import { US_PER_MS } from '../../../model/basics.js';
import type { Offset, ServerClocks } from '../clocks.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';

/**
 * An overlap that is not proven must last longer than this to be reported, because network delay can fake a shorter
 * one.
 */
const LEAST_UNPROVEN_MS = 100;

/** The period in which a server confirmed a hold: from the grant to the last confirmation, on that server's clock. */
interface Confirmed {
  readonly hold: Hold;
  readonly serverId: string;
  readonly sinceUs: number;
  readonly untilUs: number;
  /** The holder has finished its work and released the lock, so `untilUs` is final. */
  readonly isOver: boolean;
  readonly offset: Offset;
}

/**
 * Finds split brains, in which two masters grant the same lock. This can happen in a failover, because the old master
 * still serves some clients until it is demoted.
 *
 * The proof is the order of three replies that clients report: one server confirmed its holder both before and after
 * another server granted the lock to somebody else. A confirmation is a successful grant, renewal or release, which
 * only a master can give. An orderly failover does not match, because the old master then confirms nothing. Nor does a
 * hold that was released or had expired before the new grant.
 *
 * To compare the times of two servers, each is converted to the exporter's clock. A server's clock offset is known only
 * within bounds. The conversion uses the upper bound, which assumes that the fastest report arrived without delay.
 */
export class SplitBrains {
  readonly #table: HoldTable;
  readonly #clocks: ServerClocks;

  constructor(table: HoldTable, clocks: ServerClocks) {
    this.#table = table;
    this.#clocks = clocks;
  }

  /** Compares a hold with those that other servers granted, after its grant, a renewal or its release became known. */
  compare(hold: Hold, nowMs: number, findings: Finding[]): void {
    const { history } = hold;
    if (!history?.isOnSeveralServers) return;
    const ofOtherServers = this.#table
      .holdsOf(hold.lock)
      .filter(({ serverId }) => serverId !== hold.serverId);
    history.isOnSeveralServers = ofOtherServers.length > 0;
    const own = this.#confirmedSpan(hold, nowMs);
    if (own === undefined) return;
    for (const other of ofOtherServers) {
      const confirmed = this.#confirmedSpan(other, nowMs);
      if (confirmed && !other.sharesWith(hold)) this.#judge(own, confirmed, findings);
    }
  }

  /**
   * Returns the period in which the granting server confirmed the hold. Undefined if the server or the time of the
   * grant is unknown, or if the lock is taken on several masters on purpose, as a Redlock is.
   */
  #confirmedSpan(hold: Hold, nowMs: number): Confirmed | undefined {
    const { serverId, grantUs, workedUntilUs, workedServer } = hold;
    if (serverId === undefined || grantUs === undefined || hold.is('onManyMasters')) return undefined;
    const isOfServer = workedServer === serverId;
    const isOver = hold.is('returned') && isOfServer;
    // Ignore `workedUntilUs` of a lost hold, because its work went on without the server confirming the lock.
    const isConfirmed = isOver || (isOfServer && (hold.state === 'live' || hold.state === 'silent'));
    const untilUs = Math.max(grantUs, (isConfirmed ? workedUntilUs : undefined) ?? grantUs);
    const offset = this.#clocks.offsetOf(serverId, nowMs);
    return { hold, serverId, sinceUs: grantUs, untilUs, isOver, offset };
  }

  #judge(own: Confirmed, another: Confirmed, findings: Finding[]): void {
    const [first, second] = sinceOf(own) <= sinceOf(another) ? [own, another] : [another, own];
    const span = spanOf(first, second);
    if (!Number.isFinite(span.uncertaintyMs)) return;
    const isProven = isSurelyConfirmedAfter(first, second) && isSurelyConfirmedAfter(second, first);
    const isLikely = isLikelyConfirmedAfter(first, second) && isLikelyConfirmedAfter(second, first);
    const isOver = first.isOver || second.isOver;
    // Report a merely likely split brain only once one hold has ended. Until then, the next confirmation may prove it.
    if (!isProven && !(isLikely && isOver)) return;
    const mark = isProven ? 'splitBrain' : 'likelySplitBrain';
    const isReported = [first, second].every(({ hold }) => hold.is('splitBrain') || hold.is(mark));
    // Report a known split brain again only if this hold's end sets its length: the other hold is still running, or
    // ended later but was reported first.
    if (isReported && !(own.isOver && (!another.isOver || endOf(own) < endOf(another)))) return;
    for (const { hold } of [first, second]) hold.mark(mark);
    const finding = this.#describe(first, second, { ...span, certain: isProven });
    findings.push(isReported ? { ...finding, kind: 'split_brain_end' } : finding);
  }

  #describe(first: Confirmed, second: Confirmed, span: SplitSpan): SplitBrain {
    const { lock, resource } = first.hold;
    const [holder, other] = [partyOf(first.hold), partyOf(second.hold)];
    return { kind: 'split_brain', resource, lock, holder, other, ...span };
  }
}

/**
 * Whether one server confirmed its holder after the other server's grant, even with the largest possible clock error.
 */
function isSurelyConfirmedAfter(confirmed: Confirmed, other: Confirmed): boolean {
  return leadOf(confirmed, other) > clockErrorOf(confirmed);
}

/**
 * Whether one server probably confirmed its holder after the other server's grant: by over half the possible clock
 * error.
 */
function isLikelyConfirmedAfter(confirmed: Confirmed, other: Confirmed): boolean {
  return leadOf(confirmed, other) > Math.max(LEAST_UNPROVEN_MS, clockErrorOf(confirmed) / 2);
}

/**
 * Time in ms from the grant of `other` to the last confirmation of `confirmed`, both converted to the exporter's clock.
 */
function leadOf(confirmed: Confirmed, other: Confirmed): number {
  return endOf(confirmed) - sinceOf(other);
}

/**
 * The period in which both holders had the lock, on the clock of the first holder's server. The second server's times
 * are shifted by the difference between the two estimated clock offsets.
 */
function spanOf(first: Confirmed, second: Confirmed): Omit<SplitSpan, 'certain'> {
  const shiftUs = (second.offset.mostMs - first.offset.mostMs) * US_PER_MS;
  const fromUs = Math.round(second.sinceUs + shiftUs);
  const [firstUntilUs, secondUntilUs] = [first.untilUs, Math.round(second.untilUs + shiftUs)];
  const ends = [...(first.isOver ? [firstUntilUs] : []), ...(second.isOver ? [secondUntilUs] : [])];
  const untilUs = ends.length > 0 ? Math.min(...ends) : Math.max(firstUntilUs, secondUntilUs);
  return {
    serverId: first.serverId,
    fromUs,
    untilUs,
    lengthMs: Math.max(0, untilUs - fromUs) / US_PER_MS,
    uncertaintyMs: Math.max(clockErrorOf(first), clockErrorOf(second)),
  };
}

function endOf({ untilUs, offset }: Confirmed): number {
  return untilUs / US_PER_MS + offset.mostMs;
}

function sinceOf({ sinceUs, offset }: Confirmed): number {
  return sinceUs / US_PER_MS + offset.mostMs;
}

function clockErrorOf({ offset }: Confirmed): number {
  return offset.mostMs - offset.leastMs;
}
