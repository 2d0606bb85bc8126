import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { LISTS } from '../../simulation/scenario.js';

const form: { body: { id?: string; attributes: { options?: string[] } }[] } = parse(
  readFileSync(new URL('../../../.github/ISSUE_TEMPLATE/bug-report.yml', import.meta.url), 'utf8'),
);

it.each(Object.entries(LISTS))(
  'the bug report form’s field "%s" offers exactly the values of the simulation’s scenario parameter of the same name',
  (list, entries) => {
    const options = form.body.find(({ id }) => id === list)?.attributes.options ?? [];
    expect(options.flatMap((option) => option.match(/\(([\w-]+)\)$/)?.[1] ?? [])).toEqual(entries);
  },
);
