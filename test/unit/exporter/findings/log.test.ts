import { expect, it } from 'vitest';
import { explainLoss } from '../../../../exporter/findings/explain-loss.js';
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
    log.write(explainLoss(showFinding(finding, { id: 'a', store: 's', foundAtMs: 0 }), []), nowMs);
  return { log, write, told: () => lines.map((line) => JSON.parse(line) as Record<string, unknown>) };
}

it('logs an abandoned hold only once another holder has taken it over', () => {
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

it('logs at most twenty findings a minute in a flood, plus one line with the number left out', () => {
  const { write, told } = logged();
  for (let at = 0; at < 100; at += 1) write(abandoned(true), at);
  expect(told()).toHaveLength(20);
  write(abandoned(true), 60_100);
  expect(told().at(-2)).toMatchObject({ left: 80 });
});

const MEASURED = { by: 'deadline', sinceGrantMs: 510, leaseMs: 500, loopDelayMs: 12 } as const;
const loss: Loss = {
  kind: 'lost',
  resource: 'stock',
  lock: '0123456789abcdef',
  holder: abandoned(false).holder,
  loss: MEASURED,
  goneUs: undefined,
  measured: MEASURED,
};

it('logs a loss as one warning with its lock, its holder and the client’s measurements', () => {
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

it('still logs a takeover after a flood of losses has hit the log’s rate limit', () => {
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
  removal: 'deleted',
};
const window = { serverId: 's', fromUs: 3, untilUs: undefined, others: [holder], moreOthers: 0 };
const overlap: Overlap = {
  ...about,
  ...window,
  kind: 'overlap',
  other: holder,
  provenBy: 'release',
  removal: 'deleted',
};
const regression: PlainFinding = { ...about, kind: 'fence_regression', other: holder };

it('still logs an overlap and a decreased fencing token after fifty findings of holders unaware of their loss have hit the log’s rate limit', () => {
  const { write, told } = logged();
  for (let at = 0; at < 50; at += 1) write(ghost, at);
  write(overlap, 50);
  write(regression, 51);
  const worst = told().slice(20);
  expect(worst.map(({ msg }) => String(msg).split(':')[0])).toEqual(['overlap', 'fence regression']);
});

it('logs the number of suppressed findings once when the minute ends, even if no further finding arrives', () => {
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

it('logs the number of suppressed findings at shutdown, and says that they are forgotten', () => {
  const { log, write, told } = logged();
  for (let at = 0; at < 21; at += 1) write(loss, at);
  log.end();
  expect(told().at(-1)).toMatchObject({
    msg: 'further findings were not logged, and are forgotten',
    left: 1,
  });
});

it('logs no summary line for a minute in which no finding was suppressed', () => {
  const { log, write, told } = logged();
  for (let at = 0; at < 20; at += 1) write(ghost, at);
  log.tick(60_000);
  log.end();
  expect(told()).toHaveLength(20);
});
