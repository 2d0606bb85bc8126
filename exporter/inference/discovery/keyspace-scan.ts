import type { Clock } from '../../../contract/clock.js';
import type { Settings } from '../../config/settings.js';
import { sum, sumBy } from '../../model/basics.js';
import { sleep } from '../../model/sleep.js';
import { type ConnectionContext, connectRedis } from '../../redis/connect.js';
import { READY_MS } from '../../redis/connection.js';
import type { Deployment, NodeSet, SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { countKeys, type KeysRead } from '../../redis/scan.js';
import { msToMultiple, SLOW_TICK_MS } from '../../sources/schedule.js';
import { Novelty, type TraceKnowledge } from './novelty.js';
import { type KeyFamily, SeenKeys } from './seen-keys.js';
import { DatabaseReader, type ScanLimits, ServerWatch } from './server-watch.js';

/** A reason why locks may have been missed. */
export type Gap =
  | Exclude<ServerWatch['tracking'], 'on'>
  | 'cut'
  | 'failed'
  | 'unreadable'
  | 'too_many_shapes'
  | 'other_nodes'
  | 'no_info';

type OpenDatabase = (db: number) => Pick<Deployment, 'nodes' | 'close'>;

interface KeyspaceScanOptions {
  readonly nodes: NodeSet;
  /** Connects to another database of the same server. Undefined for a cluster. */
  readonly openDatabase: OpenDatabase | undefined;
  readonly clock: Clock;
  /** Limits on the load for each server. Undefined for the `discover` command, which scans faster. */
  readonly limitsOf?: (node: SampledNode) => ScanLimits;
  /**
   * Returns what MONITOR has shown about a database's keys, which lets the scan slow down when nothing is new.
   * Undefined for the `discover` command, which never slows down.
   */
  readonly traceOf?: (db: number) => TraceKnowledge | undefined;
}

/** Opens the other databases of the Redis in these settings. Undefined for a cluster, which has only one. */
export function databaseOpener(settings: Settings, context: ConnectionContext): OpenDatabase | undefined {
  const { redisUrl } = settings;
  if (redisUrl.address.kind === 'cluster') return undefined;
  return (db) => connectRedis({ ...settings, redisUrl: { ...redisUrl, db } }, context).deployment;
}

/** Collects evidence about the keys in all databases of a Redis. Writes nothing. */
export class KeyspaceScan {
  readonly #options: KeyspaceScanOptions;
  readonly #watches: readonly ServerWatch[];
  readonly #others: OtherDatabases | undefined;
  #homeKeys = 0;

  constructor(options: KeyspaceScanOptions) {
    const { nodes, clock, openDatabase, limitsOf, traceOf } = options;
    const readerOf = (node: SampledNode, keys = new SeenKeys()) =>
      new DatabaseReader(node, keys, traceOf && new Novelty(keys, () => traceOf(node.db)));
    const seen = new SeenKeys();
    this.#options = options;
    this.#watches = nodes.sweep.map((node) => new ServerWatch(readerOf(node, seen), clock, limitsOf?.(node)));
    const [first] = this.#watches;
    this.#others = openDatabase && first && new OtherDatabases(first.readers, openDatabase, readerOf);
  }

  get read(): KeysRead {
    return {
      keys: sumBy(this.#readers(), ({ keys }) => keys),
      total: this.#homeKeys + (this.#others?.keys ?? 0),
    };
  }

  /** Number of keys that are certainly locks. */
  get locks(): number {
    return sumBy([...this.#databases().values()], ({ locks }) => locks);
  }

  /** Databases that have keys, and could not be read. */
  get unread(): readonly number[] {
    return this.#others?.unread ?? [];
  }

  /** Groups of similarly named keys, by database. The database in the Redis URL comes first. */
  families(): readonly (readonly [db: number, families: readonly KeyFamily[]])[] {
    const all = [...this.#databases()].map(([db, seen]) => [db, seen.families()] as const);
    return [...all.slice(0, 1), ...all.slice(1).sort(([a], [b]) => a - b)];
  }

  /** See {@link SeenKeys.confirmReleases}. */
  confirmReleases(mayHaveEvicted: boolean): void {
    for (const seen of this.#databases().values()) seen.confirmReleases(mayHaveEvicted);
  }

  gaps(): Gap[] {
    const readers = this.#readers();
    const watches = this.#watches;
    const gaps = new Set<Gap>(watches.flatMap(({ tracking }) => (tracking === 'on' ? [] : [tracking])));
    if (readers.some(({ passes }) => passes === 0)) gaps.add('cut');
    if (watches.some(({ hasFailed }) => hasFailed)) gaps.add('failed');
    if (readers.some(({ seen }) => seen.hasUnreadable)) gaps.add('unreadable');
    if (readers.some(({ seen }) => seen.isFull)) gaps.add('too_many_shapes');
    if (this.#others?.isInfoRefused) gaps.add('no_info');
    return [...gaps];
  }

  /**
   * Subscribes to all key changes on every node, until {@link rest}.
   * @throws StepFailure when a node does not answer, or refuses
   */
  async track(): Promise<void> {
    this.#homeKeys = sum(await Promise.all(this.#options.nodes.sweep.map(countKeys)));
    for (const watch of this.#watches) await watch.track();
    await this.findDatabases();
  }

  rest(): void {
    for (const watch of this.#watches) watch.rest();
  }

  /**
   * Reads keys until `isOver` returns true. Calls `onTick` often, so that it can look for further databases: INFO lists
   * one only while it has keys, and one with only short locks is mostly empty.
   */
  async run(isOver: () => boolean, onTick: () => void | Promise<void>): Promise<void> {
    const { clock } = this.#options;
    const supervise = async () => {
      while (!isOver()) {
        await onTick();
        await sleep(clock, msToMultiple(clock.monoMs(), SLOW_TICK_MS));
      }
    };
    await Promise.all([supervise(), ...this.#watches.map((watch) => watch.run(isOver))]);
  }

  /**
   * Looks for further databases that have keys.
   * @param maxAgeMs maximum age of a cached INFO reply that may be used
   */
  async findDatabases(maxAgeMs = 0): Promise<void> {
    await this.#others?.update(maxAgeMs).catch(ignoreFailure);
  }

  /** Unsubscribes from key changes, and closes the connections to other databases. */
  close(): void {
    this.rest();
    this.#others?.close();
  }

  #readers(): readonly DatabaseReader[] {
    return this.#watches.flatMap((watch) => watch.readers);
  }

  #databases(): ReadonlyMap<number, SeenKeys> {
    return new Map(this.#readers().map(({ node, seen }) => [node.db, seen]));
  }
}

/** Number of databases that Redis has by default. */
const USUAL_DATABASES = 16;
/** Limit of scanned databases, because each needs a connection and its own sample of keys. */
const MAX_DATABASES = 32;

/** Finds the databases of a server that have keys, and adds a reader for each. */
class OtherDatabases {
  /** Total keys in the added databases, counted when each was found. */
  keys = 0;
  /** Databases with keys that cannot be read. */
  readonly unread: number[] = [];
  /** Redis refuses INFO, so databases 0 to 15 are tried instead. */
  isInfoRefused = false;
  readonly #readers: DatabaseReader[];
  readonly #open: OpenDatabase;
  readonly #readerOf: (node: SampledNode) => DatabaseReader;
  readonly #tried: Set<number>;
  readonly #opened: Pick<Deployment, 'close'>[] = [];

  /** @param readers at first only the reader of the database in the Redis URL; this class appends the others */
  constructor(
    readers: DatabaseReader[],
    open: OpenDatabase,
    readerOf: (node: SampledNode) => DatabaseReader,
  ) {
    this.#readerOf = readerOf;
    this.#readers = readers;
    this.#open = open;
    this.#tried = new Set(readers.map(({ node }) => node.db));
  }

  /**
   * Adds a reader for each database that has keys and was not tried yet.
   * @throws StepFailure
   */
  async update(maxAgeMs: number): Promise<void> {
    for (const [db, keys] of await this.#list(maxAgeMs)) {
      if (this.#tried.has(db)) continue;
      this.#tried.add(db);
      if (this.#readers.length < MAX_DATABASES && (await this.#add(db))) this.keys += keys;
      else if (!this.isInfoRefused) this.unread.push(db);
    }
  }

  close(): void {
    for (const deployment of this.#opened) deployment.close();
  }

  /** Lists the databases as pairs of database number and key count. */
  async #list(maxAgeMs: number): Promise<readonly (readonly [number, number])[]> {
    if (this.isInfoRefused) return [];
    const { info, error } = (await this.#readers[0]?.node.info.read(maxAgeMs)) ?? {};
    if (info) return [...info.keysByDatabase()];
    this.isInfoRefused = error instanceof Error && /^(?:NOPERM|ERR)/.test(error.message);
    return this.isInfoRefused ? Array.from({ length: USUAL_DATABASES }, (_, db) => [db, 0]) : [];
  }

  async #add(db: number): Promise<boolean> {
    const deployment = this.#open(db);
    this.#opened.push(deployment);
    const [node] = (await deployment.nodes()).sweep;
    await node?.redis.untilReady(READY_MS);
    // Skip a database that Redis refuses, because its connection would keep reconnecting.
    const answer = await node?.ask([['SELECT', db]]).catch(ignoreFailure);
    const isSelected = node !== undefined && answer !== undefined && !(answer.replies[0] instanceof Error);
    if (isSelected) this.#readers.push(this.#readerOf(node));
    else deployment.close();
    return isSelected;
  }
}
