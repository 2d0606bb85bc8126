// Works out how each hold ended, from the services' reports alone.
import type { Day, WorkerLog } from '../day.js';
import { LOCKS } from '../locks.js';
import type { Report } from '../services/protocol.js';

/** Two holds may seem to overlap by this much, because their times come from different processes. */
const OVERLAP_TOLERANCE_MS = 50;

/** `late`: the work outlasted the lease. `dropped`: the lock vanished within its lease. */
type Lost = { readonly outcome: 'late' | 'dropped' | 'granted twice'; readonly lostMs: number };
type Harmless = { readonly outcome: 'released' | 'release failed' | 'killed' | 'left to expire' | 'open' };

interface ReportedHold extends Pick<Report, 'resource' | 'key' | 'label'> {
  grantedMs: number;
  leaseEndMs: number;
  workEndMs: number;
  release?: Report;
}

export type Loss = ReportedHold & Lost;
export type Hold = Loss | (ReportedHold & Harmless);

/** The part of a day that does not depend on the exporter. */
type Facts = Pick<Day, 'workers' | 'failoversMs' | 'endedMs'>;

/** All holds, in the order of their grants. */
export function holdsOf(facts: Facts): Hold[] {
  const holds = facts.workers
    .flatMap((worker) => reportedHolds(worker, facts.endedMs))
    .map((hold): Hold => ({ ...hold, ...outcomeOf(hold, facts) }))
    .sort((a, b) => a.grantedMs - b.grantedMs);
  markDoubleGrants(holds);
  return holds;
}

/** Whether the lock ended while its work went on. */
export function isLoss(hold: Hold): hold is Loss {
  return 'lostMs' in hold;
}

function reportedHolds({ reports, exitedMs }: WorkerLog, endedMs: number): ReportedHold[] {
  const holds: ReportedHold[] = [];
  for (const report of reports) {
    const { resource, key, label, call, result, atMs } = report;
    const leaseEndMs = atMs + LOCKS[resource].leaseMs;
    if (call === 'acquire') {
      if (result === 'ok')
        holds.push({ resource, key, label, grantedMs: atMs, leaseEndMs, workEndMs: exitedMs ?? endedMs });
      continue;
    }
    const hold = holds.findLast((open) => open.key === key && open.label === label && !open.release);
    if (!hold) continue;
    if (call === 'release') {
      hold.release = report;
      hold.workEndMs = report.fromMs;
    } else if (result === 'ok') hold.leaseEndMs = leaseEndMs;
  }
  return holds;
}

function outcomeOf(hold: ReportedHold, { failoversMs, endedMs }: Facts): Lost | Harmless {
  const { resource, grantedMs, leaseEndMs, workEndMs, release } = hold;
  if (LOCKS[resource].use === 'throttle') return { outcome: 'left to expire' };
  if (release?.result === 'ok') return { outcome: 'released' };
  if (workEndMs > leaseEndMs) return { outcome: 'late', lostMs: leaseEndMs };
  if (!release) return { outcome: workEndMs < endedMs ? 'killed' : 'open' };
  if (release.result !== 'gone') return { outcome: 'release failed' };
  const failoverMs = failoversMs.findLast((atMs) => atMs <= release.atMs) ?? grantedMs;
  return { outcome: 'dropped', lostMs: Math.max(grantedMs, failoverMs) };
}

/** Two masters can grant one lock, and then both releases succeed. */
function markDoubleGrants(holds: readonly Hold[]): void {
  const lastOfKey = new Map<string, Hold>();
  for (const hold of holds) {
    const previous = lastOfKey.get(hold.key);
    if (previous?.outcome === 'released' && hold.grantedMs < previous.workEndMs - OVERLAP_TOLERANCE_MS) {
      Object.assign(previous, { outcome: 'granted twice', lostMs: hold.grantedMs } satisfies Lost);
    }
    lastOfKey.set(hold.key, hold);
  }
}
