import { US_PER_MS } from '../../model/basics.js';
import { adviceOnHolds } from '../report/lease-advice.js';
import { holderOf, keyOf, knownTime } from './fields.js';
import type { HoldStory } from './stories.js';

type HoldEnd = 'released' | 'lost' | 'unreleased' | 'held' | 'unknown';
export type KeyStory = ReturnType<typeof keyStories>[number];
export type ToldHold = ReturnType<typeof toldHold>;

/** Groups the holds (acquisitions of a lock) by key, in order of time, and adds a suggested lease for each key. */
export function keyStories(stories: readonly HoldStory[]) {
  const byKey = new Map<string, [HoldStory, ...HoldStory[]]>();
  for (const story of stories.toSorted((a, b) => a.firstUs - b.firstUs)) {
    const id = `${story.hold.db} ${story.hold.key}`;
    if (!byKey.get(id)?.push(story)) byKey.set(id, [story]);
  }
  return [...byKey.values()].map((holds) => ({
    ...keyOf(holds[0].hold),
    holds: holds.map(toldHold),
    ...leaseOf(holds),
  }));
}

function toldHold(story: HoldStory) {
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

function endOf({ comeback, releasedUs, hiddenBy, lapse }: HoldStory): HoldEnd {
  if (comeback) return 'lost';
  if (releasedUs !== undefined) return 'released';
  if (hiddenBy) return 'unknown';
  return lapse ? 'unreleased' : 'held';
}

/** Gives advice on a key's lease, based on the finished hold that used the largest share of its lease. */
function leaseOf(stories: readonly HoldStory[]) {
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
