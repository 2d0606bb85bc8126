import { describe, expect, it } from 'vitest';
import type { Day, Finding } from '../../../../lab/fleet/day.js';
import { LOCKS, type Resource } from '../../../../lab/fleet/locks.js';
import { exitStatus, scoreDay } from '../../../../lab/fleet/score/score.js';
import { scoreText } from '../../../../lab/fleet/score/text.js';
import type { Notification } from '../../../support/webhook-receiver.js';
import { worker } from './reports.js';

const LATE = ['order', 'report', 'stock', 'cart'] as const;

function alert(path: string, name: string, resource?: string, second = 60): Notification {
  const labels = { alertname: `RedisLock${name}`, ...(resource && { resource }) };
  const status = 'firing';
  return {
    path,
    atMs: second * 1000,
    status,
    receiver: '',
    groupKey: '',
    alerts: [{ status, labels, annotations: {}, startsAt: `${second}`, fingerprint: '' }],
  };
}

function finding(resource: Resource): Finding {
  const hold = { isGrantSeen: true, sinceUs: 30e6 };
  return {
    id: resource,
    kind: 'lost',
    key: `${LOCKS[resource].prefix}1`,
    foundAtMs: 42_000,
    hold,
    paging: { pages: true },
  };
}

/** Four locks are lost at second 40, and each pages at second 60. The lists begin with `order`. */
const PERFECT: Day = {
  variant: { script: 'smoke', cache: 'none', trace: 'auto' },
  redisVersion: '7.0.15',
  startedMs: 0,
  endedMs: 100_000,
  failoversMs: [],
  workers: [
    ...LATE.map((resource) => worker(resource, ['acquire', 30], ['release', 42, 'gone'])),
    { ...worker('sync', ['acquire', 30]), exitedMs: 31_000 },
    worker('leader', ['acquire', 0], ['renew', 50]),
    worker('cleanup', ['acquire', 0], ['release', 3]),
    worker('resend', ['acquire', 0]),
  ],
  problems: [],
  notifications: LATE.map((resource) => alert('/page', 'Lost', resource)),
  findings: LATE.map(finding),
  verdicts: [],
  exporterCpuSeconds: 5,
  commandsPerSecond: { exporter: 100, others: 300 },
  load: 1,
};

const scoreWith = (change: Partial<Day>) => scoreDay({ ...PERFECT, ...change });
const withAlert = (extra: Notification) => scoreWith({ notifications: [...PERFECT.notifications, extra] });
const otherPages = PERFECT.notifications.slice(1);
const otherWorkers = PERFECT.workers.slice(1);

describe('the fleet lab’s scoring of lost locks', () => {
  it('passes a run in which every loss pages', () => {
    const score = scoreDay(PERFECT);
    expect(exitStatus(score)).toBe(0);
    const text = scoreText(PERFECT, score);
    expect(text).toContain('| scripted losses that paged | 4 of 4 |');
    expect(text).toContain('paged after 20 s');
    expect(text).toContain('5.0 % of a core');
  });

  it.each<[string, Partial<Day>]>([
    ['a finding without a page', { notifications: otherPages }],
    ['a page without a finding', { findings: PERFECT.findings.slice(1) }],
    ['a ticket', { notifications: [...otherPages, alert('/ticket', 'LikelyLost', 'order')] }],
    ["a failover's page", { notifications: [...otherPages, alert('/page', 'Failover')] }],
  ])('fails a run in which a late holder causes only %s', (_name, change) => {
    const score = scoreWith(change);
    expect(score.scriptedLosses.filter(({ page }) => !page)).toMatchObject([{ resource: 'order' }]);
    expect(exitStatus(score)).toBe(1);
  });

  it('accepts a page for a lock dropped in a failover only if the page names the resource', () => {
    const workers = [...otherWorkers, worker('order', ['acquire', 30], ['release', 35, 'gone'])];
    const notifications = [...otherPages, alert('/page', 'Failover')];
    expect(exitStatus(scoreWith({ workers, notifications, failoversMs: [32_000] }))).toBe(1);
    notifications.push(...PERFECT.notifications);
    expect(exitStatus(scoreWith({ workers, notifications, failoversMs: [32_000] }))).toBe(0);
  });

  it('counts a late holder that never comes back as missed, but does not fail the run', () => {
    const workers = [...otherWorkers, { ...worker('order', ['acquire', 30]), exitedMs: 50_000 }];
    const score = scoreWith({ workers, notifications: otherPages });
    expect(scoreText(PERFECT, score)).toContain('| 3 of 4 |');
    expect(exitStatus(score)).toBe(0);
  });

  it.each([
    ['fails a run whose verdict is still safe long after a loss', 0, 80_000, 1],
    ['accepts a verdict that is still safe just after a loss', 0, 50_000, 0],
    ['accepts a safe verdict for a time range without the loss', 45_000, 80_000, 0],
  ])('%s', (_name, sinceAtMs, atMs, status) => {
    const resources = [{ resource: 'lock:cart', answer: 'safe' }];
    expect(exitStatus(scoreWith({ verdicts: [{ sinceAtMs, atMs, resources }] }))).toBe(status);
  });
});

describe('in the fleet lab’s score, a RedisLockMassLost page', () => {
  const massPage = alert('/page', 'MassLost');
  const fifth = worker('seat', ['acquire', 30], ['release', 42, 'gone']);
  const day: Day = {
    ...PERFECT,
    workers: [...PERFECT.workers, fifth],
    notifications: [...otherPages, massPage],
  };

  it('is justified only if five resources lost a lock shortly before', () => {
    expect(scoreDay(day).falseAlerts).toEqual([]);
    expect(withAlert(massPage).falseAlerts).toHaveLength(1);
    const longAfter = alert('/page', 'MassLost', undefined, 600);
    expect(scoreDay({ ...day, notifications: [longAfter] }).falseAlerts).toHaveLength(1);
  });

  it('does not replace the page for an individual loss', () => {
    expect(scoreText(day, scoreDay(day))).toContain('| scripted losses that paged | 3 of 5 |');
    expect(exitStatus(scoreWith({ notifications: otherPages }))).toBe(1);
  });
});

describe('the fleet lab’s scoring of alerts', () => {
  it.each([
    ['a page before the loss', alert('/page', 'Lost', 'order', 35)],
    ['a page for a killed holder', alert('/page', 'Lost', 'sync')],
    ['a page for a resource that is no lock', alert('/page', 'Lost', 'session')],
    ['a page for the healthy clean-up job', alert('/page', 'AcquireFailing', 'cleanup-lock')],
    ['a ticket for the healthy leader', alert('/ticket', 'WatchdogRunaway', 'leader-lock')],
    ['a ticket for the throttle, which expires by design,', alert('/ticket', 'LocksExpired', 'resend')],
    ['a ticket about the exporter itself', alert('/ticket', 'NotTraced')],
  ])('counts %s as a false alert', (_name, extra) => {
    expect(withAlert(extra).falseAlerts).toHaveLength(1);
    expect(exitStatus(withAlert(extra))).toBe(1);
  });

  it('accepts a ticket for a killed holder’s expired lock', () => {
    expect(withAlert(alert('/ticket', 'LocksExpired', 'sync')).falseAlerts).toEqual([]);
  });

  it('counts a repeated notification once', () => {
    expect(withAlert({ ...alert('/page', 'Lost', 'order'), atMs: 90_000 }).alerts).toHaveLength(4);
  });

  it('counts both the finding and the page as false if the lock was not really lost', () => {
    const score = scoreWith({ findings: [finding('sync')], notifications: [alert('/page', 'Lost', 'sync')] });
    expect(score.falseAlerts).toHaveLength(1);
    expect(score.falseFindings).toHaveLength(1);
  });
});

it.each<[string, Partial<Day>]>([
  ['a step failed', { problems: ['A step failed'] }],
  ['a scripted loss did not happen', { workers: otherWorkers }],
  ['the throttle was never used', { workers: PERFECT.workers.slice(0, -1) }],
  ['the leader really lost its lock', { workers: [...otherWorkers, worker('leader', ['acquire', 0])] }],
])('a fleet lab run exits with status 2, as invalid, if %s', (_name, change) => {
  expect(exitStatus(scoreWith(change))).toBe(2);
});
