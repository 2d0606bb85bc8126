import { isUtf8 } from 'node:buffer';
import type { HolderText } from '../../libraries/holders.js';
import type { HelperProblem } from '../../libraries/library.js';
import { shortTime } from '../../model/durations.js';
import type { OwnerInfo } from '../../model/events.js';
import { revealedKey, type ShownKey, showKey } from '../../model/revealed.js';
import { unwrapped } from '../../model/serialized.js';
import { stuckMsOf } from '../../model/verdict.js';
import { storedWaiters } from '../../sources/keys/known-key.js';
import type { Waiter } from '../../store/troubles/lock-parties.js';
import { revealedKeyText } from '../../text/names.js';
import { countText, keyText, plainText } from '../../text/plain.js';
import { type Column, tableLines } from '../../text/table.js';
import { waiterText } from '../../text/troubles.js';
import { cycleLines } from '../trouble-lines.js';
import { type FoundHolder, type FoundLock, helperProblemOf } from './found-lock.js';
import { clientOf, type KnownClient, type KnownLock, type LockContext } from './known-locks.js';

/** A problem that `locks` flags on a lock. {@link TROUBLE_TEXTS} describes each. */
type Trouble =
  'deadlock' | 'no_expiry' | 'renewed_without_end' | 'held_long' | 'too_large' | HelperProblem['kind'];

/** A lock as `locks` shows it, and as `--json` prints it. Fields that are not known are `null`. */
export interface LockRow {
  /** Name of the Redis database that has the lock. Set only if the settings have a `stores:` list. */
  readonly store?: string;
  /** Replaced by `keyBase64` when the key is not valid UTF-8. */
  readonly key?: string;
  readonly keyBase64?: string;
  readonly maskedKey?: string;
  readonly resource: string;
  readonly library: string | null;
  readonly type: string | null;
  /** Digest of the owner, by which `release --owner` names it. */
  readonly owner: string | null;
  readonly holder: ShownHolder | null;
  /** Number of holders. Can be above 1 for a semaphore, or for the readers of a read/write lock. */
  readonly holders: number;
  readonly heldMs: number | null;
  /** Time until the lock expires; `null` if it has no expiry. */
  readonly leftMs: number | null;
  readonly renewals: number | null;
  readonly waiters: number | null;
  readonly trouble: readonly Trouble[];
}

/** Holder details from the key, and from the client's reports to an exporter. */
export interface ShownHolder extends Readonly<Partial<Record<HolderText, string>>> {
  readonly app?: string;
  readonly instance?: string;
  /** Client address of the holder's Redis connection, as the exporter saw it in MONITOR. */
  readonly address?: string;
}

const HOLDER_FIELDS: readonly HolderText[] = ['host', 'process', 'thread', 'job', 'name'];

/** Builds a row from a lock read from Redis, and from what a running exporter knows about it. */
export function lockRow(lock: FoundLock, { known, nowMs }: LockContext): LockRow {
  const { name, maskedKey, resource, library, type, holders, leftMs, isReporting } = lock;
  const stored = storedWaiters(lock);
  const waiters =
    Math.max(stored ?? 0, known?.waiting?.length ? (known.waiters ?? 0) : 0) || (stored ?? null);
  const bytes = Buffer.from(name, 'latin1');
  const holder = holders.find(({ owner }) => owner === known?.owner) ?? holders[0];
  const startedMs = holder?.startedAtMs === undefined ? null : Math.max(0, nowMs - holder.startedAtMs);
  const facts = {
    leftMs,
    heldMs: startedMs ?? known?.heldMs ?? null,
    renewals: known?.renewals ?? null,
  };
  const whole = isUtf8(bytes) ? { key: bytes.toString() } : { keyBase64: bytes.toString('base64') };
  // `Object.assign` is used because V8 gives each object that begins with a spread its own hidden class, which costs
  // time and memory in long lists.
  return Object.assign(maskedKey ? { key: maskedKey, maskedKey } : whole, {
    resource,
    library: library?.id ?? (isReporting ? 'redis-lock-exporter' : null),
    type,
    owner: holder?.owner ?? null,
    holder: showHolder(holder, known),
    holders: holders.length,
    ...facts,
    waiters,
    trouble: lock.helper ? helperTrouble(lock) : troubleOf(lock, facts, known),
  });
}

/** Short name of the holder, from the key or its client. Falls back to the start of the owner digest. */
export function holderText({
  holder,
  owner,
  holders,
}: Pick<LockRow, 'holder' | 'owner' | 'holders'>): string {
  const { app, instance, host, process, thread, job, name, address } = holder ?? {};
  const texts = [
    app,
    instance,
    host,
    process && shortId(process),
    thread && `thread ${thread}`,
    job,
    name,
    address && `at ${address}`,
  ];
  const words = texts.filter((text) => text !== undefined).join(' ') || (owner?.slice(0, 8) ?? '');
  return plainText(holders > 1 ? `${words} +${holders - 1}` : words);
}

export function showHolder(holder: OwnerInfo | undefined, known: KnownLock | undefined): ShownHolder | null {
  const texts = HOLDER_FIELDS.filter((name) => holder?.[name]).map((name) => [name, textOf(holder?.[name])]);
  const { app, instance } = known?.holder ?? holder?.sender ?? {};
  const { address, ownerInfo } = known ?? {};
  const name = address && revealedKeyText(known ?? {}) && ownerInfo?.name;
  const ofExporter = Object.entries({ app, instance, name, address }).filter(([, text]) => text);
  const shown = Object.fromEntries([...texts, ...ofExporter]);
  return Object.keys(shown).length > 0 ? shown : null;
}

function textOf(name = ''): string {
  return Buffer.from(name, 'latin1').toString();
}

/** The first part of a UUID is enough to distinguish a few processes. */
function shortId(process: string): string {
  return /^[0-9a-f-]{32,36}$/.test(process) ? process.slice(0, 8) : process;
}

function helperTrouble(lock: FoundLock): Trouble[] {
  const problem = helperProblemOf(lock);
  return problem ? [problem] : [];
}

/**
 * Lists a lock's problems. Uses a running exporter's assessment if there is one, and otherwise only the data from
 * Redis.
 */
function troubleOf(
  { isTooLarge, library }: FoundLock,
  { heldMs, leftMs, renewals }: Pick<LockRow, 'heldMs' | 'leftMs' | 'renewals'>,
  { troubles: judged, longestLeftMs = 0 }: Partial<KnownLock> = {},
): Trouble[] {
  const isEndless =
    leftMs !== null && Number(renewals) > 0 && Number(heldMs) > stuckMsOf(Math.max(leftMs, longestLeftMs));
  const signs: Readonly<Partial<Record<Trouble, boolean>>> = {
    deadlock: judged?.includes('deadlock') ?? false,
    // A hash that several locks share is not flagged if it was too large to read, because its fields may have their own
    // TTLs.
    no_expiry: leftMs === null && !(isTooLarge && library?.sharesHash),
    renewed_without_end: judged?.includes('stuck') ?? isEndless,
    held_long: judged?.some((kind) => kind === 'overdue' || kind === 'left_over') ?? false,
    too_large: isTooLarge,
  };
  return (Object.keys(signs) as Trouble[]).filter((sign) => signs[sign]);
}

/** Input of the table of locks. */
export interface LocksPage {
  /** Rows to show, in order. */
  readonly rows: readonly LockRow[];
  /** Number of matching locks, including those beyond the limit. */
  readonly matching: number;
  /** Number of other keys that were too large to read. */
  readonly tooLarge?: number;
  /** Terminal width in columns; undefined for a file or a pipe. */
  readonly width?: number | undefined;
  /** Address of Redis, with a note if the scan was incomplete. */
  readonly source: string;
  /** Remarks printed below the heading, for example that other databases were not read. */
  readonly notes?: readonly string[];
}

const TROUBLE_TEXTS: Readonly<Record<Trouble, string>> = {
  deadlock: 'is in a deadlock: its holder waits for a lock whose holder waits too',
  no_expiry: 'has no expiry: it stays until somebody frees it',
  renewed_without_end: 'is renewed without end: its holder hangs, or never unlocked',
  held_long: 'is held much longer than usual: its holder hangs, was killed or never unlocked',
  too_large: 'is too large to read: whether it is held, and by whom, is not known',
  queue_without_lock:
    'has waiters for a lock that nobody holds: if this lasts, they are dead and block new callers',
  leftover:
    'is left over from a lock that is gone, and has no expiry: it may block that lock until it is deleted',
};

const MAX_TROUBLES = 5;

const COLUMNS: readonly Column<LockRow>[] = [
  { title: ' ', text: ({ trouble }) => (trouble.length > 0 ? '!' : ' ') },
  { title: 'STORE', text: ({ store = '' }) => store },
  { title: 'KEY', text: shownKey, minWidth: 20 },
  { title: 'LIBRARY', text: ({ library }) => library ?? '', minWidth: 8 },
  { title: 'HOLDER', text: holderText, minWidth: 12 },
  { title: 'HELD', text: ({ heldMs }) => (heldMs === null ? '' : shortTime(heldMs)), align: 'right' },
  { title: 'LEFT', text: leftText, align: 'right' },
  { title: 'RENEWED', text: ({ renewals }) => (renewals === null ? '' : String(renewals)), align: 'right' },
  { title: 'WAITING', text: ({ waiters }) => (waiters === null ? '' : String(waiters)), align: 'right' },
];

function leftText({ leftMs, trouble }: LockRow): string {
  if (leftMs !== null) return shortTime(leftMs);
  return trouble.includes('no_expiry') ? 'forever' : '';
}

/** The key in printable form. */
export function shownKey(shown: ShownKey): string {
  return keyText(unwrapped(revealedKey(shown)?.toString('latin1') ?? ''));
}

/** As {@link shownKey}, for a lock that was read from Redis. */
export function lockName({ name, maskedKey }: FoundLock): string {
  return shownKey(maskedKey ? { key: maskedKey } : showKey(Buffer.from(name, 'latin1')));
}

/** A table of locks, followed by their problems. */
export function locksText({ rows, matching, tooLarge = 0, width, source, notes = [] }: LocksPage): string {
  const count = countText(matching, 'lock');
  const unread =
    tooLarge > 0 ? `\nToo large to read, and not listed: ${countText(tooLarge, 'other key')}` : '';
  const head = [`${count} in ${source}${unread}`, ...notes].join('\n');
  if (rows.length === 0) return `${head}\n`;
  const more = matching - rows.length;
  const troubled = rows.filter(({ trouble }) => trouble.length > 0);
  return [
    head,
    '',
    ...tableLines(rows, COLUMNS, width),
    ...(more > 0 ? [`… and ${more} more: --limit, --resource, --holder and --older-than choose others`] : []),
    ...(troubled.length > 0 ? ['', ...troubled.slice(0, MAX_TROUBLES).flatMap(troubleLines)] : []),
    ...(troubled.length > MAX_TROUBLES ? [`! and ${troubled.length - MAX_TROUBLES} more`] : []),
    '',
  ].join('\n');
}

function troubleLines(row: LockRow): string[] {
  return row.trouble.map((trouble) => `! ${shownKey(row)} ${TROUBLE_TEXTS[trouble]}`);
}

const LABEL_WIDTH = 10;

/** Describes one lock in full. */
export function lockDetails(lock: FoundLock, context: LockContext): string[] {
  const row = lockRow(lock, context);
  const { library, type } = lock;
  return [
    lockName(lock),
    '',
    line('library', library ? `${library.title} (${type})` : (row.library ?? `not known (${type})`)),
    ...lock.holders.flatMap((holder) => [
      line('holder', describeHolder(holder)),
      ...connectionLines(context.known?.owner === holder.owner ? context.known : undefined),
      ...clientLines(clientOf(context.known, holder.owner)),
    ]),
    ...(lock.helper
      ? [line('note', 'this is a helper key of a lock, not the lock itself')]
      : holdLines(lock, row)),
    ...(row.waiters === null ? [] : [line('waiting', countText(row.waiters, 'caller'))]),
    ...(context.known?.waiting ?? []).map((waiter) => line('', waiterText(revealed(waiter, context.known)))),
    ...row.trouble.map((trouble) => `\n! It ${TROUBLE_TEXTS[trouble]}.`),
    ...cycleLines(context.cycle ?? []).map((text) => `  ${text}`),
  ];
}

/** Describes a holder by the details in the key and by its owner digest, which commands accept. */
export function describeHolder(holder: FoundHolder): string {
  const known = HOLDER_FIELDS.flatMap((field) => {
    const text = holder[field];
    return text ? [`${field} ${keyText(text)}`] : [];
  });
  const sender = holder.sender ? [senderText(holder.sender)] : [];
  return [...sender, ...known, `owner ${holder.owner}`].join(', ');
}

function holdLines({ holders, isTooLarge }: FoundLock, row: LockRow): string[] {
  return [
    ...(holders.length === 0 ? [line('holder', isTooLarge ? 'not known' : 'the key names nobody')] : []),
    line('held', heldText(row)),
    line('ends', endText(row)),
  ];
}

function connectionLines(known: KnownLock | undefined): string[] {
  if (!known?.address) return [];
  const name = revealedKeyText(known) && known.ownerInfo?.name;
  return [line('at', plainText(name ? `${known.address}, named ${name}` : known.address))];
}

/** Drops a waiter's `ownerInfo` unless the exporter reveals keys, because it then contains only digests. */
function revealed(waiter: Waiter, known: KnownLock | undefined): Waiter {
  return revealedKeyText(known ?? {}) ? waiter : { ...waiter, ownerInfo: undefined };
}

function clientLines(client: KnownClient | undefined): string[] {
  if (client === undefined) return [];
  const { fence = 'none', silentInMs } = client;
  const silence = silentInMs === 0 ? '; it has stopped reporting' : '';
  return [line('client', `${senderText(client)}, fence ${fence}${silence}`)];
}

function senderText({ app, instance }: Pick<KnownClient, 'app' | 'instance'>): string {
  return plainText([app, instance].filter(Boolean).join(' on '));
}

function heldText({ heldMs, renewals }: LockRow): string {
  if (heldMs === null) return 'since when is not known: neither the key nor a running exporter says it';
  const times = renewals === null ? '' : `, renewed ${countText(renewals, 'time')}`;
  return `for ${shortTime(heldMs)}${times}`;
}

function endText({ leftMs, trouble }: LockRow): string {
  if (leftMs !== null) return `by itself in ${shortTime(leftMs)}, unless it is renewed`;
  return trouble.includes('no_expiry') ? 'never by itself: it has no expiry' : 'not known';
}

function line(label: string, text: string): string {
  return `  ${label.padEnd(LABEL_WIDTH)}${text}`;
}
