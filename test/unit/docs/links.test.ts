import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

/** The files below a folder, without installed packages and symbolic links. */
function filesIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === 'node_modules' || entry.isSymbolicLink()) return [];
    return entry.isDirectory() ? filesIn(join(folder, entry.name)) : join(folder, entry.name);
  });
}

const product = ['alerts', 'client', 'dashboards', 'deploy', 'exporter', 'lab'].flatMap(filesIn);
const pages = [...product, ...filesIn('docs'), ...filesIn('test')].filter((path) => path.endsWith('.md'));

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
    return !anchorsOf(path === '' ? markdown : read(target)).includes(anchor);
  });
}

it.each(['README.md', 'README.zh.md', ...pages])('every link of %s leads somewhere', (page) => {
  expect(deadLinks(page, read(page))).toEqual([]);
});

it('every path of the manual that the program, the alerts or the chart name leads somewhere', () => {
  const paths = ['docker-compose.yml', ...product]
    .filter((path) => !path.endsWith('.md'))
    .flatMap((path) => read(path).match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []);
  expect(paths).toContain('docs/kubernetes.md');
  expect(deadLinks('README.md', paths.map((path) => `[](${path})`).join())).toEqual([]);
});

it('a link to a missing file or heading is found', () => {
  const text =
    '# A b\n[1](#a-b) [2](#c) [3](docs/none.md) [4](docs/deploy.md#install) [5](docs/deploy.md#none)';
  expect(deadLinks('README.md', text)).toEqual(['#c', 'docs/none.md', 'docs/deploy.md#none']);
});
