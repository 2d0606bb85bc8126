import type { Clock, Timer } from '../../../contract/clock.js';
import { NOTES_KEY } from '../../../contract/loss-notes.js';
import type { Log } from '../../model/log.js';
import { READY_MS } from '../../redis/connection.js';
import type { Deployment, SampledNode } from '../../redis/deployment.js';
import { ignoreFailure, isDatabaseRefused, isLastingRefusal } from '../../redis/errors.js';
import { COMMANDS } from '../../redis/rights.js';
import { msToMultiple } from '../schedule.js';

const EVERY_MS = 5000;
/** Pause after Redis has refused the search. It is long, because each refused command adds to ACL LOG. */
const REFUSED_MS = 900_000;
/** Bounds the commands of one search on a server with very many databases. The others come in later searches. */
const MAX_AT_ONCE = 32;

const UNREAD = 'loss notes in other databases are not read';
const LIST_THEM =
  'give the exporter’s user alldbs instead of db=, and reload the exporter; or list the allowed databases under stores';

export interface NoteSearchOptions {
  /** The exporter's own database. */
  readonly home: Pick<Deployment, 'knownNodes'>;
  /** Opens the search's own connection, because it switches databases. */
  readonly connect: () => Deployment;
  /** Whether the notes of the exporter's own database can be read. If not, neither can the others. */
  readonly isReady: () => boolean;
  readonly databases: NotedDatabases;
  readonly clock: Clock;
  readonly log: Log;
  readonly onInternalError: (error: unknown) => void;
}

export interface NotedDatabases {
  isRead(db: number): boolean;
  onFound(db: number): void;
}

/** Looks for the stream of loss notes in the other databases of a server. Only a database with keys costs commands. */
export class NoteSearch {
  /** Whether the last search worked, so that a note in another database would be found. */
  isWorking = false;
  readonly #options: NoteSearchOptions;
  #own: Deployment | undefined;
  #timer: Timer | undefined;
  /** The databases that the present round has not checked yet. */
  #waiting: number[] = [];
  #refusedMs: number | undefined;
  /** The missing ACL rule that the log named last. */
  #loggedNeed: string | undefined;
  #isStopped = false;

  constructor(options: NoteSearchOptions) {
    this.#options = options;
  }

  start(): void {
    const { clock, onInternalError } = this.#options;
    if (this.#isStopped) return;
    const run = async (): Promise<void> => {
      this.isWorking = (await this.#search().catch(ignoreFailure).catch(onInternalError)) === true;
      this.start();
    };
    this.#timer = clock.setTimer(() => void run(), msToMultiple(clock.monoMs(), EVERY_MS));
  }

  /** Ends the pause after a refusal. */
  retry(): void {
    this.#refusedMs &&= Number.NEGATIVE_INFINITY;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#own?.close();
  }

  async #search(): Promise<boolean> {
    const { home, isReady, databases, clock } = this.#options;
    if (!isReady() || clock.monoMs() - (this.#refusedMs ?? -Infinity) < REFUSED_MS) return false;
    const node = (await home.knownNodes()).masterOf(NOTES_KEY);
    const { info } = (await node?.info.read(EVERY_MS)) ?? {};
    if (!node || !info?.hasSection('keyspace') || info.isCluster) return false;
    // Selecting the present database switches nothing, and shows whether the search would work while all others are empty.
    if (!this.isWorking && !this.#accepts(await node.redis.batch([['SELECT', node.db]]))) return false;
    if (this.#waiting.length === 0)
      this.#waiting = [...info.keysByDatabase().keys()].filter((db) => !databases.isRead(db));
    const some = this.#waiting.splice(0, MAX_AT_ONCE);
    return some.length === 0 || this.#check(some);
  }

  async #check(some: readonly number[]): Promise<boolean> {
    const replies = await (await this.#connection())?.batch(
      some.flatMap((db) => [
        ['SELECT', db],
        ['TYPE', NOTES_KEY],
      ]),
    );
    if (!replies || !this.#accepts(replies) || this.#isStopped) return false;
    for (const [at, db] of some.entries())
      if (String(replies[2 * at + 1]) === 'stream') this.#options.databases.onFound(db);
    return true;
  }

  async #connection(): Promise<SampledNode['redis'] | undefined> {
    if (this.#isStopped) return undefined;
    this.#own ??= this.#options.connect();
    const redis = (await this.#own.nodes()).masterOf(NOTES_KEY)?.redis;
    await redis?.untilReady(READY_MS);
    return redis;
  }

  #accepts(replies: readonly unknown[]): boolean {
    const { log, clock } = this.#options;
    if (!replies.some(isLastingRefusal)) return !replies.some((reply) => reply instanceof Error);
    const isLimited = replies.some((reply) => reply instanceof Error && isDatabaseRefused(reply.message));
    const needs = isLimited ? 'alldbs' : COMMANDS.database;
    if (needs !== this.#loggedNeed) {
      if (isLimited)
        log.warn(`${UNREAD}, because the user may not use all of them`, { needs, hint: LIST_THEM });
      else log.info(`${UNREAD}, because Redis refuses that`, { needs });
    }
    this.#loggedNeed = needs;
    this.#refusedMs = clock.monoMs();
    return false;
  }
}
