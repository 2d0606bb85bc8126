import { parse } from 'yaml';
import { type RecordingRule, readBy } from '../../alerts/source/rule.js';
import { readShipped } from './monitoring.js';

/** A rule file with those recording rules of the dashboards that the alerts read. */
export function sumsFor(alerts: string): string {
  const groups: { rules: RecordingRule[] }[] = parse(readShipped('recording-rules.yml')).groups;
  const rules = readBy(
    [alerts],
    groups.flatMap((group) => group.rules),
  );
  return JSON.stringify({ groups: [{ name: 'sums', interval: '5s', rules }] });
}
