import { checkMs, invalidOption } from '../options/option-checks.js';

/** These options decide when the client refuses a resource's acquires without asking Redis. */
export interface SheddingOptions {
  /** Shedding begins when recent holds use this fraction of their lease on average: 0.1 to 10. Default 0.8. */
  startAt?: number | undefined;
  /**
   * Shedding ends when the average falls below this fraction. Keep it below `startAt`, so that shedding does not flap.
   * Default 0.6. If three quarters of `startAt` is less than 0.6, that is the default.
   */
  stopAt?: number | undefined;
  /** Number of holds to measure before refusing any call, 1 to 1000. Default 10. */
  minHolds?: number | undefined;
  /**
   * While shedding, the client admits one call in each such interval, to measure the hold time: 1 to 600,000 ms.
   * Default 1000.
   */
  probeEveryMs?: number | undefined;
  /** The resources whose acquires may be shed. Default: all. At most 500 are tracked. */
  resources?: readonly string[] | undefined;
}

/** Maximum number of tracked resources. Further resources are never refused. */
const MAX_WATCHED = 500;
/** Weight of the latest hold in the average: about the last ten holds count. */
const WEIGHT = 0.2;

interface ResourceLoad {
  holds: number;
  averageUse: number;
  refuses: boolean;
  nextProbeMs: number;
}

/**
 * Refuses acquires of a resource while its work takes nearly as long as the lease. It keeps a moving average, per
 * resource, of the largest fraction of a lease that each hold used. Without renewals, that fraction is hold time ÷
 * lease.
 */
export class LoadShedding {
  readonly #startAt: number;
  readonly #stopAt: number;
  readonly #minHolds: number;
  readonly #probeEveryMs: number;
  readonly #resources: ReadonlySet<string> | undefined;
  readonly #loads = new Map<string, ResourceLoad>();

  /** @throws RedisLockError `invalid_option` */
  constructor(options: SheddingOptions) {
    const {
      startAt = 0.8,
      stopAt = Math.min(0.6, startAt * 0.75),
      minHolds = 10,
      probeEveryMs = 1000,
    } = options;
    this.#startAt = checkRange('shedding.startAt', startAt, 0.1, 10);
    this.#stopAt = checkRange('shedding.stopAt', stopAt, 0, startAt);
    this.#minHolds = checkRange('shedding.minHolds', minHolds, 1, 1000);
    this.#probeEveryMs = checkMs('shedding.probeEveryMs', probeEveryMs, 1, 600_000);
    this.#resources = options.resources && new Set(options.resources);
  }

  /**
   * Decides whether a call may start, and returns its first lock that is refused. While a resource is shed, one call per
   * `probeEveryMs` is admitted as a probe. A refused call uses up no probe.
   */
  refuse<Lock extends { readonly resource: string }>(
    locks: readonly Lock[],
    nowMs: number,
  ): Lock | undefined {
    const loads = locks.map(({ resource }) => this.#loads.get(resource));
    const at = loads.findIndex((load) => load?.refuses && nowMs < load.nextProbeMs);
    if (at >= 0) return locks[at];
    for (const load of loads) if (load?.refuses) load.nextProbeMs = nowMs + this.#probeEveryMs;
    return undefined;
  }

  /** Adds a finished hold to the average. @param use largest fraction of a lease that the hold used */
  observe(resource: string, use: number, nowMs: number): void {
    if (this.#resources !== undefined && !this.#resources.has(resource)) return;
    const load = this.#loads.get(resource) ?? this.#watch(resource);
    if (load === undefined) return;
    load.averageUse = load.holds === 0 ? use : load.averageUse + WEIGHT * (use - load.averageUse);
    load.holds = Math.min(load.holds + 1, this.#minHolds);
    this.#judge(load, nowMs);
  }

  #watch(resource: string): ResourceLoad | undefined {
    if (this.#loads.size >= MAX_WATCHED) return undefined;
    const load = { holds: 0, averageUse: 0, refuses: false, nextProbeMs: 0 };
    this.#loads.set(resource, load);
    return load;
  }

  #judge(load: ResourceLoad, nowMs: number): void {
    if (load.refuses) {
      load.refuses = load.averageUse >= this.#stopAt;
    } else if (load.holds >= this.#minHolds && load.averageUse >= this.#startAt) {
      load.refuses = true;
      load.nextProbeMs = nowMs + this.#probeEveryMs;
    }
  }
}

function checkRange(name: string, value: number, min: number, max: number): number {
  if (typeof value === 'number' && value >= min && value <= max) return value;
  throw invalidOption(`${name} must be a number from ${min} to ${max}`);
}
