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

/** The text of the release. @param isAuto Lua expression that says whether it shortens the life of the fence key */
export function releaseSource(isAuto: string): string {
  return `${TEXTS.own}${TEXTS['fence-life']}local is_auto = ${isAuto}\n${TEXTS.release}`;
}

/** True if a release must leave the fence key alone. */
export function hasFixedFence({ fenceKey, fenceLife }: LockArgs): boolean {
  return fenceKey !== null && fenceLife === undefined;
}

/** KEYS of every script: lock [, fence]. */
export function keysOf({ key, fenceKey }: LockArgs): (string | Buffer)[] {
  return fenceKey === null ? [key] : [key, fenceKey];
}
