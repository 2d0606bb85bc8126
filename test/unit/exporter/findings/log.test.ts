import { expect, it } from 'vitest';
import type {
  Abandoned,
  GhostHolder,
  Loss,
  Overlap,
  PlainFinding,
} from '../../../../exporter/findings/finding.js';
import { FindingLog } from '../../../../exporter/findings/log.js';
import { type NewFinding, showFinding } from '../../../../exporter/findings/shown-finding.js';
import { createLog } from '../../../../exporter/model/log.js';
import { FakeClock } from '../../../support/clocks.js';

function abandoned(takenOver: boolean): Abandoned {
  const holder = { owner: 'aaaaaaaaaaaaaaaa', fence: 7, grantUs: 1, serverId: 's', producer: 'p' };
  const lock = { resource: 'stock', lock: '0123456789abcdef' } as const;
  return {
    kind: 'abandoned',
    ...lock,
    holder: { ...holder, app: 'shop', instance: 'i' },
    takenOver,
    certain: takenOver,
  };
}

function logged() {
  const lines: string[] = [];
  const log = new FindingLog(createLog('debug', (line) => lines.push(line), new FakeClock()));
  const write = (finding: NewFinding, nowMs: number) =>
    log.write(showFinding(finding, { id: 'a', store: 's', foundAtMs: 0 }), nowMs);
  return { log, write, told: () => lines.map((line) => JSON.parse(line) as Record<string, unknown>) };
}

it('of the holders that fell silent only those are told that were replaced: most others have died', () => {
  const { write, told } = logged();
  write(abandoned(false), 0);
  expect(told()).toEqual([]);
  write(abandoned(true), 1);
  expect(told()).toMatchObject([
    {
      level: 'warn',
      msg: 'taken over: a silent holder was replaced',
      lock: '0123456789abcdef',
      holderApp: 'shop',
    },
  ]);
});

it('a flood of findings costs twenty lines a minute, and one that says how many were left out', () => {
  const { write, told } = logged();
  for (let at = 0; at < 100; at += 1) write(abandoned(true), at);
  expect(told()).toHaveLength(20);
  write(abandoned(true), 60_100);
  expect(told().at(-2)).toMatchObject({ left: 80 });
});

const loss: Loss = {
  kind: 'lost',
  resource: 'stock',
  lock: '0123456789abcdef',
  holder: abandoned(false).holder,
  loss: { by: 'deadline', sinceGrantMs: 510, leaseMs: 500, loopDelayMs: 12 },
  goneUs: undefined,
  cause: 'slow_work',
};

it('a loss is one warning that names its lock, its holder and what was measured', () => {
  const { write, told } = logged();
  write(loss, 0);
  expect(told()).toMatchObject([
    {
      level: 'warn',
      msg: 'lost: a lease was over or gone while the work went on',
      lock: '0123456789abcdef',
      holder: 'aaaaaaaaaaaaaaaa',
      holderInstance: 'i',
      by: 'deadline',
      sinceGrantMs: 510,
      leaseMs: 500,
      loopDelayMs: 12,
      cause: 'slow_work',
    },
  ]);
});

it('a flood of losses leaves room for what is worse', () => {
  const { write, told } = logged();
  for (let at = 0; at < 100; at += 1) write(loss, at);
  write(abandoned(true), 100);
  expect(told().map(({ msg }) => String(msg).split(':')[0])).toEqual([
    ...Array(20).fill('lost'),
    'taken over',
  ]);
});

const { resource, lock, holder } = loss;
const about = { resource, lock, holder };
const ghost: GhostHolder = {
  ...about,
  kind: 'ghost_holder',
  found: undefined,
  seenUs: 2,
  serverId: 's',
  cause: 'deleted',
};
const window = { serverId: 's', fromUs: 3, untilUs: undefined, others: [holder], moreOthers: 0 };
const overlap: Overlap = {
  ...about,
  ...window,
  kind: 'overlap',
  other: holder,
  provenBy: 'release',
  cause: 'deleted',
};
const regression: PlainFinding = { ...about, kind: 'fence_regression', other: holder };

it('a flush that makes fifty ghost holders hides neither the overlaps nor the fence regressions after it', () => {
  const { write, told } = logged();
  for (let at = 0; at < 50; at += 1) write(ghost, at);
  write(overlap, 50);
  write(regression, 51);
  const worst = told().slice(20);
  expect(worst.map(({ msg }) => String(msg).split(':')[0])).toEqual(['overlap', 'fence regression']);
});

it('what was left out is told when the minute is over, though nothing more is found, and once', () => {
  const { log, write, told } = logged();
  for (let at = 0; at < 25; at += 1) write(ghost, 1000 + at);
  log.tick(60_999);
  expect(told()).toHaveLength(20);
  log.tick(61_000);
  log.tick(121_000);
  log.end();
  expect(told().slice(20)).toMatchObject([
    { level: 'warn', msg: 'further findings were not logged; /api/v1/findings has them', left: 5 },
  ]);
});

it('what was left out is told at the end, which the list of findings does not outlive', () => {
  const { log, write, told } = logged();
  for (let at = 0; at < 21; at += 1) write(loss, at);
  log.end();
  expect(told().at(-1)).toMatchObject({
    msg: 'further findings were not logged, and are forgotten',
    left: 1,
  });
});

it('nothing is told of a minute that left nothing out', () => {
  const { log, write, told } = logged();
  for (let at = 0; at < 20; at += 1) write(ghost, at);
  log.tick(60_000);
  log.end();
  expect(told()).toHaveLength(20);
});
