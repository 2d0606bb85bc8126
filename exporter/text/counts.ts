import { sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import type { ResourceFigures } from '../model/figures.js';
import { plainText } from './plain.js';

type Rows = readonly ResourceFigures[];

/** One labelled figure in the summary of all resources, such as "expired: 3". */
export interface Figure {
  readonly label: string;
  /** Undefined if it is not measured in any resource. */
  readonly value: string | undefined;
  /** The resource with the largest value, and the number of resources that are not measured. */
  readonly notes: readonly string[];
}

const COUNTS = [
  ['releasedInTime', 'released in time'],
  ['allExpired', 'expired'],
  ['refusedCalls', 'refused at once'],
  ['gaveUpCalls', 'gave up'],
] as const;
const NAMED = 3;

/** Computes the totals shown with the overall status. All are always returned, so that no heuristic can hide one. */
export function verdictFigures(rows: Rows): Record<'counts' | 'times', Figure[]> {
  const figure = (label: string, value: string, { length }: readonly unknown[], where: string[]): Figure => {
    const gaps =
      length < rows.length ? [`not measured in ${rows.length - length} of ${rows.length} resources`] : [];
    return {
      label,
      value: length > 0 ? value : undefined,
      notes: length > 0 && rows.length > 1 ? [...where, ...gaps] : [],
    };
  };
  const counts = COUNTS.map(([count, label]) => {
    const known = ranked(rows, count);
    const [most] = known;
    const where =
      count !== 'releasedInTime' && most?.value ? [`${most.value.toLocaleString('en')} ${most.where}`] : [];
    return figure(label, sumBy(known, ({ value }) => value).toLocaleString('en'), known, where);
  });
  const [holds, grants] = [ranked(rows, 'oldestHoldMs'), ranked(rows, 'sinceGrantMs')];
  const oldest = holds.find(({ value }) => value > 0);
  const last = grants
    .slice(0, NAMED)
    .map(({ value, where }, at) => (at === 0 ? where : `${shortTime(value)} ago ${where}`));
  if (grants.length > NAMED) last.push('more recently in the other resources');
  const times = [
    figure(
      'Oldest hold now',
      oldest ? shortTime(oldest.value) : 'none seen',
      holds,
      oldest ? [oldest.where] : [],
    ),
    figure('Last grant', `${shortTime(grants[0]?.value ?? 0)} ago`, grants, last),
  ];
  return { counts, times };
}

/** The same figures as sentences, for the terminal. */
export function countsText(rows: Rows): string {
  const { counts, times } = verdictFigures(rows);
  const noted = ({ notes }: Figure) => (notes.length > 0 ? ` (${notes.join(', ')})` : '');
  const labelled = (one: Figure) => `${one.label}: ${one.value ?? 'not measured'}${noted(one)}`;
  const counted = counts.map((one) => (one.value ? `${one.value} ${one.label}${noted(one)}` : labelled(one)));
  return `${[counted.join(', '), ...times.map(labelled)].join('. ')}.`;
}

/** The measured values, the largest first. */
function ranked(rows: Rows, field: (typeof COUNTS)[number][0] | 'oldestHoldMs' | 'sinceGrantMs') {
  return rows
    .flatMap(({ [field]: value, resource }) =>
      typeof value === 'number' ? { value, where: `in ${plainText(resource)}` } : [],
    )
    .sort((a, b) => b.value - a.value);
}
