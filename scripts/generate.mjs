// `npm run generate`: rewrites every committed file that is made from the sources.
import { join } from 'node:path';
import { ensureBuilt, ensureDependencies, ROOT, requireNode, run } from './setup.mjs';

/** These tests own the lists of the public API and the sample page of metrics. */
const SNAPSHOTS = ['test/proofs/client/public-api.test.ts', 'test/unit/exporter/metrics/recorder.test.ts'];

/** @type {(script: string, ...args: string[]) => Promise<unknown>} */
const node = (script, ...args) => run(process.execPath, [join(ROOT, script), ...args]);

requireNode();
await ensureDependencies();
await ensureBuilt();
await node('scripts/version.mjs');
for (const folder of ['alerts/source', 'dashboards/source', 'docs/generator'])
  await node(`dist/${folder}/write.js`);
await node('node_modules/vitest/vitest.mjs', 'run', ...SNAPSHOTS, '--reporter=minimal', '--update');
