import type { ClassicDashboard } from '../../../../dashboards/source/grafana-types.js';
import { queryPanels, shippedDashboards } from '../../../support/panel-queries.js';
import { anyDashboard, dashboardWith, describeLint, type Lint, panelWith } from '../lint.js';

const DETAIL = 'redis-lock-resource';
const WEB_UI = `\${web_ui:raw}`;
const VARIABLES = [
  'datasource',
  'cluster',
  'namespace',
  'job',
  'instance',
  'team',
  'web_ui',
  'store',
  'resource',
];

/**
 * A link leads to a dashboard of ours and takes the variables and the time along. Only the resource is not carried to and from the
 * detail: that can't show all of them, and an overview of one looks as if all were well. Nor is the instance carried to the
 * overview, which would not show that filter.
 */
const lint: Lint = (dashboard) => [...topLinks(dashboard), ...cellLinks(dashboard)];

const uids = () => shippedDashboards().map(({ uid }) => uid);

function topLinks({ uid, links: all }: ClassicDashboard): string[] {
  const links = all.filter(({ url }) => url !== WEB_UI);
  const others = uids().filter((other) => other !== uid);
  const led = links.map(({ url = '' }) => /^\/d\/([\w-]+)/.exec(url)?.[1] ?? '');
  const missing = others
    .filter((other) => !led.includes(other))
    .map((other) => `${uid}: no link to ${other}`);
  const wrong = links.flatMap(({ title, url = '', includeVars, keepTime }, index) => {
    const carried = includeVars ? VARIABLES : keptIn(url);
    const toOrFrom = [uid, led[index]].includes(DETAIL);
    const dropped = [toOrFrom && 'resource', led[index] === 'redis-lock-overview' && 'instance'];
    const expected = VARIABLES.filter((name) => !dropped.includes(name));
    return [
      ...(others.includes(led[index] ?? '') ? [] : [`${uid} / ${title}: leads nowhere`]),
      ...(carried.join() === expected.join() && keepTime
        ? []
        : [`${uid} / ${title}: drops variables or time`]),
    ];
  });
  return [...missing, ...wrong, ...(links.length < all.length ? [] : [`${uid}: no link to the web UI`])];
}

function keptIn(url: string): string[] {
  return [...url.matchAll(/\$\{(\w+):queryparam\}/g)].map(([, name]) => name ?? '');
}

/** Links on numbers and on the cells of tables, which are written out. */
function cellLinks(dashboard: ClassicDashboard): string[] {
  const urls = queryPanels(dashboard).flatMap(({ fieldConfig: { defaults, overrides } }) => {
    const inCells = overrides
      .flatMap(({ properties }) => properties)
      .filter(({ id }) => id === 'links')
      .flatMap(({ value }) => value);
    return [...(defaults.links ?? []), ...inCells].map((link) => (link as { url: string }).url);
  });
  return urls
    .filter((url) => !url.startsWith(`${WEB_UI}/`))
    .flatMap((url) => {
      const carried = [
        ...url.matchAll(
          /\$\{(\w+):queryparam\}|[?&]var-(\w+)=\$\{(?:__data\.fields|__field\.labels)\.(\w+):percentencode\}/g,
        ),
      ];
      const names = carried.map(([, kept, set]) => kept ?? set ?? '');
      return [
        ...(uids().includes(/^\/d\/([\w-]+)\?/.exec(url)?.[1] ?? '')
          ? []
          : [`${dashboard.uid}: leads nowhere: ${url}`]),
        ...VARIABLES.filter((name) => !names.includes(name)).map(
          (name) => `${dashboard.uid}: a link drops $${name}`,
        ),
        ...(url.endsWith(`&\${__url_time_range}`) ? [] : [`${dashboard.uid}: a link drops the time`]),
      ];
    });
}

function topLink(change: object): ClassicDashboard {
  return dashboardWith({ links: anyDashboard().links.map((link) => ({ ...link, ...change })) });
}

function cellLink(url: string): ClassicDashboard {
  const properties = [{ id: 'links', value: [{ title: 'a', url }] }];
  const overrides = [{ matcher: { id: 'byName', options: 'a' }, properties }];
  return panelWith({ fieldConfig: { defaults: { unit: 's', noValue: 'a' }, overrides } });
}

describeLint(
  'every dashboard link has an existing target, and keeps the variables and the time range',
  lint,
  [
    {
      what: 'a link to an unknown dashboard',
      dashboard: topLink({ url: '/d/redis-locks' }),
      fault: 'leads nowhere',
    },
    {
      what: 'a link without variables',
      dashboard: topLink({ includeVars: false }),
      fault: 'drops variables',
    },
    { what: 'no links', dashboard: dashboardWith({ links: [] }), fault: 'no link to' },
    { what: 'a broken link in a table cell', dashboard: cellLink('/d/lock?a=b'), fault: 'leads nowhere' },
    {
      what: 'a cell link that drops variables',
      dashboard: cellLink('/d/redis-lock-resource?a'),
      fault: 'drops $store',
    },
  ],
);
