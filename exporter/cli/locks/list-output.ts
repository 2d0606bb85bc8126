import { suggest } from '../../config/values.js';
import { revealedKey } from '../../model/revealed.js';
import { countText, keyText, plainText } from '../../text/plain.js';
import { csvLine } from '../../text/table.js';
import type { FoundLock } from './found-lock.js';
import { holderText, type LockRow, locksText } from './rows.js';

export interface ListFormat {
  readonly form: 'text' | 'json' | 'csv';
  /** Maximum number of rows to print; undefined prints all. */
  readonly limit: number | undefined;
  readonly hasStores: boolean;
  /** Terminal width in columns. */
  readonly width: number | undefined;
}

/** The facts that are known only when the search has ended. */
export interface ListEnd {
  readonly redis: string;
  /** The address in `redis`, followed by the database number. */
  readonly place: string;
  /** The database number; `null` if several databases were read. */
  readonly database: number | null;
  readonly otherDatabases: readonly number[];
  readonly tooLarge: number;
  /** Every database was read without an error, and within the time limit. */
  readonly complete: boolean;
  readonly notes: readonly string[];
}

/** A list without a limit is sorted in parts of this many rows, so that memory does not grow with it. */
const SORTED_ROWS = 5000;

const CSV_HEAD = 'key resource library holder owner holders held_ms left_ms renewals waiters trouble'.split(
  ' ',
);

/** Collects rows and writes them: locks with problems first, then the longest held. */
export class LockList {
  readonly #options: ListFormat;
  readonly #write: (text: string) => void;
  #rows: LockRow[] = [];
  #written = 0;
  matching = 0;

  constructor(options: ListFormat, write: (text: string) => void) {
    this.#options = options;
    this.#write = write;
  }

  add(rows: readonly LockRow[]): void {
    const { limit } = this.#options;
    this.matching += rows.length;
    this.#rows.push(...rows);
    if (this.#rows.length < Math.max(SORTED_ROWS, 2 * (limit ?? 0))) return;
    if (limit === undefined) this.#writeRows(this.#take());
    else this.#rows = this.#take();
  }

  end({ place, notes, ...facts }: ListEnd): void {
    const { form, width } = this.#options;
    const { matching } = this;
    const rows = this.#take();
    if (form === 'text') {
      this.#write(locksText({ rows, matching, tooLarge: facts.tooLarge, width, source: place, notes }));
      return;
    }
    if (this.#written + rows.length === 0) this.#write(this.#head());
    this.#writeRows(rows);
    if (form === 'json') this.#write(`\n  ],${JSON.stringify({ matching, ...facts }, null, 2).slice(1)}\n`);
  }

  #take(): LockRow[] {
    const sorted = this.#rows
      .splice(0)
      .sort(
        (a, b) =>
          b.trouble.length - a.trouble.length ||
          Number(b.heldMs) - Number(a.heldMs) ||
          ((a.key ?? a.keyBase64 ?? '') < (b.key ?? b.keyBase64 ?? '') ? -1 : 1),
      );
    return sorted.slice(0, this.#options.limit);
  }

  #head(): string {
    const { form, hasStores } = this.#options;
    return form === 'json' ? '{\n  "locks": [' : csvLine(hasStores ? [...CSV_HEAD, 'store'] : CSV_HEAD);
  }

  #writeRows(rows: readonly LockRow[]): void {
    if (rows.length === 0) return;
    const isJson = this.#options.form === 'json';
    const before = this.#written === 0 ? this.#head() : isJson ? ',' : '';
    // Wrap the rows in a second array to get the right indent, then cut off both pairs of brackets.
    const text = isJson
      ? JSON.stringify([rows], null, 2).slice('[\n  ['.length, -'\n  ]\n]'.length)
      : rows.map(csvRow).join('');
    this.#written += rows.length;
    this.#write(before + text);
  }
}

function csvRow(row: LockRow): string {
  return csvLine([
    ...[
      keyText(revealedKey(row)?.toString('latin1') ?? ''),
      row.resource,
      row.library,
      holderText(row),
      row.owner,
    ],
    ...[row.holders, row.heldMs, row.leftMs, row.renewals, row.waiters, row.trouble.join(' ')],
    ...(row.store === undefined ? [] : [row.store]),
  ]);
}

export interface RowChoice {
  readonly holder: string | undefined;
  readonly resource: string | undefined;
  /** Show only locks that are held for longer than this; 0 shows all. */
  readonly olderThanMs: number;
}

/** Maximum number of resource names kept for the "did you mean" suggestion. */
const MAX_RESOURCES = 1000;

/** Applies `--holder`, `--resource` and `--older-than`, and explains what they left out. */
export class RowFilter {
  readonly #choice: RowChoice;
  readonly #resources = new Set<string>();
  #locks = 0;
  #ofUnknownAge = 0;

  constructor(choice: RowChoice) {
    this.#choice = choice;
  }

  choose(found: readonly { readonly lock: FoundLock; readonly row: LockRow }[]): LockRow[] {
    const { holder, resource, olderThanMs } = this.#choice;
    const wanted = holder?.toLowerCase();
    this.#locks += found.length;
    for (const { row } of found) if (this.#resources.size < MAX_RESOURCES) this.#resources.add(row.resource);
    const rows = found
      .filter(({ row }) => resource === undefined || row.resource === resource)
      .filter(
        ({ lock, row }) => !wanted || textsOf(lock, row).some((text) => text.toLowerCase().includes(wanted)),
      )
      .map(({ row }) => row);
    if (olderThanMs === 0) return rows;
    this.#ofUnknownAge += rows.filter(({ heldMs }) => heldMs === null).length;
    return rows.filter(({ heldMs }) => Number(heldMs) > olderThanMs);
  }

  /** Explains an empty list. @param keys the number of keys that were read */
  whyNothing(keys: number): string[] {
    const { resource } = this.#choice;
    if (resource !== undefined && this.#locks > 0 && !this.#resources.has(resource))
      return [plainText(`No lock is of resource "${resource}"${suggest(resource, [...this.#resources])}`)];
    if (this.#locks > 0) return [`Left out by the options: ${countText(this.#locks, 'lock')}`];
    if (keys === 0) return [];
    return [
      `Read, and not recognised as locks: ${countText(keys, 'key')}. \`discover\` finds locks by how they are used`,
    ];
  }

  /**
   * Reports how many locks `--older-than` dropped because their age is unknown. An empty list would otherwise suggest
   * that no lock is that old.
   */
  leftOut(): string[] {
    if (this.#ofUnknownAge === 0) return [];
    return [
      `Left out: ${this.#ofUnknownAge} of unknown age. A running exporter (--exporter) or --watch knows more.`,
    ];
  }
}

/** The texts that `--holder` searches. */
function textsOf({ holders }: FoundLock, { holder }: LockRow): string[] {
  const ofKey = holders.flatMap(({ token, owner, sender }) => [
    Buffer.from(token, 'latin1').toString(),
    owner,
    ...Object.values(sender ?? {}),
  ]);
  return [...ofKey, ...Object.values(holder ?? {})];
}
