import { expect } from 'vitest';
import { ownerDigest } from '../../../../../contract/lock-id.js';
import type { MonitorOptions } from '../../../../../exporter/inference/trace/monitor.js';
import type { Stopped } from '../../../../../exporter/inference/trace/stopped.js';
import { StoreTracing, type StoreTracingOptions } from '../../../../../exporter/inference/trace/tracing.js';
import { LockRecognizer } from '../../../../../exporter/libraries/recognizer.js';
import { type ConnectedNode, singleServer } from '../../../../../exporter/redis/deployment.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import type { KeyReading } from '../../../../../lua/exporter/sampling-scripts.js';
import { FakeClock } from '../../../../support/clocks.js';
import { atOnce } from '../../../../support/observed-events.js';
import { recordTrace } from '../../../../support/trace-port.js';

export const TOKEN = '285475da-9152-4c83-822a-67ee2f116a79';
export const OTHER = '0b9f6c1e7d2a4f58a3c1';
export const LOST_CONNECTION: Stopped = { reason: 'connection', message: 'closed' };
export const OVERLOAD: Stopped = { reason: 'over_budget', message: 'too much' };

/** Traces a Redis whose keys, watch and stream are played by the test. A key's resource is its first segment. */
export async function start(options: Partial<StoreTracingOptions> = {}, { isCluster = false } = {}) {
  const clock = new FakeClock();
  const { port, seen } = recordTrace();
  const expiries = new Map<string, number>();
  const redis = {
    attempts: 0,
    missing: 'gone' as 'gone' | 'elsewhere',
    stop: undefined as Stopped | undefined,
    stream: undefined as MonitorOptions | undefined,
    token: TOKEN,
    bytesPerS: 0,
    /** Without a stream. */
    cpuShare: 0 as number | undefined,
    /** The true cost of MONITOR. The exporter expects 50. */
    msPerMb: 50,
    addedMs: 0,
    mayEvict: false,
    hasOtherStream: false,
    answerMs: (): number => 0,
    breakStream: (_stop: Stopped) => {},
  };
  const nowUs = () => clock.wallMs() * 1000;
  const read = (key: string): KeyReading => {
    const leftMs = (expiries.get(key) ?? 0) - clock.wallMs();
    if (leftMs <= 0) return { state: redis.missing };
    return {
      state: 'there',
      type: 'string',
      leftMs,
      owner: ownerDigest(redis.token),
      reply: Buffer.from(redis.token),
    };
  };
  const node = {
    name: 'one',
    db: 0,
    redis: {
      connections: () => 1,
      batch: () => new Promise((resolve) => clock.setTimer(() => resolve([[]]), redis.answerMs())),
    },
    readServerInfo: async () => ({ id: 's1', isCluster }),
    query: async (keys: Buffer[]) => ({
      serverUs: nowUs(),
      serverId: 's1',
      readings: keys.map((key) => read(`${key}`)),
    }),
  } as unknown as ConnectedNode;
  const view = new KeyspaceView(
    (key) => `${key}`.split(':')[0] ?? '',
    (event) => {
      const emitted = seen.events.length;
      const { confirmed } = tracing.observed(event);
      expect(seen.events).toHaveLength(emitted);
      seen.events.push(...confirmed);
    },
  );
  let counts = { bytes: 0, lines: 0 };
  const open: StoreTracingOptions['server']['open'] = async (stream) => {
    redis.attempts += 1;
    if (redis.stop && !stream.isLastWindow) return redis.stop;
    work();
    counts = { bytes: 0, lines: 0 };
    redis.stream = stream;
    const close = async () => {
      work();
      redis.stream = undefined;
    };
    const ended = new Promise<Stopped>((resolve) => {
      redis.breakStream = resolve;
    });
    return {
      sinceUs: nowUs(),
      ended,
      counts,
      close,
      findLargeValue: async () => redis.stop,
      mayEvict: redis.mayEvict,
    };
  };
  const totals = { atMs: clock.monoMs(), inputBytes: 0, cpuMs: 0, monitorCalls: 0 };
  const work = () => {
    const elapsedMs = clock.monoMs() - totals.atMs;
    const bytes = (redis.bytesPerS * elapsedMs) / 1000;
    totals.atMs += elapsedMs;
    totals.inputBytes += bytes;
    totals.cpuMs += (redis.cpuShare ?? 0) * elapsedMs;
    totals.monitorCalls += Number(redis.hasOtherStream);
    if (redis.stream || redis.hasOtherStream) redis.addedMs += (bytes / 1e6) * redis.msPerMb;
    if (redis.stream) counts.bytes += bytes;
  };
  const readTotals = async () => {
    work();
    const { inputBytes, monitorCalls } = totals;
    const cpuMs = redis.cpuShare === undefined ? undefined : totals.cpuMs + redis.addedMs;
    return { traffic: { commands: 0, inputBytes }, cpuMs, monitorCalls, textUs: 0.05 };
  };
  const tracing: StoreTracing = new StoreTracing({
    mode: 'after-expiry',
    budgetBytesPerS: 1e6,
    needsServerLimit: true,
    windowMs: 10_000,
    share: 0.1,
    clock,
    port,
    view,
    recognizer: new LockRecognizer(),
    deployment: singleServer(node),
    selection: { locksOf: [], resourceOf: (_, key) => view.resourceOf(key) },
    server: { open, check: async () => redis.stop, readTotals },
    isBudgetSet: false,
    watches: () => true,
    onChange: () => {},
    onInternalError: (error) => expect.fail(String(error)),
    ...options,
  });
  const part = new KeyspacePart();
  part.beginRound();
  const watch = (key: string) =>
    view.follow(part, key, read(key), atOnce({ monoMs: clock.monoMs(), serverUs: nowUs(), serverId: 's1' }));
  const pass = async (ms: number) => {
    for (let leftMs = ms; leftMs > 0; leftMs -= 500) {
      await clock.advance(Math.min(500, leftMs));
      work();
      redis.stream?.onProgress(nowUs());
    }
  };
  const lease = (key: string) => {
    expiries.set(key, clock.wallMs() + 1000);
    watch(key);
  };
  const expire = async (key: string) => {
    lease(key);
    await pass(1050);
    watch(key);
    await clock.settle();
  };
  const release = (key: string) =>
    redis.stream?.onCommand({
      atUs: nowUs(),
      db: 0,
      client: 'a:1',
      name: 'delex',
      args: [key, 'IFEQ', TOKEN],
      inner: [],
    });
  tracing.start();
  await clock.settle();
  const kinds = () => seen.events.map(({ kind }) => kind);
  return {
    tracing,
    clock,
    part,
    seen,
    redis,
    expiries,
    watch,
    pass,
    lease,
    expire,
    release,
    kinds,
    now: nowUs,
  };
}
