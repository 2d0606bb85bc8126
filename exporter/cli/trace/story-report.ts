import { US_PER_MS } from '../../model/basics.js';
import { adviceOnHolds } from '../report/lease-advice.js';
import { holderOf, keyOf, knownTime } from './fields.js';
import type { HoldHistory } from './stories.js';

type HoldEnd = 'released' | 'lost' | 'unreleased' | 'held' | 'unknown';
export type KeyHistory = ReturnType<typeof keyHistories>[number];
export type ReportedHold = ReturnType<typeof reportedHold>;

/** Groups the holds (acquisitions of a lock) by key, in order of time, and adds a suggested lease for each key. */
export function keyHistories(stories: readonly HoldHistory[]) {
  const byKey = new Map<string, [HoldHistory, ...HoldHistory[]]>();
  for (const story of stories.toSorted((a, b) => a.firstUs - b.firstUs)) {
    const id = `${story.hold.db} ${story.hold.key}`;
    if (!byKey.get(id)?.push(story)) byKey.set(id, [story]);
  }
  return [...byKey.values()].map((holds) => ({
    ...keyOf(holds[0].hold),
    holds: holds.map(reportedHold),
    ...leaseOf(holds),
  }));
}

function reportedHold(story: HoldHistory) {
  const { hold, lapse, comeback, next } = story;
  return {
    ...holderOf(hold),
    end: endOf(story),
    waitMs: story.waitMs ?? null,
    leaseMs: story.firstLeaseMs ?? null,
    renewals: hold.renewals,
    renewedAt: knownTime(story.renewedUs),
    endedBy: lapse?.by ?? null,
    endedAt: knownTime(lapse?.atUs),
    proof: comeback?.proof ?? null,
    cameBackBy: comeback?.by ?? null,
    cameBackAt: knownTime(comeback?.atUs),
    releasedAt: knownTime(story.releasedUs),
    grantedToAnother: next === undefined ? null : holderOf(next),
    hiddenBy: story.hiddenBy ?? null,
    followedUntil: knownTime(story.lastUs),
  };
}

function endOf({ comeback, releasedUs, hiddenBy, lapse }: HoldHistory): HoldEnd {
  if (comeback) return 'lost';
  if (releasedUs !== undefined) return 'released';
  if (hiddenBy) return 'unknown';
  return lapse ? 'unreleased' : 'held';
}

/** Gives advice on a key's lease, based on the finished hold that used the largest share of its lease. */
function leaseOf(stories: readonly HoldHistory[]) {
  const ended = stories.filter(
    (story) => story.hold.peakUse !== undefined && !['held', 'unknown'].includes(endOf(story)),
  );
  const [worst] = ended.toSorted((a, b) => Number(b.hold.peakUse) - Number(a.hold.peakUse));
  const { leaseMs, peakUse = 0 } = worst?.hold ?? {};
  if (leaseMs === undefined)
    return { suggestedLeaseMs: null, leaseAdvice: 'not known: no hold with a lease was seen to end' };
  const lengthsMs = ended.map(
    ({ firstUs, releasedUs, comeback, lapse }) =>
      ((releasedUs ?? comeback?.atUs ?? lapse?.atUs ?? firstUs) - firstUs) / US_PER_MS,
  );
  return adviceOnHolds({
    leaseMs,
    longestMs: Math.max(...lengthsMs),
    usedAtLeast: peakUse,
    expired: ended.filter((story) => endOf(story) === 'unreleased' && story.lapse?.by === 'expired').length,
    isRenewed: stories.some(({ hold }) => hold.renewals > 0),
  });
}
