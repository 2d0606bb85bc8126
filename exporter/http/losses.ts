import { matcherOf } from '../libraries/patterns.js';
import { MAX_KEPT_KEY_BYTES } from '../model/revealed.js';
import type { LossReport } from '../store/events/reported-losses.js';
import type { Store } from '../store/store.js';
import type { Stores } from '../store/stores.js';
import { RequestRefused } from './refusals.js';

export const LOSSES_PATH = '/v1/losses';

const FIELDS = ['key', 'store', 'holder', 'holdMs', 'leaseMs'];
/** A longer name of a holder is cut, because a refusal would cost the page. */
const MAX_HOLDER_LENGTH = 200;
const YEAR_MS = 365 * 24 * 3_600_000;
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
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw badReport('The body must be one object, such as {"key": "lock:stock:1"}');
  const fields: Readonly<Record<string, unknown>> = { ...body };
  if (Object.keys(fields).some((name) => !FIELDS.includes(name)))
    throw badReport(`The body has an unknown field; the fields are ${FIELDS.join(', ')}`);
  const key = Buffer.from(readText('key', fields.key) ?? '').toString('latin1');
  if (key === '' || key.length > MAX_KEPT_KEY_BYTES)
    throw badReport(`The field key must be the lock’s key in Redis, of 1 to ${MAX_KEPT_KEY_BYTES} bytes`);
  // A pid is a name too.
  const holder =
    typeof fields.holder === 'number' ? String(fields.holder) : readText('holder', fields.holder);
  return {
    key,
    store: readText('store', fields.store),
    // The copy frees a long text, which a slice would keep in memory.
    holder: holder && Buffer.from(holder.slice(0, MAX_HOLDER_LENGTH)).toString(),
    holdMs: readMs('holdMs', fields.holdMs),
    leaseMs: readMs('leaseMs', fields.leaseMs),
  };
}

/** Serializers write a missing value as null or as an empty text. */
function readText(name: string, value: unknown): string | undefined {
  if (value === undefined || value === null || typeof value === 'string') return value || undefined;
  throw badReport(`The field ${name} must be a text`);
}

/** Serializers write a missing value as null or as 0. */
function readMs(name: string, value: unknown): number | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === 'number' && value >= 0 && value <= YEAR_MS) return value || undefined;
  throw badReport(`The field ${name} must be a number of milliseconds, from 0 to a year, or be left out`);
}

function findStore(name: string, { byName }: KnownStores): Store {
  const store = byName.get(name);
  if (store) return store;
  const message = `This exporter has no such store; it has ${namesOf([...byName.values()])}`;
  throw new RequestRefused('wrong_store', message);
}

/** The store that knows most about the key. Among the databases that `--discover` has added, a tie goes to the first. */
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
