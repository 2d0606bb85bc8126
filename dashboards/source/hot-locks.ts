import { BY_RESOURCE, groupBy, ONE_RESOURCE } from './expressions.js';
import { lookup } from './metrics.js';

/** Labels that identify a lock: `BY_LOCK` in a table, and `ONE_LOCK`, with cluster and namespace, in a join. */
export const BY_LOCK = [...BY_RESOURCE, 'lock'] as const;
export const ONE_LOCK = [...ONE_RESOURCE, 'lock'] as const;

export const LOWER_BOUND =
  'A lower bound with sidecars: a pod adds its part only to its ten hottest locks. Readers that share a lock count in each pod.';

export const ABOUT_KEYS =
  'A lock has its id instead of its key unless --publish-hot-keys covers its resource, and it was among the ten hottest for three minutes in a row.';

/**
 * Adds the label `key` to a query that is grouped by {@link BY_LOCK}. Its value is the Redis key, if any exporter has
 * published it in the dashboard's time range. Otherwise it is the lock id, with a hint at `--publish-hot-keys`.
 * @param locks any query that has a series for each lock in `figure`
 */
export function withKeys(figure: string, locks: string): string {
  const published = `last_over_time(${lookup('hot_key_info')}[$__range] @ end())`;
  const ids = `label_replace(${locks}, "key", "id $1 (see --publish-hot-keys)", "lock", "(.*)")`;
  // The join needs one series for each lock, and exporters may publish different texts for a key, so `topk` picks one.
  // Joining on `lock` alone is safe, because the lock id also depends on the store.
  const keys = groupBy(['lock', 'key'], `topk by (lock) (1, ${published})\nor on (lock) ${ids}`);
  return `${figure}\n* on (lock) group_left (key) ${keys}`;
}
