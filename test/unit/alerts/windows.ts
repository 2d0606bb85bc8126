import { toSeconds } from '../../../alerts/source/routing.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { parsePromql } from '../../support/promql.js';
import { shippedMemory } from './shipped.js';

const RECORDED = new Map(shippedMemory().map(({ record, expr }) => [record, expr]));

/** The rules compare with an earlier figure only to narrow a condition, which prolongs nothing. */
const EARLIER_FIGURE = /resource:[\w:]+(\[\w+\])? offset \w+/g;

/** Seconds for which a condition may hold after its cause, through all the rules that it reads. */
export function longestWindow(expr: string): number {
  const windows = parsePromql(expr.replaceAll(EARLIER_FIGURE, 'earlier'))
    .selectors()
    // The window of a policy, or of a resource's sources, only bridges gaps.
    .filter(({ name }) => !/^redis_lock_resource_|_owner:|shows_late_holders/.test(name))
    // A lock that came near its lease twice has a problem of its own, whose ticket is meant to outlast a page.
    .filter(({ name }) => !name.endsWith(':repeated'))
    .map(({ name, range = '0s' }) => {
      if (name.endsWith(':recent')) return THRESHOLDS.durations.eventWindow;
      // It remembers a time, which the next grant replaces at once.
      const recorded = name.endsWith(':remembered') ? undefined : RECORDED.get(name);
      return toSeconds(range) + (recorded ? longestWindow(recorded) : 0);
    });
  return Math.max(0, ...windows);
}
