import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { fail } from './setup.mjs';

/**
 * Creates the folder that --pack-destination names, and returns its absolute path. The default is the folder in which
 * npm was started.
 *
 * @param {string} script the name of the npm script, for the usage line
 * @returns {string}
 */
export function createPackDestination(script) {
  try {
    const { values } = parseArgs({ options: { 'pack-destination': { type: 'string', default: '.' } } });
    const path = resolve(process.env.INIT_CWD ?? '.', values['pack-destination']);
    mkdirSync(path, { recursive: true });
    return path;
  } catch (error) {
    return fail(`${error.message}\nUsage: npm run ${script} [-- --pack-destination FOLDER]`);
  }
}
