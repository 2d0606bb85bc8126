import { EVENT_KINDS } from '../../contract/wire/event.js';
import type { TimelineEntry } from '../ledger/timeline/timeline-entry.js';

/** One entry of the answer of `/api/v1/timeline`; the exporter may be of another version. */
export interface ShownEntry extends Partial<Omit<TimelineEntry, 'kind' | 'atMs'>> {
  readonly kind: string;
  readonly atMs: number;
}

export const US_PER_MS = 1000;

/** Digits of an owner that distinguish the holds of one lock. */
const OWNER_DIGITS = 8;

/** The owner digest, shortened for display. */
export function shortOwner(owner = ''): string {
  return owner.slice(0, OWNER_DIGITS).padEnd(OWNER_DIGITS);
}

/** Whether somebody was granted the lock. */
export function isGrant({ kind, outcome }: ShownEntry): boolean {
  return kind === 'acquire' && outcome === 'acquired';
}

/** Whether the entry is a finding. A finding's wall time comes from the exporter, not from a client. */
export function isFinding({ kind }: ShownEntry): boolean {
  return !EVENT_KINDS.some((eventKind) => eventKind === kind);
}
