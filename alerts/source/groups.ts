import { stringify } from 'yaml';
import { alertMemory, alertSpecs, isStarter, policyMemory, toRules } from './alert-rules.js';
import { duration } from './promql.js';
import { dailyRules, recordingRules } from './recording-rules.js';
import {
  type AlertRule,
  type AlertSpec,
  type RecordingRule,
  type Rule,
  type RuleGroup,
  type RuleOptions,
  readBy,
  type Subject,
} from './rule.js';
import { withTeam } from './team.js';
import type { Thresholds } from './thresholds.js';

const about =
  (...subjects: Subject[]) =>
  ({ subject }: AlertSpec) =>
    subjects.includes(subject);
const isAboutHolders = about('ownership', 'foreign');

/**
 * The alerts of each group, by the end of the group's name. Mimir takes at most 20 rules in a group. Groups are
 * evaluated at different moments, so the pages about one loss, which mute each other, share the first one.
 */
const GROUPS: Readonly<Record<string, (spec: AlertSpec) => boolean>> = {
  '': (spec) => isAboutHolders(spec) && spec.event !== undefined,
  '-holders': (spec) => isAboutHolders(spec) && spec.event === undefined,
  '-fencing': about('fencing'),
  '-leases': about('lease', 'renewal', 'expiry'),
  '-calls': about('acquire', 'hot', 'schedule'),
  '-redis': about('redis', 'access'),
  '-exporter': about('events', 'exporter'),
};

/** Labels that an alert gets from its series. A fixed value only fills in for a missing one, so that alerts stay distinct. */
const FALLBACK_LABELS = ['team', 'cluster', 'namespace'];

/**
 * All alerts and recording rules, by the names of their files in `alerts/`.
 * @param hour seconds that an hour of the daily figures takes; for live proofs
 */
export function ruleGroups(
  thresholds: Thresholds,
  options: RuleOptions,
  hour?: number,
): Map<string, RuleGroup<Rule>[]> {
  const specs = alertSpecs(thresholds, options);
  return new Map([
    ['alert-rules.yml', alertGroups('redis-lock-alerts', specs, thresholds, options)],
    ...recordingFiles(options, hour),
  ]);
}

/** The starter alerts, and the recording rules that the dashboards need. */
export function starterGroups(thresholds: Thresholds, options: RuleOptions): RuleGroup<Rule>[] {
  return [...starterAlertGroups(thresholds, options), ...[...recordingFiles(options).values()].flat()];
}

/** The starter alerts with the recording rules that they read. */
export function starterAlertGroups(thresholds: Thresholds, options: RuleOptions): RuleGroup<Rule>[] {
  const specs = alertSpecs(thresholds, options).filter(isStarter);
  return alertGroups('redis-lock-starter', specs, thresholds, options);
}

/** The text of a rule file. */
export function groupsText(groups: readonly RuleGroup<object>[]): string {
  return stringify({ groups }, { lineWidth: 0, aliasDuplicateObjects: false });
}

function recordingFiles(options: RuleOptions, hour = 3600): Map<string, RuleGroup<Rule>[]> {
  const daily = dailyRules(hour);
  return new Map([
    ['recording-rules.yml', [recordingRules(options)]],
    ['recording-rules-daily.yml', [{ ...daily, rules: daily.rules.map((rule) => onceAnHour(rule, hour)) }]],
  ]);
}

/**
 * Skips an hourly increase that another copy of the rule has recorded, as when the starter rules are loaded beside
 * `recording-rules-daily.yml`. These samples are added up, so a second copy would double the daily figures.
 */
function onceAnHour(rule: RecordingRule, hour: number): RecordingRule {
  if (!rule.record.endsWith(':increase1h')) return rule;
  // Just under an hour, so that the rule does not find its own last sample.
  const window = duration((hour * 59) / 60);
  return { ...rule, expr: `(${rule.expr})\nunless\nlast_over_time(${rule.record}[${window}])` };
}

function alertGroups(
  name: string,
  specs: readonly AlertSpec[],
  thresholds: Thresholds,
  options: RuleOptions,
): RuleGroup<Rule>[] {
  const { evaluation } = thresholds.durations;
  const finish = (rule: AlertRule, spec: AlertSpec): AlertRule => ({
    ...rule,
    expr: withTeam(rule.expr, spec.scope, policyMemory(spec, thresholds, options)),
    labels: { ...rule.labels, ...fixedLabels(options.labels) },
  });
  return Object.entries(GROUPS).flatMap(([suffix, isMember]) => {
    const alerts = specs
      .filter(isMember)
      .flatMap((spec) => toRules(spec, thresholds, options).map((rule) => finish(rule, spec)));
    // A recording rule comes before its reader in the same group, so that the alert reads a fresh value.
    const memory = readBy(
      alerts.map(({ expr }) => expr),
      alertMemory(thresholds),
    );
    const interval = duration(options.intervalS ?? evaluation);
    return alerts.length > 0 ? [{ name: `${name}${suffix}`, interval, rules: [...memory, ...alerts] }] : [];
  });
}

function fixedLabels(labels: RuleOptions['labels'] = {}): Record<string, string> {
  return Object.fromEntries(
    Object.entries(labels).map(([name, value]) => [
      name,
      FALLBACK_LABELS.includes(name) ? `{{ or $labels.${name} ${JSON.stringify(value)} }}` : value,
    ]),
  );
}
