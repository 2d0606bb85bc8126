import { DEFAULT_STORE } from '../../contract/wire/constants.js';
import { serverKey } from '../config/redis-url.js';
import {
  needsInference,
  needsWatch,
  policiesOf,
  type Settings,
  sampledBy,
  storeOfDatabase,
} from '../config/settings.js';
import type { Metrics } from '../metrics/metrics.js';
import { asPart, type OnInternalError } from '../model/internal-errors.js';
import { MESSAGES, withFields } from '../model/log.js';
import type { RefusedBatch } from '../model/missing-events.js';
import { Quota } from '../model/quota.js';
import type { ReportPort, StorePort } from '../sources/client/ingest.js';
import { WaitingPort } from '../sources/client/waiting-port.js';
import type { NotedDatabases } from '../sources/notes/note-search.js';
import { connectNotes } from '../sources/notes/notes-only.js';
import { connectSources, type Surroundings } from '../sources/redis-sources.js';
import { SharedServers } from '../sources/shared-servers.js';
import { ClientReports } from './events/client-reports.js';
import type { Inference } from './inference-port.js';
import { MemoryLimits } from './limits.js';
import { freedByPerson } from './losses/freed-by-person.js';
import { ServerIncidents } from './losses/incidents.js';
import type { Server } from './state.js';
import { Store } from './store.js';
import type { StoreWatch } from './watch/store-watch.js';
import type { Watches } from './watch/watches.js';

/**
 * Number of databases of a Redis with default settings. A lock client's report can add a store only for a database
 * number below this.
 */
const DATABASES = 16;

const NOTES_ONLY = { isNotesOnly: true, sampleMode: 'off', trace: 'off' } as const;
const FOUND_NOTES = 'another database has loss notes, which are read from now on';

/** Entry point of the inference. One instance serves all stores. */
export interface InferencePlugin {
  /**
   * Creates the inference of one store.
   * @param onDiscoveryReport called after each search for locks, which may have found another database
   */
  attach(watch: StoreWatch, onDiscoveryReport: () => void): Inference;
  /** Searches for locks on the servers of these stores, and on no others. Never rejects. */
  setStores(all: readonly Store[], added: readonly Store[]): Promise<void>;
}

interface StoresContext extends Surroundings {
  /** Loads the code of the inference. Called at most once, when the settings first need it. */
  readonly loadInference: (isSearchPaused: () => boolean) => Promise<InferencePlugin>;
  readonly metrics: Metrics;
  readonly onInternalError: OnInternalError;
}

/** The stores of the process, one for each monitored Redis database. They open and close as the settings change. */
export class Stores {
  readonly #context: StoresContext;
  readonly #startedMs: number;
  readonly #memory = new MemoryLimits();
  readonly #reports = new ClientReports();
  readonly #servers = new SharedServers(new Quota());
  readonly #byName = new Map<string, Store>();
  /** By `serverKey`. An entry lasts as long as any store has that server, whatever the store's name. */
  readonly #incidents = new Map<string, ServerIncidents>();
  #watches: Watches | undefined;
  #inference: InferencePlugin | undefined;
  /** Settings of the stores that the user configured. */
  #given: readonly Settings[] = [];
  /** Databases that lock clients have named, each with the batches that came before its store was open. */
  readonly #ofClients = new Map<number, WaitingPort>();
  /** Databases in which loss notes were found. */
  readonly #withNotes = new Set<number>();
  #applied: Promise<void> = Promise.resolve();
  #isDiscovering = true;

  constructor(context: StoresContext) {
    this.#context = context;
    this.#startedMs = context.clock.monoMs();
  }

  /** The running stores, as a live map. */
  get byName(): ReadonlyMap<string, Store> {
    return this.#byName;
  }

  /** Where the batches of lock clients go, by the name of their store. */
  readonly clientPorts = {
    get: (name: string): ReportPort | undefined => this.#byName.get(name)?.clientEvents,
    keys: () => this.#byName.keys(),
  };

  all(): Store[] {
    return [...this.#byName.values()];
  }

  /** Whether `--discover`, a lock client or a loss note has added this store, for locks in another database. */
  isAdded({ settings }: Store): boolean {
    return !this.#given.some(({ store }) => store === settings.store);
  }

  /** Loads the code that these stores need, and starts nothing. */
  async load(list: readonly Settings[]): Promise<void> {
    if (!list.some(needsWatch)) return;
    const { clock } = asPart('watch', { ...this.#context, onInternalError: this.onSharedSourceError });
    this.#watches ??= new (await import('./watch/watches.js')).Watches(clock, this.#context.busyMs);
    const { overload } = this.#watches;
    if (list.some(needsInference))
      this.#inference ??= await this.#context.loadInference(() => overload.givesUp('search'));
  }

  /**
   * Starts, reconfigures and closes stores until there is one for each entry of `list`, and one for each further
   * database in which `--discover` found locks.
   */
  apply(list: readonly Settings[]): Promise<void> {
    return this.#enqueue(async () => {
      await this.load(list);
      this.#given = list;
      // If only one store is configured, reconfigure it first, because its settings decide which discovered databases
      // need a store. If it is new, it knows those databases only after reading its state file, so `#addFoundStores`
      // checks again at the end.
      const [home] = list.length === 1 ? list : [];
      const before = home && this.#byName.get(home.store);
      if (before) await before.reconfigure(home);
      await this.#match([...list, ...this.#foundStores()]);
      await this.#addFoundStores();
    });
  }

  /**
   * Finds the store for a lock client that names no store, by the number of the client's database. A missing store is
   * added if the exporter's Redis address names no database. Returns undefined for the default store's own database, if
   * no store exists or can be added, or if several servers are configured and none has the default store.
   */
  portOfDatabase(db: number): StorePort | undefined {
    const home = this.#given.find(({ store }) => store === DEFAULT_STORE);
    const [server, ...others] = new Set(
      (home ? [home] : this.#given).map(({ redisUrl }) => serverKey(redisUrl)),
    );
    if (others.length > 0 || home?.redisUrl.db === db) return undefined;
    const open = this.all().find(
      ({ settings: { redisUrl } }) => redisUrl.db === db && serverKey(redisUrl) === server,
    );
    if (open?.settings.isNotesOnly && !this.#ofClients.has(db)) {
      this.#ofClients.set(db, new WaitingPort());
      this.#addFoundStoresSoon();
    }
    if (open) return { store: open.settings.store, port: open.clientEvents };
    const [first] = this.#given;
    const mayAdd =
      first?.isDatabaseNamed === false &&
      first.sampleMode !== 'off' &&
      first.redisUrl.address.kind !== 'cluster';
    if (!mayAdd || db >= DATABASES || !this.#isDiscovering || this.#byName.has(storeOfDatabase(db)))
      return undefined;
    const port = this.#ofClients.get(db) ?? new WaitingPort();
    if (port.isFull) return undefined;
    this.#ofClients.set(db, port);
    this.#addFoundStoresSoon();
    return { store: storeOfDatabase(db), port };
  }

  /** Records a refused batch in the store that it names. Any store may be meant if the name is unknown. */
  batchRefused(batch: RefusedBatch): void {
    const named = this.#byName.get(batch.store ?? '');
    for (const { state } of named ? [named] : this.all())
      if (!state.settings.isNotesOnly) state.refusedBatches.add(batch, state.clock.monoMs());
  }

  readonly #noted: NotedDatabases = {
    isRead: (db) => this.all().some(({ settings }) => settings.redisUrl.db === db),
    onFound: (db) => {
      this.#withNotes.add(db);
      this.#addFoundStoresSoon();
    },
  };

  #serverOf({ redisUrl }: Settings): Server {
    const server = serverKey(redisUrl);
    const incidents = this.#incidents.get(server) ?? new ServerIncidents();
    this.#incidents.set(server, incidents);
    const states = this.all().map(({ state }) => state);
    return { incidents, stores: states.filter(({ settings }) => serverKey(settings.redisUrl) === server) };
  }

  #enqueue(step: () => Promise<void>): Promise<void> {
    const done = this.#applied.then(step);
    this.#applied = done.catch(() => {});
    return done;
  }

  /**
   * Settings for the additional databases that `--discover`, lock clients or loss notes have revealed. They are copied from the
   * first configured store, so the user's rules and policies apply there too. A note alone starts no scan or watch.
   */
  #foundStores(): Settings[] {
    const home = this.#byName.get(this.#given[0]?.store ?? '');
    if (home === undefined || this.#given[0]?.isDatabaseNamed) return [];
    const { settings, inference } = home.state;
    const withLocks = new Set([...(inference?.discovery.databases ?? []), ...this.#ofClients.keys()]);
    return [...new Set([...withLocks, ...(sampledBy(settings) === 'sweep' ? this.#withNotes : [])])]
      .map((db) => ({
        ...settings,
        ...(!withLocks.has(db) && NOTES_ONLY),
        store: storeOfDatabase(db),
        redisUrl: { ...settings.redisUrl, db },
        isDatabaseNamed: true,
      }))
      .filter(({ store }) => store !== settings.store);
  }

  #addFoundStoresSoon(): void {
    void this.#enqueue(() => this.#addFoundStores()).catch(this.#context.onInternalError);
  }

  async #addFoundStores(): Promise<void> {
    const found = this.#foundStores();
    const added = found.filter(
      ({ store, sampleMode }) => this.#byName.get(store)?.settings.sampleMode !== sampleMode,
    );
    if (added.length === 0 || !this.#isDiscovering) return;
    for (const settings of added) {
      const { store, redisUrl, isNotesOnly } = settings;
      this.#context.log.info(isNotesOnly ? FOUND_NOTES : MESSAGES.foundDatabase, {
        store,
        database: redisUrl.db,
      });
      await this.#byName.get(store)?.reconfigure(settings);
    }
    await this.#match([...this.#given, ...found], { keepsSettings: true });
  }

  async #match(list: readonly Settings[], { keepsSettings = false } = {}): Promise<void> {
    const { metrics } = this.#context;
    const names = new Set(list.map(({ store }) => store));
    const kept = (keepsSettings ? [] : list).flatMap(
      (settings) => this.#byName.get(settings.store)?.reconfigure(settings) ?? [],
    );
    const added = list.filter(({ store }) => !this.#byName.has(store)).map((one) => this.#open(one));
    for (const store of await Promise.all(added)) {
      this.#byName.set(store.settings.store, store);
      store.start();
      this.#ofClients.get(store.settings.redisUrl.db)?.passTo(store.clientEvents);
    }
    const removed = [...this.#byName].filter(([name]) => !names.has(name));
    for (const [name] of removed) {
      this.#byName.delete(name);
      metrics.removeStore(name);
    }
    await Promise.all([...kept, ...removed.map(([, store]) => store.close())]);
    const servers = new Set(list.map(({ redisUrl }) => serverKey(redisUrl)));
    for (const server of this.#incidents.keys()) if (!servers.has(server)) this.#incidents.delete(server);
    const sampled = this.all().filter(({ settings }) => !settings.isNotesOnly);
    await this.#setRunning(sampled);
    if (!keepsSettings) metrics.settingsApplied(list.map(sampledBy));
  }

  async #setRunning(stores: readonly Store[]): Promise<void> {
    const added = stores.filter((store) => this.isAdded(store));
    this.#watches?.setRunning(stores.flatMap(({ watch }) => watch ?? []));
    await this.#inference?.setStores(stores, added);
  }

  /**
   * Handles an internal error in an event source that all stores share. Each store records the time of the error,
   * because it may have missed a loss and must not be shown as safe for that period.
   */
  readonly onSharedSourceError: OnInternalError = (error, part) => {
    for (const { state } of this.all()) state.internalErrorMs = state.clock.monoMs();
    this.#context.onInternalError(error, part);
  };

  /** Stops all discovery loops. Never rejects. */
  async stopDiscovery(): Promise<void> {
    this.#isDiscovering = false;
    await this.#enqueue(() => this.#setRunning([]));
  }

  /**
   * Records that an operator freed this owner's lock with the `release` command. Returns whether the owner's lock
   * client reports to this exporter.
   */
  freedByPerson(owner: string, stores: readonly Store[]): boolean {
    const [freed] = stores.flatMap((store) => freedByPerson(store.state, owner) ?? []);
    this.#context.log.info('a person freed a lock', { lock: freed?.lock, resource: freed?.resource, owner });
    return freed !== undefined;
  }

  async #open(settings: Settings): Promise<Store> {
    const onInternalError: OnInternalError = (error, part) => {
      const state = this.#byName.get(settings.store)?.state;
      if (state) state.internalErrorMs = state.clock.monoMs();
      this.#context.onInternalError(error, part);
    };
    const context = {
      ...this.#context,
      onInternalError,
      log: withFields(this.#context.log, { store: settings.store }),
    };
    const store = new Store(settings, {
      ...context,
      memory: this.#memory,
      startedMs: this.#startedMs,
      reports: this.#reports,
      serverOf: (current) => this.#serverOf(current),
      attachWatch: (state, events) => this.#watches?.attach(state, events),
      attachInference: (watch) => this.#inference?.attach(watch, () => this.#addFoundStoresSoon()),
      metrics: context.metrics.addStore(settings.store, policiesOf(settings)),
      connect: (current, ports) =>
        connectSources(current, { ...context, ...ports, servers: this.#servers, databases: this.#noted }),
      connectNotes: (current) => connectNotes(current, context),
    });
    await store.stateFile?.restore();
    return store;
  }
}
