import type { FindingPaging, ShownFinding } from '../../findings/shown-finding.js';
import { PAGE_OPEN_MS } from '../../model/paging.js';

/** Alerts that describe the same incident. The one that fires first suppresses the other. */
const SAME_INCIDENT = ['RedisLockLost', 'RedisLockOverrun'];
/** Alerts that fire once for the whole store, not for each resource. */
const PER_STORE_ALERTS = ['RedisLockFailover', 'RedisLockSplitBrain'];

/**
 * Whether a finding triggers a page. If the alert was already firing for an earlier finding when this one was found,
 * `joins` is the id of the earlier finding.
 * @param all all findings, the latest first
 */
export function withOpenPage(
  finding: ShownFinding,
  all: readonly ShownFinding[],
  pagingOf: (finding: ShownFinding) => FindingPaging,
): FindingPaging {
  const paging = pagingOf(finding);
  if (!paging.pages) return paging;
  const alerts = SAME_INCIDENT.includes(paging.text) ? SAME_INCIDENT : [paging.text];
  const earlier = all.find((other) => {
    const agoMs = finding.foundAtMs - other.foundAtMs;
    const isNear = PER_STORE_ALERTS.includes(paging.text) || other.resource === finding.resource;
    if (!isNear || agoMs <= 0 || agoMs >= PAGE_OPEN_MS) return false;
    const { pages, text } = pagingOf(other);
    return pages && alerts.includes(text);
  });
  return earlier ? { ...paging, joins: earlier.id } : paging;
}
