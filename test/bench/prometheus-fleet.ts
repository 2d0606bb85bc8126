import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createHttpEmitter, createLockConnection, LockClient } from '../../client/index.js';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';

/** Resources with a new key for each call, and with one key that all pods want. */
const PASSING = 'order payment cart invoice refund shipment checkout email upload export'.split(' ');
export const SHARED = 'stock seat coupon wallet account tenant price search report sync'.split(' ');
const PODS = 2;
const HOLD_MS = 100;
const TURN_MS = 1000;
const LIMIT_MS = 30_000;
export const SCRAPE_S = 15;
/** Scrapes of the warm-up, after which a whole minute of hot locks is shown, and then of the measurement. */
const SCRAPES = 9;

export type Layout = 'one exporter' | 'shards' | 'sidecars';

/** The series of one exporter. */
export interface Scraped {
  /** Those of its last page. `perSecond` is the rise of a counter or a timestamp, and otherwise 0. */
  readonly series: readonly { labels: Record<string, string>; value: number; perSecond: number }[];
  /**
   * Series of the resources and locks that first appeared after the warm-up. A known resource also gains some when a sample
   * first meets one of its holds, but only once, so those are no rate.
   */
  readonly newPerHour: number;
}

/** Runs real pods in a layout. Returns the series of the exporter beside Redis, and then of each sidecar or shard. */
export async function scrapeLayout(layout: Layout): Promise<Scraped[]> {
  const server = await startRedis();
  const exporters: ExporterProcess[] = [];
  const ended = new AbortController();
  try {
    exporters.push(await startExporterProcess(['--redis-url', server.url]));
    while (layout !== 'one exporter' && exporters.length <= PODS)
      exporters.push(await startExporterProcess(['--redis-url', server.url, '--sample-mode', 'held']));
    const urls = exporters.slice(-PODS).map(({ localUrl }) => localUrl);
    const pods = Array.from({ length: PODS }, (_, pod) =>
      runPod(server, layout === 'sidecars' ? urls.slice(pod, pod + 1) : urls, ended.signal),
    );
    const [scraped] = await Promise.all([
      Promise.all(exporters.map(scrape)).finally(() => ended.abort()),
      ...pods,
    ]);
    return scraped;
  } finally {
    ended.abort();
    await Promise.all(exporters.map((one) => one.process.kill('SIGKILL')));
    await server.stop();
  }
}

async function runPod({ host, port }: RedisServer, url: string[], ended: AbortSignal): Promise<void> {
  const redis = createLockConnection({ host, port, commandTimeoutMs: LIMIT_MS });
  const client = new LockClient({
    redis,
    emitter: createHttpEmitter({ url, app: 'bench' }),
    commandTimeoutMs: LIMIT_MS,
  });
  const hold = (key: string) =>
    client.withLock(`lock:${key}`, { leaseMs: LIMIT_MS, waitMs: LIMIT_MS }, () => sleep(HOLD_MS));
  try {
    while (!ended.aborted)
      await Promise.all([
        sleep(TURN_MS),
        ...PASSING.map((name) => hold(`${name}:${randomUUID()}`)),
        ...SHARED.map((name) => hold(`${name}:1`)),
      ]);
  } finally {
    await client.close().finally(() => redis.disconnect());
  }
}

async function scrape(exporter: ExporterProcess): Promise<Scraped> {
  const pages: Map<string, number>[] = [];
  while (pages.length < 2 * SCRAPES) {
    await sleep(SCRAPE_S * 1000);
    const lines = (await exporter.metrics()).matchAll(/^(\w.*) (\S+)$/gm);
    pages.push(new Map([...lines].map(([, name = '', value]) => [name, Number(value)])));
  }
  const seconds = SCRAPES * SCRAPE_S;
  const namesOf = (some: typeof pages) => [...new Set(some.flatMap((page) => [...page.keys()]))];
  const subjectsOf = (name: string) => [...(name.match(/\b(resource|lock|key)="[^"]*"/g) ?? [])];
  const known = new Set(namesOf(pages.slice(0, SCRAPES)).flatMap(subjectsOf));
  const fresh = namesOf(pages).filter((name) => subjectsOf(name).some((subject) => !known.has(subject)));
  const series = [...(pages.at(-1) ?? [])].map(([name, value]) => {
    const pairs = [...name.matchAll(/(\w+)="([^"]*)"/g)].map(([, label, text]) => [label, text]);
    const labels = { __name__: name.split('{')[0], ...Object.fromEntries(pairs) };
    const rises = /_(total|bucket|sum|count|timestamp_seconds)$/.test(labels.__name__);
    return {
      labels,
      value,
      perSecond: rises ? (value - (pages[SCRAPES - 1]?.get(name) ?? value)) / seconds : 0,
    };
  });
  return { series, newPerHour: (fresh.length * 3600) / seconds };
}
