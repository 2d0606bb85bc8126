// `npm run pack:all [-- --pack-destination FOLDER]`: packs the exporter and the lock client, also in a fresh clone.
// It prints the names of both files.
import { join } from 'node:path';
import { createPackDestination } from './pack-destination.mjs';
import { ensureDependencies, ROOT, requireNode, run } from './setup.mjs';

requireNode();
const destination = ['--pack-destination', createPackDestination('pack:all')];
await ensureDependencies();
await run('npm', ['pack', '--loglevel=error', ...destination]);
await run(process.execPath, [join(ROOT, 'scripts', 'pack-client.mjs'), ...destination]);
