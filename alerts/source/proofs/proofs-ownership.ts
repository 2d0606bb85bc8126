import type { PagingEvent } from '../../../exporter/model/paging-events.js';
import { AT_RESOURCE, AT_STORE, counter, fault, type Line, ONSET, once } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { eventTime, fromOnset, inOtherCluster, scrapedOnce, timeCases } from './time-lines.js';

const NO_PAGE = { page: 'false' };

/** Tests of the alerts on single events. In the basic case, a counter rises by one after a quiet hour. */
export const OWNERSHIP_PROOFS: readonly Proof[] = [
  ...pageAndTicket({
    alert: 'Overlap',
    kind: 'overlap',
    counter: 'redis_lock_overlaps_total',
    labels: { severity: 'critical', subject: 'ownership' },
    says: 'a second holder got the lock while the first still worked.',
  }),
  ...pageAndTicket({
    alert: 'Lost',
    kind: 'lost',
    counter: 'redis_lock_lost_total',
    more: { detected_by: 'deadline' },
    labels: { severity: 'critical', subject: 'ownership', after_incident: 'false' },
    says: 'a lock ended while its holder was alive and had not released it.',
    silent: {
      'a hold given up on purpose at maxHoldMs': [
        counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by: 'max_hold' }, once()),
      ],
    },
  }),
  splitBrain(),
  ...failover(),
  massLost(),
  ...pageAndTicket({
    alert: 'FenceRegression',
    kind: 'fence_regression',
    counter: 'redis_lock_fence_regressions_total',
    labels: { severity: 'critical', subject: 'fencing' },
    says: 'a grant got a fencing token that is not above an earlier one.',
  }),
  ...pageAndTicket({
    alert: 'DuplicateExecution',
    kind: 'duplicate',
    counter: 'redis_lock_duplicate_executions_total',
    more: { absorbed: 'false' },
    labels: { severity: 'critical', subject: 'fencing' },
    says: 'an action ran twice and nothing made the second one harmless.',
    silent: {
      'an event of another kind': [eventTime('fence_regression')],
      'a duplicate that was absorbed': [
        counter('redis_lock_duplicate_executions_total', { ...AT_RESOURCE, absorbed: 'true' }, once()),
      ],
    },
  }),
  event({
    alert: 'ReleaseNotOwned',
    variant: 'expired',
    counter: 'redis_lock_release_not_owned_total',
    more: { cause: 'expired' },
    labels: { severity: 'warning', page: 'false', subject: 'ownership', cause: 'expired' },
    says: 'a release found the lock gone (cause expired). The lease is shorter than the work, or the key was deleted.',
  }),
  event({
    alert: 'ReleaseNotOwned',
    variant: 'stolen',
    counter: 'redis_lock_release_not_owned_total',
    more: { cause: 'stolen' },
    labels: { severity: 'warning', page: 'false', subject: 'ownership', cause: 'stolen' },
    says: 'a release found the lock in the hands of another (cause stolen). The lease is shorter than the work, or the key was deleted.',
  }),
  event({
    alert: 'GhostHolder',
    counter: 'redis_lock_ghost_holders_total',
    labels: { severity: 'warning', page: 'false', subject: 'ownership' },
    says: 'a hold was reported as live although Redis holds no such key, or the key has another owner. The client does not know yet: its work continues unprotected.',
  }),
  event({
    alert: 'AbandonedTakenOver',
    counter: 'redis_lock_abandoned_total',
    more: { taken_over: 'true' },
    labels: { severity: 'warning', page: 'false', subject: 'ownership' },
    says: 'a holder fell silent beyond the end of its lease, and another now holds the lock. If the silent holder is still working, this is an overlap that nobody can prove yet.',
    silent: {
      'a silent holder that nobody followed: its process has died': [
        counter('redis_lock_abandoned_total', { ...AT_RESOURCE, taken_over: 'false' }, once()),
      ],
    },
  }),
  event({
    alert: 'FenceRejections',
    counter: 'redis_lock_fence_rejections_total',
    labels: { severity: 'warning', page: 'false', subject: 'fencing' },
    says: 'a write was refused because a later fencing token had been seen. The data is safe; the lock in front of it is not.',
  }),
];

/** The line of an exporter that went away 25 minutes before the onset. */
function goneEarly(line: Line): Line {
  return { ...line, values: line.values.map((value, now) => (now <= ONSET - 25 ? value : '_')) };
}

interface EventCase extends Pick<Proof, 'alert' | 'labels' | 'says'> {
  variant?: string;
  counter: string;
  /** The event's label `kind` in `redis_lock_last_event_timestamp_seconds`, if exporters publish its time. */
  kind?: PagingEvent;
  /** How long it keeps firing after the window. Default 15. */
  keepMinutes?: number;
  /** Labels of the alert's scope. Default: those of a resource. */
  at?: Readonly<Record<string, string>>;
  /** Labels of the counter in addition to those in `at`. */
  more?: Readonly<Record<string, string>>;
  silent?: Proof['silent'];
  policy?: readonly Line[];
}

function event(given: EventCase): Proof {
  const labels = { ...(given.at ?? AT_RESOURCE), ...given.more };
  const policy = given.policy ?? [];
  const times = given.kind && timeCases(given.kind, policy);
  const keep = given.keepMinutes ?? 15;
  const line = (growth: (minute: number) => number) => counter(given.counter, labels, growth);
  return {
    alert: given.alert,
    ...(given.variant === undefined ? {} : { variant: given.variant }),
    why: `One event is enough. It is seen for the window of 15 minutes, and kept for another ${keep}.`,
    lines: [line(once()), ...policy],
    notYet: ONSET - 1,
    // A ticket waits for one more evaluation, in which a page may explain it.
    firesAt: given.kind ? ONSET : ONSET + 1,
    stillAt: ONSET + 12 + keep,
    goneAt: ONSET + 16 + keep,
    labels: { signal: 'event', ...given.labels },
    scope: 'resource',
    says: given.says,
    seenBy: 'exporter 10.0.0.1:9722',
    silent: {
      ...times?.silent,
      'an old event, counted before': [line(() => 0)].map(({ values, ...rest }) => ({
        ...rest,
        values: values.map(() => 5),
      })),
      ...Object.fromEntries(
        Object.entries(given.silent ?? {}).map(([name, lines]) => [name, [...lines, ...policy]]),
      ),
    },
    alsoFires: {
      ...times?.fires,
      ...(given.kind && {
        'the exporter’s clock is 20 minutes behind': [
          line(once()),
          fromOnset(eventTime(given.kind, ONSET - 20)),
          ...policy,
        ],
      }),
      'the exporter counted five before': [line((minute) => (minute === 1 ? 5 : once()(minute))), ...policy],
      ...(policy.length === 0
        ? {}
        : { 'its policy was last seen 25 minutes ago': [line(once()), ...policy.map(goneEarly)] }),
    },
  };
}

function pageAndTicket(given: EventCase): Proof[] {
  const both = { keepMinutes: 20, ...given };
  const page = { ...both, labels: { ...given.labels, page: 'true' } };
  const ticket = { ...both, labels: { ...given.labels, page: 'false' }, policy: [policyLine(NO_PAGE)] };
  return [event(page), event({ ...ticket, variant: 'no-page' })];
}

function splitBrain(): Proof {
  const split = (certain: boolean) =>
    counter('redis_lock_split_brains_total', { ...AT_STORE, certain: String(certain) }, once());
  const proof = event({
    alert: 'SplitBrain',
    kind: 'split_brain',
    counter: 'redis_lock_split_brains_total',
    keepMinutes: 20,
    at: AT_STORE,
    more: { certain: 'true' },
    labels: { severity: 'critical', page: 'true', subject: 'ownership' },
    says: 'two masters granted one lock to two holders, and both were confirmed. No lock of this store is safe as long as that lasts.',
    silent: { 'one that is only likely: the clocks of the two servers may explain it': [split(false)] },
  });
  return { ...proof, scope: 'store' };
}

function lostBy(by: string, resource = 'stock'): Line {
  return counter('redis_lock_lost_total', { ...AT_STORE, resource, detected_by: by }, once());
}

function failover(): Proof[] {
  const common = {
    alert: 'Failover',
    kind: 'failover' as const,
    counter: 'redis_lock_lost_total',
    more: { detected_by: 'failover' },
    says: 'a failover lost locks, so others could take them while their holders worked. The findings list the keys and their holders.',
  };
  const silent = { 'another loss': [lostBy('release')] };
  const page = event({
    ...common,
    keepMinutes: 20,
    labels: { severity: 'critical', page: 'true', subject: 'ownership', after_incident: 'true' },
    silent,
  });
  const ticket = event({
    ...common,
    variant: 'no-page',
    labels: { severity: 'warning', page: 'false', subject: 'ownership' },
    policy: [policyLine(NO_PAGE)],
    silent,
  });
  const many = { 'two resources are one page': [lostBy('failover'), lostBy('failover', 'order')] };
  const lines = [...page.lines, policyLine({ team: 'shop' }), policyLine(NO_PAGE, 'order')];
  return [
    { ...page, lines, alsoFires: { ...page.alsoFires, ...many } },
    { ...ticket, firesAt: ONSET + 1 },
  ].map(({ seenBy: _, ...proof }) => ({
    ...proof,
    scope: 'store',
    lookedUp: { resources: 'stock' },
  }));
}

function massLost(): Proof {
  const lost = (resource: string, growth = once()) =>
    counter('redis_lock_lost_total', { ...AT_STORE, resource, detected_by: 'renew' }, growth);
  const resources = (count: number) => Array.from({ length: count }, (_, n) => `r${n + 1}`);
  const times = (...minutesBefore: number[]) =>
    minutesBefore.map((minutes, n) => fromOnset(eventTime('lost', ONSET - minutes, `r${n + 1}`)));
  return {
    alert: 'MassLost',
    why: 'Five resources of one store within five minutes.',
    lines: [
      ...times(0, 0, 0, 0, 0),
      policyLine({ team: 'shop' }, 'r1'),
      eventTime('lost', ONSET, 'order'),
      policyLine(NO_PAGE, 'order'),
    ],
    notYet: ONSET - 1,
    firesAt: ONSET,
    stillAt: ONSET + 43,
    goneAt: ONSET + 46,
    labels: { severity: 'critical', page: 'true', subject: 'ownership', signal: 'event' },
    scope: 'store',
    says: '5 resources lost locks within 5m. Each loss also pages its team.',
    lookedUp: { resources: 'order, r1, r2, r3, r4, r5' },
    skip: { traffic: 'a time does not depend on traffic' },
    seenBy: 'exporter 10.0.0.1:9722',
    alsoFires: {
      'applications have counted them': resources(5).map((name) => lost(name)),
      'one scrape of their times': times(0, 0, 0, 0, 0).map(scrapedOnce),
      'another cluster has a later loss': [...times(9, 9, 9, 9, 9), ...times(0).map(inOtherCluster)],
      'Prometheus was away for ten minutes': times(10, 9, 8, 7, 6),
    },
    silent: {
      'a new Prometheus finds five losses that were minutes apart': times(8, 6, 4, 2, 0),
      'a new Prometheus finds them 16 minutes later': times(16, 16, 16, 16, 16),
      'four resources': resources(4).map((name) => lost(name)),
      'five resources, of which one must not page': [
        ...resources(5).map((name) => lost(name)),
        policyLine(NO_PAGE, 'r5'),
      ],
      'five losses of one resource': [lost('r1', once(5))],
      'five resources, one after the other': resources(5).map((name, n) =>
        lost(name, once(1, ONSET + 6 * n)),
      ),
      'five resources in a failover, which has its own page': resources(5).map((name) =>
        lostBy('failover', name),
      ),
      'the times of five other events': resources(5).map((name) => eventTime('overlap', ONSET, name)),
      'five given up on purpose': resources(5).map((resource) =>
        counter('redis_lock_lost_total', { ...AT_STORE, resource, detected_by: 'max_hold' }, fault(0, 1)),
      ),
    },
  };
}
