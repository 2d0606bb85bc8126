import { CONNECTION_NAME } from '../../redis/connection-options.js';
import { connectionFailed, type Stopped } from './stopped.js';

/**
 * A MONITOR that Redis ends by itself. Redis buffers without end for a reader that freezes, so the stream is made of steps:
 *
 *     AUTH · CLIENT SETNAME · MONITOR · INFO stats · WAIT 1000000 1000 · INFO stats · RESET
 *
 * There are never that many replicas, so WAIT blocks for its whole time while the stream flows, and RESET then ends it.
 * A few steps are queued, and the reader adds one whenever it has read one. Redis runs one step's RESET and the next
 * step's MONITOR with nothing between them, which the two INFO around that seam prove.
 */
export interface Lease {
  /** RESET also ends the login and the name, so each step sets them again. */
  readonly logsIn: boolean;
  readonly setsName: boolean;
  /** Redis closes a connection without a login whose reply needs a new buffer, which that of RESET sometimes does. */
  readonly skipsReply: boolean;
}

export type Words = readonly string[];

/** Shown by CLIENT LIST. */
export const TRACE_NAME = `${CONNECTION_NAME}-trace`;
export const STEP_MS = 1000;
/** The reader may stall for all steps but one without a gap. */
export const QUEUED_STEPS = 3;
/** The longest time for which Redis writes to a frozen reader. */
export const LEASE_MS = QUEUED_STEPS * STEP_MS;
export const READ_COUNT: Words = ['INFO', 'stats'];

const COUNT_FIELD = 'total_commands_processed:';
const [PLUS, ZERO, NINE] = [0x2b, 0x30, 0x39];

export function blockFor(ms: number): Words {
  return ['WAIT', '1000000', String(ms)];
}

/** The commands of a step up to MONITOR. Each is answered by one line. @param login the arguments of AUTH */
export function openingOf({ logsIn, setsName }: Lease, login: Words): Words[] {
  return [
    ...(logsIn ? [['AUTH', ...login]] : []),
    ...(setsName ? [['CLIENT', 'SETNAME', TRACE_NAME]] : []),
    ['MONITOR'],
  ];
}

export function stepOf(lease: Lease, login: Words, stepMs = STEP_MS): Words[] {
  return [...openingOf(lease, login), READ_COUNT, blockFor(stepMs), ...closingOf(lease)];
}

/** How much Redis's count of commands rises across a seam at which nobody else ran one. */
export function commandsAtSeam(lease: Lease): number {
  return closingOf(lease).length + openingOf(lease, []).length;
}

function closingOf({ skipsReply }: Lease): Words[] {
  return [READ_COUNT, ...(skipsReply ? [['CLIENT', 'REPLY', 'SKIP']] : []), ['RESET']];
}

/** Whether MONITOR printed this line. No reply to a step begins like that, and no value can begin a line. */
export function isMonitorLine(line: string): boolean {
  const second = line.charCodeAt(1);
  return line.charCodeAt(0) === PLUS && second >= ZERO && second <= NINE;
}

/** Redis's count of commands; undefined for any other line. */
export function countIn(line: string): number | undefined {
  return line.startsWith(COUNT_FIELD) ? Number(line.slice(COUNT_FIELD.length)) : undefined;
}

/** Takes the replies to the steps out of a leased stream, and checks each seam. After a gap it takes every line. */
export class Seams {
  readonly #ownCommands: number;
  readonly #onStop: (stop: Stopped, cause: 'gap' | 'error') => void;
  /** The count before RESET; undefined outside a seam. */
  #countBefore: number | undefined;
  #isWithinStep = false;
  #isStopped = false;

  constructor(lease: Lease, onStop: (stop: Stopped, cause: 'gap' | 'error') => void) {
    this.#ownCommands = commandsAtSeam(lease);
    this.#onStop = onStop;
  }

  /** Returns false for a line that is a part of the stream. The lines within a whole seam are those of our own commands. */
  take(line: string): boolean {
    if (this.#isStopped) return true;
    if (isMonitorLine(line)) return this.#countBefore !== undefined;
    const count = countIn(line);
    if (count !== undefined) this.#counted(count);
    // The text of the error is left out, because it may quote the password.
    else if (line.startsWith('-'))
      this.#stop('Redis did not renew the stream, as after a failover or a change of the login', 'error');
    return true;
  }

  #counted(count: number): void {
    const before = this.#countBefore;
    this.#countBefore = this.#isWithinStep ? count : undefined;
    this.#isWithinStep = !this.#isWithinStep;
    if (before !== undefined && count - before !== this.#ownCommands)
      this.#stop('Redis ended the stream, because this process or the server stood still', 'gap');
  }

  #stop(text: string, cause: 'gap' | 'error'): void {
    this.#isStopped = true;
    this.#onStop(connectionFailed(text), cause);
  }
}
