import { ONE_RESOURCE } from './expressions.js';
import { lookup } from './metrics.js';

// Only `resource_info` has the label `team`, so the variable filters by a join. Its All also matches resources without one.

const ON = `on (${ONE_RESOURCE.join(', ')})`;
const CHOSEN = lookup('resource_info', 'team=~"$team"');

/** The series of the chosen teams, at each point in time. */
export function ofTeam(series: string): string {
  return `${series}\nand ${ON} ${CHOSEN}`;
}

/** {@link ofTeam} for figures of the whole time shown, whose resource may be gone by now. */
export function everOfTeam(series: string): string {
  return `${series}\nand ${ON} last_over_time(${CHOSEN}[$__range])`;
}

/** {@link ofTeam} for trouble, which stays in sight where no exporter says whose it is. */
export function unlessOtherTeam(series: string): string {
  return `${series}\nunless ${ON} (${lookup('resource_info')} unless ${ON} ${CHOSEN})`;
}

/** {@link ofTeam} without leaders and throttles, whose keys are meant to stay. */
export function mutexesOfTeam(series: string): string {
  return `${series}\nand ${ON} ${lookup('resource_info', 'team=~"$team"', 'kind=~"mutex|try"')}`;
}

/** {@link everOfTeam} without leaders and throttles. */
export function everMutexesOfTeam(series: string): string {
  const mutex = lookup('resource_info', 'team=~"$team"', 'kind=~"mutex|try"');
  return withoutLeaders(`${series}\nand ${ON} last_over_time(${mutex}[$__range] @ end())`);
}

/** A leader or throttle is taken for a mutex until its use shows, so today's kind counts, or any kind once it is gone. */
export function withoutLeaders(series: string): string {
  const byDesign = lookup('resource_info', 'kind!~"mutex|try"');
  const gone = `last_over_time(${byDesign}[$__range] @ end()) unless ${ON} ${lookup('resource_info')}`;
  return `${series}\nunless ${ON} (${byDesign} or ${gone})`;
}
