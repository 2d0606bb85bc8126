import { ReplyError } from 'ioredis';
import { describe, expect, it } from 'vitest';
import type { EmitterSource } from '../../../../client/index.js';
import { EventLog, makeBench } from '../lock-bench.js';

const KEY = 'lock:a';

it.each([
  [new DOMException('too late', 'TimeoutError'), 'acquire timeout (wait_limit)'],
  [undefined, 'acquire aborted (signal)'],
  [null, 'acquire aborted (signal)'],
])(
  'a call whose signal aborts with %s rejects as aborted, and is reported as "%s"',
  async (reason, event) => {
    const { client, server, clock, log } = makeBench();
    server.steal(KEY, 60_000);
    const limit = new AbortController();
    const call = client
      .withLock(KEY, { waitMs: 60_000, signal: limit.signal }, () => {})
      .catch((error) => error);
    await clock.advance(500);
    limit.abort(reason);
    expect([(await call).name, log.story]).toEqual(['AcquireAbortedError', [event]]);
  },
);

describe('a call that waits in vain for a held lock', () => {
  const LEADER = { leaseMs: 1000, watchdog: true, maxHoldMs: 1e10, waitMs: 500 };

  it.each([
    ['above a day', { maxHoldMs: 86_400_001 }, {}, 'acquire contended'],
    ['of a day', { maxHoldMs: 86_400_000 }, {}, 'acquire timeout (wait_limit)'],
    [
      'above a day for all calls',
      { maxHoldMs: undefined },
      { maxHoldMs: 1e10 },
      'acquire timeout (wait_limit)',
    ],
  ])('with a maxHoldMs %s times out, and is reported accordingly', async (_, options, defaults, event) => {
    const { client, server, clock, log } = makeBench({ defaults });
    server.steal(KEY, 60_000);
    const call = client.acquire(KEY, { ...LEADER, ...options }).catch((error) => error);
    await clock.advance(1000);
    expect([(await call).outcome, log.story]).toEqual(['timeout', [event]]);
  });

  it('is a failure also for a standby, if Redis has failed since', async () => {
    let isLoading = false;
    const { client, server, clock, log } = makeBench({
      wrapScripts: (scripts) => ({
        ...scripts,
        acquire: (connection, args) =>
          isLoading
            ? Promise.reject(new ReplyError('LOADING the dataset'))
            : scripts.acquire(connection, args),
      }),
    });
    server.steal(KEY, 60_000);
    const call = client
      .acquire(KEY, { ...LEADER, waitMs: 60_000, deadline: clock.wallMs() + 5000 })
      .catch((error) => error);
    await clock.advance(500);
    isLoading = true;
    await clock.advance(6000);
    expect([(await call).outcome, log.story]).toEqual(['timeout', ['acquire timeout (deadline)']]);
  });
});

describe('a failed call', () => {
  function benchWithExporter(postMs: number) {
    const log = new EventLog();
    const flush = () => new Promise<void>((resolve) => void bench.clock.setTimer(resolve, postMs));
    const open = (source: EmitterSource) => ({ ...log.open(source), flush, flushUrgent: async () => {} });
    const bench = makeBench({ emitter: { open } });
    /** The time that a call waits after its failure. */
    const delayMs = async (options: object = { deadline: 0 }) => {
      const startMs = bench.clock.monoMs();
      const call = bench.client
        .tryAcquire(KEY, { leaseMs: 1000, ...options })
        .then(() => bench.clock.monoMs());
      await bench.clock.advance(300);
      return (await call) - startMs;
    };
    return { ...bench, delayMs };
  }

  it('waits for its event, but only for 20 calls in a minute', async () => {
    const { delayMs, clock } = benchWithExporter(5);
    for (let call = 0; call < 25; call += 1) expect(await delayMs()).toBe(call < 20 ? 5 : 0);
    await clock.advance(60_000);
    expect(await delayMs()).toBe(5);
  });

  it('waits for a slow exporter only once', async () => {
    const { delayMs } = benchWithExporter(60_000);
    expect([await delayMs(), await delayMs()]).toEqual([100, 0]);
  });

  it('waits for at most a tenth of a lease that its client holds', async () => {
    const { delayMs, grant } = benchWithExporter(60_000);
    await grant('lock:b', { leaseMs: 400 });
    expect(await delayMs()).toBe(40);
  });

  it('is not a call that finds the lock held, which never waits', async () => {
    const { delayMs, server } = benchWithExporter(5);
    server.steal(KEY, 60_000);
    expect(await delayMs({})).toBe(0);
  });
});
