import { AT_RESOURCE, AT_STORE, during, gauge, type Line, ONSET, TARGET, withGap } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar } from './sidecar-lines.js';

const END = 100;
const UP = gauge('up', TARGET, () => 1);
const SWEEPS = gauge('redis_lock_store_info', { ...AT_STORE, mode: 'sweep' }, () => 1);
const ON_GAUGES = { traffic: 'reads gauges; they show the state with and without traffic' };
const TIMES = { notYet: ONSET, firesAt: ONSET + 1, stillAt: END + 2, goneAt: END + 5 };

/** A series that shows one lock with the problem `reason`, from minute `ONSET` until `end`. */
function troubled(reason: string, end = END): Line {
  const line = gauge('redis_lock_troubled_keys', { ...AT_RESOURCE, reason }, () => 1);
  return during(line, (now) => now >= ONSET && now < end);
}

/** The exporter is not scraped in this minute, while another job scrapes the same address. */
function unscraped(line: Line, minute: number, ...others: Line[]): Record<string, Line[]> {
  const other = gauge('up', { ...TARGET, job: 'probe' }, () => 1);
  return { 'a scrape fails, and that of another job does not': [withGap(line, minute, 1), other, ...others] };
}

function deadlock(page: 'true' | 'false'): Proof {
  const policy = page === 'false' ? [policyLine({ page })] : [];
  return {
    ...TIMES,
    alert: 'Deadlock',
    ...(page === 'false' && { variant: 'no-page' }),
    why: 'The exporter names a deadlock, and still does so a minute later.',
    lines: [troubled('deadlock'), UP, ...policy],
    labels: { severity: 'critical', page, subject: 'renewal', signal: 'state' },
    scope: 'resource',
    says: 'each thread of a cycle holds one lock and waits for the next, so none of them goes on. `redis-lock-exporter findings` names the keys and the threads.',
    alsoFires: unscraped(troubled('deadlock'), ONSET + 1, ...policy),
    silent: {
      'a wait time ends it within a minute': [troubled('deadlock', ONSET + 1), UP, ...policy],
      'holders that are only stuck': [troubled('stuck'), ...policy],
    },
    skip: ON_GAUGES,
  };
}

const LONG_HOLD: Proof = {
  ...TIMES,
  firesAt: ONSET + 2,
  alert: 'WatchdogRunaway',
  variant: 'oldest-hold',
  why: 'A hold is beyond the limit of its resource, and still is two minutes later. Its sidecar shows it too.',
  lines: [troubled('stuck'), UP, SWEEPS, ...atSidecar(1, troubled('stuck'), UP)],
  labels: { severity: 'warning', page: 'false', subject: 'renewal', signal: 'state', sign: 'oldest_hold' },
  scope: 'resource',
  says: 'a holder hangs, was killed or never unlocked, so work that needs its lock waits or is dropped. `redis-lock-exporter findings` names key, holder and waiters. Such locks: 1.',
  alsoFires: {
    'a lock that nobody renews': [troubled('overdue')],
    'a leader that has stopped renewing': [troubled('left_over'), policyLine({ kind: 'leader' })],
    'a scrape of a left-over lock fails': Object.values(unscraped(troubled('left_over'), ONSET + 1)).flat(),
    ...unscraped(troubled('stuck'), ONSET + 1),
  },
  silent: {
    'the hold ends within two minutes': [during(troubled('overdue', 91), (now) => now >= 89), UP],
    'a silent holder renews again within a minute': [troubled('left_over', ONSET + 1), UP],
    'a leader': [troubled('stuck'), policyLine({ kind: 'leader' })],
    'a lock that only lacks an expiry': [troubled('no_expiry')],
  },
  skip: ON_GAUGES,
};

const OLD_HANG = gauge('redis_lock_troubled_keys', { ...AT_RESOURCE, reason: 'overdue' }, () => 1);

const OLD_ENDLESS = { ...OLD_HANG, labels: { ...OLD_HANG.labels, reason: 'no_expiry' } };
/**
 * Starts a series in minute 89, just before the check in minute 90. The alert fires only briefly, so with an earlier
 * start a false alert would be over before the check.
 */
const later = (line: Line) => during(line, (now) => now >= 89);

const FURTHER_HOLD: Proof = {
  alert: 'WatchdogRunaway',
  variant: 'further-hold',
  why: 'A second lock hangs while the ticket for the first is open.',
  lines: [OLD_HANG, troubled('left_over'), UP],
  notYet: ONSET,
  firesAt: ONSET + 1,
  stillAt: ONSET + 2,
  goneAt: ONSET + 4,
  labels: { severity: 'warning', page: 'false', subject: 'renewal', signal: 'state', sign: 'further_hold' },
  scope: 'resource',
  says: 'one more lock hangs, beside those of the open ticket. `redis-lock-exporter findings` names them all. Further locks: 1.',
  alsoFires: {
    'in another pod': [...atSidecar(1, OLD_HANG), ...atSidecar(2, troubled('stuck'))],
    'beside a lock that lacks an expiry': [OLD_HANG, OLD_ENDLESS, troubled('stuck')],
    ...unscraped(troubled('stuck'), ONSET + 1, withGap(OLD_HANG, ONSET + 1, 1)),
  },
  beside: {
    labels: LONG_HOLD.labels,
    says: LONG_HOLD.says,
    saysFromOnset: LONG_HOLD.says.replace(': 1.', ': 2.'),
  },
  silent: {
    'the second hold ends within a minute': [OLD_HANG, later(troubled('stuck', 90)), UP],
    'a sidecar shows the hang that the central exporter has shown': [
      OLD_HANG,
      SWEEPS,
      ...atSidecar(1, later(OLD_HANG)),
    ],
    'the first hang': [later(troubled('stuck'))],
    'a second exporter shows the same hang': [
      OLD_HANG,
      later({ ...OLD_HANG, labels: { ...OLD_HANG.labels, instance: '10.0.0.2:9722' } }),
    ],
    'a lock that only lacks an expiry': [OLD_HANG, later(OLD_ENDLESS)],
    'a second left-over lock of a leader': [
      ...atSidecar(1, { ...OLD_HANG, labels: { ...OLD_HANG.labels, reason: 'left_over' } }),
      ...atSidecar(2, later(troubled('left_over'))),
      policyLine({ kind: 'leader' }),
    ],
    'a leader': [OLD_HANG, later(troubled('stuck')), policyLine({ kind: 'leader' })],
  },
  skip: ON_GAUGES,
};

const DEAD_WAITERS: Proof = {
  ...TIMES,
  alert: 'AcquireFailing',
  variant: 'dead-waiters',
  why: 'A lock is free behind its queue, and still is a minute later.',
  lines: [troubled('dead_waiters'), UP],
  labels: { severity: 'warning', page: 'false', subject: 'acquire', signal: 'state', sign: 'dead_waiters' },
  scope: 'resource',
  says: 'a fair lock is free, but nobody gets it until the dead waiters in its queue have timed out.',
  alsoFires: unscraped(troubled('dead_waiters'), ONSET + 1),
  silent: {
    'the waiters time out within a minute': [troubled('dead_waiters', ONSET + 1), UP],
    'another trouble': [troubled('stuck')],
  },
  skip: ON_GAUGES,
};

const WRONG_TOKEN: Proof = {
  ...TIMES,
  alert: 'LocksExpired',
  variant: 'wrong-token',
  why: 'A lock has expired after a release with a wrong token.',
  lines: [troubled('wrong_token'), UP],
  labels: { severity: 'warning', page: 'false', subject: 'foreign', signal: 'state', sign: 'wrong_token' },
  scope: 'resource',
  says: 'unlocks return 0 because their token does not match, so locks stay until they expire. No lock was lost.',
  alsoFires: unscraped(troubled('wrong_token'), ONSET + 1),
  silent: {
    'it is over within a minute': [troubled('wrong_token', ONSET + 1), UP],
    'another trouble': [troubled('stuck')],
  },
  skip: ON_GAUGES,
};

/**
 * A series that shows Redis out of memory from minute `ONSET` on.
 * @param risen maps the minutes since then to the gauge's value: the seconds of refused writes without a granted lock
 */
function full(risen: (minutes: number) => number, end = END): Line {
  const labels = { ...AT_STORE, reason: 'out_of_memory' };
  const line = gauge('redis_lock_refusing_seconds', labels, (now) => risen(now - ONSET));
  return during(line, (now) => now >= ONSET && now < end);
}

const RISING = (minutes: number) => minutes * 60;
const REFUSING = { alert: 'RedisRefusing', scope: 'store', skip: ON_GAUGES } as const;
const OF_REDIS = { subject: 'redis', signal: 'state', reason: 'out_of_memory' };

const REFUSING_PROOFS: readonly Proof[] = [
  {
    ...REFUSING,
    why: 'Refusals rise for two minutes, and no lock is granted.',
    lines: [full(RISING), policyLine({})],
    notYet: ONSET + 2,
    firesAt: ONSET + 3,
    stillAt: END + 3,
    goneAt: END + 7,
    labels: { severity: 'critical', page: 'true', ...OF_REDIS },
    says: 'for 3m 0s, Redis has refused writes (out_of_memory) and granted no lock.',
    alsoFires: {
      'one of two resources may page': [full(RISING), policyLine({}), policyLine({ page: 'false' }, 'mail')],
    },
    silent: {
      'it ends after 119 s': [full((minutes) => Math.min(119, minutes * 60), ONSET + 3), UP, policyLine({})],
    },
  },
  {
    ...REFUSING,
    variant: 'ticket',
    why: 'Redis refuses some writes, but still grants a lock now and then.',
    lines: [full(() => 119), UP, policyLine({})],
    notYet: ONSET + 2,
    firesAt: ONSET + 4,
    stillAt: END + 2,
    labels: { severity: 'warning', page: 'false', ...OF_REDIS },
    says: 'Redis refuses writes (out_of_memory), so calls for a lock fail.',
    alsoFires: {
      'no resource may page': [full(RISING), policyLine({ page: 'false' })],
      'no lock is known': [full(RISING)],
      ...unscraped(
        full(() => 0),
        ONSET + 2,
      ),
    },
    silent: { 'it ends within three minutes': [full(() => 0, ONSET + 3), UP, policyLine({})] },
  },
];

/** Alerts on work that hangs behind a lock. */
export const BLOCKED_PROOFS: readonly Proof[] = [
  deadlock('true'),
  deadlock('false'),
  LONG_HOLD,
  FURTHER_HOLD,
  DEAD_WAITERS,
  WRONG_TOKEN,
  ...REFUSING_PROOFS,
];
