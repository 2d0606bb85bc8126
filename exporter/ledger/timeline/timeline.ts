import type { LockEvent } from '../../../contract/wire/event.js';
import type { Finding, OverlapEnd, OverlapOther, SplitBrain } from '../finding.js';
import { LinkedList } from '../linked-list.js';
import type { BatchFacts } from '../ports.js';
import { LockLog } from './lock-log.js';
import { entryOfEvent, entryOfFinding, type TimelineEntry } from './timeline-entry.js';

/** The remembered history of one lock. */
export interface Timeline {
  /** In the order of their arrival, the oldest first; none when nothing is known. */
  readonly entries: readonly TimelineEntry[];
  /** A gap: `entries` entries were removed after the first `after` ones. */
  readonly omitted: { readonly after: number; readonly entries: number } | null;
  /** Entries removed from before the first. */
  readonly forgotten: number;
}

/** Bounds of the timelines. */
export interface TimelineLimits {
  /** Entries of one lock, at least 4. The oldest is removed first, except around the last finding. */
  readonly perLock: number;
  /**
   * Entries of all locks. The least recently used log is evicted first, as a whole. Half of the entries are reserved
   * for locks with findings, which may also use the free rest; there the oldest finding is evicted first.
   */
  readonly total: number;
}

/** About 300 bytes for each entry. */
export const DEFAULT_TIMELINE_LIMITS: TimelineLimits = { perLock: 128, total: 20_000 };

const NOTHING: Timeline = Object.freeze({ entries: [], omitted: null, forgotten: 0 });

/** Findings that somebody is paged for. The history of their locks is kept until there is time to read it. */
const KEPT: ReadonlySet<TimelineEntry['kind']> = new Set([
  'overlap',
  'split_brain',
  'lost',
  'ghost_holder',
  'fence_regression',
]);

/** Logs in the order of their eviction, and the number of their entries. */
class LogGroup {
  readonly #logs = new LinkedList<LockLog>();
  entries = 0;

  get oldest(): LockLog | undefined {
    return this.#logs.first;
  }

  add(log: LockLog): void {
    this.#logs.add(log);
    this.entries += log.size;
  }

  remove(log: LockLog): void {
    this.#logs.remove(log);
    this.entries -= log.size;
  }

  /** The log is evicted last now. */
  moveToEnd(log: LockLog): void {
    this.#logs.add(log);
  }
}

/** The recent history of each lock, bounded per lock and in total. Pure. */
export class Timelines {
  readonly #limits: TimelineLimits;
  readonly #logs = new Map<string, LockLog>();
  /** Cache of the last lookup, because consecutive events are often about the same lock. */
  #last: LockLog | undefined = undefined;
  readonly #ordinary = new LogGroup();
  readonly #withFindings = new LogGroup();
  #evicted = 0;

  constructor(limits: TimelineLimits = DEFAULT_TIMELINE_LIMITS) {
    this.#limits = limits;
  }

  /** Entries evicted since the start because of the total limit. Those beyond a lock's own limit are not counted. */
  get evicted(): number {
    return this.#evicted;
  }

  get size(): number {
    return this.#ordinary.entries + this.#withFindings.entries;
  }

  note(event: LockEvent, batch: BatchFacts): void {
    this.#add(event.lock, entryOfEvent(event, batch));
  }

  /**
   * Adds a finding at this exporter's wall time. Updates of an overlap change its existing entry; only its end gets a
   * new one.
   */
  noteFinding(finding: Finding, wallMs: number): void {
    if (finding.kind === 'overlap_other' || finding.kind === 'overlap_end') this.#moveOverlap(finding);
    if (finding.kind === 'overlap_other') return;
    const entry = entryOfFinding(finding, wallMs);
    // A proven split brain replaces its earlier, likely entry.
    const isNoted =
      finding.kind === 'split_brain' &&
      this.#logs.get(finding.lock)?.replace(
        (one) => isKnownAsLikely(finding, one),
        () => entry,
      );
    if (!isNoted) this.#add(finding.lock, entry);
  }

  read(lock: string): Timeline {
    const log = this.#logs.get(lock);
    if (!log) return NOTHING;
    const omitted = log.omitted === 0 ? null : { after: log.kept, entries: log.omitted };
    return { entries: log.entries, omitted, forgotten: log.forgotten };
  }

  #add(lock: string, entry: TimelineEntry): void {
    const isFinding = KEPT.has(entry.kind);
    const log = this.#logOf(lock);
    const group = this.#groupFor(log, isFinding);
    const { size } = log;
    log.add(entry);
    if (isFinding) log.keep(entry.owner);
    group.entries += log.size - size;
    this.#evict();
  }

  #logOf(lock: string): LockLog {
    if (this.#last?.lock !== lock) this.#last = this.#logs.get(lock) ?? this.#create(lock);
    return this.#last;
  }

  #create(lock: string): LockLog {
    const log = new LockLog(lock, this.#limits.perLock);
    this.#logs.set(lock, log);
    this.#ordinary.add(log);
    return log;
  }

  /** Moves a log to the end of its group. A log with findings moves only for a new finding. */
  #groupFor(log: LockLog, isFinding: boolean): LogGroup {
    if (log.hasFinding) {
      if (isFinding) this.#withFindings.moveToEnd(log);
      return this.#withFindings;
    }
    if (!isFinding) {
      this.#ordinary.moveToEnd(log);
      return this.#ordinary;
    }
    this.#ordinary.remove(log);
    this.#withFindings.add(log);
    return this.#withFindings;
  }

  #moveOverlap({ lock, owner, fromUs, untilUs, other }: OverlapOther | OverlapEnd): void {
    if (fromUs === undefined) return;
    this.#logs.get(lock)?.replace(
      (entry) => entry.kind === 'overlap' && entry.owner === owner,
      (entry) => ({
        ...entry,
        serverUs: fromUs,
        settledUs: untilUs ?? entry.settledUs,
        latestFence: other?.fence,
        latestGrantUs: other?.grantUs,
      }),
    );
  }

  #evict(): void {
    const { total } = this.#limits;
    if (this.size <= total) return;
    this.#shorten(this.#withFindings, Math.max(Math.floor(total / 2), total - this.#ordinary.entries));
    this.#shorten(this.#ordinary, total - this.#withFindings.entries);
  }

  #shorten(group: LogGroup, limit: number): void {
    while (group.entries > limit && group.oldest) {
      const log = group.oldest;
      group.remove(log);
      this.#logs.delete(log.lock);
      if (log === this.#last) this.#last = undefined;
      this.#evicted += log.size;
    }
  }
}

/** Whether the entry is the same split brain, noted before as likely. The two holders may have been in either order. */
function isKnownAsLikely(
  { holder, other }: SplitBrain,
  { kind, reason, owner, latestGrantUs }: TimelineEntry,
): boolean {
  if (kind !== 'split_brain' || reason !== 'likely') return false;
  const another = owner === holder.owner ? other : owner === other.owner ? holder : undefined;
  return another !== undefined && latestGrantUs === another.grantUs;
}
