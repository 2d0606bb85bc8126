import { expect, it } from 'vitest';
import { MINUTE } from '../../../simulation/clock.js';
import type { SimulatedExporter } from '../../../simulation/exporter.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

const SESSION = 'k7f3q9z1m4x8b2n6v0c5l1p9';

/** The texts of the label `key`, as the page has them. */
async function keysOf(exporter: SimulatedExporter) {
  const page = await exporter.scrape();
  return [...page.matchAll(/^redis_lock_hot_key_info\{.*,key="(.*)"\} 1$/gm)].map(([, key]) => key).sort();
}

async function keysAfterThreeMinutes(flags: string[], keys: string[]) {
  const { every, hold, pass, exporter } = await busyShop(...flags);
  for (const key of keys) every(1000, () => hold(key, 400));
  await pass(3 * MINUTE);
  return keysOf(exporter);
}

it('publishes a hot key on /metrics from its third consecutive hot minute, until it is no longer hot', async () => {
  const { every, hold, pass, exporter } = await busyShop('--publish-hot-keys', 'all');
  const busy = () => every(1000, () => hold('lock:stock:1', 400));
  const rest = async (stop: () => void) => {
    stop();
    await pass(2 * MINUTE);
    expect(await keysOf(exporter)).toEqual([]);
  };
  let stop = busy();
  await pass(MINUTE + 50_000);
  await rest(stop);
  await pass(10_000);
  stop = busy();
  await pass(2 * MINUTE);
  expect(await keysOf(exporter)).toEqual([]);
  await pass(MINUTE);
  expect(await keysOf(exporter)).toEqual(['lock:stock:1']);
  await rest(stop);
});

it.each([
  [['--reveal-keys'], []],
  [['--publish-hot-keys', 'stock'], ['lock:stock:1']],
  [['--publish-hot-keys', 'us*,order'], ['lock:user:1']],
])(
  '/metrics publishes hot keys only for the resources that --publish-hot-keys names: flags %j publish %j',
  async (flags, published) => {
    expect(await keysAfterThreeMinutes(flags, ['lock:stock:1', 'lock:user:1'])).toEqual(published);
  },
);

it('hot key labels mask session ids even with --reveal-keys, truncate long keys, and escape special characters', async () => {
  const keys = [`lock:cart:${'a:'.repeat(100)}session:${SESSION}`, 'lock:cart:"a"\n\\', 'lock:cart:\xff'];
  expect(await keysAfterThreeMinutes(['--publish-hot-keys', 'all', '--reveal-keys'], keys)).toEqual([
    String.raw`lock:cart:\"a\"\\u{a}\\`,
    String.raw`lock:cart:\\xff`,
    expect.stringMatching(/^lock:cart:(a:){25}….{23}:?a:a:a:a:session:\[masked-[0-9a-f]{12}\]$/),
  ]);
});

it('does not publish a leader lock, or cold keys that recur in the same order each minute, as hot keys', async () => {
  const { every, hold, pod, pass, exporter } = await busyShop('--publish-hot-keys', 'all');
  pod('a', 'heard')('lock:leader', 60 * MINUTE, { watchdog: true, maxHoldMs: 60 * MINUTE });
  every(1000, () => hold('lock:stock:hot', 400));
  every(200, (n) => hold(`lock:stock:${n % 300}`, 50));
  await pass(8 * MINUTE);
  expect(await keysOf(exporter)).toEqual(['lock:stock:hot']);
});

it('a sidecar publishes a hot key even when the client’s events normally omit the key', async () => {
  const { every, pod, sidecar, pass } = await busyShop();
  const exporter = await sidecar('sidecar', '--publish-hot-keys', 'all');
  const take = pod('a', 'heard', exporter);
  every(5000, () => take('lock:stock:1', 5));
  await pass(3 * MINUTE);
  expect(await keysOf(exporter)).toEqual(['lock:stock:1']);
});
