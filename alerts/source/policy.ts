// Applies two settings to every alert: the label `team`, and `page: false`, which turns a page into a ticket. The
// settings of a resource are called its policy.
//
// Alerts read only recorded series, and match them with `ignoring` and `without`. That also works where the evaluator
// adds labels of its own to what it records.

import { duration, indent, policyInfo, RESOURCE, STORE } from './promql.js';
import { EVENTS_BY_INSTANCE } from './recent-events.js';
import { type AlertSpec, type RecordingRule, recordsIn } from './rule.js';

/** The scopes that can have a team, each with the labels that identify one resource or one store. */
const OWNED = { resource: RESOURCE, store: STORE } as const;
type Owned = keyof typeof OWNED;

/** Name of the first rule group, whose alerts page for events such as a lost lock. */
export const FIRST_GROUP = 'events';

function noPageOf(group: string): string {
  return `resource:redis_lock_no_page:for_${group}`;
}

/** Name of the recording rule that lists the resources with `page: false`, for the alerts of the first group. */
export const NO_PAGE = noPageOf(FIRST_GROUP);

function teamsOf(scope: Owned, group: string): string {
  return `${scope}:redis_lock_team:for_${group}`;
}

/**
 * Records the resources that have `page: false`.
 * @param window seconds for which the setting still applies after its exporter is gone
 */
export function noPageRule(group: string, window: number): RecordingRule {
  return {
    comment: 'Resources with the setting page: false. The alerts that read this rule do not page for them.',
    record: noPageOf(group),
    expr: `group by (${RESOURCE}) (${policyInfo('page="false"', window)})`,
  };
}

/** Restricts an alert's condition to the resources that may page (`unless`), or to those with `page: false` (`and`). */
export function byPolicy(
  { expr, extraLabels }: AlertSpec,
  operator: 'and' | 'unless',
  group: string,
): string {
  return `${expr}\n${operator}${extraLabels ? ` ignoring (${extraLabels})` : ''} ${noPageOf(group)}`;
}

/**
 * Builds the recording rules from which the alerts of one group join their label `team`. PromQL has no outer join, so
 * anything that could alert but has no team also gets a series, without that label. Each group has its own rules,
 * because those of another group may not have run since a new resource appeared.
 * @param window seconds for which a team still applies after its exporter is gone
 */
export function teamRules(group: string, specs: readonly AlertSpec[], window: number): RecordingRule[] {
  return (['resource', 'store'] as const).flatMap((scope) => {
    // Collect the series for which these alerts could fire. A condition only filters the first recorded series that it
    // names, and all event series derive from `EVENTS_BY_INSTANCE`.
    const subjects = new Set(
      specs
        .filter((spec) => spec.scope === scope)
        .map(({ expr, events }) => (events ? EVENTS_BY_INSTANCE : recordsIn(expr)[0])),
    );
    if (subjects.size === 0) return [];
    const on = `on (${OWNED[scope]})`;
    const teams = (rows: string) => `group by (${OWNED[scope]}, team) (\n  ${indent(rows)}\n)`;
    const published = publishedTeams(scope, window);
    const kept = specs.flatMap((spec) => (spec.scope === scope && spec.keepsTeam) || []);
    const keptS = Math.max(...kept.map(({ seconds }) => seconds)) + window;
    const keptRule = kept.length > 0 && {
      comment: `The team of each ${scope} whose ticket may outlast its exporters.`,
      record: `${scope}:redis_lock_team:kept_for_${group}`,
      expr: teams(`${published}\nand ${on} (${kept.map(({ after }) => after).join(' or ')})`),
    };
    const rows = [
      published,
      ...(keptRule ? [`last_over_time(${keptRule.record}[${duration(keptS)}])`] : []),
      `(\n  ${[...subjects].join('\n  or ')}\n)`,
    ];
    const rule = {
      comment: `The team of each ${scope} that this group may alert on. The label is missing where there is none.`,
      record: teamsOf(scope, group),
      expr: teams(rows.join(`\nor ${on} `)),
    };
    return keptRule ? [keptRule, rule] : [rule];
  });
}

function publishedTeams(scope: Owned, window: number): string {
  const info = `redis_lock_${scope}_info{team!=""}`;
  const latest = `${info} or on (${OWNED[scope]}) last_over_time(${info}[${duration(window)}])`;
  // If the scrape target also has a label `team`, Prometheus renames the exporter's to `exported_team`. Copy it back.
  return `label_replace(\n  ${latest},\n  "team", "$1", "exported_team", "(.+)"\n)`;
}

/**
 * Joins the label `team` to a condition. Two matching teams would fail the whole rule, so `topk` picks one. A `topk` in
 * the recording rule would not be enough, because that rule's old series lingers after Prometheus restarts.
 * Joining the team in the recording rules instead would double their number, and make vmalert page later.
 */
export function withTeam(condition: string, { scope, extraLabels }: AlertSpec, group: string): string {
  if (scope !== 'resource' && scope !== 'store') return condition;
  const enclosed = condition.includes('\n') ? `(\n  ${indent(condition)}\n)` : `(${condition})`;
  const ignored = extraLabels ? `team, ${extraLabels}` : 'team';
  return `${enclosed}\n* ignoring (${ignored}) group_left (team) topk without (team) (1, ${teamsOf(scope, group)})`;
}
