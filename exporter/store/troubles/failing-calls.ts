// Decides whether most calls to acquire a resource's locks fail, and why.

import { REDIS_REASONS, TIMEOUT_REASONS } from '../../../contract/wire/outcomes.js';
import { TRACED_MODE } from '../../metrics/catalogue/events.js';
import type { ModeTotals, ResourceTotals } from '../../metrics/totals.js';
import { sumBy } from '../../model/basics.js';
import { callOutcomes, EXPECTED_TIMEOUTS } from '../../model/counts.js';
import type { FailureReason } from '../../model/failed-calls.js';
import { STEP_MS } from '../../model/figures.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import { sumOf } from '../resources/count-history.js';

const REASONS: readonly FailureReason[] = [...TIMEOUT_REASONS, ...REDIS_REASONS];
const WINDOW_STEPS = TROUBLE_LIMITS.failingWindowMs / STEP_MS;

/**
 * The commonest reason in the latest period in which too many calls failed, or undefined if there is no such period. A
 * period is as long as the alert rule's range. Each acquire mode (such as try or wait) is checked separately, so that
 * many try-locks that find the lock busy do not hide failing waits.
 * @param suffers whether the failed calls seen in MONITOR hold up work. If not, as on a leader's lock, they are ignored
 */
export function whyCallsFail(
  steps: readonly ResourceTotals[],
  { kind, suffers }: { readonly kind: string; readonly suffers: boolean },
): FailureReason | undefined {
  const modes = Object.keys(steps.at(-1)?.byMode ?? {})
    .filter((mode) => mode !== TRACED_MODE || suffers)
    .map((mode) => steps.map(({ byMode }) => byMode?.[mode] ?? {}))
    .filter((ofMode) => failedIn(ofMode, kind) > 0);
  // Check only periods of full length where possible, because a shorter one would disagree with the failure rate on the
  // dashboards.
  for (let at = Math.max(0, steps.length - WINDOW_STEPS); at >= 0; at -= 1) {
    const periods = modes.map((ofMode) => ofMode.slice(at, at + WINDOW_STEPS));
    const failing = periods.filter((period) => isFailing(period, kind));
    if (failing.length > 0) return commonestReason(failing.flat(), kind);
  }
  return undefined;
}

function failedIn(period: readonly ModeTotals[], kind: string): number {
  return callOutcomes(
    (name) => sumOf(period, name),
    (one) => one === kind,
  ).failed;
}

function isFailing(period: readonly ModeTotals[], kind: string): boolean {
  const { failingCalls, failingShare } = TROUBLE_LIMITS;
  const calls = sumOf(period, 'calls');
  return calls >= failingCalls && failedIn(period, kind) > failingShare * calls;
}

function commonestReason(period: readonly ModeTotals[], kind: string): FailureReason {
  const { kinds, reasons } = EXPECTED_TIMEOUTS;
  const expected: readonly FailureReason[] = kinds.some((one) => one === kind) ? reasons : [];
  const callsOf = (reason: FailureReason) => sumBy(period, ({ failedBy }) => failedBy?.[reason] ?? 0);
  return REASONS.filter((reason) => !expected.includes(reason)).reduce((most, reason) =>
    callsOf(reason) > callsOf(most) ? reason : most,
  );
}
