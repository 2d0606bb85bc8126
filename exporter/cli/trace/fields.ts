import { isUtf8 } from 'node:buffer';
import { NO_CLIENT, type TracedHold, type TracedKey } from '../../inference/trace/events.js';
import { holderText, showHolder } from '../locks/rows.js';

/** A key as `--json` prints it. */
export function keyOf({ key, resource, db }: TracedKey) {
  const bytes = Buffer.from(key, 'latin1');
  const name = isUtf8(bytes) ? { key: bytes.toString() } : { keyBase64: bytes.toString('base64') };
  return { ...name, resource, database: db };
}

/**
 * A lock's holder as `--json` prints it. Only its short name is shown, because all its details together could reveal
 * the lock's token.
 */
export function holderOf({ owner, ownerInfo, client, grantedUs }: TracedHold) {
  const holder = holderText({ holder: showHolder(ownerInfo, undefined), owner, holders: 1 });
  return {
    holder,
    owner,
    client: client === NO_CLIENT ? null : (client ?? null),
    grantedAt: knownTime(grantedUs),
  };
}

export function timeOf(us: number): string {
  return new Date(Math.floor(us / 1000)).toJSON() ?? '';
}

export function knownTime(us: number | undefined): string | null {
  return us === undefined ? null : timeOf(us);
}
