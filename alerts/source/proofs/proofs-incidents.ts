import { APPLICATION, AT_RESOURCE, counter, type Line, ONSET, once } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { eventTime, inOtherCluster } from './time-lines.js';

const failover = (minutesBefore: number) => eventTime('failover', ONSET - minutesBefore, 'order');
const losses = (...minutesBefore: number[]) =>
  minutesBefore.map((minutes, n) => eventTime('lost', ONSET - minutes, `r${n}`));
const counted = (detected_by: string, growth: (minute: number) => number, more = {}): Line =>
  counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by, ...more }, growth);

/** Which losses get the label that keeps the page of an incident from muting them. */
export function afterIncident(lost: Proof): Proof {
  const loss = eventTime('lost');
  const twice = (minute: number) => once()(minute) + once(1, ONSET - 10)(minute);
  return {
    ...lost,
    variant: 'after-incident',
    why: 'A loss ten minutes after a failover is no part of it.',
    lines: [failover(10), loss, policyLine({}, 'order')],
    labels: { ...lost.labels, after_incident: 'true' },
    only: 'after_incident="true"',
    alsoFires: {
      'six minutes after a failover': [failover(6), loss],
      'while the page of the incident may still be open': [failover(46), loss],
      'ten minutes after a mass loss': [...losses(10, 10, 10, 10, 10), loss],
      'a late holder does not prolong the mass loss': [...losses(8, 8, 8, 8, 8, 4), loss],
      'an older exporter has counted the failover': [counted('failover', once(1, ONSET - 10)), loss],
      'the count of the failover comes late': [
        eventTime('failover', ONSET - 6),
        counted('failover', once(1, ONSET - 4)),
        loss,
      ],
      'an application has counted a loss in the incident too': [
        failover(10),
        counted('release', twice, APPLICATION),
      ],
    },
    silent: {
      'five minutes after a failover': [failover(5), loss],
      'its count comes a minute later': [failover(5), loss, counted('renew', once(1, ONSET + 1))],
      'an application counts it in the incident': [failover(4), counted('release', once(), APPLICATION)],
      'before a failover': [failover(-1), loss],
      'after the page of the incident has ended': [failover(51), loss],
      'a failover that pages nobody': [failover(10), policyLine({ page: 'false' }, 'order'), loss],
      'a failover of another store': [
        { ...failover(10), labels: { ...failover(10).labels, store: 'jobs' } },
        loss,
      ],
      'a failover in another cluster': [inOtherCluster(failover(10)), loss],
      'a late holder of a mass loss': [...losses(4, 4, 4, 4, 4), loss],
      'four losses are no incident': [...losses(10, 10, 10, 10), loss],
    },
    skip: { traffic: 'a time does not depend on traffic' },
  };
}
