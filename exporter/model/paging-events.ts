/** The gauge with the time of each resource's last event that pages, without its prefix. */
export const LAST_EVENT_METRIC = 'last_event_timestamp_seconds';

/** Its label `kind`. Each kind has one alert. */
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
