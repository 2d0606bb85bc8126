import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { FINDING_KINDS } from '../../../exporter/findings/kinds.js';
import { documentedFields } from './http-fields.js';

const PAGE = readFileSync(new URL('../../../docs/reference/http-api.md', import.meta.url), 'utf8');

/** The names in the first column of the table under a heading. */
function namesUnder(heading: string): string[] {
  const section = PAGE.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return (section.match(/^\| `[^|]+/gm) ?? []).flatMap((cell) => cell.match(/\w+/g) ?? []);
}

it('the HTTP API reference lists exactly the kinds of finding', () => {
  expect(namesUnder('Kinds').sort()).toEqual(Object.keys(FINDING_KINDS).sort());
});

it.each([
  ['verdict', 'verdict'],
  ['A finding', 'Finding'],
] as const)('the table under "%s" names only fields of the schema', (heading, definition) => {
  expect(namesUnder(heading)).not.toEqual([]);
  expect(Object.keys(documentedFields(definition))).toEqual(expect.arrayContaining(namesUnder(heading)));
});
