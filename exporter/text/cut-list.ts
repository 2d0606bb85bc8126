import type { EvictedFindings } from '../findings/list.js';
import { sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { countText } from './plain.js';

/** Says that the list of findings is cut. Undefined if it lacks none of this resource, or none at all. */
export function evictedText(
  all: readonly EvictedFindings[] | undefined,
  resource: string | undefined,
  nowMs: number,
): string | undefined {
  const own = all?.filter(({ resources }) => resource === undefined || resources.includes(resource)) ?? [];
  if (own.length === 0) return undefined;
  const findings = countText(
    sumBy(own, ({ count }) => count),
    'finding',
  );
  const ago = shortTime(nowMs - Math.max(...own.map(({ lastFoundAtMs }) => lastFoundAtMs)));
  const others = sumBy(own, ({ withOtherHolder }) => withOtherHolder);
  // A finding may be evicted before its second holder is known.
  const known =
    others > 0
      ? `At least ${others} of them had a second holder.`
      : 'A second holder is not ruled out for them.';
  return `The list is incomplete: the exporter has evicted ${findings}, the latest from ${ago} ago. ${known}`;
}
