// `npm run fleet`: plays and scores the day of lab/fleet/.
import { registerHooks } from 'node:module';
import { ensureBuilt, ensureDependencies, findProgram, requireNode } from './setup.mjs';

requireNode();
await ensureDependencies();
registerHooks(await import('./typescript-hooks.mjs'));
const { main } = await import(new URL('../lab/fleet/command/main.ts', import.meta.url).href);
process.exitCode = await main(process.argv.slice(2), { ensureBuilt, ensureDependencies, findProgram });
