import { US_PER_MS } from '../../model/basics.js';
import type { ClientEvent, ObservedEvent, ObservedGrant } from '../../model/events.js';
import type { TracedEvent } from '../../model/traced-events.js';
import { hasCompanionExpiry, isExclusive, type KnownKey } from '../../sources/keys/known-key.js';
import type { ReadPolicy, ShownKey } from '../watch/postponed.js';
import type { HoldsContext } from './context.js';

/** A change waits for this share of its resource's shortest lease, so that the watch has a hold long before it expires. */
const WAIT = { leaseShare: 0.25, mostMs: 1000, leastLeaseMs: 2000 };
/** A grant that is shown later than this is left to the watch, which has read it by now. */
const LATE_MS = WAIT.mostMs + 200;
/** The steps of a lock for which the watch has not asked by then are counted without it. */
const KEPT_MS = 3000;
/** A hold that the watch has read is remembered for one to two of these times, in which every source has shown its grant. */
const READ_MS = 10_000;
const MAX_LOCKS = 50_000;
const MAX_LAST_OWNERS = 10_000;

/** A grant, renewal or release. Those of a lock client have an empty key, because it seldom sends one. */
type Step = ObservedEvent & { readonly kind: 'acquire' | 'renew' | 'release' };
type Follower = 'trace' | 'client';

interface ShownHoldsOptions {
  readonly isTracedAlways: () => boolean;
  readonly traceLagMs: () => number;
  /** Whether healthy holds of this resource are not counted now, for lack of CPU. */
  readonly isUncounted: (resource: string) => boolean;
  /** Takes a step as a sign of life of its process. */
  readonly onStep: (step: ObservedEvent) => void;
}

/**
 * Collects the holds that the open trace or a lock client shows, so that the watch need not read them. A hold that ends
 * within the watch's wait is counted here, in all that otherwise only the watch feeds: the `observed_` counters, the
 * habits and the signs of life. A longer one is left to the watch.
 */
export class ShownHolds implements ReadPolicy {
  readonly #context: HoldsContext;
  readonly #options: ShownHoldsOptions;
  /** By resource: the source that shows its holds, as of the last review. */
  readonly #followers = new Map<string, Follower>();
  /** By resource: the last lock that the watch has read, if it is of a kind that can be handed over. */
  readonly #examples = new Map<string, Pick<KnownKey, 'type' | 'facts'>>();
  /** These two are by lock id, the oldest first. */
  readonly #shown = new Map<string, { readonly sinceMs: number; readonly steps: Step[] }>();
  readonly #lastOwners = new Map<string, string | undefined>();
  /** The holds that the watch counts itself, by owner and lock id: Redis's time of their first reading. */
  #read = { now: new Map<string, number>(), before: new Map<string, number>(), untilMs: 0 };

  constructor(context: HoldsContext, options: ShownHoldsOptions) {
    this.#context = context;
    this.#options = options;
  }

  waitMs(resource: string): number {
    if (!this.#followers.has(resource) && !this.#options.isUncounted(resource)) return 0;
    const { shortestLeaseMs = WAIT.leastLeaseMs } = this.#context.state.coverage.of(resource);
    return Math.min(WAIT.mostMs, WAIT.leaseShare * shortestLeaseMs);
  }

  countsShortHold(name: string, resource: string): boolean {
    return !this.#options.isUncounted(resource) && this.#lockIfShown(name) === undefined;
  }

  take(name: string): ShownKey | undefined {
    const lock = this.#lockIfShown(name);
    if (lock === undefined) return undefined;
    const { writes, grant } = this.#settle(lock, name);
    return { writes, open: grant && this.#handOver(lock, grant) };
  }

  /** Takes each grant that the watch or a sweep reports, with its key. */
  read(grant: ObservedGrant, key: KnownKey | undefined): void {
    const { resource, source, owner } = grant;
    if (key && source === 'watch') {
      if (isPlain(key)) this.#examples.set(resource, { type: key.type, facts: key.facts });
      else this.#examples.delete(resource);
    }
    // A sweep cannot afford a hash for each key that it finds.
    const mayBeShown = source === 'watch' || this.#followers.has(resource);
    if (!mayBeShown || this.#read.now.size >= MAX_LOCKS) return;
    const lock = this.#context.state.lockOf(grant.key);
    this.#read.now.set(`${owner} ${lock}`, grant.serverUs);
    for (const step of this.#shown.get(lock)?.steps ?? []) this.#countIfBeforeReading(lock, step);
  }

  traced(event: TracedEvent): void {
    if (this.#followers.get(event.resource) !== 'trace' || event.streamMode !== 'always') return;
    if ('end' in event || 'attempts' in event) return;
    if (event.kind === 'acquire' && this.#options.traceLagMs() > LATE_MS) return;
    if (event.kind === 'acquire' || event.kind === 'renew' || event.kind === 'release')
      this.#add(this.#context.state.lockOf(event.key), event);
  }

  reported(event: ClientEvent, ageMs: number): void {
    if (this.#followers.get(event.resource) !== 'client') return;
    const step = stepOf(event);
    if (step && (step.kind !== 'acquire' || ageMs <= LATE_MS)) this.#add(event.lock, step);
  }

  /** Decides anew which source shows each resource. Call it when a stream has ended. */
  review(): void {
    this.#followers.clear();
    for (const resource of this.#examples.keys()) {
      const follower = this.#followerOf(resource);
      if (follower) this.#followers.set(resource, follower);
    }
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    this.review();
    for (const [lock, { sinceMs, steps }] of this.#shown) {
      if (nowMs - sinceMs < KEPT_MS) break;
      this.#settle(lock, steps[0]?.key ?? '');
    }
    if (nowMs >= this.#read.untilMs)
      this.#read = { now: new Map(), before: this.#read.now, untilMs: nowMs + READ_MS };
  }

  #followerOf(resource: string): Follower | undefined {
    const { state, reach } = this.#context;
    const record = state.coverage.all.get(resource);
    if (record === undefined) this.#examples.delete(resource);
    if (record === undefined || (record.shortestLeaseMs ?? 0) < WAIT.leastLeaseMs) return undefined;
    if (this.#options.isTracedAlways() && reach.showsHolds(resource)) return 'trace';
    return record.hasClient && record.isMarked && !record.delivery.isUnheard ? 'client' : undefined;
  }

  #lockIfShown(name: string): string | undefined {
    const lock = this.#shown.size > 0 ? this.#context.state.lockOf(name) : undefined;
    return lock !== undefined && this.#shown.has(lock) ? lock : undefined;
  }

  /** Beyond the limit a step is dropped, and the watch reads its key. */
  #add(lock: string, step: Step): void {
    const shown = this.#shown.get(lock);
    this.#countIfBeforeReading(lock, step);
    if (shown) shown.steps.push(step);
    else if (step.kind === 'acquire' && this.#shown.size < MAX_LOCKS)
      this.#shown.set(lock, { sinceMs: this.#context.state.clock.monoMs(), steps: [step] });
  }

  /** Counts the holds of a lock that were shown from grant to release. Returns their writes, and a grant that is left. */
  #settle(lock: string, key: string): { readonly writes: number; readonly grant: ObservedGrant | undefined } {
    const steps = this.#shown.get(lock)?.steps ?? [];
    this.#shown.delete(lock);
    let writes = 0;
    let grant: ObservedGrant | undefined;
    let hold: Step[] = [];
    for (const step of steps) {
      if (step.kind === 'acquire') [grant, hold] = [step, []];
      // The holder may have rewritten its value.
      if (grant && step.kind === 'renew' && grant.source === 'trace')
        Object.assign(grant, { owner: step.owner, leaseMs: grant.leaseMs ?? step.leaseMs });
      if (grant === undefined || step.owner !== grant.owner) continue;
      hold.push(step);
      if (step.kind !== 'release') continue;
      if (!this.#wasRead(lock, grant)) {
        writes += hold.length;
        for (const one of hold) this.#count(lock, key, one);
      }
      grant = undefined;
    }
    return { writes, grant };
  }

  /** A client's hold is not handed over, because the client itself reports a loss in a failover or a restart. */
  #handOver(lock: string, grant: ObservedGrant): ShownKey['open'] {
    const { source, resource, library, owner = null, ownerInfo, reports, leaseMs = null } = grant;
    const example = this.#examples.get(resource);
    if (source !== 'trace' || !example || example.facts.library !== library) return undefined;
    if (this.#readUs(lock, grant) !== undefined) return undefined;
    // The watch's report of this grant is no sign that the trace has missed one.
    this.#context.reach.granted(resource, { isCounted: false });
    const facts = { ...example.facts, owner: ownerInfo, reports, isPartial: true };
    const { serverUs, serverId } = grant;
    return { type: example.type, owner, facts, leftMs: leaseMs, serverUs, serverId };
  }

  /** No reading shows the renewals that came before it. */
  #countIfBeforeReading(lock: string, step: Step): void {
    if (step.kind === 'renew' && step.serverUs < (this.#readUs(lock, step) ?? 0))
      this.#count(lock, step.key, step);
  }

  #readUs(lock: string, { owner }: Step): number | undefined {
    const id = `${owner} ${lock}`;
    return this.#read.now.get(id) ?? this.#read.before.get(id);
  }

  /** Each reading excuses one hold, because some libraries reuse their tokens. */
  #wasRead(lock: string, { owner }: ObservedGrant): boolean {
    const id = `${owner} ${lock}`;
    return this.#read.now.delete(id) || this.#read.before.delete(id);
  }

  /** @param key empty if it is not known */
  #count(lock: string, key: string, shown: Step): void {
    const { state, events } = this.#context;
    const isHandover = shown.kind === 'acquire' && this.#changesHands(lock, shown.owner);
    const step: Step = Object.assign(shown, {
      source: 'watch',
      key,
      notBeforeUs: shown.serverUs,
      isHandover,
    });
    state.metrics.recordObserved(step);
    if (key === '') return;
    if (step.kind === 'acquire') state.sampling?.blocks.granted(key);
    if (step.reports === 'yes' && state.coverage.hasClient(step.resource)) {
      if (step.kind === 'release') state.ledger.freed(step.owner ?? '');
      state.uses.observed(step, { isReported: true });
    } else {
      events.observed.learn(step);
      this.#options.onStep(step);
    }
  }

  #changesHands(lock: string, owner: string | undefined): boolean {
    const last = this.#lastOwners.get(lock) ?? owner;
    if (this.#lastOwners.size >= MAX_LAST_OWNERS) this.#lastOwners.clear();
    this.#lastOwners.set(lock, owner);
    return last !== owner;
  }
}

/** Whether a lock has one holder, an expiry of its own, and is deleted by its release. */
function isPlain(key: KnownKey): boolean {
  const { leftMs, facts } = key;
  const isDeleted = !facts.staysAfterRelease && !hasCompanionExpiry(key);
  return leftMs !== null && facts.holders === 1 && isExclusive(key) && isDeleted;
}

/** A client's event as the watch would have seen it. Undefined unless it is a healthy write to the lock. */
function stepOf(event: ClientEvent): Step | undefined {
  if (!('owner' in event && 'leaseMs' in event) || event.serverUs === undefined) return undefined;
  const { resource, owner, serverUs, serverId, leaseMs } = event;
  const seen = {
    source: 'watch',
    resource,
    key: '',
    owner,
    ownerInfo: undefined,
    library: undefined,
    reports: 'yes',
    serverUs,
    serverId,
    leaseMs,
  } as const;
  if (event.kind === 'acquire' && event.outcome === 'acquired')
    return Object.assign(seen, { kind: 'acquire', outcome: 'acquired', isHandover: false } as const);
  if (event.kind === 'renew' && event.outcome === 'renewed')
    return Object.assign(seen, { kind: 'renew', outcome: 'renewed', leftMs: event.leftMs } as const);
  if (event.kind !== 'release' || event.outcome !== 'released' || event.lost) return undefined;
  const { holdMs, renewals } = event;
  const sinceUs = serverUs - holdMs * US_PER_MS;
  const end = {
    kind: 'release',
    outcome: 'released',
    sinceUs,
    holdMs,
    renewals,
    peakUse: undefined,
  } as const;
  return Object.assign(seen, end);
}
