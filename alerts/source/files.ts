import { ruleGroups, starterAlertGroups, starterGroups } from './groups.js';
import { DEFAULT_OPTIONS, type RuleGroup, type RuleOptions } from './rule.js';
import { groupsText } from './rule-text.js';
import { THRESHOLDS, type Thresholds } from './thresholds.js';

const HEADER = '# Generated from alerts/source/ by `npm run alerts`; the tests compare. Do not edit.\n';

/**
 * Returns the text of every rule file, by its name in `alerts/`.
 * @param hour length of an "hour" in the daily rules, in seconds. Tests with a real Prometheus shorten it
 */
export function ruleFiles(
  thresholds: Thresholds = THRESHOLDS,
  options: RuleOptions = DEFAULT_OPTIONS,
  hour?: number,
): Map<string, string> {
  return new Map([...ruleGroups(thresholds, options, hour)].map(([name, groups]) => [name, toYaml(groups)]));
}

/** The text of `starter-rules.yml`, which is loaded instead of the other rule files. */
export function starterFile(
  thresholds: Thresholds = THRESHOLDS,
  options: RuleOptions = DEFAULT_OPTIONS,
): string {
  return toYaml(starterGroups(thresholds, options));
}

/**
 * Returns the Helm chart's copies of the rule files, by their paths in its folder `rules/`. The chart needs copies
 * because it cannot read files outside its folder. It fills in the job, links, interval and fixed labels itself.
 */
export function chartFiles(): Map<string, string> {
  const withoutKeep = { ...DEFAULT_OPTIONS, lacksKeepFiringFor: true };
  return new Map([
    ...ruleFiles(),
    ['starter/alert-rules.yml', toYaml(starterAlertGroups(THRESHOLDS, DEFAULT_OPTIONS))],
    ['no-keep-firing-for/alert-rules.yml', ruleFiles(THRESHOLDS, withoutKeep).get('alert-rules.yml') ?? ''],
    ['starter-no-keep-firing-for/alert-rules.yml', toYaml(starterAlertGroups(THRESHOLDS, withoutKeep))],
  ]);
}

/** The alert rules of docker-compose.yml, which link to its published ports. Nothing there serves the runbooks. */
export function composeFile(): string {
  const links = { exporter: 'http://127.0.0.1:9723', grafana: 'http://127.0.0.1:3000' };
  return ruleFiles(THRESHOLDS, { ...DEFAULT_OPTIONS, links }).get('alert-rules.yml') ?? '';
}

function toYaml(groups: readonly RuleGroup<object>[]): string {
  return HEADER + groupsText(groups);
}
