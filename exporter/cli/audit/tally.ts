import type {
  BlindSpot,
  Comeback,
  Conclusion,
  Mistake,
  TracedHold,
  TracedKey,
} from '../../inference/trace/events.js';
import { stuckMsOf } from '../../model/verdict.js';

/** Further resources are counted together. */
const MAX_RESOURCES = 1000;
const MAX_COMMAND_NAME = 32;
const OTHER_RESOURCES = '(others)';
/** Keys of a resource from which flags are suggested. */
const MAX_EXAMPLE_KEYS = 10;
/** Keys that differ only in this count as one example. */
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
  /** Each with the name of the first command that caused it. */
  readonly blindSpots = new Map<BlindSpot, string>();
  readonly databases = new Set<number>();
  readonly examples = new Map<string, TracedKey>();
  /** Any caller can then release the lock, and nothing shows that it was another's. */
  hasConstantToken = false;
}

/** A holder that came back after its hold had lapsed. */
export interface Loss {
  readonly first: Extract<Conclusion, { kind: 'lost' }>;
  /** Its number within its resource, from 1. */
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
  /** The earliest losses, and the first of each resource. */
  readonly losses: Loss[] = [];
  grants = 0;
  readonly #maxLosses: number;
  /** Losses whose hold has not had its last event. The tracer bounds their number. */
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
      // Counted at the hold's last event, when it is known whether the holder came back.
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
    // A command without a token may be another thread's, so it does not show how long the hold was.
    if (loss.last.proof === 'token') addHold(resource, loss.last.hold, loss.last.atUs);
    else
      addHold(
        resource,
        { ...hold, peakUse: hold.peakUse && Math.min(1, hold.peakUse) },
        loss.last.lapse.atUs,
      );
  }
}

/** Whether an open hold was renewed for many leases. Without its grant, the pace of its renewals gives its age. */
function isStuck({ grantedUs, renewals, leaseMs = 0, peakUse = 0 }: TracedHold, atUs: number): boolean {
  const heldMs = grantedUs === undefined ? renewals * peakUse * leaseMs : (atUs - grantedUs) / 1000;
  return renewals > 0 && heldMs > stuckMsOf(leaseMs);
}

function addHold(resource: ResourceTally, { grantedUs, peakUse }: TracedHold, endUs: number): void {
  if (grantedUs !== undefined) resource.holdsMs.add((endUs - grantedUs) / 1000);
  resource.leaseUses.add(peakUse);
}

const BUCKETS_PER_E = 50;

/** Quantiles in bounded memory. An answer is a value that was added, at most 2 % above the exact one. */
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

  /** Null without values. */
  at(share: number): number | null {
    let rank = Math.ceil(share * this.#count);
    for (const [, { count, max }] of [...this.#buckets].sort(([a], [b]) => a - b)) {
      rank -= count;
      if (rank <= 0) return max;
    }
    return null;
  }
}
