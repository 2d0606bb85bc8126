import { US_PER_MS } from '../model/basics.js';
import { MAX_OTHERS } from './finding.js';
import { kindRow, SEVERITIES } from './kinds.js';
import type { ShownFinding } from './shown-finding.js';
import { entryOfGrant, isGrant, type Timeline, type TimelineEntry } from './timeline.js';

/** Maximum timeline entries that one finding keeps. */
export const MAX_EVIDENCE = 160;

/**
 * Tolerance for matching two timestamps of one acquisition. A read after a change notification sees it up to this much
 * later than MONITOR does.
 */
const WATCH_DELAY_US = 500_000;

/** Looks up the lease, in ms, that a lock client reported for this owner. */
export type LeaseOf = (owner: string) => number | undefined;

/** Entries that are reserved for the ends of holds and for findings, so that renewals and commits cannot displace them. */
const RESERVED = 16;
/** Kinds of which one hold can have any number. */
const REPEATED: readonly string[] = ['renew', 'check', 'commit', 'fence', 'duplicate'];

/**
 * The copy of a lock's timeline that is kept with a finding (a detected incident, such as a lost lock). A copy is needed
 * because a busy lock overwrites its timeline within a second. It has the entries just before and after the incident,
 * those of the affected hold and of the next holders, and the end of every hold whose grant it has.
 */
export class Evidence {
  #entries: TimelineEntry[];
  /** Number of further entries to keep, regardless of which holder they are about. */
  #wanted = 0;
  /**
   * Owner of the affected hold, whose entries are kept beyond `#wanted`. Undefined for an expiry, because other
   * libraries reuse a token for later holds.
   */
  #owner: string | undefined;
  /** Owners of the holds that have their grant here but no end yet, each with its last renewal if that was not kept. */
  readonly #open = new Map<string | undefined, TimelineEntry | undefined>();
  #isWorking = false;
  /** The grant of the next holder is kept, however late in the work it comes. */
  #hasNextGrant = false;
  /** A grant or write from the time of the work was not kept. The next {@link collect} may still find it in the timeline. */
  #hasSkipped = false;
  readonly #wasSavedCut: boolean;

  /** @param saved a finding that is restored after a restart. No new entries are added to it */
  constructor(saved?: {
    readonly entries: readonly TimelineEntry[];
    readonly isTimelineCut?: true | undefined;
  }) {
    this.#entries = [...(saved?.entries ?? [])];
    this.#wasSavedCut = saved?.isTimelineCut === true;
  }

  /** The oldest first. */
  get entries(): readonly TimelineEntry[] {
    return this.#entries;
  }

  /** Whether grants or writes from the time of the affected hold's work may be missing. */
  get isCut(): boolean {
    return this.#hasSkipped || this.#wasSavedCut;
  }

  /**
   * Copies the entries that led to a finding, and begins to keep those after it. Entries from an earlier call stay, as
   * when a loss turns out to be an overlap.
   */
  collect(finding: ShownFinding, { entries: recent, forgotten }: Timeline, leaseOf: LeaseOf): void {
    const { kind, holder, other, source, hold } = finding;
    const { before, after } = SEVERITIES[kindRow(kind).severity];
    this.#owner = kind === 'expired' ? undefined : holder.owner;
    this.#wanted = after;
    const isSinceGrant = ({ serverUs, atMs }: TimelineEntry) =>
      this.#owner !== undefined && (serverUs ?? atMs * US_PER_MS) >= (holder.grantUs ?? Infinity);
    const known = [...new Set([...this.#entries, ...recent])];
    const next = known.filter((entry) => isGrant(entry) && isSinceGrant(entry) && !this.#isOwn(entry));
    const named = new Set(
      [...finding.others, ...next.slice(0, MAX_OTHERS)].flatMap(({ owner }) => owner ?? []),
    );
    const near = new Set([...this.#entries, ...recent.slice(-before)]);
    const isParty = (entry: TimelineEntry) => this.#isOwn(entry) || named.has(entry.owner ?? '');
    const wanted = known.filter((entry) => near.has(entry) || isParty(entry));
    // Leave room for later entries.
    const kept = trimmed(wanted, MAX_EVIDENCE - 2 * after, isParty);
    const toleranceUs = source === 'client' ? 0 : WATCH_DELAY_US;
    const grants = [holder, ...(other ? [other] : [])].flatMap((party) => {
      const { owner = '', grantUs } = party;
      const isItsGrant = (entry: TimelineEntry) =>
        entry.kind === 'acquire' &&
        entry.owner === owner &&
        Math.abs((entry.serverUs ?? Number.NaN) - (grantUs ?? Number.NaN)) <= toleranceUs;
      if (kept.some(isItsGrant)) return [];
      return recent.find(isItsGrant) ?? entryOfGrant(party, source, hold?.leaseMs ?? leaseOf(owner)) ?? [];
    });
    const isFirst = this.#entries.length === 0;
    this.#entries = [...grants, ...kept];
    this.#open.clear();
    for (const entry of this.#entries) this.#follow(entry);

    const end = known.findIndex((entry) => this.#endsWork(entry));
    this.#isWorking = end < 0 && this.#owner !== undefined;
    this.#hasNextGrant = next.length > 0;
    const during = known.slice(0, end < 0 ? undefined : end).filter(isSinceGrant);
    const hasForgotten = forgotten > 0 && recent[0] !== undefined && isSinceGrant(recent[0]);
    this.#hasSkipped =
      (hasForgotten && (isFirst || this.#hasSkipped)) ||
      during.some((entry) => showsDamage(entry) && !this.#entries.includes(entry));
  }

  /** Appends a new timeline entry if there is room, and if more entries are wanted or it belongs to a hold that is here. */
  note(entry: TimelineEntry): void {
    const { kind, owner, outcome } = entry;
    const isOpen = this.#open.has(owner);
    const isNextGrant = this.#isWorking && !this.#hasNextGrant && isGrant(entry) && !this.#isOwn(entry);
    this.#hasNextGrant ||= isNextGrant;
    // The next holder may renew for days, so only its last renewal is added, together with its end.
    const isWanted =
      this.#wanted > 0 ||
      isNextGrant ||
      this.#isOwn(entry) ||
      (isOpen && kind !== 'renew' && kind !== 'check');
    const isReserved = !REPEATED.includes(kind) && (isOpen || isNextGrant || this.#isOwn(entry));
    const renewal = isEnd(entry) ? this.#open.get(owner) : undefined;
    const added = renewal ? [renewal, entry] : [entry];
    if (isWanted && this.#entries.length + added.length <= MAX_EVIDENCE - (isReserved ? 0 : RESERVED)) {
      this.#entries.push(...added);
      this.#follow(entry);
      if (this.#wanted > 0) this.#wanted -= 1;
    } else {
      if (isOpen && outcome === 'renewed') this.#open.set(owner, entry);
      this.#hasSkipped ||= this.#isWorking && showsDamage(entry);
    }
    if (this.#endsWork(entry)) this.#isWorking = false;
  }

  #follow(entry: TimelineEntry): void {
    if (isGrant(entry) && entry.owner !== undefined) this.#open.set(entry.owner, undefined);
    else if (isEnd(entry)) this.#open.delete(entry.owner);
  }

  /** Change notifications take a deleted key for a release, so they do not show the end of the work. */
  #endsWork(entry: TimelineEntry): boolean {
    return entry.kind === 'release' && entry.source !== 'watch' && this.#isOwn(entry);
  }

  #isOwn({ owner }: TimelineEntry): boolean {
    return owner !== undefined && owner === this.#owner;
  }
}

function showsDamage(entry: TimelineEntry): boolean {
  return isGrant(entry) || entry.kind === 'commit' || entry.kind === 'fence';
}

function isEnd({ kind }: TimelineEntry): boolean {
  return kind === 'release' || kind === 'expired';
}

/**
 * Drops entries until `limit` are left, the oldest first within each step: the parties' renewals and checks, then the
 * entries of other holders, then the parties' commits and fenced writes. A party keeps its last entry of each kind.
 */
function trimmed(
  entries: readonly TimelineEntry[],
  limit: number,
  isParty: (entry: TimelineEntry) => boolean,
): TimelineEntry[] {
  if (entries.length <= limit) return [...entries];
  const last = new Set(
    new Map(entries.map((entry) => [`${entry.owner} ${entry.kind} ${entry.outcome}`, entry])).values(),
  );
  const stepOf = (entry: TimelineEntry) => {
    if (!isParty(entry)) return 1;
    if (last.has(entry) || isGrant(entry)) return 3;
    return entry.kind === 'commit' || entry.kind === 'fence' ? 2 : 0;
  };
  const dropped = new Set(entries.toSorted((a, b) => stepOf(a) - stepOf(b)).slice(0, entries.length - limit));
  return entries.filter((entry) => !dropped.has(entry));
}
