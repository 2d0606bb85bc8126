// A timeline is the recent history of one lock. It has the lock's events, such as acquisitions and releases, and its
// findings, which are detected incidents such as two holders at once.

import type { LockEvent } from '../../contract/wire/event.js';
import type { EventSource, ObservedEvent, OwnerInfo } from '../model/events.js';
import { type Linked, LinkedList } from '../model/linked-list.js';
import { namedHolder } from '../model/named-holder.js';
import type { Finding, OverlapOther, Party, SplitBrain } from './finding.js';

/**
 * One thing that happened to a lock. Fields are named as in the lock client's events. Whatever was not measured is left
 * out.
 */
export interface TimelineEntry {
  /** A kind of event or finding, `overlap_end` or `split_brain_end`. */
  readonly kind: LockEvent['kind'] | NotedFinding['kind'] | 'expired';
  /** How the exporter learned of the event. Left out for a finding, and for an operator's `release` command. */
  readonly source?: EventSource | 'report' | undefined;
  /** The event's outcome, or for a `lost` event its field `by` (how the loss was detected). */
  readonly outcome?: string | undefined;
  /** Probable cause of a finding. */
  readonly cause?: string | undefined;
  /**
   * The event's reason. For a finding, `reason` is `by_connection` (the late command had no token), `approximate`,
   * `proven`, `likely`, `taken_over` or `perhaps_released`.
   */
  readonly reason?: string | undefined;
  /**
   * Time of Redis's reply, by the clock of the server `serverId`. Order entries only by this time, and only within one
   * server.
   */
  readonly serverUs?: number | undefined;
  readonly serverId?: string | undefined;
  /** Wall time by the client's clock, or by this exporter's for its own findings. */
  readonly atMs: number;
  readonly owner?: string | undefined;
  readonly fence?: number | undefined;
  readonly latestFence?: number | undefined;
  readonly latestGrantUs?: number | undefined;
  /** Redis's clock when the holder's work ended, or when an overlap of two holders ended. */
  readonly settledUs?: number | undefined;
  readonly leaseMs?: number | undefined;
  /** The wait of an acquire, the length of an overlap or a split brain, or else the time since the grant. */
  readonly spanMs?: number | undefined;
  readonly attempts?: number | undefined;
  readonly loopDelayMs?: number | undefined;
  /** For a loss, the time since the last grant or renewal. */
  readonly leaseAgeMs?: number | undefined;
  readonly producer?: string | undefined;
  /** The application. Without `instance`, it is the lock's library, unless a lock client reported the entry. */
  readonly app?: string | undefined;
  readonly instance?: string | undefined;
  readonly traceId?: string | undefined;
  /** Address of the holder's connection to Redis, from MONITOR. */
  readonly address?: string | undefined;
  /** Details of the holder, such as its host and process. Shown only with `--reveal-keys`. */
  readonly ownerInfo?: OwnerInfo | undefined;
}

/** Whether somebody was granted the lock. */
export function isGrant({ kind, outcome }: TimelineEntry): boolean {
  return kind === 'acquire' && outcome === 'acquired';
}

/** The remembered history of one lock. */
export interface Timeline {
  /** In the order of their arrival, the oldest first; none when nothing is known. */
  readonly entries: readonly TimelineEntry[];
  /** Number of older entries that were dropped because of the limit for one lock. */
  readonly forgotten: number;
  /** The lock's key, with one character for each byte. Known only for locks that were seen in Redis. */
  readonly key: string | undefined;
}

/** Bounds of the timelines. */
interface TimelineLimits {
  /** Entries of one lock. The oldest is removed first. */
  readonly perLock: number;
  /** Entries of all locks. The least recently used lock is evicted first, as a whole. */
  readonly total: number;
}

/** The default limits. Each entry takes about 300 bytes of memory. */
export const DEFAULT_TIMELINE_LIMITS: TimelineLimits = { perLock: 128, total: 20_000 };

const NOTHING: Timeline = Object.freeze({ entries: [], forgotten: 0, key: undefined });

class LockLog implements Timeline, Linked<LockLog> {
  readonly lock: string;
  readonly entries: TimelineEntry[] = [];
  forgotten = 0;
  key: string | undefined = undefined;
  list: LinkedList<LockLog> | undefined = undefined;
  previous: LockLog | undefined = undefined;
  next: LockLog | undefined = undefined;

  constructor(lock: string) {
    this.lock = lock;
  }
}

/**
 * The recent history of each lock, bounded per lock and in total. Findings keep their own copies of entries. It does no
 * I/O and reads no clock.
 */
export class Timelines {
  #limits: TimelineLimits;
  readonly #logs = new Map<string, LockLog>();
  /** The timelines in the order in which they would be evicted, the least recently used first. */
  readonly #byUse = new LinkedList<LockLog>();
  /** Cache of the last lookup, because consecutive events are often about the same lock. */
  #last: LockLog | undefined = undefined;
  #size = 0;
  #evicted = 0;

  constructor(limits: TimelineLimits = DEFAULT_TIMELINE_LIMITS) {
    this.#limits = limits;
  }

  /** Entries evicted since the start because of the total limit. Those beyond a lock's own limit are not counted. */
  get evicted(): number {
    return this.#evicted;
  }

  get size(): number {
    return this.#size;
  }

  add(lock: string, entry: TimelineEntry, key?: string): void {
    const log = this.#logOf(lock);
    this.#byUse.add(log);
    log.key ??= key;
    log.entries.push(entry);
    if (log.entries.length > this.#limits.perLock) {
      log.entries.shift();
      log.forgotten += 1;
    } else this.#size += 1;
    this.#shrink();
  }

  limitTo(total: number): void {
    this.#limits = { ...this.#limits, total };
    this.#shrink();
  }

  /** Returns a lock's timeline. It is not a copy, so it changes when the next entry is added. */
  read(lock: string): Timeline {
    return this.#logs.get(lock) ?? NOTHING;
  }

  /** The keys of the remembered locks, where they are known. */
  keys(): string[] {
    return [...this.#logs.values()].flatMap(({ key }) => key ?? []);
  }

  #logOf(lock: string): LockLog {
    if (this.#last?.lock === lock) return this.#last;
    this.#last = this.#logs.get(lock);
    if (this.#last === undefined) {
      this.#last = new LockLog(lock);
      this.#logs.set(lock, this.#last);
    }
    return this.#last;
  }

  #shrink(): void {
    while (this.#size > this.#limits.total && this.#byUse.first) this.#evict(this.#byUse.first);
  }

  #evict(log: LockLog): void {
    this.#byUse.remove(log);
    this.#logs.delete(log.lock);
    if (log === this.#last) this.#last = undefined;
    this.#size -= log.entries.length;
    this.#evicted += log.entries.length;
  }
}

/** A finding with an entry of its own. An {@link OverlapOther} changes the entry of its overlap. */
type NotedFinding = Exclude<Finding, OverlapOther>;

/**
 * The fields of a client's event that are copied to an entry. Several map to one entry field, as `waitMs` and `holdMs`
 * do to `spanMs`, but no event has two of those.
 */
interface ReportedEvent extends TimelineEntry {
  readonly by?: string;
  readonly waitMs?: number;
  readonly holdMs?: number;
  readonly sinceGrantMs?: number;
}

export function entryOfEvent(
  event: ReportedEvent,
  batch: Pick<Party, 'serverId' | 'producer' | 'app' | 'instance'>,
): TimelineEntry {
  return {
    kind: event.kind,
    source: 'client',
    outcome: event.outcome ?? event.by,
    reason: event.reason,
    serverUs: event.serverUs,
    serverId: event.serverId ?? batch.serverId,
    atMs: event.atMs,
    owner: event.owner,
    fence: event.fence,
    latestFence: event.latestFence,
    latestGrantUs: event.latestGrantUs,
    settledUs: event.settledUs,
    leaseMs: event.leaseMs,
    spanMs: event.waitMs ?? event.holdMs ?? event.sinceGrantMs,
    attempts: event.attempts,
    loopDelayMs: event.loopDelayMs,
    ...(event.leaseAgeMs !== undefined && { leaseAgeMs: event.leaseAgeMs }),
    producer: batch.producer,
    app: batch.app,
    instance: batch.instance,
    traceId: event.traceId,
  };
}

/** The entry of a change that was seen in Redis, at this exporter's wall time. */
export function entryOfObserved(
  event: Exclude<ObservedEvent, { kind: 'unwatched' | 'dropped' }>,
  wallMs: number,
): TimelineEntry {
  const { kind, source, serverUs, serverId, owner, ownerInfo, address, leaseMs, library: app } = event;
  const outcome = 'outcome' in event ? event.outcome : undefined;
  const spanMs = 'holdMs' in event ? event.holdMs : undefined;
  return {
    kind,
    source,
    outcome,
    serverUs,
    serverId,
    atMs: wallMs,
    owner,
    leaseMs,
    spanMs,
    app,
    address,
    ...namedHolder(ownerInfo),
  };
}

/**
 * Reconstructs the `acquire` entry of a holder in a finding, for when the timeline has evicted the original. Undefined
 * if the time of the acquisition is not known.
 */
export function entryOfGrant(
  { grantUs, ...party }: Party,
  source: TimelineEntry['source'],
  leaseMs: number | undefined,
): TimelineEntry | undefined {
  if (grantUs === undefined || party.owner === undefined) return undefined;
  return {
    kind: 'acquire',
    source,
    outcome: 'acquired',
    serverUs: grantUs,
    atMs: grantUs / 1000,
    leaseMs,
    ...party,
  };
}

/** The entry of a finding, at this exporter's wall time. */
export function entryOfFinding(finding: NotedFinding, wallMs: number, cause?: string): TimelineEntry {
  const holder = 'holder' in finding ? finding.holder : undefined;
  const other = 'other' in finding ? finding.other : undefined;
  return {
    kind: finding.kind,
    cause,
    reason: reasonOf(finding),
    serverUs: startOf(finding),
    serverId: 'serverId' in finding ? finding.serverId : holder?.serverId,
    atMs: wallMs,
    owner: holder?.owner ?? ('owner' in finding ? finding.owner : undefined),
    fence: holder?.fence,
    latestFence: other?.fence,
    latestGrantUs: other?.grantUs,
    settledUs: 'untilUs' in finding ? finding.untilUs : undefined,
    spanMs:
      finding.kind === 'overlap_end' || finding.kind === 'split_brain_end' ? finding.lengthMs : undefined,
    producer: holder?.producer,
    app: holder?.app,
    instance: holder?.instance,
  };
}

/**
 * If a finding is an update of an earlier overlap or split brain, applies it to that earlier finding's entry. The entry
 * is changed in place, because the timeline and the findings' copies share the object.
 * @returns whether the earlier entry was found
 */
export function amendEntries(entries: readonly TimelineEntry[], finding: Finding, wallMs: number): boolean {
  if (finding.kind === 'split_brain') {
    const likely = entries.find((entry) => isKnownAsLikely(finding, entry));
    if (likely) Object.assign(likely, entryOfFinding(finding, wallMs));
    return likely !== undefined;
  }
  if (finding.kind !== 'overlap_other' && finding.kind !== 'overlap_end') return false;
  const { owner, fromUs, untilUs, other } = finding;
  const overlap = entries.find((entry) => entry.kind === 'overlap' && entry.owner === owner);
  if (overlap && fromUs !== undefined) {
    const settledUs = untilUs ?? overlap.settledUs;
    Object.assign(overlap, {
      serverUs: fromUs,
      settledUs,
      latestFence: other?.fence,
      latestGrantUs: other?.grantUs,
    });
  }
  return overlap !== undefined;
}

function reasonOf(finding: NotedFinding): string | undefined {
  if (finding.kind === 'overlap_end' && finding.approximate) return 'approximate';
  if (finding.kind === 'split_brain_end') return 'approximate';
  if (finding.kind === 'split_brain') return finding.certain ? 'proven' : 'likely';
  if (finding.kind !== 'abandoned') return undefined;
  if (!finding.certain) return 'perhaps_released';
  return finding.takenOver ? 'taken_over' : undefined;
}

function startOf(finding: NotedFinding): number | undefined {
  switch (finding.kind) {
    case 'overlap':
    case 'split_brain':
      return finding.fromUs;
    case 'ghost_holder':
      return finding.seenUs;
    case 'overlap_end':
    case 'split_brain_end':
    case 'abandoned':
      return undefined;
    default:
      return finding.atUs;
  }
}

/**
 * Whether the entry records this same split brain, from when it was only likely. The two holders may be in either
 * order.
 */
function isKnownAsLikely(
  { holder, other }: SplitBrain,
  { kind, reason, owner, latestGrantUs }: TimelineEntry,
): boolean {
  if (kind !== 'split_brain' || reason !== 'likely') return false;
  const another = owner === holder.owner ? other : owner === other.owner ? holder : undefined;
  return another !== undefined && latestGrantUs === another.grantUs;
}
