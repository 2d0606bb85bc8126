// A bad night: the real client and exporters go through outages of Redis in virtual time, a real Prometheus evaluates
// the default rules, and a model of Alertmanager applies the shipped routes.
import { beforeAll, describe, expect, it } from 'vitest';
import { Chance } from '../../simulation/chance.js';
import { MINUTE, SECOND } from '../../simulation/clock.js';
import type { Labels, Message } from '../../support/alertmanager-model.js';
import { drawNights, type Plan } from './night.js';
import { type PlayedNight, playNights } from './nights.js';
import { BLOCKED, OTHER_TEAM, SLOW, USES } from './traffic.js';

/** In the background of CI this may get no CPU for minutes. */
const RUN_LIMIT_MS = 1_800_000;
/**
 * How long after the last failed call its alert may still arrive. A ticket needs one scrape, one evaluation and its
 * `group_wait`. A page gets no such time, because the page about Redis comes first, and must mute it.
 */
const TRANSIT_MS = { page: 0, ticket: (15 + 30 + 35) * SECOND };
const { NIGHT_SEED = 'night', NIGHT_ONLY = '' } = process.env;
const PLANS = drawNights(new Chance(NIGHT_SEED)).filter(({ title }) => title.includes(NIGHT_ONLY));

let nights: Map<Plan, PlayedNight>;
beforeAll(async () => {
  nights = await playNights(PLANS);
}, RUN_LIMIT_MS);

const isPage = ({ path }: Message) => path.startsWith('/page');
const isNamed = (name: string) => (alert: Labels) => alert.alertname === `RedisLock${name}`;

describe.each(PLANS.map((plan) => [plan.title, plan] as const))('%s', (_, plan) => {
  const night = () => nights.get(plan) as PlayedNight;
  /** The messages that announce an alert, each with only the alerts that are picked. */
  const announced = (isPicked: (alert: Labels) => boolean) =>
    night()
      .messages.map((message) => ({ ...message, added: message.added.filter(isPicked) }))
      .filter(({ added }) => added.length > 0);
  /** The pages that the outage has opened. A later message of the same group only updates its page. */
  const opened = (isPicked: (alert: Labels) => boolean) =>
    announced((alert) => alert.team !== OTHER_TEAM && isPicked(alert)).filter(
      (one) => isPage(one) && one.opens,
    );
  const textOf = ({ minute, path, added }: Message) => {
    const names = added.map(
      ({ alertname, resource = 'store', after_incident }) =>
        `${alertname} of ${resource}${after_incident === 'true' ? ' (incident)' : ''}`,
    );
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

  it('names every resource that lost a lock in a page', () => {
    const pages = announced((alert) => isNamed('Lost')(alert) || isNamed('Overlap')(alert)).filter(isPage);
    const named = pages.flatMap(({ added }) => added.map(({ resource }) => resource));
    expect([...night().truth.lost].filter((resource) => !named.includes(resource))).toEqual([]);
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

  it('pages by itself for slow work that loses its lock later', () => {
    expect(announced(({ resource }) => resource === SLOW).filter(isPage)).toMatchObject([
      { opens: true, alerts: [{ alertname: 'RedisLockLost', after_incident: 'false' }] },
    ]);
  });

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
    const pages = [...nights.values()].flatMap(({ messages }) => messages.filter(isPage));
    const names = pages.flatMap(({ added }) => added.map(({ alertname }) => alertname));
    expect(names).toEqual(expect.arrayContaining(['RedisLockRedisDown', 'RedisLockRedisRefusing']));
  });
});
