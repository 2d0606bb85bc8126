import { GIVEN_UP } from '../../exporter/model/source-states.js';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { startRedis } from '../support/redis-server.js';
import { cpuMsOf } from './cpu-time.js';
import { IN_CONTAINER } from './memory.js';
import { peakRssBytesOf } from './peak-memory.js';
import { SCRAPE_TIMEOUT_MS, scrape } from './rates.js';
import { LockLoad, libraryLocker } from './rates-load.js';
import { MIN_LOAD } from './rates-result.js';
import { type BenchResult, judgeTime } from './result.js';
import { median } from './statistics.js';

interface Peak {
  /** Locks a second. */
  readonly rate: number;
  readonly slowestScrapeMs: number;
}

/** Measurements from one round. Each round starts a new exporter. */
interface Round {
  /** Infinite if a scrape got no answer. */
  readonly slowestScrapeMs: number;
  readonly locksPerSecond: number;
  readonly cpuPercent: number;
  readonly peakMb: number;
  readonly givenUp: readonly string[];
}

/** At the last rate, the load and Redis leave the exporter less than a core of a small machine. */
const PEAKS: readonly Peak[] = [
  { rate: 3000, slowestScrapeMs: 2000 },
  { rate: 5000, slowestScrapeMs: 2000 },
  { rate: 10_000, slowestScrapeMs: 4000 },
];
/** The slowest scrape depends on when the exporter gives up work, which differs from peak to peak. */
const ROUNDS = 3;
const PEAK_S = 30;
/** Long enough to discover the locks. The peak then meets code that is not yet compiled, as a real one does. */
const CALM = { rate: 10, seconds: 10 };
const SCRAPE_EVERY_MS = 2000;

/** Measures how an exporter with `--trace auto` answers during a sudden peak, and which work it gives up. */
export async function* runPeakBench(): AsyncGenerator<BenchResult> {
  for (const peak of PEAKS) {
    const rounds: Round[] = [];
    while (rounds.length < ROUNDS) rounds.push(await playRound(peak.rate));
    yield judgePeak(peak, rounds);
  }
}

/** The time is judged by its spread. But no round may have a scrape without an answer, or a load that fell behind. */
function judgePeak({ rate, slowestScrapeMs }: Peak, rounds: readonly Round[]): BenchResult {
  const name = `${rate} locks a second: the slowest scrape, against Prometheus’s time-out`;
  const shares = rounds.map((round) => round.slowestScrapeMs / SCRAPE_TIMEOUT_MS);
  const figures = {
    slowestScrapesMs: rounds.map((round) => Math.round(round.slowestScrapeMs)),
    locksPerSecond: Math.min(...rounds.map((round) => round.locksPerSecond)),
    cpuPercent: median(rounds.map((round) => round.cpuPercent)),
    peakMb: Math.max(...rounds.map((round) => round.peakMb)),
    givenUp: rounds.map((round) => round.givenUp),
  };
  const result = judgeTime('peak', name, shares, slowestScrapeMs / SCRAPE_TIMEOUT_MS, figures, 'at_most');
  const isSound = shares.every(Number.isFinite) && figures.locksPerSecond >= rate * MIN_LOAD;
  return { ...result, pass: result.pass && isSound };
}

async function playRound(rate: number): Promise<Round> {
  const server = await startRedis();
  let exporter: ExporterProcess | undefined;
  try {
    exporter = await startExporterProcess([server.url, '--trace', 'auto'], IN_CONTAINER);
    return await measure(exporter, new LockLoad([await libraryLocker(server)]), rate);
  } finally {
    await exporter?.process.kill('SIGKILL');
    await server.stop();
  }
}

async function measure(exporter: ExporterProcess, load: LockLoad, rate: number): Promise<Round> {
  const { pid, stdout } = exporter.process;
  await load.run(CALM.rate * CALM.seconds, CALM.rate);
  const scrapes: Promise<number>[] = [];
  const timer = setInterval(() => scrapes.push(scrapeMsOf(exporter)), SCRAPE_EVERY_MS);
  const [startMs, startCpuMs] = [performance.now(), cpuMsOf(pid)];
  await load.run(rate * PEAK_S, rate).finally(() => clearInterval(timer));
  const loadMs = performance.now() - startMs;
  const figures = {
    locksPerSecond: Math.round((rate * PEAK_S * 1000) / loadMs),
    cpuPercent: Math.round(((cpuMsOf(pid) - startCpuMs) * 100) / loadMs),
    peakMb: Math.round(peakRssBytesOf(pid) / 1_000_000),
    givenUp: Object.entries(GIVEN_UP).flatMap(([work, text]) =>
      stdout.text().includes(`gives up ${text}`) ? work : [],
    ),
  };
  return { ...figures, slowestScrapeMs: Math.max(...(await Promise.all(scrapes))) };
}

/** Infinite without an answer. */
async function scrapeMsOf(exporter: ExporterProcess): Promise<number> {
  const startMs = performance.now();
  return (await scrape(exporter)) === undefined ? Number.POSITIVE_INFINITY : performance.now() - startMs;
}
