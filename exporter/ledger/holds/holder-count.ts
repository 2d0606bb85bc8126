import type { HoldTable } from './hold-table.js';

/** Holders of one resource. */
export interface HolderCount {
  readonly resource: string;
  /** Holds that a client believes in, the unsure ones included. */
  holders: number;
  /** Holds of clients whose full set is not known, after a restart of the exporter or a gap. */
  unsure: number;
}

/** Counts the holds that clients believe in, by resource. */
export function countHolders(table: HoldTable): readonly HolderCount[] {
  const counts = new Map<string, HolderCount>();
  for (const { liveHolds, hasFullSet } of table.producers()) {
    for (const [resource, holders] of liveHolds) {
      if (holders === 0) {
        liveHolds.delete(resource);
        continue;
      }
      const count = counts.get(resource) ?? { resource, holders: 0, unsure: 0 };
      counts.set(resource, count);
      count.holders += holders;
      if (!hasFullSet) count.unsure += holders;
    }
  }
  return [...counts.values()];
}
