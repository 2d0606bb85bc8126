import { discovers } from '../../config/settings.js';
import { MS_PER_SECOND, sumBy } from '../../model/basics.js';
import { GIVEN_UP, type GivenUp } from '../../model/source-states.js';
import { MAX_RESOURCES } from '../../store/records/coverage.js';
import type { StoreState } from '../../store/state.js';
import type { WatchShedding } from '../watch/follower.js';

/** A resource is among the busiest with this many changes a second, and this share of the mean of those in use. */
const BUSY = { leastRate: 5, meanShare: 0.5 };
const NONE: ReadonlySet<string> = new Set();
const HINT =
  'scrapes, clients’ events and reported losses go on, and the work returns by itself; give the exporter more CPU';

/** Applies the process's overload to one store: chooses its busiest resources, and says what it has given up. */
export class LoadShedding implements WatchShedding {
  /** Changes of locks since the start. */
  changes = 0;
  uncounted = NONE;
  unfollowed = NONE;
  /** The work that this store would do, and has given up. */
  givenUp: readonly GivenUp[] = [];
  /** Monotonic time at which any was last given up. */
  lastMs = Number.NEGATIVE_INFINITY;
  readonly givesUp: (work: GivenUp) => boolean;
  readonly #state: StoreState;
  readonly #counts = new Map<string, number>();
  #countedMs: number;
  #busiest: readonly string[] = [];

  constructor(state: StoreState, givesUp: (work: GivenUp) => boolean) {
    this.#state = state;
    this.givesUp = givesUp;
    this.#countedMs = state.clock.monoMs();
  }

  changed(resource: string): void {
    const before = this.#counts.get(resource);
    this.changes += 1;
    if (before !== undefined || this.#counts.size < MAX_RESOURCES)
      this.#counts.set(resource, (before ?? 0) + 1);
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    const counts = [...this.#counts];
    const least = Math.max(
      (BUSY.leastRate * (nowMs - this.#countedMs)) / MS_PER_SECOND,
      (BUSY.meanShare * sumBy(counts, ([, count]) => count)) / counts.length,
    );
    this.#busiest = counts.flatMap(([resource, count]) => (count >= least ? resource : []));
    this.#counts.clear();
    this.#countedMs = nowMs;
    this.update();
  }

  /** Call it when the overload has changed. */
  update(): void {
    const { settings, coverage, metrics, clock } = this.#state;
    const before = this.uncounted;
    this.uncounted = this.givesUp('counts') ? withAll(before, this.#busiest) : NONE;
    this.unfollowed = this.givesUp('following') ? this.uncounted : NONE;
    for (const resource of [...before, ...this.uncounted]) {
      const record = coverage.all.get(resource);
      if (record) record.isUncounted = this.uncounted.has(resource);
    }
    if (before.size + this.uncounted.size > 0)
      metrics.withholdTraffic([...this.uncounted].filter((resource) => !coverage.hasClient(resource)));
    const applies: Record<GivenUp, boolean> = {
      search: discovers(settings),
      stream: settings.trace === 'auto' || settings.trace === 'always',
      counts: this.uncounted.size > 0,
      following: this.unfollowed.size > 0,
    };
    const givenUp = (Object.keys(applies) as GivenUp[]).filter((work) => applies[work] && this.givesUp(work));
    if (givenUp.length + this.givenUp.length > 0) this.lastMs = clock.monoMs();
    this.#log(givenUp);
    this.givenUp = givenUp;
  }

  #log(givenUp: readonly GivenUp[]): void {
    const { log } = this.#state;
    for (const work of givenUp.filter((one) => !this.givenUp.includes(one))) {
      const isOfResources = work === 'counts' || work === 'following';
      const resources = isOfResources ? [...this.uncounted].join(' ') : undefined;
      log.warn(`the exporter is short of CPU, and gives up ${GIVEN_UP[work]}`, { resources, hint: HINT });
    }
    for (const work of this.givenUp.filter((one) => !givenUp.includes(one)))
      log.info(`the exporter has CPU to spare, and resumes ${GIVEN_UP[work]}`);
  }
}

/** A resource stays given up for as long as the step lasts. The set stays the same object unless it grows. */
function withAll(known: ReadonlySet<string>, more: readonly string[]): ReadonlySet<string> {
  return more.every((resource) => known.has(resource)) ? known : new Set([...known, ...more]);
}
