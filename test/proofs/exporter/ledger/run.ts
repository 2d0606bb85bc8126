import type { Clock } from '../../../../contract/clock.js';
import { DEFAULT_STORE } from '../../../../contract/wire/constants.js';
import type { LockEvent } from '../../../../contract/wire/event.js';
import type { Finding } from '../../../../exporter/findings/finding.js';
import type { KeyStanding } from '../../../../exporter/sources/client/held-keys.js';
import { Ingest, type ReportPort } from '../../../../exporter/sources/client/ingest.js';
import { Ledger } from '../../../../exporter/sources/client/ledger.js';
import type { BatchFacts, HoldsPart } from '../../../../exporter/sources/client/read-batch.js';
import { LOCKS, type Master } from './truth.js';

/** The time at which each kind of report about one hold first arrived. `late`: after a later batch. */
export type Arrived = Partial<Record<'known' | 'late' | 'acquire' | 'lost' | 'release', number>>;

/** A pod's state by its batches. `isSure`: no report is missing since its first batch, or since its last full set. */
export interface Heard {
  readonly atMs: number;
  readonly seq: number;
  readonly isSure: boolean;
  readonly isClosed: boolean;
}

/** The reports that a run had received at one moment. An exporter is judged only by these. */
export interface Knowledge {
  readonly atMs: number;
  readonly arrived: ReadonlyMap<string, Arrived>;
  readonly heard: ReadonlyMap<string, Heard>;
}

/** One run of an exporter's real ingest and ledger, with a log of their input and output. */
export class Run implements ReportPort {
  readonly ingest: Ingest;
  readonly arrived = new Map<string, Arrived>();
  readonly heard = new Map<string, Heard>();
  readonly events: LockEvent[] = [];
  readonly found: (Knowledge & { readonly finding: Finding })[] = [];
  readonly judged: (Knowledge & { readonly owner: string; readonly standing: KeyStanding })[] = [];
  readonly counted: (Knowledge & { readonly unsure: number })[] = [];
  readonly readings: { server: Master; atMs: number; lock: string; owner: string | undefined }[] = [];
  pausedUntilMs = 0;
  hasEnded = false;
  readonly #ledger = new Ledger();
  readonly #clock: Clock;
  readonly #knowsServer: boolean;
  #fullSetOf: BatchFacts | undefined;

  constructor(clock: Clock, epoch: string, knowsServer: boolean, errors: unknown[]) {
    this.#clock = clock;
    this.#knowsServer = knowsServer;
    const ports = new Map([[DEFAULT_STORE, this]]);
    this.ingest = new Ingest({
      epoch,
      clock,
      ports,
      count() {},
      onInternalError: (error) => errors.push(error),
    });
  }

  /** Acts after the delay and after any pause, unless the run has ended by then. */
  later(delayMs: number, act: () => void): void {
    this.#clock.setTimer(() => {
      const pauseMs = this.pausedUntilMs - this.#clock.monoMs();
      if (this.hasEnded) return;
      if (pauseMs > 0) this.later(pauseMs, act);
      else act();
    }, delayMs);
  }

  tick(): void {
    this.#keep(this.#ledger.tick(this.#clock.monoMs()));
    const unsure = this.#ledger.holders().reduce((sum, row) => sum + row.unsure, 0);
    this.counted.push({ ...this.#knowledge(), unsure });
  }

  sample(master: Master, delayMs: number): void {
    const readings = this.#read(master, [...LOCKS.keys()]);
    this.later(delayMs, () => {
      this.#keep(this.#ledger.heldKeysRead(readings, this.#clock.monoMs()));
      this.#ledger.heldSampleEnded(this.#clock.monoMs());
    });
  }

  readLeaseEnds(master: Master): void {
    this.#ledger.leaseEndsRead(this.#read(master, this.#ledger.endingLocks(this.#clock.monoMs())));
  }

  scan(master: Master, delayMs: number): void {
    const readings = [...LOCKS.keys()].map((lock) => master.read(lock, null));
    for (const reading of readings.filter((one) => one.state === 'there')) {
      const { owner, serverUs: seenUs } = reading;
      const expiresUs = seenUs + Number(reading.leftMs) * 1000;
      this.later(delayMs, () => {
        const leftMs = Math.max(0, master.timeOf(expiresUs) - this.#clock.monoMs());
        const { standing, finding } = this.#ledger.judgeKey(
          { owner, seenUs, expiresUs, leftMs },
          this.#clock.monoMs(),
        );
        this.judged.push({ ...this.#knowledge(), owner: String(owner), standing });
        this.#keep(finding ? [finding] : []);
      });
    }
  }

  applyEvents(events: readonly LockEvent[], batch: BatchFacts): void {
    for (const event of events) {
      this.events.push({ ...(batch.serverId && { serverId: batch.serverId }), ...event });
      const owner = 'owner' in event ? event.owner : undefined;
      this.#note(owner, ...kindsOf(event), ...(this.#isLate(batch) ? (['late'] as const) : []));
      this.#keep(this.#ledger.applyEvent(event, batch));
    }
  }

  applyHolds(part: HoldsPart, batch: BatchFacts): void {
    this.#fullSetOf = batch;
    for (const { owner, leftMs } of this.#isLate(batch) ? [] : part.holds)
      this.#note(owner, 'known', 'acquire', ...(leftMs === 0 ? (['lost'] as const) : []));
    this.#keep(this.#ledger.applyHolds(part, batch));
  }

  heartbeat(batch: BatchFacts): void {
    const { instance, seq, eventsLost, closing } = batch;
    const before = this.heard.get(instance) ?? { seq: 0, isSure: true, isClosed: false };
    const isSure = this.#fullSetOf === batch || (before.isSure && !eventsLost && seq === before.seq + 1);
    const isClosed = before.isClosed || closing;
    if (!this.#isLate(batch)) this.heard.set(instance, { atMs: this.#clock.monoMs(), seq, isSure, isClosed });
    this.#keep(this.#ledger.heartbeat(batch));
  }

  readonly wishes: ReportPort['wishes'] = (batch) => this.#ledger.wishes(batch);

  #isLate({ instance, seq }: BatchFacts): boolean {
    return seq <= (this.heard.get(instance)?.seq ?? 0);
  }

  #note(owner = '', ...kinds: (keyof Arrived)[]): void {
    const times = Object.fromEntries(kinds.map((kind) => [kind, this.#clock.monoMs()]));
    this.arrived.set(owner, { ...times, ...this.arrived.get(owner) });
  }

  #read(server: Master, locks: readonly string[]) {
    return locks.map((lock) => {
      const reading = server.read(lock, this.#knowsServer ? server.id : null);
      const owner = reading.state === 'there' ? String(reading.owner) : undefined;
      this.readings.push({ server, atMs: server.timeOf(reading.serverUs), lock, owner });
      return reading;
    });
  }

  #knowledge(): Knowledge {
    return { atMs: this.#clock.monoMs(), arrived: new Map(this.arrived), heard: new Map(this.heard) };
  }

  #keep(findings: readonly Finding[]): void {
    for (const finding of findings) this.found.push({ ...this.#knowledge(), finding });
  }
}

function kindsOf(event: LockEvent): (keyof Arrived)[] {
  const outcome = 'outcome' in event ? event.outcome : undefined;
  if (event.kind === 'release') return ['known', 'release'];
  if (event.kind === 'lost' || outcome === 'expired' || outcome === 'stolen') return ['known', 'lost'];
  if (outcome === 'acquired') return ['known', 'acquire'];
  return outcome === 'renewed' || (event.kind === 'acquire' && outcome === 'unknown') ? ['known'] : [];
}
