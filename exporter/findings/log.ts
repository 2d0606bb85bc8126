import type { Log, LogFields } from '../model/log.js';
import type { Party } from './finding.js';
import { isGivenUp, type KindRow, rowOf } from './kinds.js';
import type { ShownFinding } from './shown-finding.js';

/**
 * Maximum number of log lines for each kind of finding within {@link WINDOW_MS}, because a failover may cause thousands
 * at once. Kinds are limited separately, so that the many lost locks of a flush do not hide the overlaps that follow.
 */
const MAX_LINES = 20;
const WINDOW_MS = 60_000;

/**
 * Rate-limited log of the findings (detected incidents, such as lost locks) that need action. Never logs a key or a
 * holder's details.
 */
export class FindingLog {
  readonly #log: Log;
  /** Start of the current one-minute window of the rate limit. A window begins with its first finding. */
  #startMs: number | undefined;
  readonly #lines = new Map<string, number>();
  #skipped = 0;

  constructor(log: Log) {
    this.#log = log;
  }

  write(finding: ShownFinding, nowMonoMs: number): void {
    this.tick(nowMonoMs);
    this.#startMs ??= nowMonoMs;
    const line = lineOf(finding);
    if (!line) return;
    const { title } = rowOf(finding);
    const lines = (this.#lines.get(title) ?? 0) + 1;
    this.#lines.set(title, lines);
    if (lines > MAX_LINES) this.#skipped += 1;
    else this.#log[line.level](line.msg, fieldsOf(finding));
  }

  /** To be called every second: when a minute is over, reports how many findings it left out. */
  tick(nowMonoMs: number): void {
    if (this.#startMs === undefined || nowMonoMs - this.#startMs < WINDOW_MS) return;
    this.#endMinute('further findings were not logged; /api/v1/findings has them');
  }

  /** Logs how many findings were skipped in the current minute. Call it when the process ends. */
  end(): void {
    this.#endMinute('further findings were not logged, and are forgotten');
  }

  #endMinute(msg: string): void {
    if (this.#skipped > 0) this.#log.warn(msg, { left: this.#skipped });
    this.#startMs = undefined;
    this.#lines.clear();
    this.#skipped = 0;
  }
}

/** The line of a finding; undefined when nobody must act on it. */
function lineOf(finding: ShownFinding): KindRow['log'] {
  const { certain, takenOver } = finding;
  const { log } = rowOf(finding);
  // Log a holder that stopped reporting only once another holder has taken its lock. Most silent holders have died,
  // which is harmless, but one that is still working would now overlap with the new holder.
  if (log === undefined || takenOver === false) return undefined;
  if (isGivenUp(finding)) return { ...log, level: 'info' };
  return certain === false ? { level: 'info', msg: `${log.msg}, probably` } : log;
}

function fieldsOf(finding: ShownFinding): LogFields {
  const { id, kind, lock, resource, library, holder, other, others, moreOthers, loss, hold } = finding;
  const { suspectFromUs, suspectUntilUs, serverId, lengthMs, uncertaintyMs, certain, cause, provenBy } =
    finding;
  const fields = {
    id,
    lock,
    resource,
    library,
    traceId: holder.traceId,
    ...sideOf('holder', holder),
    ...(other && { ...sideOf('other', other), otherServerId: other.serverId, otherTraceId: other.traceId }),
    ...(kind === 'overlap' && { others: others.length + moreOthers }),
    ...(kind === 'ghost_holder' && { found: other?.owner ?? 'gone' }),
    suspectFromUs,
    suspectUntilUs,
    serverId,
    lengthMs,
    uncertaintyMs,
    certain,
    cause,
    provenBy,
    ...loss,
    holderSeenAlive: finding.holderSeenAlive,
    connections: finding.connections,
    by: loss?.by ?? finding.trace?.by,
    ...(hold && { ...hold, heldMs: Math.round(hold.heldMs) }),
  };
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, value ?? undefined]));
}

function sideOf(side: string, { owner, fence, app, instance, address }: Party): LogFields {
  return {
    [side]: owner,
    [`${side}Fence`]: fence,
    [`${side}App`]: app,
    [`${side}Instance`]: instance,
    [`${side}Address`]: address,
  };
}
