import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fetchAnswer } from '../../../exporter/cli/ask.js';
import type { ResourceReport } from '../../../exporter/cli/report/review.js';
import type { ReportedHotLock } from '../../../exporter/cli/report/series.js';
import { sum } from '../../../exporter/model/basics.js';
import { type PrometheusServer, startPrometheus } from '../../support/prometheus-server.js';
import { remoteWrite, type WrittenSeries } from '../../support/remote-write.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';
import { makeMetrics, readSeries } from '../../unit/exporter/metrics/page-reader.js';
import { acquired, release } from '../../unit/exporter/sources/client/events.js';

const MINUTES = 40;
const SCRAPE_S = 15;
const START_S = 60 * (Math.floor(Date.now() / 60_000) - MINUTES);
/** New pods replace all exporters, after the rush. */
const RESTART = 30;
const LAYOUTS = { 'one exporter': 1, 'four sidecars': 4 };

/** The true busy share of each key in a minute, the hottest first. */
const HOT: Readonly<Record<string, (minute: number) => number>> = {
  'lock:sale:1': (minute) => (minute < 16 ? 0.94 : 0),
  'lock:stock:42': (minute) => (minute < 16 ? 0.55 : 0.15),
  'lock:cart:[masked-0123456789ab]': () => 0.2,
};
const LEADER = 'lock:leader';
/** Hold time and lease in ms, and holds a minute. */
const WORK = {
  order: [20, 30_000, 40],
  sale: [200, 3000, 28],
  stock: [1800, 3000, 16],
  cart: [3600, 5000, 12],
  export: [480_000, 640_000, 1],
} as const;

type Scrape = Map<string, number>;

const idOf = (key: string) => Buffer.from(key).toString('hex').slice(-16);

/** The hot locks that an exporter shows during a minute: its part of the minute before. Only the first has keys. */
function hotSeries(minute: number, sinceMinute: number, pod: number, pods: number): [string, number][] {
  if (minute === sinceMinute) return [];
  const cold = Array.from({ length: 6 }, (_, n) => [`lock:order:${minute}-${pod}-${n}`, 0.004] as const);
  const shares = [
    ...Object.entries(HOT).map(([key, busy]) => [key, busy(minute - 1) / pods] as const),
    ...(pod === 0 ? [[LEADER, 1] as const] : []),
    ...cold,
  ].filter(([, share]) => share > 0);
  return shares.flatMap(([key, share]) => {
    const at = `store="orders",resource="${key.split(':')[1]}",lock="${idOf(key)}"`;
    const holds = key === LEADER ? 0 : Math.ceil(300 * share);
    const isPublished = pod === 0 && minute >= sinceMinute + 3 && !key.includes('order');
    return Object.entries({
      [`redis_lock_hot_busy_ratio{${at}}`]: share,
      [`redis_lock_hot_holds{${at}}`]: holds,
      [`redis_lock_hot_attempts{${at}}`]: 2 * holds + 1,
      [`redis_lock_hot_contended_ratio{${at}}`]: 0.5,
      ...(isPublished && { [`redis_lock_hot_key_info{${at},key="${key}"}`]: 1 }),
    });
  });
}

/** The scrapes of one exporter, by their time in seconds. */
async function run(from: number, to: number, pod: number, pods: number): Promise<Map<number, Scrape>> {
  const metrics = makeMetrics({ store: 'orders' });
  const scrapes = new Map<number, Scrape>();
  for (let minute = from; minute < to; minute += 1) {
    for (const [resource, [holdMs, leaseMs, rate]] of Object.entries(WORK)) {
      const holds = 60_000 * (minute - from) < holdMs ? 0 : rate;
      for (let n = pod; n < holds; n += pods) {
        metrics.recordEvent(acquired({ resource, leaseMs }));
        metrics.recordEvent(release({ resource, holdMs, leaseMs, peakUse: holdMs / leaseMs, renewals: 0 }));
      }
    }
    const scrape = new Map([
      ...[...(await readSeries(metrics))].filter(([name]) =>
        /^redis_lock_(hold_|lease_|acquire_)/.test(name),
      ),
      ...[...Object.keys(WORK), 'leader'].map((resource): [string, number] => [
        `redis_lock_resource_info{store="orders",resource="${resource}",kind="${resource === 'leader' ? 'leader' : 'mutex'}"}`,
        1,
      ]),
      ['redis_lock_exporter_build_info{}', 1],
      [`redis_lock_acquire_total{store="orders",resource="leader",mode="try"}`, minute - from],
      ...hotSeries(minute, from, pod, pods),
    ]);
    for (let second = 1 + pod; second < 60; second += SCRAPE_S) scrapes.set(60 * minute + second, scrape);
  }
  return scrapes.set(60 * to + 1 + pod, new Map());
}

function written(scrapes: ReadonlyMap<number, Scrape>, target: Record<string, string>): WrittenSeries[] {
  const all = [...scrapes];
  return [...new Set(all.flatMap(([, scrape]) => [...scrape.keys()]))].map((series) => ({
    labels: {
      __name__: series.slice(0, series.indexOf('{')),
      ...Object.fromEntries([...series.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value])),
      ...target,
    },
    samples: all.flatMap(([second, scrape], at) =>
      scrape.has(series) || all[at - 1]?.[1].has(series)
        ? [[1000 * (START_S + second), scrape.get(series) ?? 'stale'] as const]
        : [],
    ),
  }));
}

let prometheus: PrometheusServer;

beforeAll(async () => {
  prometheus = await startPrometheus({ config: {}, args: ['--web.enable-remote-write-receiver'] });
  for (const [job, pods] of Object.entries(LAYOUTS))
    for (const [from, to] of [
      [0, RESTART],
      [RESTART, MINUTES],
    ] as const)
      for (let pod = 0; pod < pods; pod += 1)
        await remoteWrite(
          prometheus.url,
          written(await run(from, to, pod, pods), { job, instance: `${from}-${pod}` }),
        );
});
afterAll(() => prometheus?.stop());

async function report(job: string, atMinute: number, flags: string[] = [], width?: number): Promise<string> {
  const { out, error } = await runCli(['report', '--prometheus', prometheus.url, '--job', job, ...flags], {
    fetchAnswer: (url, headers) => fetchAnswer(`${url}&time=${START_S + 60 * atMinute}`, headers),
    width,
  });
  expect(error).toBe('');
  return out;
}

async function json(job: string, atMinute: number, ...flags: string[]) {
  const text = await report(job, atMinute, ['--json', ...flags]);
  return JSON.parse(text) as { periodMs: number; resources: ResourceReport[]; hotLocks: ReportedHotLock[] };
}

function trueMean(key: string, fromMinute: number, toMinute: number): number {
  const seconds = Array.from({ length: Math.round(60 * (toMinute - fromMinute)) }, (_, at) => at);
  return sum(seconds.map((at) => HOT[key]?.(Math.floor(fromMinute + at / 60)) ?? 0)) / seconds.length;
}

describe.each(Object.keys(LAYOUTS))('the report command on Prometheus data from %s', (job) => {
  it.each([
    ['after three minutes', 0, 3.5],
    ['during a traffic peak', 0, 15.9],
    ['after a traffic peak', 0, 22],
    ['after a restart', 0, 39.5],
    ['in a period that begins during a traffic peak', 7.6, 22],
  ])(
    'ranks the busiest keys, and gives the share of time that each was held to within 0.05, %s',
    async (_, from, to) => {
      const { hotLocks } = await json(job, to, ...(from > 0 ? ['--days', '0.01'] : []));
      expect(hotLocks.slice(0, 3)).toMatchObject(
        Object.keys(HOT).map((key) => ({
          publishedKey: key,
          // One digit allows a difference of 0.05.
          meanBusyRatio: expect.closeTo(trueMean(key, from, to), 1),
          busyRatio: expect.closeTo(Number(HOT[key]?.(0)), 1),
        })),
      );
    },
  );

  it('still shows key names from --publish-hot-keys six days later, in the JSON field publishedKey and not in the field key', async () => {
    const { hotLocks } = await json(job, 6 * 24 * 60);
    expect(hotLocks.slice(0, 3).map(({ publishedKey }) => publishedKey)).toEqual(Object.keys(HOT));
    expect(hotLocks.filter(({ key }) => key !== undefined)).toEqual([]);
  });

  it.each([80, 100, 120])('fits six resources on one screen of %d columns', async (width) => {
    const lines = (await report(job, 22, [], width)).trimEnd().split('\n');
    expect(lines.length).toBeLessThanOrEqual(40);
    expect(lines.filter((line) => line.length > width)).toEqual([]);
    const rows = lines.filter((line) => /^(lock:|[0-9a-f]{16})/.test(line));
    expect(rows).toEqual([
      expect.stringMatching(/^lock:sale:1 +sale +6\d% +94% +- +saturated(; 16 min)?$/),
      expect.stringMatching(/^lock:stock:42 +stock +4\d% +55% +\+27% +below 70 %/),
      expect.stringMatching(/^lock:car.* cart +20% +20% +\+2(49|50)%/),
    ]);
    expect(lines.filter((line) => line.includes('lengthen'))).toEqual([
      expect.stringMatching(/^ {2}stock, cart, export: /),
    ]);
  });

  it('shortens its period to the available data when there is only about a minute of it', async () => {
    for (const minute of [0.5, 1.5])
      expect((await json(job, minute)).periodMs).toBeLessThanOrEqual(60_000 * minute + 2000);
  });

  it('suggests --publish-hot-keys only while no key has been published', async () => {
    expect(await report(job, 2.5)).toContain('--publish-hot-keys');
    expect(await report(job, 22)).not.toContain('--publish-hot-keys');
  });

  it.each([
    ['covers all data', [], 22],
    ['is shorter than one hold', ['--days', '0.005'], 22],
  ])(
    'gives eight-minute holds a P99 between their true length and the time span of all data, when the report’s period %s',
    async (_, flags, minutes) => {
      const row = (await json(job, minutes, ...flags)).resources.find(
        ({ resource }) => resource === 'export',
      );
      expect(row?.leaseAdvice).toContain('the longest took over 5m,');
      expect(row?.suggestedLeaseMs).toBe(1_800_000);
      const boundMs = row?.holdP99AtMostMs ?? row?.holdP99Ms;
      expect(boundMs).toBeGreaterThanOrEqual(WORK.export[0]);
      expect(boundMs).toBeLessThanOrEqual(minutes * 60_000);
    },
  );
});
