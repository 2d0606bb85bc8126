// Assembles the scripts of the plain lock, and explains how they set the TTL of the fence key (fence-life.lua).
//
// The fence key stores the fencing token and the time of a lock's latest grant. A holder whose lease has expired may
// still be working, and its late release reads this key to find out whether somebody else got the lock meanwhile. So
// the key stays for an hour (LONG_MS) after a lease expires, even if later holders release normally. If every holder
// has released, it stays for only 20 s (SHORT_MS), to save memory. A client that sets `fenceTtlMs` uses none of this.
//
// The scripts must therefore remember how much of that hour was left at the grant: the inherited time. It cannot go
// into the key's value, whose format clients of all versions parse. It is encoded in the difference of two TTLs, which
// stays constant while both run down:
//
//   acquire:  inherited = fence TTL before the grant, at most 1 h, and 0 if it is 20 s or less
//             fence TTL = lease + 1 h + inherited
//   renew:    inherited = fence TTL - 1 h - lock TTL
//             fence TTL = new lease + 1 h + inherited
//   release:  inherited = fence TTL - 1 h - lock TTL
//             fence TTL = inherited - time since the grant, at least 20 s
//
// Example with a lease of 5 s. All numbers are seconds, and the TTLs are those after the step:
//
//   time  step               lock TTL  fence TTL
//      0  A acquires                5       3605  5 + 3600 + 0
//      1  A releases                -         20  nothing was inherited
//      2  B acquires                5       3605  the 19 that were left count as 0
//      5  B renews                  5       3605
//     10  B's lease expires         -       3600  no script runs; the key must stay until time 3610
//     14  C acquires                5       7201  5 + 3600 + 3596 inherited
//     16  C is still working        3       7199  7199 - 3600 - 3 gives the 3596 back
//     16  C releases                -       3594  3596 - 2 held, so the key still expires at time 3610
//
// A script that changes the lock's TTL must read both TTLs first and then set both, or the inherited time is wrong.
//
// Fencing tokens are Redis's clock in µs, or the previous token + 1 if that is higher. If a token is ahead of the
// clock, the key also stays until the clock has caught up, because without the key the next token would be lower.
//
// Times and fencing tokens are strings of 16 digits with leading zeros, so the scripts can compare them as strings. For
// speed, acquire.lua defines no functions, parses the stored token only if it needs it, and avoids string.format, which
// costs as much as a Redis call. It writes the fence key before the lock: if the second write fails, one token is
// skipped and nobody holds the lock.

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
