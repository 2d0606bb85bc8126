import type { Note } from '../../../contract/wire/note.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { BatchFacts } from '../client/read-batch.js';

const MAX_CLIENTS = 10_000;
/** A client that uses locks sends a batch at least this often, unless it holds only long leases. */
const QUIET_MS = 2000;
/** A batch that was built this soon after a grant may have been full of earlier events. */
const BACKLOG_MS = 500;

type LastBatch = Pick<BatchFacts, 'app' | 'instance' | 'startedAtMs' | 'sentAtMs' | 'receivedMonoMs'>;

/**
 * The lock clients that report to a sidecar or shard. They decide when it reads the loss notes, and which are its own.
 * A client stays until it closes, because an idle one sends nothing, and a nightly job is idle for a day.
 */
export class OwnClients {
  readonly #byProducer = new BoundedMap<string, LastBatch>(MAX_CLIENTS);

  heard({ producer, closing, app, instance, startedAtMs, sentAtMs, receivedMonoMs }: BatchFacts): void {
    if (closing) this.#byProducer.delete(producer);
    else this.#byProducer.setNewest(producer, { app, instance, startedAtMs, sentAtMs, receivedMonoMs });
  }

  /** Whether a client may be blocked or dead. A client that keeps sending reports its losses itself. */
  isAnyQuiet(nowMs: number): boolean {
    const [longestQuiet] = this.#byProducer.values();
    return longestQuiet !== undefined && nowMs - longestQuiet.receivedMonoMs >= QUIET_MS;
  }

  /**
   * Whether this note is from one of these clients, which has sent nothing since it got the lock. A client that has sent
   * more has reported the hold, perhaps to another shard. All times are by the client's own clock.
   */
  couldNotReport({ app, instance, event }: Note): boolean {
    const last = [...this.#byProducer.values()].findLast(
      (one) => one.app === app && one.instance === instance && one.startedAtMs <= event.atMs,
    );
    return last !== undefined && last.sentAtMs <= event.atMs - event.sinceGrantMs + BACKLOG_MS;
  }
}
