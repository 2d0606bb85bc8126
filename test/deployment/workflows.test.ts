import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { spawnChild } from '../support/processes.js';
import { requireBinary } from '../support/require-binary.js';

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
