import type { Hold as ReportedHold } from '../../../contract/wire/batch.js';
import type {
  AcquireEvent,
  LockEvent,
  LostEvent,
  ReleaseEvent,
  RenewEvent,
} from '../../../contract/wire/event.js';
import type { Finding } from '../../findings/finding.js';
import { findRegressions } from './detectors/fence-regressions.js';
import type { Ghosts } from './detectors/ghosts.js';
import { measuredBy, type NotOwnedEvent, readNotOwned } from './detectors/losses.js';
import type { Overlaps } from './detectors/overlaps.js';
import type { SplitBrains } from './detectors/split-brains.js';
import type { Hold, HoldFacts } from './hold.js';
import type { HoldTable } from './hold-table.js';
import type { Producer } from './producers.js';

/** Possible error of an expiry that is computed from a TTL in whole ms. */
const TTL_ROUNDING_US = 2000;

const NOTHING: readonly Finding[] = Object.freeze([]);

/**
 * Updates the `HoldTable` from what lock clients send: their events, and their lists of currently held locks. These may
 * arrive in any order. Each change is passed to the detectors, which look for problems such as overlaps.
 */
export class HoldReports {
  readonly #table: HoldTable;
  readonly #overlaps: Overlaps;
  readonly #splitBrains: SplitBrains;
  readonly #ghosts: Ghosts;
  /** Arrival time of the report being applied. It is monotonic, and does not count pauses of the exporter's process. */
  #nowMs = 0;

  constructor(table: HoldTable, overlaps: Overlaps, splitBrains: SplitBrains, ghosts: Ghosts) {
    this.#table = table;
    this.#overlaps = overlaps;
    this.#splitBrains = splitBrains;
    this.#ghosts = ghosts;
  }

  /**
   * Applies one event of a lock client, and returns the problems that it reveals.
   * @param serverId the Redis server from which the event's times and fencing tokens come
   */
  applyEvent(
    event: LockEvent,
    producer: Producer,
    serverId: string | undefined,
    nowMs: number,
  ): readonly Finding[] {
    this.#nowMs = nowMs;
    switch (event.kind) {
      case 'acquire':
        return this.#acquired(event, producer, serverId);
      case 'renew':
        if (event.outcome === 'renewed') return this.#renewed(event, producer, serverId);
        break;
      case 'check':
        if (event.outcome === 'held') this.#held(event.owner, event.serverUs, serverId);
        break;
      case 'lost': {
        const hold = this.#holdOf(event, producer);
        hold.traceId ??= event.traceId;
        this.#reportedLost(hold, event);
        break;
      }
      case 'release':
        return this.#released(event, producer, serverId);
      case 'commit':
      case 'fence':
      case 'duplicate':
        return NOTHING;
      default:
        return event satisfies never;
    }
    const notOwned = readNotOwned(event);
    return notOwned ? this.#notOwned(notOwned, producer, serverId) : NOTHING;
  }

  /** Applies one entry of the list in which a client reports all its current holds. */
  applyHold(
    report: ReportedHold,
    producer: Producer,
    serverId: string | undefined,
    nowMs: number,
    findings: Finding[],
  ): Hold {
    this.#nowMs = nowMs;
    const hold = this.#holdOf(report, producer);
    if (hold.is('settled') || hold.is('givenUp')) return hold;
    if (hold.state === 'ended') this.#table.revive(hold, producer);
    if (hold.state !== 'lost') hold.state = report.leftMs > 0 ? 'live' : 'lost';
    hold.keyBase64 ??= report.keyBase64;
    hold.learnMaxHold(report.maxHold);
    if (report.renewals > 0) hold.mark('renewed');
    hold.goneSamples = 0;
    hold.leaseMs = report.leaseMs;
    hold.endLeaseBy(nowMs + report.leftMs);
    this.#granted(hold, report.fence, report.grantUs, serverId, findings);
    return hold;
  }

  /** Ends a hold, because it was released or its client no longer reports it. */
  end(hold: Hold): void {
    this.#ghosts.clear(hold);
    this.#table.end(hold);
  }

  /**
   * Finds a hold, or adds it. The first report with a lease sets `leaseMs`, whatever its kind, because the lease
   * decides how long the client may send nothing before it counts as silent.
   */
  #holdOf(facts: HoldFacts & { readonly leaseMs?: number }, producer: Producer): Hold {
    const hold = this.#table.find(facts.owner) ?? this.#table.add(facts, producer, this.#nowMs);
    if (hold.leaseMs === 0) hold.leaseMs = facts.leaseMs ?? 0;
    return hold;
  }

  #acquired(event: AcquireEvent, producer: Producer, serverId: string | undefined): readonly Finding[] {
    if (event.outcome === 'unknown' && event.owner !== undefined) {
      const { lock, owner, resource, form } = event;
      const hold = this.#holdOf({ lock, owner, resource, form }, producer);
      hold.leaseMs = event.leaseMs;
      hold.endLeaseBy(this.#nowMs + event.leaseMs);
      this.end(hold);
    }
    if (event.outcome !== 'acquired') return NOTHING;
    const hold = this.#holdOf(event, producer);
    hold.keyBase64 ??= event.keyBase64;
    hold.traceId ??= event.traceId;
    if (isOfAnotherMaster(hold, event, serverId)) hold.mark('onManyMasters');
    if (producer.isOutOfOrder) this.#reportedOutOfOrder(hold);
    else {
      producer.clock.granted(event, serverId);
      if (hold.state === 'unknown') hold.state = 'live';
    }
    if (event.watchdog) hold.mark('watchdog');
    hold.learnMaxHold(event.maxHold);
    if (hold.leaseEndMs === 0) hold.endLeaseBy(this.#nowMs + event.leaseMs);
    return this.#granted(hold, event.fence, event.serverUs, serverId);
  }

  /**
   * Ends a hold that first appears in an out-of-order batch, because its release may have gone to the exporter before a
   * restart. If the lock is still held, the client's next full list of holds revives the hold.
   */
  #reportedOutOfOrder(hold: Hold): void {
    if (hold.state === 'unknown') this.#table.end(hold);
  }

  #granted(
    hold: Hold,
    fence: number | undefined,
    grantUs: number | undefined,
    serverId: string | undefined,
    findings?: Finding[],
  ): readonly Finding[] {
    if (grantUs === undefined || hold.grantUs !== undefined) {
      hold.learnFence(fence);
      return NOTHING;
    }
    hold.grant(grantUs, serverId, fence);
    hold.leaseEndUs ??= grantUs + hold.leaseMs * 1000;
    // Skip the detectors if the grant came after all other holds of the lock, on the same server. That is the usual
    // case.
    if (hold.isFront && !hold.history?.isOnSeveralServers) return NOTHING;
    const found = findings ?? [];
    this.#splitBrains.compare(hold, this.#nowMs, found);
    findRegressions(hold, this.#table, (one) => found.push(one));
    this.#overlaps.compare(hold, this.#nowMs, found);
    return found;
  }

  #renewed(event: RenewEvent, producer: Producer, serverId: string | undefined): readonly Finding[] {
    const hold = this.#holdOf(event, producer);
    hold.mark('renewed');
    // A renewal with `lateMs` came from a watchdog, because only a scheduled renewal can be late.
    if (event.lateMs !== undefined) hold.mark('watchdog');
    if (producer.isOutOfOrder) this.#reportedOutOfOrder(hold);
    if (producer.isOutOfOrder || hold.is('settled') || hold.is('givenUp')) return NOTHING;
    if (hold.state === 'ended') this.#table.revive(hold, producer);
    if (hold.state !== 'lost') hold.state = 'live';
    hold.learnFence(event.fence);
    hold.leaseMs = event.leaseMs;
    hold.endLeaseBy(this.#nowMs + event.leaseMs);
    moveLeaseEnd(hold, event, serverId);
    this.#ghosts.confirm(hold, event.serverUs, serverId);
    if (hold.serverId !== serverId || !hold.history?.isOnSeveralServers) return NOTHING;
    const findings: Finding[] = [];
    this.#workedUntil(hold, event.serverUs, serverId);
    this.#splitBrains.compare(hold, this.#nowMs, findings);
    return findings;
  }

  #held(owner: string, serverUs: number | undefined, serverId: string | undefined): void {
    const hold = this.#table.find(owner);
    if (hold) this.#ghosts.confirm(hold, serverUs, serverId);
  }

  #reportedLost(hold: Hold, event: LostEvent): void {
    hold.measured = measuredBy(hold, event);
    hold.learnFence(event.fence);
    this.#lost(hold);
  }

  #lost(hold: Hold): void {
    if (hold.state !== 'ended') hold.state = 'lost';
  }

  /**
   * Applies an event that shows that the holder no longer owns its lock. Unless the event is a release, the holder was
   * still working at that time.
   */
  #notOwned(event: NotOwnedEvent, producer: Producer, serverId: string | undefined): readonly Finding[] {
    const hold = this.#holdOf(event, producer);
    const findings: Finding[] = [];
    if (event.kind !== 'release') {
      this.#lost(hold);
      this.#workedUntil(hold, event.serverUs, serverId);
    }
    this.#overlaps.answered(hold, event, serverId, this.#nowMs, findings);
    if (event.kind !== 'release') this.#overlaps.compare(hold, this.#nowMs, findings);
    return findings;
  }

  #workedUntil(hold: Hold, us: number | undefined, serverId: string | undefined): void {
    if (us === undefined || serverId === undefined || hold.is('settled')) return;
    if (hold.workedServer === serverId && (hold.workedUntilUs ?? 0) > us) return;
    hold.work(us, serverId);
  }

  #released(event: ReleaseEvent, producer: Producer, serverId: string | undefined): readonly Finding[] {
    const hold = this.#holdOf(event, producer);
    // The `lost` event may have been dropped on its way.
    if (event.outcome !== 'released')
      hold.measured ??= measuredBy(hold, { ...event, by: 'deadline', sinceGrantMs: event.holdMs });
    hold.leaseMs = event.leaseMs;
    hold.learnFence(event.fence);
    hold.mark('givenUp');
    hold.releasedUs = event.serverUs;
    if (event.settledUs !== undefined && serverId !== undefined) {
      hold.work(event.settledUs, serverId);
      hold.mark('endKnown');
    }
    hold.mark('settled');
    if (event.outcome === 'released') hold.mark('returned');
    this.end(hold);
    const notOwned = readNotOwned(event);
    if (!notOwned && hold.isFront && !hold.history?.isOnSeveralServers) return NOTHING;
    const findings = notOwned ? [...this.#notOwned(notOwned, producer, serverId)] : [];
    this.#splitBrains.compare(hold, this.#nowMs, findings);
    this.#overlaps.compare(hold, this.#nowMs, findings);
    return findings;
  }
}

/** Applies a renewal's end of the lease, unless its report is so late that a poll has seen that lease run out. */
function moveLeaseEnd(hold: Hold, { serverUs, leaseMs }: RenewEvent, serverId: string | undefined): void {
  const isComparable = serverUs !== undefined && (hold.serverId ?? serverId) === serverId;
  const endUs = isComparable ? serverUs + leaseMs * 1000 : undefined;
  const isKnown = endUs !== undefined && endUs <= (hold.leaseEndUs ?? 0) + TTL_ROUNDING_US;
  if (isKnown && hold.serverId !== undefined && hold.is('keptToEnd')) return;
  hold.unmark('keptToEnd');
  hold.leaseEndUs = endUs ?? hold.leaseEndUs;
}

/** Whether the event is a second grant of this hold's token by another server, as happens with a Redlock. */
function isOfAnotherMaster(
  { serverId: first, grantUs }: Hold,
  event: AcquireEvent,
  serverId?: string,
): boolean {
  if (grantUs === undefined || first === undefined || serverId === undefined) return false;
  return event.serverUs !== undefined && first !== serverId;
}
