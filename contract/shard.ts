const MULTIPLIER = 2862933555777941757n;

/**
 * Index, from 0, of the exporter that gets the events and holds of a lock: the jump consistent hash of Lamping and Veach,
 * with the lock id as its 64-bit key. When a shard is appended, only the locks that the new shard gets change their shard.
 *
 * @param lock a lock id, 16 hex digits
 * @param shardCount a whole number, at least 1
 */
export function shardOf(lock: string, shardCount: number): number {
  let key = BigInt(`0x${lock}`);
  let shard = 0;
  for (let next = 0; next < shardCount;) {
    shard = next;
    key = BigInt.asUintN(64, key * MULTIPLIER + 1n);
    next = Math.floor((shard + 1) * (2 ** 31 / (Number(key >> 33n) + 1)));
  }
  return shard;
}
