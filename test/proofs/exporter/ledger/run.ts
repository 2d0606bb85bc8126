import type { Clock } from '../../../../contract/clock.js';
import { DEFAULT_STORE } from '../../../../contract/wire/constants.js';
import type { LockEvent } from '../../../../contract/wire/event.js';
import type { Finding } from '../../../../exporter/findings/finding.js';
import type { KeyStanding } from '../../../../exporter/sources/client/held-keys.js';
import { Ingest, type ReportPort } from '../../../../exporter/sources/client/ingest.js';
import { Ledger } from '../../../../exporter/sources/client/ledger.js';
import type { BatchFacts, HoldsPart } from '../../../../exporter/sources/client/read-batch.js';
import type { Chance } from '../../../simulation/chance.js';
import { LOCKS, type Master } from './truth.js';

export const SCAN_MS = 4000;
const REST_MS = 1000;

/** The time at which each kind of report about one hold first arrived. `late`: after a later batch. `listed`: in a set. */
export type Arrived = Partial<Record<'known' | 'late' | 'listed' | 'acquire' | 'lost' | 'release', number>>;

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
  readonly #met: Set<string>;
  /** The pods whose set of holds has arrived without a gap or a lost event so far. */
  readonly #sendingSet = new Set<string>();
  #fullSetOf: BatchFacts | undefined;

  constructor(clock: Clock, epoch: string, knowsServer: boolean, errors: unknown[], met: Set<string>) {
    this.#met = met;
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

  later(delayMs: number, act: () => void): void {
    this.#clock.setTimer(() => this.whenAwake(act), delayMs);
  }

  /** Acts after any pause, unless the run has ended by then. */
  whenAwake(act: () => void): void {
    const pauseMs = this.pausedUntilMs - this.#clock.monoMs();
    if (this.hasEnded) return;
    if (pauseMs > 0) this.later(pauseMs, act);
    else act();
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

  /** Reads the keys whose leases are about to end every 100 ms, and rests while there are none. */
  pollLeaseEnds(master: () => Master): void {
    const nowMs = this.#clock.monoMs();
    this.#ledger.leaseEndsRead(this.#read(master(), this.#ledger.endingLocks(nowMs)));
    this.later(this.#ledger.mayEndWithin(REST_MS, nowMs) ? 100 : REST_MS, () => this.pollLeaseEnds(master));
  }

  /** Reads all keys, and judges them later. Some are judged once more with the next scan. */
  scan(master: Master, chance: Chance): void {
    const delayMs = chance.between(1, 2000);
    const readings = [...LOCKS.keys()].map((lock) => master.read(lock, null));
    for (const reading of readings.filter((one) => one.state === 'there')) {
      const { owner, serverUs: seenUs } = reading;
      const expiresUs = seenUs + Number(reading.leftMs) * 1000;
      const judge = () => {
        const leftMs = Math.max(0, master.timeOf(expiresUs) - this.#clock.monoMs());
        const { standing, finding } = this.#ledger.judgeKey(
          { owner, seenUs, expiresUs, leftMs },
          this.#clock.monoMs(),
        );
        this.judged.push({ ...this.#knowledge(), owner: String(owner), standing });
        this.#keep(finding ? [finding] : []);
      };
      this.later(delayMs, judge);
      if (chance.random() < 0.2) this.later(delayMs + SCAN_MS, judge);
    }
  }

  applyEvents(events: readonly LockEvent[], batch: BatchFacts): void {
    for (const event of events) {
      this.events.push({ ...(batch.serverId && { serverId: batch.serverId }), ...event });
      const owner = 'owner' in event ? event.owner : undefined;
      if (event.kind === 'lost') this.#met.add(`lost by ${event.by}`);
      else if ('outcome' in event) this.#met.add(`${event.kind}: ${event.outcome}`);
      this.#note(owner, ...kindsOf(event), ...(this.#isLate(batch) ? (['late'] as const) : []));
      this.#keep(this.#ledger.applyEvent(event, batch));
    }
  }

  applyHolds(part: HoldsPart, batch: BatchFacts): void {
    const { instance, seq, eventsLost } = batch;
    if (!this.#isLate(batch)) {
      const isNext = seq === Number(this.heard.get(instance)?.seq) + 1;
      const isWhole = (this.#sendingSet.delete(instance) && isNext && !eventsLost) || !part.isContinued;
      if (isWhole && part.isLast) this.#fullSetOf = batch;
      else if (isWhole) this.#sendingSet.add(instance);
    }
    if (part.isContinued) this.#met.add('a set came in parts');
    for (const { owner, leftMs } of this.#isLate(batch) ? [] : part.holds)
      this.#note(owner, 'known', 'listed', 'acquire', ...(leftMs === 0 ? (['lost'] as const) : []));
    this.#keep(this.#ledger.applyHolds(part, batch));
  }

  heartbeat(batch: BatchFacts): void {
    const { instance, seq, eventsLost, closing } = batch;
    const before = this.heard.get(instance) ?? { seq: 0, isSure: true, isClosed: false };
    const isSure = this.#fullSetOf === batch || (before.isSure && !eventsLost && seq === before.seq + 1);
    const isClosed = before.isClosed || closing;
    if (!isSure) this.#met.add('a client was unsure');
    if (before.seq > 0 && seq > before.seq + 1) this.#met.add('a batch was missed');
    if (this.#isLate(batch)) this.#met.add('a batch came after a later one');
    else this.heard.set(instance, { atMs: this.#clock.monoMs(), seq, isSure, isClosed });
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
