import type { Hold, Wishes } from '../../../../../contract/wire/batch.js';
import type { LockEvent } from '../../../../../contract/wire/event.js';
import { reportedCause } from '../../../../../exporter/findings/explain-loss.js';
import type { Finding, Loss } from '../../../../../exporter/findings/finding.js';
import type { HeldKeyReading } from '../../../../../exporter/sources/client/held-keys.js';
import type { LedgerLimits } from '../../../../../exporter/sources/client/hold-table.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import type { BatchFacts } from '../../../../../exporter/sources/client/read-batch.js';

/** Replaces the facts that a detector has recorded by the cause that follows from them. */
export function withCause<Found extends Finding | Loss | undefined>(
  found: Found,
): Found & { cause?: string } {
  if (!found || !('removal' in found)) return found as Found & { cause?: string };
  const { removal, measured, ...rest } = found;
  return { ...rest, cause: reportedCause({ removal, measured }) } as unknown as Found & { cause?: string };
}

/** What one batch carries. */
export interface Sent {
  events?: readonly LockEvent[];
  holds?: readonly Hold[];
  more?: boolean;
  continued?: boolean;
  /** Numbers left out before this batch. */
  gap?: number;
  /** Its number; else the one after the last. */
  seq?: number;
  closing?: boolean;
  commandTimeoutMs?: number;
  eventsLost?: boolean;
  serverId?: string | undefined;
  /** When it was built, by its producer's clock; else now. */
  sentAtMs?: number;
}

/** Wall time of the clients when the ledger's clock shows 0. */
export const WALL_MS = 1_796_000_000_000;

/** A ledger whose time stands still until it is moved. Producers number their batches by themselves. */
export class LedgerBench {
  readonly ledger: Ledger;
  nowMs = 10_000;
  /** What the last batch's producer was asked for. */
  wishes: Wishes = {};
  readonly #seqs = new Map<string, number>();

  constructor(limits: Partial<LedgerLimits> = {}) {
    this.ledger = new Ledger(limits);
  }

  /** Delivers a batch as ingest does: events, then holds, then the heartbeat. */
  send(
    producer: string,
    { events = [], holds, more = false, continued = false, gap = 0, seq, ...rest }: Sent = {},
  ): Finding[] {
    const number = seq ?? (this.#seqs.get(producer) ?? 0) + 1 + gap;
    this.#seqs.set(producer, number);
    const batch: BatchFacts = { ...this.batch(producer), ...rest, seq: number };
    const found = events.flatMap((event) => this.ledger.applyEvent(event, batch));
    if (holds) found.push(...this.ledger.applyHolds({ holds, isContinued: continued, isLast: !more }, batch));
    found.push(...this.ledger.heartbeat(batch));
    this.wishes = this.ledger.wishes(batch);
    return found.map(withCause);
  }

  /** The facts of a producer's last batch. */
  batch(producer: string): BatchFacts {
    return {
      producer,
      seq: this.#seqs.get(producer) ?? 0,
      app: 'shop',
      instance: `${producer}-host`,
      startedAtMs: 1_796_000_000_000,
      sentAtMs: WALL_MS + this.nowMs,
      serverId: 's1',
      receivedMonoMs: this.nowMs,
      commandTimeoutMs: 1000,
      eventsLost: false,
      closing: false,
    };
  }

  /** One sample of the held keys. */
  sample(...readings: HeldKeyReading[]): readonly Finding[] {
    const findings = this.ledger.heldKeysRead(readings, this.nowMs);
    this.ledger.heldSampleEnded(this.nowMs);
    return findings;
  }

  /** Answers the looks that the ledger wants now, shortly before leases end. Returns the locks it asked for. */
  lookAtEnds(sightOf: (lock: string) => HeldKeyReading): readonly string[] {
    const locks = this.ledger.endingLocks(this.nowMs);
    this.ledger.leaseEndsRead(locks.map(sightOf));
    return locks;
  }

  /** Lets time pass, with a tick every second. */
  wait(ms: number): Finding[] {
    const endMs = this.nowMs + ms;
    const found: Finding[] = [];
    while (this.nowMs < endMs) {
      this.nowMs = Math.min(endMs, this.nowMs + 1000);
      found.push(...this.ledger.tick(this.nowMs));
    }
    return found;
  }

  holders(): { holders: number; unsure: number } {
    const [count] = this.ledger.holders();
    return { holders: count?.holders ?? 0, unsure: count?.unsure ?? 0 };
  }
}

/** The kinds of findings, in their order. */
export function kindsOf(findings: readonly Finding[]): string[] {
  return findings.map(({ kind }) => kind);
}
