import { sumBy } from '../../../exporter/model/basics.js';
import { PROMETHEUS_REASONS, REASONS } from '../../../exporter/model/reasons.js';
import { MINUTE } from '../../simulation/clock.js';
import type { Call } from './shop.js';
import { endsInOutage, granted, LAG_MS, leaseUsed, losses, rate, share, WINDOW_MS } from './truth.js';
import { isWithin, WORKLOAD } from './workload.js';

/** The status reports a problem for this time after its end. */
const MEMORY_MS = 15 * MINUTE;
/** An exporter forgets in steps of a minute. */
const FORGOTTEN_MS = MEMORY_MS + MINUTE + LAG_MS;
/** After an outage, the status waits for the next sample, and then for a loss to show. */
const RECOVERY_MS = MINUTE / 2;
/** A hold is stuck after this time. */
const STUCK_MS = MINUTE;
/** A key is saturated at 80 %. The last minute of a pod is estimated, so either status is right within five points. */
const SATURATED = { may: 0.75, must: 0.85 };
/** For how long the tickets about a full key and a hanging holder stay open after their cause. */
const SATURATION_TICKET_MS = 40 * MINUTE;
const HANG_TICKET_MS = 3 * MINUTE;

const RANKS = { ...REASONS, ...PROMETHEUS_REASONS };

/** Whether the status must report a reason, and whether it may. */
type Reasons = Partial<Record<keyof typeof RANKS, { readonly must: boolean; readonly may: boolean }>>;

/** The ranks that are right for one resource: its most urgent certain reason, and any possible one above it. */
export function trueRanks(calls: readonly Call[], nowMs: number): number[] {
  const reasons = Object.entries({ ...damage(calls, nowMs), ...problems(calls, nowMs) }).map(
    ([code, truth]) => ({ ...truth, rank: RANKS[code as keyof Reasons].rank }),
  );
  const least = Math.max(...reasons.filter(({ must }) => must).map(({ rank }) => rank));
  return reasons.filter(({ may, rank }) => may && rank >= least).map(({ rank }) => rank);
}

function damage(calls: readonly Call[], nowMs: number): Reasons {
  const lost = losses(calls);
  const overlaps = lost.filter(({ atMs, workEndMs }) =>
    granted(calls).some((next) => next.atMs >= atMs && next.atMs <= workEndMs),
  );
  const may = (some: typeof lost) =>
    some.some(({ atMs, workEndMs }) => atMs <= nowMs && nowMs < workEndMs + FORGOTTEN_MS);
  const isRecent = (atMs: number) => nowMs < atMs + MEMORY_MS;
  const wasLost = lost.some(({ atMs }) => atMs <= nowMs);
  return {
    // A sidecar learns of an overlap when the late holder next asks Redis.
    overlap: {
      must: overlaps.some(({ atMs, workEndMs }) => workEndMs + LAG_MS <= nowMs && isRecent(atMs)),
      may: may(overlaps),
    },
    lost: { must: lost.some(({ atMs }) => atMs + LAG_MS <= nowMs && isRecent(atMs)), may: may(lost) },
    unsafe_earlier: { must: lost.some(({ atMs }) => atMs + LAG_MS <= nowMs), may: wasLost },
  };
}

function problems(calls: readonly Call[], nowMs: number): Reasons {
  const { outage } = WORKLOAD;
  const failures = calls.filter(({ outcome }) => outcome === 'failed');
  const earlier = (forMs: number) =>
    Array.from({ length: Math.min(nowMs, forMs) / MINUTE }, (_, at) => nowMs - at * MINUTE);
  const isHeld = (forMs: number, endedMs: number) =>
    granted(calls).some(
      ({ atMs, workMs }) => workMs > forMs && atMs + forMs <= nowMs && nowMs < atMs + workMs + endedMs,
    );
  // Hot keys are counted in whole minutes, and their sum is read at the next half minute.
  const busy = [1, 2].map((minutes) => busyShare(calls, nowMs - minutes * MINUTE));
  const [leastUsed] = leaseUsed(calls, nowMs, MEMORY_MS);
  const [, mostUsed] = leaseUsed(calls, nowMs, FORGOTTEN_MS);
  return {
    stuck: { must: isHeld(STUCK_MS + LAG_MS, 0), may: isHeld(STUCK_MS, LAG_MS) },
    saturated: { must: Math.min(...busy) >= SATURATED.must, may: Math.max(...busy) >= SATURATED.may },
    failing_calls: {
      must: share(calls, nowMs, 'failed')[0] > 0.5 && rate(calls, nowMs, WINDOW_MS)[0] >= 20,
      may:
        failures.some(({ atMs }) => atMs <= nowMs) &&
        earlier(FORGOTTEN_MS).some((atMs) => share(calls, atMs, 'failed')[1] > 0.5),
    },
    not_read: {
      must: isWithin(outage, nowMs),
      may: isWithin({ ...outage, untilMs: outage.untilMs + RECOVERY_MS + LAG_MS }, nowMs),
    },
    // Only an exporter without the clients' events has these two doubts.
    unknown_ends: { must: false, may: nowMs > outage.untilMs && granted(calls).some(endsInOutage) },
    gap: { must: false, may: nowMs > outage.fromMs },
    lease_warning: { must: leastUsed >= 0.8, may: mostUsed > 0.8 },
    // A ticket may outlast its cause, but only a resource that had that problem may show one.
    saturation_ticket: {
      must: false,
      may: earlier(SATURATION_TICKET_MS).some((atMs) => busyShare(calls, atMs) >= SATURATED.may),
    },
    other_ticket: { must: false, may: isHeld(STUCK_MS, HANG_TICKET_MS + LAG_MS) },
    safe_since_start: { must: false, may: true },
    safe: { must: true, may: true },
  };
}

/** The share of the minute before `untilMs` for which the resource was held. Stuck holders have keys of their own. */
function busyShare(calls: readonly Call[], untilMs: number): number {
  const heldMs = ({ atMs, workMs }: Call) =>
    workMs > STUCK_MS ? 0 : Math.max(0, Math.min(atMs + workMs, untilMs) - Math.max(atMs, untilMs - MINUTE));
  return sumBy(granted(calls), heldMs) / MINUTE;
}
