import { expect, it } from 'vitest';
import type { Variable } from '../../../../dashboards/source/grafana-types.js';
import { listQueries, listVariableQueries, shippedDashboards } from '../../../support/panel-queries.js';
import { parsePromql } from '../../../support/promql.js';
import { anyDashboard, dashboardWith, describeLint, type Lint } from '../lint.js';

const DETAIL = 'redis-lock-resource';
const CHAIN = ['cluster', 'namespace', 'job', 'instance', 'store', 'resource'];

/**
 * The variables are the same everywhere, so that links carry them. All is `.*` and no list of every name; several
 * may be chosen, which is also what makes Grafana escape a value for a regular expression. The detail begins with one resource.
 * A hidden variable is the whole result of a query for the time shown, which no link or bookmark keeps.
 */
const lint: Lint = (dashboard) => {
  const { uid, templating } = dashboard;
  const names = templating.list.filter(({ skipUrlSync }) => !skipUrlSync).map(({ name }) => name);
  const expected = ['datasource', ...CHAIN.slice(0, -1), 'team', 'resource', 'web_ui'];
  const order = names.join() === expected.join() ? [] : [`${uid}: variables ${names.join()}`];
  return [...order, ...templating.list.flatMap((variable) => faultsOf(uid, variable)), ...chain(dashboard)];
};

function faultsOf(uid: string, variable: Variable): string[] {
  if (variable.skipUrlSync) {
    const { hide, refresh, allValue, includeAll, current } = variable;
    const isWhole = includeAll && allValue === undefined && current?.value.toString() === '$__all';
    return hide && refresh === 2 && isWhole ? [] : [`${uid} / ${variable.name}: a hidden list may be stale`];
  }
  if (variable.type === 'datasource') {
    const free = variable.query === 'prometheus' && variable.current?.value === 'default';
    return free ? [] : [`${uid} / ${variable.name}: not any Prometheus`];
  }
  if (variable.type === 'textbox') return [];
  if (JSON.stringify(variable.query).includes('__name__'))
    return [`${uid} / ${variable.name}: matches names`];
  const isOne = uid === DETAIL && variable.name === 'resource';
  const begins = isOne
    ? variable.includeAll === false && variable.current === undefined
    : variable.includeAll === true &&
      variable.allValue === '.*' &&
      variable.current?.value.toString() === '$__all';
  const right = variable.type === 'query' && variable.multi === true && begins;
  return right ? refreshFaults(uid, variable) : [`${uid} / ${variable.name}: not several values, All as .*`];
}

/**
 * When Grafana reads a list again, it replaces a linked value that is not listed. All still includes that value, but the
 * first resource of the detail does not.
 */
function refreshFaults(uid: string, { name, refresh }: Variable): string[] {
  if (uid === DETAIL)
    return refresh === 1 ? [] : [`${uid} / ${name}: a refresh can replace the linked resource`];
  return refresh === 2 ? [] : [`${uid} / ${name}: not refreshed with the time`];
}

/** Each variable is narrowed down by all before it, by a regular expression. */
const chain: Lint = (dashboard) =>
  listVariableQueries([dashboard]).flatMap(({ where, selector, label }) => {
    const before = CHAIN.slice(0, CHAIN.indexOf(label === 'team' ? 'resource' : label));
    const matchers = parsePromql(selector).selectors()[0]?.matchers ?? [];
    return before
      .filter((name) => !matchers.some((m) => m.label === name && m.op === '=~' && m.value === `$${name}`))
      .map((name) => `${where}: not narrowed down by $${name}`);
  });

const OVERVIEW = shippedDashboards().find(({ uid }) => uid === 'redis-lock-overview');

it('the overview has controls only for the place, the team and the resource', () => {
  const shown = OVERVIEW?.templating.list.filter(({ hide }) => !hide).map(({ name }) => name);
  expect(shown).toEqual(['datasource', 'cluster', 'namespace', 'store', 'team', 'resource']);
});

it.each(shippedDashboards())('$uid defines every variable that its queries use', (dashboard) => {
  const used = listQueries([dashboard]).flatMap(({ expr }) => expr.match(/(?<=\$)[a-z]\w*/g) ?? []);
  const defined = dashboard.templating.list.map(({ name }) => name);
  expect(used.filter((name) => !defined.includes(name))).toEqual([]);
});

function changed(name: string, change: Partial<Variable>, dashboard = anyDashboard()) {
  const list = dashboard.templating.list.map((variable) =>
    variable.name === name ? { ...variable, ...change } : variable,
  );
  return { ...dashboard, templating: { list } };
}

describeLint('all dashboards have the same chained, multi-value template variables', lint, [
  { what: 'a missing variable', dashboard: dashboardWith({ templating: { list: [] } }), fault: 'variables ' },
  {
    what: '"All" expanding to every value',
    dashboard: changed('store', { allValue: '' }),
    fault: 'All as .*',
  },
  {
    what: 'a regex on metric names',
    dashboard: changed('store', { query: { query: 'label_values({__name__=~"a|b"}, store)' } }),
    fault: 'matches names',
  },
  {
    what: 'a hidden list that is read only once',
    dashboard: changed(
      'fullest',
      { refresh: 1 },
      shippedDashboards().find(({ uid }) => uid === 'redis-lock-capacity'),
    ),
    fault: 'may be stale',
  },
  {
    what: 'a single-value variable',
    dashboard: changed('resource', { multi: false }),
    fault: 'not several values',
  },
  {
    what: 'a variable refreshed only on load',
    dashboard: changed('job', { refresh: 1 }),
    fault: 'refreshed with',
  },
  ...['store', 'resource'].map((name) => ({
    what: `a list of ${name}s that is refreshed on Resource detail`,
    dashboard: changed(
      name,
      { refresh: 2 },
      shippedDashboards().find(({ uid }) => uid === DETAIL),
    ),
    fault: `${name}: a refresh can replace the linked resource`,
  })),
  {
    what: 'a hard-coded default data source',
    dashboard: changed('datasource', { current: { text: 'mine', value: 'P1809F7CD0C75ACF3' } }),
    fault: 'not any Prometheus',
  },
  {
    what: 'an empty default data source',
    dashboard: changed('datasource', { current: { text: '', value: '' } }),
    fault: 'not any Prometheus',
  },
  {
    what: 'a variable not filtered by its parent',
    dashboard: changed('store', { query: { query: 'label_values(redis_lock_up{job=~"$job"}, store)' } }),
    fault: 'not narrowed down by $instance',
  },
]);
