// A model of Alertmanager's routes, muting and notification log, for receivers without `send_resolved`. It exists because
// the real server's clock cannot be set. `alert-hours.ts` compares the two.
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

export class AlertmanagerModel {
  readonly #config: {
    route: Route;
    inhibit_rules: Inhibition[];
    receivers: { name: string; webhook_configs?: { url: string }[] }[];
  };
  /** The last notification of each group. */
  readonly #log = new Map<string, Omit<Page, 'path'>>();
  #before: readonly Labels[] = [];

  constructor(config: string) {
    this.#config = parse(config);
  }

  isMuted(alert: Labels, { firing, silences }: AlertState): boolean {
    return (
      silences.some((matchers) => matchers.every(fits(alert))) ||
      firing.some((source) => inhibits(source, alert, this.#config.inhibit_rules))
    );
  }

  /** Flushes every group once, and returns the notifications. */
  flush(state: AlertState): Page[] {
    const { minute, firing } = state;
    const groups = new Map<string, { route: Route; alerts: Labels[] }>();
    // Muted alerts are dropped before the log is read, also those that have just ended.
    for (const alert of new Set([...this.#before, ...firing])) {
      if (this.isMuted(alert, state)) continue;
      const route = routeOf(alert, this.#config.route);
      const name = JSON.stringify([route, route.group_by.map((label) => alert[label])]);
      const group = groups.get(name) ?? { route, alerts: [] };
      if (firing.includes(alert)) group.alerts.push(alert);
      groups.set(name, group);
    }
    this.#before = firing;
    return [...groups].flatMap(([name, { route, alerts }]) => {
      const last = this.#log.get(name);
      const isKnown = last && alerts.length > 0 && alerts.every((alert) => last.alerts.includes(alert));
      if (isKnown && (minute - last.minute) * 60 < toSeconds(route.repeat_interval)) return [];
      this.#log.set(name, { minute, alerts });
      const hooks = this.#config.receivers.find((one) => one.name === route.receiver)?.webhook_configs ?? [];
      return alerts.length > 0
        ? hooks.map(({ url }) => ({ minute, path: new URL(url).pathname, alerts }))
        : [];
    });
  }
}

function routeOf(alert: Labels, { routes = [], ...parent }: Route): Route {
  const child = routes.find(({ matchers = [] }) => matchers.every(fits(alert)));
  return child ? routeOf(alert, { ...parent, ...child }) : parent;
}
