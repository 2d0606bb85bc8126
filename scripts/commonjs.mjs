// The second form of the client: CommonJS, for applications that call require(), and for Jest. A step of build.mjs:
// node scripts/commonjs.mjs FOLDER puts CommonJS copies of its compiled modules into FOLDER/commonjs/.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { API, ModuleKind, ScriptTarget } from 'typescript/sync';

/** Source folders of the public entry points. */
const FOLDERS = ['contract', 'lua', 'client'];

const TARGET = 'commonjs';

const [, , dist] = process.argv;
using api = new API();

for (const folder of FOLDERS) {
  for (const file of listFiles(dist, folder)) {
    if (file.endsWith('.d.ts')) move(join(dist, file), join(dist, TARGET, file));
    else if (file.endsWith('.js')) write(join(dist, TARGET, file), toCommonJs(join(dist, file)));
  }
}
write(join(dist, TARGET, 'package.json'), '{ "type": "commonjs" }\n');
// One set of types for both: of two, TypeScript would not take a lease of one where the other is asked for.
for (const entry of ['client', 'contract']) {
  write(join(dist, entry, 'index.d.ts'), `export * from '../${TARGET}/${entry}/index.js';\n`);
}

function listFiles(root, folder) {
  return readdirSync(join(root, folder), { recursive: true }).map((name) => join(folder, name));
}

function toCommonJs(path) {
  const compilerOptions = { module: ModuleKind.CommonJS, target: ScriptTarget.ES2025 };
  return api.transpileModule(readFileSync(path, 'utf8'), { fileName: path, compilerOptions }).outputText;
}

function move(from, to) {
  mkdirSync(dirname(to), { recursive: true });
  cpSync(from, to);
  rmSync(from);
}

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
