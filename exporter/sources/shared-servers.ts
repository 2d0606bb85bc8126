import { serverKey } from '../config/redis-url.js';
import type { Settings } from '../config/settings.js';
import { DutyBudget } from '../redis/duty-budget.js';

// One exporter can monitor several Redis databases, called stores. All stores share one limit on known lock keys.
// Stores on the same server also share the budgets of server time that sampling may use (`--sample-duty`).

/**
 * The kinds of sample, each with its own budget: the periodic SCAN, reads of the keys that clients hold, and reads of
 * keys whose leases are about to end.
 */
type SampleKind = 'sweep' | 'held' | 'lease_end';

/** One store's use of {@link SharedServers}. */
export interface ServerShare {
  /** Creates this store's budget of server time for one kind of sample. Call it once for each kind. */
  duty(kind: SampleKind): DutyBudget;
  /** Removes this store from the shared budgets. Safe to repeat. */
  leave(): void;
}

/** A limit that the stores divide among them. */
interface ProcessLimit {
  join(used: () => number, total: number): { limit(): number; leave(): void };
}

interface Member {
  readonly server: string;
  readonly duties: Map<string, DutyBudget>;
}

/** Limits that the samplers of all stores share. The process has one. */
export class SharedServers {
  /** The limit on known lock keys. */
  readonly keys: ProcessLimit;
  readonly #members = new Set<Member>();

  constructor(keys: ProcessLimit) {
    this.keys = keys;
  }

  join(settings: Settings): ServerShare {
    const member: Member = { server: serverKey(settings.redisUrl), duties: new Map() };
    this.#members.add(member);
    return {
      duty: (kind) => {
        const name = kind === 'sweep' ? `sweep of ${settings.sampleFrom}` : kind;
        const duty = new DutyBudget(settings.sampleDuty, () => this.#otherDuties(member, name));
        member.duties.set(name, duty);
        return duty;
      },
      leave: () => void this.#members.delete(member),
    };
  }

  #otherDuties(member: Member, name: string): readonly DutyBudget[] {
    return [...this.#members]
      .filter((other) => other !== member && other.server === member.server)
      .flatMap(({ duties }) => duties.get(name) ?? []);
  }
}
