import { suggest } from '../../config/values.js';
import { isCatchAll } from '../../libraries/fixed-names.js';
import { leaseTime, measuredTime, shortTime } from '../../model/durations.js';
import { chooseHot } from '../../model/hot-choice.js';
import type { ShownKey } from '../../model/revealed.js';
import { type FixedNames, namingAdvice, USE_WORDS } from '../../text/fixed-names.js';
import { PARTIAL_HINT, revealedKeyText } from '../../text/names.js';
import { percentText, plainText } from '../../text/plain.js';
import { type Column, tableLines } from '../../text/table.js';
import type { ResourceReport } from './review.js';
import { type ReportedHotLock, type ReportNumbers, SCOPE } from './series.js';

const NAME: Column<ResourceReport> = {
  title: 'RESOURCE',
  text: ({ resource }) => plainText(resource),
  minWidth: 12,
};
const PLACE = [...SCOPE, 'store'] as const;
type Place = Pick<ReportedHotLock, (typeof PLACE)[number]>;
/** Maximum number of resources whose review is printed. */
const REVIEWED = 3;
const HOT_LOCKS = 10;

const DEMAND: readonly Column<ResourceReport>[] = [
  NAME,
  number('CALLS', ({ calls }) => calls),
  percent('REFUSED', ({ refusedRatio }) => refusedRatio),
  percent('FAILED', ({ gaveUpRatio }) => gaveUpRatio),
  orBound(
    time('WAIT P99', ({ waitP99Ms }) => waitP99Ms, '>1m'),
    'waitP99AtMostMs',
    measuredTime,
  ),
  number('HOLDS', ({ holds }) => holds),
  number('HELD AT ONCE', ({ heldAtOnce }) => heldAtOnce && Number(heldAtOnce.toPrecision(2))),
  percent('GROWTH', ({ growth }) => growth),
  { title: 'SOURCES', text: ({ sources }) => sources.join(','), minWidth: 12 },
];

const LEASES: readonly Column<ResourceReport>[] = [
  NAME,
  orBound(
    time('HOLD P99', ({ holdP99Ms }) => holdP99Ms),
    'holdP99AtMostMs',
    leaseTime,
  ),
  { title: 'LEASE', text: ({ leaseMs }) => (leaseMs === null ? '' : leaseTime(leaseMs)), align: 'right' },
  orBound(
    percent('USED P99', ({ leaseUseP99 }) => leaseUseP99),
    'leaseUseP99AtMost',
    percentText,
  ),
  number('BEYOND', ({ holdsBeyondLease }) => holdsBeyondLease),
  number('EXPIRED', ({ expired }) => expired),
  number('LOST', ({ lostWhileAlive }) => lostWhileAlive),
  number('OVERLAPS', ({ overlaps }) => overlaps),
  time('SUGGESTED', ({ suggestedLeaseMs }) => suggestedLeaseMs),
  { title: 'NOTE', text: ({ leases }) => (leases === 'same' ? '' : (leases ?? '')) },
];

const MEANINGS: Readonly<Record<string, string>> = {
  REFUSED: 'REFUSED calls were turned away at once. FAILED calls gave up waiting, or had an error.',
  'HOLD P99':
    'A P99 with ≤ is only the bound of a histogram bucket. Any other is within a quarter of the truth.',
  'USED P99': 'USED is the share of the lease.',
  NOTE: 'Where leases are renewed, USED counts from the last renewal. Where they are mixed, LEASE is their mean.',
  BEYOND: 'BEYOND counts the holds that outlasted their lease.',
  EXPIRED: 'EXPIRED counts the locks that ended without a release, also those of killed processes.',
  LOST: 'LOST counts the locks that ended while their holder was alive.',
};

const LOCK: readonly Column<ShownKey & Pick<ReportedHotLock, 'lock' | 'resource'>>[] = [
  { title: 'LOCK', text: (hot) => revealedKeyText(hot) || hot.lock, minWidth: 16 },
  { title: 'RESOURCE', text: ({ resource }) => plainText(resource), minWidth: 12 },
];

const HOT: readonly Column<ReportedHotLock>[] = [
  ...LOCK,
  { title: 'MEAN BUSY', text: ({ meanBusyRatio }) => percentText(meanBusyRatio ?? null), align: 'right' },
  { title: 'ATTEMPTS A MINUTE', text: ({ attempts }) => String(attempts ?? ''), align: 'right' },
  { title: 'HOLDS A MINUTE', text: ({ holds }) => String(holds ?? ''), align: 'right' },
  { title: 'REFUSED', text: ({ contendedRatio }) => percentText(contendedRatio ?? null), align: 'right' },
  { title: 'BUSY', text: ({ busyRatio }) => percentText(busyRatio), align: 'right' },
  { title: 'HEADROOM', text: ({ busyRatio }) => percentText(Math.max(0, 1 - busyRatio)), align: 'right' },
  {
    title: 'NOTE',
    text: (hot) => (hot.isHeldByDesign ? 'held by design' : hot.isSaturated ? 'saturated' : ''),
  },
];

const FIXED: readonly Column<FixedNames['locks'][number]>[] = [
  ...LOCK,
  { title: 'TAKEN FOR', text: ({ use }) => (use ? USE_WORDS[use] : '') },
  {
    title: 'USUALLY HELD UP TO',
    text: ({ usualHoldMs }) => (usualHoldMs ? measuredTime(usualHoldMs) : ''),
    align: 'right',
  },
];

/** Formats the report as text. @param width columns of the terminal */
export function reportText(
  reports: readonly ResourceReport[],
  numbers: ReportNumbers,
  width: number | undefined,
): string {
  const { source, periodMs, hotLocks } = numbers;
  const head = `Redis locks in the last ${shortTime(periodMs)}, from ${source}`;
  if (reports.length === 0) return `${head}: no lock was used.\n${remarksText(numbers)}`;
  const places = placeColumns([...reports, ...hotLocks.filter(({ store }) => store !== undefined)]);
  const nameOf = (report: ResourceReport) => {
    const place = places.map(({ title, text }) => `${title.toLowerCase()} ${text(report) || '-'}`).join(', ');
    return `${plainText(report.resource)}${place && ` (${place})`}`;
  };
  const lines = [
    `${head}\n${remarksText(numbers)}`.trimEnd(),
    ...(numbers.isPartial ? [PARTIAL_HINT] : []),
    ...section('How much they are used', tableLines(reports, [...places, ...DEMAND], width)),
    ...section('Whether the leases fit', tableLines(reports, [...places, ...LEASES], width)),
    '',
    ...[...DEMAND, ...LEASES]
      .filter(({ text }) => reports.some(text))
      .flatMap(({ title }) => MEANINGS[title] ?? []),
    'A dash or a missing column means not known, or no suggestion.',
    ...section(
      'Lease advice',
      reports.flatMap((report) => [`  ${nameOf(report)}`, `    ${report.leaseAdvice}`]),
    ),
    ...(hotLocks.length > 0
      ? section(
          'The hottest locks, in their busiest minute',
          hotLines(chooseHot(hotLocks, HOT_LOCKS), places, width),
        )
      : []),
    ...fixedNameLines(reports, numbers, width),
    ...reports.slice(0, REVIEWED).flatMap((report) => reviewLines(nameOf(report), report)),
  ];
  if (reports.length > REVIEWED) lines.push('', 'The review of another resource: --resource NAME');
  return `${lines.join('\n')}\n`;
}

function hotLines(
  locks: readonly ReportedHotLock[],
  places: readonly Column<Place>[],
  width?: number,
): string[] {
  const notes = [
    locks.some(({ meanBusyRatio }) => meanBusyRatio !== undefined) &&
      'MEAN BUSY is the share of the whole period in which the lock was held. It decides the order. Here REFUSED counts attempts, also those of calls that wait.\nThese figures are lower bounds, because each exporter publishes only its ten hottest locks of a minute, once that minute is over. Readers that share a lock count at each sidecar.',
    locks.some(({ isSaturated }) => isSaturated) &&
      'A saturated lock is nearly always held, while callers fail or wait. Unless its holder hung, split it or shorten its work.',
    locks.some((hot) => revealedKeyText(hot) === '') &&
      'A lock is shown by its id unless a running exporter with --reveal-keys remembers its key; --exporter names that exporter.',
  ].filter((note) => note !== false);
  return [...tableLines(locks, [...places, ...HOT], width), ...(notes.length > 0 ? ['', ...notes] : [])];
}

function fixedNameLines(
  reports: readonly ResourceReport[],
  { fixedNames }: ReportNumbers,
  width?: number,
): string[] {
  const title = 'Locks with fixed names';
  if (fixedNames === undefined)
    return reports.some(({ resource }) => isCatchAll(resource))
      ? section(title, [
          'Keys without an id share one resource. To list them, name a running exporter with --exporter.',
        ])
      : [];
  const { locks, setting } = fixedNames;
  if (locks.length === 0) return [];
  const list = tableLines(locks, [...placeColumns(locks), ...FIXED], width);
  return section(title, [
    ...list,
    '',
    ...namingAdvice(fixedNames),
    ...(setting.length > 0 ? ['', ...setting] : []),
  ]);
}

/** The answer when `--resource` matches none of the resources that were used. */
export function unknownResourceText(wanted: string, reports: readonly ResourceReport[]): string {
  const names = [...new Set(reports.map(({ resource }) => plainText(resource)))];
  return `No lock of resource "${plainText(wanted)}" was used${suggest(wanted, names)}. Resources in use: ${names.join(', ')}\n`;
}

/** The remarks of Prometheus, one on each line. */
export function remarksText({
  warnings = [],
  infos = [],
}: Pick<ReportNumbers, 'warnings' | 'infos'>): string {
  return [
    ...warnings.map((text) => `Prometheus warns: ${plainText(text)}\n`),
    ...infos.map((text) => `Prometheus notes: ${plainText(text)}\n`),
  ].join('');
}

/** Columns for the labels in which the rows differ. */
function placeColumns(rows: readonly Place[]): Column<Place>[] {
  return PLACE.filter((label) => new Set(rows.map((row) => row[label] ?? '')).size > 1).map((label) => ({
    title: label.toUpperCase(),
    text: (row) => plainText(row[label] ?? ''),
    minWidth: 12,
  }));
}

function section(title: string, lines: readonly string[]): string[] {
  return ['', title, '', ...lines];
}

function reviewLines(name: string, { review }: ResourceReport): string[] {
  const unknown = review.filter(({ answer }) => answer.startsWith('not known'));
  const known = review.filter((one) => !unknown.includes(one));
  return section(`Review of ${name}`, [
    ...known.flatMap(({ question, answer }) => [`  ${question}`, `    ${answer}`]),
    ...(unknown.length > 0 ? [`  Not known: ${unknown.map(({ question }) => question).join(' ')}`] : []),
  ]);
}

/** Shows the bound of a wide bucket in place of the estimate. */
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
