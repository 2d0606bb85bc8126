import type { Clock } from '../../../contract/clock.js';
import type { DataSet } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import {
  channelsOf,
  evictionChannelOf,
  readNotificationFlags,
  type Subscription,
} from '../../redis/subscription.js';
import type { KeyspacePart } from '../keys/known-key.js';

/** For this long after Redis has evicted any key, a lock that disappears before its expiry has an unknown outcome. */
const EVICTING_MS = 5000;
/**
 * While Redis evicts nothing, `notify-keyspace-events` is reread at this interval, to see whether eviction events were
 * turned on.
 */
const FLAGS_MS = 30_000;

/** Receiver of the change notifications for one monitored database on the server. */
interface Follower {
  readonly node: Pick<SampledNode, 'db'>;
  readonly prefixes: readonly string[];
  readonly reader: { readonly part: KeyspacePart };
  missedEnds(): void;
}

/**
 * Keeps an evicted lock from counting as released, because CLIENT TRACKING reports both alike. If the server publishes
 * keyspace notifications for evictions, they identify the evicted keys. Otherwise only INFO's `evicted_keys` is known,
 * and while it rises, every lock that disappears before its expiry has an unknown outcome.
 */
export class Evictions {
  readonly #followers: ReadonlySet<Follower>;
  readonly #clock: Pick<Clock, 'monoMs'>;
  #count: number | undefined;
  #evictedMs = Number.NEGATIVE_INFINITY;
  #flagsDueMs = Number.NEGATIVE_INFINITY;
  #canEvict = false;
  #hasEvictionEvents = false;
  /**
   * Set once Redis has refused CONFIG GET or the subscription. Neither is retried, because each refusal adds an entry
   * to ACL LOG.
   */
  #isRefused = false;
  /** The channels for eviction events that were already added to each subscription. */
  readonly #channels = new WeakMap<Subscription, Set<string>>();

  constructor(followers: ReadonlySet<Follower>, clock: Pick<Clock, 'monoMs'>) {
    this.#followers = followers;
    this.#clock = clock;
  }

  /**
   * Updates whether Redis can evict keys and is doing so, and subscribes to eviction events if possible. Call it about
   * every second. Rejects only with `StepFailure`.
   */
  async review(data: DataSet, subscription: Subscription & { readonly host: SampledNode }): Promise<void> {
    // If keys were evicted although the last review found no eviction policy, the policy has changed since. Evicted
    // locks may then have been counted as released.
    const { evicted, evictionPolicy } = data;
    if (!this.#canEvict && evicted !== undefined && evicted > (this.#count ?? evicted))
      for (const follower of this.#followers) follower.missedEnds();
    this.#canEvict = evictionPolicy !== undefined;
    if (evicted !== undefined || this.#canEvict) this.#counted(evicted);
    const nowMs = this.#clock.monoMs();
    if (!this.#hasEvictionEvents && !this.#isRecent() && nowMs < this.#flagsDueMs) return;
    if (this.#canEvict) this.#flagsDueMs = nowMs + FLAGS_MS;
    this.#hasEvictionEvents = this.#canEvict && (await this.#subscribe(subscription));
  }

  /**
   * Rereads `evicted_keys`, and updates `isEvicting` of each follower. Call it before counting a missing key as
   * released. Returns undefined if no check is needed. Never rejects.
   */
  check(node: SampledNode): Promise<void> | undefined {
    if (!this.#canEvict || this.#hasEvictionEvents || this.#isRecent()) return undefined;
    return node.info.readSections('stats').then(({ info }) => this.#counted(info?.number('evicted_keys')));
  }

  /**
   * Records the latest value of `evicted_keys`.
   * @param count undefined if the server did not report it, in which case an eviction is assumed
   */
  #counted(count: number | undefined): void {
    const hasRisen = count === undefined || count > (this.#count ?? count);
    if (hasRisen && !this.#hasEvictionEvents) this.#evictedMs = this.#clock.monoMs();
    this.#count = count ?? this.#count;
    for (const { reader } of this.#followers) reader.part.isEvicting = this.#isRecent();
  }

  #isRecent(): boolean {
    return this.#clock.monoMs() - this.#evictedMs < EVICTING_MS;
  }

  /**
   * Subscribes to eviction events if the server publishes them. Returns whether each evicted lock will be reported from
   * now on.
   */
  async #subscribe(subscription: Subscription & { readonly host: SampledNode }): Promise<boolean> {
    const flags = this.#isRefused ? undefined : await readNotificationFlags(subscription.host);
    this.#isRefused = flags === undefined;
    if (flags === undefined || !/[Ae]/.test(flags) || !/[KE]/.test(flags)) return false;
    if (subscription.method === 'notifications') return flags.includes('K');
    const known = this.#channels.get(subscription) ?? new Set();
    const missing = [...this.#followers]
      .flatMap(({ node: { db }, prefixes }) =>
        flags.includes('K') ? channelsOf(db, prefixes) : [evictionChannelOf(db)],
      )
      .filter((channel) => !known.has(channel));
    // A connection error can be ignored here, because the subscription's owner notices the lost connection and starts
    // over.
    if (missing.length > 0) this.#isRefused = !(await subscription.addChannels(missing).catch(() => false));
    this.#channels.set(subscription, new Set([...known, ...missing]));
    return !this.#isRefused;
  }
}
