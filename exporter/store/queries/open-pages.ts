import type { FindingPaging, ShownFinding } from '../../findings/shown-finding.js';
import { type LossAlert, PAGE_OPEN_MS } from '../../model/paging.js';
import { alertOf } from '../resources/paging.js';

/** Alerts that describe the same incident. The one that fires first suppresses the other. */
const SAME_INCIDENT: readonly LossAlert[] = ['RedisLockLost', 'RedisLockOverrun'];
/** Alerts that fire once for the whole Redis database, not for each resource. */
const PER_STORE_ALERTS: readonly LossAlert[] = ['RedisLockFailover', 'RedisLockSplitBrain'];

/**
 * Whether a finding (a detected incident, such as a lost lock) triggers a page. If the alert was already firing for an
 * earlier finding when this one was found, `joins` is the id of the earlier finding.
 * @param all all findings, the latest first
 */
export function withOpenPage(
  finding: ShownFinding,
  all: readonly ShownFinding[],
  pagingOf: (finding: ShownFinding) => FindingPaging,
): FindingPaging {
  const paging = pagingOf(finding);
  const alert = alertOf(finding);
  if (!paging.pages || alert === undefined) return paging;
  const alerts = SAME_INCIDENT.includes(alert) ? SAME_INCIDENT : [alert];
  const earlier = all.find((other) => {
    const agoMs = finding.foundAtMs - other.foundAtMs;
    const isNear = PER_STORE_ALERTS.includes(alert) || other.resource === finding.resource;
    if (!isNear || agoMs <= 0 || agoMs >= PAGE_OPEN_MS) return false;
    return pagingOf(other).pages && alerts.some((one) => one === alertOf(other));
  });
  return earlier ? { ...paging, joins: earlier.id } : paging;
}
