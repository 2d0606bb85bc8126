import {
  type Finding,
  NOBODY,
  type Overlap,
  type OverlapEnd,
  type OverlapOther,
  type Party,
  type SuspectWindow,
} from '../../../findings/finding.js';
import type { ServerHistory } from '../clocks.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';
import { causeFactsOf, type NotOwnedEvent, provesOverlap } from './losses.js';
import { grantOn, SuspectWindows } from './suspect-windows.js';

/**
 * After the earlier holder's work ends, an overlap stays open this long so that reports in flight can arrive. This is
 * eight times the delay with which a client sends a batch.
 */
const REPORTS_MS = 2000;
/**
 * Longest wait for the report of the holder that got the lock next. Without it, the overlap's length is approximate.
 */
const WAIT_MS = 30_000;
/**
 * Maximum number of overlaps that may wait for their length to be known. Above it, the oldest is closed with an
 * approximate length.
 */
const MAX_OPEN = 2000;
const MAX_OPEN_MS = 3_600_000;

/**
 * Finds and measures overlaps: a lock was granted again while its earlier holder was still working. An overlap's window
 * runs from the first such grant to the end of that work, and lists the other holders. There are three kinds of report:
 *
 * - `overlap` opens an overlap, as soon as a reply from Redis or the reports of both holders prove it.
 * - `overlap_other` adds further holders, or a more exact window.
 * - `overlap_end` gives the length and closes the overlap. It waits until the end of the earlier holder's work is
 *   known, and the next holder has reported or the wait for it has timed out.
 *
 * An overlap that is open for too long, or is the oldest of too many, is closed with the facts known so far.
 */
export class Overlaps {
  readonly #table: HoldTable;
  readonly #windows: SuspectWindows;
  readonly #open = new Set<Hold>();

  constructor(table: HoldTable, servers: ServerHistory) {
    this.#table = table;
    this.#windows = new SuspectWindows(table, servers);
  }

  /** Compares `hold` with the other holds of its lock, after its grant or the end of its work became known. */
  compare(hold: Hold, nowMs: number, findings: Finding[]): void {
    if (hold.isFront) return;
    const later = [...this.#forgottenDuring(hold)];
    for (const other of this.#table.holdsOf(hold.lock)) {
      if (other === hold) continue;
      if (this.#isOverlapped(hold, other)) later.push(partyOf(other));
      if (this.#isOverlapped(other, hold)) this.#found(other, [partyOf(hold)], nowMs, findings);
    }
    this.#found(hold, later, nowMs, findings);
    this.#limitOpen(nowMs, findings);
  }

  /**
   * Handles a reply in which Redis told a holder that it no longer owns the lock. Reports an overlap if the reply
   * proves one.
   */
  answered(
    hold: Hold,
    event: NotOwnedEvent,
    serverId: string | undefined,
    nowMs: number,
    findings: Finding[],
  ): void {
    const fence = event.fence ?? hold.fence;
    if (fence === undefined || !provesOverlap(event, fence)) return;
    if (event.kind === 'release' && isOfAnotherServer(hold, serverId)) return;
    const { latestFence, latestGrantUs } = event;
    const known = this.#windows.findByFence(hold, latestFence, latestGrantUs);
    const grantUs = latestGrantUs ?? (known?.serverId === serverId ? known?.grantUs : undefined);
    const other = known
      ? partyOf(known)
      : { ...NOBODY, fence: latestFence, grantUs: latestGrantUs, serverId };
    if (hold.is('overlap')) this.#reportUpdate(hold, [other], findings);
    else findings.push(this.#report(hold, { other, grantUs }, serverId, event.kind, nowMs));
    if (serverId === undefined) this.#boundByReply(hold, event, findings);
    this.#limitOpen(nowMs, findings);
  }

  /**
   * Sets an approximate window from the reply to a release, if the client reports no server id. Without that id, two
   * times are comparable only if they come from the same reply. A release has both the time of the latest other grant
   * and the end of the holder's own work.
   */
  #boundByReply(hold: Hold, event: NotOwnedEvent, findings: Finding[]): void {
    const { openOverlap: open } = hold;
    if (!open || event.kind !== 'release') return;
    const { latestGrantUs: fromUs, settledUs: untilUs } = event;
    if (fromUs === undefined || untilUs === undefined || open.window.serverId !== undefined) return;
    open.window = { ...open.window, fromUs, untilUs };
    findings.push({ kind: 'overlap_other', ...updateOf(hold, open.window) });
  }

  /** Measures open overlaps. Runs between batches, because the rest of a batch may report an earlier holder. */
  tick(nowMs: number, findings: Finding[]): void {
    for (const hold of this.#open) this.#measure(hold, nowMs, findings);
  }

  /** Whether `later` was granted while the holder of `earlier` was still working. */
  #isOverlapped(earlier: Hold, later: Hold): boolean {
    const { workedUntilUs, workedServer } = earlier;
    if (workedUntilUs === undefined || workedServer === undefined || earlier.is('returned')) return false;
    return this.#windows.isGrantedIn(earlier, later, workedUntilUs, workedServer);
  }

  /**
   * Holders that were granted the lock during the work of `hold`, but whose own holds were since evicted from the
   * table.
   */
  #forgottenDuring(hold: Hold): readonly Party[] {
    const { workedUntilUs, workedServer } = hold;
    if (workedUntilUs === undefined || workedServer === undefined || hold.is('returned')) return [];
    return this.#table.forgottenDuring(hold, workedServer, workedUntilUs).others;
  }

  /** Reports an overlap that two clients' reports prove. @param later holders granted while `earlier` still worked */
  #found(earlier: Hold, later: readonly Party[], nowMs: number, findings: Finding[]): void {
    const [other] = later;
    if (other === undefined) return;
    if (earlier.is('overlap')) this.#reportUpdate(earlier, later, findings);
    else {
      const proven = { other, grantUs: other.grantUs };
      findings.push(this.#report(earlier, proven, earlier.workedServer, 'reports', nowMs));
    }
  }

  #report(
    hold: Hold,
    proven: { readonly other: Party; readonly grantUs: number | undefined },
    serverId: string | undefined,
    provenBy: Overlap['provenBy'],
    nowMs: number,
  ): Overlap {
    const window = this.#windows.windowOf(hold, serverId, [proven.other], proven.grantUs);
    hold.mark('overlap');
    hold.openOverlap = { window, reportedMs: nowMs, endedMs: hold.state === 'ended' ? nowMs : undefined };
    this.#open.add(hold);
    const [other = proven.other] = window.others;
    const { lock, resource } = hold;
    const facts = causeFactsOf(hold, window.fromUs, serverId);
    return { kind: 'overlap', resource, lock, holder: partyOf(hold), other, ...window, provenBy, ...facts };
  }

  /** Reports new holders and a changed window of a known overlap. */
  #reportUpdate(hold: Hold, others: readonly Party[], findings: Finding[]): void {
    const { openOverlap: open } = hold;
    const reported = open?.window;
    const serverId = reported ? reported.serverId : hold.workedServer;
    const known = this.#windows.windowOf(
      hold,
      serverId,
      [...(reported?.others ?? []), ...others],
      reported?.fromUs,
    );
    // Without a server id the window's times cannot be recomputed, so keep those that the reply to the release gave.
    const isBound = serverId === undefined && reported?.untilUs !== undefined;
    const window = isBound ? { ...known, fromUs: reported.fromUs, untilUs: reported.untilUs } : known;
    if (reported && !hasChanged(window, reported)) return;
    if (open) open.window = window;
    findings.push({ kind: 'overlap_other', ...updateOf(hold, window) });
  }

  #limitOpen(nowMs: number, findings: Finding[]): void {
    if (this.#open.size <= MAX_OPEN) return;
    const [oldest] = this.#open;
    if (oldest) this.#measure(oldest, nowMs, findings);
  }

  #measure(hold: Hold, nowMs: number, findings: Finding[]): void {
    const { openOverlap: open } = hold;
    if (!open) return;
    if (hold.state === 'ended') open.endedMs ??= nowMs;
    const overdue = nowMs - open.reportedMs > MAX_OPEN_MS || this.#open.size > MAX_OPEN;
    if (open.endedMs === undefined && !overdue) return;
    const waitedMs = nowMs - (open.endedMs ?? nowMs);
    if (!overdue && waitedMs < REPORTS_MS) return;
    const end = this.#endOf(hold, open.window, overdue);
    if (!overdue && waitedMs < WAIT_MS && end?.approximate !== false) return;
    hold.openOverlap = undefined;
    this.#open.delete(hold);
    if (end) findings.push(end);
  }

  /** Builds the `overlap_end` report with the overlap's length. Undefined if its start or its end is unknown. */
  #endOf(hold: Hold, reported: SuspectWindow, overdue: boolean): OverlapEnd | undefined {
    const { workedUntilUs, workedServer } = hold;
    const window = this.#windows.windowOf(hold, reported.serverId, reported.others, reported.fromUs);
    const { serverId, fromUs, untilUs, others } = window;
    if (serverId === undefined) return endByReply(hold, reported);
    if (workedUntilUs === undefined || workedServer !== serverId || fromUs === undefined) return undefined;
    const [other] = others;
    const lengthMs = Math.max(0, workedUntilUs - fromUs) / 1000;
    const isReported = other?.owner !== undefined && grantOn(other, serverId) === fromUs;
    const approximate =
      overdue ||
      untilUs === undefined ||
      !isReported ||
      this.#windows.mayBeginEarlier(hold, serverId, fromUs);
    return { kind: 'overlap_end', ...updateOf(hold, window), lengthMs, approximate };
  }
}

/**
 * Builds the `overlap_end` report if no server id is known. The length is approximate, from the two times in one reply.
 */
function endByReply(hold: Hold, window: SuspectWindow): OverlapEnd | undefined {
  const { fromUs, untilUs } = window;
  if (fromUs === undefined || untilUs === undefined) return undefined;
  const lengthMs = (untilUs - fromUs) / 1000;
  return { kind: 'overlap_end', ...updateOf(hold, window), lengthMs, approximate: true };
}

/** The fields that `overlap_other` and `overlap_end` share. Both update an overlap that was reported before. */
function updateOf(hold: Hold, window: SuspectWindow): Omit<OverlapOther, 'kind'> {
  const { lock, resource, owner } = hold;
  const facts = causeFactsOf(hold, window.fromUs, window.serverId);
  return { resource, lock, ...facts, owner, other: window.others[0], ...window };
}

/**
 * Whether the window has changed since it was reported: its times differ, it has more holders, or a holder that was
 * known only by its fencing token is now identified.
 */
function hasChanged(window: SuspectWindow, reported: SuspectWindow): boolean {
  const isSameSpan = window.fromUs === reported.fromUs && window.untilUs === reported.untilUs;
  return !isSameSpan || countOf(window) > countOf(reported) || namedOf(window) > namedOf(reported);
}

function countOf({ others, moreOthers }: SuspectWindow): number {
  return others.length + moreOthers;
}

function namedOf({ others }: SuspectWindow): number {
  return others.filter(({ owner }) => owner !== undefined).length;
}

/**
 * Whether the reply came from another server than the one that granted the hold. The event may then mix the clocks of
 * two servers, and only the other holder's report can prove an overlap.
 */
function isOfAnotherServer(hold: Hold, serverId: string | undefined): boolean {
  return serverId !== undefined && hold.serverId !== undefined && hold.serverId !== serverId;
}
