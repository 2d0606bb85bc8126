// Runs the bundle of program.mjs with V8's code cache. The first run writes the cache.
const { enableCompileCache } = require('node:module');
const { join } = require('node:path');

const folder = join(__dirname, '..', '..', '.cache', 'tests', 'program');
enableCompileCache(folder);
require(join(folder, 'bundle.cjs'));
