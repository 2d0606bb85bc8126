// Plays hours of losses in seconds. promtool evaluates the shipped rules for each minute, and a model of Alertmanager
// turns the alerts into pages. A real Alertmanager gets the same changes, and must send what the model sends while no
// `repeat_interval` passes.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { labelsOf } from '../simulation/scrapes.js';
import { groupsOf, readAlertsFile } from '../unit/alerts/shipped.js';
import { series } from './alert-script.js';
import {
  AlertmanagerModel,
  type AlertState,
  type Labels,
  type Matchers,
  type Page,
} from './alertmanager-model.js';
import { type AlertmanagerServer, startAlertmanager } from './alertmanager-server.js';
import { httpPost } from './http.js';
import { promtool } from './promtool.js';
import { makeTempDir } from './temp-dir.js';
import { waitFor } from './wait-for.js';
import { type Notification, startWebhookReceiver } from './webhook-receiver.js';

export interface PlayedLoss {
  readonly minute: number;
  /** It begins with its team, as in `shop-cart`. The store belongs to `platform`. */
  readonly resource: string;
  readonly cause: 'own' | 'restart' | 'failover';
  /** The minute in which a second holder is proven. */
  readonly overlapAt?: number | undefined;
}

export interface PlayedSilence {
  readonly from: number;
  readonly until: number;
  readonly matchers: Matchers;
}

interface PlayOptions {
  /** Text of Alertmanager's configuration. */
  readonly routes?: string;
  readonly silences?: readonly PlayedSilence[];
}

/** A loss joins the open alert of its resource for this long. */
const OPEN_MINUTES = 35;
/** The manual's limit for the page of a loss whose earlier alert ended while it was muted. */
const MAX_LATE_MINUTES = 30;
const KINDS = { own: ['lost'], restart: ['lost', 'incident'], failover: ['failover', 'incident'] };
const TARGET = { job: 'redis-lock', instance: 'one', store: 'main' };

const teamOf = (resource: string) => resource.replace(/-.*/, '');

/** The losses of resources that have no open alert. */
export function newLosses(losses: readonly PlayedLoss[]): PlayedLoss[] {
  const precedes = (earlier: PlayedLoss, { resource, minute }: PlayedLoss) =>
    earlier.resource === resource && earlier.minute < minute && minute - earlier.minute <= OPEN_MINUTES;
  return losses.filter((loss) => !losses.some((earlier) => precedes(earlier, loss)));
}

/**
 * Returns the pages of these minutes.
 * @throws Error if the real Alertmanager differs from the model, or if one of the {@link newLosses} is neither muted nor
 *   named in time in a page to its team
 */
export async function playHours(
  context: TestContext,
  losses: readonly PlayedLoss[],
  minutes: number,
  { routes = readAlertsFile('alertmanager.yml'), silences = [] }: PlayOptions = {},
): Promise<readonly Page[]> {
  const states = statesOf(await firingByMinute(losses, minutes), silences);
  const model = new AlertmanagerModel(routes);
  const pages = states.flatMap((state) => model.flush(state));
  for (const { resource, minute } of newLosses(losses)) {
    const mutedAt = states
      .filter((state) =>
        state.firing.some((alert) => alert.resource === resource && model.isMuted(alert, state)),
      )
      .map((state) => state.minute);
    const dueAt = minute + (mutedAt.some((at) => at < minute && at > minute - 60) ? MAX_LATE_MINUTES : 0);
    const isInTime = (at: number) => at >= minute && at <= dueAt;
    if (dueAt > minutes || mutedAt.some(isInTime)) continue;
    const isPaged = pages.some((page) => isInTime(page.minute) && names(page, resource));
    expect(isPaged, `a page for the loss of ${resource} in minute ${minute}`).toBe(true);
  }
  await compareWithServer(context, states, routes);
  return pages;
}

/** Splits each minute into changes whose result does not depend on the order in which Alertmanager reads their parts. */
function statesOf(byMinute: readonly string[][], silences: readonly PlayedSilence[]): AlertState[] {
  const alerts = new Map(byMinute.flat().map((text) => [text, labelsOf(text)]));
  let last: AlertState = { minute: 0, firing: [], silences: [] };
  const states: AlertState[] = [];
  const change = (news: Partial<AlertState>) => {
    last = { ...last, ...news };
    states.push(last);
  };
  for (const [minute, texts] of byMinute.entries()) {
    const firing = texts.map((text) => alerts.get(text) ?? {});
    const ended = without(last.firing, firing);
    const losses = ended.filter(({ alertname }) => alertname === 'RedisLockLost');
    change({ minute, firing: without(last.firing, losses) });
    for (const other of without(ended, losses)) change({ firing: without(last.firing, [other]) });
    for (const { from, until, matchers } of silences) {
      if (from === minute) change({ silences: [...last.silences, matchers] });
      if (until === minute) change({ silences: without(last.silences, [matchers]) });
    }
    change({ firing });
  }
  return states;
}

async function compareWithServer(
  { onTestFinished }: TestContext,
  states: readonly AlertState[],
  routes: string,
): Promise<void> {
  const pager = await startWebhookReceiver();
  onTestFinished(() => pager.stop());
  const manager = await startAlertmanager(quickRoutes(routes, pager.url), ['--log.level=debug']);
  onTestFinished(() => manager.stop());
  const model = new AlertmanagerModel(routes);
  const endSilence = new Map<Matchers, () => Promise<void>>();
  for (const [at, state] of states.entries()) {
    const { firing, silences, minute } = state;
    const before = states[at - 1] ?? { firing: [], silences: [] };
    if (firing.length === before.firing.length && silences.length === before.silences.length) continue;
    const known = pager.notifications.length;
    await endAlerts(manager, without(before.firing, firing));
    for (const one of without(silences, before.silences)) endSilence.set(one, await manager.silence(one));
    for (const one of without(before.silences, silences)) await endSilence.get(one)?.();
    await beginAlerts(manager, without(firing, before.firing), firing.length);
    await untilFlushed(manager, firing.length);
    const sent = withoutHalfMuted(pager.notifications.slice(known)).map(({ path, alerts }) => ({
      path,
      alerts: alerts.map(({ labels }) => labels),
    }));
    // No time passes for this model, because none passes for the server.
    expect(linesOf(sent), `minute ${minute}`).toEqual(linesOf(model.flush({ ...state, minute: 0 })));
  }
}

/**
 * Drops a notification if a later one of its group has all its alerts and more. Alertmanager checks the silences for one
 * alert after the other, so a silence that ends during a flush lets part of the group through, and the whole group follows.
 */
export function withoutHalfMuted(sent: readonly Notification[]): Notification[] {
  const isPartOf = (part: Notification, whole: Notification) =>
    part.groupKey === whole.groupKey &&
    part.alerts.length < whole.alerts.length &&
    part.alerts.every((alert) => whole.alerts.some(({ fingerprint }) => fingerprint === alert.fingerprint));
  return sent.filter((one, at) => !sent.slice(at + 1).some((later) => isPartOf(one, later)));
}

/** Shortens the waits of the routes, but not their repeats, and sends all notifications to `pager`. */
export function quickRoutes(routes: string, pager: string): string {
  return routes
    .replaceAll(/(group_wait|group_interval): \w+/g, '$1: 50ms')
    .replaceAll('http://127.0.0.1:9095', pager);
}

/** @param total the number of alerts that fire afterwards */
export async function beginAlerts(
  manager: AlertmanagerServer,
  alerts: readonly Labels[],
  total: number,
): Promise<void> {
  if (alerts.length === 0) return;
  // The silence stands in for `group_wait`: no group notifies before it has all alerts of this minute.
  const endSilence = await manager.silence();
  await post(manager, alerts, 3_600_000);
  await untilFlushed(manager, total);
  await endSilence();
}

export async function endAlerts(manager: AlertmanagerServer, alerts: readonly Labels[]): Promise<void> {
  if (alerts.length === 0) return;
  const flushes = flushesFromNow(manager);
  await post(manager, alerts, 0);
  await waitFor(() => count(flushes(), '[resolved]') >= alerts.length, { what: 'the alerts to end' });
}

/** Waits until each firing alert has been in a whole flush of its group, which the start of the next flush shows. */
export async function untilFlushed(manager: AlertmanagerServer, firing: number): Promise<void> {
  const flushes = flushesFromNow(manager);
  const repeated = () => new Set(flushes().filter((flush, at, all) => all.indexOf(flush) < at));
  await waitFor(() => count([...repeated()], '[active]') >= firing, { what: 'every group to flush' });
}

/** Reads the group and the alerts of each flush from the debug log. A muted flush shows nowhere else. */
function flushesFromNow(manager: AlertmanagerServer): () => string[] {
  const [known, sinceMs] = [manager.log().length, Date.now()];
  return () =>
    manager
      .log()
      .slice(known)
      .flatMap((line) => {
        const [, time = '', flush = ''] = /ts=(\S+).*(aggrGroup=.* msg=flushing .*)/.exec(line) ?? [];
        return Date.parse(time) >= sinceMs ? [flush] : [];
      });
}

const count = (lines: readonly string[], word: string) => lines.join().split(word).length - 1;
const without = <T>(all: readonly T[], some: readonly T[]) => all.filter((one) => !some.includes(one));

function linesOf(pages: readonly Omit<Page, 'minute'>[]): string[] {
  const nameOf = ({ alertname, resource, time_slot }: Labels) => [alertname, resource, time_slot].join(' ');
  return pages.map(({ path, alerts }) => `${path} ${alerts.map(nameOf).sort()}`).sort();
}

function names({ path, alerts }: Page, resource: string): boolean {
  return path === '/page' && alerts.some((one) => one.resource === resource && one.team === teamOf(resource));
}

async function post(
  { target }: AlertmanagerServer,
  alerts: readonly Labels[],
  endsInMs: number,
): Promise<void> {
  const times = { startsAt: new Date(Date.now() - 1), endsAt: new Date(Date.now() + endsInMs) };
  await httpPost(
    `http://${target}/api/v2/alerts`,
    alerts.map((labels) => ({ labels, ...times })),
  );
}

/** The labels of the alerts that fire in each minute, as promtool writes them. */
async function firingByMinute(losses: readonly PlayedLoss[], minutes: number): Promise<string[][]> {
  const times = Array.from({ length: minutes + 1 }, (_, minute) => minute);
  const line = (family: string, labels: Labels, valueAt: (minute: number) => number | '_') => ({
    series: series(family, { ...TARGET, ...labels }),
    values: times.map(valueAt).join(' '),
  });
  const ofResources = [...new Set(losses.map(({ resource }) => resource))].flatMap((resource) => {
    const until = (minute: number, kind: string) =>
      losses.filter(
        (loss) => loss.resource === resource && loss.minute <= minute && KINDS[loss.cause].includes(kind),
      );
    const lastS = (some: { minute: number }[]) =>
      some.length > 0 ? Math.max(...some.map(({ minute }) => minute)) * 60 - 5 : '_';
    const overlaps = losses.flatMap((loss) =>
      loss.resource === resource && loss.overlapAt ? { minute: loss.overlapAt } : [],
    );
    return [
      line('last_event_timestamp_seconds', { resource, kind: 'overlap' }, (now) =>
        lastS(overlaps.filter(({ minute }) => minute <= now)),
      ),
      line('resource_info', { resource, team: teamOf(resource) }, () => 1),
      line('lost_total', { resource, detected_by: 'renew' }, (minute) => until(minute, 'lost').length),
      line('lost_total', { resource, detected_by: 'failover' }, (minute) => until(minute, 'failover').length),
      ...['lost', 'failover', 'incident'].map((kind) =>
        line('last_event_timestamp_seconds', { resource, kind }, (minute) => lastS(until(minute, kind))),
      ),
    ];
  });
  const test = {
    interval: '1m',
    input_series: [line('store_info', { mode: 'sweep', team: 'platform' }, () => 1), ...ofResources],
    // Expecting nothing makes promtool print what fires.
    promql_expr_test: times.map((minute) => ({
      expr: `ALERTS * ${minute}`,
      eval_time: `${minute}m`,
      exp_samples: [],
    })),
  };
  const { path, remove } = makeTempDir('hours');
  writeFileSync(
    join(path, 'rules.yml'),
    JSON.stringify({ groups: groupsOf('starter-rules.yml').slice(0, 1) }),
  );
  writeFileSync(join(path, 'test.yml'), JSON.stringify({ rule_files: ['rules.yml'], tests: [test] }));
  const { output } = await promtool(['test', 'rules', join(path, 'test.yml')]).finally(remove);
  const results = [...output.matchAll(/(\{[^{}]*alertname=[^{}]*\}) ([\d.E+]+)/g)];
  return times.map((minute) =>
    results.flatMap(([, labels = '', at]) => (Number(at) === minute ? labels : [])),
  );
}
