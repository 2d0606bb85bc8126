import { listOthers, type Party, type SuspectWindow } from '../../../findings/finding.js';
import type { ServerHistory } from '../clocks.js';
import { type Hold, partyOf } from '../hold.js';
import { HOLDS_PER_LOCK, type HoldTable } from '../hold-table.js';

/**
 * Possible error of a grant time. If Redis confirms a grant again without its original time, that time is computed from
 * whole milliseconds.
 */
const UNFENCED_MARGIN_US = 2000;

/**
 * Computes the suspect window of a hold that lost its lock: the period from the first grant to another holder until the
 * end of the hold's own work, and the list of those other holders.
 */
export class SuspectWindows {
  readonly #table: HoldTable;
  readonly #servers: ServerHistory;

  constructor(table: HoldTable, servers: ServerHistory) {
    this.#table = table;
    this.#servers = servers;
  }

  /**
   * Returns the suspect window of a hold, as far as the reports so far show it.
   * @param reported other holders that the caller already knows about
   * @param grantUs the time at which one of those holders was granted the lock
   */
  windowOf(
    hold: Hold,
    serverId: string | undefined,
    reported: readonly Party[],
    grantUs: number | undefined,
  ): SuspectWindow {
    const untilUs = isEndKnownOn(hold, serverId) ? hold.workedUntilUs : undefined;
    const workedUs = hold.workedServer === serverId ? hold.workedUntilUs : undefined;
    // If it is unknown how long the work ran, it ran at least until the latest grant to one of the reported holders.
    const boundUs = workedUs ?? Math.max(...reported.map((one) => grantOn(one, serverId) ?? 0), grantUs ?? 0);
    const forgotten = this.#table.forgottenDuring(hold, serverId, boundUs);
    const known = [
      ...forgotten.others,
      ...this.#laterOf(hold, serverId, boundUs),
      ...reported.map((one) => this.#identify(hold, one)),
    ];
    const { others, moreOthers } = listOthers(known, forgotten.moreOthers);
    const grants = [grantUs, ...others.map((one) => grantOn(one, serverId))].filter((us) => us !== undefined);
    const fromUs = grants.length === 0 ? undefined : Math.min(...grants);
    return { serverId, fromUs, untilUs, others, moreOthers };
  }

  /** The other holders that were granted the lock after `hold` and before `untilUs`, on the clock of `serverId`. */
  #laterOf(hold: Hold, serverId: string | undefined, untilUs: number): Party[] {
    const parties: Party[] = [];
    if (serverId === undefined) return parties;
    for (const other of this.#table.holdsOf(hold.lock)) {
      if (this.isGrantedIn(hold, other, untilUs, serverId)) parties.push(partyOf(other));
    }
    return parties;
  }

  /**
   * Whether `serverId` granted `later` after `earlier` and before `untilUs`. False for holds that may share the lock.
   */
  isGrantedIn(earlier: Hold, later: Hold, untilUs: number, serverId: string): boolean {
    if (later === earlier || later.grantUs === undefined || later.serverId !== serverId) return false;
    if (later.sharesWith(earlier)) return false;
    const marginUs = later.fence === undefined ? UNFENCED_MARGIN_US : 0;
    return later.grantUs + marginUs < untilUs && this.#isLater(earlier, later);
  }

  /**
   * Whether `later` was granted after `earlier`. On one server the grant times decide, but the fencing tokens must not
   * contradict them, because the clock may have been changed. The clocks of two servers are not comparable. Then
   * `later` needs a higher fencing token, and its server must have first appeared after `earlier` was reported, because
   * a former master could have made its grant first.
   */
  #isLater(earlier: Hold, later: Hold): boolean {
    const { serverId, grantUs } = later;
    if (serverId === undefined || earlier.serverId === undefined || grantUs === undefined) return false;
    const fenced = earlier.fence !== undefined && later.fence !== undefined;
    const higher = fenced && (later.fence ?? 0) > (earlier.fence ?? 0);
    if (earlier.serverId !== serverId) return higher && this.#servers.isNewerThan(serverId, earlier.knownMs);
    if (earlier.grantUs === undefined || grantUs <= earlier.grantUs) return false;
    return !fenced || higher;
  }

  /**
   * Whether the window may begin before `fromUs`. Earlier grants cannot be ordered against the hold when its own grant
   * is unknown or came from another server.
   */
  mayBeginEarlier(hold: Hold, serverId: string | undefined, fromUs: number): boolean {
    if (hold.grantUs === undefined) return true;
    if (hold.serverId === serverId) return false;
    let count = 0;
    for (const other of this.#table.holdsOf(hold.lock)) {
      count += 1;
      const isOfServer = other !== hold && other.serverId === serverId;
      if (isOfServer && (other.grantUs ?? fromUs) < fromUs) return true;
    }
    return count >= HOLDS_PER_LOCK;
  }

  /** Fills in the details of a holder that was known only by its fencing token, if its client has reported since. */
  #identify(hold: Hold, party: Party): Party {
    const { owner, fence, grantUs } = party;
    const known = owner === undefined ? this.findByFence(hold, fence, grantUs) : undefined;
    return known ? partyOf(known) : party;
  }

  /**
   * Finds another hold of the same lock by its fencing token and grant time. The token alone may be ambiguous: a
   * library that takes tokens from a counter repeats them after the counter is lost. So a hold without a known grant
   * time matches `grantUs` only if the token is based on the clock.
   */
  findByFence(hold: Hold, fence: number | undefined, grantUs: number | undefined): Hold | undefined {
    let undated: Hold | undefined;
    for (const other of this.#table.holdsOf(hold.lock)) {
      if (other === hold || other.fence !== fence || isGrantedBefore(other, hold)) continue;
      if (grantUs !== undefined && other.grantUs === undefined) undated ??= other;
      else if (Math.abs((other.grantUs ?? 0) - (grantUs ?? other.grantUs ?? 0)) <= UNFENCED_MARGIN_US)
        return other;
    }
    return isClockBased(fence, grantUs) ? undated : undefined;
  }
}

/** The time of a holder's grant if `server` made it; otherwise undefined, because the time is from another clock. */
export function grantOn({ grantUs, serverId }: Party, server: string | undefined): number | undefined {
  return serverId === server ? grantUs : undefined;
}

/**
 * Whether a fencing token is based on the server's clock, and therefore unique. Our client's tokens are never below the
 * grant time in µs, while a token from a counter always is.
 */
function isClockBased(fence = 0, grantUs = 0): boolean {
  return fence >= grantUs;
}

/** Whether `one` was granted no later than `hold`. False unless both grant times are from the same server. */
function isGrantedBefore(one: Hold, hold: Hold): boolean {
  if (one.serverId !== hold.serverId || one.grantUs === undefined || hold.grantUs === undefined) return false;
  return one.grantUs <= hold.grantUs;
}

function isEndKnownOn(hold: Hold, serverId: string | undefined): boolean {
  return hold.is('endKnown') && serverId !== undefined && hold.workedServer === serverId;
}
