import type { ObservedEvent, Source } from '../../model/events.js';
import { isRevealedWhole } from '../../model/revealed.js';
import type { GivenUp } from '../../model/source-states.js';
import { NOT_TRACED } from '../../model/traced-events.js';
import { saveHold } from '../../sources/keys/saved-hold.js';
import type { Followers, SampledRedis } from '../../sources/redis-sources.js';
import type { Load } from '../../sources/watch/overload.js';
import type { WatchPorts } from '../../sources/watch/setup.js';
import type { RedisEvents } from '../events/redis-events.js';
import type { LateHolderEvidence } from '../resources/paging.js';
import type { StoreState } from '../state.js';
import { awaitEarlierHolders } from './earlier-expiries.js';
import { lateHolderEvidence, timingNeedOf } from './late-holders.js';
import { LoadShedding } from './shedding.js';
import { ShownHolds } from './shown-holds.js';
import { UnknownEnds } from './unknown-ends.js';
import type { FollowedEvent, Watched } from './watched.js';
import { WatchedHolds } from './watched-holds.js';

/** Maximum number of open holds in the state file, which is rewritten every few seconds. The oldest holds are kept. */
const MAX_SAVED_HOLDS = 2000;

interface StoreWatchOptions {
  readonly connect: (redis: SampledRedis, ports: WatchPorts) => Followers;
  /** Whether this kind of work is currently suspended because the exporter is short of CPU. */
  readonly givesUp: (work: GivenUp) => boolean;
}

/** Connects the watch (change notifications) of one store to the parts that judge and count what it reads. */
export class StoreWatch implements Watched {
  readonly state: StoreState;
  readonly events: RedisEvents;
  readonly shedding: LoadShedding;
  readonly unknownEnds: UnknownEnds;
  readonly shown: ShownHolds;
  readonly #holds: WatchedHolds;
  readonly #connect: StoreWatchOptions['connect'];
  #selection: SampledRedis['selection'] | undefined;

  constructor(state: StoreState, events: RedisEvents, options: StoreWatchOptions) {
    this.state = state;
    this.events = events;
    this.#connect = options.connect;
    this.shedding = new LoadShedding(state, options.givesUp);
    this.unknownEnds = new UnknownEnds({
      count: state.metrics.countUnknownEnd,
      tracedSinceUs: (key) => state.inference?.tracing?.tracedSinceUs(key),
      onReleased: (release, { isTraced }) => {
        state.metrics.recordObserved(release);
        events.observed.learn(release);
        if (!isTraced) events.observed.count(release);
      },
    });
    this.#holds = new WatchedHolds(this);
    this.shown = new ShownHolds(this, {
      isUncounted: (resource) => this.shedding.uncounted.has(resource),
      onStep: (step) => this.#holds.liveHolders.changeRead(step),
    });
  }

  get load(): Load {
    const { sampling, inference } = this.state;
    const { lagMs = 0, bytes: backlogBytes = 0 } = inference?.tracing?.backlog() ?? {};
    return {
      lagMs: Math.max(lagMs, sampling?.watch?.lagMs ?? 0),
      backlogBytes,
      changes: this.shedding.changes,
    };
  }

  /** Sets up the watch, and the inference if there is one. Called again when the store reconnects. */
  connect(redis: SampledRedis): Followers {
    const { clock, coverage, metrics, sampling, inference } = this.state;
    const isFirst = this.#selection === undefined;
    const followers = this.#connect(redis, {
      port: {
        watchChanged: metrics.watchChanged,
        watchWasBlind: (sinceMs) => coverage.wasBlind(sinceMs, clock.monoMs()),
      },
      readPolicy: this.shown,
      shedding: this.shedding,
      needsCloseTiming: () =>
        timingNeedOf(coverage.all.values()) === 'decisive' || inference?.connections?.countsClosely === true,
      onStranded: (hold) => inference?.tracing?.awaitStranded(hold),
    });
    const inferred = inference?.connect(redis);
    if (sampling?.watch) followers.watch.inherit(sampling.watch);
    this.#selection = redis.selection;
    return {
      watch: followers.watch,
      emit: (event) => {
        if (event.kind === 'acquire') this.shown.read(event, redis.view.get(event.key));
        followers.emit(event);
      },
      start: () => {
        followers.start();
        inferred?.start();
        if (isFirst) awaitEarlierHolders(this.state, this.events.unreleased);
      },
      stop: async () => void (await Promise.all([followers.stop(), inferred?.stop()])),
    };
  }

  /** Takes an event that was read from Redis. Returns the functions that have it counted. */
  follow(event: ObservedEvent): FollowedEvent {
    const { inference } = this.state;
    const trace = inference?.tracing?.observed(event) ?? NOT_TRACED;
    return {
      apply: (read) => this.#holds.apply(read, trace),
      applyIfAlive: (expiry, isUnexplained) => this.#holds.applyIfAlive(expiry, trace, isUnexplained),
      done: () => {
        for (const confirmed of trace.confirmed) inference?.traced.apply(confirmed);
      },
    };
  }

  freedByPerson(owner: string): void {
    this.#holds.liveHolders.runs.freedByPerson(owner, this.state.clock.monoMs());
  }

  /** The ways in which a resource is monitored between scans. They are determined from one example key. */
  sourcesOf(resource: string, key: string): readonly Source[] {
    const isWatched = this.state.sampling?.watch?.watches(key) ?? false;
    const traced = this.state.inference?.sourcesOf(resource, { isWatched }) ?? [];
    return isWatched ? [...traced, 'watch'] : traced;
  }

  /** Monotonic time since which every change of the key is read. Undefined unless the user's own settings select it. */
  watchedSinceMs(key: string): number | undefined {
    return this.#selection?.isGiven(key) ? this.state.sampling?.watch?.watchedSinceMs(key) : undefined;
  }

  lateHolders(resource: string): LateHolderEvidence {
    const { coverage, settings, inference } = this.state;
    const isTraceAsked = settings.trace !== 'off';
    return lateHolderEvidence(coverage.of(resource), { ...inference?.evidenceOf(resource), isTraceAsked });
  }

  tick(nowMs: number): void {
    this.#holds.liveHolders.tick(nowMs);
    this.state.inference?.tick(nowMs);
    this.unknownEnds.tick(nowMs);
    this.shedding.tick(nowMs);
    this.shown.tick(nowMs);
  }

  /**
   * Returns the open holds for the state file. A hold can be read again only by its whole key, so it is saved only if
   * that key is revealed. The periodic SCAN finds the other holds again after a restart.
   */
  save(): object {
    const { settings, clock, sampling } = this.state;
    const all = settings.revealKeys ? [...(sampling?.watch?.openHolds() ?? [])] : [];
    const open = all.filter(({ key }) => isRevealedWhole(key.name, settings));
    const oldest = open
      .sort((a, b) => a.key.heldSince.monoMs - b.key.heldSince.monoMs)
      .slice(0, MAX_SAVED_HOLDS);
    return {
      holds: oldest.flatMap((hold) => saveHold(hold, clock) ?? []),
      omittedHolds: open.length - oldest.length,
    };
  }
}
