import { shortTime } from '../text/plain-text.js';
import { shortOwner } from './shown-entry.js';

/** A lock of the present sample. An older exporter leaves out library and age. */
export interface HeldNow {
  readonly lock: string;
  readonly owner: string | null;
  readonly leftMs: number | null;
  readonly library?: string | null;
  readonly heldMs?: number;
}

/** Replaces the timeline of a lock that is held but has no recorded changes. */
export function heldText({ lock, owner, library, heldMs, leftMs }: HeldNow): string {
  const holder = `${owner === null ? 'somebody' : shortOwner(owner)}${library ? ` (${library})` : ''}`;
  const age = heldMs === undefined ? '' : `, for at least ${shortTime(heldMs)}`;
  const end = leftMs === null ? 'It has no expiry' : `It ends in ${shortTime(leftMs)} unless it is renewed`;
  return `Lock ${lock} is held by ${holder}${age}.\n${end}. No grant or renewal of it is remembered.\n`;
}
