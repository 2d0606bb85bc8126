import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { spawnChild } from '../support/processes.js';
import { requireBinary } from '../support/require-binary.js';
import { makeTempDir } from '../support/temp-dir.js';

const FOLDER = fileURLToPath(new URL('../../.github/workflows', import.meta.url));

async function actionlint(file: string, input = '') {
  const child = await spawnChild(requireBinary('actionlint'), { args: [file] });
  child.write(input);
  child.endInput();
  const { code } = await child.exited;
  return { code, output: child.stdout.text() + child.stderr.text() };
}

it.each(readdirSync(FOLDER))('actionlint accepts %s', async (name) => {
  expect(await actionlint(join(FOLDER, name))).toEqual({ code: 0, output: '' });
});

it('CI has one job for each stage', async () => {
  const { ALL_STAGES }: { ALL_STAGES: { name: string }[] } = await import(
    new URL('../../scripts/testing/stages.mjs', import.meta.url).href
  );
  const { strategy, steps } = parse(readFileSync(join(FOLDER, 'ci.yml'), 'utf8')).jobs.test;
  expect(strategy.matrix).toEqual({ stage: ALL_STAGES.map(({ name }) => name) });
  expect(steps.at(-1).run).toMatch(/ test -- --stage \$\{\{ matrix\.stage \}\}$/);
});

it('actionlint finds a job without steps', async () => {
  const { code, output } = await actionlint('-', 'on: push\njobs:\n  test:\n    runs-on: ubuntu-latest\n');
  expect([code, output]).toEqual([1, expect.stringContaining('"steps" section is missing')]);
});

it('a release is built only after CI, and published only after its build', () => {
  const { ci, build, publish } = parse(readFileSync(join(FOLDER, 'release.yml'), 'utf8')).jobs;
  expect([ci.uses, build.needs, publish.needs]).toEqual(['./.github/workflows/ci.yml', 'ci', 'build']);
});

it('publishing to npm needs no secret, and comes after everything else', () => {
  const text = readFileSync(join(FOLDER, 'release.yml'), 'utf8');
  const { npm, ...others } = parse(text).jobs;
  expect(text).not.toContain('secrets.');
  expect([npm.needs, npm.permissions]).toEqual(['publish', { 'id-token': 'write' }]);
  expect(JSON.stringify(others)).not.toMatch(/npm publish|"needs":\W*npm/);
});

it('the notes of a release are its steps in the changelog, with links that lead into the tagged repository', () => {
  const { path, remove } = makeTempDir('notes');
  onTestFinished(remove);
  mkdirSync(join(path, 'out'));
  const { steps } = parse(readFileSync(join(FOLDER, 'release.yml'), 'utf8')).jobs.build;
  const { run } = steps.find(({ name = '' }) => name.includes('notes'));
  const github = {
    GITHUB_SERVER_URL: 'https://example.com',
    GITHUB_REPOSITORY: 'a/b',
    GITHUB_REF_NAME: 'v1',
  };
  const env = { ...process.env, ...github, RUNNER_TEMP: path, VERSION: '0.5.0' };
  execFileSync('bash', ['-ec', run], { cwd: join(FOLDER, '../..'), env });
  const notes = readFileSync(join(path, 'out/notes.md'), 'utf8');
  expect(notes.match(/^## .*/gm)).toEqual(['## How to upgrade', '## 0.5.0']);
  expect(notes).toContain('](https://example.com/a/b/blob/v1/docs/kubernetes.md');
  expect(notes.match(/\]\((?!https:)[^)]*/g)).toBeNull();
});
