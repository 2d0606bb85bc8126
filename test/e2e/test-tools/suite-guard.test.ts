import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ChildHandle, spawnChild } from '../../support/processes.js';
import { commandOf } from '../../support/run-mark.js';
import { makeTempDir, type TempDir } from '../../support/temp-dir.js';

const script = fileURLToPath(new URL('./fixtures/run-fixtures.mjs', import.meta.url));

/** What each broken fixture must be told. */
const broken: Record<string, RegExp> = {
  'leaked-process': /leftover process: pid \d+, sleep 301/,
  'registered-process': /leftover process: pid \d+, \S*sleep 302/,
};

/** Stands for /tmp in the runs below. */
let tmp: TempDir;
beforeAll(() => {
  tmp = makeTempDir('tmp');
});
afterAll(() => tmp.remove());

async function runFixtures(...names: string[]): Promise<ChildHandle> {
  const env = {
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
    VITEST: undefined,
    TMPDIR: tmp.path,
    RLX_TEST_SETTLE_MS: '1000',
  };
  const child = await spawnChild(process.execPath, { args: [script, ...names], env });
  child.endInput();
  await child.exited;
  return child;
}

/** The part of the report about one fixture. */
function failureOf(child: ChildHandle, name: string): string {
  const parts = child.stderr.text().split(/^ FAIL {2}/m);
  return parts.find((part) => part.startsWith(`test/e2e/test-tools/fixtures/${name}.fixture.ts`)) ?? '';
}

/** Command lines that the processes named as leftovers have now: '' when they are gone. */
function leftoversOf(run: ChildHandle): string[] {
  const pids = [...run.stderr.text().matchAll(/leftover process: pid (\d+)/g)].map(([, pid]) => Number(pid));
  return pids.map(commandOf);
}

describe('the leak checks after each test file', () => {
  let run: ChildHandle;
  beforeAll(async () => {
    run = await runFixtures('clean', ...Object.keys(broken));
  });

  it.each(Object.entries(broken))('fail the fixture %s and print the reason', (name, reason) => {
    expect(failureOf(run, name)).toMatch(/this test file left a mess:/);
    expect(failureOf(run, name)).toMatch(reason);
  });

  it('pass the one clean file among leaking ones, kill the leftover processes, and make the test run exit with status 1', async () => {
    expect(failureOf(run, 'clean')).toBe('');
    expect(run.stdout.text()).toMatch(/Test Files +2 failed \| 1 passed/);
    expect(await run.exited).toEqual({ code: 1, signal: null });
    expect(leftoversOf(run)).toEqual(['', '']);
  });
});

describe('the leak check after the whole test run', () => {
  it('kills and names a leftover process that belongs to no test file, and fails the run although all tests passed', async () => {
    const run = await runFixtures('escaped-process');
    expect(run.stdout.text()).toMatch(/Test Files +1 passed/);
    expect(run.stderr.text()).toMatch(
      /this test run left processes behind:\n- leftover process: pid \d+, sleep 303/,
    );
    expect(await run.exited).toEqual({ code: 1, signal: null });
    expect(leftoversOf(run)).toEqual(['']);
  });

  it('removes the run’s temporary folder', async () => {
    expect(readdirSync(tmp.path).filter((name) => name.startsWith('rlx-'))).toEqual([]);
  });
});
