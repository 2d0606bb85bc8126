import { cpSync, mkdirSync, readdirSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { dashboardFiles } from '../../../dashboards/source/outputs.js';
import { npm, ROOT, run } from '../../package/install.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { CHART } from './helm.js';

const CHART_PATH = relative(ROOT, CHART);
const LINK_PATH = join(CHART_PATH, 'dashboards');
const LINK_TARGET = '../../../dashboards/generated';
const DASHBOARDS = [...dashboardFiles()].filter(([path]) => path.startsWith('generated/'));
const EXPECTED = Object.fromEntries(DASHBOARDS.map(([path, text]) => [basename(path), JSON.parse(text)]));

function makeFolder(): string {
  const dir = makeTempDir('chart');
  onTestFinished(() => dir.remove());
  return dir.path;
}

/** Copies the parts of a clone that the chart and npm need. Its build does nothing, because the chart must need none. */
function makeClone(name = 'a clone'): string {
  const clone = join(makeFolder(), name);
  for (const path of ['package.json', '.gitignore', 'scripts', 'dashboards/generated', CHART_PATH])
    cpSync(join(ROOT, path), join(clone, path), { recursive: true, verbatimSymlinks: true });
  writeFileSync(join(clone, 'scripts', 'build.mjs'), '');
  mkdirSync(join(clone, 'dist'));
  return clone;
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

/** Packs a clone with npm, and returns the chart's folder in the unpacked file. */
async function packedChart(clone: string, flags: readonly string[] = []): Promise<string> {
  const folder = makeFolder();
  await npm(['pack', '--pack-destination', folder, ...flags], clone);
  await run('tar', ['-xzf', ...readdirSync(folder)], folder);
  return join(folder, 'package', CHART_PATH);
}

describe('the chart installs every dashboard', () => {
  it('from a clone that was not built', async () => {
    expect(await dashboardsOf(join(makeClone(), CHART_PATH))).toEqual(EXPECTED);
  });

  it('from the file of helm package', async () => {
    const [clone, folder] = [makeClone(), makeFolder()];
    await helm(['package', join(clone, CHART_PATH), '--destination', folder]);
    rmSync(clone, { recursive: true });
    expect(await dashboardsOf(join(folder, ...readdirSync(folder)))).toEqual(EXPECTED);
  });

  it('from the file of npm pack, and the clone gets its link back', async () => {
    const clone = makeClone();
    expect(await dashboardsOf(await packedChart(clone))).toEqual(EXPECTED);
    expect(readlinkSync(join(clone, LINK_PATH))).toBe(LINK_TARGET);
  });

  it('from the next npm pack after an interrupted one', async () => {
    const clone = makeClone();
    await npm(['run', 'prepack'], clone);
    writeFileSync(join(clone, LINK_PATH, 'redis-lock-overview.json'), '{ "title": "Outdated" }');
    expect(await dashboardsOf(await packedChart(clone))).toEqual(EXPECTED);
    expect(readlinkSync(join(clone, LINK_PATH))).toBe(LINK_TARGET);
  });

  it('from npm’s own clone of a git address, where only prepare runs', async () => {
    const clone = makeClone('_cacache/tmp/git-clone');
    await npm(['run', 'prepare'], clone);
    expect(await dashboardsOf(await packedChart(clone, ['--ignore-scripts']))).toEqual(EXPECTED);
  });
});

describe('helm names the missing dashboard', () => {
  it('if one file is gone', async () => {
    const clone = makeClone();
    rmSync(join(clone, 'dashboards/generated/redis-lock-overview.json'));
    await expect(dashboardsOf(join(clone, CHART_PATH))).rejects.toThrow(
      'lacks dashboards/redis-lock-overview.json',
    );
  });

  it('if git wrote the link as a plain file, and the rest of the chart still works', async () => {
    const clone = makeClone();
    const chart = join(clone, CHART_PATH);
    rmSync(join(clone, LINK_PATH));
    writeFileSync(join(clone, LINK_PATH), LINK_TARGET);
    await expect(dashboardsOf(chart)).rejects.toThrow('lacks dashboards/redis-lock-capacity.json');
    expect(await helm(['template', chart, '--set=dashboards.enabled=false'])).toContain('kind: Deployment');
  });
});
