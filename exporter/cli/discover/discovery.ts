import type { Clock } from '../../../contract/clock.js';
import { sum } from '../../model/basics.js';
import { READY_MS } from '../../redis/connection.js';
import type { Deployment } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import { countKeys } from '../../redis/scan.js';
import { type KeysRead, sleep } from '../locks/read-all-keys.js';
import { type Plan, planSettings } from './plan.js';
import { SeenKeys } from './seen-keys.js';
import { DatabaseReader, ServerWatch } from './server-watch.js';

export interface Progress extends KeysRead {
  /** Number of keys that are certainly locks. */
  readonly locks: number;
  /** Share of the time that has passed, from 0 to 1. */
  readonly share: number;
}

/** A reason why locks may have been missed. */
export type Gap =
  | Exclude<ServerWatch['tracking'], 'on'>
  | 'cut'
  | 'failed'
  | 'unreadable'
  | 'too_many_shapes'
  | 'other_nodes'
  | 'no_info';

/** Result of a search for locks. */
export interface Discovery extends KeysRead {
  /** The database of the URL comes first. */
  readonly databases: readonly { readonly db: number; readonly plan: Plan }[];
  /** Databases that have keys, and could not be read. */
  readonly unread: readonly number[];
  readonly gaps: readonly Gap[];
  readonly tookMs: number;
  /** The `maxmemory-policy` of a server that may evict locks. */
  readonly evictionPolicy?: string | undefined;
}

interface DiscoveryOptions {
  readonly deployment: Pick<Deployment, 'nodes'>;
  /** Connects to another database of the same server. Undefined for a cluster. The caller closes the connections. */
  readonly openDatabase: ((db: number) => Pick<Deployment, 'nodes' | 'close'>) | undefined;
  readonly clock: Clock;
  readonly deadlineMs: number;
  readonly onProgress: (progress: Progress) => void;
}

/** A database that has only short locks is empty most of the time, so the server is asked often. */
const TICK_MS = 100;

/**
 * Watches all keys of Redis until the time is up, and chooses settings for the locks among them. Writes nothing.
 * @throws StepFailure when a server does not answer at the start, or refuses
 */
export async function discoverLocks(options: DiscoveryOptions): Promise<Discovery> {
  const { clock, deadlineMs, onProgress, openDatabase } = options;
  const nodes = await options.deployment.nodes();
  const seen = new SeenKeys();
  const watches = nodes.sweep.map((node) => new ServerWatch(new DatabaseReader(node, seen), clock));
  const readers = () => watches.flatMap((watch) => watch.readers);
  const others = openDatabase && watches[0] && new OtherDatabases(watches[0].readers, openDatabase);
  try {
    const homeTotal = sum(await Promise.all(nodes.sweep.map(countKeys)));
    for (const watch of watches) await watch.start();
    await others?.update().catch(ignoreFailure);
    const startMs = clock.monoMs();
    const tookMs = () => clock.monoMs() - startMs;
    const isOver = () => tookMs() >= deadlineMs;
    const read = () => ({
      keys: sum(readers().map(({ keys }) => keys)),
      total: homeTotal + (others?.keys ?? 0),
    });
    const supervise = async () => {
      while (!isOver()) {
        const locks = sum([...new Set(readers().map((reader) => reader.seen))].map((keys) => keys.locks));
        onProgress({ ...read(), locks, share: tookMs() / deadlineMs });
        await others?.update().catch(ignoreFailure);
        await sleep(clock, TICK_MS);
      }
    };
    await Promise.all([supervise(), ...watches.map((watch) => watch.run(isOver))]);
    const gaps = gapsOf(watches);
    if (await nodes.missing()) gaps.push('other_nodes');
    if (others?.isBlind) gaps.push('no_info');
    const data = await Promise.all(nodes.sweep.map((node) => node.readDataSet().catch(ignoreFailure)));
    const evictionPolicy = data.find((one) => one?.evictionPolicy)?.evictionPolicy;
    return {
      ...read(),
      tookMs: tookMs(),
      gaps,
      evictionPolicy,
      unread: others?.unread ?? [],
      databases: plansOf(readers()),
    };
  } finally {
    for (const watch of watches) watch.close();
  }
}

function plansOf(readers: readonly DatabaseReader[]): Discovery['databases'] {
  const byDatabase = new Map(readers.map(({ node, seen }) => [node.db, seen]));
  const plans = [...byDatabase].map(([db, seen]) => ({ db, plan: planSettings(seen.families()) }));
  return [...plans.slice(0, 1), ...plans.slice(1).sort((a, b) => a.db - b.db)];
}

function gapsOf(watches: readonly ServerWatch[]): Gap[] {
  const readers = watches.flatMap((watch) => watch.readers);
  const gaps = new Set<Gap>(watches.flatMap(({ tracking }) => (tracking === 'on' ? [] : [tracking])));
  if (readers.some(({ passes }) => passes === 0)) gaps.add('cut');
  if (watches.some(({ hasFailed }) => hasFailed)) gaps.add('failed');
  if (readers.some(({ seen }) => seen.hasUnreadable)) gaps.add('unreadable');
  if (readers.some(({ seen }) => seen.isFull)) gaps.add('too_many_shapes');
  return [...gaps];
}

/** Number of databases that Redis has by default. */
const USUAL_DATABASES = 16;
/** Each takes a connection and a sample of keys. */
const MAX_DATABASES = 32;

type OpenDatabase = (db: number) => Pick<Deployment, 'nodes' | 'close'>;

/** Finds the databases of a server that have keys, and adds a reader for each. */
class OtherDatabases {
  /** Keys in the added databases, when they were found. */
  keys = 0;
  /** Databases with keys that cannot be read. */
  readonly unread: number[] = [];
  /** INFO is refused, so the usual databases were tried. */
  isBlind = false;
  readonly #readers: DatabaseReader[];
  readonly #open: OpenDatabase;
  readonly #tried: Set<number>;

  /** @param readers has the reader of the URL's database, and receives the others */
  constructor(readers: DatabaseReader[], open: OpenDatabase) {
    this.#readers = readers;
    this.#open = open;
    this.#tried = new Set(readers.map(({ node }) => node.db));
  }

  /** @throws StepFailure */
  async update(): Promise<void> {
    for (const [db, keys] of await this.#list()) {
      if (this.#tried.has(db)) continue;
      this.#tried.add(db);
      if (this.#readers.length < MAX_DATABASES && (await this.#add(db))) this.keys += keys;
      else if (!this.isBlind) this.unread.push(db);
    }
  }

  /** Numbers of databases, each with its number of keys. */
  async #list(): Promise<readonly (readonly [number, number])[]> {
    if (this.isBlind) return [];
    const [reply] = (await this.#readers[0]?.node.ask([['INFO', 'keyspace']]))?.replies ?? [];
    const info = Info.of(reply);
    if (info) return [...info.keysByDatabase()];
    this.isBlind = reply instanceof Error && /^(?:NOPERM|ERR)/.test(reply.message);
    return this.isBlind ? Array.from({ length: USUAL_DATABASES }, (_, db) => [db, 0]) : [];
  }

  async #add(db: number): Promise<boolean> {
    const deployment = this.#open(db);
    const [node] = (await deployment.nodes()).sweep;
    await node?.redis.untilReady(READY_MS);
    // After a refused SELECT the connection stays on database 0.
    const answer = await node?.ask([['SELECT', db]]).catch(ignoreFailure);
    const isSelected = node !== undefined && answer !== undefined && !(answer.replies[0] instanceof Error);
    if (isSelected) this.#readers.push(new DatabaseReader(node, new SeenKeys()));
    else deployment.close();
    return isSelected;
  }
}
