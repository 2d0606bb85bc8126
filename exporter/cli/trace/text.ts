import type { BlindSpot } from '../../inference/trace/events.js';
import { worksWithoutExpiry } from '../../libraries/all.js';
import { measuredTime } from '../../model/durations.js';
import { TROUBLE_LIMITS, TROUBLES, type Wording } from '../../model/verdict.js';
import { countText, percentText, plainText, shellWord } from '../../text/plain.js';
import { type Column, tableLines } from '../../text/table.js';
import { historySections, lossSections } from './hold-text.js';
import { type Line, listText, placeText, sectionsText } from './lines.js';
import { type NextStep, nextLines } from './next-step.js';
import type { AuditReport, ResourceRow } from './report.js';

export interface AuditPage {
  /** Terminal width in columns; undefined for a file or a pipe. */
  readonly width: number | undefined;
  readonly next: NextStep;
}

const TEXT_WIDTH = 100;
const MAX_ROWS = 60;
const UNKNOWN = 'unknown';

const time = (ms: number | null) => (ms === null ? UNKNOWN : measuredTime(ms));
const right = (title: string, text: (row: ResourceRow) => string) =>
  ({ title, text, align: 'right' }) as const;

const COLUMNS: readonly Column<ResourceRow>[] = [
  { title: 'RESOURCE', text: ({ resource }) => plainText(resource), minWidth: 16 },
  right('GRANTS', ({ grants }) => String(grants)),
  right('GOT NO\nLOCK', ({ failedCalls, failedRatio }) =>
    failedCalls ? `${percentText(failedRatio)} (${failedCalls})` : String(failedCalls ?? UNKNOWN),
  ),
  right('WAIT\nP99', ({ waitP99Ms }) => time(waitP99Ms)),
  right('HOLD\nP99', ({ holdP99Ms }) => time(holdP99Ms)),
  right('LEASE', (row) => (hasNoLease(row) ? 'none' : time(row.leaseMs))),
  right('LEASE\nUSED P99', (row) => (hasNoLease(row) ? '-' : percentText(row.leaseUseP99) || UNKNOWN)),
  right('RENEWALS', ({ renewals }) => String(renewals)),
  right('UNLOCK\nRETURNED 0', (row) => atLeast(row.lateReleases, row)),
  right('LOST', (row) => `${row.lostByConnection > 0 ? '~' : ''}${atLeast(row.lost, row)}`),
];

const BLIND_SPOTS: Readonly<Record<BlindSpot, (command: string) => string>> = {
  unknown_command: (command) =>
    `The trace does not understand a ${command.toUpperCase()} on these locks, so failed calls and losses are unknown, and grants may be wrong`,
  partial_script: () => 'Lines of a holder’s script are missing, so its result is unknown',
  shared_address: () =>
    'Clients of a unix socket cannot be told apart, so hold times are unknown, and so is whose lock a plain DEL removed',
};

/** The audit for people: numbers, lost locks, mistakes, and the next step. */
export function auditText(report: AuditReport, { width, next }: AuditPage): string {
  const sections =
    report.resources.length === 0
      ? [
          headLines(report),
          ...(report.likelyKeys.length > 0 ? [likelyLines(report)] : []),
          nothingLines(report),
        ]
      : [
          headLines(report),
          tableLines(report.resources.slice(0, MAX_ROWS), COLUMNS, width ?? TEXT_WIDTH).map((text) => ({
            text,
          })),
          noteLines(report),
          ...historySections(report),
          ...lossSections(report),
          ...mistakeSections(report),
          ...troubleSections(report),
          nextLines(next),
        ];
  return sectionsText(sections, Math.min(width ?? TEXT_WIDTH, TEXT_WIDTH));
}

function hasNoLease({ leaseMs, grants, lossesKnown }: ResourceRow): boolean {
  return leaseMs === null && grants > 0 && lossesKnown;
}

function atLeast(count: number, { lossesKnown }: ResourceRow): string {
  if (lossesKnown) return String(count);
  return count > 0 ? `${count}+` : UNKNOWN;
}

function headLines(report: AuditReport): string[] {
  const { source, database, since, tracedMs, commands, stopped, gaps, unreadableLines, evicted } = report;
  const from = since ? ` from ${since.slice(0, 19).replace('T', ' ')} UTC` : '';
  return [
    `Locks in ${source}, ${database === null ? 'all databases' : `database ${database}`}`,
    `${countText(commands, 'command')} in ${measuredTime(tracedMs)}${from}`,
    stopped ? `This audit is partial: ${stopped.message}` : '',
    gaps > 0
      ? `${countText(gaps, 'gap')} (a new capture, or a step back in time): nothing is concluded across a gap`
      : '',
    unreadableLines > 0 ? `Skipped ${countText(unreadableLines, 'line')}: cut, or not from MONITOR` : '',
    evicted > 0
      ? `Counts may be too low: ${evicted} keys or calls were evicted. Select fewer with --key-pattern`
      : '',
  ].filter(Boolean);
}

function likelyLines({ likelyKeys }: AuditReport): Line[] {
  return [
    'No lock is proven, because no grant was seen with its release or renewal. These keys may be locks:',
    ...likelyKeys.map(({ pattern, example, commands }) => {
      const flag = example === null ? `--key-pattern ${shellWord(pattern)}` : `--key ${shellWord(example)}`;
      return { text: plainText(`  ${pattern} (${countText(commands, 'command')}): add ${flag}`) };
    }),
  ];
}

function nothingLines({ hasSelection, database, likelyKeys }: AuditReport): string[] {
  return [
    likelyKeys.length > 0 ? 'Or try:' : 'No lock was used in this time. Try:',
    '  - a longer trace (--for 5m), or a longer capture, while the application works',
    hasSelection
      ? '  - no --key, --key-prefix, --key-pattern or --locks-of, so that locks are found by how they are used'
      : "  - naming the keys (--key-pattern 'order:*'), because a lock is found only by a release or a renewal",
    ...(database === null ? [] : ['  - all databases: leave out --database, and the database of the URL']),
    '  - redis-lock-exporter locks, which lists the locks that are held now',
  ];
}

function noteLines({ resources: rows, omissions }: AuditReport): string[] {
  const isAllRead = ({ blindSpots }: ResourceRow) => omissions.length + blindSpots.length === 0;
  const those = (text: string, applies: (row: ResourceRow) => boolean) => {
    const names = rows.filter(applies).map(({ resource }) => resource);
    return names.length > 0 ? `${text}: ${listText(names)}` : '';
  };
  const counted = (text: string, field: 'expiredUnseen' | 'stillHeld' | 'unknownEnds') => {
    const some = rows.filter((row) => row[field] > 0).sort((a, b) => b[field] - a[field]);
    const total = some.reduce((sum, row) => sum + row[field], 0);
    return total > 0
      ? `${text}: ${total}, in ${listText(some.map((row) => `${row.resource} (${row[field]})`))}`
      : '';
  };
  const causes = [
    ...new Map(rows.flatMap(({ blindSpots }) => blindSpots).map((one) => [one.cause, one])).values(),
  ];
  return [
    rows.length > MAX_ROWS
      ? `… and ${countText(rows.length - MAX_ROWS, 'more resource')}: --json has all`
      : '',
    'LEASE USED: the hold time against the lease, counted from the last renewal.',
    'UNLOCK RETURNED 0: late releases. LOST: holders that came back after their lock was gone.',
    those(
      '~ includes likely losses, whose holder is known only by its connection',
      (row) => row.lostByConnection > 0,
    ),
    those(
      'Failed calls and waits are unknown, because the commands do not show which attempts belong to one call, or which found the lock held',
      (row) => row.failedCalls === null && isAllRead(row),
    ),
    those(
      'Losses are unknown, because with a constant token any caller may have released another’s lock',
      (row) => !row.lossesKnown && isAllRead(row),
    ),
    omissions.length > 0 ? 'Failed calls, waits and losses are unknown, because the file is not whole.' : '',
    ...causes.map(({ cause, command }) =>
      those(BLIND_SPOTS[cause](command), (row) => row.blindSpots.some((one) => one.cause === cause)),
    ),
    those(
      'Waits are unknown where no whole call was seen',
      (row) => row.failedCalls !== null && row.waitP99Ms === null,
    ),
    those(
      'Hold times are unknown where no hold was seen from grant to release',
      (row) => row.holdP99Ms === null && row.blindSpots.length === 0,
    ),
    counted('Ended without a release, holder not seen again', 'expiredUnseen'),
    counted('Not known how they ended', 'unknownEnds'),
    counted('Still held when the trace ended', 'stillHeld'),
  ].filter(Boolean);
}

function mistakeSections({ mistakes, omissions }: AuditReport): string[][] {
  if (omissions.length > 0) return [['Mistakes are not judged, because the file is not whole.']];
  if (mistakes.length === 0) return [['No mistake was seen.']];
  return [
    [`Mistakes: ${mistakes.length}`],
    ...mistakes.map(({ title, risk, fix, count, resources, example }) => [
      `  ${title}: ${countText(count, 'time')}, in ${listText(resources)}`,
      `    Example  ${placeText(example)} from ${example.client} at ${example.at.slice(11, 23)}${example.detail ? `, ${example.detail}` : ''}`,
      `    Risk     ${risk}`,
      `    Fix      ${fix}`,
    ]),
  ];
}

/**
 * Lists problems other than lost locks: stuck locks, locks without expiry, and nearly used-up leases. They are printed
 * before the advice on alerts, because they need attention now.
 */
function troubleSections({ resources, mistakes }: AuditReport): string[][] {
  const named = (applies: (row: ResourceRow) => boolean) =>
    resources.filter(applies).map(({ resource }) => resource);
  const endless = mistakes.find(({ mistake }) => mistake === 'no_expiry')?.resources ?? [];
  const troubles: (readonly [Wording, readonly string[]])[] = [
    [TROUBLES.stuck, named(({ stuck }) => stuck > 0)],
    [
      TROUBLES.no_expiry,
      named(({ resource, libraries }) => endless.includes(resource) && !libraries.some(worksWithoutExpiry)),
    ],
    [
      TROUBLES.near_lease,
      named(({ leaseUseP99, lost }) => lost === 0 && Number(leaseUseP99) > TROUBLE_LIMITS.nearLease),
    ],
  ];
  const lines = troubles
    .filter(([, names]) => names.length > 0)
    .map(([{ statement, advice }, names]) => `  In ${listText(names)}, ${statement}. ${advice}`);
  return lines.length > 0 ? [['First, look at this:', ...lines]] : [];
}
