import { sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import type { ResourceFigures } from '../model/figures.js';
import { plainText } from './plain.js';

type Rows = readonly ResourceFigures[];
type Count = 'releasedInTime' | 'allExpired' | 'gaveUpCalls';

const NAMED = 3;

/** The sentences beside every verdict. No threshold or guess may hide one of their facts. */
export function countsText(rows: Rows): string[] {
  const counts = [
    total(rows, 'releasedInTime', 'released in time') ?? 'Releases not measured',
    total(rows, 'allExpired', 'expired') ?? 'expiries not measured',
    total(rows, 'gaveUpCalls', 'callers gave up')?.replace(/^1 callers/, '1 caller') ?? 'calls not measured',
  ];
  const [oldest = 'not measured'] = ranked(rows, 'oldestHoldMs').map(({ value, where }) =>
    value > 0 ? shortTime(value) + where : 'none seen',
  );
  const grants = ranked(rows, 'sinceGrantMs').map(({ value, where }) => `${shortTime(value)} ago${where}`);
  const rest = grants.length > NAMED ? ', later in the others' : '';
  const last = grants.slice(0, NAMED).join(', ') + rest + gapText(rows, grants) || 'not measured';
  return [`${counts.join(', ')}.`, `Oldest hold now: ${oldest}.`, `Last grant: ${last}.`];
}

function total(rows: Rows, count: Count, words: string): string | undefined {
  const known = ranked(rows, count);
  const [most] = known;
  const sum = sumBy(known, ({ value }) => value);
  const isNamed = count !== 'releasedInTime' && sum > 0 && most?.where;
  const where = isNamed ? ` (${most.value.toLocaleString('en')}${most.where})` : '';
  return most && `${sum.toLocaleString('en')} ${words}${where}${gapText(rows, known)}`;
}

/** The measured values, the largest first. */
function ranked(rows: Rows, field: Count | 'oldestHoldMs' | 'sinceGrantMs') {
  return rows
    .flatMap(({ [field]: value, resource }) =>
      typeof value === 'number' ? { value, where: rows.length > 1 ? ` in ${plainText(resource)}` : '' } : [],
    )
    .sort((a, b) => b.value - a.value);
}

function gapText({ length: all }: Rows, { length: known }: readonly unknown[]): string {
  return known > 0 && known < all ? ` (not measured in ${all - known} of ${all} resources)` : '';
}
