// npm runs this after `npm ci` and `npm install` in this folder, before `npm pack`, and in its own clone when the package
// is installed from a git address: whatever is packed has its dist/.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBuilt, fail, ROOT, requireNode } from './setup.mjs';

requireNode();
const isNpmsClone = ROOT.includes('/_cacache/tmp/');
// With --global npm links to its clone, and deletes the clone: it would end with status 0, and nothing installed.
if (process.env.npm_config_global === 'true' && isNpmsClone) {
  fail(
    'npm cannot build for --global. Pack first: npm install --global "$(npm pack --silent --allow-git=all GIT_ADDRESS)"',
  );
}
// Types are checked by `npm test`; whoever installs need not wait for that.
if (existsSync(join(ROOT, 'node_modules', 'typescript'))) await ensureBuilt(['--noCheck']);
else if (!existsSync(join(ROOT, 'dist'))) {
  fail('dist/ is not built, and without the development packages it cannot be: npm ci --include=dev');
}
