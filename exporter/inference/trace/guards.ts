// Safety checks for the trace, which reads the output of MONITOR (the stream). Redis buffers what the exporter (the
// reader) has not read yet, and that buffer can make it evict keys. The room is the memory that the buffer may safely
// use, and a large value is a command, script or transaction whose output may not fit into it. A stream with a lease is
// one that Redis ends by itself within `LEASE_MS` if the reader stops reading.

import type { Clock } from '../../../contract/clock.js';
import { MS_PER_SECOND } from '../../model/basics.js';
import type { BatchCommand } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import { redisReasonOf } from '../../redis/errors.js';
import type { Info } from '../../redis/info.js';
import { type InfoReading, SAME_TICK_MS } from '../../redis/info-reader.js';
import { sizeText } from '../../text/plain.js';
import type { LargeValues } from './large-values.js';
import { LEASE_MS } from './monitor-timeout.js';
import { isTooLarge, judgeMemory, type Room, roomOf } from './redis-memory.js';
import { BLOCKING_BYTES, LARGE_COMMAND_BYTES } from './request-sizes.js';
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
  /** Limit on the bytes that MONITOR may send within any one second. */
  readonly budgetBytesPerS: number;
  /** The protection of Redis from a reader that freezes: the lease of the stream, a limit on the server, or nothing. */
  readonly protection: 'lease' | 'server_limit' | 'none';
  /**
   * Remembers large values for hours. Without it, a value is considered only for the few seconds in which INFO shows
   * it.
   */
  readonly largeValues?: LargeValues | undefined;
  /**
   * This is the one stream that may still open after a large value, to find the holders of evicted locks. It ignores
   * the large values that are known already, and stops at a new one. Default false.
   */
  readonly isLastWindow?: boolean | undefined;
}

/**
 * Limit on the reader's output buffer in Redis. A stream with a lease stops only if two checks in a row exceed it,
 * because one big request can fill the buffer for a moment.
 */
const MAX_OUTPUT_BYTES = 4 * MB;
/**
 * A server is quiet if its input between two checks and its largest output buffer are both below this size. The
 * reader's buffer is then too small to matter, and CLIENT LIST is skipped.
 */
const QUIET_BYTES = 64_000;
/**
 * Longest time between two readings for which the growth of Redis's input can still be attributed to one large value.
 */
export const MAX_UNREAD_MS = 15_000;
/** The `instantaneous_*` rates of INFO are averages over this many seconds. */
const RATE_S = 1.6;
/** MONITOR makes compressed data about this many times as large. */
const USUAL_EXPANSION = 3;
/** A large request is remembered for this many checks, because it inflates Redis's traffic rate for that long. */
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
  /** Estimated data rate of a stream at the current traffic. */
  readonly bytesPerS: number;
  /** The largest request that Redis has noticed in the last seconds. It misses many. */
  readonly noticedBytes: number;
  /** Bytes that Redis has received since its start; undefined if INFO does not show them. */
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
  #largestRequests: number[] = [];
  #canListClients = true;
  #isQuiet = false;
  #wasBehind = false;
  /**
   * The last check has stopped the stream for a large value, or for lack of memory. It would have noticed a large
   * value, so {@link afterEnd} does not infer one from the growth of the input.
   */
  #hasStopped = false;
  /**
   * When this process last resumed after a pause longer than the lease. Redis had ended the stream during the pause, so
   * the input of that time is no sign that a large value ended it.
   */
  #resumedMs = Number.NEGATIVE_INFINITY;

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** The server's `maxmemory-policy` at the last check; undefined if Redis evicts nothing. */
  get evictionPolicy(): string | undefined {
    return this.#readings.at(-1)?.room.evictionPolicy;
  }

  async beforeStart(): Promise<Stopped | undefined> {
    const reading = await this.#read();
    if ('reason' in reading) return reading;
    const { budgetBytesPerS, isLastWindow } = this.#options;
    const { bytesPerS } = reading;
    const stop = this.#judge(reading, 0) ?? this.#judgeBlocking(reading, 0);
    if (stop || isLastWindow || bytesPerS <= budgetBytesPerS) return stop;
    return tooMuchTraffic(`its traffic of about ${sizeText(bytesPerS)} a second is above`, budgetBytesPerS);
  }

  /**
   * Checks an open stream, and returns the reason if it must stop. Without CLIENT ID or CLIENT LIST, the largest output
   * buffer of any client is assumed to be the reader's. That may stop a trace needlessly, but never misses a buffer
   * that grows.
   * @param takeLargest returns the largest request that the stream has shown since the last call
   */
  async whileOpen(clientId: string | undefined, takeLargest: () => number): Promise<Stopped | undefined> {
    const reading = await this.#read(this.#canListClients ? clientId : undefined);
    if ('reason' in reading) return reading;
    const { ownOutputBytes, largestOutputBytes } = reading;
    const shownBytes = takeLargest();
    const blocking = this.#judgeBlocking(reading, shownBytes);
    // Add the output that still waits in Redis, because it may be the rest of a large value that was read only in part.
    const stop = this.#judge(reading, shownBytes + (ownOutputBytes ?? 0) / USUAL_EXPANSION) ?? blocking;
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
   * Finds out whether a large value has ended the stream. The value can hit a limit of the reader, or stall Redis,
   * before any check sees it. Its size is then estimated as all the input that Redis received beyond its earlier rate.
   * @param shownBytes the largest request that the stream has shown since the last check
   * @param unfinishedBytes the part shown of a request in which the stream ended. The estimate counts as blocking
   *   Redis only if this part is large, because the input may otherwise be a burst of small commands
   */
  async afterEnd(shownBytes: number, unfinishedBytes: number): Promise<Stopped | undefined> {
    const now = await this.#read();
    if ('reason' in now) return now;
    this.#judgeBlocking(now, shownBytes);
    const earlier = this.#readings.slice(0, -1);
    const before = earlier.at(-2) ?? earlier.at(-1);
    if (before?.serverId !== now.serverId || now.atMs - before.atMs > MAX_UNREAD_MS) return undefined;
    const usualBytes = (before.bytesPerS * (now.atMs - before.atMs)) / MS_PER_SECOND;
    const extraBytes = (now.inputBytes ?? 0) - (before.inputBytes ?? 0) - usualBytes;
    const isExplained = this.#hasStopped || this.#resumedMs > before.atMs;
    if (!isExplained && unfinishedBytes >= LARGE_COMMAND_BYTES) this.#judgeBlocking(now, extraBytes);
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

  /**
   * Returns the INFO reply that other parts of the exporter share, which is recent enough for a quiet server. Undefined
   * if that reply shows that the server is no longer quiet.
   */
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
    // Use the smallest room of the recent readings. Redis may have evicted keys because of a large value, so that there
    // is more room now than when the value arrived.
    const { room } = this.#readings.reduce(
      (least, one) => (one.room.bytes < least.room.bytes ? one : least),
      reading,
    );
    const { protection, largeValues, isLastWindow } = this.#options;
    this.#largestRequests = [...this.#largestRequests, shownBytes].slice(-RECENT_CHECKS);
    const recentBytes = Math.max(noticedBytes, ...this.#largestRequests);
    this.#remember(room, recentBytes, bytesPerS);
    const knownBytes = Math.max(recentBytes, largeValues?.expectedBytes ?? 0);
    // The largest request is checked separately, so subtract it from the traffic rate. In the first checks with
    // `isLastWindow`, ignore the rate altogether, because it includes a large value whose full size may be unknown.
    const followsValue = isLastWindow && this.#readings.length < RECENT_CHECKS;
    const apartBytes = followsValue ? Infinity : recentBytes;
    const steadyBytesPerS = Math.max(0, bytesPerS - apartBytes / RATE_S);
    return judgeMemory(room, {
      requestBytes: isLastWindow ? shownBytes : knownBytes,
      ...(protection === 'lease' && { leaseBytes: (steadyBytesPerS * LEASE_MS) / MS_PER_SECOND }),
      ...(protection === 'server_limit' && { limits }),
    });
  }

  /**
   * Notices and remembers a value that blocks Redis for too long. Only the size of one request counts, and not the
   * traffic, because a burst of small commands must not turn the trace off for hours.
   * @param shownBytes the largest request that the stream has shown since the last check
   */
  #judgeBlocking({ noticedBytes, bytesPerS }: Reading, shownBytes: number): Stopped | undefined {
    const { largeValues, isLastWindow } = this.#options;
    const knownBytes = largeValues?.blockingBytes ?? 0;
    const bytes = Math.max(shownBytes, noticedBytes, bytesPerS * RATE_S >= knownBytes ? knownBytes : 0);
    if (bytes > BLOCKING_BYTES) largeValues?.seen(0, bytes);
    const judgedBytes = isLastWindow ? shownBytes : Math.max(bytes, knownBytes);
    if (judgedBytes <= BLOCKING_BYTES) return undefined;
    return overBudget(
      `it got a value or a batch of commands of at least ${sizeText(judgedBytes)}, and printing that for MONITOR blocks all its clients. The trace stays off while such values recur. Keep each value, transaction and script below ${sizeText(BLOCKING_BYTES)}`,
    );
  }

  /**
   * Records the request in `largeValues` if it is too large. While no stream is open, a large value often shows only as
   * a burst of traffic, so a burst as big as the remembered value counts as a repeat of that value.
   */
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
