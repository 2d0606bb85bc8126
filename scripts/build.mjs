// Compiles to dist/, with the texts of the Lua scripts in the code. Adds the client as CommonJS, and the bundles of the
// images. dist/ is replaced at the end, by two renames, so that a build that fails or is interrupted leaves the last
// good one.
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { BUILD_STAMP, fail, ROOT, run } from './setup.mjs';

/** The compiler itself, without the start of Node.js that its launcher needs. */
const TSC = join(ROOT, `node_modules/@typescript/typescript-${process.platform}-${process.arch}/lib/tsc`);

const target = join(ROOT, 'dist');
const fresh = join(ROOT, '.cache', `dist-${process.pid}`);
const old = join(ROOT, '.cache', `old-${process.pid}`);
process.on('exit', () => {
  for (const folder of [fresh, old]) rmSync(folder, { recursive: true, force: true });
});

mkdirSync(fresh, { recursive: true });
writeFileSync(join(fresh, basename(BUILD_STAMP)), '');
await run(TSC, ['-p', 'tsconfig.build.json', '--outDir', fresh, ...process.argv.slice(2)]);
writeFileSync(join(fresh, 'lua', 'texts.js'), luaTexts());
await Promise.all(
  ['commonjs.mjs', 'bundle.mjs'].map((step) => run(process.execPath, [join(ROOT, 'scripts', step), fresh])),
);
if (!replace()) fail('dist/ could not be replaced: another build is running in this folder.');

/** The module that replaces lua/texts.ts. */
function luaTexts() {
  const files = readdirSync(join(ROOT, 'lua'), { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.lua'),
  );
  const texts = files.map((file) => [
    file.replace(/\.lua$/, '').replaceAll(sep, '/'),
    readFileSync(join(ROOT, 'lua', file), 'utf8'),
  ]);
  return `export const TEXTS = ${JSON.stringify(Object.fromEntries(texts), null, 2)};\n`;
}

/** Another build may be replacing it at the same moment. */
function replace() {
  for (let attempt = 0; attempt < 10; attempt += 1) {
    if (rename(fresh, target)) return true;
    rename(target, old);
    rmSync(old, { recursive: true, force: true, maxRetries: 0 });
  }
  return false;
}

function rename(from, to) {
  try {
    renameSync(from, to);
    return true;
  } catch {
    return false;
  }
}
