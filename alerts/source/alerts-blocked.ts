import { bridged, indent, lasting, policyInfo, STORE, troubled } from './promql.js';
import type { AlertSpec } from './rule.js';
import type { Thresholds } from './thresholds.js';

/** Alerts on work that cannot get its lock, whoever holds it. A single hold that is too long is `WatchdogRunaway`. */
export function blockedAlerts(thresholds: Thresholds, job: string): AlertSpec[] {
  const { troubleFor: pending, troubleKeep: keep, bridge } = thresholds.durations;
  const trouble = { signal: 'state', scope: 'resource', pending, keep } as const;
  return [
    {
      ...trouble,
      name: 'Deadlock',
      needs: 'trace_always',
      // It mutes the ticket about the same long holds.
      subject: 'renewal',
      severity: 'critical',
      expr: troubled('deadlock', bridge, job),
      summary: 'Threads are in a deadlock over Redis locks',
      says: 'each thread of a cycle holds one lock and waits for the next, so none of them goes on. `redis-lock-exporter findings` names the keys and the threads.',
    },
    {
      ...trouble,
      name: 'AcquireFailing',
      needs: 'sweep',
      subject: 'acquire',
      severity: 'warning',
      labels: { sign: 'dead_waiters' },
      expr: troubled('dead_waiters', bridge, job),
      summary: 'Most calls to acquire a Redis lock fail',
      says: 'a fair lock is free, but nobody gets it until the dead waiters in its queue have timed out.',
    },
    {
      ...trouble,
      name: 'LocksExpired',
      needs: 'trace_always',
      subject: 'foreign',
      severity: 'warning',
      labels: { sign: 'wrong_token' },
      expr: troubled('wrong_token', bridge, job),
      summary: 'Redis locks expired instead of being released',
      says: 'unlocks return 0 because their token does not match, so locks stay until they expire. No lock was lost.',
    },
    ...refusing(thresholds, job),
  ];
}

function refusing({ durations, limits }: Thresholds, job: string): AlertSpec[] {
  const seconds = `max by (${STORE}, reason) (${bridged('refusing_seconds', durations.bridge)})`;
  const refuses = `max by (${STORE}, reason) (\n  ${indent(lasting('refusing_seconds', durations.bridge, job))}\n) >= 0`;
  const mayPage = policyInfo('page="true"', durations.policyWindow);
  const pages = `${seconds} >= ${limits.refusingSeconds}\nand on (${STORE})\n${mayPage}`;
  const common = {
    name: 'RedisRefusing',
    needs: 'sweep',
    subject: 'redis',
    signal: 'state',
    scope: 'store',
    keep: durations.troubleKeep,
    summary: 'Redis refuses locks',
  } as const;
  return [
    {
      ...common,
      severity: 'critical',
      expr: pages,
      // The gauge has waited already.
      pending: durations.evaluation,
      says: 'for {{ $value | humanizeDuration }}, Redis has refused writes ({{ $labels.reason }}) and granted no lock.',
    },
    {
      ...common,
      severity: 'warning',
      expr: `${refuses}\nunless\n(\n  ${indent(pages)}\n)`,
      pending: durations.refusingFor,
      says: 'Redis refuses writes ({{ $labels.reason }}), so calls for a lock fail.',
    },
  ];
}
