// Merges API responses from several exporters, or from several stores (monitored Redis databases) of one exporter.

import { isCountedAsLost } from '../../findings/loss-report.js';
import { repairOf } from '../../findings/repair.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import { groupBy, sumBy } from '../../model/basics.js';
import { chooseHot, SATURATED_BUSY } from '../../model/hot-choice.js';
import type { ShownTimeline } from '../../text/timeline.js';
import type { FindingsAnswer, HotAnswer, ShownHotLock } from './answers.js';
import type { LocksAnswer, ShownLock } from './locks-answer.js';

/**
 * Merges lists of findings (detected incidents), and drops duplicates. An `expired` finding is dropped if the same hold
 * has a finding of another kind. A loss known from MONITOR, or from the client's record in Redis (`note`), is dropped
 * if the lock client also reported it over HTTP. A note that a sidecar and the central exporter have both read is listed
 * once.
 */
export function mergeFindings(answers: readonly FindingsAnswer[]): FindingsAnswer {
  const all = answers.flatMap(({ findings }) => findings);
  const holdOf = ({ lock, holder }: ShownFinding) => `${lock} ${holder.owner}`;
  const reported = new Set(all.filter(({ kind }) => kind !== 'expired').map(holdOf));
  const posted = all.filter(({ source, provenBy }) => source === 'client' && provenBy !== 'note');
  const ofClients = new Set(posted.filter(({ kind }) => ['lost', 'overlap'].includes(kind)).map(holdOf));
  const postedLosses = new Set(posted.filter(isCountedAsLost).map(holdOf));
  const noted = new Map(all.filter(({ provenBy }) => provenBy === 'note').map((one) => [holdOf(one), one]));
  const isRepeat = (one: ShownFinding) => {
    if (one.kind === 'expired') return reported.has(holdOf(one));
    if (one.provenBy === 'note') return postedLosses.has(holdOf(one)) || noted.get(holdOf(one)) !== one;
    return one.source === 'trace' && ofClients.has(holdOf(one));
  };
  const repeats = groupBy(all.filter(isRepeat), holdOf);
  const findings = all
    .filter((one) => !isRepeat(one))
    .map((one) => withOtherHolder(one, repeats.get(holdOf(one))));
  const evicted = answers.flatMap((one) => one.evicted ?? []);
  const spentBudgets = [...new Set(answers.flatMap((one) => one.spentBudgets ?? []))];
  const savings = answers.map(({ saving }) => saving);
  return {
    ...commonFields(answers),
    sinceAtMs: Math.min(...answers.map(({ sinceAtMs }) => sinceAtMs)),
    total: sumBy(answers, ({ total }) => total) - (all.length - findings.length),
    ...(evicted.length > 0 && { evicted }),
    ...(spentBudgets.length > 0 && { spentBudgets }),
    saving: savings.find((one) => one !== 'ok' && one !== 'off') ?? (savings.includes('off') ? 'off' : 'ok'),
    findings: findings.sort((a, b) => b.foundAtMs - a.foundAtMs),
  };
}

/** A sidecar does not see the grants of other pods, so it takes the next holder from the central exporter's finding. */
function withOtherHolder(finding: ShownFinding, repeats: readonly ShownFinding[] = []): ShownFinding {
  const { damage, repair } = finding;
  const seen = repeats.find((one) => one.damage?.otherHolder === 'seen')?.damage;
  const nextHolder = (seen ?? repeats.find((one) => one.damage?.nextHolder)?.damage)?.nextHolder;
  if (!damage || !(seen || (nextHolder && damage.otherHolder === 'unknown'))) return finding;
  const other = {
    ...(nextHolder && { nextHolder }),
    ...damage,
    ...(seen && { otherHolder: 'seen' as const }),
  };
  const merged = { ...finding, damage: other };
  const row = repair && repairOf(merged);
  return row ? { ...merged, repair: row } : merged;
}

export function mergeHot(answers: readonly HotAnswer[], limit: number): HotAnswer {
  const byLock = new Map<string, ShownHotLock>();
  for (const one of answers.flatMap(({ locks }) => locks)) {
    const known = byLock.get(one.lock);
    byLock.set(one.lock, known ? addHot(known, one) : one);
  }
  const ends = answers.flatMap(({ endedAtMs }) => endedAtMs ?? []);
  const attempts = sumBy(answers, (one) => one.attempts ?? 0);
  return {
    ...commonFields(answers),
    windowMs: Math.max(...answers.map(({ windowMs }) => windowMs)),
    ...(answers.some(({ isPartial }) => isPartial) && { isPartial: true }),
    windowComplete: ends.length > 0,
    endedAtMs: ends.length > 0 ? Math.max(...ends) : null,
    nextAtMs: Math.min(...answers.map(({ nextAtMs }) => nextAtMs)),
    attempts: attempts === 0 && answers.some((one) => one.attempts === null) ? null : attempts,
    errorBound: Math.max(...answers.map(({ errorBound }) => errorBound)),
    locks: chooseHot([...byLock.values()], limit),
  };
}

/**
 * Merges two exporters' statistics of one lock. Counts from lock clients are added up. Counts read from Redis
 * (`attempts` is `null`) describe the same holds again, so they are used only if neither side has a client's counts.
 */
function addHot(a: ShownHotLock, b: ShownHotLock): ShownHotLock {
  if (b.attempts === null && (a.contendedRatio !== null || b.contendedRatio === null)) return { ...b, ...a };
  if (a.attempts === null || b.attempts === null) return { ...a, ...b };
  const both = [a, b];
  const attempts = a.attempts + b.attempts;
  const holds = sumBy(both, (one) => one.holds);
  const busyRatio = Math.min(1, a.busyRatio + b.busyRatio);
  const refusedAttempts = sumBy(both, (one) => one.refusedAttempts ?? 0);
  const isSaturated =
    a.isSaturated ||
    b.isSaturated ||
    (!a.isHeldByDesign && busyRatio >= SATURATED_BUSY && refusedAttempts > 0);
  return {
    ...b,
    ...a,
    refusedAttempts,
    isSaturated,
    attempts,
    holds,
    busyRatio,
    headroomRatio: 1 - busyRatio,
    gaveUpCalls: ifBoth(a.gaveUpCalls, b.gaveUpCalls, (one, other) => one + other),
    longestHoldMs: ifBoth(a.longestHoldMs, b.longestHoldMs, Math.max),
    attemptsError: sumBy(both, (one) => one.attemptsError ?? 0),
    contendedRatio:
      sumBy(both, (one) => (one.contendedRatio ?? 0) * (one.attempts ?? 0)) / Math.max(1, attempts),
    meanHoldMs: holds === 0 ? null : sumBy(both, (one) => (one.meanHoldMs ?? 0) * one.holds) / holds,
  };
}

/** Joins two figures. The result is unknown if one part is, as for the locks of other libraries. */
function ifBoth(
  a: number | undefined,
  b: number | undefined,
  join: (a: number, b: number) => number,
): number | undefined {
  return a === undefined || b === undefined ? undefined : join(a, b);
}

/**
 * Merges one lock's timelines from several exporters. If a lock client reported a hold, the entries read from Redis
 * about that hold are dropped as duplicates.
 */
export function mergeTimelines(first: ShownTimeline, others: readonly ShownTimeline[]): ShownTimeline {
  const all = [first, ...others];
  const entries = all.flatMap((one) => one.entries);
  // A client's entry without a `producer` also counts as read from Redis, because it comes from the loss record that
  // the client wrote there.
  const isObserved = ({ source, producer }: (typeof entries)[number]) =>
    source === 'client' ? producer === undefined : source !== undefined;
  const reported = new Set(entries.filter((entry) => !isObserved(entry)).map(({ owner }) => owner));
  return {
    ...(all.find(({ key, keyBase64 }) => key ?? keyBase64) ?? first),
    entries: entries
      .filter((one) => !isObserved(one) || !reported.has(one.owner))
      .sort((a, b) => a.atMs - b.atMs),
    findings: all.flatMap(({ findings = [] }) => findings),
    seenAlive: all.flatMap(({ seenAlive = [] }) => seenAlive),
    losses: all.flatMap(({ losses = [] }) => losses),
    omitted: null,
    forgotten: sumBy(all, ({ forgotten = 0, omitted }) => forgotten + (omitted?.entries ?? 0)),
  };
}

/**
 * Merges the lock lists of several stores. If sampling Redis does not work for one of them, the result has that store's
 * status, so that a partial list does not look complete.
 */
export function mergeLocks(all: readonly LocksAnswer[], limit: number | undefined): LocksAnswer {
  const sampled = all.filter(({ sample }) => sample !== 'off');
  const { sample = 'off', reason = null } = sampled.find((one) => one.sample !== 'ok') ?? sampled[0] ?? {};
  const times = all.flatMap(({ takenAtMs }) => takenAtMs ?? []);
  const isEndless = ({ leftMs }: ShownLock) => Number(leftMs === null);
  return {
    store: null,
    sample,
    reason,
    takenAtMs: times.length > 0 ? Math.min(...times) : null,
    ...(all.some(({ omitsShortHolds }) => omitsShortHolds) && { omitsShortHolds: true }),
    truncated: all.some(({ truncated }) => truncated),
    matching: all.reduce((total, { matching }) => total + matching, 0),
    locks: all
      .flatMap(({ locks }) => locks)
      .sort((a, b) => isEndless(b) - isEndless(a) || b.heldMs - a.heldMs)
      .slice(0, limit),
  };
}

function commonFields(answers: readonly Pick<FindingsAnswer, 'store' | 'keysRevealed'>[]) {
  const [store = null, ...others] = new Set(answers.map((one) => one.store));
  return {
    store: others.length === 0 ? store : null,
    keysRevealed: answers.every(({ keysRevealed }) => keysRevealed),
  };
}
