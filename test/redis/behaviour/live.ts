import { setPriority } from 'node:os';
import type { Redis } from 'ioredis';
import type { TestContext } from 'vitest';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';
import { type Finding, findingsOf } from './program.js';
import type { Mask } from './recording.js';

/** A lease that no test outlasts. */
export const LONG_MS = 3_600_000;

/** A Redis of one test, and an exporter that reads it. */
export interface Site {
  readonly redis: Redis;
  readonly exporter: ExporterProcess;
  /** Points commands at this Redis and this exporter. */
  readonly env: Readonly<Record<string, string>>;
  /** Opens another connection, as a second process would. */
  connect(): Redis;
  /** Waits until the series of `redis_lock_${name}` add up to `value`. */
  until(name: string, value: number): Promise<void>;
  untilFinding(what: string, matches: (finding: Finding) => unknown): Promise<Finding>;
}

export async function startSite(
  { expect, onTestFinished }: TestContext,
  flags: readonly string[],
): Promise<Site> {
  const server = await startRedis({
    args: ['--enable-debug-command', 'local', '--client-output-buffer-limit', 'normal 32mb 0 0'],
  });
  onTestFinished(() => server.stop());
  const redis = server.client();
  // A key then expires only when it is read, so an exporter that is short of CPU cannot miss the moment.
  await redis.call('DEBUG', 'SET-ACTIVE-EXPIRE', '0');
  const exporter = await startExporterProcess([
    ...['--redis-url', server.url, '--first-increment-hold', '0s', '--shutdown-grace', '0s'],
    ...['--sample-duty', '100%', ...flags],
  ]);
  onTestFinished(async () => void (await exporter.process.kill()));
  // The watch measures no hold during which it stood still for half a second.
  for (const pid of [server.pid, exporter.process.pid]) prefer(pid);
  return {
    redis,
    exporter,
    env: { REDIS_LOCK_REDIS_URL: server.url, REDIS_LOCK_LOCAL_LISTEN: new URL(exporter.localUrl).host },
    connect: () => server.client(),
    until: async (name, value) => {
      const read = () => exporter.value(`redis_lock_${name}`);
      await expect.poll(read, { message: name, interval: 50 }).toBe(value);
    },
    untilFinding: (what, matches) =>
      waitFor(async () => (await findingsOf(exporter)).find(matches), { what, everyMs: 40 }),
  };
}

/** Gives a process the CPU before others, where the user may do that. */
function prefer(pid: number): void {
  try {
    setPriority(pid, -10);
  } catch (error) {
    if ((error as { info?: { code?: string } }).info?.code !== 'EACCES') throw error;
  }
}

/** Series whose value is a time, a measured duration, or a count of the exporter's own turns. */
const MEASURED_SERIES =
  /_(timestamp_seconds|rank|sum|hold_seconds|duration_seconds|last_hold_lease_ratio|trace_(open|cpu)_seconds_total|trace_bytes_total|sample_skipped_total)\b/;
/** `steps` divides counts by the clock, and `vanished` depends on which sweep came last. */
const MEASURED_FIELD = /(Us|Ms)$|^(time|uptimeS|leaseUseP99|steps|skippedTicks|vanished|epoch|version)$/;

/** For scenarios in real time. It hides times and measured durations, but not whether they are present. */
export const REAL_TIME: Required<Mask> = {
  picture: '(picture)',
  text: (text) =>
    text
      .replace(/127\.0\.0\.1:\d+/g, '127.0.0.1:<port>')
      .replace(/[\d.]+% of a core, and reads [\d.]+ \w+/g, '<cost>')
      .replace(/\b[0-9a-f]{40}\b/g, '<server>')
      .replace(/(\d{4}-\d\d-\d\d[ T])?\d\d:\d\d:\d\d(\.\d+)?Z?( +-?\d+\.\d{3}\b)?/g, '<time>')
      // A random id such as 4821d907315d is no number of days.
      .replace(/(&lt;|<)?(?<![\w:-])(?![0-9a-f]{12}\b)(\d+(\.\d+)? ?(ms|s|min|m|h|d))+\b/g, '<duration>')
      .replace(/((&gt;|≤) \d+%|all of it)(?= +\d+ hold)|\d+% of|[\d.]+ a minute/g, '<rate>')
      // In the table of resources, the renewals come before the losses, the expiries and the longest hold.
      .replace(/(?<=\| )(?!0 )[\d.,]+(?= \| \d+ \| \d+ \| <duration>)/g, '<rate>')
      // Resources are named in the order of measured times.
      .replace(/(?<=(now:? <duration>|<duration> ago)\s+\(?in )\w+/g, '<resource>')
      .replace(/\|[#!> ]+\|/g, '|<bar>|')
      // Columns are as wide as their widest measured value.
      .replace(/(?<=\S) +/g, ' ')
      .replace(/^ +(?=0 <duration>$)/gm, ''),
  field: (name, value) => {
    if (value === null) return value;
    // The watch reads a lease a moment after the grant.
    if (name === 'leaseMs') return Math.ceil(Number(value) / 1000) * 1000;
    return MEASURED_FIELD.test(name) ? '*' : value;
  },
  series: (name, value) => {
    // The recording of the client has these series, which count batches and requests.
    if (name.startsWith('redis_lock_exporter_') && value === '0') return undefined;
    // It may be a few seconds old. The verdict of the web UI is recorded instead.
    if (name.startsWith('redis_lock_verdict')) return undefined;
    // It turns to 1 only some seconds after the start.
    if (name.startsWith('redis_lock_notes_up')) return undefined;
    // Whether a hold outlasted its lease does not depend on the speed of the machine. Other buckets do.
    if (name.includes('_bucket{')) return /le="1\.001"|renewals_per_hold/.test(name) ? value : undefined;
    return MEASURED_SERIES.test(name) ? '*' : value;
  },
};
