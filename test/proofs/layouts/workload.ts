import type { AcquireOptions } from '../../../client/index.js';
import { MINUTE, SECOND } from '../../simulation/clock.js';

/** Long enough for the alerts that wait half an hour. */
export const LENGTH_MS = 36 * MINUTE;

/** Pod `a` is replaced soon after its overlap. Later, a deploy replaces the two others at once. */
const PODS = [
  { name: 'a', fromMs: 0, untilMs: 12 * MINUTE + 20 * SECOND },
  { name: 'b', fromMs: 0, untilMs: 24 * MINUTE + 40 * SECOND },
  { name: 'c', fromMs: 0, untilMs: 24 * MINUTE + 40 * SECOND },
  { name: 'd', fromMs: 12 * MINUTE + 20 * SECOND, untilMs: Infinity },
  { name: 'e', fromMs: 24 * MINUTE + 40 * SECOND, untilMs: Infinity },
  { name: 'f', fromMs: 24 * MINUTE + 40 * SECOND, untilMs: Infinity },
] as const;

export interface Job extends AcquireOptions {
  /** Without `lock:`. There are at most ten keys, so that each is among the hottest of every exporter. */
  readonly key: string;
  readonly leaseMs: number;
  readonly workMs: number;
  /** Default: all pods. */
  readonly pods?: string;
  /** It renews its lease by hand when its work is done. */
  readonly renewsLate?: true;
  /** How it takes the lock. Default: `withLock`. A `semaphore` is a mutex of redis-semaphore, whose key begins with `mutex:`. */
  readonly call?: 'acquire' | 'tryAcquire' | 'read' | 'semaphore';
  /** Its `deadline`, and the time at which its `signal` aborts, both counted from the call. */
  readonly deadlineMs?: number;
  readonly abortMs?: number;
  /** Like `abortMs`, with the reason of `AbortSignal.timeout()`. */
  readonly timeoutMs?: number;
  /** After a refusal, it calls again by itself after this pause. */
  readonly retryMs?: number;
}

export interface Routine extends Job {
  readonly everyMs: number;
  /** All pods begin it at the same time. */
  readonly isScheduled?: true;
  /** Default: always. */
  readonly during?: Period;
}

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Workload {
  readonly lengthMs: number;
  /** The text of every exporter's settings. */
  readonly settingsFile?: string;
  /** A pod that is killed does not finish its work, and its sidecar runs on. */
  readonly pods: readonly (Period & { readonly name: string; readonly isKilled?: true })[];
  readonly routines: readonly Routine[];
  readonly incidents: readonly (Job & { readonly atMs: number })[];
  /** Nobody can reach Redis, which keeps its keys. */
  readonly outage: Period;
}

export function isWithin({ fromMs, untilMs }: Period, atMs: number): boolean {
  return atMs >= fromMs && atMs < untilMs;
}

const STORM = { fromMs: 19.5 * MINUTE, untilMs: 23.5 * MINUTE };
const WATCHED = { leaseMs: 3000, watchdog: true, maxHoldMs: LENGTH_MS };

const ROUTINES: readonly Routine[] = [
  // A hot key, of which each pod has less than a third.
  { key: 'sale:1', everyMs: 2200, workMs: 800, leaseMs: 3000, waitMs: 3000 },
  // Half of these calls are refused at once. Its pods differ, so their means need weights.
  { key: 'coupon:1', everyMs: 2000, workMs: 600, leaseMs: 3000 },
  { key: 'coupon:1', everyMs: 9000, workMs: 1500, leaseMs: 3000, pods: 'cf' },
  // Slow work.
  { key: 'report:1', everyMs: 30_000, workMs: 4300, leaseMs: 5000, waitMs: 20_000 },
  { key: 'export:1', everyMs: 12_000, workMs: 1500, waitMs: 10_000, ...WATCHED },
  { key: 'payment:1', everyMs: 5000, workMs: 100, leaseMs: 2000, waitMs: 8000 },
  { key: 'mail:1', everyMs: 10_000, workMs: 100, leaseMs: 2000, waitMs: 8000, renewsLate: true },
  // Most of these calls give up, but no pod alone has enough of them for a verdict.
  { key: 'audit:1', everyMs: 20_000, workMs: 2000, leaseMs: 10_000, waitMs: 200, isScheduled: true },
  { key: 'stock:1', everyMs: 3000, workMs: 20, leaseMs: 1000, waitMs: 3000, pods: 'abde' },
  { key: 'stock:1', everyMs: 30_000, workMs: 20, leaseMs: 1000, waitMs: 3000, pods: 'cf' },
  // A storm, in which most calls give up.
  { key: 'stock:1', everyMs: 700, workMs: 700, leaseMs: 3000, waitMs: 200, during: STORM },
];

const INCIDENTS: Workload['incidents'] = [
  // This is the P99 of its pod, but not of the resource.
  { key: 'stock:1', atMs: 5.5 * MINUTE, pods: 'c', workMs: 900, leaseMs: 1000, waitMs: 3000 },
  // Two stuck holders in different pods.
  { key: 'export:2', atMs: 6.5 * MINUTE, pods: 'b', workMs: 15 * MINUTE, ...WATCHED },
  { key: 'export:3', atMs: 14.5 * MINUTE, pods: 'c', workMs: 7 * MINUTE, ...WATCHED },
  // An overlap. Its sidecar counts the loss in one minute, and the trace in the next.
  { key: 'payment:1', atMs: 10.5 * MINUTE, pods: 'a', workMs: 40_000, leaseMs: 2000, waitMs: 8000 },
  // A resource's first two losses, in different pods and close together.
  { key: 'mail:1', atMs: 27.1 * MINUTE, pods: 'd', workMs: 2300, leaseMs: 2000, waitMs: 8000 },
  { key: 'mail:1', atMs: 27.3 * MINUTE, pods: 'f', workMs: 2300, leaseMs: 2000, waitMs: 8000 },
  {
    key: 'mail:1',
    atMs: 28.4 * MINUTE,
    pods: 'e',
    workMs: 2300,
    leaseMs: 2000,
    waitMs: 8000,
    renewsLate: true,
  },
];

export const WORKLOAD: Workload = {
  lengthMs: LENGTH_MS,
  pods: PODS,
  routines: ROUTINES,
  incidents: INCIDENTS,
  outage: { fromMs: 32.5 * MINUTE, untilMs: 34.5 * MINUTE },
};
