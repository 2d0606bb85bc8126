import { groupBy } from '../model/basics.js';
import type { CallsElsewhere } from '../store/queries/calls-elsewhere.js';
import { revealedKeyText } from '../text/names.js';
import { capital, plainText } from '../text/plain.js';
import { busyText } from '../text/troubles.js';

const MAX_NAMED = 10;

/** Formats the resources whose calls an exporter does not get, with their keys that are nearly always held. */
export function elsewhereLines(elsewhere: readonly CallsElsewhere[]): string[] {
  return [...groupBy(elsewhere, ({ statement }) => statement).values()].flatMap((group) => {
    const [{ statement, advice }] = group;
    const names = [...new Set(group.map(({ resource }) => plainText(resource)))];
    const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
    const busy = group.flatMap((one) => one.busy ?? []).slice(0, MAX_NAMED);
    return [
      '',
      `${capital(plainText(statement))}. Resource: ${names.slice(0, MAX_NAMED).join(', ')}${more}`,
      ...busy.map((one) => `  ${revealedKeyText(one) || `Lock ${one.lock}`} ${busyText(one)}`),
      `  ${plainText(advice)}`,
    ];
  });
}
