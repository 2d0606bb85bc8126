// Leaders without `kind: leader` in the settings, whose standbys wait in every way that the client offers.
import { expect, it, onTestFinished } from 'vitest';
import { LEVELS, STATUS_RULE } from '../../../exporter/model/reasons.js';
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { askLines, startHistory, writeHistory } from '../../support/history.js';
import { replayRules, rulesFor } from '../company/rules.js';
import { type Layout, play } from './play.js';
import type { Job, Workload } from './workload.js';

const LENGTH_MS = 40 * MINUTE;
const STEPS = { start: (START_MS + MINUTE) / SECOND, end: (START_MS + LENGTH_MS) / SECOND, step: 60 };
const LEADER = { leaseMs: 10_000, watchdog: true, maxHoldMs: 1e10, workMs: 2 * LENGTH_MS };
const WAYS: Readonly<Record<string, Partial<Job>>> = {
  wait: { waitMs: 5000 },
  deadline: { waitMs: MINUTE, deadlineMs: 5000 },
  signal: { waitMs: MINUTE, timeoutMs: 5000 },
  retry: {},
};
const WORKLOAD: Workload = {
  lengthMs: LENGTH_MS,
  pods: [...'abc'].map((name) => ({ name, fromMs: 0, untilMs: Infinity })),
  routines: [
    ...Object.entries(WAYS).map(([name, way]) => ({
      ...LEADER,
      ...way,
      key: `${name}:main`,
      everyMs: 7000,
      pods: 'bc',
      during: { fromMs: 10_000, untilMs: Infinity },
    })),
    // These callers do not raise `maxHoldMs`, so their time-outs are failures.
    { key: 'order:1', everyMs: 7000, leaseMs: 30_000, waitMs: 500, workMs: 12_000 },
  ],
  incidents: Object.keys(WAYS).map((name) => ({ ...LEADER, key: `${name}:main`, atMs: 2000, pods: 'a' })),
  outage: { fromMs: 2 * LENGTH_MS, untilMs: 2 * LENGTH_MS },
};

it.each<[string, Layout]>([
  ['one exporter', { reportsTo: 'central', central: [] }],
  ['sidecars and a central exporter', { reportsTo: 'sidecar', central: [] }],
  ['sidecars alone', { reportsTo: 'sidecar' }],
])(
  'with %s, standbys get no alert and a safe status, while other time-outs page',
  async (_, layout) => {
    const { series } = await play(WORKLOAD, layout);
    const { url, stop } = await startHistory();
    onTestFinished(stop);
    await writeHistory(url, series);
    const alerts = await replayRules(url, rulesFor([STATUS_RULE]), () => STEPS);
    const names = alerts.map(({ labels }) => `${labels.alertname} ${labels.resource}`);
    expect(names).toContain('RedisLockAcquireFailing order');
    expect(names.filter((name) => !name.endsWith(' order'))).toEqual([]);

    const worst = await askLines(url, `max_over_time(${STATUS_RULE}{resource!~"order|"}[35m])`, STEPS);
    const levels = worst.map(({ labels, byTime }) => [
      labels.resource,
      Math.floor((byTime.get(STEPS.end) ?? 0) / 100) * 100,
    ]);
    expect(Object.fromEntries(levels)).toEqual(
      Object.fromEntries(Object.keys(WAYS).map((name) => [name, LEVELS.safe])),
    );
  },
  10 * MINUTE,
);
