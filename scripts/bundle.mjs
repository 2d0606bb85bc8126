// The programs of the images, with their packages. A step of build.mjs: node scripts/bundle.mjs FOLDER bundles its
// compiled modules into FOLDER/bundle/. Most of a start would otherwise go into finding and reading some 800 modules.
import { chmodSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { build } from 'esbuild';
import { licenceText } from './executable/licences.mjs';
import { fail, ROOT } from './setup.mjs';

/** The entry points of each image. A worker thread needs one too, because it loads its module by a path. */
const IMAGES = {
  exporter: [
    'exporter/cli/bin.js',
    'exporter/cli/healthcheck.js',
    'exporter/inference/trace/drain-thread.js',
  ],
  demo: ['lab/demo/worker.js'],
};

/** CommonJS packages load Node's own modules by `require`, which an ES module lacks. */
const REQUIRE = `import { createRequire as createRequireOfBundle } from 'node:module';
const require = createRequireOfBundle(import.meta.url);`;

const [, , dist] = process.argv;

for (const [name, entryPoints] of Object.entries(IMAGES)) {
  const outdir = join(dist, 'bundle', name);
  // Nothing is minified, so a stack trace has the functions' names, and a comment in the bundle names each module.
  const { metafile, warnings } = await build({
    absWorkingDir: dist,
    entryPoints,
    outdir,
    entryNames: '[name]',
    bundle: true,
    // Commands, the watch and the inference stay in files of their own, which a sidecar never loads.
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    metafile: true,
    banner: { js: REQUIRE },
  });
  if (warnings.length > 0) fail('The bundle may not work: see the warnings above.');
  const sources = Object.keys(metafile.inputs).map((path) => relative(ROOT, resolve(dist, path)));
  writeFileSync(join(outdir, 'LICENSES.txt'), licenceText(sources));
}
chmodSync(join(dist, 'bundle', 'exporter', 'bin.js'), 0o755);
