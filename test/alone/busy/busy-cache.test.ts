import type { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import {
  monitors,
  overrun,
  standalone,
  stopAll,
  stopLater,
  trace,
} from '../../redis/exporter/inference/trace/traced-store.js';
import { waitFor } from '../../support/wait-for.js';

afterEach(stopAll);

describe('--trace auto on a Redis with heavy cache traffic', () => {
  /**
   * Makes a stream of 8 MB a second, which is too large to stay open on any machine. Line ends are cheap to print, so
   * even a slow machine can afford a window.
   */
  function useAsCache(redis: Redis): void {
    const timer = setInterval(() => void redis.set('page', '\n'.repeat(80_000)).catch(() => {}), 20);
    stopLater({ stop: async () => clearInterval(timer) });
  }

  it('stops running MONITOR constantly, restarts it when a lock expires, and then exceeds the default --trace-budget to detect the lost lock', async () => {
    const { redis, url } = await standalone();
    const store = await trace(url, '--trace=auto');
    await store.until('always');
    useAsCache(redis);
    await store.until('after-expiry');
    await waitFor(async () => (await monitors(redis)) === 0, { what: 'the end of the stream' });
    const { late, key } = await overrun(store, redis);
    const { bytes } = store.seen;
    await waitFor(() => store.seen.bytes > bytes + 5e6, { what: 'a window above the budget' });
    await late.release();
    expect(await store.untilEvent('lost', key)).toMatchObject({ streamMode: 'after-expiry', proof: 'token' });
    expect(store.warnings).toEqual([]);
  });

  it('turns tracing off at an explicit --trace-budget, and warns which losses will not page', async () => {
    const { redis, url } = await standalone();
    useAsCache(redis);
    const store = await trace(url, '--trace=auto', '--trace-budget=100kB');
    await store.until('off', 'over_budget');
    expect(store.warnings).toEqual([
      expect.stringMatching(/--trace-budget.*does not page, unless.*redisson/),
    ]);
  });

  it('reports at startup that MONITOR is denied by the ACL', async () => {
    const { redis, url } = await standalone();
    await redis.call('ACL', 'SETUSER', 'default', '-monitor');
    useAsCache(redis);
    await (await trace(url, '--trace=auto')).until('off', 'refused');
  });
});
