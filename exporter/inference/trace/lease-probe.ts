// Tests whether a server supports a leased MONITOR stream, which Redis ends by itself when the exporter stops reading.
// The stream is a series of steps, each of which runs MONITOR, blocks in WAIT, and ends with RESET (see lease.ts).

import { isTransient, redisReasonOf } from '../../redis/errors.js';
import { COMMANDS } from '../../redis/rights.js';
import { type ConnectOptions, connectForTrace, type TraceConnection } from './connect.js';
import {
  blockFor,
  commandsAtSeam,
  countIn,
  isMonitorLine,
  type Lease,
  READ_COUNT,
  stepOf,
  TRACE_NAME,
} from './monitor-timeout.js';
import { LineSplitter } from './parser.js';
import { failureOf, isRefusal, type Stopped } from './stopped.js';

/** Whether a server ends a stream by itself. `whyNot` is a sentence for the operator. */
export type Leasing = { readonly lease: Lease } | { readonly lease?: undefined; readonly whyNot: string };

const BLOCK_MS = 50;
/** Each refusal enters the server's ACL LOG, so the pause before the next probe doubles. */
const RETRY_MS = { first: 30_000, longest: 300_000 };
/** How often a probe reads Redis's command counter: twice in each of its two steps, and twice after them. */
const COUNTS = 6;
const NOT_ENDED: Leasing = { whyNot: 'This server, or a proxy before it, does not end MONITOR by itself.' };

/**
 * Probes one server, and remembers the result until the node reconnects. A lease must not be used without a successful
 * probe, because a stream whose RESET is refused never ends.
 */
export class LeaseProbe {
  #known: { readonly leasing: Leasing; readonly connection: number; readonly atMs: number } | undefined;
  #retryMs = RETRY_MS.first;

  /** Returns the remembered result; undefined if a probe is due. */
  known({ node }: ConnectOptions): Leasing | undefined {
    return this.#known?.connection === node.redis.connections() ? this.#known.leasing : undefined;
  }

  /** Runs the probe, which opens MONITOR for a moment and ignores the traffic budget. Never rejects. */
  async run(options: ConnectOptions): Promise<Leasing | Stopped> {
    const connection = options.node.redis.connections();
    const leasing = await connectForTrace({ ...options, budgetBytesPerS: Infinity }, async (opened) => {
      const result = await probe(opened, options);
      if (result !== undefined && !('reason' in result)) opened.socket.close();
      return result;
    });
    if (!('reason' in leasing)) this.#known = { leasing, connection, atMs: options.clock.monoMs() };
    return leasing;
  }

  /** Discards the result, so that the server is probed again. Call it when the server has refused a step. */
  forget(): void {
    this.#known = undefined;
  }

  /**
   * Discards the result once the retry pause is over. Call it while tracing is off because the server allows no lease.
   */
  forgetIfOld({ clock }: ConnectOptions): void {
    if (clock.monoMs() < (this.#known?.atMs ?? Infinity) + this.#retryMs) return;
    this.#known = undefined;
    this.#retryMs = Math.min(RETRY_MS.longest, 2 * this.#retryMs);
  }
}

async function probe(
  connection: TraceConnection,
  { clock }: ConnectOptions,
): Promise<Leasing | Stopped | undefined> {
  const { socket, login } = connection;
  const logsIn = login.length > 0;
  const setsName = (await socket.ask('CLIENT', 'SETNAME', TRACE_NAME)) === 'OK';
  const startMs = clock.monoMs();
  const waited = await socket.ask(...blockFor(BLOCK_MS));
  if (typeof waited !== 'string') return waited && refused('WAIT', waited);
  if (clock.monoMs() - startMs < BLOCK_MS / 2) return NOT_ENDED;
  const skipsReply = logsIn && (await socket.ask('CLIENT', 'REPLY', 'ON')) === 'OK';
  const reset = await socket.ask('RESET');
  if (typeof reset !== 'string') return reset && refused('RESET', reset);
  return reset === 'RESET' ? await playSteps(connection, { logsIn, setsName, skipsReply }) : NOT_ENDED;
}

function refused(command: string, error: Error): Leasing | Stopped {
  const reason = redisReasonOf(error);
  if (isTransient(reason)) return failureOf(command, error);
  return {
    whyNot:
      reason === 'no_permission'
        ? `The Redis user may not run ${command}. Let Redis end MONITOR by itself with: ACL SETUSER <user> ${COMMANDS.trace} ${COMMANDS.traceLease}.`
        : `This server refuses ${command}, so it cannot end MONITOR by itself.`,
  };
}

/** Interprets an error reply in the steps. Before the command counter was first read, it comes from AUTH or MONITOR. */
function judgeError(error: Error, counts: number): Leasing | Stopped {
  return counts > 0 && isRefusal(error) ? NOT_ENDED : failureOf('MONITOR', error);
}

/**
 * Runs two short steps. The probe succeeds if no other client's command ran between the two, and MONITOR is off after
 * the second.
 */
function playSteps({ socket, login }: TraceConnection, lease: Lease): Promise<Leasing | Stopped | undefined> {
  const step = stepOf(lease, login, 1);
  const counts: number[] = [];
  return new Promise((resolve) => {
    const splitter = new LineSplitter((line) => {
      const count = countIn(line);
      if (line.startsWith('-')) resolve(judgeError(new Error(line.slice(1)), counts.length));
      else if (isMonitorLine(line) && counts.length === COUNTS - 1) resolve(NOT_ENDED);
      else if (count !== undefined && counts.push(count) === COUNTS) {
        const [, before = 0, after = 0] = counts;
        resolve(after - before === commandsAtSeam(lease) ? { lease } : NOT_ENDED);
      }
    });
    socket.stream((chunk) => splitter.push(chunk));
    socket.send(...step, ...step, ...(lease.logsIn ? [['AUTH', ...login]] : []), READ_COUNT, READ_COUNT);
    void socket.ended.then(() => resolve(undefined));
  });
}
