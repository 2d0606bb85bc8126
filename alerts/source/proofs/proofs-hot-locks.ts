import { RECORDED } from '../../../exporter/model/across-exporters.js';
import { ADVICE, type Advice } from '../../../exporter/model/hot-advice.js';
import { AT_RESOURCE, AT_STORE, counter, during, fault, gauge, type Line, withoutLabel } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { IS_GAUGE, WARNING } from './proofs-redis.js';
import { atSidecar } from './sidecar-lines.js';

const WANTED = gauge('redis_lock_hot_attempts', { ...AT_RESOURCE, lock: '0123456789abcdef' }, () => 50);
const AT_LOCK = { ...AT_RESOURCE, lock: '0123456789abcdef' };
const retries = (perMinute: number) =>
  counter('redis_lock_acquire_retries_total', AT_RESOURCE, () => perMinute);
const WAITING = retries(30);
/** The calls behind the 50 attempts of `WANTED`. */
const calls = (count: number) => [
  gauge('redis_lock_hot_holds', AT_LOCK, () => 10),
  gauge('redis_lock_hot_gave_up_calls', AT_LOCK, () => count - 10),
];
/** Much busier locks for which nobody waits. Each differs from `AT_LOCK` in one label. */
const NEIGHBOURS = [{ cluster: 'us1' }, { resource: 'order' }, { lock: 'other' }].flatMap((other) =>
  Object.entries({ attempts: 5000, holds: 2500, gave_up_calls: 2500 }).map(([name, count]) =>
    gauge(`redis_lock_hot_${name}`, { ...AT_LOCK, ...other }, () => count),
  ),
);
const level = (advice: Advice) =>
  withoutLabel(
    gauge(RECORDED.hotLevel, AT_LOCK, () => ADVICE[advice].level),
    'instance',
  );
const JUST_GRANTED = gauge('redis_lock_last_acquired_timestamp_seconds', AT_RESOURCE, (now) => 60 * now);

/** Alerts on the locks with the most attempts. */
export const HOT_LOCK_PROOFS: readonly Proof[] = [
  {
    alert: 'HotLockSaturated',
    why: 'One lock is held 81 % of the time, for half an hour.',
    lines: [busy(fault(0.2, 0.81, 100)), WANTED, WAITING, ...NEIGHBOURS],
    notYet: 92,
    firesAt: 94,
    stillAt: 135,
    goneAt: 141,
    labels: { ...WARNING, subject: 'hot', lock: '0123456789abcdef' },
    scope: 'resource',
    says: 'lock 0123456789abcdef was held 81% of the time for most of half an hour. Waits grow without bound as this comes near 100%.',
    alsoFires: {
      'it began earlier, and three minutes of every ten are quiet': [
        busy((now) => (now >= 60 && now % 10 < 7 ? 0.9 : 0.5)),
        WANTED,
        WAITING,
      ],
      'two pods hold it 41 % each': [1, 2].flatMap((pod) =>
        atSidecar(pod, busy(fault(0.1, 0.41)), WANTED, WAITING),
      ),
      'a pod is replaced every minute': [WAITING, ...Array.from({ length: 5 }, (_, n) => replaced(n)).flat()],
      'its recorded level is saturated, and its callers try again': [
        busy(fault(0.2, 0.81)),
        WANTED,
        WAITING,
        level('saturated'),
        ...calls(39),
      ],
    },
    silent: {
      'two pods hold it 45 % of every other minute': [0, 1].flatMap((pod) =>
        atSidecar(
          pod,
          busy((now) => (now % 2 === pod ? 0.45 : 0)),
          WANTED,
          WAITING,
        ),
      ),
      'exporters that know the whole lock replace each other': [WAITING, ...[0, 1].flatMap(inTurn)],
      'two pods hold it in turn, and take other locks meanwhile': [0, 1].flatMap((pod) =>
        atSidecar(
          pod,
          during(
            busy(() => 0.45),
            (now) => now % 2 === pod,
          ),
          WANTED,
          JUST_GRANTED,
          WAITING,
        ),
      ),
      'a rush of 20 minutes': [busy(fault(0.2, 1, 90)), WANTED, WAITING],
      'a rush of one minute in every five': [busy((now) => (now % 5 === 0 ? 1 : 0.2)), WANTED, WAITING],
      'exactly 0.8': [busy(fault(0.2, 0.8)), WANTED, WAITING],
      'a watched lock, for which nobody is known to wait': [busy(() => 1), WAITING],
      'a leader is always held': [busy(() => 1), WANTED, WAITING, policyLine({ kind: 'leader' })],
      'a scheduled job is always held': [busy(() => 1), WANTED, WAITING, policyLine({ kind: 'cron' })],
      'all pods try a job, and nobody waits': [busy(() => 0.9), WANTED, retries(0)],
      'callers wait only for other keys of the resource': [busy(() => 0.9), WANTED, WAITING, ...calls(40)],
      'one worker takes its own key again and again': [
        busy(() => 0.9),
        WANTED,
        WAITING,
        level('nearly_full'),
      ],
    },
    skip: IS_GAUGE,
  },
  {
    alert: 'HotLockSkew',
    why: 'Five locks, 100 attempts, 61 of them at one.',
    lines: attempts([61, 10, 10, 10, 9]),
    notYet: 98,
    firesAt: 101,
    labels: { severity: 'info', page: 'false', signal: 'state', subject: 'hot' },
    scope: 'resource',
    says: 'one lock draws 61% of the attempts at the hot locks of this resource. Its neighbours are idle; a finer key would spread the load.',
    silent: {
      'exactly 60 of 100': attempts([60, 10, 10, 10, 10]),
      'four locks': attempts([910, 30, 30, 30]),
      '99 attempts': attempts([91, 2, 2, 2, 2]),
      'leader election': [...attempts([910, 1, 1, 1, 1]), policyLine({ kind: 'leader' })],
      'cron locks': [...attempts([910, 1, 1, 1, 1]), policyLine({ kind: 'cron' })],
    },
    skip: IS_GAUGE,
  },
];

/**
 * The series of one of five pods that replace each other. Pod 0 runs until minute 80, the next three for a minute each,
 * and pod 4 from then on. Each shows a busy share of 0.5 in its first minute.
 */
function replaced(pod: number): Line[] {
  const [from, until] = [pod === 0 ? 0 : 79 + pod, pod === 4 ? Infinity : 80 + pod];
  const share = (now: number) => (now === from ? 0.5 : fault(0.2, 0.81)(now));
  return atSidecar(pod, busy(share), WANTED, JUST_GRANTED).map((line) =>
    during(line, (now) => now >= from && now < until),
  );
}

/** The series of one of two central exporters that alternate: one exists in even minutes, the other in odd minutes. */
function inTurn(turn: number): Line[] {
  const store = gauge('redis_lock_store_info', { ...AT_STORE, mode: 'sweep' }, () => 1);
  return [busy(() => 0.45), WANTED, JUST_GRANTED, store].map((line) =>
    during(
      { ...line, labels: { ...line.labels, instance: `10.0.3.${turn}:9722` } },
      (now) => now % 2 === turn,
    ),
  );
}

function busy(value: (now: number) => number): Line {
  return gauge('redis_lock_hot_busy_ratio', { ...AT_RESOURCE, lock: '0123456789abcdef' }, value);
}

function attempts(counts: readonly number[]): Line[] {
  return counts.map((count, n) =>
    gauge('redis_lock_hot_attempts', { ...AT_RESOURCE, lock: `lock${n}` }, fault(0, count)),
  );
}
