import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { npm } from '../../package/install.js';
import { makeTempDir } from '../../support/temp-dir.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

/** The files below a folder, without installed packages. */
function filesIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === 'node_modules') return [];
    return entry.isDirectory() ? filesIn(join(folder, entry.name)) : join(folder, entry.name);
  });
}

const product = ['alerts', 'client', 'dashboards', 'deploy', 'examples', 'exporter', 'lab'].flatMap(filesIn);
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

/** The targets of a page's relative links and pictures. */
function linksIn(markdown: string): string[] {
  return [...markdown.matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link);
}

/** Links of a page to a file or heading that does not exist. */
function deadLinks(page: string, markdown: string): string[] {
  return linksIn(markdown).filter((link) => {
    const [path = '', anchor] = link.split('#');
    const target = path === '' ? page : join(dirname(page), path);
    if (!existsSync(join(ROOT, target))) return true;
    if (anchor === undefined || !target.endsWith('.md')) return false;
    return !anchorsOf(path === '' ? markdown : read(target)).includes(anchor);
  });
}

it.each(['README.md', 'README.zh.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', ...pages])(
  'every relative link in %s points to an existing file and heading',
  (page) => {
    expect(deadLinks(page, read(page))).toEqual([]);
  },
);

it('every docs/ path mentioned in the program, the alerts or the chart points to an existing file and heading', () => {
  const paths = ['docker-compose.yml', ...product]
    .filter((path) => !path.endsWith('.md'))
    .flatMap((path) => read(path).match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []);
  expect(paths).toContain('docs/kubernetes.md');
  expect(deadLinks('README.md', paths.map((path) => `[](${path})`).join())).toEqual([]);
});

it('the link check reports a link to a missing file or heading', () => {
  const text =
    '# A b\n[1](#a-b) [2](#c) [3](docs/none.md) [4](docs/deploy.md#install) [5](docs/deploy.md#none)';
  expect(deadLinks('README.md', text)).toEqual(['#c', 'docs/none.md', 'docs/deploy.md#none']);
});

/** Asks npm which of these files it packs. Packing empty copies is much faster than packing the build. */
async function packedAmong(paths: readonly string[]): Promise<string[]> {
  const folder = makeTempDir('packed');
  onTestFinished(() => folder.remove());
  for (const path of paths) {
    mkdirSync(join(folder.path, dirname(path)), { recursive: true });
    writeFileSync(join(folder.path, path), '');
  }
  const { name, version, files } = JSON.parse(read('package.json'));
  writeFileSync(join(folder.path, 'package.json'), JSON.stringify({ name, version, files }));
  const [packed] = JSON.parse(await npm(['pack', '--dry-run', '--json'], folder.path));
  return packed.files.map(({ path }: { path: string }) => path);
}

it('every link and image in the npm package’s docs points to a file or folder in the package', async () => {
  const others = [...product, ...filesIn('docs')].filter((path) => !/\.(md|ts)$/.test(path));
  const packed = await packedAmong([
    'README.md',
    'README.zh.md',
    'CHANGELOG.md',
    'SECURITY.md',
    'LICENSE',
    ...pages,
    ...others,
  ]);
  expect(packed).toContain('docs/client.md');

  const isPacked = (target: string) => packed.some((path) => `${path}/`.startsWith(join(target, '/')));
  const dead = packed
    .filter((path) => path.endsWith('.md'))
    .flatMap((page) =>
      linksIn(read(page))
        .filter((link) => !isPacked(join(dirname(page), link.replace(/#.*/, ''))))
        .map((link) => `${page}: ${link}`),
    );
  expect(dead).toEqual([]);
});
