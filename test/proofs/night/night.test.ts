// A bad night: the real client and exporters go through outages of Redis in virtual time, a real Prometheus evaluates
// the default rules, and a model of Alertmanager applies the shipped routes and those of other people.
import { beforeAll, describe, expect, it } from 'vitest';
import { Chance } from '../../simulation/chance.js';
import { MINUTE, SECOND } from '../../simulation/clock.js';
import type { Labels, Message } from '../../support/alertmanager-model.js';
import { drawNights, type Plan } from './night.js';
import { type PlayedNight, playNights } from './nights.js';
import { BLOCKED, OTHER_TEAM, SLOW, USES } from './traffic.js';
import { FOREIGN, shownBy, TREES, type Tree } from './trees.js';

/** In the background of CI this may get no CPU for minutes. */
const RUN_LIMIT_MS = 3_600_000;
/**
 * How long after the last failed call its alert may still arrive. A ticket needs one scrape, one evaluation and its
 * `group_wait`. A page gets no such time, because the page about Redis comes first, and explains it.
 */
const TRANSIT_MS = { page: 0, ticket: (15 + 30 + 30) * SECOND };
const { NIGHT_SEED = 'night', NIGHT_ONLY = '' } = process.env;
const PLANS = drawNights(new Chance(NIGHT_SEED)).filter(({ title }) => title.includes(NIGHT_ONLY));

let nights: Map<Plan, PlayedNight>;
beforeAll(async () => {
  nights = await playNights(PLANS);
}, RUN_LIMIT_MS);

const isPage = ({ path }: Message) => path.startsWith('/page');
const isNamed = (name: string) => (alert: Labels) => alert.alertname === `RedisLock${name}`;
const isLoss = (alert: Labels) => isNamed('Lost')(alert) || isNamed('Overlap')(alert);
const nameOf = ({ alertname, resource = 'store' }: Labels) => `${alertname} of ${resource}`;
const sentBy = (tree: Tree, { messages }: PlayedNight) => messages.get(tree) ?? [];
const PASTED = FOREIGN.map((name) => `${name} with our route` as const);

/** The resources that lost a lock, but are missing from the alerts of all these messages. */
function missingLosses({ truth }: PlayedNight, messages: readonly Message[], alertsOf = shownBy): string[] {
  const named = messages.flatMap(alertsOf).filter(isLoss);
  return [...truth.lost].filter((lost) => !named.some(({ resource }) => resource === lost));
}

describe.each(PLANS.map((plan) => [plan.title, plan] as const))('%s', (_, plan) => {
  const night = () => nights.get(plan) as PlayedNight;
  /** The messages that announce an alert, each with only the alerts that are picked. */
  const announced = (isPicked: (alert: Labels) => boolean, tree: Tree = 'shipped') =>
    sentBy(tree, night())
      .map((message) => ({ ...message, added: message.added.filter(isPicked) }))
      .filter(({ added }) => added.length > 0);
  /** The pages that the outage has opened. A later message of the same group only updates its page. */
  const opened = (isPicked: (alert: Labels) => boolean) =>
    announced((alert) => alert.team !== OTHER_TEAM && isPicked(alert)).filter(
      (one) => isPage(one) && one.opens,
    );
  const textOf = ({ minute, path, added }: Message) => {
    const names = added.map((one) => `${nameOf(one)}${one.after_incident === 'true' ? ' (incident)' : ''}`);
    return `${Math.round((minute * MINUTE - plan.untilMs) / SECOND)} s after the end, ${path}: ${names.join(', ')}`;
  };

  it('opens at most one page for the losses of each team, besides RedisLockMassLost', () => {
    // Two holders that really worked at once have an alert of their own, which nothing may mute or hide in a group.
    const isTrueOverlap = (alert: Labels) =>
      isNamed('Overlap')(alert) && night().truth.overlapped.has(alert.resource ?? '');
    // A holder with a fixed lease sends nothing while its work waits for Redis. Only the end of that work tells it from
    // slow work beside an outage, and the page does not wait for that.
    const looksLikeSlowWork = (alert: Labels) =>
      alert.after_incident === 'false' && night().truth.waitedForRedis.has(alert.resource ?? '');
    const pages = opened(
      (alert) =>
        alert.signal === 'event' &&
        ![isNamed('MassLost'), isTrueOverlap, looksLikeSlowWork].some((isApart) => isApart(alert)),
    );
    const teamOf = ({ added }: Message) => added[0]?.team;
    const repeated = pages.filter((page) =>
      pages.some((other) => other !== page && teamOf(other) === teamOf(page)),
    );
    expect(repeated.map(textOf)).toEqual([]);
  });

  it('opens at most one page for the state of Redis and its calls', () => {
    const pages = opened(({ signal }) => signal === 'state').map(textOf);
    expect(pages.length, pages.join('\n')).toBeLessThanOrEqual(1);
  });

  it.each([...TREES.keys()].filter((tree) => tree !== 'chat'))(
    'names every resource that lost a lock in a page of %s',
    (tree) => {
      const pages = sentBy(tree, night()).filter(isPage);
      // Each integration must name them all. Without any page, the first entry makes the test fail.
      for (const integration of new Set([pages[0]?.integration, ...pages.map((page) => page.integration)]))
        expect(
          missingLosses(
            night(),
            pages.filter((page) => page.integration === integration),
          ),
          integration,
        ).toEqual([]);
    },
  );

  it('pages for no loss that did not happen', () => {
    const real = new Set([...night().truth.lost, ...night().truth.crashedUnder]);
    expect(announced((alert) => isLoss(alert) && !real.has(alert.resource ?? '')).map(textOf)).toEqual([]);
  });

  it('has every loss among the alerts of a page of chat, whose default templates may not show it', () => {
    expect(missingLosses(night(), sentBy('chat', night()).filter(isPage), ({ alerts }) => alerts)).toEqual(
      [],
    );
  });

  it.each(['release-0.5.0', ...PASTED] as const)('pages for the same alerts through %s', (tree) => {
    const paged = (through: Tree) =>
      new Set(
        sentBy(through, night())
          .filter(isPage)
          .flatMap(({ added }) => added.map(nameOf)),
      );
    expect(paged(tree)).toEqual(paged('shipped'));
  });

  it('sends about each resource only its losses, or else one ticket for a lease that nearly ran out', () => {
    const isStorePage = (alert: Labels) => /^RedisLock(Redis|MassLost)/.test(alert.alertname ?? '');
    const hasStorePage = announced(isStorePage).some(isPage);
    const isExpected = (alert: Labels) => {
      if (isLoss(alert)) return true;
      // Only a page about the store explains a high P99, because a lease that is too short also loses locks.
      if (isNamed('HoldNearLease')(alert) && !hasStorePage) return true;
      // The key of the dead holder is a problem of its own.
      if (alert.resource === BLOCKED)
        return isNamed('AcquireFailing')(alert) || isNamed('WatchdogRunaway')(alert);
      return alert.subject === 'lease' && !night().truth.lost.has(alert.resource ?? '');
    };
    expect(announced((alert) => alert.resource !== undefined && !isExpected(alert)).map(textOf)).toEqual([]);
  });

  it('sends no ticket twice, and at most one for each resource and for the store', () => {
    const tickets = sentBy('shipped', night()).filter((message) => !isPage(message));
    const resources = new Set(tickets.map(({ alerts }) => alerts[0]?.resource));
    expect(tickets.length, tickets.map(textOf).join('\n')).toBe(resources.size);
  });

  it.each(['page', 'ticket'] as const)('opens no %s for calls that no longer fail', (kind) => {
    const late = Object.keys(USES).flatMap((name) => {
      const untilMs = (night().truth.lastFailureMs.get(name) ?? 0) + TRANSIT_MS[kind];
      return announced(({ subject, resource }) => subject === 'acquire' && resource === name).filter(
        ({ minute, path }) => path.startsWith(`/${kind}`) && minute * MINUTE > untilMs,
      );
    });
    expect(late.map(textOf)).toEqual([]);
  });

  it.each(['shipped', 'kubernetes with our route'] as const)(
    'pages by itself through %s for slow work that loses its lock later',
    (tree) => {
      expect(announced(({ resource }) => resource === SLOW, tree).filter(isPage)).toMatchObject([
        { opens: true, alerts: [{ alertname: 'RedisLockLost', after_incident: 'false' }] },
      ]);
    },
  );

  it('pages for calls that go on failing after the recovery', () => {
    const pages = announced((alert) => isNamed('AcquireFailing')(alert) && alert.resource === BLOCKED).filter(
      isPage,
    );
    expect(pages).not.toEqual([]);
  });
});

describe.runIf(NIGHT_ONLY === '')('the nights together', () => {
  it('lose locks of every use with a watchdog, and of work that waits for Redis', () => {
    const lost = new Set([...nights.values()].flatMap(({ truth }) => [...truth.lost]));
    const exposed = Object.entries(USES).filter(([, { watchdog, readsRedis }]) => watchdog ?? readsRedis);
    expect(exposed.map(([resource]) => resource).filter((resource) => !lost.has(resource))).toEqual([]);
  });

  it('page for a Redis that is down, and for one that refuses locks', () => {
    const pages = [...nights.values()].flatMap((night) => sentBy('shipped', night).filter(isPage));
    const names = pages.flatMap(({ added }) => added.map(({ alertname }) => alertname));
    expect(names).toEqual(expect.arrayContaining(['RedisLockRedisDown', 'RedisLockRedisRefusing']));
  });
});
