// A model of Alertmanager's routes, muting, timers and notification log. It exists because the real server's clock cannot
// be set. `alert-hours.ts` compares `flush` with the real server.
import { parse } from 'yaml';
import { toSeconds } from '../../alerts/source/routing.js';
import type { PromqlMatcher } from './promql.js';

export type Labels = Record<string, string>;
/** The matchers of a silence, such as `store="main"`. */
export type Matchers = readonly string[];

/** The three ways to write matchers: `matchers`, and the older `match` and `match_re`. */
type Matching<Prefix extends string = ''> = Partial<
  Record<`${Prefix}matchers`, Matchers> & Record<`${Prefix}match${'' | '_re'}`, Labels>
>;

/** The settings that a route inherits. */
interface Settings {
  readonly receiver: string;
  readonly group_by: readonly string[];
  readonly group_wait: string;
  readonly group_interval: string;
  readonly repeat_interval: string;
}

interface Route extends Partial<Settings>, Matching {
  readonly continue?: boolean;
  readonly routes?: readonly Route[];
}

interface Inhibition extends Matching<'source_'>, Matching<'target_'> {
  readonly equal?: readonly string[];
}

const DEFAULTS = {
  receiver: '',
  group_by: [],
  group_wait: '30s',
  group_interval: '5m',
  repeat_interval: '4h',
};
/** The integrations that the model knows, each with its default of `send_resolved`. */
const SENDS_RESOLVED = { webhook: true, pagerduty: true, telegram: true, slack: false, email: false };
export type Integration = keyof typeof SENDS_RESOLVED;
type Receiver = { name: string } & Partial<
  Record<`${Integration}_configs`, { url?: string; send_resolved?: boolean }[]>
>;

/** The alerts that fire and the silences that are active. Alerts with equal labels must be the same object. */
export interface AlertState {
  readonly minute: number;
  readonly firing: readonly Labels[];
  readonly silences: readonly Matchers[];
}

export interface Page {
  readonly minute: number;
  /** The path of the receiver's webhook. For another integration, a slash and the receiver's name. */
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
  readonly integration: Integration;
  /** The ended alerts that it lists too. */
  readonly resolved: readonly Labels[];
}

interface Group {
  readonly name: string;
  readonly route: Settings;
  /** The alerts that have fired since the last flush. */
  readonly alerts: Set<Labels>;
}

export class AlertmanagerModel {
  readonly #config: { route: Route; inhibit_rules?: Inhibition[]; receivers: Receiver[] };
  /** The last notification of each group and integration. */
  readonly #log = new Map<string, Omit<Page, 'path'>>();
  /** Caches the groups of each alert. */
  readonly #routed = new Map<Labels, Omit<Group, 'alerts'>[]>();
  #before: readonly Labels[] = [];

  constructor(config: string) {
    this.#config = parse(config);
  }

  isMuted(alert: Labels, { firing, silences }: AlertState): boolean {
    return (
      silences.some((matchers) => matches(alert, matchers)) ||
      (this.#config.inhibit_rules ?? []).some((rule) => isInhibited(alert, rule, firing))
    );
  }

  /** Flushes every group once, and returns the notifications that list a firing alert. */
  flush(state: AlertState): Page[] {
    const groups = new Map<string, Group>();
    for (const alert of [...this.#before, ...state.firing])
      for (const { name, route } of this.#groupsOf(alert)) {
        if (!groups.has(name)) groups.set(name, { name, route, alerts: new Set() });
        groups.get(name)?.alerts.add(alert);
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
      for (const alert of state.firing)
        for (const { name, route } of this.#groupsOf(alert)) {
          if (!groups.has(name)) {
            const dueMinute = state.minute + toSeconds(route.group_wait) / 60;
            groups.set(name, { name, route, alerts: new Set(), dueMinute });
          }
          groups.get(name)?.alerts.add(alert);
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

  #groupsOf(alert: Labels): Omit<Group, 'alerts'>[] {
    const groups =
      this.#routed.get(alert) ??
      routesOf(alert, this.#config.route, DEFAULTS, '').map(([id, route]) => {
        const values = route.group_by.includes('...') ? alert : route.group_by.map((label) => alert[label]);
        return { name: JSON.stringify([id, values]), route };
      });
    this.#routed.set(alert, groups);
    return groups;
  }

  #flushGroup({ name, route, alerts: all }: Group, state: AlertState): Message[] {
    const { minute, firing } = state;
    // Muted alerts are dropped before the log is read, also those that have just ended.
    const unmuted = [...all].filter((alert) => !this.isMuted(alert, state));
    if (unmuted.length === 0) return [];
    const alerts = unmuted.filter((alert) => firing.includes(alert));
    const receiver = this.#config.receivers.find((one) => one.name === route.receiver);
    if (!receiver) throw new Error(`no receiver ${route.receiver}`);
    return integrationsOf(receiver).flatMap(({ sendsResolved, ...target }, at) => {
      const last = this.#log.get(name + at) ?? { minute, alerts: [] };
      const added = alerts.filter((alert) => !last.alerts.includes(alert));
      const resolved = sendsResolved ? unmuted.filter((alert) => !firing.includes(alert)) : [];
      const opens = last.alerts.length === 0;
      const send = (reason: Message['reason']) => {
        this.#log.set(name + at, { minute, alerts });
        const isEmpty = alerts.length === 0 && (opens || !sendsResolved);
        return isEmpty ? [] : [{ ...target, minute, alerts, added, resolved, reason, opens }];
      };
      if (added.length > 0) return send('new');
      if (alerts.length === 0) return send('resolved');
      if (Math.round((minute - last.minute) * 60) >= toSeconds(route.repeat_interval)) return send('repeat');
      return resolved.length > 0 ? send('resolved') : [];
    });
  }
}

function integrationsOf(receiver: Receiver) {
  return (Object.keys(SENDS_RESOLVED) as Integration[]).flatMap((integration) =>
    (receiver[`${integration}_configs`] ?? []).map(
      ({ url, send_resolved = SENDS_RESOLVED[integration] }) => ({
        integration,
        path: url ? new URL(url).pathname : `/${receiver.name}`,
        sendsResolved: send_resolved,
      }),
    ),
  );
}

/** The routes that take an alert, each with its position in the tree. A parent takes what none of its children does. */
function routesOf(alert: Labels, route: Route, parent: Settings, id: string): [string, Settings][] {
  const settings = { ...parent, ...route };
  const found: [string, Settings][] = [];
  for (const [at, child] of (route.routes ?? []).entries()) {
    if (!matches(alert, child.matchers, child.match, child.match_re)) continue;
    found.push(...routesOf(alert, child, settings, `${id}/${at}`));
    if (!child.continue) break;
  }
  return found.length > 0 ? found : [[id, settings]];
}

/** An alert that matches both sides of a rule is not inhibited by another such alert, nor by itself. */
function isInhibited(alert: Labels, rule: Inhibition, firing: readonly Labels[]): boolean {
  const is = (side: 'source' | 'target', one: Labels) =>
    matches(one, rule[`${side}_matchers`], rule[`${side}_match`], rule[`${side}_match_re`]);
  const inhibits = (source: Labels) =>
    (rule.equal ?? []).every((label) => source[label] === alert[label]) &&
    is('source', source) &&
    !(is('source', alert) && is('target', source));
  return is('target', alert) && firing.some(inhibits);
}

function matches(alert: Labels, matchers: Matchers = [], equal: Labels = {}, patterns: Labels = {}): boolean {
  return (
    matchers.every((text) => holds(parseMatcher(text), alert)) &&
    Object.entries(equal).every(([label, value]) => holds({ label, op: '=', value }, alert)) &&
    Object.entries(patterns).every(([label, value]) => holds({ label, op: '=~', value }, alert))
  );
}

/** @throws Error for anything but one matcher, such as `a="b"` or `a =~ b|c` */
function parseMatcher(text: string): PromqlMatcher {
  const [, label, op, quoted, bare = ''] = /^(\w+) *(=~|!~|!=|=) *(?:"([^"]*)"|([^",]*))$/.exec(text) ?? [];
  if (!label) throw new Error(`cannot read the matcher ${text}`);
  return { label, op: op as PromqlMatcher['op'], value: quoted ?? bare };
}

/** Whether labels satisfy a matcher. A missing label counts as empty. */
export function holds({ label, op, value }: PromqlMatcher, labels: Labels): boolean {
  const actual = labels[label] ?? '';
  const isMatch = op.endsWith('~') ? new RegExp(`^(?:${value})$`).test(actual) : actual === value;
  return isMatch !== op.startsWith('!');
}
