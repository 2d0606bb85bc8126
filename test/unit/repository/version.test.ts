import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { makeTempDir } from '../../support/temp-dir.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const CHART = 'deploy/helm/redis-lock-exporter';
const read = (root: string, path: string) => readFileSync(join(root, path), 'utf8');
const { version } = JSON.parse(read(ROOT, 'package.json'));

function runScript(cwd: string, ...args: string[]) {
  return spawnSync(process.execPath, [join(ROOT, 'scripts/version.mjs'), ...args], { cwd, encoding: 'utf8' });
}

/** A copy of some files that mention the version, whose package.json has another. */
function copyAt(newVersion: string): string {
  const { path, remove } = makeTempDir('version');
  onTestFinished(remove);
  mkdirSync(join(path, 'examples'));
  const chart = [`${CHART}/Chart.yaml`, `${CHART}/values.yaml`];
  for (const file of ['README.md', 'README.zh.md', 'docs/deploy.md', 'docs/kubernetes.md', ...chart])
    cpSync(join(ROOT, file), join(path, file));
  writeFileSync(join(path, 'package.json'), JSON.stringify({ version: newVersion }));
  return path;
}

it('the chart, the manifests and the manual have the version of package.json', () => {
  expect(runScript(ROOT, '--check')).toMatchObject({ status: 0, stderr: '' });
});

it('the lock file has the version of package.json', () => {
  expect(JSON.parse(read(ROOT, 'package-lock.json'))).toMatchObject({
    version,
    packages: { '': { version } },
  });
});

it('the changelog has a section for the version of package.json', () => {
  expect(read(ROOT, 'CHANGELOG.md').split('\n')).toContain(`## ${version}`);
});

it('the version check names each file with another version', () => {
  const { status, stderr } = runScript(copyAt('99.0.0'), '--check');
  expect(status).toBe(1);
  for (const name of ['Chart.yaml', 'deploy.md', 'kubernetes.md']) expect(stderr).toContain(name);
});

it('a new version replaces every mention of the old one, but not the chart’s default tag', () => {
  const copy = copyAt('99.0.0-rc.1');
  expect(runScript(copy).status).toBe(0);
  for (const file of ['docs/deploy.md', 'docs/kubernetes.md', `${CHART}/Chart.yaml`, `${CHART}/values.yaml`])
    expect(read(copy, file)).toBe(read(ROOT, file).replaceAll(version, '99.0.0-rc.1'));
  expect(read(copy, `${CHART}/values.yaml`)).toContain('tag: local');
  expect(runScript(copy, '--check').status).toBe(0);
});
