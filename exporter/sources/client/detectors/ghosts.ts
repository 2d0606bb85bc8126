import type { Finding } from '../../../findings/finding.js';
import type { EmittedUntil } from '../clocks.js';
import type { HeldKeyReading } from '../held-keys.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';
import type { Producer } from '../producers.js';
import { causeOf } from './losses.js';

/**
 * A client reports a hold until its release is answered, although Redis may have deleted the key already. So a report
 * counts only if it is later than the suspicion by the command timeout plus this allowance for a late timer.
 */
const LATE_TIMER_MS = 500;

const NONE: readonly Hold[] = Object.freeze([]);

/** Finds holds whose client believes in them while Redis has lost them. */
export class Ghosts {
  readonly #table: HoldTable;
  /** Suspected holds, indexed by client because a flushed Redis makes every hold suspect at once. */
  readonly #suspects = new Map<Producer, Set<Hold>>();
  #lastSampleMs = Number.NEGATIVE_INFINITY;

  constructor(table: HoldTable) {
    this.#table = table;
  }

  /** Applies a part of a sample of the held keys. */
  heldKeysRead(readings: readonly HeldKeyReading[], nowMs: number): void {
    for (const reading of readings) {
      for (const hold of this.#table.holdsOf(reading.lock)) {
        // A Redlock needs only a majority, which may not include the sampled master.
        if (isBelieved(hold) && hold.form !== 'redlock') this.#compare(hold, reading, nowMs);
      }
    }
  }

  heldSampleEnded(nowMs: number): void {
    this.#lastSampleMs = nowMs;
  }

  /** Redis said that the lock is this hold's. */
  confirm(hold: Hold, serverUs: number | undefined, serverId: string | undefined): void {
    const { suspicion } = hold;
    if (!suspicion || suspicion.serverId !== serverId || serverUs === undefined) return;
    if (serverUs > suspicion.seenUs) this.clear(hold);
  }

  clear(hold: Hold): void {
    if (!hold.suspicion) return;
    hold.suspicion = undefined;
    const { producer } = hold;
    const suspects = this.#suspects.get(producer);
    suspects?.delete(hold);
    if (suspects?.size === 0) this.#suspects.delete(producer);
  }

  /** Drops all suspicions about a forgotten client, including those about evicted holds. */
  forget(producer: Producer): void {
    for (const hold of this.#suspectsOf(producer)) this.clear(hold);
  }

  /** The producer's present batch still reports its holds. Those under suspicion long enough are ghosts. */
  stillReported(
    producer: Producer,
    serverId: string | undefined,
    emitted: EmittedUntil,
    findings: Finding[],
  ): void {
    if (!producer.hasFullSet || producer.isOutOfOrder) return;
    for (const hold of this.#suspectsOf(producer)) {
      // No report reaches a hold that was evicted: it may have been released since.
      if (!isBelieved(hold) || hold.is('forgotten')) this.clear(hold);
      else if (hold.state === 'live') this.#judge(hold, serverId, emitted, findings);
    }
  }

  /** Whether a later batch of the producer, by this server, decides about one of its holds. */
  isDoubting(producer: Producer, serverId: string | undefined): boolean {
    for (const { state, suspicion } of this.#suspectsOf(producer))
      if (state === 'live' && suspicion?.serverId === serverId) return true;
    return false;
  }

  #suspectsOf(producer: Producer): Iterable<Hold> {
    return this.#suspects.get(producer) ?? NONE;
  }

  #compare(hold: Hold, reading: HeldKeyReading, nowMs: number): void {
    const found = reading.state === 'there' ? reading.owner : undefined;
    const isOwn = typeof found === 'string' && hold.owner === found;
    if (isOwn) this.clear(hold);
    hold.producer.isInDatabase ||= isOwn;
    if (reading.hasOtherDatabases && !hold.producer.isInDatabase) return;
    if (isOwn || found === null || reading.serverId === null || hold.is('loss')) return;
    if (hold.suspicion?.serverId === reading.serverId || !this.#isOlder(hold, reading)) return;
    const { serverId, serverUs: seenUs } = reading;
    hold.suspicion = { sinceMs: nowMs, seenUs, serverId, found, isStillHeld: false };
    const suspects = this.#suspects.get(hold.producer);
    if (suspects) suspects.add(hold);
    else this.#suspects.set(hold.producer, new Set([hold]));
  }

  /**
   * Whether the hold was granted before the reading. Without comparable clocks: whether it was reported before the
   * sample began.
   */
  #isOlder(hold: Hold, reading: HeldKeyReading): boolean {
    if (hold.serverId === reading.serverId && hold.grantUs !== undefined)
      return hold.grantUs < reading.serverUs;
    return hold.knownMs < this.#lastSampleMs;
  }

  #judge(hold: Hold, serverId: string | undefined, emitted: EmittedUntil, findings: Finding[]): void {
    const { suspicion, producer, lock, resource } = hold;
    if (!suspicion || suspicion.serverId !== serverId) return;
    const releaseMs = producer.commandTimeoutMs + LATE_TIMER_MS;
    if (!emitted.isAfter(suspicion.seenUs + releaseMs * 1000, suspicion.serverId)) {
      if (!emitted.isAll || producer.builtAfterMs < suspicion.sinceMs + releaseMs) return;
      const { isStillHeld } = suspicion;
      suspicion.isStillHeld = true;
      if (!isStillHeld) return;
    }
    this.clear(hold);
    hold.state = 'lost';
    hold.mark('loss');
    const { found, seenUs } = suspicion;
    findings.push({
      kind: 'ghost_holder',
      resource,
      lock,
      holder: partyOf(hold),
      found,
      seenUs,
      serverId: suspicion.serverId,
      cause: causeOf(hold, seenUs, suspicion.serverId),
    });
  }
}

/** A silent client may still believe in its hold: the owner found at its key shows who took over. */
function isBelieved({ state }: Hold): boolean {
  return state === 'live' || state === 'silent';
}
