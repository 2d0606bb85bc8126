import type {
  BlindSpot,
  Comeback,
  Conclusion,
  Mistake,
  TracedHold,
  TracedKey,
} from '../../inference/trace/events.js';
import { stuckMsOf } from '../../model/verdict.js';

/** Maximum number of resources that are counted separately. Any further ones are counted together as `(others)`. */
const MAX_RESOURCES = 1000;
const MAX_COMMAND_NAME = 32;
const OTHER_RESOURCES = '(others)';
/** Maximum number of example keys kept for each resource. The report derives its suggested exporter flags from them. */
const MAX_EXAMPLE_KEYS = 10;
/** Keys that differ only in their digits count as one example. */
const ID = /\d+/g;

/** Counts of one resource. */
export class ResourceTally {
  readonly counts = {
    grants: 0,
    renewals: 0,
    releases: 0,
    lateReleases: 0,
    lateRenewals: 0,
    lost: 0,
    lostByConnection: 0,
    grantedToAnother: 0,
    expiredUnseen: 0,
    stillHeld: 0,
    stuck: 0,
    unknownEnds: 0,
  };
  readonly calls = { areKnown: true, failed: 0, refusedAttempts: 0, waitsMs: new Quantiles() };
  readonly holdsMs = new Quantiles();
  readonly leasesMs = new Quantiles();
  readonly leaseUses = new Quantiles();
  /** Reasons why this resource's counts may be incomplete, each with the name of the first command that caused it. */
  readonly blindSpots = new Map<BlindSpot, string>();
  readonly databases = new Set<number>();
  readonly examples = new Map<string, TracedKey>();
  /**
   * The lock always has the same token. Any caller can then release it, and releasing another's lock is undetectable.
   */
  hasConstantToken = false;
}

/** A lost lock: its holder used it again, for example to release it, after it had expired or was taken away. */
export interface Loss {
  readonly first: Extract<Conclusion, { kind: 'lost' }>;
  /** Position of this loss among the losses of its resource, from 1. */
  readonly rank: number;
  last: Comeback & { readonly atUs: number };
  releasedUs: number | undefined;
}

export interface MistakeTally {
  count: number;
  readonly example: Extract<Conclusion, { kind: 'mistake' }>;
  readonly resources: Set<string>;
}

/** Sums up the events of an audit in bounded memory. */
export class Tally {
  readonly resources = new Map<string, ResourceTally>();
  readonly mistakes = new Map<Mistake, MistakeTally>();
  /** The first `maxLosses` losses, plus the first loss of each resource. */
  readonly losses: Loss[] = [];
  grants = 0;
  readonly #maxLosses: number;
  /** Losses that still await a final event, such as the late release. The tracer bounds their number. */
  readonly #open = new Map<string, Loss>();

  constructor(maxLosses: number) {
    this.#maxLosses = maxLosses;
  }

  add(event: Conclusion): void {
    if (event.kind === 'unmatched_release' || event.kind === 'early_release') return;
    const lock = 'hold' in event ? event.hold : event;
    const hasRoom = this.resources.has(lock.resource) || this.resources.size < MAX_RESOURCES;
    const name = hasRoom ? lock.resource : OTHER_RESOURCES;
    const resource = this.resources.get(name) ?? new ResourceTally();
    this.resources.set(name, resource);
    resource.databases.add(lock.db);
    if (resource.examples.size < MAX_EXAMPLE_KEYS)
      resource.examples.set(`${lock.db} ${lock.library} ${lock.key.replace(ID, '')}`, lock);
    const { counts, calls } = resource;
    switch (event.kind) {
      case 'granted':
        this.grants += 1;
        counts.grants += 1;
        resource.leasesMs.add(event.hold.leaseMs);
        calls.waitsMs.add(event.call?.waitMs);
        calls.refusedAttempts += event.call?.refusedAttempts ?? 0;
        return;
      case 'renewed':
        counts.renewals += 1;
        resource.leasesMs.add(event.hold.leaseMs);
        return;
      case 'released':
        counts.releases += 1;
        addHold(resource, event.hold, event.atUs);
        return;
      case 'failed_call':
        calls.failed += 1;
        calls.waitsMs.add(event.call.waitMs);
        calls.refusedAttempts += event.call.refusedAttempts;
        return;
      case 'calls_unknown':
        calls.areKnown = false;
        return;
      case 'blind_spot':
        if (!resource.blindSpots.has(event.cause))
          resource.blindSpots.set(event.cause, event.command.slice(0, MAX_COMMAND_NAME));
        return;
      case 'mistake': {
        const seen = this.mistakes.get(event.mistake) ?? { count: 0, example: event, resources: new Set() };
        resource.hasConstantToken ||= event.mistake === 'constant_token';
        seen.count += 1;
        seen.resources.add(name);
        this.mistakes.set(event.mistake, seen);
        return;
      }
      // A lock that ended without a release is counted at its final event, when it is known whether the holder used it
      // again.
      case 'lapsed':
        return;
      default:
        this.#addAfterLapse(resource, event);
    }
  }

  /** Some keys of each resource, and those of the lost locks and mistakes. */
  exampleKeys(): TracedKey[] {
    return [
      ...[...this.resources.values()].flatMap(({ examples }) => [...examples.values()]),
      ...this.losses.map(({ first }) => first.hold),
      ...[...this.mistakes.values()].map(({ example }) => example),
    ];
  }

  #addAfterLapse(
    resource: ResourceTally,
    event: Extract<Conclusion, { kind: 'lost' | 'late_renewal' | 'late_release' | 'silent' | 'unfollowed' }>,
  ): void {
    const { counts } = resource;
    const { hold, lapse } = event;
    const id = `${hold.db} ${hold.owner} ${lapse?.atUs} ${hold.key}`;
    if (event.kind === 'lost') {
      counts.lost += 1;
      if (event.proof === 'connection') counts.lostByConnection += 1;
      const loss = { first: event, last: event, rank: counts.lost, releasedUs: undefined };
      this.#open.set(id, loss);
      if (this.losses.length < this.#maxLosses || loss.rank === 1) this.losses.push(loss);
      return;
    }
    const loss = this.#open.get(id);
    if (loss && 'proof' in event) loss.last = event;
    if (event.kind === 'late_renewal') {
      counts.lateRenewals += 1;
      return;
    }
    if (event.kind === 'late_release') counts.lateReleases += 1;
    else if (loss === undefined && 'hiddenBy' in event) counts.unknownEnds += 1;
    else if (loss === undefined) counts[lapse === undefined ? 'stillHeld' : 'expiredUnseen'] += 1;
    if (lapse === undefined && isStuck(hold, event.atUs)) counts.stuck += 1;
    if (loss === undefined) return;
    this.#open.delete(id);
    if (event.kind === 'late_release') loss.releasedUs = event.atUs;
    if (loss.last.next !== undefined) counts.grantedToAnother += 1;
    // Count the hold time up to the late command only if that command had the token. Without one it may come from
    // another thread, so the hold time ends where the lock ended.
    if (loss.last.proof === 'token') addHold(resource, loss.last.hold, loss.last.atUs);
    else
      addHold(
        resource,
        { ...hold, peakUse: hold.peakUse && Math.min(1, hold.peakUse) },
        loss.last.lapse.atUs,
      );
  }
}

/**
 * Whether a lock that is still held has been renewed for many times its lease. If its grant was not seen, its age is
 * estimated from the number of renewals and their interval.
 */
function isStuck({ grantedUs, renewals, leaseMs = 0, peakUse = 0 }: TracedHold, atUs: number): boolean {
  const heldMs = grantedUs === undefined ? renewals * peakUse * leaseMs : (atUs - grantedUs) / 1000;
  return renewals > 0 && heldMs > stuckMsOf(leaseMs);
}

function addHold(resource: ResourceTally, { grantedUs, peakUse }: TracedHold, endUs: number): void {
  if (grantedUs !== undefined) resource.holdsMs.add((endUs - grantedUs) / 1000);
  resource.leaseUses.add(peakUse);
}

const BUCKETS_PER_E = 50;

/** Quantiles in bounded memory. A result is one of the added values, at most 2 % above the exact quantile. */
class Quantiles {
  readonly #buckets = new Map<number, { count: number; max: number }>();
  #count = 0;

  /** Ignores an unknown value. */
  add(value: number | undefined): void {
    if (value === undefined || !Number.isFinite(value)) return;
    const index = Math.floor(Math.log(Math.max(value, 0.001)) * BUCKETS_PER_E);
    const bucket = this.#buckets.get(index) ?? { count: 0, max: 0 };
    bucket.count += 1;
    bucket.max = Math.max(bucket.max, value);
    this.#buckets.set(index, bucket);
    this.#count += 1;
  }

  /** The quantile for `share`, from 0 to 1. Null if no value was added. */
  at(share: number): number | null {
    let rank = Math.ceil(share * this.#count);
    for (const [, { count, max }] of [...this.#buckets].sort(([a], [b]) => a - b)) {
      rank -= count;
      if (rank <= 0) return max;
    }
    return null;
  }
}
