import type { Finding, Loss, Party } from '../ledger/finding.js';
import type { Log, LogFields } from '../process/log.js';

/**
 * Most lines for each kind of finding within {@link WINDOW_MS}, because a failover may cause thousands at once. Kinds
 * are limited separately, so that the ghost holders of a flush do not hide the overlaps that follow.
 */
const MAX_LINES = 20;
const WINDOW_MS = 60_000;

interface Line {
  readonly level: 'warn' | 'info';
  readonly msg: string;
  readonly fields: LogFields;
}

/** Rate-limited log of the findings that need action. Never logs a key. */
export class FindingLog {
  readonly #log: Log;
  /** When the present minute began, with its first finding. */
  #startMs: number | undefined;
  readonly #lines = new Map<string, number>();
  #left = 0;

  constructor(log: Log) {
    this.#log = log;
  }

  write(finding: Finding | Loss, nowMonoMs: number): void {
    this.tick(nowMonoMs);
    this.#startMs ??= nowMonoMs;
    const line = lineOf(finding);
    if (!line) return;
    const lines = (this.#lines.get(finding.kind) ?? 0) + 1;
    this.#lines.set(finding.kind, lines);
    if (lines > MAX_LINES) this.#left += 1;
    else this.#log[line.level](line.msg, line.fields);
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
    if (this.#left > 0) this.#log.warn(msg, { left: this.#left });
    this.#startMs = undefined;
    this.#lines.clear();
    this.#left = 0;
  }
}

/** The line of a finding; undefined when nobody must act on it. */
function lineOf(finding: Finding | Loss): Line | undefined {
  switch (finding.kind) {
    case 'overlap': {
      const { fromUs, untilUs, serverId, cause, provenBy, others, moreOthers } = finding;
      const span = { suspectFromUs: fromUs, suspectUntilUs: untilUs, serverId };
      const fields = { ...factsOf(finding), others: others.length + moreOthers, ...span, cause, provenBy };
      return { level: 'warn', msg: 'overlap: another was granted the lock before the work settled', fields };
    }
    case 'split_brain': {
      const { fromUs, untilUs, serverId, lengthMs, uncertaintyMs, certain, other } = finding;
      const span = { suspectFromUs: fromUs, suspectUntilUs: untilUs, serverId, lengthMs };
      const fields = { ...factsOf(finding), ...span, otherServerId: other.serverId, uncertaintyMs, certain };
      const msg = 'split brain: two masters granted the same lock';
      return certain ? { level: 'warn', msg, fields } : { level: 'info', msg: `${msg}, probably`, fields };
    }
    case 'ghost_holder': {
      const { found = 'gone', seenUs, serverId, cause } = finding;
      const fields = { ...factsOf(finding), found, suspectFromUs: seenUs, serverId, cause };
      const msg = 'ghost holder: a client believes to hold a lock that Redis has lost';
      return { level: 'warn', msg, fields };
    }
    case 'fence_regression': {
      const msg = 'fence regression: a grant has a fence that is not above an earlier one';
      return { level: 'warn', msg, fields: factsOf(finding) };
    }
    case 'lost': {
      // Counted and alerted on by its counter; the line is for whoever looks for the one lock.
      const fields = { ...factsOf(finding), ...finding.loss, cause: finding.cause };
      return { level: 'info', msg: 'lost: a lease was over or gone while the work went on', fields };
    }
    case 'abandoned':
      // Most that fall silent have died, and nobody is in danger; one that was replaced may still work.
      if (!finding.takenOver) return undefined;
      return { level: 'warn', msg: 'taken over: a silent holder was replaced', fields: factsOf(finding) };
    default:
      return undefined;
  }
}

function factsOf(finding: { lock: string; resource: string; holder: Party; other?: Party }): LogFields {
  const { lock, resource, holder, other } = finding;
  return { lock, resource, ...sideOf('holder', holder), ...(other ? sideOf('other', other) : {}) };
}

function sideOf(side: string, { owner, fence, app, instance }: Party): LogFields {
  return {
    [side]: owner,
    [`${side}Fence`]: fence,
    [`${side}App`]: app,
    [`${side}Instance`]: instance,
  };
}
