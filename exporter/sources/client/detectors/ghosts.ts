import type { Finding } from '../../../findings/finding.js';
import type { EmittedUntil } from '../clocks.js';
import type { HeldKeyReading } from '../held-keys.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';
import type { Producer } from '../producers.js';
import { causeFactsOf } from './losses.js';

/**
 * Allowance for a client's timeout timer firing late. A client reports a hold until it gets the reply to its release,
 * although Redis may have deleted the key already. So a report proves a ghost only if it comes at least the client's
 * command timeout plus this allowance after the key was found gone.
 */
const LATE_TIMER_MS = 500;

const NONE: readonly Hold[] = Object.freeze([]);

/**
 * Finds ghosts: holds that a lock client (`Producer`) still reports although Redis no longer has them. A hold becomes a
 * suspect when a sample finds its key gone or with another owner. It is a ghost if its client keeps reporting it for
 * longer than a release in flight could explain.
 */
export class Ghosts {
  readonly #table: HoldTable;
  /** Suspected holds, indexed by client because a flushed Redis makes every hold suspect at once. */
  readonly #suspects = new Map<Producer, Set<Hold>>();
  #lastSampleMs = Number.NEGATIVE_INFINITY;

  constructor(table: HoldTable) {
    this.#table = table;
  }

  /** Compares keys that were read from Redis with their reported holds. One sample may take several calls. */
  heldKeysRead(readings: readonly HeldKeyReading[], nowMs: number): void {
    for (const reading of readings) {
      for (const hold of this.#table.holdsOf(reading.lock)) {
        // Skip Redlocks: they need only a majority of the masters, so the key may rightly be missing on the sampled
        // one.
        if (isBelieved(hold) && hold.form !== 'redlock') this.#compare(hold, reading, nowMs);
      }
    }
  }

  heldSampleEnded(nowMs: number): void {
    this.#lastSampleMs = nowMs;
  }

  /**
   * Records that Redis confirmed the hold to its client, as by a renewal. This clears a suspicion that arose earlier on
   * the same server.
   */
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

  /**
   * Checks a client's suspects after a batch that did not end them. Those suspected for long enough are reported as
   * ghosts.
   */
  checkSuspects(
    producer: Producer,
    serverId: string | undefined,
    emitted: EmittedUntil,
    findings: Finding[],
  ): void {
    if (!producer.hasFullSet || producer.isOutOfOrder) return;
    for (const hold of this.#suspectsOf(producer)) {
      // Also clear a hold that was evicted from the table, because it gets no updates and may have been released since.
      if (!isBelieved(hold) || hold.is('forgotten')) this.clear(hold);
      else if (hold.state === 'live') this.#judge(hold, serverId, emitted, findings);
    }
  }

  /**
   * Whether the client has a live suspect on this server, so that another batch is needed to decide whether it is a
   * ghost.
   */
  hasLiveSuspect(producer: Producer, serverId: string | undefined): boolean {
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
   * Whether the hold was granted before its key was read. If the two times are not from the same server's clock, it
   * checks instead whether the hold was reported before the sample began.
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
      ...causeFactsOf(hold, seenUs, suspicion.serverId),
    });
  }
}

/**
 * Whether the client may still believe that it holds the lock. This includes a client that has stopped reporting,
 * because the owner found in its key then shows whether somebody took the lock over.
 */
function isBelieved({ state }: Hold): boolean {
  return state === 'live' || state === 'silent';
}
