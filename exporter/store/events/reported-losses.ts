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

/** A report waits this long, so that the expiry and the trace's proof of its hold usually come first. */
const WAIT_MS = 2000;
/** Reports that wait. Beyond this, the oldest is applied early. */
const MAX_PENDING = 1000;
/** Resources that only reports have named. The limit keeps a caller from using up the series of real resources. */
const MAX_NEW_RESOURCES = 20;

/** An application's statement that it has lost a lock. */
export interface LossReport {
  /** One character for each byte. */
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
 * Matches each loss that an application reports with the finding of its hold, for `Losses`. Only the findings remember
 * earlier reports, so repeats are recognised after a restart too.
 */
export class ReportedLosses {
  readonly #state: StoreState;
  readonly #newResources = new ResourceCap(MAX_NEW_RESOURCES);
  /** The oldest first. */
  readonly #pending: PendingReport[] = [];
  #maxPending = MAX_PENDING;
  #redisAheadUs = 0;
  /** A selection of its own, because the one that reads Redis has a limited number of names. */
  #naming: { settings: Settings; found: FoundSelection; selection: LiveSelection } | undefined;

  constructor(state: StoreState) {
    this.#state = state;
  }

  /** Notes the present time by Redis's clock, which dates the holds that reports are matched with. */
  clockRead(serverUs: number): void {
    this.#redisAheadUs = serverUs - this.#state.clock.wallMs() * US_PER_MS;
  }

  /** Ranks this store for a report that names none: 3 if it has the finding, 2 the key, 1 the resource, otherwise 0. */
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

  /** Applies all reports at once from now on, so that the last scrape and the state file have them. */
  stopWaiting(): void {
    this.#maxPending = 0;
    this.tick();
  }

  /** Amends whether a loss would page. A report does not show that all code reports, so it never gives a yes. */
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

  /** Prefers a serialized form of the key that was seen in Redis, because an application knows only its text. */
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
    return this.#isKnown(resource) ? resource : this.#newResources.admit(resource);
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
  // The delay of a report must not be drawn as work without the lock.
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
