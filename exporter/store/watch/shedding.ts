import { discovers } from '../../config/settings.js';
import { MS_PER_SECOND, sumBy } from '../../model/basics.js';
import { GIVEN_UP, type GivenUp } from '../../model/source-states.js';
import type { WatchShedding } from '../../sources/watch/follower.js';
import { MAX_RESOURCES } from '../resources/coverage.js';
import type { StoreState } from '../state.js';

/**
 * A resource counts as busy if it has at least `leastRate` changes per second, and at least `meanShare` of the mean
 * rate of all resources that changed.
 */
const BUSY = { leastRate: 5, meanShare: 0.5 };
const NONE: ReadonlySet<string> = new Set();
const HINT =
  'scrapes, clients’ events and reported losses go on, and the work returns by itself; give the exporter more CPU';

/**
 * Sheds load in one store (monitored database) while the exporter is short of CPU. It chooses the busy resources whose
 * holds are no longer counted or read, and logs which work is suspended.
 */
export class LoadShedding implements WatchShedding {
  /** Changes of locks since the start. */
  changes = 0;
  uncounted = NONE;
  unfollowed = NONE;
  /** The kinds of work that are suspended now, limited to those that this store would otherwise do. */
  givenUp: readonly GivenUp[] = [];
  /** Latest monotonic time at which any work of this store was in a suspended state. */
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

  /** Determines the busiest resources from the changes since the last call. Call it every second. */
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

  /** Applies the process's current overload level to this store. Call it when that level has changed. */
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

/**
 * Returns `known` plus `more`. It removes nothing, so a resource stays suspended until that kind of work resumes.
 * Returns the same object if nothing is new.
 */
function withAll(known: ReadonlySet<string>, more: readonly string[]): ReadonlySet<string> {
  return more.every((resource) => known.has(resource)) ? known : new Set([...known, ...more]);
}
