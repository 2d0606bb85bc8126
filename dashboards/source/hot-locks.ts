import { hotMean, hotTotal, settled } from '../../exporter/model/across-exporters.js';
import { BY_RESOURCE, groupBy, maxBy, ONE_RESOURCE, timeShare } from './expressions.js';
import { family, lookup } from './metrics.js';
import { mutexesOfTeam } from './teams.js';

/** Labels of a lock in a table, and in a join. */
export const BY_LOCK = [...BY_RESOURCE, 'lock'] as const;
export const ONE_LOCK = [...ONE_RESOURCE, 'lock'] as const;

const LOCKS = { by: ONE_LOCK.join(', '), select: family };

/** The figures of each hot lock, over all exporters. */
export const HOT = {
  busy: timeShare(hotTotal('hot_busy_ratio', LOCKS)),
  holds: hotTotal('hot_holds', LOCKS),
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
  return maxBy(BY_LOCK, mutexesOfTeam(settled(HOT[figure])));
}

export const ABOUT_KEYS =
  'A lock has its id instead of its key unless --publish-hot-keys covers its resource, and it was among the ten hottest for three minutes in a row.';

/**
 * Adds the label `key` to a figure by {@link BY_LOCK}: a key that any exporter has published in the time shown, or else
 * the lock id. In a store without any key, the id is followed by the name of the setting.
 * @param locks any series of at least the locks of the figure
 * @param window where to look for keys, if not in the time shown
 */
export function withKeys(figure: string, locks: string, window = '[$__range] @ end()'): string {
  const id = ['store', 'lock'];
  const on = `on (${id.join(', ')})`;
  const published = `last_over_time(${lookup('hot_key_info')}${window})`;
  const named = (series: string, text: string) =>
    `label_replace(${series}, "key", "${text}", "lock", "(.*)")`;
  const ids = groupBy(id, locks);
  const keys = [
    // Exporters may differ in the text of a key, and a join needs one series for each lock.
    `topk by (${id.join(', ')}) (1, ${published})`,
    named(`${ids} and on (store) ${published}`, 'id $1'),
    named(ids, 'id $1 (keys need --publish-hot-keys)'),
  ];
  return `${figure}\n* ${on} group_left (key) (\n  ${keys.join(`\n  or ${on} `)}\n)`;
}
