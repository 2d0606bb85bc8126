// `npm run simulate`: sets up what is missing, and runs the simulation of test/simulation/ from its sources.
import { registerHooks } from 'node:module';
import { ensureDependencies, ensurePrograms, requireNode } from './setup.mjs';

requireNode();
await ensureDependencies();
registerHooks(await import('./typescript-hooks.mjs'));
const { main } = await import(new URL('../test/simulation/main.ts', import.meta.url).href);
process.exitCode = await main(process.argv.slice(2), () => ensurePrograms(['promtool']));
