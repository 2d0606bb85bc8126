import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'yaml';
import type { Rule, RuleGroup } from '../../alerts/source/rule.js';
import { actionUsage, flagsIn } from '../../docs/generator/options.js';
import { COMMANDS } from '../../exporter/cli/commands.js';
import { ACTIONS, OPTIONS } from '../../exporter/config/options.js';
import { CATALOGUE } from '../../exporter/metrics/catalogue/catalogue.js';

interface Schema {
  readonly $ref?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}

/**
 * The public names, each as `KIND NAME`. They are read from the code's tables, and from generated files
 * that other tests hold against the code. The client's exports are left to `public-api.test.ts`.
 */
export function publicNames(root: string): string[] {
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const dashboards = readdirSync(join(root, 'dashboards/generated')).map((file) =>
    read(`dashboards/generated/${file}`),
  );
  const names = [
    ...optionNames(),
    ...metricNames(),
    ...apiPageNames(read('docs/reference/http-api.md')),
    ...apiFieldNames(JSON.parse(read('docs/reference/schema/api.json'))),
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

function optionNames(): string[] {
  return [
    ...Object.values(OPTIONS).flatMap(({ flag }) =>
      flag ? [`flag ${flag}`, `setting ${flag.slice(2)}`] : [],
    ),
    ...Object.values(ACTIONS).map((action) => `flag ${actionUsage(action)}`),
    ...Object.values({ ...OPTIONS, ...ACTIONS }).flatMap(({ env }) => env.map((name) => `variable ${name}`)),
    ...COMMANDS.flatMap(({ name, help }) => [
      `command ${name}`,
      ...flagsIn(help).map((flag) => `command ${name} ${flag}`),
    ]),
  ];
}

function metricNames(): string[] {
  return CATALOGUE.flatMap(({ name, type, labels }) => [
    `metric ${name} ${type}`,
    ...labels.map((label) => `label ${name} ${label}`),
  ]);
}

/** The routes, and the first column of the page's tables: common fields, kinds, causes, proofs and errors. */
function apiPageNames(page: string): string[] {
  const routes = (page.match(/(\/api)?\/v1\/[a-z]+/g) ?? []).map((path) => `route ${path}`);
  const words = page
    .split(/^## /m)
    .slice(1)
    .flatMap((section) =>
      (section.match(/^\| `[^|]+/gm) ?? [])
        .flatMap((cell) => cell.match(/\w+/g) ?? [])
        .map((name) => `field ${section.split('\n', 1)} ${name}`),
    );
  return [...routes, ...words];
}

/** The fields of each route's response, at any depth. */
function apiFieldNames({ $defs }: { $defs: Record<string, Schema> }): string[] {
  const namesIn = ({ $ref = '', properties = {}, items, anyOf = [] }: Schema): string[] => [
    ...Object.keys(properties),
    ...[$defs[basename($ref)] ?? [], Object.values(properties), items ?? [], anyOf].flat().flatMap(namesIn),
  ];
  return Object.entries($defs)
    .filter(([route]) => route === route.toLowerCase())
    .flatMap(([route, schema]) => namesIn(schema).map((name) => `field ${route} ${name}`));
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
