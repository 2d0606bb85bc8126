// The recipes of the client's guide and of the examples, with the settings that stand beside them, must get no advice to
// change anything. A job that hangs must still be noticed.
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { RECORDED } from '../../../exporter/model/across-exporters.js';
import { ADVICE } from '../../../exporter/model/hot-advice.js';
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { startHistory } from '../../support/history.js';
import { play } from './play.js';
import { guideBlock, record, runReport, textOf, valuesOf, webPage } from './views.js';
import type { Workload } from './workload.js';

const LENGTH_MS = 12 * MINUTE;
const END_S = (START_MS + LENGTH_MS) / SECOND - 5;

const JOB = { leaseMs: 60_000, watchdog: true, maxHoldMs: 600_000, holdAtLeastMs: 30_000 };
const TICK = { ...JOB, isScheduled: true, everyMs: MINUTE, workMs: 200, deadlineMs: 15_000 } as const;
const RECIPES: Workload['routines'] = [
  { key: 'stock:1', everyMs: 3000, leaseMs: 5000, waitMs: 1000, workMs: 30 },
  { ...TICK, key: 'clean:all' },
  { ...TICK, key: 'digest:all', everyMs: 10_000, workMs: 1000, holdAtLeastMs: 5000, deadlineMs: 2500 },
  // A synchronous job, whose key stays for minutes after its release.
  { ...TICK, key: 'sync:all', everyMs: 290_000, watchdog: false, leaseMs: 600_000, holdAtLeastMs: 120_000 },
  {
    key: 'outbox:leader',
    everyMs: 1000,
    leaseMs: 10_000,
    watchdog: true,
    maxHoldMs: 1e10,
    workMs: 2 * LENGTH_MS,
  },
];

const guide = parse(guideBlock('platforms.md', 'yaml', 'kind: try')).resources;
const examples = parse(
  readFileSync(new URL('../../../examples/locks.yml', import.meta.url), 'utf8'),
).resources;
const HANG = { ...JOB, atMs: 8.75 * MINUTE, workMs: LENGTH_MS, pods: 'a' };

const WORKLOAD: Workload = {
  lengthMs: LENGTH_MS,
  settingsFile: JSON.stringify({
    resources: { ...guide, ...examples, sync: guide.clean, renewing: guide.clean, blocked: guide.clean },
  }),
  pods: ['a', 'b', 'c'].map((name) => ({ name, fromMs: 0, untilMs: Infinity })),
  routines: [
    ...RECIPES,
    { ...TICK, key: 'renewing:all', pods: 'a' },
    { ...TICK, key: 'blocked:all', pods: 'a' },
  ],
  incidents: [
    { ...HANG, key: 'renewing:all' },
    { ...HANG, key: 'blocked:all', watchdog: false, leaseMs: 600_000 },
  ],
  outage: { fromMs: Infinity, untilMs: Infinity },
};

describe.each([
  { layout: 'one exporter', reportsTo: 'central', central: [] },
  { layout: 'sidecars', reportsTo: 'sidecar', central: [] },
  {
    layout: 'sidecars and an exporter that only scans',
    reportsTo: 'sidecar',
    central: ['--sample-mode', 'sweep'],
  },
] as const)('the recipes, with $layout', (layout) => {
  const pages: string[] = [];
  let report: string;
  let levels: Record<string, number>;
  beforeAll(async () => {
    const { series } = await play(WORKLOAD, layout, async (exporters, wallMs) => {
      if (wallMs < START_MS + HANG.atMs)
        for (const one of exporters.values()) pages.push(textOf(webPage(one, wallMs)));
    });
    const { url, stop } = await startHistory();
    try {
      await record(url, series, END_S);
      report = await runReport(url, END_S);
      levels = await valuesOf(
        url,
        `max by (resource) (max_over_time(${RECORDED.hotLevel}{resource!="outbox"}[1h]))`,
        END_S,
      );
    } finally {
      await stop();
    }
  }, 900_000);

  it('no web UI asks to wait longer or to split a key, or says that a holder is stuck', () => {
    expect(pages.flatMap((page) => /give up|saturat|split|stuck|Needs attention/i.exec(page) ?? [])).toEqual(
      [],
    );
  });

  it('neither `report` nor the capacity review asks to change a key or its callers', () => {
    expect(report).not.toMatch(/give up|saturat|split|lengthen/i);
    expect(Math.max(...Object.values(levels))).toBeLessThan(ADVICE.nearly_full.level);
  });

  it('`report` asks why a holder hung only where one did, with or without a watchdog', () => {
    const names = [...report.matchAll(/^ +([\w, ]+): .*why it hung/gm)].flatMap(([, some = '']) =>
      some.split(', '),
    );
    expect(names.sort()).toEqual(['blocked', 'renewing']);
  });
});
