import { APPLICATION, AT_RESOURCE, counter, type Line, ONSET, once } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar } from './sidecar-lines.js';
import { eventTime, inOtherCluster, scrapedOnce } from './time-lines.js';

const inIncident = (minute = ONSET, resource = 'stock') => [
  eventTime('lost', minute, resource),
  eventTime('incident', minute, resource),
];
const counted = (detected_by: string, minute = ONSET, more = {}): Line =>
  counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by, ...more }, once(1, minute));

const IN_INCIDENT = {
  'a restart': inIncident(),
  'only the time of a failover is known': [eventTime('failover')],
  'the pod is gone after one scrape': inIncident().map(scrapedOnce),
  'its count comes two minutes later, and stays in the window for longer': [
    ...inIncident(),
    counted('renew', ONSET + 2),
  ],
  'a sidecar that missed the restart dates it 24 s later': [
    ...inIncident(),
    ...atSidecar(1, eventTime('lost', ONSET + 0.4)),
  ],
  'another kind of event follows': [...inIncident(), eventTime('fence_regression', ONSET + 0.9)],
};

const ON_ITS_OWN = {
  'the resource loses another lock 48 s after the incident': [
    eventTime('incident'),
    eventTime('lost', ONSET + 0.8),
  ],
  'the incident hit another resource': [eventTime('incident', ONSET, 'order'), eventTime('lost')],
  'the incident was in another cluster': [inOtherCluster(eventTime('incident')), eventTime('lost')],
  'an application counts a loss long after the incident': [
    ...inIncident(ONSET - 50),
    counted('release', ONSET, APPLICATION),
  ],
  'a failover is counted without its time': [counted('failover')],
};

/**
 * RedisLockLost has one rule for losses in an incident of Redis, such as a restart, and one for all other losses.
 * Derives from the basic test `lost` the tests that each loss fires the right rule, and never the other.
 */
export function incidentProofs(lost: Proof): Proof[] {
  const policy = policyLine({ page: lost.labels.page ?? 'true' });
  const withPolicy = (cases: Record<string, Line[]>) =>
    Object.fromEntries(Object.entries(cases).map(([name, lines]) => [name, [...lines, policy]]));
  const variant = (name: string) => (lost.variant ? `${name}-${lost.variant}` : name);
  return [
    {
      ...lost,
      variant: variant('in-incident'),
      why: 'The exporter has published the loss as part of an incident, in the third half hour.',
      lines: [...inIncident(), policy],
      labels: { ...lost.labels, after_incident: 'true', time_slot: '2' },
      says: 'a lock was lost while its holder could not use Redis, or around a restart, failover or flush.',
      only: 'after_incident="true"',
      alsoFires: withPolicy(IN_INCIDENT),
      silent: withPolicy(ON_ITS_OWN),
      skip: { traffic: 'a time does not depend on traffic' },
    },
    {
      ...lost,
      variant: variant('on-its-own'),
      why: 'Every other loss has its own page.',
      only: 'after_incident="false"',
      alsoFires: withPolicy(ON_ITS_OWN),
      silent: withPolicy(IN_INCIDENT),
    },
  ];
}
