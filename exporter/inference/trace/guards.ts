import type { Clock } from '../../../contract/clock.js';
import { MS_PER_SECOND } from '../../model/basics.js';
import type { BatchCommand } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import { redisReasonOf } from '../../redis/errors.js';
import type { Info } from '../../redis/info.js';
import { type InfoReading, SAME_TICK_MS } from '../../redis/info-reader.js';
import { sizeText } from '../../text/plain.js';
import type { LargeValues } from './large-values.js';
import { LEASE_MS } from './lease.js';
import { isTooLarge, judgeMemory, type Room, roomOf } from './room.js';
import { streamBytesOf, trafficRateOf } from './server-load.js';
import {
  connectionFailed,
  failureOf,
  isRefusal,
  MB,
  overBudget,
  type Stopped,
  tooMuchTraffic,
} from './stopped.js';

export interface GuardOptions {
  readonly node: SampledNode;
  readonly clock: Clock;
  /** Most bytes of the stream in any second. */
  readonly budgetBytesPerS: number;
  /** The protection of Redis from a reader that freezes: the lease of the stream, a limit on the server, or nothing. */
  readonly protection: 'lease' | 'server_limit' | 'none';
  /** Without it, a large value counts only for the seconds in which Redis shows it. */
  readonly largeValues?: LargeValues | undefined;
  /** Only a further large value stops this stream. Default false. */
  readonly isLastWindow?: boolean | undefined;
}

/** Most bytes that may wait in Redis for the reader. With a lease, one check may find more, as after a large value. */
const MAX_OUTPUT_BYTES = 4 * MB;
/** With less input between two checks, and no larger output buffer, too little waits for the reader to matter. */
const QUIET_BYTES = 64_000;
/** After a longer time without a reading, the input says nothing about one value. */
export const MAX_UNREAD_MS = 15_000;
/** Redis shows its rates as means of this time. */
const RATE_S = 1.6;
/** MONITOR makes compressed data about this many times as large. */
const USUAL_EXPANSION = 3;
/** A large request counts for this many checks, because it raises Redis's rate of traffic for as long. */
const RECENT_CHECKS = 5;

const NO_MEMORY_INFO: Stopped = {
  reason: 'refused',
  message: 'The trace needs `used_memory` from INFO, and this server does not show it.',
};

/** Two commands, because Redis 6 takes one name at a time. */
const READ_LIMITS: readonly BatchCommand[] = [
  ['CONFIG', 'GET', 'client-output-buffer-limit'],
  ['CONFIG', 'GET', 'maxmemory-clients'],
];

/** The server's memory and traffic at one check. */
interface Reading {
  readonly atMs: number;
  readonly serverId: string | null;
  readonly room: Room;
  /** The size that the stream would have. */
  readonly bytesPerS: number;
  /** The largest request that Redis has noticed in the last seconds. It misses many. */
  readonly noticedBytes: number;
  /** Total of all requests; undefined if INFO does not show it. */
  readonly inputBytes: number | undefined;
  /** Output that waits in Redis for the trace; undefined without CLIENT LIST. */
  readonly ownOutputBytes: number | undefined;
  readonly largestOutputBytes: number;
  /** The replies to `READ_LIMITS`. */
  readonly limits: readonly unknown[];
}

/** Checks that a server can bear one stream, over the node's own connection. No method rejects. */
export class Guards {
  readonly #options: GuardOptions;
  /** The latest readings, and the largest request that the stream has shown before each of the latest checks. */
  #readings: Reading[] = [];
  #shown: number[] = [];
  #canListClients = true;
  #isQuiet = false;
  #wasBehind = false;
  /** A check has stopped the stream for lack of memory, and would have seen a large value. */
  #hasStopped = false;
  /** The end of the last pause of this process that outlasted a lease. Redis took its input meanwhile without a stream. */
  #resumedMs = Number.NEGATIVE_INFINITY;

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** At the last check; undefined if Redis evicts nothing. */
  get evictionPolicy(): string | undefined {
    return this.#readings.at(-1)?.room.evictionPolicy;
  }

  async beforeStart(): Promise<Stopped | undefined> {
    const reading = await this.#read();
    if ('reason' in reading) return reading;
    const { budgetBytesPerS, isLastWindow } = this.#options;
    const { bytesPerS } = reading;
    const stop = this.#judge(reading, 0);
    if (stop || isLastWindow || bytesPerS <= budgetBytesPerS) return stop;
    return tooMuchTraffic(`its traffic of about ${sizeText(bytesPerS)} a second is above`, budgetBytesPerS);
  }

  /**
   * Without CLIENT ID or CLIENT LIST, the largest output buffer of any client stands for the reader's. That may stop a
   * trace needlessly, but never misses a buffer that grows.
   * @param takeLargest returns the largest request that the stream has shown since the last call
   */
  async whileOpen(clientId: string | undefined, takeLargest: () => number): Promise<Stopped | undefined> {
    const reading = await this.#read(this.#canListClients ? clientId : undefined);
    if ('reason' in reading) return reading;
    const { ownOutputBytes, largestOutputBytes } = reading;
    // The rest of a large value may still wait in Redis.
    const stop = this.#judge(reading, takeLargest() + (ownOutputBytes ?? 0) / USUAL_EXPANSION);
    this.#hasStopped = stop !== undefined;
    const waitingBytes = ownOutputBytes ?? largestOutputBytes;
    const mayCatchUp = this.#options.protection === 'lease' && !this.#wasBehind;
    this.#wasBehind = waitingBytes > MAX_OUTPUT_BYTES;
    if (stop || !this.#wasBehind || mayCatchUp) return stop;
    const reader =
      ownOutputBytes === undefined
        ? 'a client (+client|id +client|list would show whether it is the trace)'
        : 'the trace';
    return overBudget(
      `${sizeText(waitingBytes)} of output wait in Redis for ${reader}. Trace at a quieter time, or closer to Redis`,
    );
  }

  /**
   * Finds out whether a value that is too large for the room has ended the stream. It can hit a limit of the reader, or
   * stall Redis, before any check sees it. All input above the earlier rate then stands for it.
   * @param shownBytes the largest request that the stream has shown since the last check
   */
  async afterEnd(shownBytes: number): Promise<Stopped | undefined> {
    const now = await this.#read();
    if ('reason' in now) return now;
    const earlier = this.#readings.slice(0, -1);
    const before = earlier.at(-2) ?? earlier.at(-1);
    if (before?.serverId !== now.serverId || now.atMs - before.atMs > MAX_UNREAD_MS) return undefined;
    const usualBytes = (before.bytesPerS * (now.atMs - before.atMs)) / MS_PER_SECOND;
    const extraBytes = (now.inputBytes ?? 0) - (before.inputBytes ?? 0) - usualBytes;
    const isExplained = this.#hasStopped || this.#resumedMs > before.atMs;
    const stop = this.#judge(now, Math.max(shownBytes, isExplained ? 0 : extraBytes));
    return stop?.isLargeValue ? stop : undefined;
  }

  async #read(clientId?: string): Promise<Reading | Stopped> {
    const { node, clock, protection } = this.#options;
    if (clock.monoMs() - (this.#readings.at(-1)?.atMs ?? Infinity) > LEASE_MS)
      this.#resumedMs = clock.monoMs();
    const { id: serverId } = await node.readServerInfo();
    const quiet = clientId !== undefined && this.#isQuiet ? await this.#readIfQuiet() : undefined;
    const list: BatchCommand[] = clientId === undefined || quiet ? [] : [['CLIENT', 'LIST', 'ID', clientId]];
    const commands = [...list, ...(protection === 'server_limit' ? READ_LIMITS : [])];
    const [limits, { info, error }] = await Promise.all([
      commands.length > 0 ? node.redis.batch(commands) : [],
      quiet ?? node.info.read(),
    ]);
    const [client] = limits.splice(0, list.length);
    if (isRefusal(client)) this.#canListClients = false;
    if (isRefusal(error)) return failureOf('INFO', error);
    const failure = [error, ...limits].find((one) => one instanceof Error && !isRefusal(one));
    if (failure !== undefined)
      return connectionFailed(`a check failed (${node.redis.explain(redisReasonOf(failure))})`);
    const ownOutputBytes =
      clientId === undefined ? undefined : Number(/ omem=(\d+)/.exec(textOf(client))?.[1] ?? 0);
    const reading = info && readingOf(info, { atMs: clock.monoMs(), serverId, ownOutputBytes, limits });
    this.#isQuiet = protection === 'lease' && ownOutputBytes === 0 && this.#showsQuiet(info);
    if (reading) this.#readings = [...this.#readings, reading].slice(-RECENT_CHECKS);
    return reading ?? NO_MEMORY_INFO;
  }

  /** On a quiet server, the reading that the other sources share is enough. Undefined if it shows more traffic. */
  async #readIfQuiet(): Promise<InfoReading | undefined> {
    const reading = await this.#options.node.info.read(SAME_TICK_MS);
    return reading.info === undefined || this.#showsQuiet(reading.info) ? reading : undefined;
  }

  #showsQuiet(info: Info | undefined): boolean {
    const inputBytes =
      (info?.number('total_net_input_bytes') ?? Infinity) - (this.#readings.at(-1)?.inputBytes ?? 0);
    const outputBytes = info?.number('client_recent_max_output_buffer') ?? Infinity;
    return inputBytes >= 0 && Math.max(inputBytes, outputBytes) < QUIET_BYTES;
  }

  #judge(reading: Reading, shownBytes: number): Stopped | undefined {
    const { bytesPerS, noticedBytes, limits } = reading;
    // Redis may have evicted keys for a value, which leaves more room than the value had.
    const { room } = this.#readings.reduce(
      (least, one) => (one.room.bytes < least.room.bytes ? one : least),
      reading,
    );
    const { protection, largeValues, isLastWindow } = this.#options;
    this.#shown = [...this.#shown, shownBytes].slice(-RECENT_CHECKS);
    const recentBytes = Math.max(noticedBytes, ...this.#shown);
    this.#remember(room, recentBytes, bytesPerS);
    const knownBytes = Math.max(recentBytes, largeValues?.expectedBytes ?? 0);
    // The largest request is judged by itself. The one before a last window may be known only in part.
    const followsValue = isLastWindow && this.#readings.length < RECENT_CHECKS;
    const apartBytes = followsValue ? Infinity : recentBytes;
    const steadyBytesPerS = Math.max(0, bytesPerS - apartBytes / RATE_S);
    return judgeMemory(room, {
      requestBytes: isLastWindow ? shownBytes : knownBytes,
      ...(protection === 'lease' && { leaseBytes: (steadyBytesPerS * LEASE_MS) / MS_PER_SECOND }),
      ...(protection === 'server_limit' && { limits }),
    });
  }

  /** Without a stream, a large value often shows only as a burst of traffic. A burst of its size counts as a repeat. */
  #remember(room: Room, requestBytes: number, bytesPerS: number): void {
    const { largeValues } = this.#options;
    const bytes = Math.max(requestBytes, Math.min(largeValues?.expectedBytes ?? 0, bytesPerS * RATE_S));
    if (isTooLarge(bytes, room)) largeValues?.seen(bytes);
  }
}

function readingOf(
  info: Info,
  rest: Pick<Reading, 'atMs' | 'serverId' | 'ownOutputBytes' | 'limits'>,
): Reading | undefined {
  const room = roomOf(info, rest.ownOutputBytes);
  const traffic = trafficRateOf(info);
  if (room === undefined) return undefined;
  return {
    ...rest,
    room,
    // If the server shows no rate at all, only the measured size of the stream limits it.
    bytesPerS: traffic ? streamBytesOf(traffic) : 0,
    // Requests are measured, not stored values: a large bitmap that is never sent would keep the trace off.
    noticedBytes: info.number('client_recent_max_input_buffer') ?? 0,
    inputBytes: info.number('total_net_input_bytes'),
    largestOutputBytes: info.number('client_recent_max_output_buffer') ?? 0,
  };
}

function textOf(reply: unknown): string {
  return Buffer.isBuffer(reply) || typeof reply === 'string' ? reply.toString() : '';
}
