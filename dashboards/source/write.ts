// `npm run dashboards`: writes dashboards/generated/, dashboards/import/, and the Helm chart's copy of the former. The
// chart cannot link to that folder, because Flux and some checkouts drop symbolic links.
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { dashboardFiles } from './outputs.js';

const target = join(process.cwd(), 'dashboards');
const inChart = join(process.cwd(), 'deploy/helm/redis-lock-exporter/dashboards');
for (const folder of [join(target, 'generated'), join(target, 'import'), inChart])
  rmSync(folder, { recursive: true, force: true });
for (const [path, text] of dashboardFiles()) {
  mkdirSync(dirname(join(target, path)), { recursive: true });
  writeFileSync(join(target, path), text);
}
cpSync(join(target, 'generated'), inChart, { recursive: true });
