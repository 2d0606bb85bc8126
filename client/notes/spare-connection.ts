import type { Cluster, Redis } from 'ioredis';
import { NOTES_KEY } from '../../contract/loss-notes.js';
import { keySlot } from '../../lua/key-slot.js';
import { DatabaseCheck, isReady, selectedDatabaseOf } from '../redis/database-check.js';
import { ignoreErrorsAfterDisconnect } from '../redis/late-socket-errors.js';
import type { LockConnection } from '../redis/lock-connection.js';
import { clearTimeout, REAL_CLOCK, setTimeout } from '../scheduling/real-time.js';

const NOTES_SLOT = keySlot(Buffer.from(NOTES_KEY));
/** Time between two checks whether the connection must be opened again, or the stream has moved to another master. */
const CHECK_MS = 10_000;
/** A connection that closes sooner than this counts as refused, and is not reopened before the next check. */
const SHORTEST_LIFE_MS = 1000;

/**
 * Options in which the spare connection differs from the application's. Automatic reconnects are off, because their
 * timers would keep the process alive.
 */
const OWN_OPTIONS = {
  lazyConnect: false,
  retryStrategy: null,
  sentinelRetryStrategy: () => null,
  failoverDetector: false,
  // Without TCP keep-alive, a load balancer may drop the idle connection unnoticed.
  keepAlive: 30_000,
} as const;

/** The spare of each application connection. All lock clients on a connection share one spare. */
const BY_CONNECTION = new WeakMap<object, SpareConnection>();

/**
 * A second connection to the server with the stream in which lost locks are recorded. It lets a process record a loss
 * even if it exits right afterwards. Two cases need it:
 *
 * - With TLS, Node.js sends only the first write of an event-loop turn at once, and the others are lost at exit. The
 *   spare connection stays unused until the exit, so that its write is always the first.
 * - In a Cluster, ioredis connects to a node only at its first command, which is too late. Opening the Cluster's own
 *   connection early would not work, because ioredis refuses the commands for a node that is connecting.
 *
 * It closes with the application's connection or the last lock client, ignores its errors, and does not keep the
 * process alive.
 */
export class SpareConnection {
  readonly #first: Redis | Cluster;
  #spare: { readonly original: Redis; readonly redis: Redis } | undefined;
  #nextCheck: NodeJS.Timeout | undefined;
  #clients = 0;

  /** Returns the shared spare of a connection, or undefined if it needs none. Call `leave` once when done with it. */
  static share(connection: LockConnection): SpareConnection | undefined {
    const hasTls = 'tls' in connection.options && Boolean(connection.options.tls);
    if (!('duplicate' in connection) || !(hasTls || 'slots' in connection)) return undefined;
    const spare = BY_CONNECTION.get(connection) ?? new SpareConnection(connection as Redis | Cluster);
    BY_CONNECTION.set(connection, spare);
    spare.#clients += 1;
    return spare;
  }

  private constructor(first: Redis | Cluster) {
    this.#first = first;
    first.on('ready', this.#check).on('close', this.#close).on('end', this.#close);
    this.#check();
  }

  leave(): void {
    this.#clients -= 1;
    if (this.#clients > 0) return;
    BY_CONNECTION.delete(this.#first);
    this.#first.off('ready', this.#check).off('close', this.#close).off('end', this.#close);
    this.#close();
  }

  /** The connection on which to resend at exit: the spare, if it is open and uses TLS. */
  get atExit(): Redis | undefined {
    return this.#ready?.options.tls ? this.#ready : undefined;
  }

  /**
   * The connection to use while the Cluster is not connected to the stream's node: the spare, if it is open and has no
   * TLS.
   */
  get inPlaceOfCluster(): Redis | undefined {
    return this.atExit || this.#spare?.original.status === 'ready' ? undefined : this.#ready;
  }

  get #ready(): Redis | undefined {
    const { original, redis } = this.#spare ?? {};
    return redis && isReady(redis) && original === this.#findOriginal() ? redis : undefined;
  }

  /** Opens, replaces or closes the spare connection as needed. */
  readonly #check = (): void => {
    if (!['connecting', 'connect', 'ready'].includes(this.#first.status)) return;
    const original = this.#findOriginal();
    const wanted = original?.options.tls || original?.status === 'wait' ? original : undefined;
    if (wanted !== this.#spare?.original) {
      this.#close();
      if (wanted) this.#open(wanted);
    }
    clearTimeout(this.#nextCheck);
    this.#nextCheck = setTimeout(this.#check, CHECK_MS).unref();
  };

  #open(original: Redis): void {
    const openedMs = REAL_CLOCK.monoMs();
    const redis = original.duplicate({ ...OWN_OPTIONS, db: selectedDatabaseOf(original) });
    // The check needs no stop, because its timer ends with the socket.
    DatabaseCheck.watch(redis);
    ignoreErrorsAfterDisconnect(redis);
    this.#spare = { original, redis };
    redis.on('error', () => {}).on('connect', () => redis.stream.unref());
    redis.on('end', () => {
      if (this.#spare?.redis !== redis) return;
      this.#spare = undefined;
      // Reopen at once, because Redis closes idle connections after its `timeout` setting.
      if (REAL_CLOCK.monoMs() - openedMs >= SHORTEST_LIFE_MS) this.#check();
    });
  }

  readonly #close = (): void => {
    clearTimeout(this.#nextCheck);
    this.#spare?.redis.disconnect();
    // Destroy the socket too, because it would keep the process alive until the server has closed its side.
    this.#spare?.redis.stream?.destroy();
    this.#spare = undefined;
  };

  /** The application's own connection to the server with the stream. */
  #findOriginal(): Redis | undefined {
    if (!('slots' in this.#first)) return this.#first;
    const address = this.#first.slots[NOTES_SLOT]?.[0];
    return this.#first.nodes('master').find(({ options }) => `${options.host}:${options.port}` === address);
  }
}
