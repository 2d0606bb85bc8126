import type { Timer } from '../../contract/clock.js';
import { lockId } from '../../contract/lock-id.js';
import type { Wishes } from '../../contract/wire/batch.js';
import type { LockEvent, LostEvent, ReleaseEvent } from '../../contract/wire/event.js';
import type { ClientHold } from '../ledger/detectors/client-holds.js';
import type { Finding, Party } from '../ledger/finding.js';
import { HotKeys, type HotReport } from '../ledger/hot-keys/hot-keys.js';
import { Ledger, type LedgerSize } from '../ledger/ledger.js';
import type { BatchFacts, HeldKeyReading, HoldsPart } from '../ledger/ports.js';
import { Timelines } from '../ledger/timeline/timeline.js';
import type { Log } from '../process/log.js';
import { FindingLog } from './finding-log.js';
import { RecentFindings } from './findings.js';
import { KeyJoin, type KeyJoinOptions } from './key-join.js';
import { localBatch } from './local-batch.js';

export interface LockTrackerOptions extends KeyJoinOptions {
  readonly store: string;
  readonly log: Log;
}

const TICK_MS = 1000;

/** Passes client reports and Redis samples to the metrics, timelines, hot keys and ledger, and publishes findings. */
export class LockTracker {
  readonly #options: LockTrackerOptions;
  readonly #sinceAtMs: number;
  readonly #ledger: Ledger;
  readonly #timelines: Timelines;
  readonly #hotKeys: HotKeys;
  /** The report that the hot-lock metrics currently show. */
  #shownHot: HotReport;
  readonly #findings: RecentFindings;
  readonly #findingLog: FindingLog;
  #timer: Timer | undefined;
  readonly #keyJoin: KeyJoin;

  constructor(options: LockTrackerOptions) {
    this.#options = options;
    this.#sinceAtMs = options.clock.wallMs();
    this.#ledger = new Ledger();
    this.#keyJoin = new KeyJoin(options, this.#ledger, (findings) => this.#report(findings));
    this.#findings = new RecentFindings(options.store);
    this.#timelines = new Timelines();
    this.#hotKeys = new HotKeys(options.clock.monoMs());
    this.#shownHot = this.#hotKeys.report();
    this.#findingLog = new FindingLog(options.log);
  }

  start(): void {
    this.#timer = this.#options.clock.setTimer(() => {
      this.tick();
      this.start();
    }, TICK_MS);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#keyJoin.stop();
    this.#findingLog.end();
  }

  /**
   * Each part gets the whole batch before the next part does, which keeps its tables in the CPU's cache. The ingest
   * bench shows the difference.
   */
  applyEvents(events: readonly LockEvent[], batch: BatchFacts): void {
    const { metrics } = this.#options;
    const found = new Map<number, readonly Finding[]>();
    this.#forEach(events, (event) => {
      if (!this.#isCountedLoss(event)) metrics.recordEvent(event);
    });
    this.#forEach(events, (event) => this.#hotKeys.applyEvent(event, batch.receivedMonoMs));
    this.#forEach(events, (event, index) => {
      const findings = this.#detect(event, batch);
      if (findings.length > 0) found.set(index, findings);
    });
    this.#forEach(events, (event, index) => {
      this.#timelines.note(event, batch);
      const findings = found.get(index);
      if (findings) this.#addToTimelines(findings);
    });
  }

  note(event: LockEvent, batch: BatchFacts): void {
    this.#timelines.note(event, batch);
  }

  applyHolds(part: HoldsPart, batch: BatchFacts): void {
    this.#report(this.#ledger.applyHolds(part, batch));
  }

  heartbeat(batch: BatchFacts): void {
    this.#report(this.#ledger.heartbeat(batch));
  }

  wishes(batch: BatchFacts): Wishes {
    return this.#ledger.wishes(batch);
  }

  heldKeysRead(readings: readonly HeldKeyReading[]): void {
    const nowMs = this.#options.clock.monoMs();
    this.#hotKeys.heldKeysRead(readings, nowMs);
    this.#report(this.#ledger.heldKeysRead(readings, nowMs));
  }

  heldSampleEnded(): void {
    const nowMs = this.#options.clock.monoMs();
    this.#hotKeys.heldSampleEnded(nowMs);
    this.#ledger.heldSampleEnded(nowMs);
  }

  endingLocks(): readonly string[] {
    return this.#ledger.endingLocks(this.#options.clock.monoMs());
  }

  leaseEndsRead(readings: readonly HeldKeyReading[]): void {
    this.#ledger.leaseEndsRead(readings);
  }

  freed(owner: string): void {
    this.#ledger.freed(owner);
  }

  /** A person freed the lock of this owner. Returns whether its client reports here. */
  freedByPerson(owner: string): boolean {
    const { clock, log } = this.#options;
    const freed = this.#ledger.freedByPerson(owner, clock.monoMs());
    log.info('a person freed a lock', { lock: freed?.lock, resource: freed?.resource, owner });
    if (freed === undefined) return false;
    const event: ReleaseEvent = {
      ...{ kind: 'release', outcome: 'released', owner, atMs: clock.wallMs(), lost: false },
      ...{ ...freed, renewals: 0, peakUse: 0, loopDelayMs: 0 },
    };
    this.#timelines.note(event, localBatch('a person', clock));
    return true;
  }

  hasReturned(owner: string): boolean {
    return this.#ledger.hasReturned(owner);
  }

  sampled(): void {
    this.#keyJoin.sampled();
  }

  sampleWithdrawn(): void {
    this.#keyJoin.sampleWithdrawn();
  }

  /** Runs the time-based detectors and publishes the gauges. Called every second. */
  tick(): void {
    const { clock, metrics } = this.#options;
    const nowMs = clock.monoMs();
    this.#report(this.#ledger.tick(nowMs));
    this.#findingLog.tick(nowMs);
    metrics.publishHolders(this.#ledger.holders());
    this.#hotKeys.tick(nowMs);
    this.#publishHotLocks();
    this.#countEvicted();
  }

  size(): LedgerSize {
    return this.#ledger.size();
  }

  /** The answer of `/api/v1/findings`. `docs/reference/http-api.md` describes this and the other answers. */
  findings() {
    const { total } = this.#findings;
    return {
      store: this.#options.store,
      sinceAtMs: this.#sinceAtMs,
      total,
      findings: this.#findings.list(),
    };
  }

  timeline(lock: string) {
    return { store: this.#options.store, lock, sinceAtMs: this.#sinceAtMs, ...this.#timelines.read(lock) };
  }

  timelineOfKey(key: string | Uint8Array) {
    return this.timeline(lockId(this.#options.store, key));
  }

  hot(limit: number) {
    const { store, clock } = this.#options;
    this.#hotKeys.tick(clock.monoMs());
    // Keeps the answer and the metrics on the same window.
    this.#publishHotLocks();
    const { endedMonoMs, locks, ...report } = this.#hotKeys.report();
    const wallOf = (monoMs: number) => clock.wallMs() - clock.monoMs() + monoMs;
    return {
      store,
      ...report,
      endedAtMs: endedMonoMs === undefined ? null : wallOf(endedMonoMs),
      windowComplete: endedMonoMs !== undefined,
      nextAtMs: wallOf(this.#hotKeys.endsMonoMs),
      locks: locks.slice(0, limit),
    };
  }

  /** The holder of a key by its owner digest; undefined when it was never reported here, or is forgotten. */
  holderOf(owner: string): Party | undefined {
    return this.#ledger.holderOf(owner);
  }

  clientsOf(lock: string): readonly ClientHold[] {
    return this.#ledger.clientsOf(lock);
  }

  /** A bug that one event triggers does not lose the rest of its batch. */
  #forEach(events: readonly LockEvent[], apply: (event: LockEvent, index: number) => void): void {
    events.forEach((event, index) => {
      try {
        apply(event, index);
      } catch (error) {
        this.#options.reportFault(error);
      }
    });
  }

  /** Whether the event reports a loss that a sample found, and counted, before. */
  #isCountedLoss(event: LockEvent): boolean {
    return event.kind === 'lost' && this.#ledger.hasReportedLoss(event.owner);
  }

  #detect(event: LockEvent, batch: BatchFacts): readonly Finding[] {
    const findings = this.#ledger.applyEvent(event, batch);
    if (event.kind === 'lost') this.#reportLoss(event, batch);
    else if (event.kind === 'release' && event.lost) this.#endLoss(event, batch);
    if (findings.length > 0) this.#publish(findings);
    return findings;
  }

  #reportLoss(event: LostEvent, batch: BatchFacts): void {
    const { clock } = this.#options;
    const loss = this.#ledger.describeLoss(event, batch);
    if (!loss) return;
    if (this.#isCountedLoss(event)) {
      this.#findings.complete(loss);
      return;
    }
    this.#findings.add(loss, clock.wallMs());
    this.#findingLog.write(loss, clock.monoMs());
  }

  #endLoss({ lock, owner, settledUs, serverId }: ReleaseEvent, batch: BatchFacts): void {
    if (settledUs !== undefined) this.#findings.settled(lock, owner, settledUs, serverId ?? batch.serverId);
  }

  #report(findings: readonly Finding[]): void {
    this.#publish(findings);
    this.#addToTimelines(findings);
  }

  #addToTimelines(findings: readonly Finding[]): void {
    for (const finding of findings) this.#timelines.noteFinding(finding, this.#options.clock.wallMs());
  }

  #publish(findings: readonly Finding[]): void {
    for (const finding of findings) {
      const { clock, metrics } = this.#options;
      metrics.recordFinding(finding);
      this.#findings.add(finding, clock.wallMs());
      this.#findingLog.write(finding, clock.monoMs());
    }
  }

  /** An event or an API request may have closed the window before the tick. */
  #publishHotLocks(): void {
    const report = this.#hotKeys.report();
    if (report === this.#shownHot) return;
    this.#shownHot = report;
    this.#options.metrics.publishHotLocks(this.#hotKeys.hottest());
  }

  #countEvicted(): void {
    const { metrics } = this.#options;
    const counter = 'exporter_ledger_evicted_total';
    const evicted = { ...this.#ledger.size().evicted, timeline: this.#timelines.evicted };
    for (const [table, total] of Object.entries(evicted))
      metrics.count(counter, total - metrics.totalOf(counter, table), table);
  }
}
