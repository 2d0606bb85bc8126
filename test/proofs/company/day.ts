import { AlertmanagerModel } from '../../support/alertmanager-model.js';
import { askLines, startHistory, writeHistory } from '../../support/history.js';
import { readAlertsFile } from '../../unit/alerts/shipped.js';
import { Company, type CompanyOptions } from './company.js';
import { HEALTHY } from './healthy.js';
import { statesOf } from './notifications.js';
import { overviewQuery, PLACES, type Ranks, readPlace } from './overview.js';
import { PROBLEMS } from './problems.js';
import { namesIn, replayRules, rulesFor, STEPS } from './rules.js';

/** Plays the company, and returns what its pods, its Prometheus, its Alertmanager and its overview say. */
export async function playDay(options: Pick<CompanyOptions, 'layout' | 'seed'>) {
  const queries = Object.values(PLACES).map((place) => overviewQuery(place));
  const rules = rulesFor(queries);
  const metrics = [...queries, ...rules.map(({ expr }) => expr)].flatMap(namesIn);
  const company = new Company({ ...options, uses: { ...HEALTHY, ...PROBLEMS }, metrics });
  await company.play();
  const { url, stop } = await startHistory();
  try {
    for (const target of company.targets) await writeHistory(url, target.series());
    const alerts = await replayRules(url, rules);
    const filtered = new Map<string, Ranks | undefined>();
    for (const { resource } of alerts.map(({ labels }) => labels))
      if (resource && !filtered.has(resource))
        filtered.set(resource, (await readPlace(url, PLACES.where, { resource })).get(resource));
    const overview = {
      status: await readPlace(url, PLACES.status),
      where: await readPlace(url, PLACES.where),
      table: await readPlace(url, PLACES.table),
      /** "Where, and why?" with the filter set to each resource that has an alert. */
      filtered,
    };
    const resourcesIn = async (metric: string) =>
      (await askLines(url, `group by (resource) (${metric} > 0)`, STEPS)).map(
        ({ labels }) => labels.resource,
      );
    const seen = {
      holds: await resourcesIn('redis_lock_hold_lease_ratio_count'),
      hot: await resourcesIn('redis_lock_hot_busy_ratio'),
    };
    const messages = new AlertmanagerModel(readAlertsFile('alertmanager.yml')).play(statesOf(alerts));
    return { outcomes: company.outcomes, alerts, messages, overview, seen };
  } finally {
    await stop();
  }
}

export type Day = Awaited<ReturnType<typeof playDay>>;
