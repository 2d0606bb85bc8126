import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const pages = ['docs', 'alerts'].flatMap((folder) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join(folder, name)),
);

/** The headings of a page, as links name them. */
function anchorsOf(markdown: string): string[] {
  const text = markdown.replaceAll(/^ *```[\s\S]*?^ *```$/gm, '');
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, '')
      .replaceAll(' ', '-'),
  );
}

/** Links of a page to a file or heading that does not exist. */
function deadLinks(page: string, markdown: string): string[] {
  const links = [...markdown.matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link);
  return links.filter((link) => {
    const [path = '', anchor] = link.split('#');
    const target = path === '' ? page : join(dirname(page), path);
    if (!existsSync(join(ROOT, target))) return true;
    if (anchor === undefined || !target.endsWith('.md')) return false;
    return !anchorsOf(path === '' ? markdown : readFileSync(join(ROOT, target), 'utf8')).includes(anchor);
  });
}

it.each(['README.md', 'README.zh.md', ...pages])('every link of %s leads somewhere', (page) => {
  expect(deadLinks(page, readFileSync(join(ROOT, page), 'utf8'))).toEqual([]);
});

it('a link to a missing file or heading is found', () => {
  const text =
    '# A b\n[1](#a-b) [2](#c) [3](docs/none.md) [4](docs/client/README.md#install) [5](docs/client/README.md#none)';
  expect(deadLinks('README.md', text)).toEqual(['#c', 'docs/none.md', 'docs/client/README.md#none']);
});
