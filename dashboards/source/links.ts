import type { Link } from './grafana-types.js';

/** The dashboards by uid, in the order of the links at the top. */
export const DASHBOARD_TITLES = {
  'redis-lock-overview': 'Redis locks / Overview',
  'redis-lock-resource': 'Redis locks / Resource detail',
  'redis-lock-capacity': 'Redis locks / Capacity review',
  'redis-lock-exporter': 'Redis locks / Exporter health',
} as const;

/** A uid never changes: alerts, links and people's bookmarks name it. */
export type DashboardUid = keyof typeof DASHBOARD_TITLES;

const TOOLTIPS: Readonly<Record<DashboardUid, string>> = {
  'redis-lock-overview': 'Was a lock lost?',
  'redis-lock-resource': 'What is wrong with a resource, and in which pod?',
  'redis-lock-capacity': 'Hot locks, headroom, growth',
  'redis-lock-exporter': 'Would a loss page now?',
};

/** The dashboard that shows one resource. */
const DETAIL: DashboardUid = 'redis-lock-resource';

/** Variables that links keep. */
const KEPT = ['datasource', 'cluster', 'namespace', 'job', 'instance', 'team', 'web_ui'];

const kept = (names: readonly string[]) => names.map((name) => `\${${name}:queryparam}`).join('&');

const WEB_UI = {
  title: 'Keys',
  tooltip: 'The web UI of the exporter, with the keys and their holders',
  url: `\${web_ui:raw}`,
  icon: 'external link',
  includeVars: false,
  keepTime: false,
  targetBlank: true,
};

/**
 * Builds the links to the other dashboards, which keep the variables and the time range. Links to and from the detail
 * dashboard drop the variable `resource`: the detail cannot show All, and an overview that is still filtered to one
 * resource could wrongly look healthy. Links to the overview also drop `instance`, because it has no control there.
 */
export function links(from: DashboardUid): readonly Link[] {
  const others = Object.entries(DASHBOARD_TITLES).filter(([uid]) => uid !== from);
  const dashboards = others.map(([uid, title]) => {
    const dropped = [
      ...(from === DETAIL || uid === DETAIL ? ['resource'] : []),
      ...(uid === 'redis-lock-overview' ? ['instance'] : []),
    ];
    const names = [...KEPT, 'store', 'resource'].filter((name) => !dropped.includes(name));
    return {
      title: title.replace('Redis locks / ', ''),
      tooltip: TOOLTIPS[uid as DashboardUid],
      url: dropped.length > 0 ? `/d/${uid}?${kept(names)}` : `/d/${uid}`,
      icon: 'dashboard',
      includeVars: dropped.length === 0,
      keepTime: true,
      targetBlank: false,
    };
  });
  return [...dashboards, WEB_UI].map((link) => ({ ...link, type: 'link', asDropdown: false, tags: [] }));
}

/** A link on the cells of a column, or on a number. */
export interface CellLink {
  /** Name of the table column whose cells get the link. */
  readonly label: string;
  readonly title: string;
  readonly url: string;
}

/** Link from a table row to the detail dashboard of its resource. It keeps the other variables and the time range. */
export const RESOURCE_LINK: CellLink = {
  label: 'resource',
  title: 'Detail of this resource',
  url: `/d/${DETAIL}?${kept(KEPT)}&var-store=\${__data.fields.store:percentencode}&var-resource=\${__data.fields.resource:percentencode}&\${__url_time_range}`,
};

/** {@link RESOURCE_LINK} for a line of a graph or of a tile. */
export const SERIES_LINK = ofSeries(RESOURCE_LINK);

/** The page of a row's resource in the web UI. */
export const KEYS_LINK: CellLink = {
  label: 'Status',
  title: 'Keys and holders in the web UI',
  url: `${WEB_UI.url}/?store=\${__data.fields.store:percentencode}&resource=\${__data.fields.resource:percentencode}`,
};

export const SERIES_KEYS_LINK = ofSeries(KEYS_LINK);

/** The page of a row's lock in the web UI. */
export const LOCK_LINK: CellLink = {
  label: 'key',
  title: 'This lock in the web UI',
  url: `${WEB_UI.url}/lock/\${__data.fields.lock:percentencode}`,
};

function ofSeries({ title, url }: CellLink): Omit<CellLink, 'label'> {
  return { title, url: url.replaceAll('__data.fields', '__field.labels') };
}
