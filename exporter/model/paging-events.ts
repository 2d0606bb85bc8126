/** Name, without `redis_lock_`, of the gauge with the time of each resource's last event that pages the on-call. */
export const LAST_EVENT_METRIC = 'last_event_timestamp_seconds';
/** The gauge that has the same time while that event keeps an earlier page open until its repeat. */
export const JOINED_METRIC = 'joined_timestamp_seconds';

/** Values of the label `kind` of {@link LAST_EVENT_METRIC}. Each kind has one alert. */
export const PAGING_EVENTS = [
  'lost',
  'failover',
  'overrun',
  'overlap',
  'split_brain',
  'fence_regression',
  'duplicate',
] as const;
export type PagingEvent = (typeof PAGING_EVENTS)[number];

/**
 * A further value of `kind`, without an alert of its own. A loss in a restart, failover, flush or outage of Redis is
 * published a second time under this kind.
 */
export const INCIDENT = 'incident';
export type EventKind = PagingEvent | typeof INCIDENT;
