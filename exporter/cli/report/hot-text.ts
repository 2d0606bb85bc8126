import { chooseHot } from '../../model/hot-choice.js';
import type { ShownKey } from '../../model/revealed.js';
import { revealedKeyText } from '../../text/names.js';
import { namesText, paragraph } from '../../text/paragraphs.js';
import { percentText, plainText } from '../../text/plain.js';
import { type Column, shorten, tableLines } from '../../text/table.js';
import { type Place, RESOURCE } from './columns.js';
import { hasLongHolds, isRanked, showsSaturated } from './hot-limit.js';
import type { ReportedHotLock } from './series.js';

/** How to print the parts of a report. */
export interface TextLayout {
  readonly places: readonly Column<Place>[];
  readonly width: number | undefined;
  /** True if the figures cover a period from Prometheus, and false if they cover one exporter's last minute. */
  readonly isOfPeriod: boolean;
}

/** Maximum number of locks in the overview table. Saturated locks are shown even beyond this limit. */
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

const CALLS: readonly Column<ReportedHotLock>[] = [
  { title: 'ATTEMPTS', text: ({ attempts }) => countOf(attempts), align: 'right' },
  { title: 'REFUSED', text: ({ contendedRatio }) => percentText(contendedRatio ?? null), align: 'right' },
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
  const shown = contested
    .filter((hot) => busyOf(hot) >= COLD_PART * busyOf(contested[0]) || hot.busyRatio >= BUSY_MINUTE)
    .filter((hot, at) => at < MAX_ROWS || hot.isSaturated);
  const shortName = (hot: ReportedHotLock) =>
    `${shorten(LOCK.text(hot), MAX_NAME_WIDTH)} (${percentText(busyOf(hot))})`;
  const named = (words: string, locks: readonly ReportedHotLock[]) => {
    const saturated = locks.filter(showsSaturated);
    const names = [...new Set([...saturated, ...locks])].map(shortName);
    return names.length > 0 ? [`${words}: ${namesText(names, Math.max(MAX_NAMED, saturated.length))}`] : [];
  };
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
        'The counts are those of the highest minute. Here REFUSED counts attempts, also those of calls that wait. Each exporter publishes only its ten hottest locks of a minute, so the figures may be too low. Readers that share a lock count at each sidecar.',
      ]
    : [];
  if (locks.length === 0) return [];
  return hotLines(chooseHot(locks, Infinity), CALLS, form, [...notes, ...keyHint(locks, form)]);
}

function hotLines(
  locks: readonly ReportedHotLock[],
  more: readonly Column<ReportedHotLock>[],
  { places, width, isOfPeriod }: TextLayout,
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
    { title: 'CAN GROW', text: growthText, align: 'right' },
    { title: 'NOTE', text: noteText },
  ];
  const legend = [
    isOfPeriod
      ? 'BUSY is the share of time held, in the period (MEAN) and in the busiest minute (PEAK). CAN GROW is the extra traffic that would fill that minute.'
      : 'BUSY is the share of time held. CAN GROW is the extra traffic that would fill the minute.',
    ...(locks.some((hot) => noteText(hot) === 'saturated')
      ? ['Split a saturated lock or shorten its work, unless it is a leader or its holder hung.']
      : []),
  ].join(' ');
  const table = locks.length > 0 ? [...tableLines(locks, columns, width), ...paragraph(legend, width)] : [];
  const lines = [...table, ...notes.flatMap((note) => paragraph(note, width))];
  return lines.length > 0
    ? ['', `The hottest locks${isOfPeriod ? '' : ' of the last full minute'}`, ...lines]
    : [];
}

function noteText(hot: ReportedHotLock): string {
  if (hot.isHeldByDesign) return 'held by design';
  if (showsSaturated(hot)) return 'saturated';
  return hasLongHolds(hot) ? 'long holds' : '';
}

function growthText(hot: ReportedHotLock): string {
  if (hot.isHeldByDesign || hasLongHolds(hot)) return '';
  const growth = Math.max(0, 1 / hot.busyRatio - 1);
  return growth > 10 ? '>1000%' : `+${percentText(growth)}`;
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
