import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Rule, RuleGroup } from '../../alerts/source/rule.js';

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

/**
 * The public names of a checkout, each as `KIND NAME`. They are read from its generated files, which other tests hold
 * against the code. The client's exports are left to `public-api.test.ts`.
 */
export function publicNames(root: string): string[] {
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const dashboards = readdirSync(join(root, 'dashboards/generated')).map((file) =>
    read(`dashboards/generated/${file}`),
  );
  const names = [
    ...optionNames(read('docs/reference/options.md')),
    ...metricNames(read('docs/reference/metrics.md')),
    ...apiNames(read('docs/reference/http-api.md')),
    ...['alert-rules', 'recording-rules', 'recording-rules-daily'].flatMap((file) =>
      rulesOf(read(`alerts/${file}.yml`)).flatMap(ruleNames),
    ),
    ...rulesOf(read('alerts/starter-rules.yml')).flatMap((rule) =>
      'alert' in rule ? `starter ${rule.alert}` : [],
    ),
    ...dashboards.flatMap(dashboardNames),
    ...fieldsOf(JSON.parse(read('docs/reference/schema/batch.json')), 'batch '),
    ...fieldsOf(JSON.parse(read('deploy/helm/redis-lock-exporter/values.schema.json')), 'chart '),
  ];
  return [...new Set(names)].sort();
}

/** Leaves out the recording rules that no page of the manual names, because they are not promised. */
export function promisedNames(root: string): string[] {
  const pages = ['docs', 'alerts'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.md'))
      .map((path) => readFileSync(join(root, folder, path), 'utf8')),
  );
  const shown = new Set(pages.join('\n').match(/\w+:redis_lock_\w+:\w+/g));
  return publicNames(root).filter(
    (name) => !name.startsWith('record ') || shown.has(name.slice('record '.length)),
  );
}

/** For each cell of each table row, the words in backticks. */
function rowsOf(page: string): string[][][] {
  return (page.match(/^\| `.*/gm) ?? []).map((row) =>
    row
      .split(/(?<!\\)\|/)
      .slice(1)
      .map((cell) => cell.split('`').filter((_, at) => at % 2 === 1)),
  );
}

function optionNames(page: string): string[] {
  const rows = rowsOf(page.replaceAll(/^\| – /gm, '| `` '));
  const options = rows
    .filter(([, variables]) => /^[A-Z_]+$/.test(variables?.[0] ?? ''))
    .flatMap(([flags = [], variables = [], keys = []]) => [
      ...flags.filter(Boolean).map((name) => `flag ${name}`),
      ...variables.map((name) => `variable ${name}`),
      ...keys.map((name) => `setting ${name}`),
    ]);
  const commands = [...page.matchAll(/Usage: redis-lock-exporter ([a-z]+)(.*?)```/gs)].flatMap(
    ([, name, help = '']) => [
      `command ${name}`,
      ...(help.match(/(?<=^ {2})--[\w-]+/gm) ?? []).map((flag) => `command ${name} ${flag}`),
    ],
  );
  return [...options, ...commands];
}

function metricNames(page: string): string[] {
  return [...page.matchAll(/^\| `(\w+)` \| (counter|gauge|histogram) \|[^|]*\|([^|]*)/gm)].flatMap(
    ([, name, type, labels = '']) => [
      `metric ${name} ${type}`,
      ...(labels.match(/\w+/g) ?? []).map((label) => `label ${name} ${label}`),
    ],
  );
}

function apiNames(page: string): string[] {
  const routes = (page.match(/(\/api)?\/v1\/[a-z]+/g) ?? []).map((path) => `route ${path}`);
  const fields = page
    .split(/^## /m)
    .slice(1)
    .flatMap((section) =>
      rowsOf(section).flatMap(([names = []]) =>
        names.map((name) => `field ${section.split('\n', 1)} ${name}`),
      ),
    );
  return [...routes, ...fields];
}

function rulesOf(file: string): Rule[] {
  return (parse(file) as { groups: RuleGroup<Rule>[] }).groups.flatMap(({ rules }) => rules);
}

function ruleNames(rule: Rule): string[] {
  if ('record' in rule) return [`record ${rule.record}`];
  return [
    `alert ${rule.alert}`,
    ...Object.keys(rule.labels).map((name) => `alert-label ${name}`),
    ...Object.keys(rule.annotations).map((name) => `annotation ${name}`),
  ];
}

function dashboardNames(file: string): string[] {
  const { uid, templating } = JSON.parse(file) as {
    uid: string;
    templating: { list: { name: string; skipUrlSync?: boolean }[] };
  };
  // Only the variables that a link can set are public.
  return templating.list
    .filter(({ skipUrlSync }) => !skipUrlSync)
    .map(({ name }) => `dashboard ${uid} ${name}`);
}

function fieldsOf({ properties = {}, items, anyOf = [], oneOf = [] }: Schema, path: string): string[] {
  return [
    ...Object.entries(properties).flatMap(([name, inner]) => [
      path + name,
      ...fieldsOf(inner, `${path}${name}.`),
    ]),
    ...[items ?? [], anyOf, oneOf].flat().flatMap((inner) => fieldsOf(inner, path)),
  ];
}
