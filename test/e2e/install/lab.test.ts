// The command around the scenarios. CI runs the scenarios themselves with `npm run lab`.
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { spawnChild } from '../../support/processes.js';
import { childMark, findMarked, RUN_MARK } from '../../support/run-mark.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const LAB = fileURLToPath(new URL('../../../scripts/lab.mjs', import.meta.url));
const LIMIT_MS = 300_000;

async function startLab(args: readonly string[], variables: Record<string, string> = {}) {
  const folder = makeTempDir('lab');
  const mark = childMark(process.env[RUN_MARK], 'lab');
  const env = { ...variables, RLX_TEST_DIR: folder.path, [RUN_MARK]: mark };
  const child = await spawnChild(process.execPath, { args: [LAB, ...args], env });
  onTestFinished(() => child.stop().then(folder.remove));
  return { child, files: () => readdirSync(folder.path), processes: () => findMarked(mark) };
}

it('npm run lab ignores exporter settings in the environment, and leaves no file behind', {
  timeout: LIMIT_MS,
}, async () => {
  const { child, files } = await startLab(['nested-calls'], { REDIS_LOCK_STORE: 'another' });
  expect((await child.exited).code, child.stdout.text() + child.stderr.text()).toBe(0);
  expect(files()).toEqual([]);
});

it('npm run lab prints why a scenario failed, and exits with status 1', { timeout: LIMIT_MS }, async () => {
  const { child } = await startLab(['two-masters'], { REDIS_SERVER_BIN: '/bin/true' });
  expect((await child.exited).code).toBe(1);
  expect(child.stdout.text()).toMatch(/FAILED .*redis-server did not start.*0 passed, 1 failed/s);
});

it('npm run lab leaves no process and no file behind after Ctrl-C', { timeout: LIMIT_MS }, async () => {
  const { child, files, processes } = await startLab(['stuck-watchdog']);
  const hasPrometheus = () => processes().some(({ command }) => command.includes('--storage.tsdb.path'));
  await waitFor(hasPrometheus, { what: 'Prometheus to start', timeoutMs: LIMIT_MS, everyMs: 200 });
  expect((await child.kill('SIGINT')).code).toBe(130);
  await waitFor(() => processes().length === 0, { what: 'the servers to end' });
  expect(files()).toEqual([]);
});
