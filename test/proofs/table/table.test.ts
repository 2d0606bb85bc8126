// Every incident reaches a person in every set-up. The real client and exporters play each cell in virtual time, a real
// Prometheus evaluates the default rules, and a model of Alertmanager applies the routes.
import { beforeAll, describe, expect, it } from 'vitest';
import { Chance } from '../../simulation/chance.js';
import { MINUTE, SECOND } from '../../simulation/clock.js';
import type { Labels, Message } from '../../support/alertmanager-model.js';
import {
  ALL_CELLS,
  applies,
  type Cell,
  drawCells,
  EXCEPTIONS,
  isExcepted,
  pairsOf,
  setupOf,
  titleOf,
} from './cells.js';
import { INCIDENTS, type Incident, type Notice, type Period } from './incidents.js';
import { type PlayedCell, playCells, type Status } from './play.js';
import { type Layout, OTHERS, resourceOf, type Setup } from './setups.js';
import { INCIDENT_MS } from './world.js';

/** In the background of CI this may get no CPU for minutes. */
const RUN_LIMIT_MS = 3_600_000;
const { TABLE_SEED = 'table', TABLE_ONLY = '' } = process.env;
const SEED = new Chance(TABLE_SEED);
const DRAWN = drawCells(SEED.of('cells'));
const isChosen = (cell: Cell) => new RegExp(TABLE_ONLY).test(titleOf(cell));
/** A whole title also selects a cell that was not drawn. */
const NAMED = ALL_CELLS.filter((cell) => titleOf(cell) === TABLE_ONLY);
const CELLS = NAMED.length > 0 ? NAMED : DRAWN.filter(isChosen);

describe('the table', () => {
  it('covers every pair of values, except those that cannot hold in any cell', () => {
    const covered = new Set(DRAWN.filter((cell) => !isExcepted(cell)).flatMap(pairsOf));
    expect([...new Set(ALL_CELLS.flatMap(pairsOf)).difference(covered)].sort()).toEqual([
      'a key is saturated + kind cron',
      'a loss while the exporter is down + a sidecar alone',
      'events do not arrive + a key outside lock:',
      'events do not arrive + a sidecar alone',
      'events do not arrive + keyPrefix',
      'most calls fail + kind cron',
      'most calls fail + kind try',
    ]);
  });

  for (const exception of EXCEPTIONS) {
    const values = Object.values(exception.where).map((values) => values.join(' or '));
    it(`leaves out "${values.join(', ')}", because ${exception.reason}`, () => {
      expect(DRAWN.filter((cell) => applies(exception, cell))).toEqual([]);
    });
  }
});

describe('the cell', () => {
  let played: Map<Cell, PlayedCell>;
  beforeAll(async () => {
    played = await playCells(CELLS, SEED);
  }, RUN_LIMIT_MS);

  for (const cell of CELLS)
    it(titleOf(cell), () => {
      const check = {
        incident: INCIDENTS[cell.incident],
        setup: setupOf(cell),
        ...(played.get(cell) as PlayedCell),
      };
      const faults = [...notificationFaults(check), ...wordFaults(check), ...statusFaults(check)];
      expect(faults, faults.join('\n')).toEqual([]);
    });
});

interface Check extends PlayedCell {
  readonly incident: Incident;
  readonly setup: Setup;
}

/** An alert that a message announces or repeats. */
interface Notification {
  readonly by: Notice['by'];
  /** Counted from the incident. */
  readonly afterMs: number;
  readonly alert: Labels;
  readonly minute: number;
}

const timeOf = (ms: number) => `${Math.round(ms / SECOND)} s`;
const textOf = ({ by, afterMs, alert }: Notification) =>
  `a ${by} for ${alert.alertname} of ${alert.resource ?? 'the store'} after ${timeOf(afterMs)}`;

/** Leaves out what the other team's losses rightly cause. */
function notificationsIn(messages: readonly Message[], { setup, fromMs }: Check): Notification[] {
  const isOfOthers = ({ team, alertname }: Labels) =>
    setup.policy.hasOtherTeam && (team === OTHERS.team || alertname === 'RedisLockMassLost');
  return messages.flatMap(({ minute, path, reason, alerts, added }) =>
    (reason === 'repeat' ? alerts : added)
      .filter((alert) => !isOfOthers(alert))
      .map((alert) => ({
        by: path.startsWith('/page') ? 'page' : 'ticket',
        afterMs: minute * MINUTE - fromMs,
        alert,
        minute,
      })),
  );
}

/** The first notification that announces the incident in the right way. */
function noticeIn(messages: readonly Message[], check: Check): Notification | undefined {
  const { notifies } = check.incident;
  return notificationsIn(messages, check).find(
    ({ by, afterMs, alert }) =>
      by === notifies?.by && afterMs >= 0 && notifies.isAbout(alert, resourceOf(check.setup)),
  );
}

function notificationFaults(check: Check): string[] {
  const { incident, fromMs, endMs } = check;
  const { notifies } = incident;
  const isWrong = ({ by, afterMs }: Notification) =>
    !notifies || fromMs + afterMs < INCIDENT_MS || (by === 'page' && notifies.by === 'ticket');
  const faults = check.messages.values().flatMap((messages) => {
    const all = notificationsIn(messages, check);
    const wrong = all.filter(isWrong).map((one) => `needless: ${textOf(one)}`);
    if (!notifies || noticeIn(messages, check)) return wrong;
    const others = all.map(textOf).join(', ') || 'nothing';
    return [...wrong, `no ${notifies.by} within ${timeOf(endMs - fromMs)}; sent: ${others}`];
  });
  return [...new Set(faults)];
}

function wordFaults(check: Check): string[] {
  const { incident, setup, messages, textsOf, pod } = check;
  const { names, describes, isAboutCalls } = incident.notifies ?? {};
  const faults = messages.values().flatMap((all) => {
    const notice = noticeIn(all, check);
    if (!notice) return [];
    const { summary = '', description = '' } = textsOf(notice.alert, notice.minute) ?? {};
    const lacking = (names?.(pod) ?? []).filter((words) => !summary.includes(words));
    const needsSidecar = isAboutCalls === true && setup.layout.reportsTo === 'sidecar';
    const isDescribed =
      (describes?.test(description) ?? true) &&
      description.includes(`in the sidecar of pod ${pod}.`) === needsSidecar;
    return [
      ...lacking.map((words) => `"${summary}" lacks "${words}"`),
      ...(summary.split(' in service ').length > 2 ? [`"${summary}" names a healthy service`] : []),
      ...(isDescribed ? [] : [`wrong description: "${description}"`]),
    ];
  });
  return [...new Set(faults)];
}

/** Alerts link to the central exporter if there is one. If only the sidecar can know, its status is checked instead. */
function linkOf({ incident: { shownBy }, setup: { layout, key } }: Check): Layout['reportsTo'] {
  if (layout.lacksCentral) return 'sidecar';
  return shownBy === 'Redis' || (shownBy === 'keys' && key.isWatched) ? 'central' : layout.reportsTo;
}

function statusFaults(check: Check): string[] {
  const { incident, setup, messages, statuses, key } = check;
  const { notifies, statuses: periods = [] } = incident;
  const link = linkOf(check);
  // Where all is well, the sidecar must say so too.
  const exporters = notifies ? [link] : [...new Set([link, setup.layout.reportsTo])];
  const faults = exporters.flatMap((exporter) =>
    periods.flatMap((period) => periodFaults(statuses, exporter, period)),
  );
  const hasSidecars = [setup.layout.reportsTo, setup.layout.neighbour].includes('sidecar');
  if (!notifies || (notifies.needsOneExporter && hasSidecars)) return faults;
  // Without a notification, the status is read at the deadline.
  const arrivals = new Set(messages.values().map((all) => noticeIn(all, check)?.afterMs ?? Infinity));
  for (const arrivalMs of arrivals) {
    const status = statuses.find(({ afterMs }) => afterMs >= arrivalMs) ?? (statuses.at(-1) as Status);
    faults.push(...periodFaults([status], link, { fromMs: 0, status: notifies.status }));
    if (notifies.showsKey && !JSON.stringify(status[link]?.troubles ?? []).includes(key))
      faults.push(`the ${link}'s status after ${timeOf(status.afterMs)} lacks the key ${key}`);
    const { central } = status;
    if (notifies.showsKey && central && check.setup.key.isWatched && !JSON.stringify(central).includes(key))
      faults.push(`the central's status after ${timeOf(status.afterMs)} lacks the key ${key}`);
    if (notifies.isAboutCalls && central?.answer === 'safe' && !/sidecar/.test(JSON.stringify(central)))
      faults.push(`the central's status after ${timeOf(status.afterMs)} is safe, and leads to no sidecar`);
  }
  return [...new Set(faults)];
}

function periodFaults(statuses: readonly Status[], exporter: Layout['reportsTo'], period: Period): string[] {
  const { fromMs, untilMs = Infinity, status: right } = period;
  const within = statuses.filter(({ afterMs }) => afterMs >= fromMs && afterMs <= untilMs);
  if (within.length === 0) return [`no status was read after ${timeOf(fromMs)}`];
  const wrong = within.find((status) => !right.some((answer) => answer === status[exporter]?.answer));
  if (!wrong) return [];
  const { answer = 'missing', reasons = [] } = wrong[exporter] ?? {};
  const found = `${answer} [${reasons.map(({ code }) => code)}]`;
  return [`the ${exporter}'s status after ${timeOf(wrong.afterMs)} is ${found}, not ${right.join(' or ')}`];
}
