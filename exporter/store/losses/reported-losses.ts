import { lockId, ownerDigest } from '../../../contract/lock-id.js';
import { ResourceCap } from '../../../contract/resource.js';
import { type Settings, selectionOf } from '../../config/settings.js';
import type { ReportedLoss } from '../../findings/findings.js';
import { matchReport } from '../../findings/loss-report.js';
import type { ReportFacts, ShownFinding } from '../../findings/shown-finding.js';
import type { TimelineEntry } from '../../findings/timeline.js';
import { type FoundSelection, LiveSelection } from '../../libraries/live-selection.js';
import { US_PER_MS } from '../../model/basics.js';
import type { Paging } from '../../model/figures.js';
import { storedForms } from '../../model/serialized.js';
import type { StoreState } from '../state.js';

/**
 * A report is applied after this delay, so that the exporter has usually seen the key's expiry and any MONITOR evidence
 * by then.
 */
const WAIT_MS = 2000;
/** Maximum number of delayed reports. Beyond it, the oldest is applied early. */
const MAX_PENDING = 1000;
/**
 * Maximum number of resources that are known only from reports, so that a caller cannot use up the cardinality limit.
 */
const MAX_NEW_RESOURCES = 20;

/** An application's statement that it has lost a lock. */
export interface LossReport {
  /** The lock's key, with one character for each byte. */
  readonly key: string;
  readonly holder: string | undefined;
  readonly holdMs: number | undefined;
  readonly leaseMs: number | undefined;
}

interface PendingReport extends ReportedLoss {
  readonly key: string;
  readonly dueMs: number;
}

/**
 * Handles the losses that applications report to `/v1/losses`, for one store (monitored database). It matches each
 * report with the finding (listed incident) of the same hold, and passes both to `Losses`. Reports are remembered only
 * in the findings, which are saved, so a duplicate is recognised after a restart too.
 */
export class ReportedLosses {
  readonly #state: StoreState;
  readonly #newResources = new ResourceCap(MAX_NEW_RESOURCES);
  /** The delayed reports, the oldest first. */
  readonly #pending: PendingReport[] = [];
  #maxPending = MAX_PENDING;
  #redisAheadUs = 0;
  /**
   * Maps reported keys to resources. It is separate from the `LiveSelection` for keys read from Redis, so that reports
   * cannot use up that one's limited number of resource names.
   */
  #naming: { settings: Settings; found: FoundSelection; selection: LiveSelection } | undefined;

  constructor(state: StoreState) {
    this.#state = state;
  }

  /**
   * Records the offset of Redis's clock from the exporter's. Matching needs it, because the times of holds are by
   * Redis's clock.
   */
  clockRead(serverUs: number): void {
    this.#redisAheadUs = serverUs - this.#state.clock.wallMs() * US_PER_MS;
  }

  /**
   * Scores how well this store fits a report that names no store: 3 if it has a matching finding, 2 if it knows the
   * key, 1 if it knows the resource, otherwise 0.
   */
  rank(report: LossReport): number {
    const { key, lock } = this.#locate(report.key);
    if (this.#match(lock, this.#factsOf(report))) return 3;
    if (this.#state.keyOf(lock) !== undefined) return 2;
    return Number(this.#isKnown(this.#classify(key)));
  }

  /** Accepts a report, which a later {@link tick} applies. */
  add(report: LossReport): { readonly resource: string; readonly lock: string } {
    const { key, lock } = this.#locate(report.key);
    const facts = this.#factsOf(report);
    const resource = this.#match(lock, facts)?.resource ?? this.#resourceOf(key);
    const dueMs = this.#state.clock.monoMs() + WAIT_MS;
    this.#pending.push({ key, lock, resource, facts, dueMs, holder: report.holder });
    this.tick();
    return { resource, lock };
  }

  /** Applies the reports that are due. Call it every second. */
  tick(): void {
    const nowMs = this.#state.clock.monoMs();
    for (let [next] = this.#pending; next; [next] = this.#pending) {
      if (next.dueMs > nowMs && this.#pending.length <= this.#maxPending) return;
      this.#pending.shift();
      this.#apply(next);
    }
  }

  /**
   * Applies the delayed reports, and all later ones without delay. Called at shutdown, so that the last scrape and the
   * state file include them.
   */
  stopWaiting(): void {
    this.#maxPending = 0;
    this.tick();
  }

  /**
   * Raises the assessment of whether a loss would page to `at_times`, if the application has reported a loss of this
   * resource before. It is never raised to `yes`, because one report does not prove that every code path reports.
   */
  amendPaging(resource: string, paging: Paging): Paging {
    if (paging.pages === 'yes' || !this.#state.coverage.all.get(resource)?.hasReportedLoss) return paging;
    const text = `when the application reports it, as it has before. Without a report: ${paging.text}`;
    return { ...paging, pages: 'at_times', text };
  }

  #apply(report: PendingReport): void {
    const { losses, findings, coverage } = this.#state;
    const { key, lock, facts, holder } = report;
    const known = this.#match(lock, facts);
    if (known?.report) {
      if ((facts.holdMs ?? 0) > (known.report.holdMs ?? 0)) findings.addReport(report, known.id);
      return;
    }
    this.#state.note(lock, entryOfReport(facts, holder, known), key);
    const record = coverage.all.get(losses.addReport(report, known).resource);
    if (record) record.hasReportedLoss = true;
  }

  #match(lock: string, facts: ReportFacts): ShownFinding | undefined {
    const ofLock = this.#state.findings.list.ofLock(lock).map(({ shown }) => shown);
    return matchReport(facts, ofLock);
  }

  #factsOf({ holder, holdMs, leaseMs }: LossReport): ReportFacts {
    const atMs = this.#state.clock.wallMs();
    const serverUs = Math.round(atMs * US_PER_MS + this.#redisAheadUs);
    return { atMs, serverUs, holdMs, leaseMs, holder: holder && ownerDigest(holder) };
  }

  /**
   * Finds the Redis key and the lock id for a reported key. The application knows only the plain text, but its Redis
   * client may serialize keys (Java, JSON, PHP), so a serialized variant is used if the exporter has seen it.
   */
  #locate(text: string): { readonly key: string; readonly lock: string } {
    const { settings, findings } = this.#state;
    const withId = (key: string) => ({ key, lock: lockId(settings.store, Buffer.from(key, 'latin1')) });
    const seen = storedForms(text)
      .map(withId)
      .find(({ lock }) => this.#state.keyOf(lock) !== undefined || findings.list.ofLock(lock).length > 0);
    return seen ?? withId(text);
  }

  #resourceOf(key: string): string {
    const resource = this.#classify(key);
    const hasRoom = this.#isKnown(resource) || this.#state.metrics.names.spelledOut.has(resource);
    return hasRoom ? resource : this.#newResources.admit(resource);
  }

  #isKnown(resource: string): boolean {
    return this.#state.coverage.all.has(resource) || this.#state.settings.policies.has(resource);
  }

  #classify(key: string): string {
    const { settings, found } = this.#state;
    if (this.#naming?.settings !== settings || this.#naming.found !== found)
      this.#naming = { settings, found, selection: new LiveSelection(selectionOf(settings), found) };
    return this.#naming.selection.classify(Buffer.from(key, 'latin1'));
  }
}

function entryOfReport(
  { atMs, serverUs: arrivedUs, holdMs: spanMs }: ReportFacts,
  name: string | undefined,
  finding: ShownFinding | undefined,
): TimelineEntry {
  const { owner, ownerInfo, serverId, grantUs = Infinity } = finding?.holder ?? {};
  // Date the entry by the acquisition plus the reported hold time, if that is before the report's arrival. Otherwise
  // the timeline would show the report's delay as work without the lock.
  const serverUs = Math.min(arrivedUs, Math.round(grantUs + (spanMs ?? Infinity) * US_PER_MS));
  return {
    kind: 'lost',
    source: 'report',
    outcome: 'reported',
    atMs,
    serverUs,
    serverId,
    spanMs,
    owner,
    ownerInfo: name === undefined ? ownerInfo : { ...ownerInfo, name },
  };
}
