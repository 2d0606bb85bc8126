// The alerts that Alertmanager receives, and the messages that it sends.
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import type { AlertState, Labels, Message } from '../../support/alertmanager-model.js';
import { timesOf } from '../../support/history.js';
import { type Alert, STEPS } from './rules.js';

export interface Notification {
  readonly atMs: number;
  /** Its alerts about the resource. */
  readonly alerts: readonly string[];
}

/** An alert keeps its state until the next evaluation of its rule. */
function isFiring({ firing, steps }: Alert, atS: number): boolean {
  return firing.has(atS - ((atS - steps.start) % steps.step));
}

/** @param steps must include the evaluations of all these alerts */
export function statesOf(alerts: readonly Alert[], steps = STEPS): AlertState[] {
  return timesOf(steps).map((atS) => ({
    minute: (atS * SECOND - START_MS) / MINUTE,
    firing: alerts.filter((alert) => isFiring(alert, atS)).map(({ labels }) => labels),
    silences: [],
  }));
}

/**
 * Returns the messages that ask somebody to act on this resource: those that announce one of its alerts, and reminders.
 * A message counts only for the alerts that caused it. A message that says "resolved" asks for nothing, and does not count.
 * @param resource undefined for the alerts about a whole store or an exporter
 */
export function notificationsOf(messages: readonly Message[], resource: string | undefined): Notification[] {
  const isAbout = (alert: Labels) => alert.resource === resource;
  return messages
    .map(({ minute, reason, alerts, added }) => ({
      atMs: Math.round(minute * MINUTE),
      alerts: (reason === 'repeat' ? alerts : added).filter(isAbout).map(({ alertname = '' }) => alertname),
    }))
    .filter(({ alerts }) => alerts.length > 0);
}
