import type { Clock } from '../../../contract/clock.js';
import type { Settings } from '../../config/settings.js';
import type { Log } from '../../model/log.js';
import type { BatchFacts } from '../../sources/client/read-batch.js';

/** An idle client sends nothing, so its database is remembered for longer than the pause of a nightly job. */
const REMEMBERED_MS = 25 * 3_600_000;
const MAX_DATABASES = 16;

interface DatabaseState {
  readonly settings: Settings;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Notices lock clients that report to a store although they lock in another database. Their loss notes go to that other
 * database, so reading the store's notes does not find them. The reports keep the store's name, because routes and
 * silences use it.
 */
export class ClientDatabases {
  readonly #state: DatabaseState;
  /** Monotonic time of the last batch from each other database. */
  readonly #reportedMs = new Map<number, number>();

  constructor(state: DatabaseState) {
    this.#state = state;
  }

  /** The other databases that clients have reported recently. */
  get others(): number[] {
    const sinceMs = this.#state.clock.monoMs() - REMEMBERED_MS;
    return [...this.#reportedMs].filter(([, atMs]) => atMs > sinceMs).map(([db]) => db);
  }

  /** Records the database of a batch, and logs each other database once. The field is optional in a batch. */
  reported({ db, app }: Pick<BatchFacts, 'db' | 'app'>): void {
    const { settings, clock, log } = this.#state;
    if (db === undefined || db === settings.redisUrl.db) return;
    if (!this.#reportedMs.has(db)) {
      if (this.#reportedMs.size >= MAX_DATABASES) return;
      const { statement, advice } = this.#notice(db);
      log.warn(statement, { app, hint: advice });
    }
    this.#reportedMs.set(db, clock.monoMs());
  }

  /** Forgets the databases at a reload. A client that still differs is noticed again at its next batch. */
  forget(): void {
    this.#reportedMs.clear();
  }

  warnings(): { readonly statement: string; readonly advice: string }[] {
    return this.others.map((db) => this.#notice(db));
  }

  #notice(db: number) {
    const { redisUrl } = this.#state.settings;
    const change =
      redisUrl.address.kind === 'cluster'
        ? 'The exporter reads only database 0 of a Cluster, so keep the locks there.'
        : `If all clients of this store use database ${db}, end its Redis address with /${db} in every exporter. Otherwise give each database its own store; see docs/deploy.md#databases`;
    return {
      statement: `a lock client uses database ${db}, but this store is database ${redisUrl.db}`,
      advice: `A loss may not page if its pod dies, or may page twice. ${change}`,
    };
  }
}
