import type { EvictedFindings } from '../findings/list.js';
import { sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { countText, plainText } from './plain.js';

interface Cuts {
  readonly evicted?: readonly EvictedFindings[] | undefined;
  readonly spentBudgets?: readonly string[] | undefined;
}

const NAMED_RESOURCES = 3;

/** Says that the list of findings is cut. Undefined if it lacks none of this resource, or none at all. */
export function cutListText(
  { evicted = [], spentBudgets = [] }: Cuts,
  resource: string | undefined,
  nowMs: number,
): string | undefined {
  const own = evicted.filter(({ resources }) => resource === undefined || resources.includes(resource));
  const spent = spentBudgets.filter((one) => resource === undefined || one === resource);
  return [evictedText(own, nowMs), budgetText(spent)].filter(Boolean).join(' ') || undefined;
}

function budgetText(resources: readonly string[]): string | undefined {
  if (resources.length === 0) return undefined;
  const names =
    resources.length > NAMED_RESOURCES ? `${resources.length} resources` : plainText(resources.join(', '));
  return `Further losses of ${names} may be missing, because they exceeded the budget of loss notes. Ask the sidecars.`;
}

function evictedText(own: readonly EvictedFindings[], nowMs: number): string | undefined {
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
