// Assembles the scripts of the plain lock from their Lua files.

import type { AcquireArgs, LockArgs, RenewArgs } from './arguments.js';
import { decodeAcquire, decodeCheck, decodeRelease, decodeRenew } from './decode.js';
import { TEXTS } from './texts.js';

/** The text of each lock script, its ARGV, and how its replies are read. */
export const BINDINGS = {
  acquire: {
    source: TEXTS.acquire,
    argv: ({ token, leaseMs, fenceTtlMs, fenceLife }: AcquireArgs) => [
      token,
      String(leaseMs),
      fenceLife ?? String(fenceTtlMs),
    ],
    decode: decodeAcquire,
  },
  renew: {
    source: TEXTS.own + TEXTS['fence-life'] + TEXTS.renew,
    argv: ({ token, leaseMs, fenceLife }: RenewArgs) => [token, String(leaseMs), fenceLife ?? 'fixed'],
    decode: decodeRenew,
  },
  release: {
    source: releaseSource('true'),
    argv: ({ token }: LockArgs) => [token],
    decode: decodeRelease,
  },
  check: {
    source: TEXTS.own + TEXTS.check,
    argv: ({ token }: LockArgs) => [token],
    decode: decodeCheck,
  },
};

/**
 * Builds the source of the release script.
 * @param isAuto Lua expression that is true if the release should shorten the TTL of the fence key
 */
export function releaseSource(isAuto: string): string {
  return `${TEXTS.own}${TEXTS['fence-life']}local is_auto = ${isAuto}\n${TEXTS.release}`;
}

/** True if the fence key has a fixed TTL, which a release must not shorten. */
export function hasFixedFence({ fenceKey, fenceLife }: LockArgs): boolean {
  return fenceKey !== null && fenceLife === undefined;
}

/** KEYS of every script: lock [, fence]. */
export function keysOf({ key, fenceKey }: LockArgs): (string | Buffer)[] {
  return fenceKey === null ? [key] : [key, fenceKey];
}
