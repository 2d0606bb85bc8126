import type { BlindSpot, Lapse } from '../../inference/trace/events.js';
import { measuredTime } from '../../model/durations.js';
import { countText } from '../../text/plain.js';
import { placeText, whoText } from './lines.js';
import type { AuditReport, LostLock } from './report.js';
import type { KeyHistory, ReportedHold } from './story-report.js';

/** A time, and what happened then. A step without a time is left out. */
type Step = readonly [at: string | null | undefined, text: string];

const LAPSES: Readonly<Record<Lapse['by'], string>> = {
  expired: 'the lease expired',
  replaced: 'overwritten by another grant',
  deleted: 'deleted by another client',
  vanished: 'the key was gone before its lease ended',
  evicted: 'evicted by Redis',
};

const HIDDEN: Readonly<Record<BlindSpot, string>> = {
  unknown_command: 'a command that the trace does not understand may have changed the key',
  partial_script: 'the holder ran a script, and the file does not show its result',
  shared_address: 'a client of a unix socket deleted the key',
};

/** Formats the history of each key: a timeline for each time it was held, followed by advice on its lease. */
export function historySections({ stories, moreHolds, omissions }: AuditReport): string[][] {
  const silence =
    omissions.length === 0
      ? 'it died, or works on without the lock'
      : 'unless the file lacks its lines, it died, or works on without the lock';
  return [
    ...stories.flatMap((story) => [
      [`What happened to ${placeText(story)}:`],
      ...story.holds.map((hold) => holdLines(story, hold, silence)),
      [`  Lease: ${story.leaseAdvice}.`],
    ]),
    ...(moreHolds ? [['  … and later holds: --limit shows more']] : []),
  ];
}

/** Formats the lost locks, unless {@link historySections} has shown them all, and advice for their lock libraries. */
export function lossSections({
  lostLocks,
  moreLostLocks,
  resources,
  stories,
  moreHolds,
}: AuditReport): string[][] {
  if (lostLocks.length === 0)
    return [
      [
        `No lost lock was seen${resources.every(({ lossesKnown }) => lossesKnown) ? '' : ', but some may be hidden'}.`,
      ],
    ];
  const isShownAbove = stories.length > 0 && !moreHolds;
  const fixes = new Set(
    lostLocks.flatMap(({ resource, advice }) => (advice ? `  In ${resource}: ${advice}` : [])),
  );
  return [
    [`Lost locks: ${lostLocks.length + moreLostLocks}${isShownAbove ? ', shown above' : ''}`],
    ...(isShownAbove ? [] : lostLocks.map(lossLines)),
    ...(moreLostLocks > 0 && !isShownAbove ? [[`  … and ${moreLostLocks} more: --limit shows more`]] : []),
    ...(fixes.size > 0 ? [[...fixes]] : []),
  ];
}

function lossLines(lock: LostLock): string[] {
  const renewed = lock.renewals > 0 ? `, renewed ${countText(lock.renewals, 'time')}` : '';
  return linesOf(lock, lock, [[lock.grantedAt, `granted${leaseText(lock)}${renewed}`], ...lateSteps(lock)]);
}

/**
 * Formats the timeline of one hold.
 * @param silence the explanation to print if the holder sent nothing after its lock ended
 */
function holdLines(story: KeyHistory, hold: ReportedHold, silence: string): string[] {
  const { grantedAt, waitMs, renewals, renewedAt } = hold;
  const waited = waitMs ? ` after a wait of ${measuredTime(waitMs)}` : '';
  const lines = linesOf(story, hold, [
    [grantedAt, `granted${waited}${leaseText(hold)}`],
    [renewedAt, renewals === 1 ? 'renewed' : `renewed, the last of ${renewals} times`],
    ...(hold.end === 'released' ? [] : lateSteps(hold)),
    ...lastSteps(hold, silence),
  ]);
  return grantedAt === null ? lines.toSpliced(1, 0, '    its grant was not seen') : lines;
}

function lateSteps(hold: LostLock | ReportedHold): Step[] {
  const { endedAt, endedBy, cameBackAt, cameBackBy, releasedAt, grantedToAnother: next } = hold;
  const late = (at: string | null) => `${timeBetween(endedAt, at)} too late`;
  const sign = cameBackBy === 'renew' ? 'tried to renew it' : 'asked for its lock';
  return [
    [endedAt, endedBy ? LAPSES[endedBy] : ''],
    [next?.grantedAt, `granted to another before the release: ${next && whoText(next)}`],
    [cameBackBy === 'release' ? null : cameBackAt, `the holder ${sign}, ${late(cameBackAt)}`],
    [releasedAt, `released ${late(releasedAt)}${hold.proof === 'connection' ? '' : ': unlock returned 0'}`],
  ];
}

function lastSteps(
  { end, grantedAt, endedAt, releasedAt, followedUntil, hiddenBy }: ReportedHold,
  silence: string,
): Step[] {
  switch (end) {
    case 'released':
      return [
        [releasedAt, `released in time${grantedAt ? `, after ${timeBetween(grantedAt, releasedAt)}` : ''}`],
      ];
    case 'unreleased':
      return [
        [followedUntil, `the holder has not come back in ${timeBetween(endedAt, followedUntil)}: ${silence}`],
      ];
    case 'held':
      return [[followedUntil, 'still held when the trace ended']];
    case 'unknown':
      return [[followedUntil, `the rest is unknown: ${hiddenBy && HIDDEN[hiddenBy]}`]];
    case 'lost':
      return [];
    default:
      return end satisfies never;
  }
}

function linesOf(
  key: KeyHistory | LostLock,
  hold: LostLock | ReportedHold,
  steps: readonly Step[],
): string[] {
  return [
    `  ${placeText(key)}, held by ${whoText(hold)}`,
    ...(hold.proof === 'connection' ? ['    likely: the holder is known only by its connection'] : []),
    ...steps
      .flatMap(([at, text]) => (at ? [{ at, text }] : []))
      .sort((a, b) => Date.parse(a.at) - Date.parse(b.at))
      .map(({ at, text }) => `    ${at.slice(11, 23)}  ${text}`),
  ];
}

function leaseText({ leaseMs }: { readonly leaseMs: number | null }): string {
  return leaseMs === null ? '' : `, lease ${measuredTime(leaseMs)}`;
}

function timeBetween(from: string | null, to: string | null): string {
  return from && to ? measuredTime(Date.parse(to) - Date.parse(from)) : '';
}
