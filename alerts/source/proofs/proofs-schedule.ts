import { AT_RESOURCE, counter, gauge, type Line, ONSET, withGap } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';

/** A job that runs every 40 minutes. It is overdue after 1.25 intervals, which is 50 minutes. */
const INTERVAL = gauge('redis_lock_resource_interval_seconds', AT_RESOURCE, () => 2400);
const CRON = [INTERVAL, policyLine({ kind: 'cron' })];

const COMMON = {
  alert: 'NotAcquired',
  labels: { severity: 'warning', page: 'false', signal: 'state', subject: 'schedule' },
  scope: 'resource',
  says: 'no grant for 57m 0s, longer than the interval of its schedule: the job did not run, or ran without its lock.',
  skip: { traffic: 'without traffic it must fire', restart: 'proven by its own case' },
} as const;

/** The last grant, as one exporter shows it from minute `from` until `until`. */
function granted(minute: number, until = Number.POSITIVE_INFINITY, host = 1, from = 0): Line {
  const labels = { ...AT_RESOURCE, instance: `10.0.0.${host}:9722` };
  const line = gauge(
    'redis_lock_last_acquired_timestamp_seconds',
    labels,
    (now) => Math.min(now, minute) * 60,
  );
  const isShown = (now: number) => now >= from && now < until;
  return { ...line, values: line.values.map((value, now) => (isShown(now) ? value : '_')) };
}

/** The series with the cron resource's settings, starting in minute `from`. */
function policyFrom(from: number): Line[] {
  return CRON.map((line) => ({
    ...line,
    values: line.values.map((value, now) => (now < from ? '_' : value)),
  }));
}

/**
 * The lock is acquired in minute 70. Later the exporter is down for `minutes`, and returns without knowing of that
 * grant.
 */
function away(minutes: number): Line[] {
  const from = ONSET + 5;
  return [granted(ONSET, from), ...CRON.map((line) => withGap(line, from, minutes))];
}

function inOtherStore(line: Line): Line {
  return { ...line, labels: { ...line.labels, store: 'jobs' } };
}

function ahead(): Line {
  return gauge(
    'redis_lock_last_acquired_timestamp_seconds',
    AT_RESOURCE,
    (now) => (Math.min(now, ONSET) + (now >= ONSET && now < ONSET + 4 ? 600 : 0)) * 60,
  );
}

/** Alerts on jobs that do not run. */
export const SCHEDULE_PROOFS: readonly Proof[] = [
  {
    ...COMMON,
    why: 'An interval of 40 minutes, the last grant in minute 70: overdue from minute 120 on, for 5 minutes.',
    lines: [granted(ONSET), ...CRON],
    notYet: 125,
    firesAt: 127,
    silent: {
      'granted again after 49 minutes': [granted(ONSET, 119), granted(119, undefined, 2, 119), ...CRON],
      'the job runs in another store, and this one has only inherited its interval': [
        ...policyFrom(5),
        ...[granted(Infinity), INTERVAL].map(inOtherStore),
      ],
      'no interval': [granted(ONSET), policyLine({ kind: 'try' })],
      'no exporter for 40 minutes: the job may have run': away(40),
      'each run has a sidecar of its own, which ends with it': [
        ...[5, 45, 85, 125].map((minute, run) => granted(minute, minute + 2, run + 2, minute)),
        ...CRON,
      ],
      'locks of another library, seen in Redis only': [
        ...Object.entries({ released: 30, expired: 70, handovers: 110 }).map(([how, minute]) =>
          counter(`redis_lock_observed_${how}_total`, AT_RESOURCE, (now) => (now === minute ? 1 : 0)),
        ),
        ...CRON,
      ],
    },
    alsoFires: {
      'a job of the same name still runs in another store': [
        granted(ONSET),
        ...CRON,
        ...[granted(Infinity), INTERVAL].map(inOtherStore),
      ],
      'a job that all pods try': [granted(ONSET), INTERVAL, policyLine({ kind: 'try' })],
      'another pod heard of a grant long ago': [granted(ONSET), granted(20, undefined, 2), ...CRON],
      'the exporter restarts ten minutes after the grant': [granted(ONSET, 80), ...CRON],
      'no exporter for 20 minutes': away(20),
      'the clock of the exporter ran ahead at the grant': [ahead(), ...CRON],
      'the sidecar that reported the grant is gone': [granted(ONSET, 72, 2, ONSET), ...CRON],
    },
  },
  {
    ...COMMON,
    variant: 'never',
    why: 'An exporter is there from minute 20 on and hears of no grant: overdue from minute 70 on.',
    lines: policyFrom(20),
    notYet: 75,
    firesAt: 77,
    alsoFires: {
      'another job runs in the same store': [
        ...policyFrom(20),
        ...[granted(Infinity), INTERVAL].map((line) => ({
          ...line,
          labels: { ...line.labels, resource: 'mail' },
        })),
      ],
      'the exporter restarts more often than the job should run': [40, 60].reduce<readonly Line[]>(
        (lines, minute) => lines.map((line) => withGap(line, minute, 5)),
        policyFrom(20),
      ),
    },
    silent: {
      'no exporter before minute 110': policyFrom(110),
    },
  },
];
