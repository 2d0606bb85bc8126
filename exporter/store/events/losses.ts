import type { Clock } from '../../../contract/clock.js';
import type { LostEvent } from '../../../contract/wire/event.js';
import type { GhostHolder, Loss } from '../../findings/finding.js';
import type { Findings, ReportedLoss } from '../../findings/findings.js';
import type { FindingLog } from '../../findings/log.js';
import { isCountedAsLost, spanOfLoss } from '../../findings/loss-report.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import { entryOfEvent, type TimelineEntry } from '../../findings/timeline.js';
import type { StoreMetrics } from '../../metrics/recorder.js';
import type { FailoverEffect } from '../../model/events.js';
import type { HoldEvidence, UnreleasedHold } from '../unreleased/hold.js';
import { causeOf, failoverOf } from '../unreleased/outcome.js';
import type { ClientReports, LossRecord } from './client-reports.js';
import type { Incidents } from './incidents.js';

interface LossState {
  readonly clock: Clock;
  readonly metrics: StoreMetrics;
  readonly reports: ClientReports;
  readonly incidents: Incidents;
  readonly findings: Findings;
  readonly findingLog: FindingLog;
  addFinding(finding: Loss | GhostHolder): void;
  note(lock: string, entry: TimelineEntry, key?: string): void;
}

interface NoteFacts {
  readonly key: string | undefined;
  /** Wall time of the loss. */
  readonly atMs: number;
  /** The loss is recent enough to page. */
  readonly isRecent: boolean;
  /** No earlier run of the exporter can have counted this note. */
  readonly isNew: boolean;
  readonly failover: FailoverEffect | undefined;
}

/**
 * Counts each lost hold once, logs it, and lists it in the API as a finding. Five sources can prove a loss, in any
 * order, and each has a method here:
 * - `post`: our lock client sends a `lost` event over HTTP.
 * - `note`: our lock client writes a record of the loss to a Redis stream.
 * - `sample`: the exporter reads a key that a client reports as held, and finds it gone or taken.
 * - `report`: an application calls `/v1/losses`.
 * - `redis`: change notifications or MONITOR show the loss.
 *
 * The first source counts the loss, and the later ones only add their details to its finding.
 */
export class Losses {
  readonly #state: LossState;

  constructor(state: LossState) {
    this.#state = state;
  }

  /**
   * Whether the lock client itself has reported this owner's loss, by a post or a note. Weaker evidence then adds
   * nothing.
   */
  isConfirmed(owner = ''): boolean {
    return this.#state.reports.losses.get(owner)?.isConfirmed === true;
  }

  /**
   * Whether this owner's loss is known from a post, a note or a sample. Its finding then has details from the client,
   * which the source `redis` must not replace.
   */
  isListed(owner = ''): boolean {
    return this.isConfirmed(owner) || this.#state.reports.losses.get(owner)?.isSampled === true;
  }

  /**
   * Adds the `lost` event that a lock client has posted.
   * @param loss the finding for the event; undefined if the table of reported holds had no room for this hold
   */
  addPost(event: LostEvent, loss: Loss | undefined): void {
    const { findings, metrics } = this.#state;
    // A hold that reached `maxHoldMs` was given up on purpose. Another source may still prove that its work went on.
    const isLoss = event.by !== 'max_hold';
    const proven = isLoss ? findings.provenLoss(event, spanOfLoss(event, loss?.holder.grantUs)) : undefined;
    const counts = !this.#isCounted('post', event.owner, proven);
    if (isLoss) this.#record(event.owner, { isConfirmed: true, ...(counts && { countedBy: 'post' }) });
    if (counts) metrics.recordEvent(event);
    if (loss === undefined) return;
    if (counts && isLoss) this.#state.incidents.classify({ ...loss, leaseMs: event.leaseMs });
    if (counts) this.#state.addFinding(loss);
    else findings.join(loss, proven);
  }

  /**
   * Adds the note that a lock client has left in Redis. Even if the note does not increment the loss counter, it sets
   * the timestamp gauge on which the alert fires.
   */
  addNote(event: LostEvent, loss: Loss, { key, atMs, isRecent, isNew, failover }: NoteFacts): void {
    const { clock, findings, findingLog, incidents, metrics } = this.#state;
    const proven = findings.provenLoss({ ...event, lock: loss.lock }, spanOfLoss(event, loss.holder.grantUs));
    const counts = isNew && !event.isAfterMaxHold && !this.#isCounted('note', event.owner, proven);
    this.#record(event.owner, { isConfirmed: true, ...(counts && { countedBy: 'note' }) });
    // Add the event to the lock's timeline, unless the finding already has it, as one restored from the state file
    // does.
    if (!proven?.loss) this.#state.note(loss.lock, entryOfEvent(event, loss.holder), key);
    const finding = proven
      ? (findings.join(loss, proven) ?? proven)
      : findings.addNote(loss, atMs, failover && { failover, cause: 'failover' });
    if (counts) this.#countFinding(finding, 'note', atMs);
    else metrics.markEvent(finding.resource, finding.failover ? 'failover' : 'lost', atMs);
    incidents.classify({ ...finding, leaseMs: event.leaseMs, atMs });
    if (!proven && isRecent) findingLog.write(finding, clock.monoMs());
  }

  /** Adds a hold whose key a sample found gone, while its client still reports it as held. */
  addSample(ghost: GhostHolder, leaseMs: number | undefined): void {
    const { findings, incidents } = this.#state;
    const { owner = '', grantUs: sinceUs = ghost.seenUs } = ghost.holder;
    const proven = findings.provenLoss({ lock: ghost.lock, owner }, { sinceUs, endUs: ghost.seenUs });
    const counts = !this.isConfirmed(owner) && !this.#isCounted('sample', owner, proven);
    this.#record(owner, { isSampled: true, ...(counts && { countedBy: 'sample' }) });
    if (!counts) findings.join(ghost, proven);
    else {
      this.#state.addFinding(ghost);
      incidents.classify({ ...ghost, leaseMs });
    }
  }

  /**
   * Adds a loss that an application has reported to `/v1/losses`.
   * @param known the existing finding of the same hold, matched by time
   */
  addReport(report: ReportedLoss, known: ShownFinding | undefined): ShownFinding {
    const { clock, findings, findingLog, incidents } = this.#state;
    const finding = findings.addReport(report, known?.id);
    // Only the owner of an overlap identifies a hold for certain, because it is a lock client, whose tokens are unique.
    if (this.#isCounted('report', known?.kind === 'overlap' ? known.holder.owner : undefined, known))
      return finding;
    this.#countFinding(finding, 'report');
    incidents.classify({ ...finding, leaseMs: report.facts.leaseMs });
    findingLog.write(finding, clock.monoMs());
    return finding;
  }

  /**
   * Counts a loss that change notifications or MONITOR have proven. Its finding is created in `unreleased/publish.ts`,
   * like that of every hold that ended without a release.
   */
  addSeen({ owner, facts, finding, lostAs: resource }: UnreleasedHold, { late }: HoldEvidence): void {
    const { incidents, metrics } = this.#state;
    if (this.#isCounted('redis', owner, finding)) return;
    if (owner !== undefined) this.#record(owner, { countedBy: 'redis' });
    if (late && !failoverOf(facts)) metrics.tracedLosses.record({ ...late, resource });
    else metrics.countLost(resource, failoverOf(facts) ? 'failover' : 'watch');
    incidents.classify({ resource, cause: causeOf(facts) });
  }

  /**
   * Whether this source must not count the loss, normally because another source already has. An earlier count for the
   * same owner by the same source is ignored, because some libraries reuse a token for several holds. Each source must
   * therefore filter its own duplicates.
   */
  #isCounted(source: LossRecord['countedBy'], owner?: string, finding?: ShownFinding): boolean {
    const { losses, freed } = this.#state.reports;
    // A report has no token, so it is not in `losses`, which is keyed by owner. Only the finding shows that a report
    // came.
    if (finding?.report) return true;
    // A note or report may repeat a loss that the exporter counted before a restart. `losses` is not saved, so check
    // the restored finding.
    if ((source === 'note' || source === 'report') && finding && isCountedAsLost(finding))
      if (finding.kind !== 'overlap' || finding.loss) return true;
    if (owner === undefined) return false;
    return (source !== 'redis' && freed.has(owner)) || (losses.get(owner)?.countedBy ?? source) !== source;
  }

  #record(owner: string, news: LossRecord): void {
    const { losses } = this.#state.reports;
    losses.set(owner, { ...losses.get(owner), ...news });
  }

  #countFinding({ resource, failover }: ShownFinding, by: 'note' | 'report', atMs?: number): void {
    const { metrics } = this.#state;
    // `admit` publishes the resource's policy and team as metrics, which the alert rule needs.
    metrics.countLost(metrics.names.admit(resource), failover ? 'failover' : by, 1, atMs);
  }
}
