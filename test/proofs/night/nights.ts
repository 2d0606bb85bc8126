import type { Rule } from '../../../alerts/source/rule.js';
import { SECOND, START_MS } from '../../simulation/clock.js';
import { AlertmanagerModel, type Message } from '../../support/alertmanager-model.js';
import { type Steps, startHistory, writeHistory } from '../../support/history.js';
import { statesOf } from '../company/notifications.js';
import { intervalOf, namesIn, replayRules, rulesFor } from '../company/rules.js';
import { Night, type Plan } from './night.js';
import type { Truth } from './traffic.js';
import { TREES, type Tree } from './trees.js';

/** Seconds between two evaluations: of the fastest group, and of a group that does not set its own. */
export const INTERVAL_S = { shortest: 5, default: 30 };

export interface PlayedNight {
  readonly truth: Truth;
  /** Everything that people receive, by tree. */
  readonly messages: ReadonlyMap<Tree, readonly Message[]>;
}

/** Plays the nights, evaluates the default rules at their shipped intervals, and applies each tree of routes. */
export async function playNights(plans: readonly Plan[]): Promise<Map<Plan, PlayedNight>> {
  const rules = rulesFor([]);
  const metrics = rules.flatMap(({ expr }) => namesIn(expr));
  const { url, stop } = await startHistory();
  try {
    const truths = new Map<Plan, Truth>();
    for (const plan of plans) {
      const night = new Night(plan, metrics);
      truths.set(plan, await night.play());
      for (const target of night.targets) await writeHistory(url, target.series());
    }
    const lastMs = Math.max(...plans.map(({ endMs }) => endMs));
    const stepsOf = (rule: Rule) => stepsUntil(lastMs, intervalOf(rule) ?? INTERVAL_S.default);
    const alerts = await replayRules(url, rules, stepsOf);
    return new Map(
      [...truths].map(([plan, truth]) => {
        // An alert without a namespace counts for every night.
        const own = alerts.filter(
          ({ labels: { namespace = plan.namespace } }) => namespace === plan.namespace,
        );
        const states = statesOf(own, stepsUntil(plan.endMs, INTERVAL_S.shortest));
        const messages = new Map(
          [...TREES].map(([tree, config]) => [tree, new AlertmanagerModel(config).play(states)]),
        );
        return [plan, { truth, messages }];
      }),
    );
  } finally {
    await stop();
  }
}

export function stepsUntil(endMs: number, step: number): Steps {
  return { start: START_MS / SECOND, end: Math.floor((START_MS + endMs) / SECOND), step };
}
