import {
  APPLICATION,
  AT_RESOURCE,
  AT_STORE,
  counter,
  during,
  fault,
  gauge,
  type Line,
  MINUTES,
  ONSET,
  once,
  TARGET,
} from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar } from './sidecar-lines.js';
import { eventTime, timeCases } from './time-lines.js';

export const WARNING = { severity: 'warning', page: 'false', signal: 'state' };
const SECOND = { instance: '10.0.0.2:9722' };
const OTHER_STORE = { ...TARGET, ...SECOND, store: 'jobs' };
const LISTED = gauge('redis_lock_resource_listed', AT_RESOURCE, () => 1);
const OVERRUNS_ONLY = gauge('redis_lock_resource_overruns_only', AT_RESOURCE, () => 1);
const TRACED = gauge('redis_lock_resource_source_info', { ...AT_RESOURCE, source: 'trace' }, () => 1);
const SELF_REPORTED = gauge(
  'redis_lock_resource_source_info',
  { ...AT_RESOURCE, ...APPLICATION, source: 'application' },
  () => 1,
);
const LIBRARY = gauge('redis_lock_resource_library_info', { ...AT_RESOURCE, library: 'redis-py' }, () => 1);
const GUESSED = gauge(
  'redis_lock_resource_library_info',
  { ...AT_RESOURCE, library: 'redis-py', guessed: 'true' },
  () => 1,
);
const WATCHED = gauge('redis_lock_resource_source_info', { ...AT_RESOURCE, source: 'watch' }, () => 1);
const OVERRUN = counter('redis_lock_overruns_total', AT_RESOURCE, once(1, 100));
export const IS_GAUGE = { traffic: 'it depends on a state, not on traffic' };

/** Tests of the alerts on what the exporter sees in Redis itself. */
export const REDIS_PROOFS: readonly Proof[] = [
  redisDown(),
  {
    alert: 'SampleStale',
    why: 'The last good sample was taken in minute 70; it is too old from minute 76 on, for 5 minutes.',
    lines: [gauge('redis_lock_sample_timestamp_seconds', AT_STORE, (now) => Math.min(now, ONSET) * 60)],
    notYet: 79,
    firesAt: 83,
    labels: { ...WARNING, subject: 'redis' },
    scope: 'store',
    says: 'the last good sample is 13m 0s old. Keys without expiry, orphans, ghosts and expiries are not seen.',
    silent: {
      'samples that are always five minutes old': [
        gauge('redis_lock_sample_timestamp_seconds', AT_STORE, (now) => (now - 5) * 60),
      ],
      'a second exporter samples on': [
        gauge('redis_lock_sample_timestamp_seconds', AT_STORE, (now) => Math.min(now, ONSET) * 60),
        gauge('redis_lock_sample_timestamp_seconds', { ...AT_STORE, ...SECOND }, (now) => now * 60),
      ],
    },
    alsoFires: {
      'sidecars sample on, which know the locks of their pods only': [
        gauge('redis_lock_sample_timestamp_seconds', AT_STORE, (now) => Math.min(now, ONSET) * 60),
        gauge('redis_lock_store_info', { ...AT_STORE, mode: 'sweep' }, () => 1),
        gauge('redis_lock_sample_timestamp_seconds', { ...AT_STORE, ...SECOND }, (now) => now * 60),
        gauge('redis_lock_store_info', { ...AT_STORE, ...SECOND, mode: 'held' }, () => 1),
      ],
      'a shard samples on, in a process that scans another store': [
        gauge('redis_lock_sample_timestamp_seconds', AT_STORE, (now) => Math.min(now, ONSET) * 60),
        gauge('redis_lock_store_info', { ...AT_STORE, mode: 'sweep' }, () => 1),
        gauge('redis_lock_sample_timestamp_seconds', { ...AT_STORE, ...SECOND }, (now) => now * 60),
        gauge('redis_lock_store_info', { ...AT_STORE, ...SECOND, mode: 'held' }, () => 1),
        gauge('redis_lock_sample_timestamp_seconds', OTHER_STORE, (now) => now * 60),
        gauge('redis_lock_store_info', { ...OTHER_STORE, mode: 'sweep' }, () => 1),
      ],
    },
    skip: IS_GAUGE,
  },
  {
    alert: 'SampleTruncated',
    why: 'Truncated from minute 70 on.',
    lines: [
      gauge('redis_lock_sample_truncated', AT_STORE, fault(0, 1)),
      gauge('redis_lock_sample_incomplete', { ...AT_STORE, reason: 'node_failed' }, () => 1),
    ],
    notYet: 83,
    firesAt: 86,
    labels: { ...WARNING, subject: 'redis' },
    scope: 'store',
    says: 'for a long time no sample read every key itself. What it did not reach is not monitored.',
    lookedUp: { reasons: 'node_failed' },
    silent: {
      'truncated for ten minutes': [gauge('redis_lock_sample_truncated', AT_STORE, fault(0, 1, 80))],
    },
    skip: IS_GAUGE,
  },
  ...withoutExpiry(),
  {
    alert: 'OrphanKeys',
    why: 'One orphan from minute 70 on.',
    lines: [gauge('redis_lock_orphan_keys', AT_RESOURCE, fault(0, 1))],
    notYet: 78,
    firesAt: 81,
    labels: { ...WARNING, subject: 'expiry' },
    scope: 'resource',
    says: 'keys belong to clients that have fallen silent. Such keys: 1. Nobody will release them; each blocks its lock until it expires.',
    silent: {
      'an orphan that expires within six minutes': [
        gauge('redis_lock_orphan_keys', AT_RESOURCE, fault(0, 1, 76)),
      ],
    },
    skip: IS_GAUGE,
  },
  {
    alert: 'ZombieRenewal',
    why: 'One renewal every minute from minute 70 to 99.',
    lines: [counter('redis_lock_zombie_renewals_total', AT_RESOURCE, fault(0, 1, 100))],
    notYet: 78,
    firesAt: 81,
    stillAt: 102,
    goneAt: 105,
    labels: { ...WARNING, subject: 'renewal' },
    scope: 'resource',
    says: 'a lock was renewed after its holder had released it or said goodbye. A watchdog is still running and blocks the lock forever.',
    silent: {
      'one renewal that crossed the release': [
        counter('redis_lock_zombie_renewals_total', AT_RESOURCE, fault(0, 1, 71)),
      ],
    },
  },
  {
    alert: 'ForeignExpired',
    why: '20 ends in an hour are the floor; 6 % of them were at the expiry.',
    lines: foreign(0.334, 0.02004),
    notYet: 130,
    firesAt: 140,
    labels: { ...WARNING, subject: 'foreign' },
    scope: 'resource',
    says: '6% of the locks ended at their expiry: their holders crashed, or worked on without the lock.',
    silent: {
      'their clients report the losses themselves': foreign(10, 10, 0),
      'a reported loss has paged': [...foreign(10, 10), loss(ONSET + 10), loss(ONSET + 60, 'renew')],
      'an overrun has paged': [
        ...foreign(10, 10),
        counter('redis_lock_overruns_total', AT_RESOURCE, fault(0, 1)),
        LISTED,
        policyLine({}),
      ],
      'the ticket of the store covers it': [...foreign(10, 10), LISTED, OVERRUNS_ONLY],
      'exactly 5 %': foreign(100, 5),
      'all of 19 ends in the window': foreign(19 / 60, 19 / 60),
      'a cron lock is left to expire on purpose': [...foreign(10, 10), policyLine({ kind: 'cron' })],
      'a leader': [...foreign(10, 10), policyLine({ kind: 'leader' })],
      'a lock that was never seen released': [...foreign(10, 10), policyLine({ kind: 'unknown' })],
    },
    alsoFires: {
      'a listed resource': [...foreign(0.334, 0.02004), LISTED],
      'only overruns page, but nobody listed it': [...foreign(0.334, 0.02004), OVERRUNS_ONLY],
      'a hold was given up on purpose': [...foreign(0.334, 0.02004), loss(100, 'max_hold')],
      'an overrun of a resource that nobody listed': [...foreign(0.334, 0.02004), OVERRUN, policyLine({})],
      'an overrun of another kind of resource': [
        ...foreign(0.334, 0.02004),
        OVERRUN,
        LISTED,
        policyLine({ kind: 'try' }),
      ],
      'a second exporter looks at the same Redis': [
        ...foreign(0.334, 0.02004),
        ...atSecond(foreign(0.334, 0.02004)),
      ],
      'a sidecar sees the many locks of its pod released': [
        ...foreign(0.334, 0.02004),
        ...atSecond(foreign(100, 0)),
      ],
    },
  },
  {
    alert: 'LikelyLost',
    why: 'A failover in minute 70 after which locks of two resources were missing is one ticket.',
    lines: ['stock', 'order'].map((resource) =>
      counter('redis_lock_likely_lost_total', { ...AT_STORE, resource }, once()),
    ),
    notYet: 69,
    firesAt: 71,
    stillAt: ONSET + 27,
    goneAt: ONSET + 31,
    labels: { ...WARNING, signal: 'event', subject: 'ownership' },
    scope: 'store',
    says: 'locks probably ended while their holders were still at work, but there is no proof. The findings name the locks, their holders and the cause.',
    silent: {
      'ends that are only unknown': [
        counter('redis_lock_observed_unknown_ends_total', AT_RESOURCE, once(10)),
      ],
    },
  },
  exporterRefused(),
  notWatched(),
  notTraced(),
  unfollowed(),
  cannotPage(),
  ...overrun(),
  ...locksExpired(),
];

/** One loss in this minute, counted by the application. */
function loss(minute: number, detected_by = 'release'): Line {
  return counter('redis_lock_lost_total', { ...AT_RESOURCE, ...APPLICATION, detected_by }, once(1, minute));
}

/** A gauge that has one series at a time, and is 1 only with the reason `ok`. */
function byReason(
  metric: string,
  reasonAt: (now: number) => string,
  instance = TARGET.instance ?? '',
): Line[] {
  const reasons = new Set(Array.from({ length: MINUTES + 1 }, (_, now) => reasonAt(now)));
  return [...reasons].map((reason) =>
    during(
      gauge(metric, { ...AT_STORE, instance, reason }, () => Number(reason === 'ok')),
      (now) => reasonAt(now) === reason,
    ),
  );
}

function notWatched(): Proof {
  const watching = (reasonAt: (now: number) => string, instance?: string) =>
    byReason('redis_lock_watching', reasonAt, instance);
  const until = (end: number, reason: string) => (now: number) => (now >= ONSET && now < end ? reason : 'ok');
  const changing = (now: number) => until(90, now % 2 === 0 ? 'too_many_changes' : 'lagging')(now);
  const always = (reason: string) => [`always ${reason}`, watching(() => reason)];
  return {
    alert: 'NotWatched',
    why: 'Not watched from minute 70 to 89, for changing reasons. That is most of the window from minute 72 on, for 5 minutes.',
    lines: [...watching(changing), ...byReason('redis_lock_up', () => 'ok')],
    notYet: 75,
    firesAt: 77,
    stillAt: 95,
    goneAt: 97,
    labels: { ...WARNING, subject: 'redis' },
    scope: 'store',
    says: 'for 5m or longer, some or all selected locks were only scanned now and then, most of the time. A lost lock would probably not page.',
    lookedUp: { reasons: 'lagging, too_many_changes' },
    alsoFires: {
      ...Object.fromEntries(['starting', 'refused', 'partly', 'patterns'].map(always)),
      'Redis refuses the exporter': [...watching(changing), ...byReason('redis_lock_up', () => 'no_auth')],
      'every fourth scrape finds it watching': watching((now) => (now % 4 === 1 ? 'ok' : changing(now))),
    },
    silent: {
      'the prefixes were learned': watching(() => 'learned'),
      'a restart': watching(until(ONSET + 1, 'starting')),
      'one burst of four minutes': watching(until(ONSET + 4, 'too_many_changes')),
      'a short burst every four minutes': watching((now) => (now % 4 === 0 ? 'partly' : 'ok')),
      'one of three exporters watches': [
        ...watching(() => 'refused'),
        ...watching(() => 'refused', SECOND.instance),
        ...watching(() => 'ok', '10.0.0.3:9722'),
      ],
      'Redis is down': [
        ...watching(until(100, 'starting')),
        ...byReason('redis_lock_up', until(99, 'connection')),
      ],
    },
    skip: IS_GAUGE,
  };
}

function cannotPage(): Proof {
  const paging = (reasonAt: (now: number) => string, instance?: string, resource = 'stock') =>
    byReason('redis_lock_loss_would_page', reasonAt, instance).map((line) => ({
      ...line,
      labels: { ...line.labels, resource },
    }));
  const until = (end: number, reason: string) => (now: number) => (now >= ONSET && now < end ? reason : 'ok');
  const changing = (now: number) => until(MINUTES + 1, now % 2 === 0 ? 'churn' : 'refused')(now);
  return {
    alert: 'CannotPage',
    why: 'Unable from minute 70 on, for changing reasons. That is most of the window from minute 75 on, for an hour.',
    lines: [...paging(changing), ...paging(() => 'ok', undefined, 'order')],
    notYet: 134,
    firesAt: 135,
    labels: { ...WARNING, subject: 'redis' },
    scope: 'store',
    says: 'for 1h or longer, a loss would not have paged in resources that are meant to page. Such resources: 1.',
    lookedUp: { reasons: 'churn, refused' },
    alsoFires: {
      'it is able in every fourth scrape': paging((now) => (now % 4 === 1 ? 'ok' : 'churn')),
      'a second exporter is unable too': [
        ...paging(() => 'churn'),
        ...paging(() => 'replica', SECOND.instance),
      ],
    },
    silent: {
      'the settings ask for no page': paging(() => 'settings'),
      'churn for fifty minutes': paging(until(ONSET + 50, 'churn')),
      'able in two of three scrapes': paging((now) => (now % 3 === 0 ? 'churn' : 'ok')),
      'one of three exporters would page': [
        ...paging(() => 'refused'),
        ...paging(() => 'refused', SECOND.instance),
        ...paging(() => 'ok', '10.0.0.3:9722'),
      ],
    },
    skip: IS_GAUGE,
  };
}

function unfollowed(): Proof {
  const expiries = (count: number) =>
    counter('redis_lock_trace_unfollowed_expiries_total', { ...AT_STORE, reason: 'moved' }, once(count));
  return {
    alert: 'NotTraced',
    variant: 'unfollowed',
    why: 'The slot of one expired lock moved while its holder was awaited, in minute 70.',
    lines: [expiries(1)],
    notYet: 69,
    firesAt: 71,
    stillAt: ONSET + 27,
    goneAt: ONSET + 31,
    labels: { ...WARNING, subject: 'redis', signal: 'event' },
    scope: 'store',
    says: 'locks expired, and the trace did not wait for their holders. A loss among them would not have paged.',
    lookedUp: { reasons: 'moved' },
    silent: { 'every holder was awaited': [expiries(0)] },
  };
}

function notTraced(): Proof {
  const tracing = (end: number, reason: string) =>
    byReason('redis_lock_tracing', (now) => (now >= ONSET && now < end ? reason : 'ok'));
  return {
    ...notWatched(),
    alert: 'NotTraced',
    why: 'Above the budget from minute 70 to 89. That is most of the window from minute 72 on, for 5 minutes.',
    lines: [...tracing(90, 'over_budget'), ...byReason('redis_lock_up', () => 'ok')],
    says: 'for 5m or longer, the trace was off or had fallen back most of the time. A late holder may look like a dead one.',
    lookedUp: { reasons: 'over_budget' },
    alsoFires: {
      'MONITOR is refused': byReason('redis_lock_tracing', () => 'refused'),
      'Redis refuses the exporter': [
        ...tracing(90, 'starting'),
        ...byReason('redis_lock_up', () => 'no_auth'),
      ],
    },
    silent: {
      'Redis is down': [
        ...tracing(100, 'starting'),
        ...byReason('redis_lock_up', (now) => (now >= ONSET && now < 99 ? 'connection' : 'ok')),
      ],
      'one of three exporters traces': [
        ...byReason('redis_lock_tracing', () => 'refused'),
        ...byReason('redis_lock_tracing', () => 'refused', SECOND.instance),
        ...byReason('redis_lock_tracing', () => 'ok', '10.0.0.3:9722'),
      ],
      'one burst of four minutes': tracing(ONSET + 4, 'over_budget'),
    },
  };
}

function redisDown(): Proof {
  const up = (reason: string, value: (now: number) => number, more = {}) =>
    gauge('redis_lock_up', { ...AT_STORE, reason, ...more }, value);
  const back = 85;
  const isDown = (now: number) => now >= ONSET && now < back;
  const ok = during(
    up('ok', () => 1),
    (now) => !isDown(now),
  );
  const down = during(
    up('connection', () => 0),
    isDown,
  );
  return {
    alert: 'RedisDown',
    why: 'The last good sample was in minute 69; two minutes later nothing good is in the window, for 2 minutes. Good again from 85 on.',
    lines: [ok, down],
    notYet: 72,
    firesAt: 75,
    stillAt: back - 1,
    goneAt: back,
    labels: { severity: 'critical', page: 'true', signal: 'state', subject: 'redis' },
    scope: 'store',
    says: 'no sample succeeded for 4m or longer: callers very likely get no locks, and held ones cannot be extended.',
    lookedUp: { reasons: 'connection' },
    silent: {
      'a wrong password': byReason('redis_lock_up', (now) => (now < ONSET ? 'ok' : 'no_auth')),
      'a restart without permissions': byReason('redis_lock_up', (now) =>
        now % 5 === 0 ? 'starting' : 'no_permission',
      ),
      'every second sample fails': [up('ok', (now) => now % 2)],
      'one of two exporters cannot reach it': [up('connection', () => 0), up('ok', () => 1, SECOND)],
    },
    skip: IS_GAUGE,
  };
}

function exporterRefused(): Proof {
  const up = (reason: string, end = 90) =>
    byReason('redis_lock_up', (now) => (now >= ONSET && now < end ? reason : 'ok'));
  return {
    alert: 'ExporterRefused',
    why: 'The password is refused from minute 70 to 89, and the alert waits for 5 minutes.',
    lines: up('no_auth'),
    notYet: 74,
    firesAt: 76,
    stillAt: 89,
    goneAt: 93,
    labels: { ...WARNING, subject: 'access' },
    scope: 'store',
    says: 'Redis is running, but refuses an exporter. That exporter cannot read the locks, so silence does not mean that they are safe.',
    lookedUp: { reasons: 'no_auth' },
    alsoFires: {
      'a permission is missing': up('no_permission'),
      'another exporter is let in': [
        ...up('no_auth'),
        ...byReason('redis_lock_up', () => 'ok', SECOND.instance),
      ],
    },
    silent: {
      'Redis is down': up('connection'),
      'a password is rotated within two minutes': up('no_auth', ONSET + 2),
    },
    skip: IS_GAUGE,
  };
}

function withoutExpiry(): Proof[] {
  const endless = (value: (now: number) => number) =>
    gauge('redis_lock_keys_without_expiry', AT_RESOURCE, value);
  const reporting = (value: (now: number) => number) =>
    gauge('redis_lock_reporting_keys_without_expiry', AT_RESOURCE, value);
  const troubled = (reason: string) =>
    during(
      gauge('redis_lock_troubled_keys', { ...AT_RESOURCE, reason }, () => 1),
      (now) => now >= ONSET,
    );
  const common = {
    alert: 'WithoutExpiry',
    lines: [endless(fault(0, 1))],
    notYet: 73,
    firesAt: 76,
    scope: 'resource',
    skip: IS_GAUGE,
  } as const;
  const required = (page: 'true' | 'false'): Proof => ({
    ...common,
    variant: page === 'true' ? 'required' : 'required-no-page',
    why: 'The policy requires an expiry: one key without from minute 70 on.',
    lines: [endless(fault(0, 1)), reporting(fault(0, 1)), policyLine({ expiry: 'required', page })],
    labels: { severity: 'critical', page, signal: 'state', subject: 'expiry' },
    says: 'a key has no expiry, and the policy of this resource requires one. Such keys: 1.',
    silent: {
      'for three minutes': [endless(fault(0, 1, 73)), policyLine({ expiry: 'required', page })],
      'keys of other libraries without expiry where none is required': [
        endless(() => 5),
        policyLine({ page }),
      ],
    },
  });
  return [
    {
      ...common,
      why: 'One key of a reporting client without expiry from minute 70 on.',
      lines: [reporting(fault(0, 1))],
      labels: { ...WARNING, subject: 'expiry' },
      says: 'a lock has no expiry, so it blocks everybody if its holder dies. Such keys: 1.',
      alsoFires: {
        'a lock of a listed resource': [troubled('no_expiry'), LISTED, policyLine({})],
        'a sidecar knows the key, and another exporter does not': [
          reporting(() => 0),
          ...atSecond([reporting(fault(0, 1))]),
        ],
      },
      silent: {
        'for three minutes': [reporting(fault(0, 1, 73))],
        'keys that nobody listed may be meant to live forever': [troubled('no_expiry'), reporting(() => 0)],
        'its library works without expiries': [endless(() => 5), LISTED],
        'a stuck holder of a listed resource': [troubled('stuck'), LISTED],
        'the policy says that it needs none': [troubled('no_expiry'), LISTED, policyLine({ expiry: 'none' })],
      },
    },
    required('true'),
    required('false'),
  ];
}

function overrun(): Proof[] {
  const overruns = (count: number) => counter('redis_lock_overruns_total', AT_RESOURCE, once(count));
  const proof = (page: 'true' | 'false'): Proof => ({
    alert: 'Overrun',
    why: `One lock of a listed mutex with page: ${page} expired in minute 70, and its holder was alive.`,
    lines: [overruns(1), LISTED, page === 'true' ? LIBRARY : GUESSED, policyLine({ page })],
    runbook: 'Lost',
    notYet: 69,
    firesAt: 71,
    stillAt: ONSET + 32,
    goneAt: ONSET + 36,
    labels: { severity: 'critical', signal: 'event', subject: 'foreign', page },
    scope: 'resource',
    says: `a lock ended while its holder was alive and had not released it.`,
    lookedUp: { library: `${page === 'true' ? '' : 'perhaps '}redis-py` },
    alsoFires: {
      ...timeCases('overrun', [LISTED, policyLine({ page })]).fires,
      'with page-on: overruns': [overruns(1), LISTED, OVERRUNS_ONLY, policyLine({ page })],
      'the loss is reported a minute later': [overruns(1), loss(ONSET + 1), LISTED, policyLine({ page })],
      'a failover lost another lock': [
        overruns(1),
        loss(ONSET - 1, 'failover'),
        LISTED,
        policyLine({ page }),
      ],
      'a hold was given up on purpose': [
        overruns(1),
        loss(ONSET - 1, 'max_hold'),
        LISTED,
        policyLine({ page }),
      ],
    },
    silent: {
      ...timeCases('overrun', [LISTED, policyLine({ page })]).silent,
      'one scrape has the times of both': [
        eventTime('overrun'),
        eventTime('lost'),
        LISTED,
        policyLine({ page }),
      ],
      'the loss was reported 18 minutes earlier': [
        overruns(1),
        loss(ONSET - 18),
        LISTED,
        policyLine({ page }),
      ],
      'the loss is reported at the same time': [overruns(1), loss(ONSET), LISTED, policyLine({ page })],
      'ten killed holders': [
        counter('redis_lock_observed_unreported_expired_total', AT_RESOURCE, once(10)),
        ...[overruns(0), LISTED, policyLine({ page })],
      ],
      'a resource that nobody listed': [overruns(1), policyLine({ page })],
      'a resource of another kind': [overruns(1), LISTED, policyLine({ kind: 'try', page })],
    },
  });
  return [proof('true'), { ...proof('false'), variant: 'no-page' }];
}

/** Tests of RedisLockLocksExpired. In the basic case, three locks expire in minute 70. */
function locksExpired(): Proof[] {
  const expired = (count: number) =>
    counter('redis_lock_observed_unreported_expired_total', AT_RESOURCE, (now) =>
      now === ONSET ? count : 0,
    );
  const overruns = counter('redis_lock_overruns_total', AT_RESOURCE, once(1));
  const endedAt = (minute: number) => (line: Line) => during(line, (now) => now < minute);
  const common = {
    alert: 'LocksExpired',
    notYet: 69,
    firesAt: 71,
    stillAt: ONSET + 27,
    goneAt: ONSET + 31,
    scope: 'resource',
    says: 'several locks ended at their expiry. Their holders were killed, or worked on without the lock.',
  } as const;
  const labels = { severity: 'critical', signal: 'event', subject: 'foreign' };
  const silent = (page: 'true' | 'false') => ({
    'two expiries': [expired(2), LISTED, policyLine({ page })],
    'a resource that nobody listed': [expired(30), policyLine({ page })],
    'a cron lock is left to expire on purpose': [expired(30), LISTED, policyLine({ kind: 'cron', page })],
    'a lock that was never seen released': [expired(30), LISTED, policyLine({ kind: 'unknown', page })],
  });
  const ticket: Proof = {
    ...common,
    variant: 'overruns-only',
    why: 'The same, where the policy pages only on overruns: one ticket for the store, after a minute. Another resource has lost a lock.',
    lines: [expired(3), LISTED, OVERRUNS_ONLY, policyLine({}), ...atResource('cart', [loss(ONSET)])],
    notYet: 70,
    scope: 'store',
    labels: { ...labels, severity: 'warning', page: 'false' },
    says: 'several locks ended at their expiry, with no sign of a live holder. That is normal if their processes were killed, as in a deploy.',
    lookedUp: { resources: 'stock' },
    alsoFires: {
      'a deploy kills the holders of three resources': ['stock', 'cart', 'order'].flatMap((resource) =>
        atResource(resource, [expired(5), LISTED, OVERRUNS_ONLY, policyLine({})]),
      ),
      'an overrun of a resource that cannot page for it': [
        expired(3),
        overruns,
        LISTED,
        OVERRUNS_ONLY,
        policyLine({ kind: 'try' }),
      ],
      'the trace ended five minutes before': [expired(3), LISTED, endedAt(ONSET - 5)(TRACED), policyLine({})],
      'a hold was given up on purpose': [expired(3), loss(ONSET, 'max_hold'), LISTED, TRACED, policyLine({})],
      'another resource has lost a lock': [
        expired(3),
        LISTED,
        TRACED,
        policyLine({}),
        ...atResource('cart', [loss(ONSET), overruns, LISTED, policyLine({})]),
      ],
      'it was never seen released': [expired(3), LISTED, OVERRUNS_ONLY, policyLine({ kind: 'unknown' })],
      'the resource is traced': [expired(3), LISTED, TRACED, policyLine({})],
      'its clients report to sidecars': [expired(3), LISTED, WATCHED, policyLine({}), ...atSidecar(1)],
      'the application reports its losses': [expired(3), LISTED, SELF_REPORTED, policyLine({})],
    },
    silent: {
      'two expiries': [expired(2), LISTED, OVERRUNS_ONLY, policyLine({})],
      'a resource that nobody listed': [expired(3), OVERRUNS_ONLY, policyLine({})],
      'a cron lock': [expired(3), LISTED, OVERRUNS_ONLY, policyLine({ kind: 'cron' })],
      'it is traced, and was never seen released': [
        expired(3),
        LISTED,
        TRACED,
        policyLine({ kind: 'unknown' }),
      ],
      'an overrun pages instead': [expired(3), overruns, LISTED, OVERRUNS_ONLY, policyLine({})],
      'a loss pages instead': [expired(3), loss(ONSET), LISTED, TRACED, policyLine({})],
    },
  };
  return [
    {
      ...common,
      variant: 'cover-ends',
      why: 'Expiries that were a ticket do not page when the trace or the pod goes away. Those of 40 minutes later do.',
      lines: [expired(3), LISTED, policyLine({}), endedAt(ONSET - 40)(TRACED)],
      labels: { ...labels, page: 'true' },
      only: 'page="true"',
      silent: {
        'the trace ends afterwards': [expired(3), LISTED, policyLine({}), endedAt(ONSET + 2)(TRACED)],
        'the only pod is killed ten minutes before its leases end': [
          expired(3),
          LISTED,
          WATCHED,
          policyLine({}),
          ...atSidecar(1).map(endedAt(ONSET - 10)),
        ],
        'the application that counts its losses is killed': [
          expired(3),
          LISTED,
          policyLine({}),
          endedAt(ONSET - 5)(SELF_REPORTED),
        ],
      },
    },
    {
      ...common,
      why: 'Three locks of a listed resource expired in minute 70.',
      lines: [expired(3), LISTED, policyLine({})],
      labels: { ...labels, page: 'true' },
      alsoFires: { 'the resource is only watched': [expired(3), LISTED, WATCHED, policyLine({})] },
      silent: silent('true'),
    },
    {
      ...common,
      variant: 'no-page',
      why: 'The same, where the policy pages nobody.',
      lines: [expired(3), LISTED, policyLine({ page: 'false' })],
      labels: { ...labels, page: 'false' },
      alsoFires: {
        'the resource is only watched': [expired(3), LISTED, WATCHED, policyLine({ page: 'false' })],
      },
      silent: silent('false'),
    },
    ticket,
    {
      ...ticket,
      variant: 'overruns-only-no-page',
      why: 'The same, where the policy pages nobody: there is no second ticket for the resource.',
      lines: [expired(3), LISTED, OVERRUNS_ONLY, policyLine({ page: 'false' })],
      alsoFires: {
        'the resource is traced': [expired(3), LISTED, TRACED, policyLine({ page: 'false' })],
        'its clients report to sidecars': [
          expired(3),
          LISTED,
          WATCHED,
          policyLine({ page: 'false' }),
          ...atSidecar(1),
        ],
      },
      silent: {},
    },
  ];
}

function atResource(resource: string, lines: readonly Line[]): Line[] {
  return lines.map((line) => ({ ...line, labels: { ...line.labels, resource } }));
}

/** The same series, as another exporter shows them. */
function atSecond(lines: readonly Line[]): Line[] {
  return lines.map((line) => ({ ...line, labels: { ...line.labels, ...SECOND } }));
}

function foreign(ends: number, expired: number, unreported = expired): Line[] {
  return [
    counter('redis_lock_observed_unreported_expired_total', AT_RESOURCE, fault(0, unreported)),
    counter('redis_lock_observed_expired_total', AT_RESOURCE, fault(0, expired)),
    counter('redis_lock_observed_released_total', AT_RESOURCE, fault(ends, ends - expired)),
  ];
}
