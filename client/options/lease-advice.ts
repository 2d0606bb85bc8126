import type { LockName } from '../events/lock-name.js';
import type { Warnings } from '../warnings.js';
import type { AcquirePlan } from './options.js';

/** Warns, once per resource, when the options allow the work to take longer than the lock can be held. */
export function adviseOnLease(plan: AcquirePlan, name: LockName, warnings: Warnings): void {
  const { workTimeoutMs, leaseMs, watchdog, maxHoldMs, isMaxHoldSet } = plan;
  if (workTimeoutMs === undefined) return;
  if (!watchdog && workTimeoutMs > leaseMs) {
    const message = `Locks of resource "${name.resource}" have a lease of ${leaseMs} ms, but their work may take ${workTimeoutMs} ms by its own time-outs: it can go on after the lease has ended, next to another holder. Raise leaseMs above workTimeoutMs, turn on watchdog, or shorten the time-outs of the work.`;
    warnings.give(`lease ${name.resource}`, { code: 'lease_shorter_than_work', message });
  }
  if ((watchdog || isMaxHoldSet) && workTimeoutMs > maxHoldMs) {
    const message = `Locks of resource "${name.resource}" are given up after maxHoldMs = ${maxHoldMs} ms, but their work may take ${workTimeoutMs} ms by its own time-outs. Raise maxHoldMs above workTimeoutMs, or shorten the time-outs of the work.`;
    warnings.give(`max_hold ${name.resource}`, { code: 'max_hold_shorter_than_work', message });
  }
}
