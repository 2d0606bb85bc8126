// A company's day: the real client and exporters play healthy uses and problems in virtual time, a real Prometheus
// evaluates the default rules, and a model of Alertmanager applies the shipped routes.
import { beforeAll, describe, expect, it } from 'vitest';
import { sum } from '../../../exporter/model/basics.js';
import { LEVELS } from '../../../exporter/model/reasons.js';
import { HOUR, MINUTE, SECOND, START_MS, timeText } from '../../simulation/clock.js';
import { timesOf } from '../../support/history.js';
import { APPS, LENGTH_MS, type Use } from './apps.js';
import { type Day, playDay } from './day.js';
import { HEALTHY } from './healthy.js';
import { notificationsOf } from './notifications.js';
import { wordsOf } from './overview.js';
import {
  BUSY_PROBLEMS,
  CALL_PROBLEMS,
  CURE_MS,
  DAY,
  endOfRun,
  PROBLEMS,
  QUIET_PROBLEMS,
  RECURRING_PROBLEMS,
  STALL_PROBLEMS,
} from './problems.js';
import { STEPS } from './rules.js';

/** In the background of CI this may get hardly any CPU for half an hour. */
const RUN_LIMIT_MS = 3_600_000;
/** A scrape and an evaluation after a run. */
const NOTICE_MS = 2 * MINUTE;
const { COMPANY_LAYOUT, COMPANY_SEED = 'company' } = process.env;
const LAYOUT = COMPANY_LAYOUT === 'one-exporter' ? 'one exporter' : 'sidecars';

let day: Day;
beforeAll(async () => {
  day = await playDay({ layout: LAYOUT, seed: COMPANY_SEED });
}, RUN_LIMIT_MS);

const casesOf = <T extends Use>(uses: Readonly<Record<string, T>>) =>
  Object.entries(uses).map(([resource, use]) => [use.what, resource, use] as const);
const msOf = (atS: number) => atS * SECOND - START_MS;

const notified = (resource?: string) =>
  notificationsOf(day.messages, resource).map(({ atMs, alerts }) => `${timeText(atMs)} ${alerts}`);

/** The evaluations at which a ticket about the resource is open, in Unix seconds. */
function openAt(resource: string): number[] {
  const tickets = day.alerts.filter(({ labels }) => labels.resource === resource && labels.page !== 'true');
  return timesOf(STEPS).filter((atS) => tickets.some(({ firing }) => firing.has(atS)));
}

const lastOpenMs = (resource: string) => msOf(openAt(resource).at(-1) ?? STEPS.start);

/** The first few of these times, for the message of a failure. */
const firstOf = (times: readonly number[]) => times.slice(0, 5).map((atS) => timeText(msOf(atS)));

describe(`the traffic, with ${LAYOUT}`, () => {
  it('reaches Prometheus from every use', () => {
    expect(day.seen.holds).toEqual(expect.arrayContaining(Object.keys({ ...HEALTHY, ...PROBLEMS })));
  });

  it('has the busy keys of healthy uses among the hot keys, where a ticket could find them', () => {
    const busy = ['clean', 'outbox', 'ledger', 'queue', 'migration', 'tickets', 'reindex', 'backup'];
    expect(day.seen.hot).toEqual(expect.arrayContaining(busy));
  });

  it('loses one lock', () => {
    const losses = Object.entries(day.outcomes).flatMap(([name, { lost }]) => (lost ? [[name, lost]] : []));
    expect(losses).toEqual([['import', 1]]);
  });

  it.each([
    ['sale', 0.1, 0.2],
    ['tenant', 0.3, 0.4],
  ])('lets the calls of %s time out at a share between %d and %d', (resource, least, most) => {
    const outcomes = day.outcomes[resource] ?? {};
    const share = (outcomes.timeout ?? 0) / sum(Object.values(outcomes));
    expect(share).toBeGreaterThan(least);
    expect(share).toBeLessThan(most);
  });
});

describe('notifications', () => {
  it.each(casesOf(HEALTHY))('are not sent for %s', (_, resource) => {
    expect(notified(resource)).toEqual([]);
  });

  it('are not sent about a store or an exporter, although pods come and go', () => {
    expect(notified()).toEqual([]);
  });

  it.each(casesOf(PROBLEMS))('are sent once or twice for %s', (_, resource) => {
    expect(notified(resource).length, notified(resource).join('\n')).toBeOneOf([1, 2]);
  });

  it.each([
    // Its page explains the ticket for failing calls.
    ['booking', ['RedisLockAcquireFailing']],
    ['tenant', ['RedisLockAcquireFailureRateHigh']],
    ['import', ['RedisLockLost']],
    ['sync', ['RedisLockLastHoldNearLease']],
    ['feed', ['RedisLockLastHoldNearLease']],
  ])('about %s are only %j, with pages and tickets counted', (resource, names) => {
    expect(notificationsOf(day.messages, resource).flatMap(({ alerts }) => alerts)).toEqual(names);
  });

  it.each(casesOf(RECURRING_PROBLEMS))(
    'come at most once a day for the lasting ticket of %s',
    (_, resource) => {
      // Here every message counts that lists the ticket, whatever caused it. The first is about the first run alone.
      const minutes = day.messages
        .filter(({ alerts }) =>
          alerts.some((alert) => alert.resource === resource && alert.subject === 'lease'),
        )
        .map(({ minute }) => minute)
        .slice(1);
      const early = minutes.filter(
        (minute, at) => Math.round(minute - (minutes[at - 1] ?? -Infinity)) < DAY / MINUTE,
      );
      expect(early).toEqual([]);
    },
  );

  it('name RedisLockHotLockSaturated for a full key', () => {
    const names = notificationsOf(day.messages, 'sale').flatMap(({ alerts }) => alerts);
    expect(names).toContainEqual(expect.stringContaining('HotLockSaturated'));
  });

  it.each(casesOf(RECURRING_PROBLEMS))('name only one alert for %s', (_, resource) => {
    const names = notificationsOf(day.messages, resource).flatMap(({ alerts }) => alerts);
    expect([...new Set(names)]).toEqual([expect.stringContaining('NearLease')]);
  });

  // Slow holds that begin after a silence are a job's at first.
  it.each(casesOf({ ...STALL_PROBLEMS, ...QUIET_PROBLEMS }))(
    'name each alert at most once for %s',
    (_, resource) => {
      expect(notificationsOf(day.messages, resource).flatMap(({ alerts }) => alerts)).toBeOneOf([
        ['RedisLockHoldNearLease'],
        ['RedisLockLastHoldNearLease', 'RedisLockHoldNearLease'],
      ]);
    },
  );
});

describe('a ticket', () => {
  const closedBetween = (resource: string, fromMs: number, untilMs: number) => {
    const open = new Set(openAt(resource));
    return firstOf(
      timesOf(STEPS).filter((atS) => msOf(atS) >= fromMs && msOf(atS) < untilMs && !open.has(atS)),
    );
  };

  it.each(casesOf({ ...STALL_PROBLEMS, ...QUIET_PROBLEMS }).filter(([, resource]) => resource !== 'quote'))(
    'stays open through quiet hours, and after the traffic has stopped, for %s',
    (_, resource, { app }) => {
      const fromMs = APPS[app].fromMs + (resource === 'statement' ? 60 : 45) * MINUTE;
      expect(closedBetween(resource, fromMs, LENGTH_MS)).toEqual([]);
    },
  );

  it('ends when a later P99 shows the cure', () => {
    expect(closedBetween('quote', APPS.site.fromMs + 45 * MINUTE, CURE_MS)).toEqual([]);
    expect(lastOpenMs('quote')).toBeLessThan(CURE_MS + 20 * MINUTE);
  });

  it.each(casesOf(CALL_PROBLEMS))(
    'is open from minute 45 to the end of %s, and then ends',
    (_, resource, { app }) => {
      const { fromMs, untilMs } = APPS[app];
      expect(closedBetween(resource, fromMs + 45 * MINUTE, untilMs)).toEqual([]);
      expect(lastOpenMs(resource)).toBeLessThan(untilMs + HOUR);
    },
  );

  it.each(casesOf(RECURRING_PROBLEMS))(
    'stays open after the second run of %s',
    (_, resource, { repeatedMs }) => {
      expect(closedBetween(resource, repeatedMs + NOTICE_MS, LENGTH_MS)).toEqual([]);
    },
  );

  it('ends about a day after the last run that was near its lease', () => {
    expect(closedBetween('mail', endOfRun(1) + NOTICE_MS, endOfRun(1) + DAY)).toEqual([]);
    expect(lastOpenMs('mail')).toBeLessThan(endOfRun(1) + DAY + 1.75 * HOUR);
  });

  it('is not opened by the healthy run after a cure', () => {
    expect(lastOpenMs('feed')).toBeLessThan(HOUR);
  });

  it.each([
    ['one slow run', 'sync'],
    ['one loss', 'import'],
  ])('does not last for an hour after %s, which notifies once', (_, resource) => {
    expect(lastOpenMs(resource)).toBeLessThan(endOfRun(3));
    expect(notified(resource)).toHaveLength(1);
  });
});

describe('the overview', () => {
  /** The status may follow a ticket by one evaluation. */
  const dueAt = (resource: string) =>
    openAt(resource).filter((atS, at, all) => all[at - 1] === atS - STEPS.step);
  const rankOf = (resource: string, atS: number) => day.overview.table.get(resource)?.get(atS) ?? 0;
  const namedAt = (atS: number) =>
    [...day.overview.where].filter(([, ranks]) => ranks.has(atS)).map(([name]) => name);

  it.each(casesOf(PROBLEMS))('points to %s while its ticket is open', (_, resource) => {
    const { status, filtered } = day.overview;
    const wrong = (isRight: (rank: number, atS: number) => boolean) =>
      firstOf(dueAt(resource).filter((atS) => !isRight(rankOf(resource, atS), atS)));
    const isOutranked = (rank: number, atS: number) =>
      namedAt(atS).filter((other) => rankOf(other, atS) >= rank).length === 3;
    expect({
      table: wrong((rank) => rank >= LEVELS.risk && !wordsOf(rank).startsWith('Not known')),
      status: wrong((rank, atS) => (status.get('')?.get(atS) ?? 0) >= Math.max(rank, LEVELS.risk)),
      where: wrong((rank, atS) => namedAt(atS).includes(resource) || isOutranked(rank, atS)),
      filtered: wrong((rank, atS) => filtered.get(resource)?.get(atS) === rank),
    }).toEqual({ table: [], status: [], where: [], filtered: [] });
  });

  it.each(casesOf(BUSY_PROBLEMS))(
    'ranks %s above a ticket about a run of many hours ago',
    (_, resource, { app }) => {
      const lastsMs = resource in STALL_PROBLEMS ? APPS[app].untilMs : Infinity;
      const hidden = dueAt(resource).filter(
        (atS) => msOf(atS) < lastsMs && rankOf(resource, atS) <= rankOf('mail', atS),
      );
      expect(firstOf(hidden)).toEqual([]);
    },
  );

  it.each(casesOf(STALL_PROBLEMS))('ranks %s like a job once its traffic has stopped', (_, resource) => {
    const atS = dueAt('mail').findLast((atS) => msOf(atS) < 25 * HOUR) ?? 0;
    expect(wordsOf(rankOf(resource, atS))).toBe(wordsOf(rankOf('mail', atS)));
  });
});
