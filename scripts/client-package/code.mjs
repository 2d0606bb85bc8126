import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import { ROOT } from '../setup.mjs';

/** Writes the client as one CommonJS file. The ES module only re-exports it, which halves the package's code. */
export async function writeCode(folder) {
  const outfile = join(folder, 'index.cjs');
  await build({
    absWorkingDir: join(ROOT, 'dist'),
    entryPoints: ['./client/index.js'],
    outfile,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'cjs',
    banner: { js: "'use strict';" },
  });
  const names = Object.keys(createRequire(import.meta.url)(outfile));
  writeFileSync(join(folder, 'index.mjs'), `export {\n  ${names.join(',\n  ')},\n} from './index.cjs';\n`);
}
