import { systemClock } from '../../../../../contract/clock.js';
import { LockReader } from '../../../../../exporter/libraries/lock-reader.js';
import { lockKeys } from '../../../../../exporter/libraries/patterns.js';
import { LockRecognizer } from '../../../../../exporter/libraries/recognizer.js';
import {
  createLockClassifier,
  type SelectionSettings,
  selectedPatterns,
} from '../../../../../exporter/libraries/selection.js';
import { ChangeListener } from '../../../../../exporter/redis/change-listener.js';
import { SampleRedis } from '../../../../../exporter/redis/connection.js';
import type { ConnectionSettings } from '../../../../../exporter/redis/connection-options.js';
import {
  type ConnectedNode,
  createNode,
  type Deployment,
  type NodeOptions,
  singleServer,
} from '../../../../../exporter/redis/deployment.js';
import { DutyBudget } from '../../../../../exporter/redis/duty-budget.js';
import { serverInfoReader } from '../../../../../exporter/redis/info.js';
import { createScriptQueries } from '../../../../../exporter/redis/queries.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import type { HeldSamplePort } from '../../../../../exporter/sources/held/held-sampler.js';
import { HeldSource } from '../../../../../exporter/sources/held/held-source.js';
import { watchHeldKeys } from '../../../../../exporter/sources/held/held-watches.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import type { RepeatedSample, Schedule } from '../../../../../exporter/sources/schedule.js';
import { KeyspaceSource } from '../../../../../exporter/sources/sweep/keyspace-source.js';
import { Sampler, type SamplerOptions } from '../../../../../exporter/sources/sweep/sampler.js';
import type { SweepLimits } from '../../../../../exporter/sources/sweep/sweep.js';
import { loadSamplingScripts } from '../../../../../lua/exporter/sampling-scripts.js';
import { RecordedSamples } from './recorded-samples.js';

/** A sampler on real connections, ticked by the test. */
export interface TestSampler {
  sampler: Sampler;
  /** Samples of held keys between the sweeps, ticked by the test. */
  watch: RepeatedSample;
  ledger: Ledger;
  records: RecordedSamples;
  /** Faults of the program. */
  faults: unknown[];
  /** Lock keys by name, as the sampler sees them now. */
  keys(): string[];
  stop(): Promise<void>;
}

export interface TestSamplerOptions extends Pick<NodeOptions, 'onRefused' | 'onFallback'> {
  keyPrefixes?: readonly string[];
  selection?: Partial<SelectionSettings>;
  connection?: Partial<ConnectionSettings>;
  sampler?: Partial<SamplerOptions>;
  limits?: Partial<SweepLimits>;
  dutyShare?: number;
  mode?: 'sweep' | 'held';
  by?: 'script' | 'commands' | 'fallback';
}

/** A schedule that never ticks by itself. */
const byHand = (): Schedule => ({ msToNext: () => 1000, stop() {} });
const LIMITS: SweepLimits = { deadlineMs: 10_000, maxKeys: 250_000 };

/** Connects to the server on the port. */
export function connectNode(port: number, options: TestSamplerOptions = {}, name = 'only'): ConnectedNode {
  const clock = systemClock();
  const settings: ConnectionSettings = {
    address: { kind: 'tcp', host: '127.0.0.1', port },
    db: 0,
    user: undefined,
    readPassword: () => undefined,
    readTls: () => undefined,
    commandTimeoutMs: 1000,
    clock,
    random: () => 0.5,
    ...options.connection,
  };
  const redis = new SampleRedis(settings);
  const scripts = loadSamplingScripts();
  const { by = 'script' } = options;
  const db = options.connection?.db ?? 0;
  const node = createNode(name, redis, scripts, clock, {
    db,
    commands: by === 'commands' ? 'plain' : 'auto',
    onRefused: options.onRefused ?? (() => {}),
    onFallback: options.onFallback ?? (() => {}),
    listen: (handlers) => new ChangeListener(settings, handlers),
  });
  if (by !== 'script') return node;
  return { ...node, ...createScriptQueries(redis, scripts, clock, serverInfoReader(redis)) };
}

/** Makes a sampler for the server on the port; `start()` it, or only `tick()`. */
export function makeSampler(port: number, options: TestSamplerOptions = {}): TestSampler {
  return sampleDeployment(singleServer(connectNode(port, options)), options);
}

/** Makes a sampler for a deployment, which is closed with it. */
export function sampleDeployment(deployment: Deployment, options: TestSamplerOptions = {}): TestSampler {
  const { keyPrefixes = ['lock:'], dutyShare = 1, mode = 'sweep' } = options;
  const clock = systemClock();
  const records = new RecordedSamples();
  const faults: unknown[] = [];
  const onInternalError = (error: unknown) => faults.push(error);
  const ledger = new Ledger({}, 'test');
  const { heldKeys } = ledger;
  const selection: SelectionSettings = {
    keyPrefixes,
    keyPatterns: [],
    locksOf: [],
    resourceRules: [],
    resources: [],
    ...options.selection,
  };
  const classify = createLockClassifier(selection);
  const recognizer = new LockRecognizer(selection.locksOf);
  const classifyKey = (key: Buffer) => heldKeys.resourceOf(key) ?? classify(key);
  const view = new KeyspaceView(classifyKey, records.events.emit, new LockReader(recognizer));
  const port: HeldSamplePort = {
    heldKeysRead: (readings) => {
      heldKeys.keysRead(readings);
      records.heldKeysRead(readings);
    },
    heldSampleEnded: () => records.heldSampleEnded(),
  };
  const shared = { store: 'test', deployment, view, heldKeys, duty: new DutyBudget(dutyShare), clock, port };
  const limits = { ...LIMITS, ...options.limits };
  const selected = lockKeys(selectedPatterns(selection));
  const source =
    mode === 'held' ? new HeldSource(shared) : new KeyspaceSource({ ...shared, lockKeys: selected, limits });
  const sampler = new Sampler({
    store: 'test',
    source,
    onReady: (callback) => deployment.onReady(callback),
    schedule: byHand,
    deadlineMs: limits.deadlineMs,
    clock,
    port: records,
    onInternalError,
    ...options.sampler,
  });
  const watch = watchHeldKeys({
    ...shared,
    duty: new DutyBudget(dutyShare),
    schedule: byHand,
    samples: records,
    onInternalError,
  });
  const keys = () =>
    sampler
      .find(undefined, 10_000)
      .locks.map(({ key }) => key.toString())
      .sort();
  const stop = async () => {
    await watch.stop();
    await sampler.stop();
    deployment.close();
  };
  return { sampler, watch, ledger, records, faults, keys, stop };
}
