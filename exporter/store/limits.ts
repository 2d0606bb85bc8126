import { DEFAULT_FINDING_LIMITS, type FindingList } from '../findings/list.js';
import { DEFAULT_TIMELINE_LIMITS, type Timelines } from '../findings/timeline.js';
import { Quota } from '../model/quota.js';
import { DEFAULT_LEDGER_LIMITS, type Ledger } from '../sources/client/ledger.js';

interface StoreTables {
  readonly ledger: Ledger;
  readonly timelines: Timelines;
  readonly findings: FindingList;
}

export interface MemoryShare {
  /** Applies the store's current limits to its tables, which may evict entries. */
  apply(): void;
  leave(): void;
}

/** Divides the size limits of the large in-memory tables among all stores (monitored databases) of the process. */
export class MemoryLimits {
  readonly #holds = new Quota();
  readonly #ended = new Quota();
  readonly #entries = new Quota();
  readonly #grave = new Quota();
  readonly #expiries = new Quota();
  readonly #evidence = new Quota();

  join({ ledger, timelines, findings }: StoreTables): MemoryShare {
    const holds = this.#holds.join(() => ledger.size().holds, DEFAULT_LEDGER_LIMITS.maxHolds);
    const ended = this.#ended.join(() => ledger.size().ended, DEFAULT_LEDGER_LIMITS.maxEnded);
    const entries = this.#entries.join(() => timelines.size, DEFAULT_TIMELINE_LIMITS.total);
    const grave = this.#grave.join(() => findings.sizeOf('grave'), DEFAULT_FINDING_LIMITS.grave);
    const expiries = this.#expiries.join(() => findings.sizeOf('expiries'), DEFAULT_FINDING_LIMITS.expiries);
    const evidence = this.#evidence.join(() => findings.sizeOf('entries'), DEFAULT_FINDING_LIMITS.entries);
    return {
      apply: () => {
        ledger.limitTo({ maxHolds: holds.limit(), maxEnded: ended.limit() });
        timelines.limitTo(entries.limit());
        findings.limitTo({ grave: grave.limit(), expiries: expiries.limit(), entries: evidence.limit() });
      },
      leave: () => {
        for (const share of [holds, ended, entries, grave, expiries, evidence]) share.leave();
      },
    };
  }
}
