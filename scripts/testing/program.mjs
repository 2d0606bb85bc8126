// Builds the program that the tests start, once for all stages.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleProgram } from '../executable/bundle.mjs';
import { ensureBuilt, ROOT } from '../setup.mjs';

const FOLDER = join(ROOT, '.cache', 'tests', 'program');
const LAUNCHER = join(ROOT, 'scripts', 'testing', 'launcher.cjs');

/** @type {Promise<void> | undefined} */
let built;
/** @type {Promise<unknown> | undefined} */
let bundled;

/** Does not check the types, because the stage `checks` does. */
export function build() {
  built ??= ensureBuilt(['--noCheck']);
  return built;
}

/**
 * Bundles the build as for the executable, and returns the path of a script that runs it. Tests start the program
 * hundreds of times, and most of a start goes into loading and compiling its modules.
 */
export async function prepareProgram() {
  bundled ??= build().then(bundle);
  await bundled;
  // Writes the code cache, before tests start the program side by side.
  execFileSync(process.execPath, [LAUNCHER, '--help']);
  return LAUNCHER;
}

function bundle() {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  return bundleProgram(join(FOLDER, 'bundle.cjs'), version);
}
