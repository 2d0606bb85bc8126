import type { SampledNode } from '../../redis/deployment.js';
import type { Info } from '../../redis/info.js';
import { isRefusal } from './stopped.js';

/** Commands that a server has run, and the bytes of their requests. */
export interface Traffic {
  readonly commands: number;
  readonly inputBytes: number;
}

/** Counters of a server since its start. A field is undefined if INFO does not show it. */
export interface ServerTotals {
  /** Monotonic time of the INFO reply. Default: now. */
  readonly readMs?: number;
  readonly traffic: Traffic | undefined;
  /** The current traffic per second, which is used if INFO does not show the totals for `traffic`. */
  readonly trafficPerS?: Traffic | undefined;
  readonly cpuMs: number | undefined;
  /**
   * Number of MONITOR calls. It rises while any exporter traces this server, because exporters repeat MONITOR every
   * second.
   */
  readonly monitorCalls?: number | undefined;
  /** CPU time that MONITOR takes on this server to print one byte of text. */
  readonly textUs: number;
}

/** A line of MONITOR is about this much longer than the request, because of its time and address. */
const LINE_OVERHEAD_BYTES = 25;
/**
 * Assumed size of a request, for a server whose INFO shows the number of commands but not their bytes, or the reverse.
 */
const ASSUMED_REQUEST_BYTES = 100;
/**
 * CPU time in µs that MONITOR takes to print one byte of text. Newer servers are faster. The first matching row
 * applies.
 */
const TEXT_US = [
  { field: 'valkey_version', from: 9, us: 0.005 },
  { field: 'redis_version', from: 7.2, us: 0.013 },
];
const SLOWEST_TEXT_US = 0.049;

/** Reads the server's counters from INFO. Undefined if Redis does not reply. Never rejects. */
export async function readTotals(
  node: Pick<SampledNode, 'info'>,
  maxAgeMs?: number,
): Promise<ServerTotals | undefined> {
  const { info, error, untilMs: readMs } = await node.info.read(maxAgeMs);
  if (error instanceof Error && !isRefusal(error)) return undefined;
  const [inputBytes, commands] = ['net_input_bytes', 'commands_processed'].map((name) =>
    info?.number(`total_${name}`),
  );
  return {
    readMs,
    traffic: inputBytes === undefined || commands === undefined ? undefined : { commands, inputBytes },
    trafficPerS: trafficRateOf(info),
    cpuMs: info && workMsOf(info),
    monitorCalls: info?.calls('monitor'),
    textUs: TEXT_US.find(({ field, from }) => (info?.version(field) ?? 0) >= from)?.us ?? SLOWEST_TEXT_US,
  };
}

/**
 * Returns how long Redis's main thread has worked. Only that thread matters, because it formats the output of MONITOR,
 * and the other threads have cores of their own.
 */
function workMsOf(info: Info): number | undefined {
  const [system, user] = ['sys', 'user'].map(
    (part) => info.number(`used_cpu_${part}_main_thread`) ?? info.number(`used_cpu_${part}`),
  );
  const cpuS = system === undefined || user === undefined ? undefined : system + user;
  const activeS = info.number('used_active_time_main_thread');
  // Take the smaller value, because both can be too high: CPU time includes busy waiting, and active time includes
  // waiting for a core.
  if (activeS !== undefined) return Math.min(activeS, cpuS ?? activeS) * 1000;
  return cpuS === undefined || hasBusyWaited(info) ? undefined : cpuS * 1000;
}

/**
 * Whether the main thread's CPU time may include busy waiting, and so does not show its load. From Valkey 8 on, it
 * spins while I/O threads are active. Their counters are checked too, because they can start and stop between two
 * readings.
 */
function hasBusyWaited(info: Info): boolean {
  const fields = ['io_threads_active', 'io_threaded_reads_processed', 'io_threaded_writes_processed'];
  return (info.version('valkey_version') ?? 0) >= 8 && fields.some((name) => info.number(name));
}

/** The traffic of one second, from INFO stats. Undefined if that shows no rate. */
export function trafficRateOf(stats: Info | undefined): Traffic | undefined {
  const [commands, kilobytes] = ['ops_per_sec', 'input_kbps'].map((name) =>
    stats?.number(`instantaneous_${name}`),
  );
  // Azure Cache reports the input rate as `bytes_received_per_sec`.
  const bytes = kilobytes === undefined ? stats?.number('bytes_received_per_sec') : kilobytes * 1024;
  if (commands === undefined) return bytes === undefined ? undefined : trafficOfBytes(bytes);
  return { commands, inputBytes: bytes ?? commands * ASSUMED_REQUEST_BYTES };
}

export function trafficOfBytes(inputBytes: number): Traffic {
  return { commands: inputBytes / ASSUMED_REQUEST_BYTES, inputBytes };
}

/** Estimates the bytes that MONITOR would send for this traffic. With binary values or scripts, it sends more. */
export function streamBytesOf({ commands, inputBytes }: Traffic): number {
  return inputBytes + commands * LINE_OVERHEAD_BYTES;
}
