import type { KeyContent } from '../../lua/exporter/key-content.js';
import { MS_PER_SECOND } from '../model/basics.js';
import type { OwnerInfo } from '../model/events.js';
import { unwrapped } from '../model/serialized.js';
import { nameIn } from './holder-names.js';

/** Text fields that describe a holder. */
const HOLDER_TEXTS = ['host', 'process', 'thread', 'job', 'name'] as const;
export type HolderText = (typeof HOLDER_TEXTS)[number];

/** Matches the value of a hash field in a reentrant lock: how many times the holder has acquired it. */
export const COUNT = /^[1-9]\d{0,8}$/;

/** One holder of a lock, as the key's content describes it. Texts have one character for each byte. */
export interface Holder extends OwnerInfo {
  /** Identifies the holder: the whole value of a string, the field of a hash, or the member of a set. */
  readonly token: string;
}

/**
 * Parses the holders out of a key's content. Returns an empty list if the lock is free, and undefined if the content is
 * not in the library's format.
 */
export type ReadHolders = (content: KeyContent) => readonly Holder[] | undefined;

/**
 * Creates a reader for a string key whose value matches `pattern` and is the only holder. Capture groups with the names
 * in {@link HOLDER_TEXTS} describe the holder, and the group `started` is the hold's start as an ISO time.
 */
export function valueLike(pattern: RegExp): ReadHolders {
  return (content) => {
    const holder = content.type === 'string' ? readToken(content.value, pattern) : undefined;
    return holder && [holder];
  };
}

/** Creates a reader for a hash. Each field whose name matches `pattern` is a holder, and other fields are ignored. */
export function fieldsLike(
  pattern: RegExp,
  readValue: (value: string) => Partial<Holder> = () => ({}),
): ReadHolders {
  return (content) => {
    if (content.type !== 'hash') return undefined;
    return matchedHolders(
      [...content.fields].map(([field, value]) => {
        const holder = readToken(field, pattern);
        return holder && { ...holder, ...readValue(value) };
      }),
    );
  };
}

/** Each member of a sorted set that matches is a holder; its score is the time in ms at which the hold started or ends. */
export function membersLike(pattern: RegExp, score: 'startedAtMs' | 'endsAtMs'): ReadHolders {
  return (content) => {
    if (content.type !== 'zset') return undefined;
    return matchedHolders(
      [...content.scores].map(([member, ms]) => {
        const holder = readToken(member, pattern);
        return holder && { ...holder, [score]: ms };
      }),
    );
  };
}

/** Each member of a set that matches is a holder. */
export function setLike(pattern: RegExp): ReadHolders {
  return (content) =>
    content.type === 'set'
      ? matchedHolders(content.members.map((member) => readToken(member, pattern)))
      : undefined;
}

/** Uses the first reader that recognises the content. */
export function either(...readers: readonly ReadHolders[]): ReadHolders {
  return (content) => {
    for (const read of readers) {
      const holders = read(content);
      if (holders) return holders;
    }
    return undefined;
  };
}

/** Converts Unix time in fractional seconds to ms. */
export function fromSeconds(text: string | undefined): number | undefined {
  const seconds = Number(text);
  return text && Number.isFinite(seconds) ? Math.round(seconds * MS_PER_SECOND) : undefined;
}

function readToken(token: string, pattern: RegExp): Holder | undefined {
  const match = pattern.exec(token);
  if (!match) return undefined;
  const { groups } = match;
  if (!groups) return { token };
  // Keep only the parts of `name` that are safe to show, because the application may put anything there.
  const known: typeof groups = { ...groups, name: nameIn(groups.name ?? '') ?? '' };
  const texts = HOLDER_TEXTS.filter((name) => known[name]).map((name) => [name, known[name]]);
  const startedAtMs = Date.parse(groups.started ?? '');
  return {
    token,
    ...Object.fromEntries(texts),
    ...(Number.isNaN(startedAtMs) ? {} : { startedAtMs }),
  };
}

function matchedHolders(holders: readonly (Holder | undefined)[]): readonly Holder[] | undefined {
  const known = holders.filter((holder) => holder !== undefined);
  return known.length > 0 ? known : undefined;
}

/** Builds the holder for a token of unknown format, with a name if the token contains a readable one. */
export function holderOf(token: string): Holder {
  const name = nameIn(unwrapped(token));
  return name === undefined ? { token } : { token, name };
}
