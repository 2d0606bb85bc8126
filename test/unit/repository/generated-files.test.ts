import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { chartFiles, ruleFiles } from '../../../alerts/source/files.js';
import { dashboardFiles } from '../../../dashboards/source/outputs.js';

const ROOT = new URL('../../../', import.meta.url);
const CHART = 'deploy/helm/redis-lock-exporter';

const read = (path: string) => readFileSync(new URL(path, ROOT), 'utf8');
const inFolder = (folder: string, names: Iterable<string>) => [...names].map((name) => `${folder}/${name}`);

/** The files that match a pattern with stars only in its last part. Works without git, as in a source archive. */
function filesOf(pattern: string): string[] {
  const slash = pattern.lastIndexOf('/');
  const [folder, glob] = [pattern.slice(0, slash), pattern.slice(slash + 1)];
  const matcher = new RegExp(`^${glob.replaceAll('.', '\\.').replace(/\*+/g, '.*')}$`);
  const names = readdirSync(new URL(folder, ROOT), { recursive: glob === '**', encoding: 'utf8' });
  return inFolder(
    folder,
    names.filter((name) => name.includes('.') && matcher.test(name)),
  );
}

const patterns = read('.gitattributes').match(/(?<=^\/)\S+(?= linguist-generated$)/gm) ?? [];
const marked = patterns.flatMap(filesOf);

it('each pattern of .gitattributes matches a file', () => {
  expect(patterns.filter((pattern) => filesOf(pattern).length === 0)).toEqual([]);
});

it('.gitattributes marks exactly the generated rules and dashboards as linguist-generated', () => {
  const generated = [
    ...inFolder('alerts', [...ruleFiles().keys(), 'starter-rules.yml']),
    'deploy/compose/alert-rules.yml',
    ...inFolder(`${CHART}/rules`, chartFiles().keys()),
    ...inFolder('dashboards/generated', dashboardFiles().keys()),
    ...inFolder(`${CHART}/dashboards`, readdirSync(new URL('dashboards/generated', ROOT))),
  ];
  expect(new Set(marked.filter((path) => !/^(docs|test)\//.test(path)))).toEqual(new Set(generated));
});

it('.gitattributes marks no Markdown document as generated', () => {
  expect(marked.filter((path) => path.endsWith('.md'))).toEqual([]);
});
