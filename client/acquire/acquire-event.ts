import type { MaxHold } from '../../contract/wire/event.js';
import type { AcquireOutcome } from '../../contract/wire/outcomes.js';
import { duration, type EventFields } from '../events/client-event.js';
import { type AcquirePlan, DEFAULT_MAX_HOLD_MS } from '../options/options.js';

/** Lets the exporter tell work that may hang from a leader, which raises `maxHoldMs` above a day. */
export function maxHoldOf({ watchdog, isMaxHoldSet, maxHoldMs }: AcquirePlan): MaxHold | undefined {
  if (!watchdog) return undefined;
  if (!isMaxHoldSet) return 'default';
  return maxHoldMs <= DEFAULT_MAX_HOLD_MS ? 'set' : undefined;
}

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
  const maxHold = outcome === 'acquired' ? maxHoldOf(plan) : undefined;
  if (maxHold) Object.assign(fields, { maxHold });
  if (plan.isPartial && outcome === 'acquired') Object.assign(fields, { isPartial: true });
  return traceId === undefined ? fields : Object.assign(fields, { traceId });
}
