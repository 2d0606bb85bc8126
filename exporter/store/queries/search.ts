import { lockId } from '../../../contract/lock-id.js';
import type { Party } from '../../findings/finding.js';
import { hasMaskOf, MASK, maskedKeyOf } from '../../model/masks.js';
import { keepKey, revealedKey, type ShownKey } from '../../model/revealed.js';
import { storedForms } from '../../model/serialized.js';
import type { StoreState } from '../state.js';
import type { LocksQuery } from './locks-answer.js';

/** The searchable fields of a finding, a lock or a resource. */
interface Searched extends ShownKey {
  readonly resource: string;
  readonly id?: string;
  readonly lock?: string;
  readonly holder?: Partial<Party> | null;
  readonly other?: Partial<Party> | null;
  readonly others?: readonly Partial<Party>[];
}

/** Tests an item against a search. Pass only fields that the API shows, or a search could reveal hidden ones. */
export type Matcher = (item: Searched) => boolean;

/** A shorter word is not compared with digests, because a few digits would match them by chance. */
const MIN_DIGEST_DIGITS = 8;
const MASKS = new RegExp(MASK, 'g');

/**
 * Matches an item if each word of the text occurs in one of its names, or begins one of its digests. Ignores case. A `*`
 * separates words, so that a pattern such as `lock:order:*` finds its keys.
 */
export function createMatcher(text: string): Matcher {
  const words = text
    .toLowerCase()
    .split(/[\s*]+/)
    .filter(Boolean);
  return (item) => {
    const { resource, id, lock, holder, other, others = [] } = item;
    const parties = [holder, other, ...others];
    const key = revealedKey(item)?.toString() ?? '';
    const names = [resource, MASK.test(text) ? key : key.replace(MASKS, '\n'), ...parties.flatMap(textsOf)];
    const all = names.join('\n').toLowerCase();
    const beginsDigest = (word: string) =>
      word.length >= MIN_DIGEST_DIGITS &&
      [id, lock, ...parties.map((party) => party?.owner)].some((one) => one?.startsWith(word));
    return words.every((word) => all.includes(word) || beginsDigest(word));
  };
}

function textsOf(party: Searched['holder']): (string | undefined)[] {
  const { app, instance, address, ownerInfo: { host, name, process, thread, job } = {} } = party ?? {};
  const details = [process && `process ${process}`, thread && `thread ${thread}`, job && `job ${job}`];
  return [app, instance, address, host, name, ...details];
}

/**
 * Finds the real key for a text that a user copied from the exporter's output, where secrets are masked and
 * serializer bytes removed. Returns the text itself if no known key matches.
 */
function keyShownAs(store: StoreState, text: string): string {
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

/** The id and the real key of the lock that the exporter shows with this key. */
export function lockShownAs(store: StoreState, shown: Buffer): { lock: string; key: string | undefined } {
  const key = keyShownAs(store, shown.toString('latin1'));
  // After a restart, only the masked key of a saved finding is known.
  const [mask] = MASK.exec(key) ?? [];
  const saved = mask && store.findings.shown().find(({ maskedKey }) => maskedKey?.includes(mask));
  return saved ? { lock: saved.lock, key: undefined } : { lock: store.lockOf(key), key };
}

/** Finds the real key in a query for one masked key. A list is left as it is, because each search reads all keys. */
export function unmasked(store: StoreState, query: LocksQuery): LocksQuery {
  const text = 'keys' in query && query.keys.length === 1 && query.keys[0]?.toString('latin1');
  return text && MASK.test(text) ? { keys: [Buffer.from(keyShownAs(store, text), 'latin1')] } : query;
}

/**
 * Searches the held locks, but not their ids, because that would mean hashing every key. Revealed keys come shortest
 * first, so that `777` finds `lock:order:777` before `lock:order:7770`.
 */
export function heldKeysMatching(
  { sampling, ledger, settings }: StoreState,
  matches: Matcher,
  limit: number,
) {
  const names: string[] = [];
  for (const known of sampling?.view.values() ?? []) {
    const { name, resource, owner, facts } = known;
    const holder = { ...facts.owner?.sender, ...ledger.holderOf(owner ?? ''), owner: owner ?? undefined };
    const workerName = sampling?.names.ofProcess(facts.owner);
    const ownerInfo = workerName ? { ...facts.owner, name: workerName } : facts.owner;
    const maskedKey = settings.showsSecrets ? undefined : maskedKeyOf(name);
    const key = maskedKey ? { key: maskedKey } : keepKey(name);
    const revealed = settings.revealKeys && { ...key, holder: { ...holder, ownerInfo } };
    if (matches({ resource, holder, ...revealed }) && sampling?.view.holdStateOf(known) !== 'released')
      names.push(name);
  }
  if (settings.revealKeys) names.sort((a, b) => a.length - b.length);
  return { keys: names.slice(0, limit).map((name) => Buffer.from(name, 'latin1')), matching: names.length };
}
