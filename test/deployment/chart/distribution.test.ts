import { cpSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { dashboardFiles } from '../../../dashboards/source/outputs.js';
import { packFile, ROOT, run } from '../../package/install.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { CHART } from './helm.js';

const CHART_PATH = relative(ROOT, CHART);
const EXPECTED = Object.fromEntries([...dashboardFiles()].map(([name, text]) => [name, JSON.parse(text)]));

function makeFolder(): string {
  const dir = makeTempDir('chart');
  onTestFinished(() => dir.remove());
  return dir.path;
}

/** Copies the chart's folder without any symbolic link, as Flux does. */
function copyChart(): string {
  const chart = join(makeFolder(), 'a chart');
  cpSync(CHART, chart, { recursive: true, filter: (path) => !lstatSync(path).isSymbolicLink() });
  return chart;
}

/** Runs helm without the settings and the cluster of whoever runs the tests. */
function helm(args: readonly string[]): Promise<string> {
  const home = makeFolder();
  return run(requireBinary('helm'), args, home, { HOME: home, KUBECONFIG: join(home, 'none') });
}

/** Returns the dashboards in the ConfigMaps that a chart makes, by file name. */
async function dashboardsOf(chart: string): Promise<Record<string, unknown>> {
  const flags = ['--set=dashboards.enabled=true', '--show-only=templates/dashboards.yaml'];
  const documents = parseAllDocuments(await helm(['template', chart, ...flags]));
  const files = documents.flatMap((document) => Object.entries<string>(document.toJS().data));
  return Object.fromEntries(files.map(([name, text]) => [name, JSON.parse(text)]));
}

describe('the chart installs every dashboard', () => {
  it('from a copy of its folder alone, without symbolic links', async () => {
    expect(await dashboardsOf(copyChart())).toEqual(EXPECTED);
  });

  it('from the file of helm package', async () => {
    const folder = makeFolder();
    await helm(['package', CHART, '--destination', folder]);
    expect(await dashboardsOf(join(folder, ...readdirSync(folder)))).toEqual(EXPECTED);
  });

  it('from the file of npm pack', async () => {
    const folder = makeFolder();
    await run('tar', ['-xzf', await packFile(folder)], folder);
    expect(await dashboardsOf(join(folder, 'package', CHART_PATH))).toEqual(EXPECTED);
  });
});

it('helm names a dashboard that is missing from the chart, and renders the rest without dashboards', async () => {
  const chart = copyChart();
  rmSync(join(chart, 'dashboards/redis-lock-overview.json'));
  await expect(dashboardsOf(chart)).rejects.toThrow('lacks dashboards/redis-lock-overview.json');
  expect(await helm(['template', chart, '--set=dashboards.enabled=false'])).toContain('kind: Deployment');
});
