import type { Sender } from '../../../contract/connection-name.js';
import { libraryById } from '../../libraries/all.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { ObservedEvent } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';
import { LONGEST_PAUSE_MS, MISSING_MS } from '../../model/missing-events.js';
import { MAX_RESOURCES } from '../resources/coverage.js';
import { REPORT_WAIT_MS } from '../resources/departure.js';
import type { ClientReports } from './client-reports.js';

interface Check {
  readonly owner: string;
  readonly sender: Sender | undefined;
  /** Monotonic time at which Redis showed the hold. */
  readonly seenMs: number;
}

interface Checks {
  pending?: Check | undefined;
  /** The latest hold that was not reported in time. */
  missed?: Check | undefined;
  /** The time between the last two missed holds. Undefined after only one. */
  pauseMs?: number | undefined;
  /** A hold was reported after the last missed one, so at least one client of the resource reaches this exporter. */
  isHeardSince?: boolean;
}

export interface UnreportedResource {
  readonly resource: string;
  /** False if the last unreported hold is older than a few minutes, as between the runs of a job. */
  readonly isRecent: boolean;
  /** The holder of the last unreported hold. Undefined if its token names nobody, as those of older clients. */
  readonly sender: Sender | undefined;
}

/**
 * Notices the resources whose lock clients keep taking locks without reporting them to this exporter. For each resource
 * it checks one hold at a time. One unreported hold proves nothing, because its process may have been killed, or may have
 * reported to the exporter's previous run. So it takes two.
 */
export class UnreportedHolds {
  readonly #reports: ClientReports;
  readonly #byResource = new BoundedMap<string, Checks>(MAX_RESOURCES);

  constructor(reports: ClientReports) {
    this.#reports = reports;
  }

  /** Takes an event from Redis whose token shows a client that sends reports. */
  seen({ kind, resource, owner, ownerInfo, library }: ObservedEvent, nowMs: number): void {
    if (owner === undefined || (kind !== 'acquire' && kind !== 'renew')) return;
    const checks = this.#byResource.get(resource) ?? {};
    // A Redlock's key is not reported if the call got no majority.
    if (checks.pending || libraryById(library)?.isOnManyMasters) return;
    checks.pending = { owner, sender: ownerInfo?.sender, seenMs: nowMs };
    this.#byResource.set(resource, checks);
    this.#reports.expect(owner);
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    for (const [resource, checks] of this.#byResource) {
      if (checks.missed && !this.#reports.isOverdue(checks.missed.owner))
        checks.missed = checks.pauseMs = undefined;
      this.#judgePending(checks, nowMs);
      const keptMs = checks.isHeardSince ? RECENT_MS : LONGEST_PAUSE_MS;
      if (checks.missed && nowMs - checks.missed.seenMs >= keptMs) this.#forgetMissed(checks);
      if (!checks.pending && !checks.missed) this.#byResource.delete(resource);
    }
  }

  clear(): void {
    for (const [resource, checks] of this.#byResource) {
      if (checks.pending) this.#reports.stopExpecting(checks.pending.owner);
      this.#forgetMissed(checks);
      this.#byResource.delete(resource);
    }
  }

  /** A job stays listed between its runs, until one is reported or two are left out. */
  resources(nowMs: number): UnreportedResource[] {
    return [...this.#byResource].flatMap(([resource, { missed, pauseMs, isHeardSince }]) => {
      if (missed === undefined || pauseMs === undefined) return [];
      const agoMs = nowMs - missed.seenMs;
      const isRecent = agoMs < MISSING_MS;
      return isRecent || (!isHeardSince && agoMs < 2 * pauseMs)
        ? [{ resource, isRecent, sender: missed.sender }]
        : [];
    });
  }

  #judgePending(checks: Checks, nowMs: number): void {
    const { pending, missed } = checks;
    if (pending === undefined) return;
    const isHeard = !this.#reports.isOverdue(pending.owner);
    if (!isHeard && nowMs - pending.seenMs < REPORT_WAIT_MS) return;
    checks.pending = undefined;
    checks.isHeardSince = isHeard;
    if (isHeard) return;
    if (missed?.owner !== pending.owner) this.#forgetMissed(checks);
    checks.missed = pending;
    checks.pauseMs = missed && pending.seenMs - missed.seenMs;
  }

  #forgetMissed(checks: Checks): void {
    if (checks.missed) this.#reports.stopExpecting(checks.missed.owner);
    checks.missed = checks.pauseMs = undefined;
  }
}
