import type { Clock } from '../../../contract/clock.js';
import type { DataSet } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import {
  channelsOf,
  evictionChannelOf,
  readNotificationFlags,
  type Subscription,
} from '../../redis/subscription.js';
import type { KeyspacePart } from '../../sources/keys/known-key.js';

/** After an eviction, locks that disappear early count as unknown for this long. */
const EVICTING_MS = 5000;
/** While Redis evicts nothing, it is asked this often whether it has begun to publish evictions. */
const FLAGS_MS = 30_000;

/** A store that follows the server. */
interface Follower {
  readonly node: Pick<SampledNode, 'db'>;
  readonly prefixes: readonly string[];
  readonly reader: { readonly part: KeyspacePart };
  missedEnds(): void;
}

/**
 * Keeps an eviction from counting as a release, because tracking reports both alike. Where the server publishes its
 * evictions, each names its key. Elsewhere only their number is known, and every early end near one is unknown.
 */
export class Evictions {
  readonly #followers: ReadonlySet<Follower>;
  readonly #clock: Pick<Clock, 'monoMs'>;
  #count: number | undefined;
  #evictedMs = Number.NEGATIVE_INFINITY;
  #flagsDueMs = Number.NEGATIVE_INFINITY;
  #arePossible = false;
  #areNamed = false;
  /** Asking again would fill the server's ACL LOG. */
  #isRefused = false;
  /** The channels that each subscription has got for evictions. */
  readonly #channels = new WeakMap<Subscription, Set<string>>();

  constructor(followers: ReadonlySet<Follower>, clock: Pick<Clock, 'monoMs'>) {
    this.#followers = followers;
    this.#clock = clock;
  }

  /** Call it about every second. Rejects only with `StepFailure`. */
  async review(data: DataSet, subscription: Subscription & { readonly host: SampledNode }): Promise<void> {
    // The policy was changed since the last review, so ends were not checked.
    const { evicted, evictionPolicy } = data;
    if (!this.#arePossible && evicted !== undefined && evicted > (this.#count ?? evicted))
      for (const follower of this.#followers) follower.missedEnds();
    this.#arePossible = evictionPolicy !== undefined;
    if (evicted !== undefined || this.#arePossible) this.#counted(evicted);
    const nowMs = this.#clock.monoMs();
    if (!this.#areNamed && !this.#isRecent() && nowMs < this.#flagsDueMs) return;
    if (this.#arePossible) this.#flagsDueMs = nowMs + FLAGS_MS;
    this.#areNamed = this.#arePossible && (await this.#subscribe(subscription));
  }

  /** Updates the readers before an end counts. Returns undefined if there is no need. Never rejects. */
  check(node: SampledNode): Promise<void> | undefined {
    if (!this.#arePossible || this.#areNamed || this.#isRecent()) return undefined;
    return node.info.readSections('stats').then(({ info }) => this.#counted(info?.number('evicted_keys')));
  }

  /** @param count undefined if the server did not say, which counts as an eviction */
  #counted(count: number | undefined): void {
    const hasRisen = count === undefined || count > (this.#count ?? count);
    if (hasRisen && !this.#areNamed) this.#evictedMs = this.#clock.monoMs();
    this.#count = count ?? this.#count;
    for (const { reader } of this.#followers) reader.part.isEvicting = this.#isRecent();
  }

  #isRecent(): boolean {
    return this.#clock.monoMs() - this.#evictedMs < EVICTING_MS;
  }

  /** Whether the server names each evicted lock from now on. */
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
    // A lost connection ends the stream by itself.
    if (missing.length > 0) this.#isRefused = !(await subscription.addChannels(missing).catch(() => false));
    this.#channels.set(subscription, new Set([...known, ...missing]));
    return !this.#isRefused;
  }
}
