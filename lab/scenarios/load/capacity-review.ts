import { setTimeout as sleep } from 'node:timers/promises';
import { AcquireError, type LockClient } from '../../../client/index.js';
import { seededRandom } from '../../../test/support/clocks.js';
import { type Lab, LONG_MS } from '../../harness/lab.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSite } from '../../harness/site.js';

/** The calls for one resource. */
interface Load {
  readonly keys: number;
  readonly perMinute: number;
  /** The calls of each round arrive at random times within this part of it. */
  readonly withinMs: number;
  readonly workMs: number;
  readonly waitMs: number;
  readonly leaseMs: number;
}

const ROUND_MS = 10_000;
const USUAL = { keys: 1, withinMs: ROUND_MS, workMs: 200, waitMs: 2000, leaseMs: LONG_MS };
const BEFORE = {
  sale: { ...USUAL, perMinute: 360 },
  tenant: { ...USUAL, perMinute: 90, withinMs: 300, waitMs: 1000 },
  stock: { ...USUAL, perMinute: 90 },
  invoice: { ...USUAL, perMinute: 6, keys: 1000, workMs: 12_000, leaseMs: 20_000 },
} satisfies Record<string, Load>;

export const scenario: Scenario = {
  title: 'A capacity review, and its advice followed',
  story: `Three workers use four resources. \`sale\` gets more calls than its one key can serve, \`tenant\` gets bursts,
    \`invoice\` works for 12 s under a lease of 20 s, and \`stock\` is healthy. Then they do what \`report\` has printed: they split
    the key in four, wait longer, take the suggested lease, and let the healthy traffic grow by the stated share.`,
  isLong: true,

  async run(lab) {
    // The load begins within the exporter's first minute, so only the second shows the true peak.
    const before = await review(lab, BEFORE, { minutes: 2 });
    const advice = { sale: 'saturated', tenant: 'callers give up', stock: 'has room' };
    for (const [name, wanted] of Object.entries(advice))
      lab.expect(`advice for ${name}`, before.notesOf(name), [wanted]);
    const growth = Number(/^lock:stock:.* \+([\d.]+)%/m.exec(before.text)?.[1]);
    const [, lease, unit] = /^invoice .* (\d+)([sm])$/m.exec(before.text) ?? [];
    const leaseMs = Number(lease) * (unit === 'm' ? 60_000 : 1000);
    lab.measure('stated growth of stock', growth, '%');
    lab.measure('suggested lease of invoice', leaseMs / 1000, 's');

    const changed = {
      sale: { ...BEFORE.sale, keys: 4 },
      tenant: { ...BEFORE.tenant, waitMs: 10_000 },
      stock: { ...BEFORE.stock, perMinute: BEFORE.stock.perMinute * (1 + growth / 100) },
      invoice: { ...BEFORE.invoice, leaseMs },
    };
    const after = await review(lab, changed, { minutes: 1 });
    for (const name of Object.keys(advice)) {
      lab.measure(`failed calls of ${name}, before`, 100 * before.failedOf(name), '%');
      lab.measure(`failed calls of ${name}, after`, 100 * after.failedOf(name), '%');
      lab.expect(`under 3 % of the calls of ${name} fail afterwards`, after.failedOf(name) < 0.03, true);
    }
    lab.expect('advice for sale afterwards', after.notesOf('sale'), ['has room']);
    lab.expect('the lease of invoice fits afterwards', /invoice.*: keep it/.test(after.text), true);
  },
};

/** Runs the loads on a new site until its exporter has counted this many minutes, and reads the report. */
async function review(lab: Lab, loads: Readonly<Record<string, Load>>, { minutes }: { minutes: number }) {
  const { workers, monitor } = await startSite(lab, { 'reveal-keys': true });
  const clients = await workers.clients('shop', 3);
  const endMs = (await monitor.minuteEndsAtMs()) + (minutes - 1) * 60_000;
  const failed = new Map<string, number>();
  const run = async (name: string, { keys, perMinute, withinMs, workMs, ...options }: Load) => {
    const random = seededRandom(1);
    const perRound = (perMinute * ROUND_MS) / 60_000;
    const calls = Array.from({ length: minutes * perMinute }, (_, n) => ({
      key: `lock:${name}:${1 + (n % keys)}`,
      inMs: ROUND_MS * Math.floor(n / perRound) + random() * withinMs,
      client: clients[n % clients.length] as LockClient,
    })).filter(({ inMs }) => Date.now() + inMs < endMs);
    let failures = 0;
    await Promise.all(
      calls.map(async ({ key, inMs, client }) => {
        await sleep(inMs);
        await client
          .withLock(key, options, () => sleep(workMs))
          .catch((error) => {
            if (!(error instanceof AcquireError)) throw error;
            failures += 1;
          });
      }),
    );
    failed.set(name, failures / calls.length);
  };
  await Promise.all(Object.entries(loads).map(([name, load]) => run(name, load)));
  await lab.until('the end of the minute', async () => (await monitor.minuteEndsAtMs()) > endMs + ROUND_MS);
  const text = await monitor.report();
  const rowsOf = (name: string) => text.split('\n').filter((line) => line.startsWith(`lock:${name}:`));
  return {
    text,
    failedOf: (name: string) => Number(failed.get(name)),
    notesOf: (name: string) => [
      ...new Set(rowsOf(name).map((row) => row.split(/ {2,}/).at(-1)?.split(';')[0])),
    ],
  };
}
