// Handles `POST /v1/losses`, by which an application in any language reports that it has lost a lock. Parsing is
// lenient, because a refused report raises no alert. A store is one monitored Redis database.

import { parseJson } from '../../contract/text.js';
import { matcherOf } from '../libraries/patterns.js';
import { MAX_KEPT_KEY_BYTES } from '../model/revealed.js';
import type { LossReport } from '../store/losses/reported-losses.js';
import type { Store } from '../store/store.js';
import type { Stores } from '../store/stores.js';
import { RequestRefused } from './refusals.js';

export const LOSSES_PATH = '/v1/losses';

/** The accepted spellings of each field, matched after lower-casing the name and removing its separators. */
export const FIELD_NAMES = {
  key: /^(lock|redis)?key$/,
  store: /^store$/,
  holder: /^holder$/,
  holdMs: /^h[eo]ld(time)?(ms|millis)$/,
  leaseMs: /^lease(time)?(ms|millis)$/,
} as const;
/** Matches a decimal number sent as a string. `Number` alone would also accept `0x10` and `Infinity`. */
export const DECIMAL = /^\s*[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d+)?\s*$/;
export const MAX_TIME_MS = 365 * 24 * 3_600_000;
/** A longer holder name is truncated instead of refused, because a refused report would raise no alert. */
const MAX_HOLDER_LENGTH = 200;
const MAX_LISTED_STORES = 10;

type KnownStores = Pick<Stores, 'byName' | 'isAdded'>;

export interface LossAnswer {
  readonly store: string;
  readonly resource: string;
  readonly lock: string;
}

/**
 * Checks a posted report of a lost lock, and passes it to its store.
 * @throws RequestRefused with a message that quotes nothing of the body, because a key may be a secret
 */
export function receiveLoss(body: unknown, stores: KnownStores): LossAnswer {
  const { store: name, ...report } = readReport(body);
  const store = name === undefined ? guessStore(report, stores) : findStore(name, stores);
  if (matcherOf(store.settings.ignore)(report.key))
    throw badReport('The exporter’s --ignore leaves this key out');
  return { store: store.settings.store, ...store.reportedLosses.add(report) };
}

function readReport(body: unknown): LossReport & { readonly store: string | undefined } {
  // Parse a string once more, because an HTTP client that is given JSON text may encode it a second time.
  const fields = readFields(typeof body === 'string' ? parseJson(body) : body);
  const key = Buffer.from(readText('key', fields.key) ?? '').toString('latin1');
  if (key === '' || key.length > MAX_KEPT_KEY_BYTES)
    throw badReport(`The field key must be the lock’s key in Redis, of 1 to ${MAX_KEPT_KEY_BYTES} bytes`);
  // The holder may be a number, such as a pid. Other types are ignored, because a refused report would raise no alert.
  const holder = ['string', 'number'].includes(typeof fields.holder) ? String(fields.holder) : undefined;
  return {
    key,
    // PHP gives false for a variable that is not set.
    store: fields.store === false ? undefined : readText('store', fields.store),
    // Copy through a Buffer, because a slice alone would keep the whole original string in memory.
    holder: holder && Buffer.from(holder.slice(0, MAX_HOLDER_LENGTH)).toString(),
    holdMs: readMs('holdMs', fields.holdMs),
    leaseMs: readMs('leaseMs', fields.leaseMs),
  };
}

/** The known fields that have a value. Of two spellings, the documented one wins, and otherwise the first. */
function readFields(body: unknown): Partial<Record<keyof typeof FIELD_NAMES, unknown>> {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw badReport('The body must be one object, such as {"key": "lock:stock:1"}');
  const known = Object.entries(FIELD_NAMES);
  const fields: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(body)) {
    // Serializers write a missing value as null or as an empty text.
    if (value === null || value === '') continue;
    const letters = name.toLowerCase().replace(/[^a-z\d]/g, '');
    const [field] = known.find(([, names]) => names.test(letters)) ?? [];
    if (field !== undefined && (field === name || !(field in fields))) fields[field] = value;
  }
  return fields;
}

/** Reads a string field. Also accepts an integer, because a shell or PHP writes a string of digits as a number. */
function readText(name: string, value: unknown): string | undefined {
  if (value === undefined || typeof value === 'string') return value;
  if (Number.isSafeInteger(value)) return String(value);
  throw badReport(`The field ${name} must be a text`);
}

/**
 * Reads a duration in ms. 0 and negative values mean unknown, because serializers write 0 for a missing value, and
 * Redisson's lease is -1 with its watchdog.
 */
function readMs(name: string, value: unknown): number | undefined {
  const isDecimal = typeof value === 'string' && (DECIMAL.test(value) || value.trim() === '');
  const ms = isDecimal ? Number(value) : (value ?? 0);
  if (typeof ms === 'number' && ms <= MAX_TIME_MS) return ms > 0 ? ms : undefined;
  throw badReport(`The field ${name} must be a number of milliseconds, up to a year, or be left out`);
}

function findStore(name: string, { byName }: KnownStores): Store {
  const store = byName.get(name);
  if (store) return store;
  const message = `This exporter has no such store; it has ${namesOf([...byName.values()])}`;
  throw new RequestRefused('wrong_store', message);
}

/**
 * Picks the store (monitored database) for a report that names none: the store that knows most about the key. In a tie
 * the first wins if all the others were added by `--discover`. Any other tie is refused.
 */
function guessStore(report: LossReport, stores: KnownStores): Store {
  const all = [...stores.byName.values()];
  const ranks = all.map((store) => store.reportedLosses.rank(report));
  const highest = Math.max(...ranks);
  const best = all.filter((_, at) => ranks[at] === highest);
  const [first, ...others] = best;
  if (first && others.every((store) => stores.isAdded(store))) return first;
  const message = `The key may belong to several stores, so set the field store to one of ${namesOf(best)}`;
  throw new RequestRefused('wrong_store', message);
}

function namesOf(stores: readonly Store[]): string {
  const names = stores.slice(0, MAX_LISTED_STORES).map(({ settings }) => settings.store);
  return names.join(', ') + (stores.length > names.length ? ', …' : '');
}

function badReport(message: string): RequestRefused {
  return new RequestRefused('bad_query', message);
}
