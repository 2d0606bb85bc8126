// The company's applications, and what a use of locks is.
import type { Chance } from '../../simulation/chance.js';
import { HOUR } from '../../simulation/clock.js';
import type { Pod } from '../pod.js';

/** Long enough for the second run of a nightly job, and for the end of a ticket whose job was cured in the second hour. */
export const LENGTH_MS = 27 * HOUR;

export interface App {
  /** With 0, it is a CronJob, and each run gets a pod of its own. */
  readonly replicas: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Time between two rolling deploys. */
  readonly deployMs: number;
  /** Default: 0. */
  readonly db?: number;
  /** It uses this library in place of our client. It has no sidecars, but a Redis of its own, which an exporter traces. */
  readonly library?: string;
}

const hours = (from: number, until: number) => ({ fromMs: from * HOUR, untilMs: until * HOUR });

/**
 * Only the scheduled jobs run all day. To save time, the other applications run for an hour or two, which is longer than
 * any alert about their calls waits. They come late, when the lasting tickets are open, and take turns, because an
 * exporter publishes only ten hot keys.
 */
export const APPS = {
  batch: { replicas: 1, fromMs: 0, untilMs: Infinity, deployMs: 5.7 * HOUR },
  cronjob: { replicas: 0, fromMs: 0, untilMs: Infinity, deployMs: Infinity },
  site: { replicas: 1, ...hours(2, 10), deployMs: 3.3 * HOUR },
  travel: { replicas: 1, ...hours(12, 12.5), deployMs: Infinity },
  jobs: { replicas: 1, ...hours(14, 15), deployMs: Infinity },
  leaders: { replicas: 2, ...hours(16, 17.2), deployMs: 0.8 * HOUR },
  market: { replicas: 2, ...hours(21, 23), deployMs: 0.8 * HOUR },
  // A stall stops the whole process, so these two have no other locks.
  render: { replicas: 1, ...hours(21, 22), deployMs: 0.7 * HOUR },
  search: { replicas: 1, ...hours(22, 23), deployMs: 0.7 * HOUR },
  office: { replicas: 2, ...hours(24, 25.2), deployMs: 0.75 * HOUR },
  shop: { replicas: 2, ...hours(25.5, 26.5), deployMs: 0.7 * HOUR },
  accounts: { replicas: 1, ...hours(25.8, Infinity), deployMs: 0.7 * HOUR, db: 2 },
  legacy: { replicas: 1, ...hours(25.8, Infinity), deployMs: Infinity, library: 'redis-semaphore' },
} as const satisfies Record<string, App>;

/** Schedules calls in the pods of one application. No call starts outside the application's hours. */
export interface Traffic {
  readonly chance: Chance;
  /** The pods that take work now. */
  pods(): readonly Pod[];
  anyPod(): Pod;
  /** Starts a pod that ends with its work. */
  inNewPod(work: (pod: Pod) => Promise<unknown>): Promise<void>;
  /** Acts at an interval, first at `firstMs` after the application's start. `run` counts from 0. */
  every(everyMs: number, firstMs: number, act: (run: number) => unknown, runs?: number): void;
  /** Acts at independent random times. */
  atRandom(meanGapMs: number, act: () => unknown): void;
  /** Runs this in each pod, from the pod's start. */
  inEachPod(act: (pod: Pod) => unknown): void;
}

/** One way to use locks. Each has a resource of its own, whose name is its key in a table of uses. */
export interface Use {
  /** For the titles of tests. */
  readonly what: string;
  readonly app: keyof typeof APPS;
  /** The resource's `kind` in the settings of all exporters. */
  readonly kind?: string;
  readonly start: (traffic: Traffic) => void;
}
