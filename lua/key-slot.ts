const SLOTS = 16_384;
const OPEN = 0x7b;
const CLOSE = 0x7d;

/**
 * The cluster slot of a key, by Redis's own rule: the hash tag counts when the first `{` is followed by a `}` and what
 * stands between it and the first such `}` is not empty; otherwise the whole key.
 *
 * Our own code, because the package that ioredis uses (cluster-key-slot 1.1.2) goes on searching after an empty tag,
 * and puts `{}a}` into another slot than Redis does.
 */
export function keySlot(key: Buffer): number {
  return crc16(hashTag(key) ?? key) % SLOTS;
}

/** The part of a key that decides on its slot, or nothing when the whole key does. */
export function hashTag(key: Buffer): Buffer | undefined {
  const open = key.indexOf(OPEN);
  const close = open < 0 ? -1 : key.indexOf(CLOSE, open + 1);
  return close > open + 1 ? key.subarray(open + 1, close) : undefined;
}

/** For each slot a short text of a-z and 0-9 that hashes to it. About 400 kB. */
export function makeSlotTags(): string[] {
  const tags = new Array<string>(SLOTS).fill('');
  let missing = SLOTS;
  for (let number = 0; missing > 0; number += 1) {
    const tag = number.toString(36);
    const slot = keySlot(Buffer.from(tag));
    if (tags[slot] !== '') continue;
    tags[slot] = tag;
    missing -= 1;
  }
  return tags;
}

/** CRC-16/XMODEM, as in the Redis Cluster specification. */
function crc16(bytes: Buffer): number {
  let crc = 0;
  for (const byte of bytes) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc << 1) ^ (crc & 0x8000 ? 0x11021 : 0);
  }
  return crc & 0xffff;
}
