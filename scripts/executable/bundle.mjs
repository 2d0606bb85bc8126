// Bundles the built program as one CommonJS script, for the executable and the tests.
import { readFileSync } from 'node:fs';
import { inlineWorker } from '../inline-worker.mjs';
import { fail, ROOT } from '../setup.mjs';

/** Packages try to load optional modules. The `require` of an executable prints a warning before it refuses one. */
const PRELUDE = `'use strict';
const executableUrl = require('node:url').pathToFileURL(process.execPath).href;
require = ((load) => (id) => {
  if (load('node:module').isBuiltin(id)) return load(id);
  throw Object.assign(new Error('Cannot find module ' + id), { code: 'MODULE_NOT_FOUND' });
})(require);`;

/** @type {import('esbuild').Plugin} */
const INLINE_WORKER = {
  name: 'inline-worker',
  setup(build) {
    build.onLoad({ filter: /dist[\\/]exporter[\\/].*\.js$/ }, ({ path }) => ({
      contents: inlineWorker(readFileSync(path, 'utf8'), path),
    }));
  },
};

/**
 * Writes the bundle. The build has already put the Lua scripts into the code.
 *
 * @returns the paths of the bundled files, relative to ROOT
 */
export async function bundleProgram(outfile, version) {
  // Imported here, because a fresh clone installs it only after this module has loaded.
  const { build } = await import('esbuild');
  const contents = `import { runProgram } from './dist/exporter/program.js';
    runProgram(${JSON.stringify(version)}).then((status) => { process.exitCode = status; });`;
  const { metafile, warnings } = await build({
    stdin: { contents, resolveDir: ROOT },
    absWorkingDir: ROOT,
    outfile,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node26',
    metafile: true,
    // An embedded script cannot use import(), even for Node's own modules.
    supported: { 'dynamic-import': false },
    // node-cron reads import.meta.url when it loads.
    define: { 'import.meta.url': 'executableUrl' },
    plugins: [INLINE_WORKER],
    banner: { js: PRELUDE },
  });
  if (warnings.length > 0) fail('The bundle may not work: see the warnings above.');
  return Object.keys(metafile.inputs);
}
