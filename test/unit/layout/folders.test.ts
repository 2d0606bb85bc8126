import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const page = readFileSync(join(ROOT, 'docs/architecture.md'), 'utf8');

/** Rows of the table under a heading, without the table's own heading. */
function rowsUnder(heading: string): string[] {
  const section = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return section.split('\n').filter((line) => line.startsWith('| `'));
}

describe('docs/architecture.md', () => {
  it.each(['client', 'exporter'])('describes every folder of %s/, and no other', (top) => {
    const described = rowsUnder(`Folders of ${top}/`).map((row) => row.split('`')[1]);
    const folders = readdirSync(join(ROOT, top), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => `${join(entry.parentPath, entry.name).slice(ROOT.length)}/`);
    expect(described.toSorted()).toEqual([`${top}/`, ...folders].toSorted());
  });
});

it('exporter/ itself has only what starts the program', () => {
  const files = readdirSync(join(ROOT, 'exporter')).filter((name) => name.endsWith('.ts'));
  expect(files).toEqual(['main.ts', 'program.ts']);
});

describe.each(['client', 'contract', 'exporter', 'lua'])('%s/', (top) => {
  const files = readdirSync(join(ROOT, top), { recursive: true, withFileTypes: true }).filter((entry) =>
    /\.(ts|lua)$/.test(entry.name),
  );

  it('has no file of more than 300 lines', () => {
    const paths = files.map(({ parentPath, name }) => join(parentPath, name));
    expect(paths.filter((path) => readFileSync(path, 'utf8').trimEnd().split('\n').length > 300)).toEqual([]);
  });

  it('has no folder of more than 15 files', () => {
    const folders = files.map(({ parentPath }) => parentPath);
    const sizeOf = (folder: string) => folders.filter((one) => one === folder).length;
    expect([...new Set(folders)].filter((folder) => sizeOf(folder) > 15)).toEqual([]);
  });
});
