// `npm run bench -- client`: sets up what is missing, builds, and runs the benches of test/bench/ on real servers.
// One JSON line for each result; exit code 1 for a regression, 2 when a bench could not run.
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureBuilt, ensureDependencies, ensurePrograms, ROOT, requireNode } from './setup.mjs';

requireNode();
ensurePrograms(['redis-server', 'prometheus']);
await ensureDependencies();
await ensureDependencies(join('test', 'peers'));
await ensureBuilt();

registerHooks(await import('./typescript-hooks.mjs'));
const { main } = await import(pathToFileURL(join(ROOT, 'test', 'bench', 'main.ts')).href);
try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  console.error(error);
  // Open connections of the failed bench would keep the process alive.
  process.exit(2);
}
