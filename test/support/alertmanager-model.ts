// A model of Alertmanager's routes, muting, timers and notification log. It exists because the real server's clock cannot
// be set. `alert-hours.ts` compares `flush` with the real server.
import { parse } from 'yaml';
import { toSeconds } from '../../alerts/source/routing.js';
import { fits, type Inhibition, inhibits } from '../unit/alerts/inhibition.js';

export type Labels = Record<string, string>;
/** The matchers of a silence, such as `store="main"`. */
export type Matchers = readonly string[];

interface Route {
  readonly receiver: string;
  readonly matchers?: string[];
  readonly group_by: string[];
  readonly group_wait: string;
  readonly group_interval: string;
  readonly repeat_interval: string;
  readonly routes?: Route[];
}

/** The alerts that fire and the silences that are active. Alerts with equal labels must be the same object. */
export interface AlertState {
  readonly minute: number;
  readonly firing: readonly Labels[];
  readonly silences: readonly Matchers[];
}

export interface Page {
  readonly minute: number;
  /** The path of the receiver's webhook. */
  readonly path: string;
  readonly alerts: readonly Labels[];
}

/** A notification, with the reason why it was sent. */
export interface Message extends Page {
  readonly reason: 'new' | 'resolved' | 'repeat';
  /** The firing alerts that the last notification of the group did not list. */
  readonly added: readonly Labels[];
  /** Its group had nothing open, so a pager opens an incident. Any other message updates the group's incident. */
  readonly opens: boolean;
}

interface Group {
  readonly name: string;
  readonly route: Route;
  /** The alerts that have fired since the last flush. */
  readonly alerts: Set<Labels>;
}

export class AlertmanagerModel {
  readonly #config: {
    route: Route;
    inhibit_rules: Inhibition[];
    receivers: { name: string; webhook_configs?: { url: string; send_resolved?: boolean }[] }[];
  };
  /** The last notification of each group. */
  readonly #log = new Map<string, Omit<Page, 'path'>>();
  #before: readonly Labels[] = [];

  constructor(config: string) {
    const { route, ...rest } = parse(config);
    const defaults = { group_by: [], group_wait: '30s', group_interval: '5m', repeat_interval: '4h' };
    this.#config = { inhibit_rules: [], ...rest, route: { ...defaults, ...route } };
  }

  isMuted(alert: Labels, { firing, silences }: AlertState): boolean {
    return (
      silences.some((matchers) => matchers.every(fits(alert))) ||
      firing.some((source) => inhibits(source, alert, this.#config.inhibit_rules))
    );
  }

  /** Flushes every group once, and returns the notifications that list a firing alert. */
  flush(state: AlertState): Page[] {
    const groups = new Map<string, Group>();
    for (const alert of [...this.#before, ...state.firing]) {
      const group = this.#groupOf(alert);
      groups.set(group.name, groups.get(group.name) ?? group);
      groups.get(group.name)?.alerts.add(alert);
    }
    this.#before = state.firing;
    return [...groups.values()]
      .flatMap((group) => this.#flushGroup(group, state))
      .filter(({ reason }) => reason !== 'resolved')
      .map(({ minute, path, alerts }) => ({ minute, path, alerts }));
  }

  /** Flushes each group after its `group_wait`, and then at every `group_interval`. Each state lasts until the next. */
  play(states: readonly AlertState[]): Message[] {
    const groups = new Map<string, Group & { dueMinute: number }>();
    const messages: Message[] = [];
    for (const [at, state] of states.entries()) {
      for (const alert of state.firing) {
        const group = this.#groupOf(alert);
        const dueMinute = state.minute + toSeconds(group.route.group_wait) / 60;
        groups.set(group.name, groups.get(group.name) ?? { ...group, dueMinute });
        groups.get(group.name)?.alerts.add(alert);
      }
      const untilMinute = states[at + 1]?.minute ?? state.minute;
      for (const group of groups.values()) {
        if (group.dueMinute >= untilMinute) continue;
        messages.push(...this.#flushGroup(group, { ...state, minute: group.dueMinute }));
        group.dueMinute += toSeconds(group.route.group_interval) / 60;
        for (const alert of group.alerts) if (!state.firing.includes(alert)) group.alerts.delete(alert);
        if (group.alerts.size === 0) groups.delete(group.name);
      }
    }
    return messages;
  }

  #groupOf(alert: Labels): Group {
    const route = routeOf(alert, this.#config.route);
    const name = JSON.stringify([route, route.group_by.map((label) => alert[label])]);
    return { name, route, alerts: new Set() };
  }

  #flushGroup({ name, route, alerts: all }: Group, state: AlertState): Message[] {
    const { minute, firing } = state;
    // Muted alerts are dropped before the log is read, also those that have just ended.
    const unmuted = [...all].filter((alert) => !this.isMuted(alert, state));
    if (unmuted.length === 0) return [];
    const alerts = unmuted.filter((alert) => firing.includes(alert));
    const last = this.#log.get(name) ?? { minute, alerts: [] };
    const added = alerts.filter((alert) => !last.alerts.includes(alert));
    const hooks = this.#config.receivers.find((one) => one.name === route.receiver)?.webhook_configs ?? [];
    const wantResolved = hooks.filter(({ send_resolved = true }) => send_resolved);
    const send = (reason: Message['reason'], to: typeof hooks) => {
      this.#log.set(name, { minute, alerts });
      const opens = last.alerts.length === 0;
      return to.map(({ url }) => ({ minute, path: new URL(url).pathname, alerts, added, reason, opens }));
    };
    if (added.length > 0) return send('new', hooks);
    if (alerts.length === 0) return send('resolved', last.alerts.length > 0 ? wantResolved : []);
    if (Math.round((minute - last.minute) * 60) >= toSeconds(route.repeat_interval))
      return send('repeat', hooks);
    return alerts.length < unmuted.length && wantResolved.length > 0 ? send('resolved', wantResolved) : [];
  }
}

function routeOf(alert: Labels, { routes = [], ...parent }: Route): Route {
  const child = routes.find(({ matchers = [] }) => matchers.every(fits(alert)));
  return child ? routeOf(alert, { ...parent, ...child }) : parent;
}
