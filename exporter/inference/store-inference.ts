import { z } from 'zod';
import type { ClientEvent, ObservedEvent } from '../model/events.js';
import type { GivenUp } from '../model/source-states.js';
import { NOT_TRACED } from '../model/traced-events.js';
import { saveHold } from '../sources/keys/saved-hold.js';
import type { Followers, SampledRedis } from '../sources/redis-sources.js';
import type { RedisEvents } from '../store/events/redis-events.js';
import type { FollowedEvent, Inference, InferenceReach } from '../store/inference-port.js';
import type { StoreState } from '../store/state.js';
import { savedDiscoverySchema } from './discovery/saved-discovery.js';
import { makeDiscovery } from './discovery/setup.js';
import type { StoreDiscovery } from './discovery/store-discovery.js';
import type { HoldsContext } from './holds/context.js';
import { awaitEarlierHolders } from './holds/earlier-expiries.js';
import { timingNeedOf } from './holds/evidence.js';
import { ShownHolds } from './holds/shown-holds.js';
import { TraceReach } from './holds/trace-reach.js';
import { TracedHolds } from './holds/traced-holds.js';
import { UnknownEnds } from './holds/unknown-ends.js';
import { WatchedHolds } from './holds/watched-holds.js';
import { WrongTokens } from './holds/wrong-tokens.js';
import type { Load } from './overload/overload.js';
import { LoadShedding } from './overload/shedding.js';
import { reachOf } from './reach.js';
import type { InferencePorts, InferenceSources } from './sources.js';
import { isSpent, type TracePort, type UnfollowedReason } from './trace/events.js';
import { LargeValues, savedLargeValueSchema } from './trace/large-values.js';

/** Maximum number of open holds in the state file, which is rewritten every few seconds. The oldest holds are kept. */
const MAX_SAVED_HOLDS = 2000;

const savedSchema = z.object({
  finds: savedDiscoverySchema.optional(),
  largeValue: savedLargeValueSchema.optional(),
});

interface StoreInferenceOptions {
  readonly connect: (redis: SampledRedis, ports: InferencePorts) => InferenceSources;
  /** Called each time `--discover` has searched Redis for lock keys and the result is applied. */
  readonly onDiscoveryReport: () => void;
  /** Whether this kind of work is currently suspended because the exporter is short of CPU. Default never. */
  readonly givesUp?: (work: GivenUp) => boolean;
}

/**
 * Infers what happens to the locks of one store (monitored database) from change notifications (`watch`), MONITOR
 * (`trace`) and CLIENT LIST. This class creates the parts that do so, and connects them to the store's state and
 * metrics.
 */
export class StoreInference implements Inference {
  readonly state: StoreState;
  readonly reach: InferenceReach;
  readonly discovery: StoreDiscovery;
  readonly wrongTokens = new WrongTokens();
  readonly traced: TracedHolds;
  readonly shedding: LoadShedding;
  readonly #watched: WatchedHolds;
  readonly #shown: ShownHolds;
  readonly #holds: HoldsContext;
  readonly #options: StoreInferenceOptions;
  readonly #largeValues: LargeValues;
  #sources: InferenceSources | undefined;

  constructor(state: StoreState, events: RedisEvents, options: StoreInferenceOptions) {
    const { clock, coverage, metrics } = state;
    this.state = state;
    this.#options = options;
    this.#largeValues = new LargeValues(clock);
    this.discovery = makeDiscovery(state, options.onDiscoveryReport);
    this.#holds = {
      state,
      events,
      reach: new TraceReach({
        coverage,
        metrics,
        monoMs: () => clock.monoMs(),
        needsNoWindow: (resource) => this.#expiresByDesign(resource),
      }),
      unknownEnds: new UnknownEnds({
        count: metrics.countUnknownEnd,
        tracedSinceUs: (key) => this.sources?.tracing.tracedSinceUs(key),
        onReleased: (release, { isTraced }) => {
          metrics.recordObserved(release);
          events.observed.learn(release);
          if (!isTraced) events.observed.count(release);
        },
      }),
      wrongTokens: this.wrongTokens,
      connections: () => this.sources?.connections,
      canTrace: () => this.#canTrace(),
      lastStallOf: (key) => this.sources?.watch.lastStallOf(key),
      isDeletedLikeData: (resource) => this.discovery.unlisted(resource)?.isLikeData === true,
    };
    this.#watched = new WatchedHolds(this.#holds);
    this.traced = new TracedHolds(this.#holds);
    this.shedding = new LoadShedding(state, options.givesUp ?? (() => false));
    this.#shown = new ShownHolds(this.#holds, {
      isTracedAlways: () => this.sources?.tracing.state().mode === 'always',
      traceLagMs: () => this.sources?.tracing.backlog().lagMs ?? 0,
      isUncounted: (resource) => this.shedding.uncounted.has(resource),
      onStep: (step) => this.#watched.liveHolders.changeRead(step),
    });
    this.reach = reachOf(state, this.#holds.reach, () => this.sources);
  }

  /** The readers of change notifications, MONITOR and CLIENT LIST. Undefined while the store does not read Redis. */
  get sources(): InferenceSources | undefined {
    return this.state.sampling && this.#sources;
  }

  get load(): Load {
    const { watch, tracing } = this.sources ?? {};
    const { lagMs = 0, bytes: backlogBytes = 0 } = tracing?.backlog() ?? {};
    return { lagMs: Math.max(lagMs, watch?.lagMs ?? 0), backlogBytes, changes: this.shedding.changes };
  }

  connect(redis: SampledRedis): Followers {
    const { clock, coverage, metrics } = this.state;
    const isFirst = this.#sources === undefined;
    const sources = this.#options.connect(redis, {
      watch: {
        watchChanged: metrics.watchChanged,
        watchWasBlind: (sinceMs) => coverage.wasBlind(sinceMs, clock.monoMs()),
      },
      trace: this.#tracePort(),
      uses: this.discovery.uses,
      shown: this.#shown,
      shedding: this.shedding,
      timingNeed: () => timingNeedOf(coverage.all.values()),
      countUnchecked: () => metrics.count('exporter_ledger_evicted_total', 1, 'connections'),
    });
    if (this.sources) sources.watch.inherit(this.sources.watch);
    this.#sources = sources;
    const start = () => {
      sources.start();
      if (isFirst) awaitEarlierHolders(this.state, this.#holds.events.unreleased, sources.tracing);
    };
    return { ...sources, start };
  }

  follow(event: ObservedEvent): FollowedEvent {
    const trace = this.sources?.tracing.observed(event) ?? NOT_TRACED;
    return {
      apply: (read) => this.#watched.apply(read, trace),
      applyIfAlive: (expiry, isUnexplained) => this.#watched.applyIfAlive(expiry, trace, isUnexplained),
      done: () => {
        for (const confirmed of trace.confirmed) this.traced.apply(confirmed);
      },
    };
  }

  reported(event: ClientEvent, ageMs: number): void {
    this.#shown.reported(event, ageMs);
  }

  freedByPerson(owner: string): void {
    this.#watched.liveHolders.runs.freedByPerson(owner, this.state.clock.monoMs());
  }

  settingsChanged(): void {
    this.discovery.reconfigure(this.state.settings);
  }

  tick(nowMs: number): void {
    this.#watched.liveHolders.tick(nowMs);
    this.traced.ends.tick(nowMs);
    this.#holds.unknownEnds.tick(nowMs);
    this.#holds.reach.modeIs(this.sources?.tracing.state().mode ?? 'off');
    this.shedding.tick(nowMs);
    this.#shown.tick(nowMs);
  }

  /**
   * Returns the content for the state file. Open holds contain key names, so they are saved only with `--reveal-keys`.
   */
  save(): object {
    const { settings, clock } = this.state;
    const open = settings.revealKeys ? [...(this.sources?.watch.openHolds() ?? [])] : [];
    const oldest = open
      .sort((a, b) => a.key.heldSince.monoMs - b.key.heldSince.monoMs)
      .slice(0, MAX_SAVED_HOLDS);
    return {
      finds: this.discovery.save(),
      holds: oldest.flatMap((hold) => saveHold(hold, clock) ?? []),
      omittedHolds: open.length - oldest.length,
      largeValue: this.#largeValues.saved,
    };
  }

  restore(content: object): boolean {
    const { data: saved } = savedSchema.safeParse(content);
    if (saved === undefined) return false;
    this.#largeValues.saved ??= saved.largeValue;
    if (saved.finds) this.discovery.restore(saved.finds);
    for (const { name, example } of this.discovery.view()?.resources ?? []) {
      const record = this.state.coverage.of(name);
      record.key = example;
      record.traced();
    }
    return true;
  }

  #tracePort(): TracePort {
    const { clock, coverage, metrics, policies, reports } = this.state;
    return {
      largeValues: this.#largeValues,
      emit: (event) => {
        this.traced.apply(event);
        this.#shown.traced(event);
      },
      streamEnded: () => {
        this.#shown.review();
        this.sources?.watch.readPostponed();
      },
      traceChanged: (trace) => {
        metrics.publishTracing(trace);
        this.#holds.reach.modeIs(trace.mode);
      },
      countStream: metrics.countTraceStream,
      countCpu: metrics.countTraceCpu,
      countUnfollowed: (reason, resource) => this.#countUnfollowed(reason, resource),
      claimWindow: (resource) => {
        if (!policies.isGuessedToExpire(resource)) return 'lock';
        return coverage.of(resource).claimRareWindow(clock.monoMs()) ? 'guess' : 'none';
      },
      countEvicted: () => metrics.count('exporter_ledger_evicted_total', 1, 'trace'),
      isExplained: (owner) => reports.of(owner) === 'end',
      needsNoWindow: (resource) => this.#expiresByDesign(resource),
    };
  }

  #canTrace(): boolean {
    const tracing = this.sources?.tracing;
    return tracing !== undefined && tracing.state().mode !== 'off' && !isSpent(tracing.reach());
  }

  #expiresByDesign(resource: string): boolean {
    return this.state.policies.of(resource).kind === 'cron';
  }

  /**
   * Records that a lock expired and MONITOR was not kept open to see whether its holder comes back. The metric leaves
   * out keys that may be meant to expire: MONITOR is deliberately seldom opened for them, so the metric's alert would
   * fire forever.
   */
  #countUnfollowed(reason: UnfollowedReason, resource: string): void {
    if (reason === 'short_wait') return;
    this.#holds.reach.unfollowed(resource);
    const { policy, isGuessedToExpire } = this.state.policies.factsOf(resource);
    if (!isGuessedToExpire && (reason !== 'time_share' || policy.kind !== 'unknown'))
      this.state.metrics.countUnfollowed(reason);
  }
}
