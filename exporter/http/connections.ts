import type { Clock } from '../../contract/clock.js';
import { type Log, logThrottle } from '../model/log.js';
import type { ReadFile } from '../model/read-file.js';

export type ListenerName = 'metrics' | 'local';

/** File descriptors reserved for everything but HTTP connections: Redis connections, the log and the process itself. */
const OTHER_FILES = 100;
/**
 * The metrics listener's share of the file descriptors when they are scarce. Lock clients get the rest, because there
 * are only a few scrapers.
 */
const METRICS_SHARE = 0.1;

interface ConnectionsContext {
  readonly clock: Pick<Clock, 'monoMs'>;
  readonly log: Log;
  readonly readFile: ReadFile;
}

/**
 * Computes the connection limit of each listener, and logs when a listener is full. The limits leave some file
 * descriptors free, because the exporter could not even connect to Redis without them.
 */
export class Connections {
  readonly limits: Readonly<Record<ListenerName, number>>;
  readonly #context: ConnectionsContext;
  readonly #wanted: number;
  readonly #maxFiles: number;
  readonly #mayLog = logThrottle();
  #refused = 0;

  /** @param maxConnections the wanted limit of each listener; lowered if the limit of open files requires it */
  constructor(maxConnections: number, context: ConnectionsContext) {
    this.#context = context;
    this.#wanted = maxConnections;
    this.#maxFiles = readMaxFiles(context.readFile);
    const files = Math.max(10, this.#maxFiles - OTHER_FILES);
    const metrics = Math.min(
      maxConnections,
      Math.max(files - maxConnections, Math.ceil(files * METRICS_SHARE)),
    );
    this.limits = { metrics, local: Math.min(maxConnections, files - metrics) };
  }

  /** A listener closed a connection because it is full. Logged at most once a minute. */
  refused(listener: ListenerName): void {
    const { clock, log } = this.#context;
    this.#refused += 1;
    if (!this.#mayLog(clock.monoMs())) return;
    const limit = this.limits[listener];
    const isCut = limit < this.#wanted;
    log.warn('too many connections: further ones are closed at once, and their clients are not heard', {
      listener,
      limit,
      refused: this.#refused,
      maxFiles: isCut ? this.#maxFiles : undefined,
      raise: isCut ? 'the limit of open files (ulimit -n, LimitNOFILE)' : '--max-connections',
    });
    this.#refused = 0;
  }
}

/** Reads this process's limit of open files. Returns Infinity if the system does not report one. */
function readMaxFiles(readFile: ReadFile): number {
  try {
    const [, soft] = /^Max open files +(\d+)/m.exec(readFile('/proc/self/limits')) ?? [];
    return soft === undefined ? Number.POSITIVE_INFINITY : Number(soft);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
