import { hadOtherHolder } from '../findings/damage.js';
import { EARLY_REMOVAL_MS } from '../findings/explain-loss.js';
import type { Party } from '../findings/finding.js';
import type { WholeFinding } from '../findings/list.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import type { TimelineEntry } from '../findings/timeline.js';
import { US_PER_MS } from '../model/basics.js';
import { isFinding } from './entries.js';
import { allBars, barAbout, evidenceOf, type HoldBar, holderOf, lastUsOf } from './hold-bars.js';
import { countText } from './plain.js';
import type { ShownTimeline } from './timeline.js';

/** A timeline of up to this many entries fits on a screen or two. */
const BRIEF_ENTRIES = 30;
const HOLDS = { before: 1, after: 4, latest: 3 } as const;
/** How many of each hold's last entries are kept. The same limit applies to the entries that belong to no hold. */
const LAST_ENTRIES = 6;

/**
 * Shortens a long timeline. It keeps the latest holds, and the neighbours of the last hold that expired or had a
 * problem.
 */
export function briefTimeline(timeline: ShownTimeline): ShownTimeline {
  const { entries: all } = timeline;
  if (all.length <= BRIEF_ENTRIES) return timeline;
  const bars = allBars(all, evidenceOf(timeline));
  const bad = bars.findLast(
    ({ hasExpired, timed }) => hasExpired || timed.some(({ entry }) => isFinding(entry)),
  );
  const inHolds = new Set(bars.flatMap(entriesOf));
  const kept = new Set([
    ...[...around(bars, bad), ...bars.slice(-HOLDS.latest)].flatMap((bar) => [
      bar.grant,
      ...entriesOf(bar).slice(-LAST_ENTRIES),
    ]),
    ...all.filter((entry) => !inHolds.has(entry)).slice(-LAST_ENTRIES),
  ]);
  const entries = all.filter((entry) => kept.has(entry));
  return { ...timeline, entries, omitted: null, hidden: all.length - entries.length };
}

/** A finding, with its timeline if the response has one. */
export type FindingWithEntries = ShownFinding & Partial<Pick<WholeFinding, 'entries' | 'isTimelineCut'>>;

/** The number of other holders that are known to have had the lock during the work of a finding's holder. */
export function countOtherHolders(finding: FindingWithEntries): number {
  const { entries = [], others, moreOthers = 0 } = finding;
  return Math.max(
    others.length + moreOthers,
    grantedDuring(allBars(entries, evidenceOf(finding)), finding).length,
  );
}

/** The number of holders that got the lock after a finding's holder. 0 for a shared lock. */
export function countLaterHolders(finding: FindingWithEntries): number {
  return grantedLater(allBars(finding.entries ?? [], evidenceOf(finding)), finding).length;
}

function grantedLater(bars: readonly HoldBar[], finding: ShownFinding): HoldBar[] {
  const own = finding.loss?.form === undefined ? barAbout(bars, finding) : undefined;
  return own ? bars.filter((bar) => bar.grantUs > own.grantUs && bar.grant.owner !== own.grant.owner) : [];
}

/** The other holders that a finding names: those during its work, or all later ones while that work may still run. */
export function otherHolders(finding: FindingWithEntries): Partial<Party>[] {
  const { entries = [], other, others, damage, work } = finding;
  const bars = allBars(entries, evidenceOf(finding));
  const drawn = damage && !work ? grantedLater(bars, finding) : grantedDuring(bars, finding);
  const all = [other, ...others, ...drawn.map((bar) => holderOf(entriesOf(bar))), damage?.nextHolder];
  const named = all.flatMap((party) => (party?.owner === undefined ? [] : party));
  return named.filter(({ owner }, at) => named.findIndex((one) => one.owner === owner) === at);
}

/** The holds among `bars` that were certainly granted during the work. Shared locks have only those that a finding names. */
function grantedDuring(bars: readonly HoldBar[], finding: ShownFinding): HoldBar[] {
  const { kind, loss, suspectUntilUs } = finding;
  const own = hadOtherHolder(finding) && loss?.form === undefined ? barAbout(bars, finding) : undefined;
  // Only an overlap has the end of the work by Redis's clock. A client counts from its request, which is earlier.
  const untilUs =
    kind === 'overlap' ? (suspectUntilUs ?? 0) : (own?.endUs ?? 0) - EARLY_REMOVAL_MS * US_PER_MS;
  const isDuring = ({ serverId, grantUs }: HoldBar) =>
    own !== undefined && serverId === own.serverId && grantUs > own.grantUs && grantUs < untilUs;
  // Match by the owner alone, because the trace and the watch give one grant different times.
  const named = finding.others.flatMap(
    ({ owner }) => bars.findLast(({ grant }) => grant.owner === owner) ?? [],
  );
  return [...new Set([...named, ...bars.filter(isDuring)])];
}

/** Sentences that say what a picture leaves out. @param all the holds of the timeline, of which `drawn` are a part */
export function leftOutOfPicture(
  all: readonly HoldBar[],
  drawn: readonly HoldBar[],
  finding: FindingWithEntries | undefined,
): string[] {
  const rest = all.length - drawn.length;
  const restText = rest > 0 ? [`Not drawn: ${countText(rest, 'more hold')} of the timeline.`] : [];
  if (!finding) return restText;
  const [known, shown] = [countOtherHolders(finding), grantedDuring(drawn, finding).length];
  const othersText = `Not drawn: at least ${countText(known - shown, 'other holder')} that had the lock during this work.`;
  return [...(known > shown ? [othersText] : restText), ...leftOutOfTimeline(finding)];
}

/** Sentences that say what a finding's timeline lacks from the time of the work. */
export function leftOutOfTimeline({ entries = [], holder, isTimelineCut }: FindingWithEntries): string[] {
  const commits = entries.filter(({ kind, owner }) => kind === 'commit' && owner === holder.owner);
  // An entry that was made from a loss note has no producer.
  const isOnlyLast = commits.length > 0 && commits.every(({ producer }) => producer === undefined);
  return [
    isTimelineCut &&
      'Some entries from the time of this work were not kept, so holders and commits may be missing.',
    isOnlyLast && 'Only the holder’s last commit is known here. Its sidecar or shard shows any earlier ones.',
  ].filter((text) => typeof text === 'string');
}

/** Whether a hold belongs in the picture of the chosen one. Another server's does if the two may have overlapped. */
export function isRelated(bar: HoldBar, chosen: HoldBar, finding?: ShownFinding): boolean {
  if (bar.serverId === chosen.serverId || (finding && isNamed(bar, finding))) return true;
  const untilUs = (one: HoldBar) =>
    one.endUs ?? (one === chosen && one.hasExpired ? Infinity : lastUsOf(one));
  return (
    bar.grant.owner !== chosen.grant.owner && bar.grantUs < untilUs(chosen) && chosen.grantUs < untilUs(bar)
  );
}

function isNamed({ grant }: HoldBar, { others }: ShownFinding): boolean {
  return others.some(({ owner, grantUs }) => owner === grant.owner && grantUs === grant.serverUs);
}

function entriesOf({ timed }: HoldBar): TimelineEntry[] {
  return timed.map(({ entry }) => entry);
}

function around(bars: readonly HoldBar[], bar: HoldBar | undefined): readonly HoldBar[] {
  const at = bar ? bars.indexOf(bar) : -1;
  return at < 0 ? [] : bars.slice(Math.max(0, at - HOLDS.before), at + 1 + HOLDS.after);
}
