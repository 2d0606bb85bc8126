import { leaseTime, measuredTime } from '../../model/durations.js';
import { fits } from '../../text/paragraphs.js';
import { percentText, plainText } from '../../text/plain.js';
import { type Column, tableLines } from '../../text/table.js';
import type { ResourceReport } from './review.js';
import { type ReportedHotLock, SCOPE } from './series.js';

type Figure = Column<ResourceReport>;

const PLACE = [...SCOPE, 'store'] as const;
/** The labels that say where a row's locks are: `cluster`, `namespace`, `job` and `store`. */
export type Place = Pick<ReportedHotLock, (typeof PLACE)[number]>;

export const RESOURCE: Column<{ readonly resource: string }> = {
  title: 'RESOURCE',
  text: ({ resource }) => plainText(resource),
  minWidth: 16,
};
const CALLS = number('CALLS', ({ calls }) => calls);
const FAILURE_RATE = percent('FAILURE\nRATE', ({ failureRate }) => failureRate);
const REFUSED = percent('REFUSED', ({ refusedRate }) => refusedRate);
/** Most resources have none of these calls, so 0 is a dash, which lets the table leave the column out. */
const ABORTED = percent('ABORTED', ({ abortedRate }) => abortedRate || null);
const STANDBY = percent('STANDBY', ({ outcomes }) => outcomes?.standby || null);
const WAIT = orBound(
  time('WAIT\nP99', ({ waitP99Ms }) => waitP99Ms, '>1m'),
  'waitP99AtMostMs',
  measuredTime,
);
const HOLDS = number('HOLDS', ({ holds }) => holds);
const GROWTH = percent('GROWTH', ({ growth }) => growth && Number(growth.toFixed(3)));
const HOLD = orBound(
  time('HOLD\nP99', ({ holdP99Ms }) => holdP99Ms),
  'holdP99AtMostMs',
  leaseTime,
);
const LEASE = time('LEASE', ({ leaseMs }) => leaseMs);
const USED = orBound(
  percent('LEASE\nUSED P99', ({ leaseUseP99 }) => leaseUseP99),
  'leaseUseP99AtMost',
  percentText,
);
const UNLOCKS = number('UNLOCK\nRETURNED 0', ({ lateReleases, unmatchedReleases }) =>
  unmatchedReleases ? unmatchedReleases + (lateReleases ?? 0) : lateReleases,
);
const RENEWALS: Figure = {
  title: 'RENEWALS\nA MINUTE',
  text: ({ renewalsPerMinute }) =>
    renewalsPerMinute?.toLocaleString('en', { maximumSignificantDigits: 2 }) ?? '',
  align: 'right',
};
const EXPIRED = number('UNREPORTED\nEXPIRIES', ({ expired }) => expired);
const LOST = number('LOST', ({ lostWhileAlive }) => lostWhileAlive);
const OVERLAPS = number('OVERLAPS', ({ overlaps }) => overlaps);
const SUGGESTED = time('SUGGESTED', ({ suggestedLeaseMs }) => suggestedLeaseMs);

export const USAGE_COLUMNS: readonly Figure[] = [
  RESOURCE,
  CALLS,
  FAILURE_RATE,
  REFUSED,
  ABORTED,
  STANDBY,
  WAIT,
  HOLDS,
  number('HELD\nAT ONCE', ({ heldAtOnce }) => heldAtOnce && Number(heldAtOnce.toPrecision(2))),
  GROWTH,
  { title: 'SOURCES', text: ({ sources }) => sources.join(','), minWidth: 12 },
];

export const LEASES: readonly Figure[] = [
  RESOURCE,
  HOLD,
  LEASE,
  USED,
  number('BEYOND', ({ holdsBeyondLease }) => holdsBeyondLease),
  RENEWALS,
  SUGGESTED,
  { title: 'NOTE', text: ({ leases }) => (leases === 'same' ? '' : (leases ?? '')) },
];

export const LOSSES: readonly Figure[] = [RESOURCE, UNLOCKS, EXPIRED, LOST, OVERLAPS];

/**
 * Columns to drop, in this order, until the table fits the terminal. Failure rate, lease use, "unlock returned 0" and
 * renewals are among those that always stay.
 */
const OPTIONAL = [
  [STANDBY],
  [HOLD],
  [WAIT],
  [GROWTH],
  [EXPIRED],
  [HOLDS],
  [CALLS],
  [LEASE],
  [ABORTED],
  [REFUSED],
];
/** Table width when the output is not a terminal. */
const USUAL_WIDTH = 120;

/** The columns of the table of all resources that fit the width. */
export function overviewColumns(
  reports: readonly ResourceReport[],
  places: readonly Column<Place>[],
  width = USUAL_WIDTH,
): Figure[] {
  let columns: Figure[] = [
    ...places,
    ...[RESOURCE, CALLS, FAILURE_RATE, REFUSED, ABORTED, STANDBY, WAIT],
    ...(reports.some(({ calls }) => calls === null) ? [HOLDS] : []),
    ...[GROWTH, HOLD, LEASE, USED, UNLOCKS, RENEWALS, EXPIRED, LOST],
    ...(reports.some(({ overlaps }) => overlaps) ? [OVERLAPS] : []),
    SUGGESTED,
  ];
  for (const optional of OPTIONAL) {
    if (tableLines(reports, columns, width).every((line) => fits(line, width))) break;
    columns = columns.filter((column) => !optional.includes(column));
  }
  return columns;
}

const MEANINGS: Readonly<Record<string, string>> = {
  [FAILURE_RATE.title]:
    'FAILURE RATE is the share of calls that timed out or had an error, without standbys.',
  REFUSED: 'REFUSED calls were turned away at once.',
  ABORTED: 'ABORTED calls were ended by their caller.',
  STANDBY: 'STANDBY calls were meant to get no lock, by the kind of their resource.',
  GROWTH: 'GROWTH compares the calls of the last whole weeks with those of as many weeks before.',
  [USED.title]: 'LEASE USED is the share of a lease that passed before the release or the next renewal.',
  BEYOND: 'BEYOND counts the holds that outlasted their lease.',
  [EXPIRED.title]: 'UNREPORTED EXPIRIES are locks that expired without a report from a lock client.',
  LOST: 'LOST locks ended while their holder was alive.',
  NOTE: 'Where leases are mixed, LEASE is their mean.',
};

/** Explains the columns that have a value. */
export function legendText(reports: readonly ResourceReport[], columns: readonly Figure[]): string {
  const meanings = columns
    .filter(({ text }) => reports.some(text))
    .flatMap(({ title }) => MEANINGS[title] ?? []);
  return [
    ...meanings,
    '≤ marks a bound. A dash means not known, or no suggestion; a column of dashes is left out.',
  ].join(' ');
}

/** Columns for the labels in which the rows differ. */
export function placeColumns(rows: readonly Place[]): Column<Place>[] {
  return PLACE.filter((label) => new Set(rows.map((row) => row[label] ?? '')).size > 1).map((label) => ({
    title: label.toUpperCase(),
    text: (row) => plainText(row[label] ?? ''),
    minWidth: 12,
  }));
}

/**
 * Makes a quantile column show `≤` and the upper bound of its histogram bucket, if the bucket is too wide for an
 * estimate.
 */
function orBound(
  column: Column<ResourceReport>,
  field: 'waitP99AtMostMs' | 'holdP99AtMostMs' | 'leaseUseP99AtMost',
  write: (bound: number) => string,
): Column<ResourceReport> {
  return {
    ...column,
    text: (report) => (report[field] === null ? column.text(report) : `≤${write(report[field])}`),
  };
}

function number(title: string, read: (report: ResourceReport) => number | null): Column<ResourceReport> {
  return { title, text: (report) => read(report)?.toLocaleString('en') ?? '', align: 'right' };
}

function percent(title: string, read: (report: ResourceReport) => number | null): Column<ResourceReport> {
  return { title, text: (report) => percentText(read(report)), align: 'right' };
}

function time(
  title: string,
  read: (report: ResourceReport) => number | null,
  beyond = '>30m',
): Column<ResourceReport> {
  const text = (report: ResourceReport) => {
    const ms = read(report);
    if (ms === null) return '';
    return Number.isFinite(ms) ? leaseTime(ms) : beyond;
  };
  return { title, text, align: 'right' };
}
