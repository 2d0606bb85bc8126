// `npm test`: the checks, the quick unit tests, and the path from a lock to its page. `-- --all`: every stage, as in CI.
// `-- --stage NAME…`: these stages. `-- FILE…`: the checks, then these files. The last line reads "N passed, N failed".
import { constants } from 'node:os';
import { fail, requireNode } from './setup.mjs';
import { provide } from './testing/needs.mjs';
import { ALL_STAGES, QUICK_STAGES, stagesFor } from './testing/stages.mjs';

/** @typedef {import('./testing/stages.mjs').Stage} Stage */
/** @typedef {import('./testing/runners.mjs').Result & { name: string, ms: number, versions: string[], inBackground: boolean }} StageResult */

const MAX_REPEATED = 20;
const WHAT_ALL_ADDS =
  '`npm test -- --all` adds the slow unit tests, those with Redis, Prometheus, a browser and Helm, the simulation, the lab, and other versions.';

requireNode();
const stages = chooseStages(process.argv.slice(2));
/** @type {StageResult[]} */
const results = [];
// A run that ends early has failed, and CI reads the last line.
if (process.env.CI) process.once('exit', endedEarly);
for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP']))
  process.on(signal, () => process.exit(128 + constants.signals[signal]));

const provided = provide(['.', ...stages.flatMap(({ needs }) => needs)]);
await provided.get('.');
const setUpMs = performance.now();
// Tests with real servers often wait, so the stages that only compute use the time between.
const background = stages.length > 1 ? stages.filter(({ onlyComputes }) => onlyComputes) : [];
const foreground = stages.filter((stage) => !background.includes(stage));
await Promise.all([
  runInTurn(foreground, { inBackground: false }),
  runInTurn(background, { inBackground: true }),
]);
process.off('exit', endedEarly);
printSummary();
process.exit(results.some(({ failures }) => failures.length > 0) ? 1 : 0);

/** @type {(args: string[]) => readonly Stage[]} */
function chooseStages(args) {
  const [first, ...rest] = args.flatMap((arg) => (arg.startsWith('--stage=') ? arg.split('=') : [arg]));
  if (first === undefined) return QUICK_STAGES;
  if (['--all', '--all-versions'].includes(first) && rest.length === 0) return ALL_STAGES;
  if (!args.some((arg) => /^--(all|stage)\b/.test(arg))) return stagesFor(args);
  const names = ALL_STAGES.map(({ name }) => name);
  if (first !== '--stage' || rest.length === 0 || rest.some((name) => !names.includes(name)))
    fail(`Give --all, or test files, or --stage with one or more of: ${names.join(', ')}.`);
  return ALL_STAGES.filter(({ name }) => rest.includes(name));
}

/** @type {(queue: Stage[], options: { inBackground: boolean }) => Promise<void>} */
async function runInTurn(queue, options) {
  for (const stage of queue) results.push(await runStage(stage, options));
}

/**
 * Waits for the stage's needs and runs it. A stage that cannot run is a failure.
 * @type {(stage: Stage, options: { inBackground: boolean }) => Promise<StageResult>}
 */
async function runStage({ name, needs, run }, { inBackground }) {
  const startMs = performance.now();
  let versions = [];
  let result;
  try {
    const given = await Promise.all(needs.map((need) => provided.get(need)));
    versions = given.flatMap(({ version }) => version ?? []);
    console.log(`Stage ${name}${versions.length > 0 ? `, with ${versions.join(', ')}` : ''} …`);
    result = await run({ env: Object.assign({}, ...given.map(({ env }) => env)), inBackground });
  } catch (error) {
    result = { passed: 0, failures: [error.message] };
  }
  return { ...result, name, versions, inBackground, ms: performance.now() - startMs };
}

/** Failures are repeated here, because a long log is often shown only by its last lines. */
function printSummary() {
  const row = (name, ms, text = '') =>
    console.log(`${name.padEnd(12)}${minutes(ms).padStart(6)}  ${text}`.trimEnd());
  const skipped = results.flatMap((result) => result.skipped ?? []);
  const failures = results.flatMap(({ name, failures }) => failures.map((text) => `${name}: ${text}`));
  console.log();
  row('set-up', setUpMs, `Node.js ${process.versions.node}`);
  for (const { name, ms, passed, failures, versions, inBackground } of results) {
    const outcome = failures.length > 0 ? `${failures.length} FAILED` : `${passed} ok`;
    const notes = inBackground ? ['in the background', ...versions] : versions;
    row(name, ms, `${outcome.padEnd(10)}${notes.join(', ')}`);
  }
  row('total', performance.now());
  if (stages === QUICK_STAGES) console.log(WHAT_ALL_ADDS);
  if (skipped.length > 0) console.log(`Skipped: ${skipped.join('; ')}`);
  for (const failure of failures.slice(0, MAX_REPEATED)) console.log(`FAILED: ${failure}`);
  console.log(`${countPassed()} passed, ${failures.length} failed`);
}

function endedEarly() {
  console.log(`${countPassed()} passed, ${results.flatMap(({ failures }) => failures).length + 1} failed`);
}

function countPassed() {
  return results.reduce((sum, { passed }) => sum + passed, 0);
}

/** @type {(ms: number) => string} */
function minutes(ms) {
  const seconds = Math.round(ms / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}
