import type { DataSet } from '../../redis/data-set.js';

const MAX_MASTERS = 1000;

/**
 * Remembers the replication ids of the masters whose change notifications have ended, for one monitored database. A
 * promoted replica reports its old master's id, so a failover is recognised whatever address the new master has.
 */
export class FormerMasters {
  readonly #replicationIds = new Set<string>();

  get hasAny(): boolean {
    return this.#replicationIds.size > 0;
  }

  /** Remembers a master, unless it has no replica that could be promoted in its place. */
  add({ replication, isReplica }: DataSet): void {
    if (replication?.offset === undefined || isReplica) return;
    if (this.#replicationIds.size >= MAX_MASTERS) this.#replicationIds.clear();
    this.#replicationIds.add(replication.id);
  }

  /**
   * Whether this server was promoted in place of a remembered master. False if the server is itself remembered, because
   * that failover was noticed before.
   */
  wereSucceededBy({ replication, isReplica }: DataSet): boolean {
    if (replication?.parent === undefined || isReplica) return false;
    return this.#replicationIds.has(replication.parent.id) && !this.#replicationIds.has(replication.id);
  }
}
