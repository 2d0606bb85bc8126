// `npm run lab`: sets up what is missing, and runs the scenarios of lab/scenarios/ from their sources.
import { registerHooks } from 'node:module';
import { ensureBuilt, ensureDependencies, ensurePrograms, requireNode } from './setup.mjs';

requireNode();
await ensureDependencies();
registerHooks(await import('./typescript-hooks.mjs'));
const { main } = await import(new URL('../lab/command/main.ts', import.meta.url).href);
const status = await main(process.argv.slice(2), install);
// A scenario that failed halfway may have left timers, which would keep the process alive.
process.stdout.write('', () => process.exit(status));

/** Installs only what the chosen scenarios need. */
async function install(needs) {
  ensurePrograms(['redis-server', 'prometheus']);
  if (needs.has('compiler')) ensurePrograms(['g++']);
  await ensureBuilt(['--noCheck']);
}
