// `npm test`: sets up what is missing, then runs every check and every test on real servers.
// `npm test -- FILE…` runs only these test files. `npm test -- --all-versions` also runs the tests that depend on a
// server's version with others. The last line reads "N passed, N failed".
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { HELM, installVersion, OTHER_VERSIONS } from './other-versions.mjs';
import {
  ensureBrowser,
  ensureBuilt,
  ensureDependencies,
  ensurePrograms,
  missingPrograms,
  ROOT,
  requireNode,
} from './setup.mjs';

requireNode();
ensurePrograms([
  'git',
  'openssl',
  'redis-server',
  'prometheus',
  'promtool',
  'prometheus-alertmanager',
  'amtool',
]);
// The tests install nothing, so they are given the browser's path.
process.env.BROWSER_BIN = ensureBrowser();
await ensureDependencies();
for (const folder of ['test/peers', 'test/package', 'dashboards/preview']) await ensureDependencies(folder);

const ALL_VERSIONS = '--all-versions';
/** No run with another version begins later than this, so that CI ends within its 90 minutes on a slow machine too. */
const LAST_BEGIN_MS = 45 * 60_000;
const args = process.argv.slice(2);
let passed = 0;
let failed = 0;

gate('format and lint', ['@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.']);
gate('types of the dashboard preview', ['typescript/bin/tsc', '-p', 'dashboards/preview']);
if (gate('types', ['typescript/bin/tsc', '--noEmit', '-p', 'tsconfig.json'])) {
  await ensureBuilt();
  runTests(['run', ...args.filter((arg) => arg !== ALL_VERSIONS)], prepareHelm());
  if (args.includes(ALL_VERSIONS)) OTHER_VERSIONS.forEach(runTestsWith);
} else console.log('No test was run, since there is nothing to build.');
console.log(`${passed} passed, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);

/** A check that counts as one test. Returns whether it passed. */
function gate(name, command) {
  const ok = node(command);
  console.log(`${ok ? 'ok' : 'FAILED'}: ${name}`);
  count(ok ? 1 : 0, ok ? 0 : 1);
  return ok;
}

/** Neither npm nor Debian has Helm, so only CI insists on it. Returns the variables for the tests. */
function prepareHelm() {
  if (process.env.HELM_BIN || missingPrograms(['helm']).length === 0) return {};
  const { path, reason } = installVersion(HELM);
  if (path) return { HELM_BIN: path };
  console.log(`Left out: the tests of the Helm chart, because helm is not on PATH and ${reason}.`);
  if (args.includes(ALL_VERSIONS)) count(0, 1);
  return { TESTS_LEFT_OUT: 'test/unit/chart/**' };
}

function runTestsWith(version) {
  const isLate = performance.now() > LAST_BEGIN_MS;
  const { path, reason } = isLate ? { reason: 'the time is up' } : installVersion(version);
  if (path === undefined) {
    console.log(`Left out: the tests with ${version.name}, because ${reason}.`);
    return;
  }
  console.log(`The tests with ${version.name}:`);
  runTests(version.tests, { [version.variable]: path, TESTS_LEFT_OUT: version.leftOut });
}

/** Runs vitest. Its exit code counts as well: a leaked process or an unhandled rejection has no test of its own. */
function runTests(vitestArgs, env = {}) {
  const report = join(ROOT, '.cache', 'vitest.json');
  mkdirSync(join(ROOT, '.cache'), { recursive: true });
  rmSync(report, { force: true });
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const ok = node(['vitest/vitest.mjs', ...vitestArgs, ...reporters], env);
  const result = readReport(report);
  count(result.numPassedTests, result.numFailedTests);
  const skipped = result.numPendingTests + result.numTodoTests;
  if (skipped > 0)
    console.log(`${skipped} tests were skipped, which counts as failed: nothing may be skipped silently.`);
  count(0, skipped);
  if (!ok && result.numFailedTests + skipped === 0) count(0, 1);
  if (result.numPassedTests === 0) count(0, 1);
}

function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return { numPassedTests: 0, numFailedTests: 1, numPendingTests: 0, numTodoTests: 0 };
  }
}

function node([script, ...scriptArgs], env = {}) {
  const path = join(ROOT, 'node_modules', script);
  const options = { cwd: ROOT, env: { ...process.env, ...env }, stdio: ['ignore', 'inherit', 'inherit'] };
  return spawnSync(process.execPath, [path, ...scriptArgs], options).status === 0;
}

function count(more, fewer) {
  passed += more;
  failed += fewer;
}
