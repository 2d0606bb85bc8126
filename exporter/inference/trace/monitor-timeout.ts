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
  /** Whether each step repeats AUTH and, for `setsName`, CLIENT SETNAME. RESET clears both the login and the name. */
  readonly logsIn: boolean;
  readonly setsName: boolean;
  /**
   * Whether CLIENT REPLY SKIP suppresses the reply to RESET. RESET logs the connection out, and Redis closes a
   * logged-out connection if a reply needs a new output buffer, as this reply sometimes does.
   */
  readonly skipsReply: boolean;
}

export type Words = readonly string[];

/** Shown by CLIENT LIST. */
export const TRACE_NAME = `${CONNECTION_NAME}-trace`;
export const STEP_MS = 1000;
/** Number of steps that are sent ahead. The reader can stall for all but one of them without a gap in the stream. */
export const QUEUED_STEPS = 3;
/** The longest time for which Redis writes to a frozen reader. */
export const LEASE_MS = QUEUED_STEPS * STEP_MS;
export const READ_COUNT: Words = ['INFO', 'stats'];

const COUNT_FIELD = 'total_commands_processed:';
const [PLUS, ZERO, NINE] = [0x2b, 0x30, 0x39];

export function blockFor(ms: number): Words {
  return ['WAIT', '1000000', String(ms)];
}

/**
 * Returns the commands of a step up to MONITOR. Each has a reply of one line.
 * @param login the arguments of AUTH
 */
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

/** Returns how much Redis's command counter rises between two steps if no other client runs a command there. */
export function commandsAtSeam(lease: Lease): number {
  return closingOf(lease).length + openingOf(lease, []).length;
}

function closingOf({ skipsReply }: Lease): Words[] {
  return [READ_COUNT, ...(skipsReply ? [['CLIENT', 'REPLY', 'SKIP']] : []), ['RESET']];
}

/**
 * Whether MONITOR printed this line, which then begins with `+` and a digit. No reply to a step begins like that, and a
 * stored value never begins a line.
 */
export function isMonitorLine(line: string): boolean {
  const second = line.charCodeAt(1);
  return line.charCodeAt(0) === PLUS && second >= ZERO && second <= NINE;
}

/** Parses the `total_commands_processed` line of INFO; undefined for any other line. */
export function countIn(line: string): number | undefined {
  return line.startsWith(COUNT_FIELD) ? Number(line.slice(COUNT_FIELD.length)) : undefined;
}

/**
 * Filters the replies to the steps out of a leased stream. It also checks that no command was missed at a seam, the
 * moment between two steps in which MONITOR is off. Once a command was missed, it filters out every line.
 */
export class Seams {
  readonly #ownCommands: number;
  readonly #onStop: (stop: Stopped, cause: 'gap' | 'error') => void;
  /** Redis's command counter just before RESET; undefined outside a seam. */
  #countBefore: number | undefined;
  #isWithinStep = false;
  #isStopped = false;

  constructor(lease: Lease, onStop: (stop: Stopped, cause: 'gap' | 'error') => void) {
    this.#ownCommands = commandsAtSeam(lease);
    this.#onStop = onStop;
  }

  /**
   * Returns true for a line to filter out, and false for MONITOR output to parse. MONITOR lines within a seam are
   * filtered out too, because they show the steps' own commands.
   */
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
