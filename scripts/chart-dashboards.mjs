// Replaces the Helm chart's link to dashboards/generated/ with a copy while npm packs, because npm leaves out symbolic
// links. Run `node scripts/chart-dashboards.mjs copy` before packing, and `link` after it.
import { cpSync, lstatSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from './setup.mjs';

const inChart = join(ROOT, 'deploy', 'helm', 'redis-lock-exporter', 'dashboards');
/** The link is kept here meanwhile. It is moved and not made anew, because some file systems have no links. */
const savedLink = join(ROOT, '.cache', 'chart-dashboards-link');

if (process.argv[2] === 'copy') {
  mkdirSync(dirname(savedLink), { recursive: true });
  // After an interrupted pack, the chart still has the copy, and the link is saved already.
  if (isLink(inChart)) renameSync(inChart, savedLink);
  else rmSync(inChart, { recursive: true, force: true });
  cpSync(join(ROOT, 'dashboards', 'generated'), inChart, { recursive: true });
} else if (isLink(savedLink)) {
  rmSync(inChart, { recursive: true, force: true });
  renameSync(savedLink, inChart);
}

/** Also accepts the plain file that git writes where it cannot make a link. */
function isLink(path) {
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === false;
}
