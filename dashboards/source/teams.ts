import { RECORDED } from '../../exporter/model/across-exporters.js';
import { ONE_RESOURCE } from './expressions.js';
import { lookup, lookupRecorded } from './metrics.js';
import { UNRECORDED } from './recorded-sums.js';

// Only `resource_info` has the label `team`, so the variable filters by a join. Its All also matches resources without one.

const ON = `on (${ONE_RESOURCE.join(', ')})`;
const TEAM = 'team=~"$team"';
const CHOSEN = lookup('resource_info', TEAM);
const MUTEX = 'kind=~"mutex|try"';
const BY_DESIGN = 'kind!~"mutex|try"';

const everRecorded = (...matchers: string[]) =>
  `last_over_time(${lookupRecorded(RECORDED.resources, ...matchers)}[$__range] @ end())`;

/** The series of the chosen teams, at each point in time. */
export function ofTeam(series: string): string {
  return `${series}\nand ${ON} ${CHOSEN}`;
}

/** {@link ofTeam} for figures of the whole time shown, whose resource may be gone by now. */
export function everOfTeam(series: string): string {
  return `${series}\nand ${ON} (${CHOSEN} or ${everRecorded(TEAM)})`;
}

/** {@link ofTeam} for trouble, which stays in sight where no exporter says whose it is. */
export function unlessOtherTeam(series: string): string {
  return `${series}\nunless ${ON} (${lookup('resource_info')} unless ${ON} ${CHOSEN})`;
}

/** {@link unlessOtherTeam} from the rule, for queries with thousands of points. */
export function unlessOtherRecordedTeam(series: string): string {
  return `${series}\nunless ${ON} (${RECORDED.resources} unless ${ON} ${lookupRecorded(RECORDED.resources, TEAM)})`;
}

/** {@link ofTeam} without leaders and throttles, whose keys are meant to stay. */
export function mutexesOfTeam(series: string): string {
  return `${series}\nand ${ON} ${lookup('resource_info', TEAM, MUTEX)}`;
}

/**
 * {@link everOfTeam} without leaders and throttles. These are taken for mutexes until their use shows, so today's kind
 * counts, or any kind once the resource is gone.
 */
export function everMutexesOfTeam(series: string): string {
  // Before the rule existed, a sample an hour finds the resources that are gone by now.
  const earlier = `last_over_time(${lookup('resource_info', TEAM, MUTEX, UNRECORDED)}[$__range:1h] @ end())`;
  const gone = `${everRecorded(BY_DESIGN)} unless ${ON} ${lookup('resource_info')}`;
  return [
    series,
    `and ${ON} (${CHOSEN} or ${everRecorded(TEAM)} or ${earlier})`,
    `unless ${ON} (${lookup('resource_info', BY_DESIGN)} or ${gone})`,
  ].join('\n');
}
