import { COUNTS, type CountName, LEASE_USE, matchersOf } from '../../exporter/model/counts.js';
import { type By, increaseShown, maxBy, quantileShown, sampledOnce, sumBy } from './expressions.js';
import { family } from './metrics.js';
import { countedOnce, except } from './sources.js';

/** `increase` estimates: one event may come out as 0.8 or 1.2, and none is 0. */
const SOME = '> 0.5';

/** A count in the time shown, over all exporters. Each event counts once. */
export function counted(name: CountName, by: By = []): string {
  const { metrics, from } = COUNTS[name];
  const increases = metrics.map((metric) => increaseShown(family(metric, ...matchersOf(COUNTS[name]))));
  const join = (increase: string) =>
    from === 'both'
      ? countedOnce(by, increase)
      : sumBy(by, from === 'redis' ? sampledOnce(increase) : increase);
  return increases.length === 1
    ? increases.map(join).join()
    : `(${increases.map((one) => some(join(one))).join(' or ')})`;
}

/** Holds during which another was granted the lock, in the time shown. */
export function overlaps(by: By = []): string {
  return counted('overlaps', by);
}

/** Locks that were lost while the work went on, in the time shown. */
export function losses(by: By = []): string {
  return counted('lost', by);
}

/** Releases that found the lock gone or another's, in the time shown. */
export function notOwned(by: By = []): string {
  return counted('notOwned', by);
}

/** All unlocks that returned 0, also those that are bugs of the application and no loss. */
export function returnedZero(by: By = []): string {
  const once = ['cluster', 'namespace', 'job', 'store', 'resource', 'cause'];
  return sumBy(by, `${notOwned(by)} or ${maxBy(once, increaseShown(family(COUNTS.unmatched.metrics[0])))}`);
}

/** Locks of other libraries that ended at their expiry, and were not meant to, in the time shown. */
export function expired(by: By = []): string {
  return sumBy(by, judged(counted('expired', ['store', 'resource'])));
}

/** Locks of other libraries that expired while their holders were alive, in the time shown. */
export function overruns(by: By): string {
  return counted('overruns', by);
}

/** The series of resources whose policy has none of these values. */
export function unlessPolicy(series: string, matcher: string): string {
  return except(series, ['store', 'resource'], family('resource_info', matcher));
}

/** The series of resources whose locks are not meant to expire. */
export function judged(series: string): string {
  return unlessPolicy(series, 'kind="cron"');
}

/** Keys that only a release or a person ends, now. */
export function withoutExpiry(by: By = []): string {
  return sumBy(by, sampledOnce(family('keys_without_expiry')));
}

/** Hold time against the lease, in the time shown. */
export function holdAgainstLease(by: By = []): string {
  return quantileShown(LEASE_USE.quantile, LEASE_USE.metric, by);
}

/** Only where there was at least one. */
export function some(count: string): string {
  return `${count} ${SOME}`;
}

/** Has a result while a Redis is sampled. */
export function redisSampled(): string {
  return `${maxBy([], family('up'))} == 1`;
}
