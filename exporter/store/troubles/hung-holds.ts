// Judges the running holds that lock clients report to this exporter. Their events are enough for that, so it does not
// matter whether a scan finds the key, or how many holders and masters it has.

import type { ResourcePolicy } from '../../config/policy.js';
import { stuckMsOf } from '../../model/verdict.js';
import type { Ledger } from '../../sources/client/ledger.js';
import type { RunningHold } from '../../sources/client/running-holds.js';
import type { KeyspaceView } from '../../sources/keys/keyspace.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import type { Runs, Uses } from '../usage/uses.js';
import { bothAt, type WorkLimits, workLimits } from './work-limits.js';

/** A reported hold that has lasted too long. */
export interface HungHold {
  readonly kind: 'stuck' | 'overdue';
  readonly resource: string;
  readonly heldMs: number;
  /** The hold is too long for the status, but not yet for a ticket. */
  readonly isEarly: boolean;
  readonly hold: RunningHold;
  /** Undefined if no sample of Redis has the key. */
  readonly key: KnownKey | undefined;
  readonly usualHoldMs: number | undefined;
}

interface HoldJudge {
  readonly ledger: Pick<Ledger, 'runningHolds'>;
  readonly sources: { readonly view: Pick<KeyspaceView, 'find'> };
  readonly uses: Pick<Uses, 'runsOf'>;
  readonly policyOf: (resource: string) => ResourcePolicy;
}

interface JudgedHolds {
  /** The oldest hung hold of each lock. */
  readonly hung: readonly HungHold[];
  /** Ids of the locks that have a limit here, so that their keys need no judgement of their own. */
  readonly judged: ReadonlySet<string>;
}

/** @param locks judge the locks with these ids instead of all */
export function judgeHolds(judge: HoldJudge, locks?: readonly string[]): JudgedHolds {
  const { ledger, sources, uses, policyOf } = judge;
  const [hung, judged] = [new Map<string, HungHold>(), new Set<string>()];
  const lowestLimitMs = (resource: string) => policyOf(resource).holdLimitMs ?? stuckMsOf(0);
  for (const hold of ledger.runningHolds(lowestLimitMs, locks)) {
    const { lock, resource, heldMs, maxHold, leaseMs } = hold;
    const key = hold.key === undefined ? undefined : sources.view.find(hold.key);
    if (key && !maxHold) continue;
    const runs = uses.runsOf(hold);
    const limits = maxHold
      ? workLimits({ maxHold, leaseMs, seesEveryRun: true }, runs, policyOf(resource))
      : unsampledLimits(hold, runs, judge);
    if (limits === undefined) continue;
    judged.add(lock);
    if (heldMs <= Math.max(limits.statusMs, hung.get(lock)?.heldMs ?? 0)) continue;
    const kind = hold.isRenewed ? 'stuck' : 'overdue';
    const isEarly = heldMs <= limits.ticketMs;
    hung.set(lock, { kind, resource, heldMs, isEarly, hold, key, usualHoldMs: runs.habit.usualMs });
  }
  return { hung: [...hung.values()], judged };
}

/**
 * The limits of any other hold whose key no sample has, such as one with a fixed lease. A renewed one may be a leader's,
 * and so needs a `hold-limit`.
 */
function unsampledLimits(
  { resource, isRenewed }: RunningHold,
  { habit }: Runs,
  { policyOf }: HoldJudge,
): WorkLimits | undefined {
  const { kind, holdLimitMs } = policyOf(resource);
  if (holdLimitMs !== undefined) return bothAt(holdLimitMs);
  const isReleased = (kind === 'mutex' || kind === 'try') && habit.hasLimit;
  return isReleased && !isRenewed ? bothAt(habit.longMs) : undefined;
}
