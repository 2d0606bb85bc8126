import type { Lease, LockEvent } from 'redis-lock-exporter-client';

export const work = (lease: Lease): number | null => lease.fence;

export function peakUse(event: LockEvent): number {
  // @ts-expect-error Would compile if the events had lost their types.
  event.nothing;
  return event.kind === 'release' ? event.peakUse : 0;
}
