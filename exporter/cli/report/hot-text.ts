import { ADVICE, growthFactor, NEARLY_FULL, needsChange } from '../../model/hot-advice.js';
import { chooseHot } from '../../model/hot-choice.js';
import type { ShownKey } from '../../model/revealed.js';
import { actionLines, CONTENDED_LEGEND, findingOf } from '../../text/hot-advice.js';
import { revealedKeyText } from '../../text/names.js';
import { fits, namesText, paragraph } from '../../text/paragraphs.js';
import { percentText, plainText } from '../../text/plain.js';
import { type Column, shorten, tableLines } from '../../text/table.js';
import { type Place, RESOURCE } from './columns.js';
import { hasLongHolds, isRanked } from './hot-limit.js';
import type { ReportedHotLock } from './series.js';

/** How to print the parts of a report. */
export interface TextLayout {
  readonly places: readonly Column<Place>[];
  readonly width: number | undefined;
  /** True if the figures cover a period from Prometheus, and false if they cover one exporter's last minute. */
  readonly isOfPeriod: boolean;
  readonly isPartial?: true | undefined;
}

/** Maximum number of locks in the overview table. Locks that need a change are shown even beyond this limit. */
const MAX_ROWS = 5;
/**
 * The overview omits a lock that was held for less than this fraction of the hottest lock's time, unless its busiest
 * minute reached `BUSY_MINUTE`.
 */
const COLD_PART = 0.05;
const BUSY_MINUTE = 0.2;
const MAX_NAMED = 3;
const MAX_NAME_WIDTH = 60;

type NamedLock = ShownKey & Pick<ReportedHotLock, 'lock' | 'publishedKey'>;

export const LOCK: Column<NamedLock> = {
  title: 'LOCK',
  text: (hot) => keyOf(hot) || plainText(hot.lock),
  minWidth: 16,
};

const NOTE: Column<ReportedHotLock> = { title: 'NOTE', text: noteText };

const CAN_GROW: Column<ReportedHotLock> = { title: 'CAN GROW', text: growthText, align: 'right' };
const CAN_GROW_LEGEND = `CAN GROW is the extra traffic up to ${percentText(NEARLY_FULL)} busy, if callers can wait for ten holds and bursts get no larger.`;

const CONTENDED: Column<ReportedHotLock> = {
  title: 'CONTENDED',
  text: ({ contendedRatio }) => percentText(contendedRatio ?? null),
  align: 'right',
};

const CALLS: readonly Column<ReportedHotLock>[] = [
  { title: 'ATTEMPTS', text: ({ attempts }) => countOf(attempts), align: 'right' },
  CONTENDED,
  { title: 'HOLDS', text: ({ holds }) => countOf(holds), align: 'right' },
];

/**
 * Formats a table of the few locks that limit throughput. Locks that one holder keeps for long are only named below the
 * table, and rarely held locks are left out.
 */
export function hotOverview(all: readonly ReportedHotLock[], form: TextLayout): string[] {
  const ranked = chooseHot(all, Infinity);
  const contested = ranked.filter(isRanked);
  const busyOf = (hot?: ReportedHotLock) => hot?.meanBusyRatio ?? hot?.busyRatio ?? 0;
  const warm = contested
    .filter((hot) => busyOf(hot) >= COLD_PART * busyOf(contested[0]) || hot.busyRatio >= BUSY_MINUTE)
    .slice(0, MAX_ROWS);
  const shown = contested.filter((hot) => warm.includes(hot) || needsChange(hot.advice));
  const shortName = (hot: ReportedHotLock) =>
    `${shorten(LOCK.text(hot), MAX_NAME_WIDTH)} (${percentText(busyOf(hot))})`;
  const named = (words: string, locks: readonly ReportedHotLock[]) =>
    locks.length > 0 ? [`${words}: ${namesText(locks.map(shortName), MAX_NAMED)}`] : [];
  return hotLines(shown, [], form, [
    ...named(
      'Held by design, so not ranked',
      ranked.filter((hot) => hot.isHeldByDesign),
    ),
    ...named('Long holds, as of a leader or a batch job, so not ranked', ranked.filter(hasLongHolds)),
    ...keyHint(ranked, form),
  ]);
}

/** All hot locks of one resource, with their calls. */
export function hotDetails(locks: readonly ReportedHotLock[], form: TextLayout): string[] {
  const notes = form.isOfPeriod
    ? [
        'The counts are those of the highest minute. Each exporter publishes only its ten hottest locks of a minute, so the figures may be too low. Readers count only as attempts.',
      ]
    : [];
  if (locks.length === 0) return [];
  return hotLines(chooseHot(locks, Infinity), CALLS, form, [...notes, ...keyHint(locks, form)]);
}

function hotLines(
  locks: readonly ReportedHotLock[],
  more: readonly Column<ReportedHotLock>[],
  { places, width, isOfPeriod, isPartial }: TextLayout,
  notes: readonly string[],
): string[] {
  const columns: Column<ReportedHotLock>[] = [
    ...places,
    LOCK,
    { ...RESOURCE, minWidth: 12 },
    ...more,
    { title: 'MEAN BUSY', text: ({ meanBusyRatio }) => percentText(meanBusyRatio ?? null), align: 'right' },
    {
      title: isOfPeriod ? 'PEAK BUSY' : 'BUSY',
      text: ({ busyRatio }) => percentText(busyRatio),
      align: 'right',
    },
    { title: 'GAVE UP', text: ({ gaveUpRatio }) => percentText(gaveUpRatio ?? null), align: 'right' },
    CAN_GROW,
  ];
  const isPrinted = (column: Column<ReportedHotLock>) => columns.includes(column) && locks.some(column.text);
  const legend = [
    ...(isPrinted(CONTENDED) ? [CONTENDED_LEGEND] : []),
    `BUSY is the share of time held${isOfPeriod ? ', in the period (MEAN) and in the busiest minute without one long hold (PEAK)' : ''}.`,
    ...(isPrinted(CAN_GROW) ? [CAN_GROW_LEGEND] : []),
    ...(locks.some(({ advice }) => advice === 'calls_unknown')
      ? ['Failed calls are known only where lock clients report them.']
      : []),
  ].join(' ');
  const table =
    locks.length > 0
      ? [...fittingTable(locks.toSorted(byUrgency), columns, width), ...paragraph(legend, width)]
      : [];
  const actions = actionLines(
    locks.map(({ advice }) => advice),
    { isPartial },
  );
  const lines = [...table, ...[...actions, ...notes].flatMap((note) => paragraph(note, width))];
  return lines.length > 0
    ? ['', `The hottest locks${isOfPeriod ? '' : ' of the last full minute'}`, ...lines]
    : [];
}

/** On a narrow terminal, the titles take two lines, and a note keeps only its first clause. */
function fittingTable(
  locks: readonly ReportedHotLock[],
  columns: readonly Column<ReportedHotLock>[],
  width?: number,
): string[] {
  const lines = tableLines(locks, [...columns, NOTE], width);
  if (lines.every((line) => fits(line, width ?? Infinity))) return lines;
  const narrow = columns.map((column) => ({ ...column, title: column.title.replace(' ', '\n') }));
  return tableLines(locks, [...narrow, { ...NOTE, text: (hot) => noteText(hot).replace(/;.*/, '') }], width);
}

function noteText(hot: ReportedHotLock): string {
  if (hot.isHeldByDesign) return 'held by design';
  return `${findingOf(hot.advice)}${hot.adviceMinutes ? `; ${countOf(hot.adviceMinutes)} min` : ''}`;
}

/** The most urgent advice first, and among equal advice the longest. */
function byUrgency(a: ReportedHotLock, b: ReportedHotLock): number {
  const levelOf = ({ advice }: ReportedHotLock) => (advice && needsChange(advice) ? ADVICE[advice].level : 0);
  return levelOf(b) - levelOf(a) || (b.adviceMinutes ?? 0) - (a.adviceMinutes ?? 0);
}

function growthText({ advice, busyRatio, contendedRatio }: ReportedHotLock): string {
  const factor = growthFactor(advice, busyRatio, contendedRatio ?? 0);
  if (factor === undefined) return '';
  return factor > 11 ? '>1000%' : `+${Math.floor(100 * factor) - 100}%`;
}

function keyHint(locks: readonly ReportedHotLock[], { isOfPeriod }: TextLayout): string[] {
  if (locks.length === 0 || locks.some(keyOf)) return [];
  return [
    isOfPeriod
      ? 'To see keys instead of ids, start the exporters with --publish-hot-keys all.'
      : 'To see keys instead of ids, start the exporter with --reveal-keys.',
  ];
}

function keyOf(hot: NamedLock): string {
  return revealedKeyText(hot) || plainText(hot.publishedKey ?? '');
}

function countOf(count: number | null | undefined): string {
  return count?.toLocaleString('en') ?? '';
}
