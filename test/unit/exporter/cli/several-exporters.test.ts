import { expect, it } from 'vitest';
import { runCli } from './run-cli.js';

const LOCK = '0123456789abcdef';
const OF_HOLD = {
  store: 'orders',
  resource: 'stock',
  lock: LOCK,
  holder: { owner: 'a'.repeat(16) },
  other: null,
  others: [],
  moreOthers: 0,
};
const HOT = {
  store: 'orders',
  windowMs: 60_000,
  windowComplete: true,
  endedAtMs: 1,
  nextAtMs: 2,
  errorBound: 0,
};
const USE = { lock: LOCK, resource: 'stock', holds: 10, busyRatio: 0.25, meanHoldMs: 20 };
const GRANT = { kind: 'acquire', outcome: 'acquired', atMs: 1, serverUs: 1000, serverId: 's1' };

/** Runs a command against exporters that answer with these bodies. `null` is a 404; a missing one is down. */
function ask(argv: string[], answers: Record<string, object | null>) {
  return runCli([...argv, '--exporter', 'a:1', '--exporter', 'b:1, watcher:1'], {
    ask: async ({ address, path }) => {
      const answer = answers[address];
      if (answer === undefined) throw new Error('ECONNREFUSED');
      return answer && !path.startsWith('/api/v1/verdict')
        ? { status: 200, text: JSON.stringify(answer) }
        : { status: 404, text: '{}' };
    },
  });
}

const findingsOf = (...findings: object[]) => ({
  store: 'orders',
  sinceAtMs: 0,
  total: findings.length,
  findings,
});

it('the findings command merges several exporters, and lists a loss once when another exporter saw it as an expiry', async () => {
  const { status, out } = await ask(['findings', '--json'], {
    'a:1': findingsOf({ ...OF_HOLD, kind: 'lost', foundAtMs: 1 }),
    'b:1': findingsOf({ ...OF_HOLD, lock: 'b'.repeat(16), kind: 'overlap', foundAtMs: 3 }),
    'watcher:1': findingsOf({ ...OF_HOLD, kind: 'expired', foundAtMs: 2 }),
  });
  expect(status).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ total: 2, findings: [{ kind: 'overlap' }, { kind: 'lost' }] });
});

it('the findings command names an unreachable exporter, prints the findings of the others, and exits with 1', async () => {
  const answers = {
    'a:1': findingsOf({ ...OF_HOLD, kind: 'lost', foundAtMs: 1 }),
    'watcher:1': findingsOf(),
  };
  expect(await ask(['findings'], answers)).toMatchObject({
    status: 1,
    out: expect.stringContaining('lost'),
    error: expect.stringContaining('this is incomplete: b:1 cannot be asked'),
  });
});

it('the findings command shows a finding by id when only one of several exporters has it', async () => {
  const finding = { ...OF_HOLD, id: 'abcdefabcdef', kind: 'lost', foundAtMs: 1, entries: [] };
  expect(
    await ask(['findings', 'abcdefabcdef'], { 'a:1': null, 'b:1': finding, 'watcher:1': null }),
  ).toMatchObject({
    status: 0,
    out: expect.stringContaining('Finding abcdefabcdef of store orders'),
  });
});

it('the hot command sums the client-reported figures of several exporters, without adding those seen by the watch', async () => {
  const { out } = await ask(['hot', '--json'], {
    'a:1': { ...HOT, attempts: 30, locks: [{ ...USE, attempts: 30, contendedRatio: 2 / 3 }] },
    'b:1': { ...HOT, attempts: 10, locks: [{ ...USE, attempts: 10, contendedRatio: 0 }] },
    'watcher:1': {
      ...HOT,
      attempts: null,
      locks: [{ ...USE, holds: 20, attempts: null, key: 'lock:stock:1' }],
    },
  });
  expect(JSON.parse(out)).toMatchObject({
    attempts: 40,
    locks: [{ attempts: 40, contendedRatio: 0.5, holds: 20, busyRatio: 0.5, key: 'lock:stock:1' }],
  });
});

it('the timeline command shows a hold once when two exporters both report it', async () => {
  const timelineOf = (...entries: object[]) => ({ store: 'orders', lock: LOCK, entries });
  const [own, foreign] = ['a', 'b'].map((digit) => ({ ...GRANT, owner: digit.repeat(16) }));
  const { out } = await ask(['timeline', LOCK], {
    'a:1': timelineOf({ ...own, app: 'shop' }),
    'b:1': timelineOf(),
    'watcher:1': timelineOf({ ...own, source: 'watch' }, { ...foreign, source: 'watch' }),
  });
  const grants = out.split('\n').filter((line) => line.includes('acquired'));
  expect(grants).toEqual([expect.stringContaining('shop'), expect.stringContaining('bbbbbbbb')]);
});
