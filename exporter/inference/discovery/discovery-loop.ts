import type { Settings } from '../../config/settings.js';
import { sumBy } from '../../model/basics.js';
import { sleep } from '../../model/sleep.js';
import { type ConnectionContext, connectRedis } from '../../redis/connect.js';
import { type DataSet, wasFlushed } from '../../redis/data-set.js';
import type { Deployment, NodeSet, SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { SLOW_TICK_MS } from '../../sources/schedule.js';
import { databaseOpener, type Gap, KeyspaceScan } from './keyspace-scan.js';
import type { TraceKnowledge } from './novelty.js';
import { ReadPace } from './read-pace.js';
import type { KeyFamily } from './seen-keys.js';
import type { ScanLimits } from './server-watch.js';
import { TimeBudget } from './time-budget.js';

/**
 * Length of a burst: a period in which discovery subscribes to the changes of all keys. The first lasts as long as the
 * `discover` command does by default.
 */
const BURST_MS = { first: 30_000, later: 10_000 };
/**
 * Minimum time that discovery stays subscribed to key changes. A shorter-lived connection could fall between two CLIENT
 * LIST polls of `--watch-connections`, which would then take it for an application that disconnected.
 */
const LEAST_BURST_MS = 2500;
/**
 * Pause between two subscriptions to key changes. It is random, so that discovery does not keep missing a job that runs
 * at fixed times.
 */
const REST_MS = { least: 30_000, most: 45_000 };
/** Pause if the Redis user may not read all keys. It is long, because each refused read adds an entry to ACL LOG. */
const REFUSED_REST_MS = 900_000;
const RETRY_MS = 2000;
const REPORT_MS = 2000;
/**
 * Largest share of the exporter's time for deciding which sampled keys are locks. Discovery reports its results less
 * often to stay within it.
 */
const JUDGING_SHARE = 0.02;
/** Discovery first reports its results after one full SCAN, or after this time if the SCAN takes longer. */
const EVIDENCE_MS = 10_000;
/**
 * Age at which discovery discards its sample of keys and starts a new one, because the sample's size limits fill up.
 * `least` applies once a full SCAN is complete, otherwise `most`.
 */
const SAMPLE_MS = { least: 1_800_000, most: 21_600_000 };
const STOP_CHECK_MS = 100;

/** Discovery's current sample: groups of similar keys by database, and the reasons why locks may have been missed. */
export interface ScanReport {
  readonly databases: readonly (readonly [db: number, families: readonly KeyFamily[]])[];
  readonly gaps: readonly Gap[];
  /** Databases that have keys, and could not be read. */
  readonly unread: readonly number[];
}

export interface DiscoveryLoopContext extends ConnectionContext {
  readonly onInternalError: (error: unknown) => void;
  /** Whether discovery is currently suspended because the exporter is short of CPU. Default never. */
  readonly isPaused?: () => boolean;
}

/** Callbacks to the stores (monitored databases) that are on one Redis server and share its discovery loop. */
interface ServedStores {
  readonly onReport: (report: ScanReport) => void;
  /**
   * The smallest `--trace-budget` (bytes of MONITOR output per second) among the stores that keep MONITOR open now;
   * undefined if none does.
   */
  readonly traceBudget: () => number | undefined;
  /** Evidence from MONITOR about the keys of this database. Undefined unless its store keeps MONITOR open now. */
  readonly traceOf: (db: number) => TraceKnowledge | undefined;
}

/**
 * Looks for locks in all databases of one Redis for as long as the exporter runs. It has its own connections, and
 * alternates between two states:
 *
 * - **Burst**: it subscribes to the changes of all keys, which reveals short locks and how keys behave.
 * - **Rest**: it unsubscribes, and only repeats full SCANs.
 *
 * Both share a {@link TimeBudget} of Redis's CPU time. On a busy Redis a burst uses up the budget and ends early, and
 * the rest is longer. `Novelty` leaves out the readings that would show nothing new.
 */
export class DiscoveryLoop {
  readonly #settings: Settings;
  readonly #context: DiscoveryLoopContext;
  readonly #stores: ServedStores;
  readonly #deployment: Deployment;
  readonly #limits = new Map<string, ScanLimits>();
  readonly #running: Promise<void>;
  #burstMs = BURST_MS.first;
  #isStopped = false;

  constructor(settings: Settings, context: DiscoveryLoopContext, stores: ServedStores) {
    this.#settings = settings;
    this.#context = context;
    this.#stores = stores;
    this.#deployment = connectRedis(settings, context).deployment;
    this.#running = this.#run();
  }

  /** Stops the loop, and closes its connections. Never rejects. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#deployment.close();
    await this.#running;
  }

  /** Collects one sample after another. Logs no Redis failures, because the regular periodic SCAN reports them. */
  async #run(): Promise<void> {
    while (!this.#isStopped) {
      await this.#runScan().catch(ignoreFailure).catch(this.#context.onInternalError);
      await this.#wait(RETRY_MS);
    }
  }

  /**
   * Collects one sample of keys, with change notifications switched on and off in turn. Ends when the sample is too
   * old, or a flush, restart or failover has made it invalid.
   * @throws StepFailure
   */
  async #runScan(): Promise<void> {
    const { clock, random } = this.#context;
    const nodes = await this.#deployment.nodes();
    const openDatabase = databaseOpener(this.#settings, this.#context);
    const scan = new KeyspaceScan({
      nodes,
      clock,
      openDatabase,
      limitsOf: (node) => this.#limitsOf(node),
      traceOf: this.#stores.traceOf,
    });
    const reporter = new ScanReporter(
      scan,
      nodes,
      this.#context,
      (report) => this.#isStopped || this.#stores.onReport(report),
    );
    const budgets = nodes.sweep.map((node) => this.#limitsOf(node).budget);
    const runUntil = (isOver: (tookMs: number) => boolean) => {
      const startMs = clock.monoMs();
      const hasEnded = () =>
        this.#isStopped || this.#isPaused() || reporter.isInvalid || isOver(clock.monoMs() - startMs);
      return scan.run(hasEnded, () => reporter.reportIfDue());
    };
    try {
      while (!this.#isStopped && !reporter.isInvalid && !reporter.isOld && (await this.#hasNodes(nodes))) {
        await this.#waitWhilePaused(reporter);
        if (this.#isStopped) return;
        await scan.track();
        await runUntil((ms) => ms >= (budgets.some((one) => one.isSpent) ? LEAST_BURST_MS : this.#burstMs));
        scan.rest();
        if (!reporter.isInvalid) this.#burstMs = BURST_MS.later;
        const restMs = REST_MS.least + random() * (REST_MS.most - REST_MS.least);
        if (scan.gaps().includes('unreadable')) {
          // Redis refuses to let us read some keys, so stop scanning for a while. Meanwhile keep passing the last result
          // to the store, which then judges the discovered locks again by their latest releases and expiries.
          await this.#wait(REFUSED_REST_MS, () => reporter.reportIfDue());
          return;
        }
        await runUntil((ms) => ms >= restMs && budgets.every((one) => one.isReadyForBurst));
      }
    } finally {
      scan.close();
    }
  }

  #isPaused(): boolean {
    return this.#context.isPaused?.() ?? false;
  }

  /**
   * Waits while discovery is suspended. It keeps reporting the existing sample, because each report makes the stores
   * re-evaluate the discovered locks by their latest releases and expiries.
   */
  async #waitWhilePaused(reporter: ScanReporter): Promise<void> {
    while (!this.#isStopped && this.#isPaused()) await this.#wait(SLOW_TICK_MS, () => reporter.reportIfDue());
  }

  async #hasNodes({ sweep }: NodeSet): Promise<boolean> {
    const now = (await this.#deployment.nodes()).sweep;
    return now.length === sweep.length && now.every((node) => sweep.includes(node));
  }

  #limitsOf({ name }: SampledNode): ScanLimits {
    const monoMs = () => this.#context.clock.monoMs();
    const limits = this.#limits.get(name) ?? {
      budget: new TimeBudget(monoMs),
      pace: new ReadPace(monoMs, this.#stores.traceBudget),
    };
    this.#limits.set(name, limits);
    return limits;
  }

  async #wait(ms: number, onTick = async () => {}): Promise<void> {
    const { clock } = this.#context;
    const endMs = clock.monoMs() + ms;
    while (!this.#isStopped && clock.monoMs() < endMs) {
      await onTick();
      await sleep(clock, STOP_CHECK_MS);
    }
  }
}

/** Decides when the sample of a {@link KeyspaceScan} is good enough to be reported, and reports it. */
class ScanReporter {
  /**
   * Set after a flush, restart or failover. The sample of keys is then useless, because every key that Redis lost looks
   * like a released lock.
   */
  isInvalid = false;
  readonly #scan: KeyspaceScan;
  readonly #nodes: NodeSet;
  readonly #clock: DiscoveryLoopContext['clock'];
  readonly #onReport: (report: ScanReport) => void;
  readonly #startMs: number;
  #dueMs = 0;
  #data: readonly DataSet[] | undefined;
  #evicted: number | undefined;

  constructor(
    scan: KeyspaceScan,
    nodes: NodeSet,
    { clock }: DiscoveryLoopContext,
    onReport: (report: ScanReport) => void,
  ) {
    this.#scan = scan;
    this.#nodes = nodes;
    this.#clock = clock;
    this.#onReport = onReport;
    this.#startMs = clock.monoMs();
  }

  get isOld(): boolean {
    return this.#ageMs() >= SAMPLE_MS[this.#scan.gaps().includes('cut') ? 'most' : 'least'];
  }

  async reportIfDue(): Promise<void> {
    const [scan, clock] = [this.#scan, this.#clock];
    if (clock.monoMs() < this.#dueMs) return;
    await scan.findDatabases(REPORT_MS / 2);
    const gaps = scan.gaps();
    if (await this.#nodes.missing()) gaps.push('other_nodes');
    await this.#checkData();
    const startMs = clock.monoMs();
    // Wait for a full SCAN if possible, because the more non-lock keys are known, the less likely it is that a new key
    // pattern matches one.
    const isReady = !gaps.includes('cut') || this.#ageMs() >= EVIDENCE_MS;
    const databases = scan.families();
    if (isReady && !this.isInvalid) this.#onReport({ databases, gaps, unread: scan.unread });
    this.#dueMs = startMs + Math.max(REPORT_MS, (clock.monoMs() - startMs) / JUDGING_SHARE);
  }

  #ageMs(): number {
    return this.#clock.monoMs() - this.#startMs;
  }

  async #checkData(): Promise<void> {
    const data = await Promise.all(this.#nodes.sweep.map((node) => node.readDataSet())).catch(ignoreFailure);
    this.#data ??= data;
    const evicted = sumBy(data ?? [], (one) => one.evicted ?? 0);
    this.#scan.confirmReleases(evicted !== (this.#evicted ?? evicted));
    this.#evicted = evicted;
    const isSame = (now: DataSet, before?: DataSet) =>
      before?.name === now.name && before.connection === now.connection && !wasFlushed(before, now);
    this.isInvalid ||= !data?.every((now, at) => isSame(now, this.#data?.[at]));
  }
}
