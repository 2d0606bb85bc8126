import { MS_PER_SECOND } from '../../model/basics.js';
import type { TimeSpan } from '../../model/events.js';
import type { ListedClient } from '../../redis/client-list.js';

/** Connection counters from INFO. The time span runs from sending the command to receiving its reply. */
export interface ClientCounts extends TimeSpan {
  readonly connected: number;
  /** `total_connections_received`: connections accepted since the server started. */
  readonly received: number;
}

/** An open connection. Times are monotonic. */
export interface Connection {
  readonly host: string;
  role: ListedClient['role'];
  /** Earliest time at which the connection can have been opened. */
  readonly notBeforeMs: number;
  /** Lower bound of the time at which the client last sent something. */
  activeMs: number;
  /** Latest time at which the client can have taken a lock on this connection. */
  silentMs: number;
  isListener: boolean;
  canProveLiveness: boolean;
}

/**
 * A time span in which some connection was open that has since closed, or in which connections were not tracked. The
 * holder of a lock taken or renewed in this span may have exited.
 */
export interface ConnectionGap extends TimeSpan {
  /** `closed`: a connection that was open in this span has closed. `unseen`: connections were not tracked. */
  readonly why: 'closed' | 'unseen';
  /** Earliest time at which a connection that was open in this span can have closed. */
  readonly goneMs: number;
}

/**
 * Maximum number of stored {@link ConnectionGap}s; beyond it the two oldest are merged. A health check that connects
 * every second takes over an hour to reach it.
 */
const MAX_GAPS = 5000;

/**
 * Tracks the connections of one server: the open ones, and the time spans of those that have closed. CLIENT LIST
 * shows each connection. Frequent INFO counts reveal short-lived connections that opened and closed between two
 * lists.
 */
export class ConnectionLog {
  #open = new Map<number, Connection>();
  /**
   * Connection counters from INFO: those read with the last CLIENT LIST, then all later ones. Empty until a CLIENT LIST
   * succeeds, and after {@link interrupt}.
   */
  #counts: ClientCounts[] = [];
  /** Sorted by `untilMs`. */
  readonly #gaps: ConnectionGap[] = [];
  #unseenSinceMs = Number.NEGATIVE_INFINITY;

  /** Time of the last CLIENT LIST; undefined while the connections are unknown. */
  get listedMs(): number | undefined {
    return this.#counts[0]?.fromMs;
  }

  /** Whether INFO shows that connections have opened or closed since the last CLIENT LIST. */
  get hasChanged(): boolean {
    const [listed] = this.#counts;
    return this.#counts.some(
      (one) => one.connected !== listed?.connected || one.received !== listed.received,
    );
  }

  /**
   * Length of the current period in which connections have kept closing, as of the last CLIENT LIST; 0 if they are
   * stable.
   */
  get churnMs(): number {
    const last = this.#gaps.at(-1);
    return last?.why === 'closed' && last.untilMs >= (this.listedMs ?? Infinity)
      ? last.untilMs - last.goneMs
      : 0;
  }

  get open(): Iterable<Connection> {
    return this.#open.values();
  }

  get gaps(): readonly ConnectionGap[] {
    return this.listedMs === undefined ? [...this.#gaps, this.#unseenUntil(Infinity)] : this.#gaps;
  }

  counted(counts: ClientCounts): void {
    const last = this.#counts.at(-1);
    if (last === undefined) return;
    // A counter that fell means CONFIG RESETSTAT, which may have hidden connections.
    if (counts.received < last.received) this.interrupt();
    else if (isSame(last, counts) && isSame(this.#counts.at(-2), last)) this.#counts.splice(-1, 1, counts);
    else this.#counts.push(counts);
  }

  /** Applies a CLIENT LIST. Returns whether any connection both opened and closed since the previous one. */
  listed(clients: readonly ListedClient[], counts: ClientCounts): boolean {
    this.counted(counts);
    const [before, previous] = [this.#open, this.#counts[0]];
    this.#open = new Map(clients.map((one) => [one.id, update(before.get(one.id), one, counts, previous)]));
    const kept = clients.filter(({ id }) => before.has(id));
    const hadShortLived =
      previous !== undefined && counts.received - previous.received > clients.length - kept.length;
    if (previous === undefined) this.#add(this.#unseenUntil(counts.untilMs));
    if (hadShortLived) this.#addShortLivedGaps(kept.filter(({ role }) => role !== 'replica').length);
    const closed = [...before].filter(([id, { role }]) => role === 'application' && !this.#open.has(id));
    if (previous !== undefined && closed.length > 0) {
      const stable = this.#counts.findLast((one) => isSame(one, previous)) ?? previous;
      const fromMs = Math.min(...closed.map(([, { notBeforeMs }]) => notBeforeMs));
      this.#add({ why: 'closed', fromMs, goneMs: stable.fromMs, untilMs: counts.untilMs });
    }
    this.#counts = [counts];
    return hadShortLived;
  }

  /** Marks the connections as unknown until the next CLIENT LIST. */
  interrupt(): void {
    this.#unseenSinceMs = this.#counts.at(-1)?.fromMs ?? this.#unseenSinceMs;
    this.#counts = [];
    this.#open = new Map();
  }

  #unseenUntil(untilMs: number): ConnectionGap {
    return { why: 'unseen', fromMs: Number.NEGATIVE_INFINITY, goneMs: this.#unseenSinceMs, untilMs };
  }

  /**
   * Records as a gap each interval between two INFO polls in which a connection may have been open that no CLIENT LIST
   * showed.
   * @param kept number of connections that are in both the previous and the current CLIENT LIST
   */
  #addShortLivedGaps(kept: number): void {
    for (const [at, next] of this.#counts.entries()) {
      const last = this.#counts[at - 1];
      if (last && (next.received > last.received || last.connected > kept))
        this.#add({ why: 'closed', fromMs: last.fromMs, goneMs: last.fromMs, untilMs: next.untilMs });
    }
  }

  #add(gap: ConnectionGap): void {
    const last = this.#gaps.at(-1);
    if (last?.why === gap.why && gap.goneMs <= last.untilMs) this.#gaps.splice(-1, 1, join(last, gap));
    else this.#gaps.push(gap);
    const [first, second] = this.#gaps;
    if (first && second && this.#gaps.length > MAX_GAPS) this.#gaps.splice(0, 2, join(first, second));
  }
}

function isSame(one: ClientCounts | undefined, other: ClientCounts): boolean {
  return one?.connected === other.connected && one.received === other.received;
}

function join(first: ConnectionGap, second: ConnectionGap): ConnectionGap {
  return {
    why: first.why,
    fromMs: Math.min(first.fromMs, second.fromMs),
    goneMs: Math.min(first.goneMs, second.goneMs),
    untilMs: second.untilMs,
  };
}

/**
 * Creates or updates a connection from its line in CLIENT LIST.
 * @param previous time of the previous list; a new connection was opened after it
 */
function update(
  known: Connection | undefined,
  client: ListedClient,
  now: TimeSpan,
  previous?: TimeSpan,
): Connection {
  const { host, role, ageMs, idleMs, isIdleReliable, isListener, canProveLiveness } = client;
  const notBeforeMs = Math.max(previous?.fromMs ?? -Infinity, now.fromMs - ageMs - MS_PER_SECOND);
  const connection = known ?? {
    host,
    role,
    notBeforeMs,
    activeMs: -Infinity,
    silentMs: Infinity,
    isListener: false,
    canProveLiveness,
  };
  connection.role = role;
  connection.canProveLiveness = canProveLiveness;
  if (!isListener || !connection.isListener) connection.silentMs = now.untilMs - idleMs + MS_PER_SECOND;
  connection.isListener = isListener;
  if (isIdleReliable)
    connection.activeMs = Math.max(connection.activeMs, now.fromMs - idleMs - MS_PER_SECOND);
  return connection;
}
