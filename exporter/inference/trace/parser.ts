import { escapeRegex } from '../../../contract/text.js';
import type { ClientCommand, Command } from './events.js';
import { OWN_CALLS, OWN_READ } from './own-scripts.js';
import { RequestSizes } from './request-sizes.js';

/** Characters that are kept of one argument, as it is printed. Enough for the text of a large script. */
export const MAX_ARGUMENT = 128 * 1024;
/** The arguments that begin after this many kept characters of a line are dropped. */
export const MAX_LINE = 512 * 1024;

const [LF, QUOTE, BACKSLASH, X] = [0x0a, 0x22, 0x5c, 0x78];
/** Value of `#escapeLeft` right after a backslash, while the length of the escape sequence is not known yet. */
const AFTER_BACKSLASH = -1;

/**
 * Splits the stream into lines, with one character for each byte. A long argument is shortened as it arrives, and the
 * arguments after it are kept, because `SET key VALUE NX` and `EVAL SCRIPT 1 key` have their meaning at the end.
 */
export class LineSplitter {
  /** Size of the line that is not complete yet, without MONITOR's escapes. */
  openBytes = 0;
  readonly #onLine: (line: string, bytes: number) => void;
  /** The line that is not complete yet. Allocated on first use. */
  #kept: Buffer | undefined;
  #length = 0;
  /** Where the open argument begins in `#kept`; undefined outside quotes. */
  #argumentAt: number | undefined;
  #escapeLeft = 0;
  #keepsEscape = false;
  #isFull = false;

  /** @param onLine also gets the size of the line before it was shortened, without MONITOR's escapes */
  constructor(onLine: (line: string, bytes: number) => void) {
    this.#onLine = onLine;
  }

  push(chunk: Buffer): void {
    let from = 0;
    for (let to = chunk.indexOf(LF); to >= 0; to = chunk.indexOf(LF, from)) {
      if (this.#length === 0 && to - from <= MAX_ARGUMENT) {
        const line = chunk.toString('latin1', from, to);
        this.#onLine(line, unescapedLength(line));
      } else {
        this.#append(chunk, from, to);
        const bytes = this.openBytes;
        this.#onLine(this.takeRest(), bytes);
      }
      from = to + 1;
    }
    if (from < chunk.length) this.#append(chunk, from, chunk.length);
  }

  /** Removes and returns the text after the last line break. */
  takeRest(): string {
    const rest = this.#kept?.toString('latin1', 0, this.#length) ?? '';
    this.#length = 0;
    this.openBytes = 0;
    this.#argumentAt = undefined;
    this.#escapeLeft = 0;
    this.#isFull = false;
    return rest;
  }

  #append(chunk: Buffer, from: number, to: number): void {
    this.#kept ??= Buffer.allocUnsafe(MAX_LINE + MAX_ARGUMENT + 16);
    const kept = this.#kept;
    for (let at = from; at < to; at += 1) {
      const byte = chunk[at] as number;
      const wasFull = this.#isFull;
      if (this.#keeps(byte) && !wasFull) kept[this.#length++] = byte;
    }
    this.openBytes += to - from;
  }

  /** Consumes one byte, and returns whether to keep it. An escape sequence is kept or dropped as a whole. */
  #keeps(byte: number): boolean {
    if (this.#argumentAt === undefined) {
      if (byte === QUOTE) this.#argumentAt = this.#length + 1;
      else this.#isFull ||= this.#length > MAX_LINE + 1;
      return true;
    }
    if (this.#escapeLeft !== 0) {
      this.#escapeLeft = this.#escapeLeft === AFTER_BACKSLASH ? (byte === X ? 2 : 0) : this.#escapeLeft - 1;
      this.openBytes -= 1;
      return this.#keepsEscape;
    }
    if (byte === QUOTE) {
      this.#argumentAt = undefined;
      this.#isFull ||= this.#length >= MAX_LINE;
      return true;
    }
    if (byte === BACKSLASH) this.#escapeLeft = AFTER_BACKSLASH;
    this.#keepsEscape = this.#length - this.#argumentAt < MAX_ARGUMENT;
    return this.#keepsEscape;
  }
}

/** A line of MONITOR whose arguments are not parsed yet. */
interface MonitorLine {
  readonly text: string;
  readonly atUs: number;
  readonly db: number;
  /** `lua` for a command of a script. */
  readonly client: string;
  /** Index of the quote before the command's name. */
  readonly commandAt: number;
}

/** The client is `host:port`, `[IPv6]:port`, `unix:path` or `lua`. Dragonfly prints more than six decimals. */
const HEADER = /^\+?(\d{1,10})\.(\d{1,9}) \[(\d{1,10}) (.{1,300}?)\] "/;

const LETTERS: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };
const ESCAPES = new Map(Object.entries(LETTERS).map(([letter, character]) => [character, letter]));

/** Parses the time, database and client of a line. Undefined for a line that MONITOR did not print. */
export function readHeader(text: string): MonitorLine | undefined {
  const match = HEADER.exec(text);
  if (match === null) return undefined;
  const [header, seconds, fraction = '', db, client = ''] = match;
  const us = Number(fraction.length === 6 ? fraction : fraction.padEnd(6, '0').slice(0, 6));
  return { text, atUs: Number(seconds) * 1e6 + us, db: Number(db), client, commandAt: header.length - 1 };
}

/** Parses the name and the arguments of a line's command. Undefined if the quoting is broken. */
export function readCommand({ text, commandAt }: MonitorLine): Command | undefined {
  const end = text.trimEnd().length;
  const words: string[] = [];
  for (let open = commandAt; ;) {
    const close = closingQuote(text, open);
    if (close < 0) return undefined;
    words.push(unescaped(text.slice(open + 1, close)));
    if (close + 1 === end) return { name: (words.shift() as string).toLowerCase(), args: words };
    if (!text.startsWith(' "', close + 1)) return undefined;
    open = close + 2;
  }
}

/** Prints a text as MONITOR does, without the quotes. @param text one character for each byte */
export function escaped(text: string): string {
  return text.replace(/[^ -~]|["\\]/g, (character) => {
    if (character === '"' || character === '\\') return `\\${character}`;
    return `\\${ESCAPES.get(character) ?? `x${character.charCodeAt(0).toString(16).padStart(2, '0')}`}`;
  });
}

function unescaped(text: string): string {
  if (!text.includes('\\')) return text;
  return text.replace(/\\(x[0-9a-fA-F]{2}|.)/g, (_sequence, code: string) =>
    code.length === 3 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (LETTERS[code] ?? code),
  );
}

function unescapedLength(text: string): number {
  let length = text.length;
  for (let at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', at + 2))
    length -= text.charCodeAt(at + 1) === X ? 3 : 1;
  return length;
}

function closingQuote(text: string, open: number): number {
  for (let at = text.indexOf('"', open + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(at - 1 - backslashes) === BACKSLASH) backslashes += 1;
    if (backslashes % 2 === 0) return at;
  }
  return -1;
}

export interface CommandReaderOptions {
  /**
   * Receives each command. Its strings may be slices that keep the whole line in memory, so copy any that you store.
   */
  readonly onCommand: (unit: ClientCommand) => void;
  /**
   * Returns the filter: substrings of lock keys, with one character for each byte. It should return the same array
   * until the filter changes. A command that contains none of them is skipped, unless it affects locks without naming a
   * key, as FLUSHALL does. Absent or empty: no filter.
   */
  readonly mustContain?: (() => readonly string[]) | undefined;
  /** The input begins right after the reply to MONITOR, and so not within a script. Default false. */
  readonly isAtStart?: boolean;
  /** Sees each line first. A line for which `take` returns true is not parsed. */
  readonly intercept?: { take(line: string): boolean } | undefined;
}

/** Limits for the commands of one script. Later ones are dropped, and counted as unreadable. */
export const MAX_INNER_LINES = 10_000;
const MAX_INNER_CHARACTERS = 4 * 1024 * 1024;

const IN_SCRIPT = 'lua';
const SCRIPT_CALL = /"(?:eval|evalsha|fcall)(?:_ro)?"/iy;
/** Commands that affect locks without naming their keys. SCRIPT LOAD shows the purpose of a script. */
const KEYLESS = /\] "(?:multi|exec|discard|flushall|flushdb|s?(?:un)?subscribe|blpop|script)"/i;
/**
 * Matches lines that may matter even if they name no lock: script calls, commands within scripts, and `KEYLESS`
 * commands. It is applied at the end of the line's header.
 */
const SCRIPT_OR_KEYLESS = new RegExp(`(?<=lua)|\\] "(?:eval|fcall)|${KEYLESS.source}`, 'iy');
/** The reply to MONITOR itself. */
const START = /^\+?OK\r?$/;

const PRINTED_OWN_CALLS = OWN_CALLS.map((words) => words.map((word) => `"${escaped(word)}"`).join(' '));

function isOwnCall({ text, commandAt }: MonitorLine): boolean {
  return PRINTED_OWN_CALLS.some((start) => text.startsWith(start, commandAt));
}

function needlesOf(parts: readonly string[]): RegExp | undefined {
  const literals = parts.map((part) => escapeRegex(escaped(part)));
  return parts.length === 0 ? undefined : new RegExp(literals.join('|'));
}

/**
 * Groups the lines of a live MONITOR into the commands of clients.
 *
 * Most servers print a script's call before its commands, and some old ones after them. The reader assumes `before`,
 * and learns the order from commands that have a call on one side only. Commands with no call at all (Redis 7.0.5 hides
 * FCALL) become an `fcall` without arguments, from the client `lua`.
 *
 * The sampling scripts of any exporter of this version are dropped unparsed. Their lines still count, and advance the clock.
 */
export class CommandReader {
  /** `unreadable`: lines that are not MONITOR's, are cut off, or exceed the limits for one script. */
  readonly counts = { lines: 0, unreadable: 0 };
  /** Redis's clock in the last line. */
  lastUs: number | undefined;
  readonly #onCommand: (unit: ClientCommand) => void;
  readonly #mustContain: CommandReaderOptions['mustContain'];
  readonly #intercept: CommandReaderOptions['intercept'];
  #parts: readonly string[] = [];
  /** Finds any of the parts; undefined without a filter. */
  #needles: RegExp | undefined;
  readonly #splitter = new LineSplitter((text, bytes) => this.#onLine(text, bytes));
  readonly #sizes = new RequestSizes();
  #order: 'before' | 'after' | undefined;
  /**
   * The last line from a client, if it called a script. With the order `after`, that call has already been delivered.
   */
  #call: MonitorLine | undefined;
  #inner: MonitorLine[] = [];
  #innerCharacters = 0;
  /** False while the stream may have begun in the middle of a script. */
  #hasBoundary: boolean;
  /** The last line, if it was skipped without reading its time. */
  #skipped: string | undefined;
  /** True while the lines are the reads of an exporter's own sampling script, which are skipped. */
  #isInOwnScript = false;

  constructor({ onCommand, mustContain, intercept, isAtStart = false }: CommandReaderOptions) {
    this.#onCommand = onCommand;
    this.#mustContain = mustContain;
    this.#intercept = intercept;
    this.#hasBoundary = isAtStart;
  }

  /** Redis's clock before which every command was delivered. A script is held back until the line after it. */
  get deliveredUntilUs(): number | undefined {
    const held = this.#order === 'after' ? this.#inner[0] : (this.#call ?? this.#inner[0]);
    return held?.atUs ?? this.lastUs;
  }

  /** The size of the largest request since the last call. A transaction or a script counts as one request. */
  takeLargestBytes(): number {
    return Math.max(this.#sizes.takeLargestBytes(), this.#splitter.openBytes);
  }

  /** Size so far of the request whose end has not arrived. */
  get unfinishedBytes(): number {
    return this.#sizes.unfinishedBytes + this.#splitter.openBytes;
  }

  push(chunk: Buffer): void {
    const parts = this.#mustContain?.() ?? this.#parts;
    if (parts !== this.#parts) this.#needles = needlesOf(parts);
    this.#parts = parts;
    this.#splitter.push(chunk);
    if (this.#skipped !== undefined) this.lastUs = readHeader(this.#skipped)?.atUs ?? this.lastUs;
  }

  #onLine(text: string, bytes: number): void {
    if (this.#intercept?.take(text)) return;
    this.#isInOwnScript &&= OWN_READ.test(text);
    if (!this.#isInOwnScript) this.#sizes.add(text, bytes);
    this.#skipped = this.#isInOwnScript || this.#isOfNoInterest(text) ? text : undefined;
    if (this.#skipped !== undefined) {
      this.counts.lines += 1;
      this.#hasBoundary = true;
      return;
    }
    const line = readHeader(text);
    if (line === undefined) {
      this.#onOtherLine(text);
      return;
    }
    this.counts.lines += 1;
    this.lastUs = line.atUs;
    if (line.client === IN_SCRIPT) this.#onInner(line);
    else this.#onClient(line);
  }

  /**
   * Whether a line can be skipped without parsing it. Most lines have nothing to do with locks, and the trace benchmark
   * fails without this shortcut.
   */
  #isOfNoInterest(text: string): boolean {
    if (this.#needles === undefined || this.#call !== undefined || this.#inner.length > 0) return false;
    const headerEnd = text.indexOf('] "');
    SCRIPT_OR_KEYLESS.lastIndex = headerEnd;
    return headerEnd >= 0 && !SCRIPT_OR_KEYLESS.test(text) && !this.#needles.test(text);
  }

  #onOtherLine(text: string): void {
    if (START.test(text)) {
      if (this.#order !== 'after') this.#endScript(this.#call);
      this.#clearScript();
      this.#hasBoundary = true;
    } else if (text.trim() !== '') {
      this.counts.lines += 1;
      this.counts.unreadable += 1;
    }
  }

  #onInner(line: MonitorLine): void {
    this.#innerCharacters += line.text.length;
    const fits = this.#inner.length < MAX_INNER_LINES && this.#innerCharacters <= MAX_INNER_CHARACTERS;
    if (fits) this.#inner.push(line);
    else this.counts.unreadable += 1;
  }

  #onClient(line: MonitorLine): void {
    SCRIPT_CALL.lastIndex = line.commandAt;
    const isCall = SCRIPT_CALL.test(line.text);
    const wasAfter = this.#order === 'after';
    if (this.#inner.length > 0) this.#learnOrder(isCall ? line : undefined);
    if (this.#order === 'after' && isCall) this.#endScript(line);
    else if (this.#inner.length > 0 || this.#call !== undefined)
      this.#endScript(wasAfter ? undefined : this.#call);
    this.#hasBoundary = true;
    if (!isCall) this.#deliver(line, []);
    // Skip the lines after the exporter's own call only if calls are known to be printed first. Otherwise those lines
    // may belong to an application's script.
    else if (this.#order === 'before' && isOwnCall(line)) this.#isInOwnScript = true;
    else this.#call = line;
  }

  /**
   * Learns whether this server prints the call of a script before or after its commands.
   * @param next the call that follows the script's commands, if any
   */
  #learnOrder(next: MonitorLine | undefined): void {
    if (this.#call !== undefined && next === undefined) this.#order = 'before';
    if (this.#call !== undefined || next === undefined || !this.#hasBoundary) return;
    // The commands may belong to a hidden FCALL, followed by an unrelated call. So conclude `after` only if the call
    // names a key that the commands used.
    const names = new Set(readCommand(next)?.args);
    if (this.#inner.some((line) => names.has(readCommand(line)?.args[0] as string))) this.#order ??= 'after';
  }

  #endScript(call: MonitorLine | undefined): void {
    const inner = this.#inner;
    const isWhole = call !== undefined || this.#hasBoundary;
    this.#clearScript();
    if (call !== undefined && isOwnCall(call)) {
      // Commands that the sampling script never runs must belong to a hidden FCALL, so deliver them without a call.
      const otherAt = inner.findIndex(({ text }) => !OWN_READ.test(text));
      if (otherAt >= 0) this.#deliver(undefined, inner.slice(otherAt));
    } else if (isWhole) this.#deliver(call, inner);
  }

  #clearScript(): void {
    this.#call = undefined;
    this.#inner = [];
    this.#innerCharacters = 0;
  }

  /**
   * Parses a command with the lines of its script, and delivers it if it passes the filter. If any line is unreadable,
   * the whole command is dropped, because a script whose write is missing would be taken for a failed one.
   */
  #deliver(call: MonitorLine | undefined, lines: readonly MonitorLine[]): void {
    const first = call ?? lines[0];
    if (first === undefined) return;
    if (!this.#isWanted(first) && !lines.some((line) => this.#isWanted(line))) return;
    const command = call === undefined ? { name: 'fcall', args: [] } : this.#read(call);
    const inner = lines.map((line) => this.#read(line));
    if (command === undefined || !inner.every((one) => one !== undefined)) return;
    const { atUs, db, client } = first;
    this.#onCommand({ name: command.name, args: command.args, atUs, db, client, inner });
  }

  #isWanted({ text, commandAt }: MonitorLine): boolean {
    return this.#needles === undefined || this.#needles.test(text.slice(commandAt)) || KEYLESS.test(text);
  }

  #read(line: MonitorLine): Command | undefined {
    const command = readCommand(line);
    if (command === undefined) this.counts.unreadable += 1;
    return command;
  }
}
