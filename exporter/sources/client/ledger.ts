import type { Sender } from '../../../contract/connection-name.js';
import type { Wishes } from '../../../contract/wire/batch.js';
import { DEFAULT_STORE } from '../../../contract/wire/constants.js';
import type { LockEvent, LostEvent } from '../../../contract/wire/event.js';
import type { Finding, Loss, Party } from '../../findings/finding.js';
import { AwakeTime, EmittedUntil, ServerClocks, ServerHistory } from './clocks.js';
import { Ghosts } from './detectors/ghosts.js';
import { LeaseEnds } from './detectors/lease-ends.js';
import { describeLoss } from './detectors/losses.js';
import { Overlaps } from './detectors/overlaps.js';
import { Silence, silenceMs, standingOf } from './detectors/silence.js';
import { SplitBrains } from './detectors/split-brains.js';
import { type Moment, Zombies } from './detectors/zombies.js';
import { type HeldKeyReading, HeldKeys, type KeyStanding, type SeenKey } from './held-keys.js';
import { type Hold, partyOf } from './hold.js';
import { HoldReports } from './hold-reports.js';
import { type Evicted, HoldTable, type LedgerLimits } from './hold-table.js';
import { type ForgetReason, Producer, ProducerTable } from './producers.js';
import type { BatchFacts, HoldsPart } from './read-batch.js';
import { type RunningHold, runningHolds } from './running-holds.js';

/** A running hold, and whether its client is alive. */
export interface ClientHold extends Pick<Party, 'owner' | 'app' | 'instance' | 'fence'> {
  /** Time until the client counts as dead, unless it reports again; 0 once it does. */
  readonly silentInMs: number;
}

/** Holders of one resource. */
export interface HolderCount {
  readonly resource: string;
  /** Number of holds that clients believe they have, including those counted in `unsure`. */
  holders: number;
  /** Number of holds whose client's reports may be incomplete, because the exporter restarted or events were lost. */
  unsure: number;
}

/** Numbers of entries in the tables of a {@link Ledger}. */
export interface LedgerSize {
  /** Holds that have not ended. */
  readonly holds: number;
  /** Holds that have ended and are kept for late reports. */
  readonly ended: number;
  readonly locks: number;
  readonly producers: number;
  /** Evicted since the start. */
  readonly evicted: Readonly<Evicted>;
}

/** Default sizes of the tables. Each hold takes about 500 bytes. */
export const DEFAULT_LEDGER_LIMITS: LedgerLimits = {
  maxHolds: 120_000,
  maxEnded: 30_000,
  maxProducers: 10_000,
};

/** A client that holds nothing and is silent for longer is forgotten. */
const PRODUCER_IDLE_MS = 3_600_000;

/** A lost hold that is never released ends this long after its lease, because its client forgets it without an event. */
const KEEP_LOST_MS = 3_600_000;
const CHECK_LOST_MS = 60_000;
const MAX_FREED_BEFORE_REPORT = 2000;

/** When a key was seen gone, by the clock of its server. */
interface SeenGone {
  readonly serverUs: number;
  readonly serverId?: string | undefined;
}

const NOTHING: readonly Finding[] = Object.freeze([]);

const NO_WISHES: Wishes = Object.freeze({});
const WANTS_HOLDS: Wishes = Object.freeze({ wantsHolds: true });
const WANTS_BEAT: Wishes = Object.freeze({ wantsBeat: true });

/** A hold whose lock an operator has released manually. */
export interface FreedHold {
  readonly lock: string;
  readonly resource: string;
  readonly leaseMs: number;
  readonly holdMs: number;
}

/**
 * Tracks the holds that lock clients report, compares them with each other and with samples of Redis, and returns the
 * problems that it detects (findings). Pure: no clock and no I/O; callers pass the time. Never throws.
 *
 * A producer is one reporting client. It sends batches of events, and on request its "full set": the list of all its
 * current holds, which may span several batches. An owner is the digest of a hold's token, and identifies the hold.
 */
export class Ledger {
  readonly heldKeys: HeldKeys;
  readonly #database: () => number;
  readonly #time = new AwakeTime();
  readonly #evicted: Evicted = { holds: 0, ended: 0, producers: 0 };
  readonly #servers = new ServerHistory();
  readonly #table: HoldTable;
  readonly #producers: ProducerTable<Producer>;
  readonly #overlaps: Overlaps;
  readonly #ghosts: Ghosts;
  readonly #zombies: Zombies;
  readonly #reports: HoldReports;
  readonly #silence: Silence;
  readonly #leaseEnds: LeaseEnds;
  /** Keys that went before their grant was reported, by owner. Most were released, so only a loss looks here. */
  readonly #freedBeforeReport = new Map<string, SeenGone>();
  readonly #clocks = new ServerClocks();
  /** The current batch and its producer. */
  #batch: BatchFacts | undefined;
  #producer: Producer | undefined;
  readonly #emitted = new EmittedUntil();
  #nowMs = 0;
  #lostCheckedMs = 0;

  constructor(limits: Partial<LedgerLimits> = {}, store = DEFAULT_STORE, database = () => 0) {
    this.#database = database;
    const all = { ...DEFAULT_LEDGER_LIMITS, ...limits };
    this.#table = new HoldTable(all, this.#evicted);
    this.heldKeys = new HeldKeys(this.#table, store);
    this.#producers = new ProducerTable(all.maxProducers, (one, reason) => this.#forget(one, reason));
    this.#overlaps = new Overlaps(this.#table, this.#servers);
    this.#ghosts = new Ghosts(this.#table);
    this.#zombies = new Zombies(this.#table);
    const splitBrains = new SplitBrains(this.#table, this.#clocks);
    this.#reports = new HoldReports(this.#table, this.#overlaps, splitBrains, this.#ghosts);
    this.#silence = new Silence(this.#table, this.#reports);
    this.#leaseEnds = new LeaseEnds(this.#table);
  }

  /** Applies one event, in the order of arrival. */
  applyEvent(event: LockEvent, batch: BatchFacts): readonly Finding[] {
    const producer = this.#enter(batch);
    const serverId = event.serverId ?? batch.serverId;
    this.#servers.name(serverId, this.#nowMs);
    this.#emitted.applyEvent(event, serverId);
    return this.#reports.applyEvent(event, producer, serverId, this.#nowMs);
  }

  /** Applies a part of a producer's full set of holds. With the last part, the set replaces the known holds. */
  applyHolds({ holds, isContinued, isLast }: HoldsPart, batch: BatchFacts): readonly Finding[] {
    const producer = this.#enter(batch);
    if (producer.isOutOfOrder) return NOTHING;
    const findings: Finding[] = [];
    if (producer.pendingSet || isContinued || !isLast) this.#emitted.applyPart();
    if (!producer.pendingSet && !isContinued) producer.beginSet(this.#table.lastOrder);
    for (const report of holds) {
      const serverId = report.serverId ?? batch.serverId;
      this.#servers.name(serverId, this.#nowMs);
      producer.nameInSet(this.#reports.applyHold(report, producer, serverId, this.#nowMs, findings));
    }
    // End the unlisted holds only if the set was received from its first part. A missed part may have listed them.
    if (isLast && producer.pendingSet) this.#completeSet(producer);
    return findings;
  }

  /**
   * Finishes a batch. Any batch also acts as a heartbeat: it shows that the producer is alive and still has its holds.
   */
  heartbeat(batch: BatchFacts): readonly Finding[] {
    const producer = this.#enter(batch);
    this.#servers.name(batch.serverId, this.#nowMs);
    producer.clock.shareWith(this.#clocks, this.#nowMs);
    if (batch.closing) {
      producer.closed = true;
      for (const hold of this.#table.activeOf(producer)) {
        hold.mark('givenUp');
        this.#reports.end(hold);
      }
      return NOTHING;
    }
    if (producer.hasSilent && !producer.isOutOfOrder) this.#silence.wakeUp(producer);
    const findings: Finding[] = [];
    this.#ghosts.checkSuspects(producer, batch.serverId, this.#emitted, findings);
    return findings;
  }

  /**
   * What to request from the producer in the HTTP response: its full set if reports are missing, or another heartbeat
   * if one of its holds may be lost. Call it after {@link heartbeat}.
   */
  wishes(batch: BatchFacts): Wishes {
    const producer = this.#enter(batch);
    if (!producer.hasFullSet) return producer.pendingSet ? NO_WISHES : WANTS_HOLDS;
    return this.#ghosts.hasLiveSuspect(producer, batch.serverId) ? WANTS_BEAT : NO_WISHES;
  }

  /** Applies readings of held keys, made on their master. A sample of all held keys comes in several parts. */
  heldKeysRead(readings: readonly HeldKeyReading[], nowMonoMs: number): readonly Finding[] {
    this.#nowMs = this.#time.advance(nowMonoMs);
    const findings: Finding[] = [];
    for (const reading of readings) {
      if (reading.serverId !== null) this.#servers.name(reading.serverId, this.#nowMs);
      if (reading.state === 'gone') continue;
      const { owner, leftMs, serverUs: seenUs } = reading;
      const expiresUs = leftMs === null ? null : seenUs + leftMs * 1000;
      const zombie = this.#zombies.see({ owner, leftMs, seenUs, expiresUs }, this.#moment(nowMonoMs));
      if (zombie) findings.push(zombie);
    }
    this.heldKeys.keysRead(readings);
    this.#ghosts.heldKeysRead(readings, this.#nowMs);
    return findings;
  }

  /** Records that a sample of the held keys is complete. Call it after the sample's last {@link heldKeysRead}. */
  heldSampleEnded(nowMonoMs: number): void {
    this.#ghosts.heldSampleEnded(this.#time.advance(nowMonoMs));
  }

  /** Lock ids of the keys to read now, since the leases of their holds are about to end. */
  endingLocks(nowMonoMs: number): readonly string[] {
    this.#nowMs = this.#time.advance(nowMonoMs);
    return this.#leaseEnds.locks(this.#nowMs);
  }

  /** Whether {@link endingLocks} may return any lock within the next `ms`. */
  mayEndWithin(ms: number, nowMonoMs: number): boolean {
    this.#nowMs = this.#time.advance(nowMonoMs);
    return this.#leaseEnds.mayHaveAnyBy(this.#nowMs + ms);
  }

  /** Applies the readings of the keys that {@link endingLocks} named. */
  leaseEndsRead(readings: readonly HeldKeyReading[]): void {
    this.#leaseEnds.keysRead(readings);
  }

  /**
   * Classifies a key that the periodic SCAN found as held, orphan or foreign, and checks for renewals after its
   * release.
   */
  judgeKey(key: SeenKey, nowMonoMs: number): { standing: KeyStanding; finding: Finding | undefined } {
    this.#nowMs = this.#time.advance(nowMonoMs);
    const finding = this.#zombies.see(key, this.#moment(nowMonoMs));
    return { standing: standingOf(key, this.#table, this.#nowMs), finding };
  }

  /** Runs the time-based detectors and removes old state. Call it every second. */
  tick(nowMonoMs: number): readonly Finding[] {
    this.#nowMs = this.#time.advance(nowMonoMs);
    const findings: Finding[] = [];
    for (const producer of this.#producers.values()) {
      if (this.#table.hasActive(producer)) this.#silence.tick(producer, this.#nowMs, findings);
      else if (this.#nowMs - producer.heardMs > PRODUCER_IDLE_MS) this.#producers.forget(producer);
    }
    if (this.#nowMs - this.#lostCheckedMs >= CHECK_LOST_MS) this.#endForgotten();
    this.#overlaps.tick(this.#nowMs, findings);
    this.#table.age(this.#nowMs);
    return findings;
  }

  /** Records that a sample found this owner's key gone before its lease ended. */
  freed(owner: string, seen?: SeenGone): void {
    const hold = this.#table.find(owner);
    if (hold === undefined && seen) {
      if (this.#freedBeforeReport.size >= MAX_FREED_BEFORE_REPORT) this.#freedBeforeReport.clear();
      this.#freedBeforeReport.set(owner, { serverUs: seen.serverUs, serverId: seen.serverId });
    }
    if (hold === undefined) return;
    if (seen && seen.serverId === hold.serverId) hold.freedUs ??= seen.serverUs;
    hold.mark('freed');
    hold.producer.isInDatabase = true;
  }

  /**
   * Records that an operator has manually released this owner's lock, so the loss that its client will see is expected.
   * Returns the hold for the lock's timeline, or undefined if the hold is not known.
   */
  freedByPerson(owner: string, nowMonoMs: number): FreedHold | undefined {
    const hold = this.#table.find(owner);
    if (hold === undefined) return undefined;
    hold.mark('freed');
    hold.mark('loss');
    const { lock, resource, leaseMs, knownMs } = hold;
    return { lock, resource, leaseMs, holdMs: this.#time.advance(nowMonoMs) - knownMs };
  }

  /**
   * The holds that still run after `minAgeMs` of their resource.
   * @param locks look only at the locks with these ids
   */
  runningHolds(minAgeMs: (resource: string) => number, locks?: readonly string[]): RunningHold[] {
    const table = this.#table;
    const lists =
      locks?.map((lock) => table.holdsOf(lock)) ?? [...table.producers()].map((one) => table.activeOf(one));
    return runningHolds(lists, this.heldKeys, minAgeMs, this.#nowMs);
  }

  /** Whether a client has reported the hold of this owner. */
  hasOwner(owner: string): boolean {
    return this.#table.find(owner) !== undefined;
  }

  /** Whether this client process has sent a batch to this exporter within the last hour. */
  hasSender({ app, instance }: Sender): boolean {
    for (const one of this.#producers.values()) if (one.instance === instance && one.app === app) return true;
    return false;
  }

  /** Whether the owner's client has reported a successful release, even if the key still exists. */
  hasReturned(owner: string): boolean {
    return this.#table.find(owner)?.is('returned') ?? false;
  }

  /**
   * Whether the end of this owner's hold is already accounted for: its client or an operator released it, or its loss
   * was reported in a finding that triggers a paging alert.
   */
  explainsEnd(owner: string): boolean {
    const hold = this.#table.find(owner);
    return hold !== undefined && (hold.is('returned') || hold.is('loss') || hold.is('overlap'));
  }

  /** The resource under which this hold was reported. */
  resourceOf(owner: string): string | undefined {
    return this.#table.find(owner)?.resource;
  }

  /** Describes the loss that an event reports. Apply the event first. */
  describeLoss(event: LostEvent, batch: BatchFacts): Loss | undefined {
    const hold = this.#table.find(event.owner);
    const seen = this.#freedBeforeReport.get(event.owner);
    if (hold && seen && seen.serverId === hold.serverId) hold.freedUs ??= seen.serverUs;
    return hold && describeLoss(hold, event, event.serverId ?? batch.serverId);
  }

  /** Describes the holder with this owner digest, in the format that findings use. */
  holderOf(owner: string): Party | undefined {
    const hold = this.#table.find(owner);
    return hold && partyOf(hold);
  }

  /** The lease that this owner last asked for. */
  leaseOf(owner: string): number | undefined {
    return this.#table.find(owner)?.leaseMs || undefined;
  }

  clientsOf(lock: string): readonly ClientHold[] {
    return clientHolds(this.#table.holdsOf(lock), this.#nowMs);
  }

  holders(): readonly HolderCount[] {
    return countHolders(this.#table);
  }

  size(): LedgerSize {
    const { activeCount, endedCount, lockCount } = this.#table;
    const evicted = { ...this.#evicted };
    return {
      holds: activeCount,
      ended: endedCount,
      locks: lockCount,
      producers: this.#producers.size,
      evicted,
    };
  }

  limitTo(limits: Pick<LedgerLimits, 'maxHolds' | 'maxEnded'>): void {
    this.#table.limitTo(limits);
  }

  #endForgotten(): void {
    this.#lostCheckedMs = this.#nowMs;
    for (const producer of this.#table.producers())
      for (const hold of this.#table.activeOf(producer))
        if (hold.state === 'lost' && Math.max(hold.leaseEndMs, hold.knownMs) + KEEP_LOST_MS < this.#nowMs)
          this.#reports.end(hold);
  }

  #moment(monoMs: number): Moment {
    return { monoMs, awakeMs: this.#nowMs };
  }

  /** Returns the producer of a batch. The first call for each batch also records the batch's arrival. */
  #enter(batch: BatchFacts): Producer {
    if (batch === this.#batch && this.#producer) return this.#producer;
    this.#nowMs = this.#time.advance(batch.receivedMonoMs);
    this.#batch = batch;
    this.#emitted.begin();
    const known = this.#producers.get(batch.producer);
    this.#producer = known && !known.isOtherRun(batch) ? known : new Producer(batch);
    this.#producers.put(this.#producer);
    this.#producer.isInDatabase ||= batch.db === this.#database();
    this.#producer.hear(batch, this.#nowMs);
    this.#producer.clock.shareWith(this.#clocks, this.#nowMs);
    return this.#producer;
  }

  /** Ends the holds that the set does not name, except those that became known after the set began. */
  #completeSet(producer: Producer): void {
    const { pendingSet, pendingOrder } = producer;
    for (const hold of this.#table.activeOf(producer)) {
      if (hold.order <= pendingOrder && !pendingSet?.has(hold.order)) this.#reports.end(hold);
    }
    producer.pendingSet = undefined;
    producer.hasFullSet = !producer.isSetStale;
  }

  #forget(producer: Producer, reason: ForgetReason): void {
    if (reason === 'evicted') this.#evicted.producers += 1;
    for (const hold of this.#table.activeOf(producer)) this.#reports.end(hold);
    this.#table.removeProducer(producer);
    this.#ghosts.forget(producer);
  }
}

/** Describes the holds that have not ended. @param nowMs monotonic time without the exporter's own pauses */
function clientHolds(holds: readonly Hold[], nowMs: number): ClientHold[] {
  return holds
    .filter(({ state }) => state !== 'ended')
    .map((hold) => {
      const { owner, app, instance, fence } = partyOf(hold);
      const { closed, heardMs } = hold.producer;
      const silentInMs = closed ? 0 : Math.max(0, Math.ceil(heardMs + silenceMs(hold.leaseMs) - nowMs));
      return { owner, app, instance, fence, silentInMs };
    });
}

/** Counts the holds that clients believe they have, by resource. */
function countHolders(table: HoldTable): readonly HolderCount[] {
  const counts = new Map<string, HolderCount>();
  for (const { liveHolds, hasFullSet } of table.producers()) {
    for (const [resource, holders] of liveHolds) {
      if (holders === 0) {
        liveHolds.delete(resource);
        continue;
      }
      const count = counts.get(resource) ?? { resource, holders: 0, unsure: 0 };
      counts.set(resource, count);
      count.holders += holders;
      if (!hasFullSet) count.unsure += holders;
    }
  }
  return [...counts.values()];
}
