import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { makeTempDir } from '../support/temp-dir.js';
import { npm, ROOT, run } from './install.js';

it('the npm package has its entry points, rules and docs, no tests or demo files, and no dangling source map reference', async () => {
  const answer = await npm(['pack', '--ignore-scripts', '--dry-run', '--json'], ROOT);
  const [{ files }] = JSON.parse(answer) as [{ files: { path: string }[] }];
  const paths = files.map(({ path }) => path);

  const { bin, exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const entries = JSON.stringify([bin, exports]).match(/(?<="\.\/)dist[^"]+/g) ?? [];
  expect(entries).toHaveLength(9);
  expect(paths).toEqual(expect.arrayContaining(entries));
  expect(paths).toEqual(
    expect.arrayContaining([
      'alerts/alert-rules.yml',
      'alerts/starter-rules.yml',
      'alerts/receivers/redis-lock.tmpl',
      'docs/client.md',
      'LICENSE',
    ]),
  );

  // Tests of the alerts, a Compose file without its sources, and the demo.
  expect(
    paths.filter((path) => /^(alerts\/tests|docker-compose|deploy\/compose|dist\/lab|test)/.test(path)),
  ).toEqual([]);
  const mapped = paths.filter(
    (path) => path.endsWith('.js') && readFileSync(join(ROOT, path), 'utf8').includes('sourceMappingURL='),
  );
  expect(mapped.filter((path) => !existsSync(join(ROOT, `${path}.map`)))).toEqual([]);
});

it('packing removes install-time scripts from package.json, and restores the file afterwards', async () => {
  const dir = makeTempDir('manifest');
  const path = join(dir.path, 'package.json');
  cpSync(join(ROOT, 'scripts'), join(dir.path, 'scripts'), { recursive: true });
  cpSync(join(ROOT, 'package.json'), path);
  const before = readFileSync(path, 'utf8');
  const change = (how: string) => run(process.execPath, ['scripts/manifest.mjs', how], dir.path);

  await change('hide-prepare');
  const names = Object.keys(JSON.parse(readFileSync(path, 'utf8')).scripts);
  expect(names).toContain('prepack');
  expect(names.filter((name) => /^(preinstall|install|postinstall|prepare)$/.test(name))).toEqual([]);
  await change('show-prepare');
  expect(readFileSync(path, 'utf8')).toBe(before);
  dir.remove();
});
