import { loadConfig } from '../../../../exporter/config/load.js';
import { policiesOf } from '../../../../exporter/config/settings.js';
import { type WholeFinding, wholeFinding } from '../../../../exporter/findings/list.js';
import { answersFrom } from '../../../../exporter/http/answers.js';
import { createInference } from '../../../../exporter/inference/plugin.js';
import { createLog } from '../../../../exporter/model/log.js';
import { Quota } from '../../../../exporter/model/quota.js';
import { connectSources } from '../../../../exporter/sources/redis-sources.js';
import { intervalSchedule } from '../../../../exporter/sources/schedule.js';
import { SharedServers } from '../../../../exporter/sources/shared-servers.js';
import { MemoryLimits } from '../../../../exporter/store/limits.js';
import { statusOfStores } from '../../../../exporter/store/queries/status.js';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import { Store } from '../../../../exporter/store/store.js';
import type { Stores } from '../../../../exporter/store/stores.js';
import { Watches } from '../../../../exporter/store/watch/watches.js';
import { connectorOf } from '../../../simulation/redis/connector.js';
import { FakeClock, seededRandom } from '../../../support/clocks.js';
import { ObservedEvents } from '../../../support/observed-events.js';
import { Story } from '../inference/discovery/story.js';
import { makeMetrics } from '../metrics/page-reader.js';
import { inferenceOf, START_MS } from './make-store.js';
import { StagedRedis } from './staged-redis.js';

const SWEEP_MS = 7000;

/** The state that an exporter leaves to the next, as in `--state-dir`. */
interface EarlierRun {
  readonly clock: FakeClock;
  readonly server: StagedRedis;
  readonly watch: string;
  readonly findings: readonly WholeFinding[];
}

function settingsOf(config: string) {
  const reading = loadConfig({ argv: ['--config', 'x.yml'], env: {}, readFile: () => config });
  if (!reading.ok) throw new Error(reading.problems.join('; '));
  return reading.config.settings;
}

/** A store with its real sweep and watch, on the model of Redis. Locks are named as `lock:stock:1`. */
export function simulatedStore(config = '{}', earlier?: EarlierRun) {
  const clock = earlier?.clock ?? new FakeClock(START_MS);
  const server = earlier?.server ?? new StagedRedis(clock);
  const settings = settingsOf(config);
  const metrics = makeMetrics({ clock, policies: policiesOf(settings) });
  const events = new ObservedEvents();
  const faults: unknown[] = [];
  const producers = new Map<string, number>();
  const servers = new SharedServers(new Quota());
  const context = {
    clock,
    random: seededRandom(1),
    log: createLog('error', () => {}, clock),
    readFile: () => '',
    connector: connectorOf(server.network),
    scheduleSweeps: () => intervalSchedule(SWEEP_MS, clock, () => 1),
    onInternalError: (fault: unknown) => void faults.push(fault),
  };
  const store = new Store(settings, {
    ...context,
    metrics,
    memory: new MemoryLimits(),
    attachWatch: (state, redisEvents) => new Watches(clock).attach(state, redisEvents),
    attachInference: (watch) => createInference(context, () => false).attach(watch, () => {}),
    connect: (current, ports) => {
      const emit: typeof ports.emit = (event) => {
        events.emit(event);
        ports.emit(event);
      };
      return connectSources(current, { ...context, ...ports, emit, servers });
    },
  });
  const stores = { byName: new Map([[settings.store, store]]), isAdded: () => false } as unknown as Stores;
  const statusOf = (chosen: readonly Store[]) => ({
    ...statusOfStores(chosen, producers),
    version: '1',
    uptimeS: 60,
  });
  let reloads = Promise.resolve();
  for (const finding of earlier?.findings ?? []) store.state.restoreFinding(finding);
  if (earlier) new SavedWatch(store.state).restore(JSON.parse(earlier.watch), { isStillWatched: false });
  store.start();
  return {
    clock,
    server,
    store,
    metrics,
    events,
    faults,
    producers,
    answers: () => answersFrom(stores, statusOf, clock)(),
    /** Ends this exporter. Pass the result to the next. */
    end: (): EarlierRun => {
      void store.close();
      const watch = JSON.stringify(new SavedWatch(store.state).save());
      return { clock, server, watch, findings: store.state.findings.list.all().map(wholeFinding) };
    },
    /** The search reports that it has seen these keys taken and released. */
    find: (...keys: string[]) => {
      const story = new Story();
      story.use(keys);
      inferenceOf(store).discovery.apply(
        { databases: [[0, story.seen.families()]], gaps: [], unread: [] },
        () => false,
      );
    },
    reload: (next: string) => {
      reloads = reloads.then(() => store.reconfigure(settingsOf(next)));
    },
    /** Three holds in time, which show that the resource is normally released. */
    healthy: async (resource = 'stock') => {
      for (const token of ['a', 'b', 'c'].map((letter) => letter.repeat(32))) {
        server.take(`lock:${resource}:0`, token, 5000);
        await clock.advance(700);
        server.release(`lock:${resource}:0`, token);
        await clock.advance(100);
      }
    },
  };
}
