// The rows of the table: what happens, who must be notified by when, and what the status must say.
import type { Answer } from '../../../exporter/model/verdict.js';
import { HOUR, MINUTE, SECOND } from '../../simulation/clock.js';
import type { Labels } from '../../support/alertmanager-model.js';
import type { Setup } from './setups.js';
import { SERVICE, type World } from './world.js';

/** All times count from the moment at which `begin` resolves. */
export interface Incident {
  /** Causes the incident, and moves the clock to the moment from which its deadline counts. */
  begin(world: World): unknown;
  /** The deadline of its notification, or the time for which nobody may be notified. The play ends there. */
  lengthMs(setup: Setup): number;
  /** Default: nobody. */
  readonly notifies?: Notice;
  /** The required status at certain times, whenever the notification comes. */
  readonly statuses?: readonly Period[];
  /**
   * The source from which a central exporter learns of it if the events go to a sidecar: Redis itself, the keys that
   * it watches, or none. If it cannot know, the sidecar's status is checked instead of the link.
   */
  readonly shownBy: 'Redis' | 'keys' | 'events';
}

export interface Notice {
  readonly by: 'page' | 'ticket';
  /** Whether this alert announces the incident. */
  isAbout(alert: Labels, resource: string): boolean;
  /** The words that the alert's summary must have. A phone shows nothing else. */
  names?(pod: string): readonly string[];
  /** The same for its description. */
  readonly describes?: RegExp;
  /**
   * If a sidecar counts the calls, the description must name its pod. The central exporter must then not be safe, or say
   * that sidecars have the calls.
   */
  readonly isAboutCalls?: true;
  /** The allowed statuses when the notification arrives. */
  readonly status: readonly Answer[];
  readonly showsKey?: true;
  /**
   * Only an exporter that is alone on its Redis can have the status. Beside sidecars, it cannot know whether one of them
   * gets the events, so only the notification and the dashboards show it.
   */
  readonly needsOneExporter?: true;
}

export interface Period {
  readonly fromMs: number;
  /** Default: the end of the play. */
  readonly untilMs?: number;
  readonly status: readonly Answer[];
}

const NOT_SAFE: readonly Answer[] = ['unsafe', 'unknown', 'trouble'];
/** The longest time that any ticket needs. */
const TICKETS_MS = 35 * MINUTE;
/** The status covers 15 minutes, in steps of a minute. */
const RECOVERY_MS = 17 * MINUTE;
/** The limit of a hang, because ten times the longest run is shorter. */
const HANG_LIMIT_MS = MINUTE;
/** With fewer runs than this, the ticket for a hang waits for half an hour. */
const USUAL_RUNS = 18;
const SHORT_OUTAGE_MS = 20 * SECOND;

const named = (names: RegExp) => (alert: Labels, resource: string) =>
  names.test(alert.alertname ?? '') && alert.resource === resource;
const IN_SERVICE = `in service ${SERVICE}`;
const LOSS = {
  by: 'page',
  isAbout: named(/Lost|Overrun/),
  names: () => [IN_SERVICE, 'Likely cause: the work took longer than the lease'],
} as const;
/** Any ticket about the monitoring itself will do, because little may be known of the service. */
const MISSING_EVENTS = {
  by: 'ticket',
  isAbout: ({ subject = '', resource: own }: Labels, resource: string) =>
    (own ?? resource) === resource && !['ownership', 'foreign', 'lease', 'renewal'].includes(subject),
  status: ['unknown'],
} as const;

export const INCIDENTS = {
  'a lock is lost': {
    begin: (world) => world.loseLock(1),
    lengthMs: () => MINUTE,
    notifies: { ...LOSS, status: ['unsafe'] },
    shownBy: 'Redis',
  },
  'a later loss under an open alert': {
    async begin(world) {
      await world.loseLock(1);
      await world.wait(5 * MINUTE);
      await world.loseLock(2);
    },
    lengthMs: () => HOUR,
    notifies: { ...LOSS, status: ['unsafe'] },
    shownBy: 'Redis',
  },
  'a loss while the exporter is down': {
    async begin(world) {
      await world.stopExporters();
      await world.loseLock(1);
      // The job ends, so only its note in Redis is left.
      void world.pod.stop();
      await world.wait(20 * MINUTE);
      await world.restartCentral();
    },
    lengthMs: () => MINUTE,
    notifies: { ...LOSS, status: NOT_SAFE },
    shownBy: 'Redis',
  },
  'work hangs': {
    begin: (world) => void world.run({ id: 99, work: () => new Promise(() => {}) }),
    lengthMs: ({ history }) => (history < USUAL_RUNS ? 30 * MINUTE : HANG_LIMIT_MS) + 5 * MINUTE,
    notifies: {
      by: 'ticket',
      isAbout: named(/WatchdogRunaway/),
      names: (pod) => [`${IN_SERVICE} on ${pod}`],
      status: ['trouble'],
    },
    statuses: [{ fromMs: HANG_LIMIT_MS + MINUTE, status: ['trouble'] }],
    shownBy: 'keys',
  },
  'most calls fail': {
    begin(world) {
      world.leaveDeadHolder(1);
      world.every(5 * SECOND, () => world.run({ id: 1, waitMs: 200 }));
    },
    lengthMs: () => 10 * MINUTE,
    notifies: {
      by: 'page',
      isAbout: named(/AcquireFailing/),
      names: () => [IN_SERVICE, 'Commonest reason: wait_limit'],
      isAboutCalls: true,
      status: NOT_SAFE,
    },
    shownBy: 'events',
  },
  'a key is saturated': {
    // The key is held for 90 % of the time. Two of three callers wait, and none gives up.
    begin: (world) =>
      world.every(20 * SECOND, () => {
        for (let calls = 0; calls < 3; calls += 1)
          void world.run({ id: 1, waitMs: MINUTE, workMs: 6 * SECOND });
      }),
    lengthMs: () => 30 * MINUTE,
    notifies: {
      by: 'ticket',
      isAbout: named(/HotLockSaturated/),
      names: () => [IN_SERVICE],
      isAboutCalls: true,
      status: NOT_SAFE,
      showsKey: true,
    },
    // The callers share one pod, which Redis cannot tell from a healthy worker. So beside sidecars, the central exporter
    // only names the key, and leads to the sidecar.
    shownBy: 'events',
  },
  'events are refused': {
    async begin(world) {
      world.events = 'refused';
      await world.deploy();
      world.keepWorking();
    },
    lengthMs: () => TICKETS_MS,
    notifies: { ...MISSING_EVENTS, describes: /: (batches refused as \w|locks of \w)/ },
    shownBy: 'events',
  },
  'events do not arrive': {
    begin(world) {
      world.events = 'dropped';
      world.keepWorking();
    },
    lengthMs: () => TICKETS_MS,
    notifies: { ...MISSING_EVENTS, describes: /: locks of \w/, needsOneExporter: true },
    shownBy: 'events',
  },
  'Redis is down': {
    begin(world) {
      world.stopRedis(HOUR);
      world.keepWorking();
    },
    // Two minutes without a sample and two of `for`, and then a sample, a scrape and two evaluations.
    lengthMs: () => 6 * MINUTE,
    notifies: {
      by: 'page',
      isAbout: ({ alertname }) => alertname === 'RedisLockRedisDown',
      describes: /^Store cell-\d+: /,
      status: ['unknown'],
    },
    statuses: [{ fromMs: 0, status: ['unknown'] }],
    shownBy: 'Redis',
  },
  'a short outage of Redis': {
    begin(world) {
      world.stopRedis(SHORT_OUTAGE_MS);
      world.keepWorking();
    },
    lengthMs: () => TICKETS_MS,
    statuses: [
      { fromMs: 0, untilMs: SHORT_OUTAGE_MS, status: ['unknown'] },
      { fromMs: SHORT_OUTAGE_MS + RECOVERY_MS, status: ['safe'] },
    ],
    shownBy: 'keys',
  },
  'all is well, with a deploy': {
    begin(world) {
      world.keepWorking();
      world.plan(3 * MINUTE, () => world.deploy());
    },
    lengthMs: () => TICKETS_MS,
    statuses: [
      { fromMs: 0, untilMs: 2 * MINUTE, status: ['safe'] },
      { fromMs: 3 * MINUTE + RECOVERY_MS, status: ['safe'] },
    ],
    shownBy: 'keys',
  },
} as const satisfies Record<string, Incident>;
