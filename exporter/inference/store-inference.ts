import { z } from 'zod';
import type { Source } from '../model/events.js';
import type { SampledRedis } from '../sources/redis-sources.js';
import type { Inference } from '../store/inference-port.js';
import type { StoreState } from '../store/state.js';
import { type InferredEvidence, timingNeedOf } from '../store/watch/late-holders.js';
import type { StoreWatch } from '../store/watch/store-watch.js';
import { savedDiscoverySchema } from './discovery/saved-discovery.js';
import { makeDiscovery } from './discovery/setup.js';
import type { StoreDiscovery } from './discovery/store-discovery.js';
import { inferredEvidence } from './holds/evidence.js';
import { TraceReach } from './holds/trace-reach.js';
import { TracedHolds } from './holds/traced-holds.js';
import { WrongTokens } from './holds/wrong-tokens.js';
import type { InferencePorts, InferenceSources } from './sources.js';
import { isSpent, type TracePort, type UnfollowedReason } from './trace/events.js';
import { LargeValues, savedLargeValueSchema } from './trace/large-values.js';

const savedSchema = z.object({
  finds: savedDiscoverySchema.optional(),
  largeValue: savedLargeValueSchema.optional(),
});

interface StoreInferenceOptions {
  readonly connect: (redis: SampledRedis, ports: InferencePorts) => InferenceSources;
  /** Called each time `--discover` has searched Redis for lock keys and the result is applied. */
  readonly onDiscoveryReport: () => void;
}

/** Connects the trace (MONITOR), discovery and the check of connections (CLIENT LIST) to one store and its watch. */
export class StoreInference implements Inference {
  readonly state: StoreState;
  readonly reach: TraceReach;
  readonly discovery: StoreDiscovery;
  readonly wrongTokens = new WrongTokens();
  readonly traced: TracedHolds;
  readonly #watch: StoreWatch;
  readonly #options: StoreInferenceOptions;
  readonly #largeValues: LargeValues;
  #sources: InferenceSources | undefined;

  constructor(watch: StoreWatch, options: StoreInferenceOptions) {
    const { state, events, unknownEnds } = watch;
    const { clock, coverage, metrics } = state;
    this.state = state;
    this.#watch = watch;
    this.#options = options;
    this.#largeValues = new LargeValues(clock);
    this.discovery = makeDiscovery(state, options.onDiscoveryReport);
    this.reach = new TraceReach({
      coverage,
      metrics,
      monoMs: () => clock.monoMs(),
      needsNoWindow: (resource) => this.#expiresByDesign(resource),
    });
    if (state.sampling?.watch) this.reach.wasOff();
    this.traced = new TracedHolds({
      state,
      events,
      unknownEnds,
      reach: this.reach,
      wrongTokens: this.wrongTokens,
      isDeletedLikeData: (resource) => this.discovery.unlisted(resource)?.isLikeData === true,
    });
  }

  get tracing(): InferenceSources['tracing'] {
    return this.state.sampling && this.#sources?.tracing;
  }

  get connections(): InferenceSources['connections'] {
    return this.state.sampling && this.#sources?.connections;
  }

  connect(redis: SampledRedis): InferenceSources {
    const { coverage, metrics } = this.state;
    this.#sources = this.#options.connect(redis, {
      port: this.#tracePort(),
      uses: this.discovery.uses,
      watches: (key) => this.state.sampling?.watch?.watches(key) ?? false,
      givesUp: this.#watch.shedding.givesUp,
      timingNeed: () => timingNeedOf(coverage.all.values()),
      countUnchecked: () => metrics.count('exporter_ledger_evicted_total', 1, 'connections'),
    });
    return this.#sources;
  }

  settingsChanged(): void {
    this.discovery.reconfigure(this.state.settings);
  }

  tick(nowMs: number): void {
    this.traced.ends.tick(nowMs);
    this.reach.modeIs(this.tracing?.state().mode ?? 'off');
  }

  canTrace(): boolean {
    const { tracing } = this;
    return tracing !== undefined && tracing.state().mode !== 'off' && !isSpent(tracing.reach());
  }

  sourcesOf(resource: string, { isWatched }: { readonly isWatched: boolean }): readonly Source[] {
    const limits = { isWatched, isSpent: isSpent(this.tracing?.reach()) };
    return this.reach.sourcesOf(resource, this.tracing?.state().mode ?? 'off', limits);
  }

  evidenceOf(resource: string): InferredEvidence {
    const { clock, coverage, history, sampling } = this.state;
    const record = coverage.of(resource);
    return inferredEvidence(record, {
      isReplica: sampling?.watch?.isOnReplica === true,
      windowReach: this.tracing?.reach(),
      isNormallyReleased: record.habits.isAnyReleased(clock.wallMs()),
      periodMs: history.periodMs(clock.monoMs()),
      connections: this.connections,
      hasUnfollowed: this.reach.hasUnfollowed(resource),
    });
  }

  save(): object {
    return { finds: this.discovery.save(), largeValue: this.#largeValues.saved };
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
        this.#watch.shown.traced(event, this.tracing?.backlog().lagMs ?? 0);
      },
      streamEnded: () => {
        this.#watch.shown.review();
        this.state.sampling?.watch?.readPostponed();
      },
      traceChanged: (trace) => {
        metrics.publishTracing(trace);
        this.reach.modeIs(trace.mode);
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
    this.reach.unfollowed(resource);
    const { policy, isGuessedToExpire } = this.state.policies.factsOf(resource);
    if (!isGuessedToExpire && (reason !== 'time_share' || policy.kind !== 'unknown'))
      this.state.metrics.countUnfollowed(reason);
  }
}
