import type { LockEvent } from '../../../contract/wire/event.js';
import type { Finding, OverlapOther } from '../finding.js';
import type { BatchFacts } from '../ports.js';

/** A finding with an entry of its own. An {@link OverlapOther} changes the entry of its overlap. */
export type NotedFinding = Exclude<Finding, OverlapOther>;

/** One thing that happened to a lock, in the words of the event contract. */
export interface TimelineEntry {
  readonly kind: LockEvent['kind'] | NotedFinding['kind'];
  readonly outcome: string | undefined;
  /** Probable cause of a finding. */
  readonly cause: string | undefined;
  readonly reason: string | undefined;
  /** Redis's clock when it answered, of `serverId`; the only time to order by, within one server. */
  readonly serverUs: number | undefined;
  readonly serverId: string | undefined;
  /** Wall time by the client's clock, or by this exporter's for its own findings. */
  readonly atMs: number;
  readonly owner: string | undefined;
  readonly fence: number | undefined;
  readonly latestFence: number | undefined;
  readonly latestGrantUs: number | undefined;
  /** Redis's clock when the work settled, or when an overlap ended. */
  readonly settledUs: number | undefined;
  readonly leaseMs: number | undefined;
  /** Wait time of an acquire, time since the grant for later events, or length of an overlap. */
  readonly spanMs: number | undefined;
  readonly attempts: number | undefined;
  readonly loopDelayMs: number | undefined;
  readonly producer: string | undefined;
  readonly app: string | undefined;
  readonly instance: string | undefined;
}

/** The event fields that an entry shows. Fields that share an entry field never occur in the same event. */
export interface ReportedEvent {
  readonly kind: LockEvent['kind'];
  readonly atMs: number;
  readonly serverUs?: number | undefined;
  readonly serverId?: string | undefined;
  readonly outcome?: string;
  readonly by?: string;
  readonly reason?: string | undefined;
  readonly owner?: string | undefined;
  readonly fence?: number | undefined;
  readonly latestFence?: number | undefined;
  readonly latestGrantUs?: number | undefined;
  readonly settledUs?: number | undefined;
  readonly leaseMs?: number;
  readonly waitMs?: number;
  readonly holdMs?: number;
  readonly sinceGrantMs?: number;
  readonly attempts?: number;
  readonly loopDelayMs?: number;
}

export function entryOfEvent(event: ReportedEvent, batch: BatchFacts): TimelineEntry {
  return {
    kind: event.kind,
    outcome: event.outcome ?? event.by,
    cause: undefined,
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
    producer: batch.producer,
    app: batch.app,
    instance: batch.instance,
  };
}

/** The entry of a finding, at this exporter's wall time. */
export function entryOfFinding(finding: NotedFinding, wallMs: number): TimelineEntry {
  const holder = 'holder' in finding ? finding.holder : undefined;
  const other = 'other' in finding ? finding.other : undefined;
  return {
    kind: finding.kind,
    outcome: undefined,
    cause: 'cause' in finding ? finding.cause : undefined,
    reason: reasonOf(finding),
    serverUs: startOf(finding),
    serverId: 'serverId' in finding ? finding.serverId : holder?.serverId,
    atMs: wallMs,
    owner: holder?.owner ?? ('owner' in finding ? finding.owner : undefined),
    fence: holder?.fence,
    latestFence: other?.fence,
    latestGrantUs: other?.grantUs,
    settledUs: 'untilUs' in finding ? finding.untilUs : undefined,
    leaseMs: undefined,
    spanMs:
      finding.kind === 'overlap_end' || finding.kind === 'split_brain_end' ? finding.lengthMs : undefined,
    attempts: undefined,
    loopDelayMs: undefined,
    producer: holder?.producer,
    app: holder?.app,
    instance: holder?.instance,
  };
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
    case 'fence_regression':
      return finding.holder.grantUs;
    case 'overlap_end':
    case 'split_brain_end':
    case 'zombie_renewal':
    case 'abandoned':
      return undefined;
    default:
      return finding satisfies never;
  }
}
