// The watchdog renews work that hangs for a day, so only the default alerts end such a hold sooner.
import { beforeAll, describe, expect, it } from 'vitest';
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { startHistory } from '../../support/history.js';
import { defaultAlerts } from './default-alerts.js';
import { play } from './play.js';
import { record } from './views.js';
import type { Workload } from './workload.js';

const LENGTH_MS = 22 * MINUTE;
const END_S = (START_MS + LENGTH_MS) / SECOND - 5;
/** The lease of a `withLock` without options. */
const RENEWED = { leaseMs: 30_000, watchdog: true };
const HANG = { ...RENEWED, atMs: 2 * MINUTE, workMs: 2 * LENGTH_MS, pods: 'a' };
const CALLER = { ...RENEWED, everyMs: 3000, workMs: 20, waitMs: 1000 };
const LEADER = { ...RENEWED, everyMs: 5000, workMs: 2 * LENGTH_MS, maxHoldMs: 1e10 };

const WORKLOAD: Workload = {
  lengthMs: LENGTH_MS,
  pods: ['a', 'b'].map((name) => ({ name, fromMs: 0, untilMs: Infinity })),
  routines: [
    { ...CALLER, key: 'busy:1' },
    { ...CALLER, key: 'first:1', pods: 'b', during: { fromMs: 3 * MINUTE, untilMs: Infinity } },
    { ...CALLER, key: 'report:all', pods: 'b', during: { fromMs: 3 * MINUTE, untilMs: Infinity } },
    { ...LEADER, key: 'scheduler:all' },
    { ...LEADER, key: 'shard:3' },
    { ...RENEWED, leaseMs: 3000, everyMs: 5000, workMs: 2 * LENGTH_MS, key: 'shard:leader' },
  ],
  incidents: [
    { ...HANG, key: 'busy:1', waitMs: 1000 },
    { ...HANG, key: 'first:1' },
    { ...HANG, key: 'alone:1' },
    { ...HANG, key: 'short:1', leaseMs: 3000 },
    { ...HANG, key: 'report:all', leaseMs: 3000 },
    { ...HANG, key: 'nightly:all', workMs: 19 * MINUTE },
  ],
  outage: { fromMs: Infinity, untilMs: Infinity },
};

describe.each([
  { layout: 'one exporter', reportsTo: 'central', central: ['--discover'] },
  { layout: 'sidecars alone', reportsTo: 'sidecar' },
] as const)('a watchdog with its default limit, with $layout', (layout) => {
  let fired: Awaited<ReturnType<typeof defaultAlerts>>;
  beforeAll(async () => {
    const { series } = await play(WORKLOAD, layout);
    const { url, stop } = await startHistory();
    try {
      await record(url, series, END_S);
      fired = await defaultAlerts(url, START_MS / SECOND, END_S);
    } finally {
      await stop();
    }
  }, 900_000);

  const resourcesOf = (alert: string) =>
    [...new Set(fired.filter(({ name }) => name === alert).map(({ resource }) => resource))].sort();

  it('gets a ticket when its work hangs, even in the first hold of a resource', () => {
    expect(resourcesOf('WatchdogRunaway')).toEqual(['alone', 'busy', 'first', 'report', 'short']);
  });

  it('pages for the callers that a hung holder makes fail, and not for a loss', () => {
    expect(resourcesOf('AcquireFailing')).toEqual(['busy', 'first', 'report']);
    expect(resourcesOf('Lost')).toEqual([]);
  });

  it('gets no alert for a leader without settings, or for the first run of a long job', () => {
    expect(fired.filter(({ resource }) => /scheduler|shard|nightly/.test(resource))).toEqual([]);
  });
});
