import { lockId } from '../../../contract/lock-id.js';
import type { Party } from '../../findings/finding.js';
import { keepKey, revealedKey, type ShownKey } from '../../model/revealed.js';
import { storedForms } from '../../model/serialized.js';
import { hasMaskOf, MASK, maskedKeyOf } from '../../model/session-ids.js';
import type { StoreState } from '../state.js';
import type { LocksQuery } from './locks-answer.js';

/** The searchable fields of a finding, a lock or a resource. */
interface Searched extends ShownKey {
  readonly resource: string;
  readonly id?: string;
  readonly lock?: string;
  readonly holder?: Partial<Party> | null;
  readonly other?: Partial<Party> | null;
}

/** Tests an item against a search. Pass only fields that the API shows, or a search could reveal hidden ones. */
export type Matcher = (item: Searched) => boolean;

/** Matches an item if each word of the text occurs in one of its fields, ignoring case. */
export function createMatcher(text: string): Matcher {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return (item) => {
    const { resource, id, lock, holder, other } = item;
    const key = revealedKey(item)?.toString();
    const all = [resource, id, lock, key, ...textsOf(holder), ...textsOf(other)].join('\n').toLowerCase();
    return words.every((word) => all.includes(word));
  };
}

function textsOf(party: Searched['holder']): (string | undefined)[] {
  const { owner, app, instance, address, ownerInfo: { host, name, process, thread, job } = {} } = party ?? {};
  const details = [process && `process ${process}`, thread && `thread ${thread}`, job && `job ${job}`];
  return [owner, app, instance, address, host, name, ...details];
}

/**
 * Finds the real key for a text that a user copied from the exporter's output, where session ids are masked and
 * serializer bytes removed. Returns the text itself if no known key matches.
 */
export function keyShownAs(store: StoreState, text: string): string {
  const { settings, findings, timelines, sampling } = store;
  if (MASK.test(text)) {
    const held = Array.from(sampling?.view.values() ?? [], ({ name }) => name);
    const found = findings.shown().flatMap((one) => revealedKey(one)?.toString('latin1') ?? []);
    return [...found, ...held, ...timelines.keys()].find((name) => hasMaskOf(text, name)) ?? text;
  }
  const isRemembered = (name: string) => {
    const lock = lockId(settings.store, Buffer.from(name, 'latin1'));
    return (
      timelines.read(lock).entries.length + findings.list.ofLock(lock).length > 0 || sampling?.view.get(name)
    );
  };
  return storedForms(text).find(isRemembered) ?? text;
}

/** Finds the real key in a query for one masked key. A list is left as it is, because each search reads all keys. */
export function unmasked(store: StoreState, query: LocksQuery): LocksQuery {
  const text = 'keys' in query && query.keys.length === 1 && query.keys[0]?.toString('latin1');
  return text && MASK.test(text) ? { keys: [Buffer.from(keyShownAs(store, text), 'latin1')] } : query;
}

/**
 * Searches all locks currently known in Redis. Lock ids are not searched, because that would mean hashing every key.
 */
export function heldKeysMatching(
  { sampling, ledger, settings }: StoreState,
  matches: Matcher,
  limit: number,
) {
  const keys: Buffer[] = [];
  let matching = 0;
  for (const { name, resource, owner, facts } of sampling?.view.values() ?? []) {
    const holder = { ...ledger.holderOf(owner ?? ''), owner: owner ?? undefined };
    const workerName = sampling?.names.ofProcess(facts.owner);
    const ownerInfo = workerName ? { ...facts.owner, name: workerName } : facts.owner;
    const maskedKey = settings.showsSessionIds ? undefined : maskedKeyOf(name);
    const key = maskedKey ? { key: maskedKey } : keepKey(name);
    const revealed = settings.revealKeys && { ...key, holder: { ...holder, ownerInfo } };
    if (!matches({ resource, holder, ...revealed })) continue;
    matching += 1;
    if (keys.length < limit) keys.push(Buffer.from(name, 'latin1'));
  }
  return { keys, matching };
}
