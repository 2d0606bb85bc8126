import { hotMean, hotTotal, settled } from '../../exporter/model/across-exporters.js';
import { BY_RESOURCE, maxBy, ONE_RESOURCE } from './expressions.js';
import { family } from './metrics.js';
import { mutexesOfTeam } from './teams.js';

const LOCKS = { by: [...ONE_RESOURCE, 'lock'].join(', '), select: family };

/** The figures of each hot lock, over all exporters. */
export const HOT = {
  busy: `clamp_max(${hotTotal('hot_busy_ratio', LOCKS)}, 1)`,
  holds: hotTotal('hot_holds', LOCKS),
  attempts: hotTotal('hot_attempts', LOCKS),
  refused: hotMean('hot_contended_ratio', LOCKS),
  meanHold: hotMean('hot_hold_seconds', LOCKS),
} as const;

/** The least step of a graph of these figures. It does what {@link settled} does for a table, without a subquery over days. */
export const HOT_STEP = '30s';

export const LOWER_BOUND =
  'A lower bound with sidecars: a pod adds its part only to its ten hottest locks. Readers that share a lock count in each pod.';

/** The busy share of each resource's hottest lock. */
export function busiest(): string {
  return maxBy(BY_RESOURCE, mutexesOfTeam(HOT.busy));
}

/** One figure of each hot mutex, for a table. */
export function ofEachLock(figure: keyof typeof HOT): string {
  return maxBy([...BY_RESOURCE, 'lock'], mutexesOfTeam(settled(HOT[figure])));
}
