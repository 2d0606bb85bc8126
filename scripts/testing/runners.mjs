// Runs the checks, vitest or the lab, and counts what passed and what failed.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { endWithThisProcess, ROOT } from '../setup.mjs';
import { atLowestPriority } from '../tools.mjs';

/**
 * @typedef {object} RunOptions
 * @property {Record<string, string | undefined>} env
 * @property {boolean} inBackground takes only the CPU time that other processes leave
 *
 * @typedef {object} Result
 * @property {number} passed
 * @property {string[]} failures one line for each
 * @property {string[]} [skipped] names of tests that this platform cannot run
 */

/** The end of the name of a test that may be skipped outside CI: see test/support/platform.ts. */
const PLATFORM_SKIP = / \(needs [^)]+\)$/;
const MAX_FAILURE_LENGTH = 500;

/**
 * Runs commands of our packages side by side. Each counts as one test.
 *
 * @param {Record<string, string[]>} checks the script in node_modules/ with its arguments, by name
 * @param {RunOptions} options
 * @returns {Promise<Result>}
 */
export async function runChecks(checks, options) {
  const results = await Promise.all(
    Object.entries(checks).map(async ([name, [script, ...args]]) => {
      const { code, output } = await runNode([join('node_modules', script), ...args], {
        ...options,
        stdout: 'pipe',
      });
      if (code !== 0) process.stdout.write(output);
      return code === 0 ? [] : [name];
    }),
  );
  const failures = results.flat();
  return { passed: results.length - failures.length, failures };
}

/**
 * Runs vitest, and keeps its report, which has the time of each test, as `.cache/tests/NAME.json`.
 *
 * @param {string} name
 * @param {string[]} args
 * @param {RunOptions} options
 * @returns {Promise<Result>}
 */
export async function runVitest(name, args, options) {
  const file = join(ROOT, '.cache', 'tests', `${name}.json`);
  mkdirSync(join(file, '..'), { recursive: true });
  rmSync(file, { force: true });
  const reporters = ['--reporter=minimal', '--reporter=json', `--outputFile.json=${file}`];
  const { code } = await runNode(['node_modules/vitest/vitest.mjs', 'run', ...args, ...reporters], options);
  const result = countTests(parse(() => readFileSync(file, 'utf8'))?.testResults ?? [], {
    isFiltered: args.some((arg) => /^(-t|--testNamePattern)\b|:\d+$/.test(arg)),
  });
  return withExitCode(result, 'vitest', code);
}

/**
 * A skipped test is a failure, unless the user's filter left it out, or it names what this platform lacks.
 *
 * @param {any[]} files `testResults` of vitest's report
 * @param {{ isFiltered: boolean }} run
 * @returns {Result}
 */
export function countTests(files, { isFiltered }) {
  const result = { passed: 0, failures: [], skipped: [] };
  for (const { name, message, assertionResults } of files) {
    const fail = (text) => result.failures.push(oneLine(`${relative(ROOT, name)}: ${text}`));
    // A file that fails outside its tests has a message of its own.
    if (message) fail(message);
    for (const { status, fullName, failureMessages } of assertionResults) {
      if (status === 'passed') result.passed += 1;
      else if (status === 'failed') fail(`${fullName}: ${failureMessages[0]}`);
      else if (PLATFORM_SKIP.test(fullName) && !process.env.CI) result.skipped.push(fullName);
      else if (!isFiltered) fail(`${fullName}: was skipped`);
    }
  }
  return result;
}

/**
 * Runs all scenarios of the lab. Each counts as one test.
 *
 * @param {RunOptions} options
 * @returns {Promise<Result>}
 */
export async function runLab(options) {
  const { code, output } = await runNode(['scripts/lab.mjs', '--json'], { ...options, stdout: 'pipe' });
  const { scenarios = [] } = parse(() => output) ?? {};
  const failures = scenarios
    .filter(({ passed }) => !passed)
    .map(({ name, failure }) => oneLine(`${name}: ${failure}`));
  return withExitCode({ passed: scenarios.length - failures.length, failures }, 'the lab', code);
}

/**
 * A scenario passes if it fails exactly the checks that it is known to fail.
 *
 * @param {RunOptions} options
 * @returns {Promise<Result>}
 */
export async function runSimulation(options) {
  const { code, output } = await runNode(['scripts/simulate.mjs', '--json'], { ...options, stdout: 'pipe' });
  const { tally = {}, differences = [] } = parse(() => output) ?? {};
  const differing = new Set(differences.map((line) => line.split(' | ', 2).join()));
  const passed = Math.max(0, (tally.scenarios ?? 0) - differing.size);
  return withExitCode({ passed, failures: differences.map(oneLine) }, 'the simulation', code);
}

/**
 * A leaked process, an unhandled rejection or a crash has no test of its own.
 *
 * @type {(result: Result, program: string, code: number | string) => Result}
 */
function withExitCode(result, program, code) {
  if (result.failures.length > 0) return result;
  if (code !== 0) return { ...result, failures: [`${program} ended with ${code}`] };
  return result.passed > 0 ? result : { ...result, failures: [`${program} ran no test`] };
}

/**
 * @param {string[]} args
 * @param {RunOptions & { stdout?: 'pipe' | 'inherit' }} options
 * @returns {Promise<{ code: number | string, output: string }>}
 */
async function runNode(args, { env, inBackground, stdout = 'inherit' }) {
  const command = [process.execPath, ...args];
  const [program, ...rest] = inBackground ? atLowestPriority(command) : command;
  const child = spawn(program, rest, {
    cwd: ROOT,
    env: { ...process.env, ...env },
    stdio: ['ignore', stdout, 'inherit'],
  });
  endWithThisProcess(child);
  let output = '';
  child.stdout?.setEncoding('utf8').on('data', (text) => (output += text));
  const [code, signal] = await once(child, 'close');
  return { code: code ?? signal, output };
}

/** @type {(read: () => string) => any} */
function parse(read) {
  try {
    return JSON.parse(read());
  } catch {
    return undefined;
  }
}

/** @type {(text: string) => string} */
function oneLine(text) {
  return text.replace(/\s+/g, ' ').slice(0, MAX_FAILURE_LENGTH);
}
