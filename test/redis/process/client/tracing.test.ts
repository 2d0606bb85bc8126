import { context, SpanStatusCode } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createLockConnection, LockClient, type LockClientOptions } from '../../../../client/index.js';
import { endingEmitter } from '../../../support/ending-emitter.js';
import { startExporterProcess } from '../../../support/exporter-process.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { PATIENCE_MS, waitFor } from '../../../support/wait-for.js';

const LONG = { leaseMs: PATIENCE_MS, waitMs: PATIENCE_MS };
let server: RedisServer;

beforeAll(async () => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  server = await startRedis();
});
afterAll(async () => {
  context.disable();
  await server?.stop();
});

function tracedClient(options: Partial<LockClientOptions> = {}) {
  const exporter = new InMemorySpanExporter();
  const tracer = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }).getTracer(
    'test',
  );
  const redis = createLockConnection({ url: server.url, commandTimeoutMs: PATIENCE_MS });
  const locks = new LockClient({ redis, tracer, commandTimeoutMs: PATIENCE_MS, onWarning() {}, ...options });
  onTestFinished(async () => {
    await locks.close();
    redis.disconnect();
  });
  const inSpan = <T>(name: string, work: () => Promise<T>) =>
    tracer.startActiveSpan(name, (span) => work().finally(() => span.end()));
  const spans = (name: string) => exporter.getFinishedSpans().filter((span) => span.name.endsWith(name));
  return { locks, inSpan, spans };
}

it('each of 64 concurrent callers gets one wait span and one hold span, with the work’s spans under the hold span', async () => {
  const { locks, inSpan, spans } = tracedClient();
  const other = server.client();
  const work = () => inSpan('query', () => other.ping());
  const call = (at: number) => {
    if (at % 8 === 7) return locks.multi.withLock(['lock:stock:secret-a', 'lock:stock:secret-b'], LONG, work);
    return (at % 2 ? locks.fair : locks).withLock(`lock:stock:secret-${at % 4}`, LONG, work);
  };
  await Promise.all(Array.from({ length: 64 }, (_, at) => inSpan('request', () => call(at))));

  expect(spans('request')).toHaveLength(64);
  for (const request of spans('request')) {
    const { traceId, spanId } = request.spanContext();
    const own = (name: string) => spans(name).filter((span) => span.spanContext().traceId === traceId);
    const parents = (name: string) => own(name).map(({ parentSpanContext }) => parentSpanContext?.spanId);
    expect([parents('.wait'), parents('.hold')]).toEqual([[spanId], [spanId]]);
    expect(parents('query')).toEqual([own('.hold')[0]?.spanContext().spanId]);
    expect(own('.hold')[0]?.attributes).toEqual({
      'redis_lock.resource': 'stock',
      'redis_lock.form': expect.stringMatching(/^(plain|fair|multi)$/),
      'redis_lock.outcome': 'released',
      'redis_lock.attempts': expect.any(Number),
      'redis_lock.lease_ms': PATIENCE_MS,
      'redis_lock.fence': expect.any(Number),
    });
  }
  expect(JSON.stringify(spans('').map(({ attributes }) => attributes))).not.toContain('secret');
});

it('a contended call creates only a wait span, and the hold span of acquire() ends on release', async () => {
  const { locks, spans } = tracedClient();
  const lease = await locks.acquire('lock:mail:1', LONG);
  await locks.tryAcquire('lock:mail:1', LONG);
  expect(
    spans('.wait').map(({ attributes, status }) => [attributes['redis_lock.outcome'], status.code]),
  ).toEqual([
    ['acquired', SpanStatusCode.UNSET],
    ['contended', SpanStatusCode.UNSET],
  ]);
  expect(spans('.hold')).toEqual([]);
  await lease.release();
  expect(spans('.hold')).toHaveLength(1);
});

it.each([
  [new RangeError('no stock'), 'RangeError'],
  ['no stock', '_OTHER'],
])('work that throws "%s" marks the hold span as an error with error.type %s', async (error, type) => {
  const { locks, spans } = tracedClient();
  await expect(locks.withLock('lock:order:1', LONG, () => Promise.reject(error))).rejects.toBe(error);
  expect(spans('.hold')).toMatchObject([
    {
      status: { code: SpanStatusCode.ERROR },
      attributes: { 'error.type': type, 'redis_lock.outcome': 'released' },
    },
  ]);
});

it('a lost lock marks the hold span as an error, and the exporter’s finding links to the trace', async () => {
  const exporter = await startExporterProcess([
    '--sample-mode=off',
    '--trace-link=https://t.example.com/{traceId}?a&b',
  ]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const { locks, inSpan, spans } = tracedClient({
    emitter: endingEmitter({ url: exporter.localUrl, app: 'shop' }),
  });
  const losing = inSpan('request', () =>
    locks.withLock('lock:order:1', LONG, async (lease) => {
      await lease.renew();
      await server.client().del('lock:order:1');
      await lease.check();
    }),
  );
  await expect(losing).rejects.toMatchObject({ name: 'LeaseLostError' });

  const hold = await waitFor(() => spans('.hold')[0], { what: 'the end of the hold' });
  expect([hold.status.code, hold.attributes['error.type']]).toEqual([SpanStatusCode.ERROR, 'lock_lost']);
  expect(hold.events.map(({ name }) => name)).toEqual(['redis_lock.renew', 'redis_lock.lost']);
  const get = async (path: string) => (await fetch(exporter.localUrl + path)).text();
  const finding = await waitFor(async () => JSON.parse(await get('/api/v1/findings')).findings[0], {
    what: 'the finding',
  });
  const { traceId } = hold.spanContext();
  expect(finding).toMatchObject({ holder: { traceId }, traceUrl: `https://t.example.com/${traceId}?a&b` });
  expect(await get(`/finding/${finding.id}`)).toContain(`href="https://t.example.com/${traceId}?a&`);
});

it.each(['start', 'span', 'after the work began'])(
  'withLock still works when the OpenTelemetry tracer throws (failure point: %s)',
  async (where) => {
    const fail = () => {
      throw new Error('the tracer is broken');
    };
    const span = { spanContext: fail, setAttributes: fail, addEvent: fail, setStatus: fail, end: fail };
    const { locks } = tracedClient({
      tracer: {
        startSpan: where === 'start' ? fail : () => span,
        startActiveSpan: (_, run) => {
          if (where !== 'start') run(span);
          if (where !== 'span') fail();
        },
      },
    });
    let runs = 0;
    expect(await locks.withLock('lock:job:1', LONG, () => ++runs)).toBe(1);
    await expect(locks.withLock('lock:job:1', LONG, () => Promise.reject(new Error('work')))).rejects.toThrow(
      'work',
    );
    expect([runs, await server.client().exists('lock:job:1')]).toEqual([1, 0]);
  },
);

it.each([
  ['write', 'read'],
  ['read', 'write'],
  ['write', 'write'],
  ['fair', 'fair'],
] as const)(
  'work that holds a %s lock and asks for a %s lock on the same key fails with a self-deadlock error',
  async (outer, inner) => {
    const { locks } = tracedClient();
    const key = `lock:own:${outer}-${inner}`;
    const nested = locks[outer].withLock(key, LONG, () => locks[inner].acquire(key, { ...LONG, waitMs: 0 }));
    await expect(nested).rejects.toThrow(/already holds this lock, so it would wait for itself/);
  },
);

it('a wait for the caller’s own lock says so when its signal ends it', async () => {
  const { locks } = tracedClient();
  const [key, stop] = ['lock:own:signal', new AbortController()];
  const nested = locks.fair.withLock(key, LONG, async () => {
    const inner = locks.fair.acquire(key, { ...LONG, waitMs: 60_000, signal: stop.signal });
    // Replies come in order, so the waiting call has been refused when this one is.
    await locks.fair.tryAcquire(key, LONG);
    stop.abort();
    return inner;
  });
  await expect(nested).rejects.toThrow(/already holds this lock/);
});

it('re-acquiring a key inside a multi or plain lock fails with a self-deadlock error, but a nested read lock succeeds', async () => {
  const { locks } = tracedClient();
  const keys = ['lock:own:a', 'lock:own:b'];
  await expect(
    locks.multi.withLock(keys, LONG, () => locks.acquire('lock:own:b', { ...LONG, waitMs: 0 })),
  ).rejects.toThrow(/wait for itself/);
  const plain = locks.withLock('lock:own:c', LONG, () =>
    locks.acquire('lock:own:c', { ...LONG, waitMs: 50 }),
  );
  await expect(plain).rejects.toThrow(/this client held it all the time.*waits for itself/);
  expect(
    await locks.read.withLock('lock:own:d', LONG, () => locks.read.withLock('lock:own:d', LONG, () => 2)),
  ).toBe(2);
});

it('a nested fair lock call that the work does not await gets the lock after the outer release', async () => {
  const { locks } = tracedClient();
  const [later] = await locks.fair.withLock('lock:own:e', LONG, () => [
    locks.fair.withLock('lock:own:e', LONG, () => 'entered'),
  ]);
  expect(await later).toBe('entered');
});
