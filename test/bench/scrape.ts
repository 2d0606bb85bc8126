import { setTimeout as sleep } from 'node:timers/promises';
import type { Registry } from 'prom-client';
import { EXAMPLE_EVENTS } from '../contract/examples.js';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { startRedis } from '../support/redis-server.js';
import { waitFor } from '../support/wait-for.js';
import { cpuMsOf } from './cpu-time.js';
import { Poster } from './load.js';
import { copyToPromClient } from './prom-client-page.js';
import { type BenchResult, judge } from './result.js';
import type { RoundPlan } from './rounds.js';
import { median } from './statistics.js';

const RESOURCES = 200;
const KEYS_PER_RESOURCE = 5;
/** CPU time against prom-client; the longest wait as a share of the page's time. */
const BARS = { page: 0.6, stall: 0.25 };
const WARM_UP_ROUNDS = 3;
const PROBE_PAUSE_MS = 1;
/** Scrapes in quick succession share one verdict. After this pause each computes its own, as those of Prometheus do. */
const SPACED = { pauseMs: 4100, rounds: 9 };

/**
 * A page of 200 resources with every metric, and how long other requests wait while it is written. The exporter's whole
 * scrape, by its own CPU time, is held against prom-client, which writes the same series in this process.
 */
export async function runScrapeBench(plan: Omit<RoundPlan, 'callers'>): Promise<BenchResult[]> {
  const redis = await startRedis();
  const client = redis.client();
  const keys = Array.from({ length: RESOURCES * KEYS_PER_RESOURCE }, (_, index) => index);
  for (const index of keys) await client.set(`lock:r${index % RESOURCES}:${index}`, 'owner', 'PX', 3_600_000);
  const flags = ['--redis-url', redis.url, '--first-increment-hold', '0s', '--sample-duty', '100%'];
  const exporter = await startExporterProcess(flags);
  try {
    await fill(exporter);
    const peer = copyToPromClient(await exporter.metrics());
    const takeRounds = async (count: number, pauseMs: number) => {
      const rounds: Round[] = [];
      while (rounds.length < count) {
        if (pauseMs > 0) await sleep(pauseMs);
        rounds.push({ ...(await takeScrape(exporter)), peerCpuMs: await cpuMsToWrite(peer) });
      }
      return rounds;
    };
    await takeRounds(WARM_UP_ROUNDS, 0);
    return [
      ...judgeRounds(await takeRounds(plan.rounds, 0)),
      ...judgeRounds(await takeRounds(Math.min(plan.rounds, SPACED.rounds), SPACED.pauseMs)).map(
        (result) => ({ ...result, case: `after a pause: ${result.case}` }),
      ),
    ];
  } finally {
    await exporter.process.kill('SIGKILL');
    await redis.stop();
  }
}

type Round = Awaited<ReturnType<typeof takeScrape>> & { readonly peerCpuMs: number };

function judgeRounds(rounds: readonly Round[]): BenchResult[] {
  const of = (pick: (round: Round) => number) => rounds.map(pick);
  const medianOf = (pick: (round: Round) => number) => Math.round(median(of(pick)) * 10) / 10;
  return [
    judge(
      'scrape',
      `${RESOURCES} resources, all metrics: CPU time against prom-client`,
      of(({ cpuMs, peerCpuMs }) => cpuMs / peerCpuMs),
      BARS.page,
      {
        cpuMs: medianOf(({ cpuMs }) => cpuMs),
        peerCpuMs: medianOf(({ peerCpuMs }) => peerCpuMs),
        series: medianOf(({ series }) => series),
        bytes: medianOf(({ bytes }) => bytes),
      },
      'at_most',
    ),
    judge(
      'scrape',
      "longest wait of another request, as a share of the page's time",
      of(({ stallMs, ms }) => stallMs / ms),
      BARS.stall,
      { waitMs: medianOf(({ stallMs }) => stallMs), pageMs: medianOf(({ ms }) => ms) },
      'at_most',
    ),
  ];
}

async function cpuMsToWrite(registry: Registry): Promise<number> {
  const cpu = process.cpuUsage();
  await registry.metrics();
  const { user, system } = process.cpuUsage(cpu);
  return (user + system) / 1000;
}

/** Every example of every event, for each resource, and a good sample. */
async function fill(exporter: ExporterProcess): Promise<void> {
  const poster = new Poster(exporter.localUrl, '0');
  const examples = Object.values(EXAMPLE_EVENTS).flat();
  for (let index = 0; index < RESOURCES; index += 1) {
    await poster.post(poster.template(examples.map((event) => ({ ...event, resource: `r${index}` }))));
  }
  poster.close();
  await waitFor(async () => (await exporter.value('redis_lock_up')) === 1, {
    what: 'a good sample',
    timeoutMs: 30_000,
  });
}

async function takeScrape(exporter: ExporterProcess) {
  const { pid } = exporter.process;
  const probe = startProbe(`${exporter.metricsUrl}/-/healthy`);
  const [cpuMs, startMs] = [cpuMsOf(pid), performance.now()];
  const text = await exporter.metrics();
  const ms = performance.now() - startMs;
  const cpu = cpuMsOf(pid) - cpuMs;
  const stallMs = await probe.stop();
  const series = text.split('\n').filter((line) => line !== '' && !line.startsWith('#')).length;
  return { ms, cpuMs: cpu, stallMs, series, bytes: text.length };
}

/** Asks for something cheap again and again, and returns the longest wait. */
function startProbe(url: string): { stop(): Promise<number> } {
  let longestMs = 0;
  let stopped = false;
  const running = (async () => {
    while (!stopped) {
      const startMs = performance.now();
      await (await fetch(url)).text();
      longestMs = Math.max(longestMs, performance.now() - startMs);
      await new Promise((resolve) => setTimeout(resolve, PROBE_PAUSE_MS));
    }
  })();
  return {
    stop: async () => {
      stopped = true;
      await running;
      return longestMs;
    },
  };
}
