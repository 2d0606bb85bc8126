import { hotMean, hotTotal } from '../../exporter/model/across-exporters.js';
import { BY_RESOURCE, groupBy, maxBy, ONE_RESOURCE, timeShare } from './expressions.js';
import { family, lookup } from './metrics.js';
import { mutexesOfTeam } from './teams.js';

/** Labels that identify a lock: `BY_LOCK` in a table, and `ONE_LOCK`, with cluster and namespace, in a join. */
export const BY_LOCK = [...BY_RESOURCE, 'lock'] as const;
export const ONE_LOCK = [...ONE_RESOURCE, 'lock'] as const;

const LOCKS = { by: ONE_LOCK.join(', '), select: family };

/** The figures of each hot lock, over all exporters. */
export const HOT = {
  busy: timeShare(hotTotal('hot_busy_ratio', LOCKS)),
  refused: hotMean('hot_contended_ratio', LOCKS),
} as const;

export const LOWER_BOUND =
  'A lower bound with sidecars: a pod adds its part only to its ten hottest locks. Readers that share a lock count in each pod.';

/** The busy share of each resource's hottest lock. */
export function busiest(): string {
  return maxBy(BY_RESOURCE, mutexesOfTeam(HOT.busy));
}

export const ABOUT_KEYS =
  'A lock has its id instead of its key unless --publish-hot-keys covers its resource, and it was among the ten hottest for three minutes in a row.';

/**
 * Adds the label `key` to a query that is grouped by {@link BY_LOCK}. Its value is the Redis key, if any exporter has
 * published it in the dashboard's time range. Otherwise it is the lock id, with a hint at `--publish-hot-keys`.
 * @param locks any query that has a series for each lock in `figure`
 * @param window the range in which to look for keys. Default: the dashboard's time range
 */
export function withKeys(figure: string, locks: string, window = '[$__range] @ end()'): string {
  const published = `last_over_time(${lookup('hot_key_info')}${window})`;
  const ids = `label_replace(${locks}, "key", "id $1 (see --publish-hot-keys)", "lock", "(.*)")`;
  // The join needs one series for each lock, and exporters may publish different texts for a key, so `topk` picks one.
  // Joining on `lock` alone is safe, because the lock id also depends on the store.
  const keys = groupBy(['lock', 'key'], `topk by (lock) (1, ${published})\nor on (lock) ${ids}`);
  return `${figure}\n* on (lock) group_left (key) ${keys}`;
}
