import { kindRow, SEVERITIES } from './kinds.js';
import type { ShownFinding } from './shown-finding.js';
import { entryOfGrant, type Timeline, type TimelineEntry } from './timeline.js';

/** Maximum timeline entries that one finding keeps. */
export const MAX_EVIDENCE = 160;

/**
 * Tolerance for matching two timestamps of one acquisition. A read after a change notification sees it up to this much
 * later than MONITOR does.
 */
const WATCH_DELAY_US = 500_000;

/** Looks up the lease, in ms, that a lock client reported for this owner. */
export type LeaseOf = (owner: string) => number | undefined;

/**
 * The copy of a lock's timeline that is kept with a finding (a detected incident, such as a lost lock). It has the
 * entries just before and after the incident, and all that clients report about the affected hold. A copy is needed
 * because a busy lock overwrites its timeline within a second.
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

  /**
   * @param entries the saved entries of a finding that is restored after a restart. No new entries are added to them
   */
  constructor(entries: readonly TimelineEntry[] = []) {
    this.#entries = [...entries];
  }

  /** The oldest first. */
  get entries(): readonly TimelineEntry[] {
    return this.#entries;
  }

  /**
   * Copies the entries that led to a finding, and begins to keep those after it. Entries from an earlier call stay, as
   * when a loss turns out to be an overlap.
   */
  collect(finding: ShownFinding, { entries: recent }: Timeline, leaseOf: LeaseOf): void {
    const { kind, holder, other, source, hold } = finding;
    const { before, after } = SEVERITIES[kindRow(kind).severity];
    this.#owner = kind === 'expired' ? undefined : holder.owner;
    this.#wanted = after;
    const isWanted = (entry: TimelineEntry, at: number) => at >= recent.length - before || this.#isOwn(entry);
    const all = [...new Set([...this.#entries, ...recent.filter(isWanted)])];
    // Trim the copy to leave room for later entries. Entries about the affected hold are dropped last.
    let excess = all.length - (MAX_EVIDENCE - 2 * after);
    const kept = all
      .filter((entry) => this.#isOwn(entry) || excess-- <= 0)
      .slice(-(MAX_EVIDENCE - 2 * after));
    const toleranceUs = source === 'client' ? 0 : WATCH_DELAY_US;
    const grants = [holder, ...(other ? [other] : [])].flatMap((party) => {
      const { owner = '', grantUs } = party;
      const isGrant = (entry: TimelineEntry) =>
        entry.kind === 'acquire' &&
        entry.owner === owner &&
        Math.abs((entry.serverUs ?? Number.NaN) - (grantUs ?? Number.NaN)) <= toleranceUs;
      if (kept.some(isGrant)) return [];
      return recent.find(isGrant) ?? entryOfGrant(party, source, hold?.leaseMs ?? leaseOf(owner)) ?? [];
    });
    this.#entries = [...grants, ...kept];
  }

  /** Appends a new timeline entry if there is room, and if more entries are wanted or it is about the affected hold. */
  note(entry: TimelineEntry): void {
    if (this.#entries.length >= MAX_EVIDENCE || (this.#wanted === 0 && !this.#isOwn(entry))) return;
    this.#entries.push(entry);
    if (this.#wanted > 0) this.#wanted -= 1;
  }

  #isOwn({ owner }: TimelineEntry): boolean {
    return owner !== undefined && owner === this.#owner;
  }
}
