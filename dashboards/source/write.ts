// `npm run dashboards`: writes dashboards/generated/, and the Helm chart's copy of it. The chart cannot link to that
// folder, because Flux and some checkouts drop symbolic links.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dashboardFiles } from './outputs.js';

const files = dashboardFiles();
for (const folder of ['dashboards/generated', 'deploy/helm/redis-lock-exporter/dashboards']) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of files) writeFileSync(join(folder, name), text);
}
