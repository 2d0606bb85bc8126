import type { Clock } from '../../../contract/clock.js';
import type { WorkEnd } from '../../../contract/wire/event.js';
import { wasSeenRemoved } from '../../findings/causes.js';
import type { Loss } from '../../findings/finding.js';
import type { Findings } from '../../findings/findings.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import type { TimelineEntry } from '../../findings/timeline.js';
import { US_PER_MS } from '../../model/basics.js';
import { BoundedMap } from '../../model/bounded-map.js';
import { INTERRUPTED_MS } from '../../sources/keys/interruption.js';
import { type IncidentCause, incidentCause, type SeenInRedis } from './incident-cause.js';

/** Beyond this many recent losses, the oldest keeps the cause that it has. */
const MAX_FOLLOWED = 1000;

interface DetailsState {
  readonly clock: Clock;
  readonly findings: Findings;
  seenInRedis(lock: string): SeenInRedis;
  note(lock: string, entry: TimelineEntry): void;
}

interface FollowedLoss extends Pick<Loss, 'lock' | 'cause' | 'loss'> {
  readonly lostMs: number;
  readonly transitMs: number;
  readonly untilMs: number;
}

/**
 * Adds to the finding of a client's loss what becomes known later: the incident of Redis behind it, and the end of the
 * work. Nothing here counts a loss or pages.
 */
export class LossDetails {
  readonly #state: DetailsState;
  readonly #byOwner = new BoundedMap<string, FollowedLoss>(MAX_FOLLOWED);

  constructor(state: DetailsState) {
    this.#state = state;
  }

  /**
   * Returns what is known of an incident now, and keeps checking, because a report can arrive during the incident.
   * @param agoMs time since the client detected the loss, without `transitMs`
   * @param transitMs time that the loss's note spent on its way
   */
  follow({ lock, cause, loss, holder }: Loss, agoMs: number, transitMs = 0): IncidentCause {
    const nowMs = this.#state.clock.monoMs();
    const followed = { lock, cause, loss, lostMs: nowMs - agoMs, transitMs, untilMs: nowMs + INTERRUPTED_MS };
    this.#byOwner.set(holder.owner ?? '', followed);
    return incidentCause(followed, this.#state.seenInRedis(lock));
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    const { findings } = this.#state;
    for (const [owner, followed] of this.#byOwner) {
      if (nowMs > followed.untilMs) this.#byOwner.delete(owner);
      for (const finding of findings.ofLoss(followed.lock, owner)) {
        // What was seen of the key itself outranks the timing of an incident.
        const cause = wasSeenRemoved(finding) ? finding.cause : followed.cause;
        const news = incidentCause(
          { ...finding, ...followed, cause },
          this.#state.seenInRedis(followed.lock),
        );
        if (Object.entries(news).some(([name, value]) => finding[name as keyof IncidentCause] !== value))
          findings.amend(finding.id, news);
      }
    }
  }

  /** Adds the end of the work from a client's `release` event. */
  addPostedEnd(lock: string, owner: string, work: WorkEnd): void {
    const { findings } = this.#state;
    for (const { id } of findings.ofLoss(lock, owner)) findings.amend(id, { work });
  }

  /** Adds the end of the work from a note, with the timeline entries that the client's events would have made. */
  addNotedEnd(lock: string, owner: string, work: WorkEnd, grantUs: number): void {
    const { findings } = this.#state;
    const open = findings.ofLoss(lock, owner).filter((finding) => !finding.work);
    for (const entry of open[0] ? entriesOf(open[0], work, grantUs) : []) this.#state.note(lock, entry);
    for (const finding of open) {
      const suspectUntilUs = finding.suspectUntilUs ?? Math.round(grantUs + work.endMs * US_PER_MS);
      findings.amend(finding.id, { work, suspectUntilUs });
      findings.collectAgain(finding);
    }
  }
}

function entriesOf({ holder }: ShownFinding, work: WorkEnd, grantUs: number): TimelineEntry[] {
  const { owner, fence, serverId, app, instance } = holder;
  const steps = [
    ['fence', 'accepted', work.acceptedMs],
    ['fence', 'rejected', work.rejectedMs],
    ['commit', undefined, work.committedMs],
    ['release', 'unknown', work.endMs],
  ] as const;
  return steps.flatMap(([kind, outcome, spanMs]) => {
    if (spanMs === undefined) return [];
    const serverUs = Math.round(grantUs + spanMs * US_PER_MS);
    const atMs = Math.round(serverUs / US_PER_MS);
    return { kind, outcome, source: 'client', spanMs, serverUs, atMs, owner, fence, serverId, app, instance };
  });
}
