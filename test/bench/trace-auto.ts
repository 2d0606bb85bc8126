import { setTimeout as sleep } from 'node:timers/promises';
import { startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { waitFor } from '../support/wait-for.js';
import { cpuMsOf } from './cpu-time.js';
import { type BenchResult, judge, judgeTime } from './result.js';
import { repeatRequest } from './steady-load.js';

const ROUNDS = 6;
const ROUND_MS = 8000;
/** Too many for a lasting stream, and few enough that `auto` opens windows on a slow core too. */
const COMMANDS_PER_MS = 14;
/** A share whose saved time is spent within the bench: one window of 2 s, and 2 s more. */
const SHARE = { flags: ['--trace-share', '0.1%', '--trace-window', '2s'], share: 0.001, savedMs: 4000 };
const EXPIRIES = 20;
const BURST = Array.from({ length: COMMANDS_PER_MS }, (_, at) =>
  at % 2 === 0 ? `SET cache:${at} ${'x'.repeat(160)}\r\n` : `GET cache:${at - 1}\r\n`,
).join('');

/** Costs of `--trace auto` at 14,000 commands and 1.5 MB a second. A second server has the same load at the same time, and no trace. */
export async function runAutoBench(): Promise<BenchResult[]> {
  const ratios: number[] = [];
  let openShare = Number.NaN;
  for (let round = 0; round < ROUNDS; round += 1) {
    // The server that gets each burst first is a little faster, so the modes take turns.
    const sites = await Promise.all((round % 2 === 0 ? ['auto', 'off'] : ['off', 'auto']).map(startSite));
    const [auto, off] = (round % 2 === 0 ? sites : sites.toReversed()) as [Site, Site];
    const stopLoad = repeatRequest(
      sites.map(({ redis }) => redis),
      Buffer.from(BURST),
      1000,
    );
    try {
      const state = { mode: 'after-expiry', reason: 'ok' };
      await waitFor(() => auto.exporter.value('redis_lock_tracing', state), {
        what: 'the choice of windows',
      });
      const [autoMs, offMs] = [cpuMsOf(auto.redis.pid), cpuMsOf(off.redis.pid)];
      await sleep(ROUND_MS);
      ratios.push((cpuMsOf(auto.redis.pid) - autoMs) / (cpuMsOf(off.redis.pid) - offMs));
      if (round === 0) openShare = await openWhileHoldersDie(auto.redis);
    } finally {
      stopLoad();
      await Promise.all(
        sites.map(({ exporter, redis }) => exporter.process.kill('SIGKILL').then(() => redis.stop())),
      );
    }
  }
  return [
    judgeTime(
      'trace',
      'auto, busy server: server time while closed, against no trace',
      ratios,
      1.02,
      {},
      'at_most',
    ),
    judge('trace', 'auto, busy server: time open, against its share', [openShare], 1, {}, 'at_most'),
  ];
}

type Site = Awaited<ReturnType<typeof startSite>>;

async function startSite(mode: string) {
  const redis = await startRedis();
  const exporter = await startExporterProcess(['--redis-url', redis.url, '--trace', mode, ...SHARE.flags]);
  await waitFor(() => exporter.value('redis_lock_watching', { reason: 'ok' }), { what: 'the watch' });
  return { redis, exporter };
}

/** The time for which Redis lists a monitor while a lock expires every second, divided by what the share allows. */
async function openWhileHoldersDie(server: RedisServer): Promise<number> {
  const redis = server.client();
  const startMs = performance.now();
  let [openMs, lastMs] = [0, startMs];
  for (let expiry = 0; expiry < EXPIRIES; expiry += 1) {
    await redis.set(
      `lock:job-${'abcdefghijklmnopqrst'[expiry]}:1`,
      `0b9f6c1e7d2a4f58a3c1${expiry}`,
      'PX',
      800,
      'NX',
    );
    while (lastMs < startMs + (expiry + 1) * 1000) {
      const isOpen = /flags=\w*O/.test(String(await redis.client('LIST')));
      if (isOpen) openMs += performance.now() - lastMs;
      lastMs = performance.now();
      await sleep(10);
    }
  }
  if (openMs === 0) throw new Error('no window has opened');
  return openMs / (SHARE.savedMs + SHARE.share * (lastMs - startMs));
}
