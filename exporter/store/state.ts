import type { Clock, Random } from '../../contract/clock.js';
import { lockId } from '../../contract/lock-id.js';
import { isUnanswered } from '../../contract/loss-advice.js';
import type { Settings } from '../config/settings.js';
import { reportedCause } from '../findings/explain-loss.js';
import type { Finding, Loss } from '../findings/finding.js';
import { Findings } from '../findings/findings.js';
import type { KeptFinding, WholeFinding } from '../findings/list.js';
import { FindingLog } from '../findings/log.js';
import { amendEntries, entryOfFinding, type TimelineEntry, Timelines } from '../findings/timeline.js';
import { type FoundSelection, NOTHING_FOUND } from '../libraries/live-selection.js';
import type { StoreMetrics } from '../metrics/recorder.js';
import { cached } from '../model/cached.js';
import type { OnInternalError } from '../model/internal-errors.js';
import type { Log } from '../model/log.js';
import { Ledger } from '../sources/client/ledger.js';
import type { NotesOnly } from '../sources/notes/notes-only.js';
import { OwnClients } from '../sources/notes/own-clients.js';
import type { RedisSources } from '../sources/redis-sources.js';
import { ClientNames } from './events/client-names.js';
import { ClientReports } from './events/client-reports.js';
import { RefusedBatches } from './events/refused-batches.js';
import { UnreportedHolds } from './events/unreported-holds.js';
import { StoreHotKeys } from './hot/store-hot-keys.js';
import type { Inference } from './inference-port.js';
import { Incidents, type ServerIncidents } from './losses/incidents.js';
import { LossDetails, type SeenInRedis } from './losses/loss-details.js';
import { Losses } from './losses/losses.js';
import { NoteBudgets } from './losses/note-budgets.js';
import { NoteProgress } from './losses/note-progress.js';
import { Outages } from './outages.js';
import { ClientDatabases } from './resources/client-databases.js';
import { CountHistory } from './resources/count-history.js';
import { Coverage } from './resources/coverage.js';
import { LeaseUseLog } from './resources/lease-use.js';
import { NoteStatus } from './resources/note-status.js';
import { Policies } from './resources/policies.js';
import { usualHoldMs } from './troubles/hold-limits.js';
import { RefusedCallers } from './usage/refused-callers.js';
import { ReportedNames } from './usage/reported-names.js';
import { Turns } from './usage/turns.js';
import { Uses } from './usage/uses.js';
import type { Watched } from './watch/watched.js';

const MAX_CACHED_LOCKS = 2048;

/** One Redis server, Sentinel group or cluster, whose databases are stores of this process. */
export interface Server {
  readonly incidents: ServerIncidents;
  readonly stores: readonly StoreState[];
}

export interface StateContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly metrics: StoreMetrics;
  readonly onInternalError: OnInternalError;
  /**
   * The record of what lock clients have reported, shared by all stores of the process. Default: a new one for this
   * store alone.
   */
  readonly reports?: ClientReports;
  /** Finds the server at a store's address. Default: the store shares nothing with others. */
  readonly serverOf?: (settings: Settings) => Server;
}

/**
 * Everything known about the locks of one store, that is, one database of one Redis. `events/` writes it, and
 * `queries/` reads it. The ledger is the table of the holds that lock clients report. A finding is a detected incident,
 * such as a lost lock, that the API lists.
 */
export class StoreState {
  settings: Settings;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: StoreMetrics;
  readonly onInternalError: OnInternalError;
  /** Wall time at which the store was created. */
  readonly sinceAtMs: number;
  readonly lossDetails: LossDetails = new LossDetails(this);
  notesOnly: NotesOnly | undefined;
  readonly incidents: Incidents;
  readonly losses: Losses = new Losses(this);

  // The holds that lock clients report.
  readonly ledger: Ledger;
  readonly reports: ClientReports;
  readonly unreportedHolds: UnreportedHolds;
  readonly refusedBatches = new RefusedBatches();
  clientNames: ClientNames;
  readonly clientDatabases: ClientDatabases = new ClientDatabases(this);
  readonly ownClients = new OwnClients();
  readonly noteStatus: NoteStatus = new NoteStatus(this);

  // State that is kept for each resource (a group of locks).
  readonly coverage: Coverage;
  readonly policies: Policies = new Policies(this);
  readonly uses: Uses;
  readonly reportedNames = new ReportedNames();
  readonly history: CountHistory;
  readonly leaseUse: LeaseUseLog;

  // State that is kept for each single lock.
  readonly hotKeys: StoreHotKeys;
  readonly refused = new RefusedCallers();
  readonly turns = new Turns();
  readonly timelines = new Timelines();
  readonly outages = new Outages();
  readonly noteBudgets = new NoteBudgets();
  readonly noteProgress: NoteProgress = new NoteProgress(this);
  readonly findings: Findings;
  readonly findingLog: FindingLog;

  /** The parts that read locks from Redis. Undefined with `--sample-mode off`. */
  sampling: RedisSources | undefined;
  /** Judges what the watch reads. Undefined until the settings need it, like the inference. */
  watched: Watched | undefined;
  inference: Inference | undefined;
  /** Monotonic time at which an internal error last interrupted the reading or processing of this store's events. */
  internalErrorMs = Number.NEGATIVE_INFINITY;
  /**
   * Returns the lock id of a key. It is cached, because the id is a hash of the key, and every event of a hold needs
   * it.
   */
  readonly lockOf = cached(MAX_CACHED_LOCKS, (key) =>
    lockId(this.settings.store, Buffer.from(key, 'latin1')),
  );
  readonly #server: () => Server | undefined;

  constructor(settings: Settings, context: StateContext, onFindingEvicted: (kept: KeptFinding) => void) {
    const { clock, log, metrics } = context;
    const { store } = settings;
    this.settings = settings;
    this.clock = clock;
    this.log = log;
    this.metrics = metrics;
    this.onInternalError = context.onInternalError;
    this.sinceAtMs = clock.wallMs();
    this.#server = () => context.serverOf?.(this.settings);
    this.incidents = new Incidents(clock, () => this.#server()?.incidents);
    this.ledger = new Ledger({}, store, () => this.settings.redisUrl.db);
    this.reports = context.reports ?? new ClientReports();
    this.unreportedHolds = new UnreportedHolds(this.reports);
    this.clientNames = new ClientNames(settings, metrics);
    const coverage = new Coverage({ metrics, hasOwner: (owner) => this.ledger.hasOwner(owner) });
    this.coverage = coverage;
    const ownPolicyOf = (name: string) => this.settings.policies.get(name) ?? this.settings.commonPolicy;
    this.uses = new Uses({ clock, coverage, ownPolicyOf, lockOf: this.lockOf });
    const kindOf = (resource: string) => this.policies.of(resource).kind;
    this.history = new CountHistory(
      { store, readTotals: metrics.readTotals, coverage, kindOf },
      clock.monoMs(),
    );
    this.leaseUse = new LeaseUseLog(store, metrics.nameOf);
    this.hotKeys = new StoreHotKeys(this);
    this.findingLog = new FindingLog(log);
    this.findings = new Findings({
      store,
      random: context.random,
      timelineOf: (lock) => this.timelines.read(lock),
      keyOf: (lock) => this.keyOf(lock),
      leaseOf: (owner) => this.ledger.leaseOf(owner),
      usualHoldMs: (resource) =>
        usualHoldMs(coverage.all.get(resource)?.habits.whole, coverage.all.get(resource)),
      onEvicted: onFindingEvicted,
    });
    metrics.readLossesFrom({
      findings: () => this.findings.list.all(),
      appOf: (owner) => this.ledger.holderOf(owner)?.app,
    });
  }

  /** The keys that `--discover` has added to the settings. */
  get found(): FoundSelection {
    return this.inference?.discovery.selection ?? NOTHING_FOUND;
  }

  /** The key of a recently used lock, as a latin1 string. */
  keyOf(lock: string): string | undefined {
    return this.timelines.read(lock).key ?? this.ledger.heldKeys.keyOf(lock) ?? this.hotKeys.keyOf(lock);
  }

  /**
   * Counts a finding of the ledger, adds it to its lock's timeline, lists it and logs it. A `lost` finding is only
   * listed and logged, because the client's `lost` event was already counted and added to the timeline.
   */
  addFinding(finding: Finding | Loss): void {
    const { kind, lock } = finding;
    const wallMs = this.clock.wallMs();
    if (kind !== 'lost') {
      this.metrics.recordFinding(finding);
      const copies = [
        this.timelines.read(lock),
        ...this.findings.followed(lock).map(({ evidence }) => evidence),
      ];
      const isAmended = copies.some(({ entries }) => amendEntries(entries, finding, wallMs));
      if (kind !== 'overlap_other' && !(isAmended && kind === 'split_brain'))
        this.note(
          lock,
          entryOfFinding(finding, wallMs, 'removal' in finding ? reportedCause(finding) : undefined),
        );
    }
    const news = this.findings.add(finding, wallMs);
    if (news) this.findingLog.write(news, this.clock.monoMs());
  }

  /** The stream of loss notes. Undefined unless this exporter reads all of them. */
  get notes(): RedisSources['notes'] {
    return (this.sampling ?? this.notesOnly)?.notes;
  }

  /** The stream of loss notes in a sidecar or shard, which takes only those of its own clients' holds. */
  get ownNotes(): RedisSources['notes'] {
    return this.sampling?.ownNotes;
  }

  /** The running stores of the same Redis server. */
  get serverStores(): readonly StoreState[] {
    return this.#server()?.stores ?? [];
  }

  /** Whether sampling is on, and does not work at the moment. */
  get isSamplingBroken(): boolean {
    return this.sampling !== undefined && this.sampling.sampler.state().status !== 'ok';
  }

  /** Monotonic time of a sidecar's last good sample, while it cannot reach Redis. Otherwise undefined. */
  get cutOffSinceMs(): number | undefined {
    const { reason = '', last } = this.sampling?.sampler.state() ?? {};
    const isCutOff = this.settings.sampleMode === 'held' && (isUnanswered(reason) || reason === 'busy');
    return isCutOff
      ? this.clock.monoMs() - this.clock.wallMs() + (last?.takenAtMs ?? this.sinceAtMs)
      : undefined;
  }

  /**
   * The incidents of the server that has this lock. Only a watch sees stalls and failovers, so a store whose own watch
   * saw none, or that has no watch, asks the other stores of its server.
   */
  seenInRedis(lock: string): SeenInRedis {
    const key = this.keyOf(lock) ?? '';
    const watches = [this, ...this.serverStores].flatMap((one) => one.sampling?.watch ?? []);
    const { sampleMode, redisUrl } = this.settings;
    const stall = watches.map((watch) => watch.lastStallOf(key)).find(Boolean);
    return {
      // A sidecar that cannot reach Redis may be cut off with its pod, so its outages are no facts about Redis.
      incidents: this.incidents.all.filter(({ kind }) => kind !== 'outage' || sampleMode !== 'held'),
      stall: stall && redisUrl.address.kind !== 'cluster' ? { ...stall, node: undefined } : stall,
      failover: watches.map((watch) => watch.lastFailoverOf(key)).find(Boolean),
    };
  }

  /** Takes over a finding that an earlier run has saved. */
  restoreFinding({ isResourceChosen, ...saved }: WholeFinding): void {
    const renamed = <T extends { readonly resource: string }>(one: T): T => ({
      ...one,
      resource: isResourceChosen ? one.resource : this.clientNames.ofSaved(one.resource),
    });
    const publishedAs = saved.publishedAs?.map(renamed);
    const finding = { ...renamed(saved), ...(publishedAs && { publishedAs }) };
    this.findings.restore(finding);
    this.losses.restore(finding);
  }

  /** Adds an entry to a lock's timeline, and to the copies of that timeline which the lock's findings keep. */
  note(lock: string, entry: TimelineEntry, key?: string): void {
    this.timelines.add(lock, entry, key);
    this.findings.note(lock, entry);
  }
}
