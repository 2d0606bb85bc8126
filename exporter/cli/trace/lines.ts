import type { ShownKey } from '../../model/revealed.js';
import { namesText, paragraph } from '../../text/paragraphs.js';
import { plainText } from '../../text/plain.js';
import { shownKey } from '../locks/rows.js';

/** A sentence that is escaped and wrapped, or a text that is printed as it is. */
export type Line = string | { readonly text: string };

const MAX_NAMES = 5;

/** Joins sections, with an empty line between them. */
export function sectionsText(sections: readonly (readonly Line[])[], columns: number): string {
  const lineText = (line: Line) => (typeof line === 'string' ? escapedLines(line, columns) : line.text);
  return `${sections.map((lines) => lines.map(lineText).join('\n')).join('\n\n')}\n`;
}

export function placeText(lock: ShownKey & { readonly database: number }): string {
  return `${shownKey(lock)}${lock.database === 0 ? '' : ` (database ${lock.database})`}`;
}

export function whoText({
  holder,
  client,
}: {
  readonly holder: string;
  readonly client: string | null;
}): string {
  return client === null ? holder : `${holder} at ${client}`;
}

export function listText(names: readonly string[]): string {
  return namesText(names, MAX_NAMES);
}

/** Escapes a line, and breaks it at spaces. Further lines begin below the text that follows a label. */
function escapedLines(line: string, width: number): string {
  const hanging = ' '.repeat(/^ +\S+ {2,}/.exec(line)?.[0].length ?? line.search(/\S/) + 2);
  return paragraph(plainText(line), width, '', hanging).join('\n');
}
