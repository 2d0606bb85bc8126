import { policiesOf, type Settings, sampledBy } from '../config/settings.js';
import { Searches } from '../discovery/searches.js';
import type { Metrics } from '../metrics/metrics.js';
import { withFields } from '../model/log.js';
import type { ConnectionContext } from '../redis/connect.js';
import { connectSources } from '../sources/redis-sources.js';
import { SharedServers } from '../sources/shared-servers.js';
import { MemoryLimits, Quota } from './limits.js';
import { Store } from './store.js';

interface StoresContext extends ConnectionContext {
  readonly metrics: Metrics;
  readonly onInternalError: (error: unknown) => void;
}

/** The stores of a process, which come and go with its settings. */
export class Stores {
  readonly #context: StoresContext;
  readonly #memory = new MemoryLimits();
  readonly #servers = new SharedServers({ keys: new Quota(), unread: new Quota() });
  readonly #byName = new Map<string, Store>();
  readonly #searches: Searches;

  constructor(context: StoresContext) {
    this.#context = context;
    this.#searches = new Searches(context);
  }

  /** The stores that run. The map changes with them. */
  get byName(): ReadonlyMap<string, Store> {
    return this.#byName;
  }

  all(): Store[] {
    return [...this.#byName.values()];
  }

  /** Starts, reconfigures and closes stores until they match the list. Wait for one call before the next. */
  async apply(list: readonly Settings[]): Promise<void> {
    const { metrics } = this.#context;
    const names = new Set(list.map(({ store }) => store));
    const kept = list.flatMap((settings) => this.#byName.get(settings.store)?.reconfigure(settings) ?? []);
    const added = list.filter(({ store }) => !this.#byName.has(store)).map((one) => this.#open(one));
    for (const store of await Promise.all(added)) {
      this.#byName.set(store.settings.store, store);
      store.start();
    }
    const removed = [...this.#byName].filter(([name]) => !names.has(name));
    for (const [name] of removed) {
      this.#byName.delete(name);
      metrics.removeStore(name);
    }
    await Promise.all([...kept, ...removed.map(([, store]) => store.close())]);
    await this.#searches.apply(this.all());
    metrics.settingsApplied(list.map(sampledBy));
  }

  /** Ends the search for further locks. Never rejects. */
  async stopSearching(): Promise<void> {
    await this.#searches.apply([]);
  }

  /** A person freed the lock of this owner. Returns whether its client reports here. */
  freedByPerson(owner: string, stores: readonly Store[]): boolean {
    const [freed] = stores.flatMap((store) => store.freedByPerson(owner) ?? []);
    this.#context.log.info('a person freed a lock', { lock: freed?.lock, resource: freed?.resource, owner });
    return freed !== undefined;
  }

  async #open(settings: Settings): Promise<Store> {
    const context = { ...this.#context, log: withFields(this.#context.log, { store: settings.store }) };
    const store = new Store(settings, {
      ...context,
      memory: this.#memory,
      metrics: context.metrics.addStore(settings.store, policiesOf(settings)),
      connect: (current, ports) => connectSources(current, { ...context, ...ports, servers: this.#servers }),
    });
    await store.stateFile?.restore();
    return store;
  }
}
