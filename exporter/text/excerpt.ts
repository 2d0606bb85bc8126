import type { ShownFinding } from '../findings/shown-finding.js';
import type { TimelineEntry } from '../findings/timeline.js';
import { isFinding } from './entries.js';
import { allBars, barAbout, evidenceOf, type HoldBar, lastUsOf } from './hold-bars.js';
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

/** The entries of a finding's hold and of its neighbours. */
export function holdsAround(entries: readonly TimelineEntry[], finding: ShownFinding): TimelineEntry[] {
  const bars = allBars(entries, evidenceOf(finding));
  const chosen = barAbout(bars, finding);
  const related = bars.filter((bar) => chosen && isRelated(bar, chosen, finding));
  const others = bars.filter((bar) => isNamed(bar, finding));
  const kept = new Set([...around(related, chosen), ...others].flatMap(entriesOf));
  return entries.filter((entry) => kept.has(entry));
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
