import type { AcquireOutcome } from '../../contract/wire/outcomes.js';
import { duration, type EventFields } from '../events/client-event.js';
import type { AcquirePlan } from '../options/options.js';

/** Fields of the event that ends an acquire call. */
export function acquireFields(
  plan: AcquirePlan,
  outcome: AcquireOutcome,
  waitedMs: number,
  attempts: number,
  traceId: string | undefined,
): EventFields {
  const fields = {
    kind: 'acquire',
    outcome,
    mode: plan.waitMs > 0 ? 'wait' : 'try',
    waitMs: duration(waitedMs),
    attempts,
    leaseMs: plan.leaseMs,
    watchdog: plan.watchdog,
  } as EventFields;
  if (plan.isPartial && outcome === 'acquired') Object.assign(fields, { isPartial: true });
  return traceId === undefined ? fields : Object.assign(fields, { traceId });
}
