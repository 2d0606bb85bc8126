import { duration, indent, RESOURCE, STORE } from './promql.js';
import type { Scope } from './rule.js';

/** For each scope that can have a team: the metric with that label, and the labels that identify its series. */
const OWNERS: Partial<Record<Scope, readonly [metric: string, labels: string]>> = {
  resource: ['redis_lock_resource_info', RESOURCE],
  store: ['redis_lock_store_info', STORE],
};

/**
 * Adds the label `team` to the series of an alert's expression. PromQL has no outer join, so the expression stands a
 * second time, for the series without a team. A `query` in a label's template would be shorter, but is not portable.
 * @param window seconds for which a team is remembered while its exporter is not scraped
 */
export function withTeam(expr: string, scope: Scope, window: number): string {
  const owner = OWNERS[scope];
  if (!owner) return expr;
  const [metric, labels] = owner;
  const info = `${metric}{team!=""}`;
  const latest = `${info} or on (${labels}) last_over_time(${info}[${duration(window)}])`;
  // Where the scrape target has a label `team`, Prometheus renames the exporter's.
  const named = `label_replace(\n  ${latest},\n  "team", "$1", "exported_team", "(.+)"\n)`;
  // Exporters may disagree, and a join with two teams would fail the whole rule.
  const one = `topk by (${labels}) (1, group by (${labels}, team) (${named}))`;
  const alert = `(\n  ${indent(expr)}\n)`;
  return `${alert}\n* on (${labels}) group_left (team)\n${one}\nor ignoring (team)\n${alert}`;
}
