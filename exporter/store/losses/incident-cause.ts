// A lock client knows what happened to itself, and the exporter what happened to Redis. An incident of Redis replaces
// the client's cause only if it explains what the client measured. Times are monotonic.

import { isUnanswered } from '../../../contract/loss-advice.js';
import { hasReachedMaxHold, type LossFacts, lastLeaseFromMs } from '../../../contract/loss-cause.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import type { Stall, TimeSpan } from '../../model/events.js';
import type { Incidents } from './incidents.js';

/** Error of an incident's time, because INFO is read about every second, and gives the uptime in whole seconds. */
const ERROR_MS = 1500;
/** After a stall, Redis may answer the work this long before the exporter notices its own reply. */
const NOTICE_MS = 500;
/** A client may move to the new master this long before the exporter leaves the old one. */
const SWITCH_MS = 5000;
/** Errors with which Redis refuses renewals during a failover or while it starts. */
const INCIDENT_ERRORS = ['readonly', 'loading', 'cluster_down', 'master_down', 'moved'];

export interface SeenInRedis {
  readonly incidents: Pick<Incidents, 'has'>;
  readonly stall: Stall | undefined;
  readonly failover: TimeSpan | undefined;
  readonly isCluster?: boolean;
  readonly isSidecar?: boolean;
}

interface DatedLoss extends Pick<ShownFinding, 'cause' | 'work'> {
  readonly loss: LossFacts;
  readonly lostMs: number;
  /** Time by which `lostMs` seems late, because the loss's note was on its way. Default 0. */
  readonly transitMs?: number;
}

export type IncidentCause = Partial<
  Pick<ShownFinding, 'cause' | 'failover' | 'stallMs' | 'stalledNode' | 'hasRestarted'>
>;

/** Returns the fields to change in the loss's finding. */
export function incidentCause(dated: DatedLoss, seen: SeenInRedis): IncidentCause {
  const { cause, loss, work, transitMs = 0 } = dated;
  // Only slow work needs so exact a time. A new master whose clock is ahead also looks like a long transit, and must
  // not move a loss out of its failover.
  const lostMs = dated.lostMs - (cause === 'slow_work' ? transitMs : 0);
  const grantMs = lostMs - loss.sinceGrantMs;
  const fromMs = grantMs + lastLeaseFromMs(loss);
  const lease = { fromMs, untilMs: Math.min(lostMs, fromMs + loss.leaseMs) };
  const { renewalError = 'connection' } = loss;
  if (cause === 'deleted' || cause === 'server_changed') return explainRemoval(lease, seen);
  if (loss.isConnectionClosed) return {};
  if (cause === 'renewal_failed' && (isUnanswered(renewalError) || INCIDENT_ERRORS.includes(renewalError)))
    return withDetails(explainRenewals(lease, seen), lease, seen);
  if (cause !== 'slow_work' || hasReachedMaxHold(loss) || !seen.stall) return {};
  return withDetails(explainSlowWork(lease, seen.stall, work && grantMs + work.endMs), lease, seen);
}

/** Adds a stall's node, and whether Redis restarted in it. The new process may have started only after the lease. */
function withDetails(found: IncidentCause, lease: TimeSpan, seen: SeenInRedis): IncidentCause {
  if (found.cause !== 'stall') return found;
  const stall = found.stallMs ? seen.stall : undefined;
  const untilMs = Math.max(lease.untilMs, stall?.untilMs ?? 0) + ERROR_MS;
  return {
    ...found,
    ...(seen.isCluster && stall?.node && { stalledNode: stall.node }),
    ...(seen.incidents.has('restart', { fromMs: lease.fromMs, untilMs }) && { hasRestarted: true }),
  };
}

function explainRemoval(lease: TimeSpan, seen: SeenInRedis): IncidentCause {
  const untilMs = lease.untilMs + ERROR_MS;
  if (hasFailover(lease, seen)) return { cause: 'failover', failover: 'missing' };
  if (seen.incidents.has('restart', { fromMs: lease.fromMs - ERROR_MS, untilMs }))
    return { cause: 'restart' };
  return seen.incidents.has('flush', { fromMs: lease.fromMs, untilMs }) ? { cause: 'flush' } : {};
}

function explainRenewals(lease: TimeSpan, seen: SeenInRedis): IncidentCause {
  const { stall, incidents, isSidecar } = seen;
  if (hasFailover(lease, seen)) return { cause: 'failover', failover: 'expired' };
  // A sidecar that cannot reach Redis may be cut off with its pod, so only a restart shows it that Redis was down.
  if (!stall || stall.untilMs < lease.fromMs)
    return incidents.has(isSidecar ? 'restart' : 'outage', lease) ? { cause: 'stall' } : {};
  // A watchdog outlasts a shorter stall.
  const silentMs = Math.min(stall.untilMs, lease.untilMs) - Math.max(stall.fromMs, lease.fromMs);
  return silentMs >= lengthOf(lease) / 2 ? { cause: 'stall', stallMs: lengthOf(stall) } : {};
}

/** Work is taken to have waited for Redis if its lease ended in a stall, and the work ended right after that stall. */
function explainSlowWork(lease: TimeSpan, stall: TimeSpan, endMs: number | undefined): IncidentCause {
  if (stall.fromMs > lease.untilMs || stall.untilMs < lease.untilMs) return {};
  if (endMs === undefined) return { stallMs: lengthOf(stall) };
  // Restore the cause, because the stall may have seemed to end with the work while it was still going on.
  if (endMs < stall.untilMs - NOTICE_MS) return { cause: 'slow_work', stallMs: lengthOf(stall) };
  const lateMs = endMs - stall.untilMs;
  // This work would have outlasted its lease without the stall too.
  if (lateMs > lease.untilMs - stall.fromMs) return { stallMs: undefined };
  return { stallMs: lengthOf(stall), ...(lateMs <= ERROR_MS && { cause: 'stall' }) };
}

function hasFailover({ fromMs, untilMs }: TimeSpan, { failover }: SeenInRedis): boolean {
  return failover !== undefined && fromMs <= failover.untilMs && untilMs >= failover.fromMs - SWITCH_MS;
}

function lengthOf({ fromMs, untilMs }: TimeSpan): number {
  return Math.round(untilMs - fromMs);
}
