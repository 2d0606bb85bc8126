// `npm run alerts`: writes the rule files. To change the URLs that the alerts link to, see docs/alerts.md.
//
// For live tests, `--out DIR --faster 10` divides every duration in the rules and in a copy of `alertmanager.yml` by
// ten. Thresholds are unchanged. Divide `scrape_interval` as well. Never use it in production.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { PEAK_USE_RATIO } from '../../exporter/metrics/catalogue/spec.js';
import { chartFiles, composeFile, ruleFiles, starterFile } from './files.js';
import { publishedPages } from './pages.js';
import { scaleRouting } from './routing.js';
import { DEFAULT_OPTIONS } from './rule.js';
import { scaleDurations, THRESHOLDS } from './thresholds.js';

const { values } = parseArgs({
  options: {
    out: { type: 'string', default: 'alerts' },
    job: { type: 'string', default: DEFAULT_OPTIONS.job },
    runbooks: { type: 'string' },
    grafana: { type: 'string', default: DEFAULT_OPTIONS.links.grafana },
    exporter: { type: 'string', default: DEFAULT_OPTIONS.links.exporter },
    starter: { type: 'boolean', default: false },
    faster: { type: 'string', default: '1' },
  },
});

if (!PEAK_USE_RATIO.includes(THRESHOLDS.limits.holdNearLease))
  throw new Error(
    `nearLease must be the bound of a bucket: ${PEAK_USE_RATIO.filter((one) => one < 1).join(', ')}`,
  );
const factor = Number(values.faster);
if (!(factor > 0)) throw new Error('--faster takes a number above 0, such as 10');
if (factor !== 1 && values.out === 'alerts')
  throw new Error('--faster needs --out: alerts/ has the shipped times');
const { runbooks = DEFAULT_OPTIONS.links.runbooks, grafana, exporter } = values;
const base = (url: string) => url.replace(/\/+$/, '');
const links = { runbooks: base(runbooks), grafana: base(grafana), exporter: base(exporter) };
const thresholds = scaleDurations(THRESHOLDS, factor);
const options = { job: values.job, links };
const files = ruleFiles(thresholds, options);
// Write only the starter file, because a Prometheus that loads the whole folder would otherwise get rules twice.
if (values.starter && values.out !== 'alerts') files.clear();
if (values.starter || values.out === 'alerts')
  files.set('starter-rules.yml', starterFile(thresholds, options));
for (const [name, text] of files) writeFileSync(join(values.out, name), text);
// The routing's durations are scaled together with the rules.
if (factor !== 1) {
  const routing = readFileSync(join('alerts', 'alertmanager.yml'), 'utf8');
  writeFileSync(join(values.out, 'alertmanager.yml'), scaleRouting(routing, factor));
}

// Copy the runbooks that the alerts link to. The default folder, alerts/, already has them.
if (values.runbooks !== undefined && values.out !== 'alerts') {
  const folder = join(values.out, 'runbooks');
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of publishedPages('alerts')) writeFileSync(join(folder, name), text);
  process.stdout.write(`Publish ${folder} at ${links.runbooks}\n`);
}

// Compose and the Helm chart have their own forms of the shipped rules.
if (values.out === 'alerts') {
  writeFileSync(join('deploy', 'compose', 'alert-rules.yml'), composeFile());
  const chart = join('deploy', 'helm', 'redis-lock-exporter', 'rules');
  for (const [name, text] of chartFiles()) {
    mkdirSync(dirname(join(chart, name)), { recursive: true });
    writeFileSync(join(chart, name), text);
  }
}
