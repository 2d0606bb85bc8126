// `npm run fleet`: plays and scores the day of lab/fleet/.
import { register } from 'node:module';
import { ensureBuilt, ensureDependencies, findProgram, requireNode } from './setup.mjs';

requireNode();
await ensureDependencies();
register('./typescript-hooks.mjs', import.meta.url);
const { main } = await import(new URL('../lab/fleet/command/main.ts', import.meta.url).href);
process.exitCode = await main(process.argv.slice(2), { ensureBuilt, ensureDependencies, findProgram });
