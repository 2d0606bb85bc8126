import type { ClientCommand } from '../../inference/trace/events.js';
import { LineSplitter, readCommand, readHeader } from '../../inference/trace/parser.js';
import { lastOfEachKey, mayLackWrites, type Omission, omissionsOf } from './omissions.js';
import { IN_SCRIPT, type SavedLine, ScriptGrouping } from './script-grouping.js';

export interface SavedLinesOptions {
  readonly onCommand: (command: ClientCommand) => void;
  /** Called at MONITOR's `OK` line, where a new capture begins. Commands may be missing before it. */
  readonly onStart: () => void;
  readonly onOmission: (omission: Omission) => void;
}

/**
 * Size limits of a batch. Lines are analysed in batches, because one line does not show how its file was filtered or
 * merged.
 */
const BATCH = { lines: 20_000, characters: 16 * 1024 * 1024 } as const;
/** Matches the timestamp, database and client that start a MONITOR line, even after a prefix. */
const HEADER = /(?<![\d.])\d{9,10}\.\d{1,9} \[\d{1,10} [^"]{1,300}?\] "/;
const MAX_PREFIX = 1000;
/** Matches the `OK` reply to MONITOR itself, optionally after a byte order mark or a prefix without words. */
const START = /^(?:\xef\xbb\xbf)?(?:[^a-z]{0,100}[\s:>*|])?\+?OK\s*$/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: the colours of grep
const COLOUR = /\x1b\[[\d;]*[mK]/g;
/** Matches markup after a pasted line: the end of a table row, a comment or a code span. */
const SUFFIX = /(?<=")\s*(?:\||\*\/|`+)\s*$/;

/** Reads the output of MONITOR as people pass it on: prefixed, cut, filtered, or merged from several servers. */
export class SavedLines {
  /** Lines that are cut, or not from MONITOR. */
  unreadable = 0;
  readonly #options: SavedLinesOptions;
  readonly #splitter = new LineSplitter((text) => this.#read(text));
  readonly #grouping = new ScriptGrouping();
  #batch: SavedLine[] = [];
  #characters = 0;
  #isExcerpt = true;

  constructor(options: SavedLinesOptions) {
    this.#options = options;
  }

  push(chunk: Buffer): void {
    this.#splitter.push(chunk);
  }

  /** Delivers the lines that are left. */
  end(): void {
    this.#read(this.#splitter.takeRest());
    this.#deliver(this.#batch.length, 'cut');
  }

  #read(text: string): void {
    const line = parse(text) ?? parse(withoutWrapping(text));
    if (line) {
      this.#batch.push(line);
      this.#characters += text.length;
      if (this.#batch.length >= BATCH.lines || this.#characters >= BATCH.characters)
        this.#deliverWholeScripts();
    } else if (START.test(text)) {
      this.#deliver(this.#batch.length, 'cut');
      this.#isExcerpt = false;
      this.#options.onStart();
    } else if (text.trim() !== '') {
      this.unreadable += 1;
      const last = this.#batch.at(-1);
      if (last) last.isBeforeHole = true;
    }
  }

  #deliverWholeScripts(): void {
    const at = this.#batch.findLastIndex(({ client }) => client !== IN_SCRIPT);
    if (at <= 0) this.#deliver(this.#batch.length, 'cut');
    else this.#deliver(this.#grouping.callsComeLast(this.#batch) ? at + 1 : at, 'whole');
  }

  #deliver(count: number, end: 'cut' | 'whole'): void {
    const commands = this.#grouping.group(this.#batch.splice(0, count), end);
    this.#characters = 0;
    const omissions = omissionsOf(commands);
    omissions.forEach(this.#options.onOmission);
    const isPartial = mayLackWrites(commands, omissions);
    const isExcerpt = this.#isExcerpt;
    const cut = lastOfEachKey(isExcerpt && end === 'cut' ? commands : []);
    for (const [at, command] of commands.entries()) {
      // If the next timestamp is earlier, another file was appended there, so this script may be cut off.
      const isBeforeStep = command.inner.length > 0 && (commands[at + 1]?.atUs ?? Infinity) < command.atUs;
      const mayBeCut = cut.has(command) || isBeforeStep || isPartial(command);
      this.#options.onCommand(
        Object.assign(command, { isExcerpt, isPartial: command.isPartial || mayBeCut }),
      );
    }
  }
}

function parse(text: string): SavedLine | undefined {
  const header = readHeader(text);
  const command = header && readCommand(header);
  return (
    command && {
      name: command.name,
      args: command.args,
      atUs: header.atUs,
      db: header.db,
      client: header.client,
    }
  );
}

/** Removes what grep, a ticket or a log collector has put around a line. */
function withoutWrapping(text: string): string {
  const plain = (text.startsWith('{') ? fromJson(text) : text).replace(COLOUR, '');
  const at = plain.slice(0, MAX_PREFIX).search(HEADER);
  return at < 0 ? '' : plain.slice(at).replace(SUFFIX, '');
}

/** The line within a record of a JSON log. */
function fromJson(text: string): string {
  try {
    const values = Object.values(JSON.parse(text)).filter((value) => typeof value === 'string');
    return values.find((value) => HEADER.test(value.slice(0, MAX_PREFIX))) ?? '';
  } catch {
    return text;
  }
}
