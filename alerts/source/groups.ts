import { stringify } from 'yaml';
import { alertMemory, alertRules } from './alert-rules.js';
import { dailyRules, recordingRules } from './recording-rules.js';
import type { RuleGroup, RuleOptions } from './rule.js';
import type { Thresholds } from './thresholds.js';

/**
 * All alerts and recording rules, by the names of their files in `alerts/`.
 * @param hour seconds that an hour of the daily figures takes; for live proofs
 */
export function ruleGroups(
  thresholds: Thresholds,
  options: RuleOptions,
  hour?: number,
): Map<string, RuleGroup<object>> {
  const alerts = alertRules(thresholds, options);
  return new Map<string, RuleGroup<object>>([
    ['alert-rules.yml', { ...alerts, rules: [...alertMemory(thresholds), ...alerts.rules] }],
    ['recording-rules.yml', recordingRules(options)],
    ['recording-rules-daily.yml', dailyRules(hour)],
  ]);
}

/** The text of a rule file. */
export function groupsText(groups: readonly RuleGroup<object>[]): string {
  return stringify({ groups }, { lineWidth: 0, aliasDuplicateObjects: false });
}
