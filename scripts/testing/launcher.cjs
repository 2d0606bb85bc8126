// Runs the bundle of program.mjs with V8's code cache, which Node.js 20 cannot keep by itself. The first run writes it.
const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { Script } = require('node:vm');

const filename = join(__dirname, '..', '..', '.cache', 'tests', 'program', 'bundle.cjs');
const cacheFile = `${filename}.${process.version}`;

const cachedData = existsSync(cacheFile) ? readFileSync(cacheFile) : undefined;
const source = `(function (require) {${readFileSync(filename, 'utf8')}\n})`;
const script = new Script(source, { filename, cachedData });
if (!cachedData) process.once('exit', () => writeFileSync(cacheFile, script.createCachedData()));
script.runInThisContext()(require);
