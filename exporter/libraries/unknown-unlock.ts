import { LIBRARIES } from './all.js';
import { permitsKey } from './known/redisson.js';
import { type Held, leaseByType, removeHolder, type Unlock, UnlockRefused } from './unlock.js';

const REFUSAL_HINT = 'Name the library with --locks-of, or use the unlock of the application';

/**
 * The unlock procedures of all libraries, in the order in which they are tried. Longer key patterns come first, because
 * `lock:owner:*` is more specific than `lock:*`.
 */
const UNLOCKS = LIBRARIES.toSorted((a, b) => (b.keys[0]?.length ?? 0) - (a.keys[0]?.length ?? 0)).flatMap(
  ({ unlock }) => unlock ?? [],
);

export const UNKNOWN_LIBRARY: Unlock = {
  does: 'Deletes a string, or removes the only member of a hash or sorted set. Refuses a value that looks like a count, and a collection with more members.',
  // To detect a renewal of a sorted set, check the key's TTL too, because an unknown library's score may not be a time.
  lease: (held) => (held.type === 'zset' ? [...leaseByType(held), ['PTTL', held.key]] : leaseByType(held)),
  writes: async (held) => {
    const { key, type, read } = held;
    if (type === 'string' && (await isCount(held)))
      throw new UnlockRefused(
        `the value may be the count of a semaphore, which must not be deleted. ${REFUSAL_HINT}`,
      );
    if (type !== 'string' && (await read(type === 'hash' ? 'HLEN' : 'ZCARD', key))[0] !== '1')
      throw new UnlockRefused(
        `its library is not known, and the key has more than this holder. ${REFUSAL_HINT}`,
      );
    return removeHolder(held);
  },
};

/**
 * Chooses how to unlock a lock whose library was not recognised. Some libraries need more than the removal of the
 * holder, such as waking a waiter, so each library's `fitsUnknown` first checks whether the key looks like its own.
 */
export async function guessUnlock(held: Held): Promise<Unlock> {
  for (const unlock of UNLOCKS) if (await unlock.fitsUnknown?.(held)) return unlock;
  return UNKNOWN_LIBRARY;
}

/**
 * Whether the value may be a semaphore's counter: a number of up to three characters, or any number if Redisson's set
 * of permits exists for the key. The value 1 alone does not count, because many hand-written locks store it.
 */
async function isCount({ key, token, peek }: Held): Promise<boolean> {
  if (!/^-?\d+$/.test(token)) return false;
  return (token !== '1' && token.length <= 3) || (await peek('TYPE', permitsKey(key)))[0] === 'zset';
}
