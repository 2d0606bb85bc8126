import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { alertRules } from '../../../alerts/source/alert-rules.js';
import {
  type AlertRule,
  DEFAULT_OPTIONS,
  type RecordingRule,
  type Rule,
  type RuleGroup,
} from '../../../alerts/source/rule.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';

/** The folder of the shipped rules. */
export const ALERTS = fileURLToPath(new URL('../../../alerts', import.meta.url));

/** A file below `alerts/`. */
export function readAlertsFile(name: string): string {
  return readFileSync(join(ALERTS, name), 'utf8');
}

/** The shipped alert rules without the join that adds the team, which is the same for all and has its own tests. */
export function shippedAlerts(): readonly AlertRule[] {
  return alertRules(THRESHOLDS, DEFAULT_OPTIONS);
}

/** The alert rules of a shipped file, as Prometheus loads them. */
export function alertsOf(name: string): AlertRule[] {
  return rulesOf(name).filter((rule) => 'alert' in rule);
}

/** The memory of the alert rules, from their file. */
export function shippedMemory(): readonly RecordingRule[] {
  return recordingsOf('alert-rules.yml');
}

export function groupsOf(name: string): RuleGroup<Rule>[] {
  return (parse(readAlertsFile(name)) as { groups: RuleGroup<Rule>[] }).groups;
}

function rulesOf(name: string): Rule[] {
  return groupsOf(name).flatMap(({ rules }) => rules);
}

export function recordingsOf(name: string): RecordingRule[] {
  return rulesOf(name).filter((rule) => 'record' in rule);
}

/** Every shipped recording rule. */
export function shippedRecordings(): readonly RecordingRule[] {
  const files = ['recording-rules.yml', 'recording-rules-daily.yml'];
  return [...shippedMemory(), ...files.flatMap(recordingsOf)];
}

/** The text of each file in a folder below `alerts/`, by file name. */
export function readAlertsFolder(folder: string): Map<string, string> {
  const names = readdirSync(join(ALERTS, folder)).sort();
  return new Map(names.map((name) => [name, readAlertsFile(`${folder}/${name}`)]));
}

/** The alert that a test file proves, or undefined for one that looks at all of them. */
export function alertOfTest(file: string): string | undefined {
  return /^(RedisLock\w+)[.-]/.exec(file)?.[1];
}
