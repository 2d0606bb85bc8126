import { serverKey } from '../../config/redis-url.js';
import { discovers, type Settings } from '../../config/settings.js';
import { groupBy } from '../../model/basics.js';
import { createLog } from '../../model/log.js';
import { accessKey } from '../../sources/watch/shared-streams.js';
import type { StoreInference } from '../store-inference.js';
import { DiscoveryLoop, type DiscoveryLoopContext, type ScanReport } from './discovery-loop.js';

interface Member {
  readonly state: { readonly settings: Settings };
  readonly inference: StoreInference | undefined;
}

/**
 * Runs one {@link DiscoveryLoop} for each Redis server with `--discover`. The stores (monitored databases) on one
 * server share the loop, because it scans all databases.
 */
export class DiscoveryManager {
  readonly #context: DiscoveryLoopContext;
  readonly #running = new Map<string, DiscoveryLoop>();
  #members: readonly Member[] = [];

  constructor(context: DiscoveryLoopContext) {
    // Discard the discovery loops' log lines, because the regular connection to the same Redis logs the same problems.
    this.#context = { ...context, log: createLog('error', () => {}, context.clock) };
  }

  /**
   * Starts a discovery loop for each Redis server of `members` with `--discover`, and stops the rest. Never rejects.
   */
  async apply(members: readonly Member[]): Promise<void> {
    this.#members = members;
    const wanted = this.#discoveringStores();
    const ended = [...this.#running].filter(([key]) => !wanted.has(key));
    for (const [key] of ended) this.#running.delete(key);
    for (const [
      key,
      [
        {
          state: { settings },
        },
      ],
    ] of wanted)
      if (!this.#running.has(key)) this.#running.set(key, this.#start(key, settings));
    await Promise.all(ended.map(([, loop]) => loop.stop()));
  }

  #discoveringStores() {
    const discoveringStores = this.#members.filter(({ state: { settings } }) => discovers(settings));
    return groupBy(
      discoveringStores,
      ({ state: { settings } }) => `${serverKey(settings.redisUrl)} ${accessKey(settings)}`,
    );
  }

  /**
   * Starts the discovery loop of one server. Locks in a database that the exporter does not monitor are reported
   * through the first store (monitored database) of that server.
   */
  #start(key: string, settings: Settings): DiscoveryLoop {
    const server = serverKey(settings.redisUrl);
    const onReport = (report: ScanReport) => {
      const urls = this.#members.map((member) => member.state.settings.redisUrl);
      const hasStore = (db: number) => urls.some((url) => url.db === db && serverKey(url) === server);
      for (const [at, { inference }] of (this.#discoveringStores().get(key) ?? []).entries())
        inference?.discovery.apply(report, (db) => at === 0 && !hasStore(db));
    };
    const traced = () =>
      this.#members.filter(
        (one) =>
          one.inference?.tracing?.state().mode === 'always' &&
          serverKey(one.state.settings.redisUrl) === server,
      );
    const traceOf = (db: number) =>
      traced().find((one) => one.state.settings.redisUrl.db === db && discovers(one.state.settings))
        ?.inference?.discovery.traced;
    const traceBudget = () => {
      const budgets = traced().map((one) => one.state.settings.traceBudgetBytesPerS);
      return budgets.length > 0 ? Math.min(...budgets) : undefined;
    };
    return new DiscoveryLoop(settings, this.#context, { onReport, traceBudget, traceOf });
  }
}
