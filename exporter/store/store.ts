import type { Clock, Random, Timer } from '../../contract/clock.js';
import { lockId } from '../../contract/lock-id.js';
import type { Wishes } from '../../contract/wire/batch.js';
import type { ResourcePolicy } from '../config/policy.js';
import { changedOptions, discovers, policiesOf, type Settings, sampledBy } from '../config/settings.js';
import type { Finding, Loss } from '../findings/finding.js';
import { Findings } from '../findings/findings.js';
import { FindingLog } from '../findings/log.js';
import { type SavedWatchPort, StateFile } from '../findings/state-file.js';
import {
  amendEntries,
  entryOfEvent,
  entryOfFinding,
  type TimelineEntry,
  Timelines,
} from '../findings/timeline.js';
import { StoreDiscovery } from '../inference/discovery/store-discovery.js';
import { awaitEarlierHolders } from '../inference/holds/earlier-expiries.js';
import { timingNeedOf } from '../inference/holds/evidence.js';
import { TraceReach } from '../inference/holds/trace-reach.js';
import type { UnfollowedReason } from '../inference/trace/events.js';
import { LargeValues } from '../inference/trace/large-values.js';
import { isGuess } from '../libraries/advice.js';
import type { StoreMetrics } from '../metrics/recorder.js';
import { sumBy } from '../model/basics.js';
import {
  type ClientEvent,
  countingSource,
  type ExpiredEvent,
  mayHaveHadNoHolder,
  type ObservedEvent,
} from '../model/events.js';
import {
  type CountedFigures,
  type FixedName,
  type HotLock,
  RECENT_MS,
  type ResourceFigures,
} from '../model/figures.js';
import type { OnInternalError } from '../model/internal-errors.js';
import type { Log } from '../model/log.js';
import { keepKey } from '../model/revealed.js';
import { NOT_TRACED, type TracedEvent } from '../model/traced-events.js';
import type { ReportPort } from '../sources/client/ingest.js';
import { type FreedHold, Ledger } from '../sources/client/ledger.js';
import type { BatchFacts, HoldsPart } from '../sources/client/read-batch.js';
import type { RedisSources, SourcePorts } from '../sources/redis-sources.js';
import { ClientNames } from './events/client-names.js';
import { ClientReports, mayLeaveGrant } from './events/client-reports.js';
import { KeyJoin } from './events/key-join.js';
import { MarkedHolds } from './events/marked-holds.js';
import { ObservedHolds } from './events/observed-holds.js';
import { ReportedLosses } from './events/reported-losses.js';
import { DEFAULT_HOT_KEYS, HotKeys, type HotReport } from './hot/hot-locks.js';
import type { MemoryLimits, MemoryShare } from './limits.js';
import { CountHistory } from './records/count-history.js';
import { Coverage } from './records/coverage.js';
import { LeaseUseLog } from './records/lease-use.js';
import type { PolicyFacts } from './records/paging.js';
import { PagingReport } from './records/paging-report.js';
import { restoreWatch, saveWatch } from './saved-watch.js';
import { usualHoldMs } from './troubles/hold-limits.js';
import { isHeldByDesign, longestHeld, waitedLocks } from './troubles/running-holds.js';
import { publishTroubles } from './troubles/trouble-gauges.js';
import type { SampledStore } from './troubles/troubles.js';
import { type ExpiryMeaning, meaningOfExpiry } from './uses/expiry-meaning.js';
import { MIN_ENDS } from './uses/habit.js';
import { RefusedCallers } from './uses/refused-callers.js';
import { Uses } from './uses/uses.js';

export interface StoreContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly metrics: StoreMetrics;
  readonly memory: MemoryLimits;
  /** Shared with the other stores. Default: this store's own. */
  readonly reports?: ClientReports;
  readonly onInternalError: OnInternalError;
  /** Called each time `--discover` has searched Redis for lock keys and the result is applied. */
  readonly onDiscoveryReport?: () => void;
  /** Connects to Redis. Not called with `--sample-mode off`. */
  readonly connect: (settings: Settings, ports: SourcePorts) => RedisSources;
}

const TICK_MS = 1000;

/**
 * Everything known about the locks in one database of one Redis. The store turns lock events into metrics, hot locks,
 * timelines and findings. Events that our lock client reports enter through {@link applyEvents}, and also feed the
 * ledger of its holds. Events read from Redis (periodic SCAN, change notifications, MONITOR) enter through
 * {@link applyObserved}.
 */
export class Store implements ReportPort {
  settings: Settings;
  /** Wall time at which the store was created. */
  readonly sinceAtMs: number;
  readonly ledger: Ledger;
  readonly timelines = new Timelines();
  readonly findings: Findings;
  readonly coverage: Coverage;
  readonly history: CountHistory;
  readonly leaseUse: LeaseUseLog;
  readonly largeValues: LargeValues;
  readonly stateFile: StateFile | undefined;
  readonly discovery: StoreDiscovery;
  readonly reportedLosses: ReportedLosses;
  /** Readers of Redis: periodic SCAN, change notifications and MONITOR. Undefined with `--sample-mode off`. */
  sampling: RedisSources | undefined;
  readonly #context: StoreContext;
  #clientNames: ClientNames;
  readonly #hotKeys: HotKeys;
  /** The report that the hot-lock metrics currently show. */
  #shownHot: HotReport;
  readonly #findingLog: FindingLog;
  readonly #keyJoin: KeyJoin;
  readonly #uses: Uses;
  readonly #refused = new RefusedCallers();
  readonly #reach: TraceReach;
  readonly #observed: ObservedHolds;
  readonly #reports: ClientReports;
  readonly #marked: MarkedHolds;
  readonly #paging: PagingReport;
  readonly #memory: MemoryShare;
  /** Evictions already added to `exporter_ledger_evicted_total`, by table. */
  readonly #countedEvictions = new Map<string, number>();
  #timer: Timer | undefined;
  #stopped: Promise<void> | undefined;

  constructor(settings: Settings, context: StoreContext) {
    const { clock, log, metrics } = context;
    const { store, stateDir: dir, stateMaxAgeMs: maxAgeMs, revealKeys } = settings;
    this.settings = settings;
    this.#context = context;
    this.sinceAtMs = clock.wallMs();
    this.ledger = new Ledger({}, store, () => this.settings.redisUrl.db);
    const coverage = new Coverage({ metrics, hasOwner: (owner) => this.ledger.hasOwner(owner) });
    this.coverage = coverage;
    const ownPolicyOf = (name: string) => this.settings.policies.get(name) ?? this.settings.commonPolicy;
    this.#uses = new Uses({ clock, coverage, ownPolicyOf });
    this.history = new CountHistory({ store, readTotals: metrics.readTotals, coverage }, clock.monoMs());
    this.leaseUse = new LeaseUseLog(store, metrics.nameOf);
    this.largeValues = new LargeValues(clock);
    this.#clientNames = new ClientNames(settings);
    // Sidecars' shares of a lock add up only if they are about the same minute.
    const intoWindowMs = settings.sampleMode === 'held' ? clock.wallMs() % DEFAULT_HOT_KEYS.windowMs : 0;
    this.#hotKeys = new HotKeys(clock.monoMs() - intoWindowMs, DEFAULT_HOT_KEYS, {
      longestHeld: () =>
        longestHeld(
          this.sampled(),
          (resource) => coverage.all.get(resource)?.sources?.includes('watch') ?? false,
        ),
      knowsCalls: (resource) => this.#reach.knowsCalls(resource),
      isHeldByDesign: (resource, lock) => this.#isHeldByDesign(resource, lock),
    });
    this.#shownHot = this.#hotKeys.report();
    this.#findingLog = new FindingLog(log);
    this.findings = new Findings({
      store,
      random: context.random,
      timelineOf: (lock) => this.timelines.read(lock),
      keyOf: (lock) => this.keyOf(lock),
      leaseOf: (owner) => this.ledger.leaseOf(owner),
      usualHoldMs: (resource) =>
        usualHoldMs(coverage.all.get(resource)?.habits.whole, coverage.all.get(resource)),
      onEvicted: (kept) => {
        metrics.count('exporter_ledger_evicted_total', 1, 'findings');
        // The chart would take the name of a removed resource again.
        if (coverage.all.has(metrics.names.successorOf(kept.shown.resource)))
          this.leaseUse.evicted(kept.shown);
        this.stateFile?.evicted(kept);
      },
    });
    this.#reach = new TraceReach({
      ...{ coverage, metrics },
      monoMs: () => clock.monoMs(),
      needsNoWindow: (resource) => this.#expiresByDesign(resource),
    });
    this.#paging = new PagingReport(this, { clock, log, metrics, reach: this.#reach });
    this.#observed = new ObservedHolds({
      ...{ store, clock, metrics, findings: this.findings, leaseUse: this.leaseUse },
      hotKeys: this.#hotKeys,
      findingLog: this.#findingLog,
      coverage,
      reach: this.#reach,
      connections: () => this.sampling?.connections,
      kindOf: (resource) => this.policyOf(resource).kind,
      uses: this.#uses,
      refused: this.#refused,
      mayBeData: (resource) => this.discovery.unlisted(resource)?.mayBeData === true,
      isDeletedLikeData: (resource) => this.discovery.unlisted(resource)?.isLikeData === true,
      heldKey: (key) => this.sampling?.view.find(key),
      meaningOf: (expiry) => this.#meaningOf(expiry),
      onGuessedExpiry: (resource) => {
        coverage.of(resource).guessedExpiryMs = clock.monoMs();
      },
      isGuess: (library) => isGuess(library, this.settings.locksOf),
      tracedSinceUs: (key) => this.sampling?.tracing.tracedSinceUs(key),
      note: (lock, entry, key) => this.#note(lock, entry, key),
    });
    this.#reports = context.reports ?? new ClientReports();
    this.#reports.ledgers.add(this.ledger);
    this.#marked = new MarkedHolds({
      ...{ store, clock, coverage, ledger: this.ledger, findings: this.findings },
      ...{ reports: this.#reports, observed: this.#observed, uses: this.#uses },
      sampling: () => this.sampling,
    });
    this.discovery = new StoreDiscovery(settings, {
      ...{ clock, log, coverage },
      onDropped: () => metrics.count('exporter_ledger_evicted_total', 1, 'finds'),
      onSelection: (found) => {
        this.#clientNames = new ClientNames(this.settings, found);
        this.sampling?.setFound(found);
      },
      kindOf: (resource) => (coverage.all.has(resource) ? this.#uses.kindOf(resource) : undefined),
      onEvicted: (resource) => this.#removeEvicted(resource),
      onPolicies: () => this.#publishPolicies(),
      countOpen: (resource) =>
        sumBy([...(this.sampling?.view.all() ?? [])], (key) => Number(key.resource === resource)),
      onReport: () => {
        this.#retireSiblings();
        context.onDiscoveryReport?.();
      },
    });
    this.reportedLosses = new ReportedLosses(this, {
      ...{ clock, metrics, findingLog: this.#findingLog },
      note: (lock, entry, key) => this.#note(lock, entry, key),
    });
    const onUnsaved = metrics.countUnsaved;
    const saving = { store, maxAgeMs, revealKeys, clock, log, onState: metrics.publishSaving, onUnsaved };
    const watch: SavedWatchPort = {
      save: () => saveWatch(this, context),
      restore: (content, how) => restoreWatch(this, content, { ...context, ...how }),
    };
    this.stateFile =
      dir === undefined ? undefined : new StateFile({ ...saving, dir, findings: this.findings, watch });
    const sampledKeys = () => this.sampling?.sampler.sweptKeys() ?? [];
    this.#keyJoin = new KeyJoin({ ...context, coverage, sampledKeys }, this.ledger, this.#publishAll);
    this.#memory = context.memory.join({ ...this, findings: this.findings.list });
    this.#connect();
  }

  get metrics(): StoreMetrics {
    return this.#context.metrics;
  }

  /** Starts reading Redis, and the timer that calls {@link tick}. Restore the state file first. */
  start(): void {
    this.#tickLater();
    this.sampling?.start();
    awaitEarlierHolders(this, this.#observed.unreleased, this.#context.clock);
  }

  /**
   * Applies new settings, and keeps counts, holds and findings. Reconnects to Redis unless the change is limited to
   * `revealKeys`, `team` and policies that move no known key to another resource.
   */
  async reconfigure(settings: Settings): Promise<void> {
    const changed = changedOptions(this.settings, settings).filter(
      (option) => option !== 'revealKeys' && option !== 'team',
    );
    this.settings = settings;
    this.discovery.reconfigure(settings);
    this.#clientNames = new ClientNames(settings, this.discovery.selection);
    this.#publishPolicies();
    await this.stateFile?.setRevealKeys(settings.revealKeys);
    if (changed.length === 0 && this.sampling?.nameResources([...settings.policies.keys()]) !== false) return;
    const old = this.sampling;
    await old?.stop();
    old?.close();
    this.#keyJoin.sampleWithdrawn();
    this.#connect();
    old?.handOver(this.sampling);
    this.sampling?.start();
  }

  /** Stops reading Redis and stops the periodic checks, so that the counts no longer change. Safe to repeat. */
  freeze(): void {
    this.#stopped ??= this.sampling?.stop();
    this.#marked.applyDue(Infinity);
    this.#timer?.cancel();
    this.#keyJoin.stop();
    this.reportedLosses.stopWaiting();
    this.#findingLog.end();
  }

  /** Stops the store, closes its Redis connections and saves the last findings. Never rejects. */
  async close(): Promise<void> {
    this.freeze();
    await this.#stopped;
    this.sampling?.close();
    await this.stateFile?.close();
    this.#memory.leave();
    this.#reports.ledgers.delete(this.ledger);
  }

  /**
   * Applies a batch of events from a lock client. Each loop below processes the whole batch before the next begins,
   * because that keeps the loop's tables in the CPU cache; the ingest benchmark shows the difference.
   */
  applyEvents(reported: readonly ClientEvent[], batch: BatchFacts): void {
    const wallMs = this.#context.clock.wallMs();
    const events = this.#clientNames.ofEvents(reported, batch);
    const found = new Map<number, readonly (Finding | Loss)[]>();
    this.#forEach(events, (event) => {
      const record = this.coverage.of(event.resource);
      record.hasClient = true;
      record.hearing.standDown(wallMs);
      if (mayLeaveGrant(event) && !record.hearing.isUnheard) record.hearing.heard(wallMs);
      this.#reports.apply(event, wallMs);
      if (event.kind === 'release' && event.outcome === 'released' && !event.lost) {
        record.ended('released');
        this.#uses.reported(event, wallMs);
      }
      if (!(record.hearing.stoodInAt(event.atMs) && isShownByRedis(event)))
        this.#countReported(event, wallMs);
    });
    this.#forEach(events, (event) => this.#hotKeys.applyEvent(event, batch.receivedMonoMs));
    this.#forEach(events, (event, index) => {
      const findings = this.#detect(event, batch);
      if (findings.length > 0) found.set(index, findings);
    });
    this.#forEach(events, (event, index) => {
      this.#note(event.lock, entryOfEvent(event, batch));
      if (event.kind === 'release' && event.lost && event.settledUs !== undefined)
        this.findings.settled(event.lock, event.owner, event.settledUs, event.serverId ?? batch.serverId);
      const findings = found.get(index);
      if (findings) this.#publishAll(findings);
    });
  }

  applyHolds(part: HoldsPart, batch: BatchFacts): void {
    const holds = this.#clientNames.ofHolds(part.holds, batch);
    for (const { resource } of holds) this.coverage.of(resource).hasClient = true;
    this.#publishAll(this.ledger.applyHolds({ ...part, holds }, batch));
  }

  heartbeat(batch: BatchFacts): void {
    this.#publishAll(this.ledger.heartbeat(batch));
  }

  wishes(batch: BatchFacts): Wishes {
    return this.ledger.wishes(batch);
  }

  /**
   * Applies a lock event read from Redis, by periodic SCAN, change notification or MONITOR. {@link MarkedHolds} keeps
   * the holds that our lock client reports from counting twice.
   */
  applyObserved(event: ObservedEvent | TracedEvent): void {
    // A lock client's app and instance are shown without `--reveal-keys`, as they are from its reports.
    const needsName =
      this.settings.revealKeys || (event.reports === 'yes' && !this.coverage.hasClient(event.resource));
    const seen = (needsName && this.sampling?.names.named(event)) || event;
    this.coverage.of(seen.resource).observed(seen, this.#context.clock.monoMs());
    if (!('streamMode' in seen)) this.#applyRead(seen);
    else if (seen.reports === 'yes') this.#marked.traced(seen);
    else if (countingSource(seen, this.coverage) === 'trace') this.#observed.traced(seen);
  }

  /**
   * Records that an operator freed this owner's lock with the exporter's `release` command. Returns the hold if its
   * lock client reports to this exporter.
   */
  freedByPerson(owner: string): FreedHold | undefined {
    const { clock } = this.#context;
    this.#observed.unreleased.runs.freedByPerson(owner, clock.monoMs());
    for (const { habits } of this.coverage.all.values())
      for (const habit of habits.all) habit.freedByPerson(owner);
    const freed = this.ledger.freedByPerson(owner, clock.monoMs());
    if (freed === undefined) return undefined;
    const { lock, leaseMs, holdMs: spanMs } = freed;
    this.#note(lock, {
      kind: 'release',
      outcome: 'released',
      atMs: clock.wallMs(),
      owner,
      leaseMs,
      spanMs,
      app: 'a person',
    });
    return freed;
  }

  /** Runs the checks that depend on elapsed time, publishes the gauges and saves the findings. Called every second. */
  tick(): void {
    const { clock, metrics } = this.#context;
    const nowMs = clock.monoMs();
    this.#marked.tick(nowMs);
    this.#publishAll(this.ledger.tick(nowMs));
    this.#observed.tick(nowMs);
    this.reportedLosses.tick();
    this.#findingLog.tick(nowMs);
    metrics.publishHolders(this.ledger.holders());
    metrics.publishExpectedRefusals(
      this.#refused.resources(nowMs).map((name) => [name, !this.#refused.suffers(name, nowMs)]),
    );
    this.#updateCoverage(nowMs);
    this.hotLocks();
    this.#memory.apply();
    this.#countEvicted();
    void this.stateFile?.save();
  }

  /**
   * The busiest locks of the last complete time window. Also updates their metrics, so that the API and the metrics
   * show the same window.
   */
  hotLocks(): HotReport & { readonly nextMonoMs: number } {
    const { clock, metrics } = this.#context;
    this.#hotKeys.tick(clock.monoMs());
    const report = this.#hotKeys.report();
    // A query can tell a leader from a busy lock only by the kind of its resource.
    const fitsKind = (hot: HotLock) => !hot.isHeldByDesign || isHeldByDesign(this.policyOf(hot.resource));
    if (report !== this.#shownHot) metrics.publishHotLocks(this.#hotKeys.hottest(fitsKind));
    this.#shownHot = report;
    return { ...report, nextMonoMs: this.#hotKeys.endsMonoMs };
  }

  policyOf(resource: string): ResourcePolicy {
    const { policies, commonPolicy } = this.settings;
    const found = this.discovery.policies.get(this.#context.metrics.names.successorOf(resource));
    return policies.get(resource) ?? found ?? commonPolicy;
  }

  /** The policy of a resource, and whether it comes from the settings, from `--discover` or from the defaults. */
  policyFacts(resource: string): PolicyFacts {
    const isDiscovered = this.discovery.policies.has(resource);
    return {
      policy: this.policyOf(resource),
      isListed: this.settings.policies.has(resource) || isDiscovered,
      isFound: isDiscovered && this.settings.commonPolicy.page,
      isUnconfirmed: this.discovery.isUnconfirmed(resource),
      isMarker: this.coverage.all.has(resource) && this.#uses.ofResource(resource).join() === 'marker',
      isGuessedToExpire: !this.settings.policies.has(resource) && this.#isGuessedToExpire(resource),
    };
  }

  /**
   * Adds to a resource's counts its lock library, its longest hold, any problem with MONITOR tracing, and whether a
   * lost lock would page.
   */
  describe(figures: CountedFigures): ResourceFigures {
    const { resource, notOwned, lost, expired } = figures;
    // No counter has these expiries, because the alerts could page for them.
    const unfreed = this.#observed.wrongTokens.recent(this.#context.clock.monoMs());
    const reason = this.sampling?.tracing.state().reason ?? 'ok';
    const { library } = this.coverage.of(resource);
    const { reason: _, ...paging } = this.#paging.of(resource);
    const fixedNames = this.#fixedNames(resource);
    return {
      ...figures,
      ...(this.#reach.hasUnfollowed(resource) && { notOwned: notOwned || null, lost: lost || null }),
      expired: expired === null ? null : expired + sumBy(unfreed, (name) => Number(name === resource)),
      traceProblem: reason === 'ok' ? null : reason,
      library: library ?? null,
      ...(isGuess(library, this.settings.locksOf) && { isLibraryGuessed: true }),
      longestHold: this.leaseUse.longest(resource, this.#context.clock.wallMs()),
      paging: this.policyOf(resource).page ? this.reportedLosses.amendPaging(resource, paging) : paging,
      uses: this.#uses.ofResource(resource),
      ...(fixedNames.length > 0 && { fixedNames }),
    };
  }

  /**
   * The locks currently known in Redis, with the policies and statistics needed to find stuck ones. Undefined until
   * Redis has been sampled, and while sampling fails.
   */
  sampled(): SampledStore | undefined {
    return this.sampling?.sampler.state().status === 'ok' ? this.#sampledBy(this.sampling) : undefined;
  }

  /** The key of a recently used lock, as a latin1 string. */
  keyOf(lock: string): string | undefined {
    return this.timelines.read(lock).key ?? this.ledger.heldKeys.keyOf(lock) ?? this.#hotKeys.keyOf(lock);
  }

  /** Leaves out the keys that a reload has moved to another resource. */
  #fixedNames(resource: string): FixedName[] {
    const { store, revealKeys } = this.settings;
    return this.#uses
      .fixedNames(resource)
      .filter(({ key }) => this.sampling?.resourceOf(key) === resource)
      .map(({ key, ...facts }) => ({
        lock: lockId(store, Buffer.from(key, 'latin1')),
        ...(revealKeys && keepKey(key)),
        ...facts,
      }))
      .sort((a, b) => (a.key ?? a.lock).localeCompare(b.key ?? b.lock));
  }

  /** Asks about the key too, because a leader may share its resource with mutexes. */
  #isHeldByDesign(resource: string, lock: string): boolean {
    if (isHeldByDesign(this.policyOf(resource))) return true;
    const key = this.coverage.all.has(resource) ? this.keyOf(lock) : undefined;
    const use = key && this.#uses.ofName(resource, key);
    return use === 'leader' || use === 'expiring';
  }

  #sampledBy(sources: RedisSources): SampledStore {
    return {
      store: this.settings.store,
      sources,
      records: this.coverage.all,
      policyOf: (resource) => this.policyOf(resource),
      uses: this.#uses,
      refused: this.#refused,
      wrongTokens: this.#observed.wrongTokens,
      knowsCalls: (resource) => sources.tracing.state().mode === 'always' && this.#reach.knowsCalls(resource),
      hasReturned: (owner) => this.ledger.hasReturned(owner),
      monoMs: this.#context.clock.monoMs(),
    };
  }

  /** Applies a change of a lock that was found through a change notification or the periodic SCAN. */
  #applyRead(seen: ObservedEvent): void {
    if (seen.kind === 'acquire') this.reportedLosses.clockRead(seen.serverUs);
    if (seen.kind === 'acquire') this.sampling?.blocks.granted(seen.key);
    if (seen.kind === 'release' && seen.owner !== undefined) this.ledger.freed(seen.owner);
    if (seen.kind === 'acquire') this.findings.holderSeen(seen);
    // Treat an expiry as a release if the lock client already reported the release: to enforce a minimum hold time, the
    // client leaves the key to expire.
    const isReturned =
      seen.kind === 'expired' && seen.owner !== undefined && this.ledger.hasReturned(seen.owner);
    const event: ObservedEvent = isReturned ? { ...seen, kind: 'release', outcome: 'released' } : seen;
    const isCounted = countingSource(event, this.coverage) === event.source;
    if (!(isCounted && mayHaveHadNoHolder(event))) this.#context.metrics.recordObserved(event);
    // A sidecar reads a key only while its own clients hold it, so it cannot tell how the holds of others end.
    if (event.reports === 'yes' && this.settings.sampleMode !== 'held') {
      for (const confirmed of this.#marked.read(event)) this.applyObserved(confirmed);
      return;
    }
    if (!isCounted) {
      this.#uses.observed(event, { isReported: true });
      return;
    }
    const trace = this.sampling?.tracing.observed(event) ?? NOT_TRACED;
    this.#observed.read(event, trace);
    for (const confirmed of trace.confirmed) this.applyObserved(confirmed);
  }

  /**
   * Removes the series of resources that `--discover` has merged into one because their key names differ in only one
   * word. A resource with a recent finding keeps its series for now, so that its alert can fire.
   */
  #retireSiblings(): void {
    const { clock, metrics } = this.#context;
    if (this.discovery.selection.siblings.length === 0) return;
    const recent = this.findings.shown().filter(({ foundAtMs }) => clock.wallMs() - foundAtMs < RECENT_MS);
    const troubled = new Set(recent.map(({ resource }) => resource));
    for (const [resource, { key, hasClient }] of this.coverage.all) {
      const joined = key === undefined || hasClient ? undefined : this.sampling?.joinedResourceOf(key);
      if (joined === undefined || joined === resource || troubled.has(resource)) continue;
      metrics.retire(resource, joined);
      this.coverage.retire(resource, joined);
    }
  }

  /** Frees the name, series and record of a resource that `--discover` has evicted. Its findings stay. */
  #removeEvicted(resource: string): void {
    if (this.settings.policies.has(resource) || this.coverage.hasClient(resource)) return;
    for (const table of [this.#context.metrics, this.coverage, this.leaseUse]) table.remove(resource);
  }

  #connect(): void {
    const { settings } = this;
    const { metrics, connect } = this.#context;
    metrics.beginSampling(sampledBy(settings));
    metrics.publishTracing(undefined);
    this.sampling = settings.sampleMode === 'off' ? undefined : connect(settings, this.#samplingPorts());
    if (discovers(settings)) this.sampling?.setFound(this.discovery.selection);
  }

  #publishPolicies(): void {
    this.#context.metrics.setPolicies({ ...policiesOf(this.settings), found: this.discovery.policies });
  }

  #samplingPorts(): SourcePorts {
    const { clock, metrics } = this.#context;
    const { ledger } = this;
    return {
      emit: (event) => this.applyObserved(event),
      heldKeys: ledger.heldKeys,
      uses: this.discovery.uses,
      shortestLeaseMs: (resource) => this.coverage.all.get(resource)?.shortestLeaseMs,
      usesLibrary: (id) => [...this.coverage.all.values()].some(({ library }) => library === id),
      timingNeed: () => timingNeedOf(this.coverage.all.values()),
      countDropped: (table) => metrics.count('exporter_ledger_evicted_total', 1, table),
      trace: {
        largeValues: this.largeValues,
        emit: (event) => this.applyObserved(event),
        traceChanged: (state) => {
          metrics.publishTracing(state);
          this.#reach.modeIs(state.mode);
        },
        countStream: metrics.countTraceStream,
        countCpu: metrics.countTraceCpu,
        countUnfollowed: (reason, resource) => this.#countUnfollowed(reason, resource),
        claimWindow: (resource) => {
          if (!this.#isGuessedToExpire(resource)) return 'lock';
          return this.coverage.of(resource).claimRareWindow(clock.monoMs()) ? 'guess' : 'none';
        },
        countEvicted: () => metrics.count('exporter_ledger_evicted_total', 1, 'trace'),
        isExplained: (owner) => this.#reports.of(owner) === 'end',
        needsNoWindow: (resource) => this.#expiresByDesign(resource),
      },
      port: {
        ...metrics,
        watchWasBlind: (sinceMs) => this.coverage.wasBlind(sinceMs, clock.monoMs()),
        publishSample: (sample) => {
          metrics.publishSample(sample);
          const sampled = this.sampling && this.#sampledBy(this.sampling);
          publishTroubles(sampled, metrics);
          for (const lock of sampled ? waitedLocks(sampled) : []) this.#hotKeys.waitedFor(lock);
          this.#keyJoin.sampled();
        },
        withdrawSample: (reason) => {
          metrics.withdrawSample(reason);
          publishTroubles(undefined, metrics);
          this.#keyJoin.sampleWithdrawn();
        },
      },
      heldPort: {
        heldKeysRead: (readings) => {
          this.#hotKeys.heldKeysRead(readings, clock.monoMs());
          this.#publishAll(ledger.heldKeysRead(readings, clock.monoMs()));
        },
        heldSampleEnded: () => {
          this.#hotKeys.heldSampleEnded(clock.monoMs());
          ledger.heldSampleEnded(clock.monoMs());
        },
        endingLocks: () => ledger.endingLocks(clock.monoMs()),
        leaseEndsRead: (readings) => ledger.leaseEndsRead(readings),
      },
    };
  }

  #tickLater(): void {
    this.#timer = this.#context.clock.setTimer(() => {
      this.#tickLater();
      try {
        this.tick();
      } catch (error) {
        this.#context.onInternalError(error);
      }
    }, TICK_MS);
  }

  /** Calls `apply` for each event and catches its errors, so that the rest of the batch is still applied. */
  #forEach(events: readonly ClientEvent[], apply: (event: ClientEvent, index: number) => void): void {
    events.forEach((event, index) => {
      try {
        apply(event, index);
      } catch (error) {
        this.#context.onInternalError(error, 'client');
      }
    });
  }

  /** Counts an event of a lock client, except for a loss or a late release that Redis has shown first. */
  #countReported(event: ClientEvent, wallMs: number): void {
    const { metrics } = this.#context;
    if (event.kind === 'release') {
      const isCounted =
        event.lost && this.#observed.unreleased.countedOf(event.lock, event.owner)?.lateRelease;
      if (isCounted && this.coverage.of(event.resource).hearing.stoodInAt(event.atMs)) return;
      metrics.recordEvent(isCounted ? { ...event, outcome: 'released' } : event);
      this.leaseUse.add(event, wallMs);
    } else if (!this.#isCountedLoss(event)) metrics.recordEvent(event);
  }

  /** Whether the lock client reports a loss that the exporter has already found in Redis and counted. */
  #isCountedLoss(event: ClientEvent): boolean {
    if (event.kind !== 'lost') return false;
    const { lock, owner } = event;
    return (
      this.ledger.hasReportedLoss(owner) || this.#observed.unreleased.countedOf(lock, owner)?.loss === true
    );
  }

  #expiresByDesign(resource: string): boolean {
    return this.policyOf(resource).kind === 'cron';
  }

  /** The deletions of keys that are not known to be locks are not taken for releases. */
  #isGuessedToExpire(resource: string): boolean {
    const { expired = 0, late = 0 } = this.coverage.all.get(resource)?.habits.whole.counts ?? {};
    if (expired < MIN_ENDS * (1 + late)) return false;
    return this.discovery.isKindInQuestion(resource, false) || this.#uses.kindOf(resource) === 'unknown';
  }

  #meaningOf(expiry: ExpiredEvent): ExpiryMeaning {
    const { settings, discovery } = this;
    const { resource, key } = expiry;
    const meaning = meaningOfExpiry(this.#uses.ofEvent(expiry), {
      kind: this.policyOf(resource).kind,
      isKindLearned: discovers(settings) && !settings.policies.has(resource),
      isKindInQuestion: discovery.isKindInQuestion(resource, this.sampling?.isNamedByUser(key) === false),
      wasMutex: discovery.wasMutex(resource),
      isNormallyReleased: this.#uses.isNormallyReleased(expiry),
    });
    return meaning !== 'meant' && this.#marked.mayBeMinimumHold(expiry) ? 'guessed' : meaning;
  }

  /** Keys that may be meant to expire get few windows. They are not counted, because the alert would fire forever. */
  #countUnfollowed(reason: UnfollowedReason, resource: string): void {
    if (reason === 'short_wait') return;
    this.#reach.unfollowed(resource);
    const { policy, isGuessedToExpire } = this.policyFacts(resource);
    if (!isGuessedToExpire && (reason !== 'time_share' || policy.kind !== 'unknown'))
      this.#context.metrics.countUnfollowed(reason);
  }

  #detect(event: ClientEvent, batch: BatchFacts): readonly (Finding | Loss)[] {
    const findings = this.ledger.applyEvent(event, batch);
    const loss = event.kind === 'lost' ? this.ledger.describeLoss(event, batch) : undefined;
    if (loss === undefined) return findings;
    if (!this.#isCountedLoss(event)) return [loss, ...findings];
    this.findings.complete(loss);
    return findings;
  }

  #note(lock: string, entry: TimelineEntry, key?: string): void {
    this.timelines.add(lock, entry, key);
    for (const { evidence } of this.findings.followed(lock)) evidence.note(entry);
  }

  readonly #publishAll = (findings: readonly (Finding | Loss)[]): void => {
    for (const finding of findings) this.#publish(finding);
  };

  /**
   * Adds a finding to the list and the log. Also counts it and adds it to the lock's timeline, except for kind `lost`,
   * where {@link applyEvents} has already done both.
   */
  #publish(finding: Finding | Loss): void {
    const { clock, metrics } = this.#context;
    const wallMs = clock.wallMs();
    if (
      finding.kind === 'ghost_holder' &&
      this.#observed.unreleased.countedOf(finding.lock, finding.holder.owner)?.loss
    )
      return;
    if (finding.kind !== 'lost') {
      metrics.recordFinding(finding);
      this.#noteFinding(finding, wallMs);
    }
    const news = this.findings.add(finding, wallMs);
    if (news) this.#findingLog.write(news, clock.monoMs());
  }

  #noteFinding(finding: Finding, wallMs: number): void {
    const { lock } = finding;
    const copies = [
      this.timelines.read(lock),
      ...this.findings.followed(lock).map(({ evidence }) => evidence),
    ];
    const isAmended = copies.some(({ entries }) => amendEntries(entries, finding, wallMs));
    if (finding.kind !== 'overlap_other' && !(isAmended && finding.kind === 'split_brain'))
      this.#note(lock, entryOfFinding(finding, wallMs));
  }

  #updateCoverage(nowMs: number): void {
    const { coverage, sampling } = this;
    const watches = (key: string) => sampling?.watch.watches(key) ?? false;
    const mode = sampling?.tracing.state().mode ?? 'off';
    const reach = sampling?.tracing.reach();
    const isSpent = reach === 'no_cpu' || reach === 'no_time';
    this.#reach.modeIs(mode);
    coverage.tick(nowMs, {
      isSweeping: this.settings.sampleMode !== 'held' && sampling?.sampler.state().status === 'ok',
      selects: (key) => sampling?.selects(key) ?? false,
      watches,
      watchedSinceMs: (key) => sampling?.watchedSinceMs(key),
      traces: (resource, key) => this.#reach.sourcesOf(resource, mode, { isWatched: watches(key), isSpent }),
    });
    this.#context.metrics.publishSources(
      coverage.shown().flatMap(([name, { sources = [] }]) => sources.map((one) => [name, one] as const)),
      (resource) => coverage.of(resource).library,
      (library) => isGuess(library, this.settings.locksOf),
    );
    this.history.tick(nowMs);
    this.#paging.tick(nowMs);
  }

  #countEvicted(): void {
    const evicted = { ...this.ledger.size().evicted, timeline: this.timelines.evicted };
    for (const [table, total] of Object.entries(evicted)) {
      const more = total - (this.#countedEvictions.get(table) ?? 0);
      this.#context.metrics.count('exporter_ledger_evicted_total', more, table);
      this.#countedEvictions.set(table, total);
    }
  }
}

/** Whether watch and trace count such an event themselves, while they stand in for a client that is not heard. */
function isShownByRedis(event: ClientEvent): boolean {
  return (
    'outcome' in event && ['acquired', 'contended', 'timeout', 'renewed', 'released'].includes(event.outcome)
  );
}
