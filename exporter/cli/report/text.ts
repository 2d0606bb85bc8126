import { suggest } from '../../config/values.js';
import { isCatchAll } from '../../libraries/fixed-names.js';
import { groupBy } from '../../model/basics.js';
import { measuredTime, shortTime } from '../../model/durations.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import { type FixedNames, namingAdvice, USE_WORDS } from '../../text/fixed-names.js';
import { PARTIAL_HINT } from '../../text/names.js';
import { namesText, paragraph } from '../../text/paragraphs.js';
import { countText, plainText } from '../../text/plain.js';
import { type Column, tableLines } from '../../text/table.js';
import {
  LEASES,
  LOSSES,
  legendText,
  overviewColumns,
  placeColumns,
  RESOURCE,
  USAGE_COLUMNS,
} from './columns.js';
import { GROWTH_NEEDS } from './growth.js';
import { hotDetails, hotOverview, LOCK, type TextLayout } from './hot-text.js';
import type { ResourceReport } from './review.js';
import type { ReportNumbers } from './series.js';

/**
 * Maximum number of resources in the overview table. Resources that need attention are shown even beyond this limit.
 */
const MAX_ROWS = 15;
/**
 * Maximum number of resource names listed with advice that needs no action. Also the limit for fixed-name locks listed
 * in the overview.
 */
const MAX_NAMED = 8;
/**
 * Warning for a very short period. New counters show 0 for a minute, and hot locks need one full clock minute of data.
 */
const EARLY = {
  belowMs: 180_000,
  hint: 'With less than three minutes of data, losses may be missing, and locks may be busier than shown.',
};

const FIXED: readonly Column<FixedNames['locks'][number]>[] = [
  LOCK,
  RESOURCE,
  { title: 'USED AS', text: ({ use }) => (use ? USE_WORDS[use] : '') },
  {
    title: 'USUALLY HELD UP TO',
    text: ({ usualHoldMs }) => (usualHoldMs ? measuredTime(usualHoldMs) : ''),
    align: 'right',
  },
];

/**
 * Formats the report as text: an overview, or all details of the chosen `resource`.
 * @param width columns of the terminal
 */
export function reportText(
  reports: readonly ResourceReport[],
  numbers: ReportNumbers,
  { width, resource }: { readonly width: number | undefined; readonly resource: string | undefined },
): string {
  const { source, periodMs, hotLocks } = numbers;
  const head = `Redis locks in the last ${shortTime(periodMs)}, from ${source}`;
  if (reports.length === 0) return `${head}: no lock was used.\n${remarksText(numbers)}`;
  const locks = hotLocks.filter((hot) => hot.resource === (resource ?? hot.resource));
  const places = placeColumns([...reports, ...locks.filter(({ store }) => store !== undefined)]);
  const form = { places, width, isPartial: numbers.isPartial, isOfPeriod: numbers.spans !== undefined };
  const lines = [
    `${head}\n${remarksText(numbers)}`.trimEnd(),
    ...(numbers.isPartial ? paragraph(PARTIAL_HINT, width) : []),
    ...(form.isOfPeriod && periodMs < EARLY.belowMs ? paragraph(EARLY.hint, width) : []),
    ...(resource === undefined
      ? [...hotOverview(locks, form), ...overviewLines(reports, form), ...sharedNameLines(numbers, width)]
      : [
          ...hotDetails(locks, form),
          ...detailLines(reports, form),
          ...fixedNameLines(reports, numbers, width),
        ]),
  ];
  return `${lines.join('\n')}\n`;
}

function overviewLines(reports: readonly ResourceReport[], form: TextLayout): string[] {
  const { places, width } = form;
  const needsAttention = ({ summary, lostWhileAlive, overlaps, failureRate }: ResourceReport) =>
    summary.needsAction ||
    Boolean(lostWhileAlive || overlaps) ||
    (failureRate ?? 0) >= TROUBLE_LIMITS.failingShare;
  const shown = reports.filter((report, at) => at < MAX_ROWS || needsAttention(report));
  const columns = overviewColumns(shown, places, width);
  const omitted = reports.length - shown.length;
  const catchAll = reports.find(({ resource }) => isCatchAll(resource))?.resource;
  const footer = [
    '--resource NAME shows all figures, the basis of the advice and the review.',
    ...(catchAll
      ? [`For "${plainText(catchAll)}" it also lists the keys without an id, which share it.`]
      : []),
  ];
  return [
    ...section('Resources', [
      ...tableLines(shown, columns, width),
      ...(omitted > 0 ? [`Not shown: ${countText(omitted, 'less used resource')}. --csv lists all.`] : []),
      ...paragraph(legendText(shown, columns), width),
      ...growthNote(shown, form),
    ]),
    ...section('Lease advice', adviceLines(reports, form)),
    '',
    ...paragraph(footer.join(' '), width),
  ];
}

/**
 * Prints each distinct advice once, after the names of the resources it applies to. Advice that needs action comes
 * first.
 */
function adviceLines(reports: readonly ResourceReport[], form: TextLayout): string[] {
  const ordered = reports.toSorted((a, b) => Number(b.summary.needsAction) - Number(a.summary.needsAction));
  return [...groupBy(ordered, ({ summary }) => summary.words)].flatMap(([words, group]) => {
    const names = group.map((report) => nameOf(report, form));
    const limit = group[0].summary.needsAction ? Infinity : MAX_NAMED;
    return paragraph(`${namesText(names, limit)}: ${words}`, form.width, '  ');
  });
}

function detailLines(reports: readonly ResourceReport[], form: TextLayout): string[] {
  const { places, width } = form;
  const knowsLosses = LOSSES.slice(1).some(({ text }) => reports.some(text));
  return [
    ...section('How much it is used', tableLines(reports, [...places, ...USAGE_COLUMNS], width)),
    ...section('Whether the lease fits', tableLines(reports, [...places, ...LEASES], width)),
    ...(knowsLosses
      ? section('Whether locks were lost', tableLines(reports, [...places, ...LOSSES], width))
      : []),
    '',
    ...paragraph(legendText(reports, [...USAGE_COLUMNS, ...LEASES, ...LOSSES]), width),
    ...growthNote(reports, form),
    ...reports.flatMap((report) => section(`Review of ${nameOf(report, form)}`, reviewLines(report, width))),
  ];
}

function growthNote(reports: readonly ResourceReport[], { isOfPeriod, width }: TextLayout): string[] {
  return isOfPeriod && reports.some(({ calls, growth }) => calls && growth === null)
    ? paragraph(GROWTH_NEEDS, width)
    : [];
}

function reviewLines({ review }: ResourceReport, width: number | undefined): string[] {
  // Unanswered questions are collapsed into one line, except the first, the lease advice, which explains why it is
  // unknown.
  const unknown = review.slice(1).filter(({ answer }) => answer.startsWith('not known'));
  const known = review.filter((one) => !unknown.includes(one));
  const questions = unknown.map(({ question }) => question).join(' ');
  return [
    ...known.flatMap(({ question, answer }) => [`  ${question}`, ...paragraph(answer, width, '    ')]),
    ...(unknown.length > 0 ? paragraph(`Not known: ${questions}`, width, '  ') : []),
  ];
}

/**
 * The overview's section on locks with fixed names (keys without an id), shown if several share a resource. With more
 * than {@link MAX_NAMED} such locks, it gives only a count.
 */
function sharedNameLines(numbers: ReportNumbers, width?: number): string[] {
  const locks = numbers.fixedNames?.locks ?? [];
  const groups = groupBy(locks, ({ store, resource }) => `${store} ${resource}`);
  const shared = [...groups.values()].filter(({ length }) => length > 1).flat();
  if (shared.length === 0) return [];
  if (locks.length <= MAX_NAMED) return fixedNameLines([], numbers, width);
  const names = [...new Set(shared.map(({ resource }) => plainText(resource)))].join(', ');
  const text = `${shared.length} keys without an id share the figures and alerts of: ${names}. --resource NAME lists them, and the --resource-rule that separates each.`;
  return section('Locks with fixed names', paragraph(text, width));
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
    ...namingAdvice(fixedNames).flatMap((text) => paragraph(text, width)),
    ...(setting.length > 0 ? ['', ...setting] : []),
  ]);
}

/** The output when `--resource` matches none of the resources that were used. */
export function unknownResourceText(wanted: string, reports: readonly ResourceReport[]): string {
  const names = [...new Set(reports.map(({ resource }) => plainText(resource)))];
  return `No lock of resource "${plainText(wanted)}" was used${suggest(wanted, names)}. Resources in use: ${names.join(', ')}\n`;
}

/** The warnings and infos that Prometheus returned, one on each line. */
export function remarksText({
  warnings = [],
  infos = [],
}: Pick<ReportNumbers, 'warnings' | 'infos'>): string {
  return [
    ...warnings.map((text) => `Prometheus warns: ${plainText(text)}\n`),
    ...infos.map((text) => `Prometheus notes: ${plainText(text)}\n`),
  ].join('');
}

function nameOf(report: ResourceReport, { places }: TextLayout): string {
  const place = places.map(({ title, text }) => `${title.toLowerCase()} ${text(report) || '-'}`).join(', ');
  return `${plainText(report.resource)}${place && ` (${place})`}`;
}

function section(title: string, lines: readonly string[]): string[] {
  return ['', title, ...lines];
}
