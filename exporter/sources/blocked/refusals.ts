import type { Clock } from '../../../contract/clock.js';
import type { Refusal, RefusalCause } from '../../model/refusals.js';
import type { SampledNode } from '../../redis/deployment.js';
import type { Info } from '../../redis/info.js';

/** Redis still counts as refusing writes for this long after its error counter last increased. */
const PAUSE_MS = 60_000;
/**
 * Share of `maxmemory` above which Redis may be refusing writes. It is below 1 because a full Redis frees buffers now
 * and then, so its memory use is often just below the limit.
 */
const NEARLY_FULL = 0.9;

/** `certain`: every write is refused. `possible`: only a rising count of errors shows whether writes are. */
type State = 'certain' | 'possible' | undefined;

/** For each cause, its error in `INFO errorstats`, and the state of the server that leads to it. */
const CAUSES: Readonly<Record<RefusalCause, { readonly error: string; stateOf(info: Info): State }>> = {
  out_of_memory: { error: 'OOM', stateOf: memoryState },
  // A replica is a problem only if READONLY errors increase, because an exporter may be pointed at one on purpose.
  readonly: { error: 'READONLY', stateOf: (info) => (info.isReplica ? 'possible' : undefined) },
  no_replicas: {
    error: 'NOREPLICAS',
    // INFO has `min_slaves_good_slaves` only if `min-replicas-to-write` is set, and does not show the required number.
    // So refusals are certain only when there is no good replica at all.
    stateOf: (info) => {
      const good = info.number('min_slaves_good_slaves');
      if (good === undefined || info.isReplica) return undefined;
      return good === 0 ? 'certain' : 'possible';
    },
  },
  cannot_save: {
    error: 'MISCONF',
    stateOf: (info) => {
      if (info.id('aof_last_write_status') === 'err' && !info.isReplica) return 'certain';
      // After a failed BGSAVE, Redis refuses writes only if `stop-writes-on-bgsave-error` is on.
      return info.id('rdb_last_bgsave_status') === 'err' ? 'possible' : undefined;
    },
  },
};
const CAUSE_NAMES = Object.keys(CAUSES) as readonly RefusalCause[];

interface ErrorCount {
  readonly count: number;
  /**
   * Monotonic times at which `count` first increased since the last lock was granted, and at which it last increased.
   */
  firstMs: number | undefined;
  readonly lastMs: number;
}

/** Finds out whether one master refuses writes, from its state and its counts of errors. */
export class ServerRefusals {
  readonly #node: Pick<SampledNode, 'redis' | 'info'>;
  readonly #clock: Pick<Clock, 'monoMs'>;
  #errors = new Map<RefusalCause, ErrorCount>();
  #causes: readonly RefusalCause[] = [];
  /**
   * Number of the connection on which INFO got NOPERM. INFO is not sent again on it, so that ACL LOG does not fill up.
   */
  #refusedOn: number | undefined;

  constructor(node: Pick<SampledNode, 'redis' | 'info'>, clock: Pick<Clock, 'monoMs'>) {
    this.#node = node;
    this.#clock = clock;
  }

  /** The reasons why the server currently refuses writes. Empty while the server does not reply. */
  get refusals(): Refusal[] {
    return this.#causes.map((cause) => {
      const { firstMs, lastMs = 0 } = this.#errors.get(cause) ?? {};
      return { cause, risingMs: firstMs === undefined ? 0 : lastMs - firstMs };
    });
  }

  /** Records that the server has granted a lock, which resets the time for which it counts as refusing writes. */
  granted(): void {
    for (const errors of this.#errors.values()) errors.firstMs = undefined;
  }

  /**
   * Reads INFO and updates `refusals`. Never rejects.
   * @param maxAgeMs a cached INFO reply up to this age is reused
   */
  async read(maxAgeMs = 0): Promise<void> {
    const state = await this.#ask(maxAgeMs);
    const suspects = CAUSE_NAMES.filter((cause) => state && CAUSES[cause].stateOf(state));
    const nowMs = this.#clock.monoMs();
    this.#errors = new Map(
      suspects.flatMap((cause) => (state ? [[cause, this.#count(cause, state, nowMs)] as const] : [])),
    );
    this.#causes = suspects.filter(
      (cause) =>
        (state && CAUSES[cause].stateOf(state) === 'certain') ||
        nowMs - (this.#errors.get(cause)?.lastMs ?? -Infinity) < PAUSE_MS,
    );
  }

  #count(cause: RefusalCause, info: Info, nowMs: number): ErrorCount {
    // Subtract refused PINGs, which are not writes. A Redis that cannot save refuses PING too, and this exporter,
    // Sentinels and health checks all send it.
    const pings = cause === 'cannot_save' ? info.rejectedCalls('ping') : 0;
    const count = info.errors(CAUSES[cause].error) - pings;
    const before = this.#errors.get(cause) ?? { count, firstMs: undefined, lastMs: -Infinity };
    const firstMs = nowMs - before.lastMs < PAUSE_MS ? before.firstMs : undefined;
    return count > before.count
      ? { count, firstMs: firstMs ?? nowMs, lastMs: nowMs }
      : { count, firstMs, lastMs: before.lastMs };
  }

  async #ask(maxAgeMs: number): Promise<Info | undefined> {
    const { redis } = this.#node;
    if (this.#refusedOn === redis.connections()) return undefined;
    const { info, error } = await this.#node.info.read(maxAgeMs);
    if (error instanceof Error && error.message.startsWith('NOPERM')) this.#refusedOn = redis.connections();
    return info;
  }
}

/**
 * Whether Redis refuses writes for lack of memory. With an `allkeys-` policy it evicts keys instead. With a `volatile-`
 * policy refusals are possible, because it may run out of keys to evict.
 */
function memoryState(info: Info): State {
  const [policy, max] = [info.id('maxmemory_policy'), info.number('maxmemory')];
  if (!max || policy?.startsWith('allkeys') || info.isReplica) return undefined;
  const used = (info.number('used_memory') ?? 0) - (info.number('mem_not_counted_for_evict') ?? 0);
  if (used > max && policy === 'noeviction') return 'certain';
  return used > NEARLY_FULL * max ? 'possible' : undefined;
}
