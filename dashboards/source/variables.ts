import { groupBy } from './expressions.js';
import type { Variable } from './grafana-types.js';
import type { DashboardUid } from './links.js';
import { DATA_SOURCE } from './panel-source.js';

/** Always there while an exporter is scraped, also before any lock was taken. */
const ALIVE = 'redis_lock_exporter_build_info';
const STORES = 'redis_lock_store_info';
/** Every resource has it. */
const OWNERS = 'redis_lock_resource_info';

const EDITOR = 'PrometheusVariableQueryEditor-VariableQuery';

/** Each narrows down those after it. */
const CHAIN = ['cluster', 'namespace', 'job', 'instance', 'store', 'team', 'resource'] as const;

type Name = (typeof CHAIN)[number];

const DESCRIPTIONS: Readonly<Record<Name, string>> = {
  cluster: 'Only where the targets have a label "cluster"; All also fits those without.',
  namespace: 'Only where the targets have a label "namespace"; All also fits those without.',
  job: 'Scrape job of the exporters.',
  instance:
    'One exporter. Resource detail shows its figures; the rates and shares of Overview and Capacity review stay those of all. Counters that applications export themselves are shown only with All.',
  store: 'One Redis, by its configured name.',
  team: 'Shows only the resources of this team. Panels about a whole store or exporter stay as they are.',
  resource: 'Class of locks.',
};

/** The variables, the same on every dashboard, so that links can carry them. Only the detail begins with one resource. */
export function variables(uid: DashboardUid): readonly Variable[] {
  const chain = CHAIN.map(queryVariable).map((variable) =>
    variable.name === 'resource' && uid === 'redis-lock-resource' ? withoutAll(variable) : variable,
  );
  return [dataSourceVariable(), ...chain, webUiVariable()];
}

/** The values of a label in the result of a query, for the panels of one dashboard. Nobody chooses it, and no link carries it. */
export function hiddenList(name: string, label: string, expr: string): Variable {
  // Grafana recognises query_result() only on one line.
  const query = `query_result(${groupBy([label], expr).replace(/\s*\n\s*/g, ' ')})`;
  return {
    name,
    type: 'query',
    datasource: DATA_SOURCE,
    query: { qryType: 3, query, refId: EDITOR },
    regex: `/${label}="([^"]+)"/`,
    refresh: 2,
    multi: true,
    includeAll: true,
    current: { selected: true, text: ['All'], value: ['$__all'] },
    hide: 2,
    options: [],
    skipUrlSync: true,
  };
}

/** Prometheus does not know this address. The `dashboards` command and the chart replace the default. */
function webUiVariable(): Variable {
  const address = 'http://127.0.0.1:9723';
  const current = { selected: true, text: address, value: address };
  return {
    name: 'web_ui',
    label: 'Web UI',
    description: 'The address of the exporter’s web UI, for the links to keys. Leave out the final slash.',
    type: 'textbox',
    query: address,
    current,
    options: [current],
    hide: 0,
    skipUrlSync: false,
  };
}

/** Grafana begins with the first value. Several can still be chosen, which is also what makes it escape a value. */
function withoutAll({ allValue: _, current: __, ...variable }: Variable): Variable {
  return { ...variable, includeAll: false };
}

function dataSourceVariable(): Variable {
  return {
    name: 'datasource',
    label: 'Data source',
    description: 'The Prometheus that scrapes the exporters.',
    type: 'datasource',
    query: 'prometheus',
    regex: '',
    // Grafana's default data source. Without this, Grafana takes the first Prometheus by name.
    current: { selected: true, text: 'default', value: 'default' },
    hide: 0,
    includeAll: false,
    multi: false,
    options: [],
    refresh: 1,
    skipUrlSync: false,
  };
}

/**
 * Several values and All, which is `.*` and not a list of every name. Grafana's data source writes chosen values as
 * a regular expression with their special characters escaped, for both levels: PromQL's string and the expression.
 */
function queryVariable(name: Name): Variable {
  return {
    name,
    label: name[0]?.toUpperCase() + name.slice(1),
    description: DESCRIPTIONS[name],
    type: 'query',
    datasource: DATA_SOURCE,
    query: labelValues(source(name), name),
    regex: '',
    refresh: 2,
    sort: 5,
    multi: true,
    includeAll: true,
    allValue: '.*',
    current: { selected: true, text: ['All'], value: ['$__all'] },
    hide: 0,
    options: [],
    skipUrlSync: false,
  };
}

function labelValues(selector: string, label: string): NonNullable<Variable['query']> {
  return {
    qryType: 1,
    query: `label_values(${selector}, ${label})`,
    refId: EDITOR,
  };
}

function matchersBefore(name: Name): string {
  return CHAIN.slice(0, CHAIN.indexOf(name))
    .map((label) => `${label}=~"$${label}"`)
    .join(', ');
}

function source(name: Name): string {
  const matchers = matchersBefore(name);
  if (name === 'team' || name === 'resource') return `${OWNERS}{${matchers}}`;
  if (name === 'store') return `${STORES}{${matchers}}`;
  return matchers === '' ? ALIVE : `${ALIVE}{${matchers}}`;
}
