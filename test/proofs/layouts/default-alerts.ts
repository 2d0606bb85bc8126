import { starterAlertGroups } from '../../../alerts/source/groups.js';
import { DEFAULT_OPTIONS } from '../../../alerts/source/rule.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { askHistory, replayRule, writeHistory } from '../../support/history.js';

const STEP_S = 30;

/**
 * Replays the alerts of plain `rules` on a history, and returns those about a resource with the minute they first fire.
 * It writes no `ALERTS`, so an alert that another one would explain is returned too.
 */
export async function defaultAlerts(url: string, startS: number, endS: number) {
  const steps = { start: startS + 70, end: endS, step: STEP_S };
  const fired: { name: string; resource: string; minute: number }[] = [];
  for (const rule of starterAlertGroups(THRESHOLDS, DEFAULT_OPTIONS).flatMap(({ rules }) => rules)) {
    if ('record' in rule) {
      await writeHistory(url, await replayRule(url, rule, steps));
      continue;
    }
    const pending = Math.ceil(
      (Number.parseInt(rule.for ?? '0', 10) * (rule.for?.endsWith('s') ? 1 : 60)) / STEP_S,
    );
    for (const { metric, values } of (await askHistory(url, rule.expr, steps)).result) {
      const first = values.find(([atS], at) => values[at - pending]?.[0] === atS - pending * STEP_S);
      if (first && metric.resource)
        fired.push({
          name: rule.alert.replace('RedisLock', ''),
          resource: metric.resource,
          minute: (first[0] - startS) / 60,
        });
    }
  }
  return fired;
}
