// Builds the program that the tests start, once for all stages.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleProgram } from '../executable/bundle.mjs';
import { ensureBuilt, ROOT } from '../setup.mjs';

const BUNDLE = join(ROOT, '.cache', 'tests', 'program.cjs');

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
 * Bundles the build as for the executable, and returns the file's path. Tests start the program hundreds of times, and
 * most of a start goes into loading its modules one by one.
 */
export async function bundle() {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  bundled ??= build().then(() => bundleProgram(BUNDLE, version));
  await bundled;
  return BUNDLE;
}
