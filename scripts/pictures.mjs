// Draws the dashboards as they are in dashboards/generated/. `npm run dashboards -- --pictures` writes them first.
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  ensureBrowser,
  ensureBuilt,
  ensureDependencies,
  ensurePrograms,
  fail,
  ROOT,
  requireNode,
} from './setup.mjs';

requireNode();
await ensureDependencies();
registerHooks(await import('./typescript-hooks.mjs'));
const load = (file) => import(pathToFileURL(join(ROOT, 'dashboards', 'preview', 'command', file)).href);
const { parseOptions, USAGE } = await load('options.ts');
if (process.argv.includes('--help')) {
  console.log(USAGE);
  process.exit();
}
try {
  const options = parseOptions(process.argv.slice(2));
  if (!options.prometheus) {
    ensurePrograms(['redis-server', 'prometheus'], ', or name a Prometheus with --prometheus');
    await ensureBuilt();
  }
  const browser = ensureBrowser();
  await ensureDependencies(join('dashboards', 'preview'));
  const { main } = await load('main.ts');
  await main(options, browser);
} catch (error) {
  fail(error.message);
}
