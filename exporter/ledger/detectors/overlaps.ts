import type { ServerHistory } from '../clocks/server-history.js';
import type { Finding, Overlap, OverlapEnd, OverlapOther, Party, SuspectWindow } from '../finding.js';
import type { Hold } from '../holds/hold.js';
import type { HoldTable } from '../holds/hold-table.js';
import { partyOf } from '../holds/party.js';
import { causeOf } from './cause.js';
import { type NotOwnedEvent, provesOverlap } from './not-owned.js';
import { grantOn, SuspectWindows } from './suspect-windows.js';

/** Reports of others that are on their way when the work has settled: eight times what a client waits to fill a batch. */
const REPORTS_MS = 2000;
/** The first other's report is waited for so long before the length is called approximate. */
const WAIT_MS = 30_000;
/** Overlaps whose length is not known yet; the oldest is closed for a further one, with an approximate length. */
const MAX_OPEN = 2000;
const MAX_OPEN_MS = 3_600_000;

/**
 * Finds overlaps and measures them.
 *
 * An overlap is reported as soon as it is proven, by an answer of Redis or by the reports of both holders, and is open from then on.
 * While it is open, further holders and a window that is known better are reported as `overlap_other`. Its length is reported as
 * `overlap_end`, which closes it: once the end of the earlier holder's work is known, and the first other holder has reported or was
 * waited for. An overlap that is open for too long, or the oldest of too many, is closed with what is known of it.
 */
export class Overlaps {
  readonly #table: HoldTable;
  readonly #windows: SuspectWindows;
  readonly #open = new Set<Hold>();

  constructor(table: HoldTable, servers: ServerHistory) {
    this.#table = table;
    this.#windows = new SuspectWindows(table, servers);
  }

  /** Holds `hold` against the others of its lock, after its grant or the end of its work became known. */
  compare(hold: Hold, nowMs: number, findings: Finding[]): void {
    if (hold.isFront) return;
    const later = [...this.#outlivedIn(hold)];
    for (const other of this.#table.holdsOf(hold.lock)) {
      if (other === hold) continue;
      if (this.#isOverlapped(hold, other)) later.push(partyOf(other));
      if (this.#isOverlapped(other, hold)) this.#found(other, [partyOf(hold)], nowMs, findings);
    }
    this.#found(hold, later, nowMs, findings);
    this.#keepFew(nowMs, findings);
  }

  /** Judges an answer that said "you do not own this lock". */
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
    const other = known ? partyOf(known) : strangerOf(latestFence, latestGrantUs, serverId);
    if (hold.is('overlap')) this.#tellMore(hold, [other], findings);
    else findings.push(this.#report(hold, { other, grantUs }, serverId, event.kind, nowMs));
    if (serverId === undefined) this.#boundByAnswer(hold, event, findings);
    this.#keepFew(nowMs, findings);
  }

  /**
   * Where no server is named, two times may be two servers', unless one answer has both: the release that knows when its work
   * settled and when the latest other was granted. The window is from one to the other then, and approximate.
   */
  #boundByAnswer(hold: Hold, event: NotOwnedEvent, findings: Finding[]): void {
    const { openOverlap: open } = hold;
    if (!open || event.kind !== 'release') return;
    const { latestGrantUs: fromUs, settledUs: untilUs } = event;
    if (fromUs === undefined || untilUs === undefined || open.window.serverId !== undefined) return;
    open.window = { ...open.window, fromUs, untilUs };
    findings.push({ kind: 'overlap_other', ...updateOf(hold, open.window) });
  }

  /** Measures what had to wait: between batches, since the rest of one may report an earlier other. */
  tick(nowMs: number, findings: Finding[]): void {
    for (const hold of this.#open) this.#measure(hold, nowMs, findings);
  }

  /** Whether `later` was granted while the work of `earlier` was on. */
  #isOverlapped(earlier: Hold, later: Hold): boolean {
    const { workedUntilUs, workedServer } = earlier;
    if (workedUntilUs === undefined || workedServer === undefined || earlier.is('returned')) return false;
    return this.#windows.isGrantedIn(earlier, later, workedUntilUs, workedServer);
  }

  /** Others of a busy lock that were granted it while the work of `hold` was on, and were forgotten before that ended. */
  #outlivedIn(hold: Hold): readonly Party[] {
    const { workedUntilUs, workedServer } = hold;
    if (workedUntilUs === undefined || workedServer === undefined || hold.is('returned')) return [];
    return this.#table.forgottenDuring(hold, workedServer, workedUntilUs).others;
  }

  /** Two reports showed it. @param later those who were granted the lock while the work of `earlier` was on */
  #found(earlier: Hold, later: readonly Party[], nowMs: number, findings: Finding[]): void {
    const [other] = later;
    if (other === undefined) return;
    if (earlier.is('overlap')) this.#tellMore(earlier, later, findings);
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
    const cause = causeOf(hold, window.fromUs, serverId);
    return { kind: 'overlap', resource, lock, holder: partyOf(hold), other, ...window, provenBy, cause };
  }

  /** Reports further others and the end of the window, unless they were reported before. */
  #tellMore(hold: Hold, others: readonly Party[], findings: Finding[]): void {
    const { openOverlap: open } = hold;
    const reported = open?.window;
    const serverId = reported ? reported.serverId : hold.workedServer;
    const known = this.#windows.windowOf(
      hold,
      serverId,
      [...(reported?.others ?? []), ...others],
      reported?.fromUs,
    );
    // Without a server's name, the span of one answer stays.
    const isBound = serverId === undefined && reported?.untilUs !== undefined;
    const window = isBound ? { ...known, fromUs: reported.fromUs, untilUs: reported.untilUs } : known;
    if (reported && !saysMore(window, reported)) return;
    if (open) open.window = window;
    findings.push({ kind: 'overlap_other', ...updateOf(hold, window) });
  }

  #keepFew(nowMs: number, findings: Finding[]): void {
    if (this.#open.size <= MAX_OPEN) return;
    for (const oldest of this.#open) {
      this.#measure(oldest, nowMs, findings);
      return;
    }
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

  /** Undefined: one end is not known at all. */
  #endOf(hold: Hold, reported: SuspectWindow, overdue: boolean): OverlapEnd | undefined {
    const { workedUntilUs, workedServer } = hold;
    const window = this.#windows.windowOf(hold, reported.serverId, reported.others, reported.fromUs);
    const { serverId, fromUs, untilUs, others } = window;
    if (serverId === undefined) return endByAnswer(hold, reported);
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

/** Where no server is named, only the span of one answer is known. */
function endByAnswer(hold: Hold, window: SuspectWindow): OverlapEnd | undefined {
  const { fromUs, untilUs } = window;
  if (fromUs === undefined || untilUs === undefined) return undefined;
  const lengthMs = (untilUs - fromUs) / 1000;
  return { kind: 'overlap_end', ...updateOf(hold, window), lengthMs, approximate: true };
}

/** The facts of an overlap that was reported before. */
function updateOf(hold: Hold, window: SuspectWindow): Omit<OverlapOther, 'kind'> {
  const { lock, resource, owner } = hold;
  const cause = causeOf(hold, window.fromUs, window.serverId);
  return { resource, lock, cause, owner, other: window.others[0], ...window };
}

function strangerOf(
  fence: number | undefined,
  grantUs: number | undefined,
  serverId: string | undefined,
): Party {
  const nobody = { owner: undefined, producer: undefined, app: undefined, instance: undefined };
  return { ...nobody, fence, grantUs, serverId };
}

/** Another span, further others, or the owner of one that was known by its fence only. */
function saysMore(window: SuspectWindow, reported: SuspectWindow): boolean {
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
 * The server that answered did not grant the hold. Then it may report a later grant by the clock of the one that did, and the end
 * of the work by its own; the report of that other says by which.
 */
function isOfAnotherServer(hold: Hold, serverId: string | undefined): boolean {
  return serverId !== undefined && hold.serverId !== undefined && hold.serverId !== serverId;
}
