import type { RepairRow } from '../findings/repair.js';
import { partyText, revealedKeyText } from './names.js';
import { plainText } from './plain.js';
import { otherHolderText, writesText } from './repair.js';
import { csvText } from './table.js';

const CSV_COLUMNS: Readonly<Record<string, (row: RepairRow) => string>> = {
  action: ({ action }) => action,
  key: ({ finding }) => asText(revealedKeyText(finding) || finding.lock),
  found_at: ({ finding }) => new Date(finding.foundAtMs).toISOString(),
  holder: ({ finding }) => asText(partyText(finding.holder)),
  other_holder: (row) => otherHolderText(row, partyText),
  write: writesText,
  store: ({ finding }) => asText(plainText(finding.store)),
  resource: ({ finding }) => asText(plainText(finding.resource)),
  finding: ({ finding }) => asText(finding.id),
};

/** All rows for a spreadsheet. Without the byte order mark, Excel would not read them as UTF-8. */
export function repairCsv(rows: readonly RepairRow[]): string {
  const cells = rows.map((row) => Object.values(CSV_COLUMNS).map((cellOf) => cellOf(row)));
  return `\ufeff${csvText(Object.keys(CSV_COLUMNS), cells)}`;
}

/** The only words that a number, a date, a time or a truth value can have. */
const VALUE_WORD =
  /^(?:[etz]|[ap]m|true|false|jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?|(?:nov|dec)(?:ember)?)$/i;

/**
 * Puts an apostrophe before a text that a spreadsheet would convert, such as `007`, `1e5`, `12:30` or `=A1`. Quotes do
 * not prevent that.
 */
function asText(text: string): string {
  const isValue = (text.match(/\p{L}+/gu) ?? []).every((word) => VALUE_WORD.test(word));
  return text !== '' && (isValue || /^[\s'#]/.test(text)) ? `'${text}` : text;
}
