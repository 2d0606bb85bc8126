import type { Clock } from '../../contract/clock.js';
import type { SampleConnection } from '../../lua/connection.js';
import { rethrowBug } from '../model/internal-errors.js';
import type { BatchCommand, SampleRedis } from './connection.js';
import { isTransient, redisReasonOf, StepFailure } from './errors.js';

/** Replies to a batch of commands, strings as Buffers, with their time. */
export interface Answers {
  readonly replies: readonly unknown[];
  /** Clock after the commands: the server's, or this machine's if TIME is not allowed. */
  readonly timeUs: number;
  readonly isServerTime: boolean;
}

/** Replies to some commands. `endUs` is Redis's time after the last one, or null if TIME is not allowed. */
interface TimedReplies {
  readonly replies: readonly unknown[];
  readonly endUs: number | null;
  readonly roundTripUs: number;
}

/**
 * Sends the commands of one request, and adds up the server time that they cost, measured with TIME. The round trip is
 * a poor measure, because network latency would count as load on Redis, which would shrink the SCAN steps and use up
 * the budget of server time.
 */
export class MeteredCommands {
  /** Server time of all commands sent so far, in µs; an upper bound if it could not be measured on the server. */
  costUs = 0;
  readonly #redis: Pick<SampleRedis, 'batch'>;
  readonly #clock: Clock;

  constructor(redis: Pick<SampleRedis, 'batch'>, clock: Clock) {
    this.#redis = redis;
    this.#clock = clock;
  }

  async send(commands: readonly BatchCommand[]): Promise<Answers> {
    const timed = await this.#sendTimed([['TIME'], ...commands]);
    const [before, ...replies] = timed.replies;
    failIfUnavailable(before);
    this.costUs += costBetween(readTimeUs(before), timed);
    const timeUs = timed.endUs ?? Math.round(this.#clock.wallMs() * 1000);
    return { replies, timeUs, isServerTime: timed.endUs !== null };
  }

  /**
   * Runs a script whose reply has its start time. A script cannot report its end time, because since Redis 7.2 the
   * clock is frozen while it runs (redis/redis#10300).
   */
  async run<Reply extends { readonly serverUs: number }>(
    run: (connection: SampleConnection) => Promise<Reply>,
  ): Promise<Reply> {
    let timed: TimedReplies = { replies: [], endUs: null, roundTripUs: 0 };
    const callBuffer: SampleConnection['callBuffer'] = async (...command) => {
      timed = await this.#sendTimed([command]);
      const [reply] = timed.replies;
      if (reply instanceof Error) throw reply;
      return reply;
    };
    const reply = await run({ callBuffer }).catch((error: unknown) => {
      rethrowBug(error);
      throw StepFailure.of(error);
    });
    this.costUs += costBetween(reply.serverUs, timed);
    return reply;
  }

  /** Sends the commands followed by TIME in one write, so that no other command on this connection comes between. */
  async #sendTimed(commands: readonly BatchCommand[]): Promise<TimedReplies> {
    const sentMs = this.#clock.monoMs();
    const replies = await this.#redis.batch([...commands, ['TIME']]);
    const roundTripUs = (this.#clock.monoMs() - sentMs) * 1000;
    return { endUs: readTimeUs(replies.pop()), replies, roundTripUs };
  }
}

/**
 * Throws if the reply to TIME shows a failed login or an unavailable server. A refused TIME is not a failure, because
 * the user may still be allowed to read keys.
 */
function failIfUnavailable(time: unknown): void {
  const reason = time instanceof Error ? redisReasonOf(time) : undefined;
  if (reason === 'no_auth' || (reason !== undefined && isTransient(reason))) throw StepFailure.of(time);
}

/** Reads TIME's reply, in µs since the epoch; `null` for anything else. */
export function readTimeUs(reply: unknown): number | null {
  if (!Array.isArray(reply)) return null;
  const us = Number(reply[0]) * 1_000_000 + Number(reply[1]);
  return Number.isSafeInteger(us) ? us : null;
}

/**
 * Time between two readings of the server's clock, in µs. Falls back to the round trip, an upper bound, if the clock
 * jumped or could not be read.
 */
function costBetween(startUs: number | null, { endUs, roundTripUs }: TimedReplies): number {
  if (startUs === null || endUs === null) return roundTripUs;
  const costUs = endUs - startUs;
  return costUs < 0 || costUs > roundTripUs ? roundTripUs : costUs;
}
