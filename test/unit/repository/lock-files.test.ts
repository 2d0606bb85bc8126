import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';

const FOLDERS = ['.', 'test/peers', 'test/package', 'test/platforms', 'dashboards/preview'];
const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

it.each(FOLDERS)(
  'package-lock.json in %s has no registry URLs, so that users can use their own registry',
  (folder) => {
    const { packages } = JSON.parse(read(`${folder}/package-lock.json`)) as {
      packages: Record<string, object>;
    };
    expect(Object.keys(packages).length).toBeGreaterThan(10);
    expect(Object.keys(packages).filter((name) => 'resolved' in (packages[name] ?? {}))).toEqual([]);
  },
);

it('Dependabot covers every folder with a package-lock.json', () => {
  const updates: { 'package-ecosystem': string; directory?: string; directories?: string[] }[] = parse(
    read('.github/dependabot.yml'),
  ).updates;
  const npm = updates.filter((update) => update['package-ecosystem'] === 'npm');
  expect(npm.flatMap(({ directory, directories }) => directories ?? directory)).toEqual(
    FOLDERS.map((folder) => posix.join('/', folder)),
  );
});

it('package.json depends on ioredis by a caret range, so that applications get its newest minor version', () => {
  expect(JSON.parse(read('package.json')).dependencies.ioredis).toMatch(/^\^\d/);
});
