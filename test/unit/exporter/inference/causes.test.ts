import { expect, it } from 'vitest';
import { judgeFinding } from '../../../../exporter/findings/kinds.js';
import { RELEASE } from '../../../simulation/apps/string-recipes.js';
import { SECOND } from '../../../simulation/clock.js';
import { busyShop, LEASE_MS } from './busy-shop.js';

const KEY = 'lock:order:1';
const [ANN, BOB] = ['285475da-9152-4c83-822a-67ee2f116a79', '932e09f0-5845-42c4-bf1a-17ae6f13df33'];

async function start() {
  const shop = await busyShop('--trace', 'auto');
  for (let n = 0; n < 10; n += 1) {
    shop.hold(KEY, 200);
    await shop.pass(SECOND);
  }
  const losses = () =>
    shop.exporter
      .answers()
      .findings()
      .findings.map((finding) => ({ ...finding, ...judgeFinding(finding) }));
  return { ...shop, losses };
}

it.each([
  { stallMs: 0, lateMs: 500, cause: 'slow_work', advice: /the slowest work/ },
  { stallMs: 3000, lateMs: 500, cause: 'stall', advice: /why Redis did not answer/ },
  { stallMs: 3000, lateMs: 20_000, cause: 'unknown', advice: /the slowest work/ },
])(
  'a lock released $lateMs ms after its lease ended, with Redis stalled for $stallMs ms during the hold, is reported as lost with the cause $cause',
  async (row) => {
    const { hold, network, pass, losses, total } = await start();
    hold(KEY, LEASE_MS + row.lateMs);
    await pass(SECOND);
    network.stall(row.stallMs);
    await pass(40 * SECOND);
    expect(losses()).toMatchObject([
      { kind: 'lost', cause: row.cause, advice: expect.stringMatching(row.advice) },
    ]);
    expect(await total('lost_total')).toBe(1);
  },
);

it('blames a Redis stall for a lock that expired before the exporter could read its key, but not for the next lost lock', async () => {
  const { hold, network, pass, losses } = await start();
  hold(KEY, 2100, { leaseMs: 1500 });
  await pass(300);
  network.stall(1700);
  await pass(10 * SECOND);
  expect(losses()).toMatchObject([{ cause: 'stall' }]);
  hold(KEY, 2100, { leaseMs: 1500 });
  await pass(10 * SECOND);
  expect(losses()).toMatchObject([{ cause: 'slow_work' }, { cause: 'stall' }]);
});

it.each([
  { write: ['SET', KEY, BOB, 'PX', `${LEASE_MS}`], cause: 'overwritten', advice: /without `NX`/ },
  { write: ['DEL', KEY], cause: 'deleted', advice: /who deleted/ },
])(
  'a lock lost to another client’s $write.0 gets the cause $cause and matching advice',
  async ({ write, cause, advice }) => {
    const { server, pass, losses } = await start();
    const [ann, bob] = [server.connect('10.1.0.2'), server.connect('10.1.0.3')];
    server.execute(ann, ['SET', KEY, ANN, 'PX', `${LEASE_MS}`]);
    await pass(SECOND);
    server.execute(bob, write);
    await pass(SECOND);
    server.execute(ann, ['EVAL', RELEASE.source, '1', KEY, ANN]);
    server.execute(bob, ['EVAL', RELEASE.source, '1', KEY, BOB]);
    await pass(10 * SECOND);
    expect(losses()).toMatchObject([{ kind: 'lost', cause, advice: expect.stringMatching(advice) }]);
  },
);
