// Decides whether an incident of Redis, such as a stall or a failover, caused a loss of our lock client. An incident
// replaces the cause only if it explains what the client measured. All times are monotonic.

import { isUnanswered } from '../../contract/loss-advice.js';
import { hasReachedMaxHold, type LossFacts, lastLeaseFromMs } from '../../contract/loss-cause.js';
import type { IncidentKind, Stall, TimeSpan } from '../model/events.js';
import type { SeenAround, ShownFinding } from './shown-finding.js';

/** The watch reads a key at the end of its lease. If that read gets no reply, it has timed out this much later. */
export const OVERDUE_READ_MS = 3000;
/** Error of an incident's time, because INFO is read about every second, and gives the uptime in whole seconds. */
const ERROR_MS = 1500;
/** After a stall, Redis may answer the work this long before the exporter notices its own reply. */
const NOTICE_MS = 500;
/** A client may move to the new master this long before the exporter leaves the old one. */
const SWITCH_MS = 5000;
/** Errors with which Redis refuses renewals during a failover. */
export const FAILOVER_ERRORS = ['readonly', 'cluster_down', 'master_down'];
/** Redis also refuses renewals while it starts or moves a slot. */
const INCIDENT_ERRORS = [...FAILOVER_ERRORS, 'loading', 'moved'];

type Explanation = Partial<
  Pick<ShownFinding, 'cause' | 'failover' | 'stallMs' | 'stalledNode' | 'hasRestarted'>
>;

/** How the loss appeared to the client: its key vanished within the lease, a renewal failed, or the work was too slow. */
type Symptom = 'key_gone' | 'not_renewed' | 'slow_work';

interface Facts extends Pick<SeenAround, 'stall' | 'cutOff' | 'failover' | 'incidents' | 'transitMs'> {
  /** The hold's last lease, until it ended or the loss was noticed. */
  readonly lease: TimeSpan;
  /** Minus infinity while the work is not known to have ended. */
  readonly workEndMs: number;
  /** The release of the lost hold got a reply. */
  readonly isReleaseAnswered: boolean;
  /** The time by which Redis granted the lock late, if that alone made the work seem too slow. */
  readonly fatalDelayMs: number;
  /** The Redis process that granted the lock has itself shown the key gone. */
  readonly isOneProcess: boolean;
}

/** The explanations of each symptom. The first row that gives one decides. */
const EXPLANATIONS: readonly (readonly [Symptom, (facts: Facts) => Explanation | false | undefined])[] = [
  ['key_gone', (facts) => hasFailover(facts) && { cause: 'failover', failover: 'missing' }],
  [
    'key_gone',
    (facts) =>
      began(facts, 'restart', { beforeMs: ERROR_MS, afterMs: facts.isOneProcess ? 0 : ERROR_MS }) && {
        cause: 'restart',
      },
  ],
  ['key_gone', (facts) => began(facts, 'flush', { afterMs: ERROR_MS }) && { cause: 'flush' }],
  ['not_renewed', (facts) => hasFailover(facts) && { cause: 'failover', failover: 'expired' }],
  ['not_renewed', (facts) => wasDown(facts) && stalled(facts)],
  ['not_renewed', (facts) => blame(facts, stallNoticedLate(facts))],
  ['not_renewed', (facts) => blame(facts, stallOfHalfTheLease(facts))],
  ['slow_work', (facts) => blame(facts, stallThatWorkAwaited(facts))],
  ['slow_work', (facts) => mention(stallThatMayHaveDelayedWork(facts))],
  ['slow_work', (facts) => mention(cutOffThatMayHaveDelayedWork(facts))],
  ['slow_work', ({ fatalDelayMs }) => fatalDelayMs > 0 && { stallMs: Math.round(fatalDelayMs) }],
];

export function ofIncident(
  finding: ShownFinding,
  loss: LossFacts,
  around: SeenAround,
  grantDelayMs: number,
): Explanation {
  const symptom = symptomOf(finding, loss);
  // Only slow work needs so exact a time. A new master whose clock is ahead also looks like a long transit, and must
  // not move a loss out of its failover.
  const lostMs = around.lostMs - (symptom === 'slow_work' ? around.transitMs : 0);
  const grantMs = lostMs - loss.sinceGrantMs;
  const fromMs = grantMs + lastLeaseFromMs(loss);
  const lease = { fromMs, untilMs: Math.min(lostMs, fromMs + loss.leaseMs) };
  const { work, cause } = finding;
  const facts = {
    ...around,
    lease,
    workEndMs: grantMs + (work?.endMs ?? -Infinity),
    isReleaseAnswered: work?.hadOtherHolder !== undefined,
    fatalDelayMs: work && work.endMs - grantDelayMs < loss.leaseMs ? grantDelayMs : 0,
    // A report without the optional measurements does not say which server replied.
    isOneProcess: cause === 'deleted' && loss.pauseMs !== undefined && !loss.isServerInDoubt,
  };
  return EXPLANATIONS.map(([of, explain]) => of === symptom && explain(facts)).find(Boolean) || {};
}

function symptomOf({ cause }: ShownFinding, loss: LossFacts): Symptom | undefined {
  const { renewalError = 'connection', isConnectionClosed } = loss;
  if (cause === 'deleted' || cause === 'server_changed') return 'key_gone';
  if (isConnectionClosed) return undefined;
  if (cause === 'renewal_failed' && (isUnanswered(renewalError) || INCIDENT_ERRORS.includes(renewalError)))
    return 'not_renewed';
  return cause === 'slow_work' && !hasReachedMaxHold(loss) ? 'slow_work' : undefined;
}

function hasFailover({ failover, lease }: Facts): boolean | undefined {
  return failover && lease.fromMs <= failover.untilMs && lease.untilMs >= failover.fromMs - SWITCH_MS;
}

/** Whether such an incident began during the lease, or within the margins around it. */
function began({ incidents, lease }: Facts, kind: IncidentKind, { beforeMs = 0, afterMs = 0 } = {}): boolean {
  return incidents.some(
    (one) => one.kind === kind && one.atMs >= lease.fromMs - beforeMs && one.atMs <= lease.untilMs + afterMs,
  );
}

/** The stall, unless it was over before the lease. */
function recentStall({ stall, lease }: Facts): Stall | undefined {
  return stall && stall.untilMs >= lease.fromMs ? stall : undefined;
}

/** Whether Redis became unreachable during the lease, although the watch measured no stall. */
function wasDown(facts: Facts): boolean {
  return !recentStall(facts) && (began(facts, 'outage') || began(facts, 'restart'));
}

/** A Redis that pauses only writes still answers pings, so the exporter notices it later than the client. */
function stallNoticedLate(facts: Facts): Stall | undefined {
  const { lease, transitMs } = facts;
  const stall = recentStall(facts);
  const endMs = lease.untilMs - transitMs;
  const isLate = stall && stall.fromMs > endMs && stall.fromMs <= endMs + OVERDUE_READ_MS;
  return isLate ? { ...stall, fromMs: lease.fromMs - transitMs } : undefined;
}

/** A watchdog outlasts a shorter stall. */
function stallOfHalfTheLease({ stall, lease }: Facts): Stall | undefined {
  const silentMs = stall && Math.min(stall.untilMs, lease.untilMs) - Math.max(stall.fromMs, lease.fromMs);
  return silentMs !== undefined && silentMs >= (lease.untilMs - lease.fromMs) / 2 ? stall : undefined;
}

/** The stall in which the lease ended, unless the work would have outlasted its lease without that stall too. */
function stallThatMayHaveDelayedWork({ stall, lease, workEndMs }: Facts): Stall | undefined {
  if (!stall || stall.fromMs > lease.untilMs || stall.untilMs < lease.untilMs) return undefined;
  return workEndMs - stall.untilMs > lease.untilMs - stall.fromMs ? undefined : stall;
}

/** The start of a sidecar's outage is vague. If it was noticed only after Redis had answered the release, it came later. */
function cutOffThatMayHaveDelayedWork(facts: Facts): Stall | undefined {
  const { cutOff, isReleaseAnswered, workEndMs } = facts;
  if (!cutOff || (isReleaseAnswered && cutOff.seenMs > workEndMs + ERROR_MS)) return undefined;
  return stallThatMayHaveDelayedWork({ ...facts, stall: cutOff });
}

/** The work is taken to have waited for Redis if it ended right after the stall. */
function stallThatWorkAwaited(facts: Facts): Stall | undefined {
  const stall = stallThatMayHaveDelayedWork(facts);
  const lateMs = stall ? facts.workEndMs - stall.untilMs : -Infinity;
  return lateMs >= -NOTICE_MS && lateMs <= ERROR_MS ? stall : undefined;
}

/** Gives the stall's length, and leaves the cause as it is. */
function mention(stall: Stall | undefined): Explanation | undefined {
  return stall && { stallMs: Math.round(stall.untilMs - stall.fromMs) };
}

function blame(facts: Facts, stall: Stall | undefined): Explanation | undefined {
  return (
    stall && {
      ...stalled(facts, stall.untilMs),
      ...mention(stall),
      ...(stall.node && { stalledNode: stall.node }),
    }
  );
}

/** The new process of a restart may have started only after the lease, so a restart until `endMs` counts. */
function stalled(facts: Facts, endMs = 0): Explanation {
  const afterMs = Math.max(0, endMs - facts.lease.untilMs) + ERROR_MS;
  return { cause: 'stall', ...(began(facts, 'restart', { afterMs }) && { hasRestarted: true }) };
}
