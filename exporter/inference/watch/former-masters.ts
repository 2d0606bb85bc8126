import type { DataSet } from '../../redis/data-set.js';

const MAX_MASTERS = 1000;

/** The masters of one store whose streams have ended, by which their successors are recognised under any address. */
export class FormerMasters {
  readonly #replicationIds = new Set<string>();

  get hasAny(): boolean {
    return this.#replicationIds.size > 0;
  }

  /** A master without replicas is left out, because it can have no successor. */
  add({ replication, isReplica }: DataSet): void {
    if (replication?.offset === undefined || isReplica) return;
    if (this.#replicationIds.size >= MAX_MASTERS) this.#replicationIds.clear();
    this.#replicationIds.add(replication.id);
  }

  /** Whether this server was promoted in place of one of them, and has not been followed since. */
  wereSucceededBy({ replication, isReplica }: DataSet): boolean {
    if (replication?.parent === undefined || isReplica) return false;
    return this.#replicationIds.has(replication.parent.id) && !this.#replicationIds.has(replication.id);
  }
}
