import { expect, it } from 'vitest';
import { incidentCause } from '../../../../exporter/store/losses/incident-cause.js';

/** The lease runs from second 100 to second 110. */
const LOSS = {
  by: 'deadline',
  sinceGrantMs: 10_000,
  leaseMs: 10_000,
  leaseAgeMs: 10_000,
  loopDelayMs: 0,
} as const;
const span = (fromS: number, untilS: number) => ({ fromMs: fromS * 1000, untilMs: untilS * 1000 });

it.each([
  { name: 'slow work during a failover', cause: 'slow_work', failover: span(102, 108) },
  { name: 'slow work after a stall', cause: 'slow_work', stall: span(101, 108), endS: 111 },
  { name: 'slow work that goes on long after a stall', cause: 'slow_work', stall: span(105, 112), endS: 140 },
  { name: 'a pause during a stall', cause: 'pause', stall: span(101, 112) },
  { name: 'a cut connection during a short stall', cause: 'renewal_failed', stall: span(104, 106) },
  {
    name: 'a refused renewal during a stall',
    cause: 'renewal_failed',
    renewalError: 'no_permission',
    stall: span(101, 112),
  },
  { name: 'a deleted key before a failover', cause: 'deleted', failover: span(130, 135) },
  { name: 'a deleted key after a failover', cause: 'deleted', failover: span(80, 95) },
])('$name is not blamed on Redis', ({ cause, stall, failover, endS = 110, renewalError }) => {
  const lost = {
    cause,
    loss: { ...LOSS, renewalError },
    lostMs: 110_000,
    work: { endMs: (endS - 100) * 1000 },
  };
  expect(incidentCause(lost, { stall, failover, incidents: { has: () => false } })).toEqual({});
});

it.each([
  [-2000, 'slow_work'],
  [-200, 'stall'],
  [200, 'stall'],
])('work that ends %i ms after the exporter has seen a stall end gets the cause %s', (afterMs, cause) => {
  const loss = { by: 'deadline', sinceGrantMs: 10_000, leaseMs: 10_000, loopDelayMs: 0 } as const;
  const lost = { cause: 'slow_work', loss, lostMs: 110_000, work: { endMs: 15_000 + afterMs } } as const;
  const seen = { stall: span(105, 115), failover: undefined, incidents: { has: () => false } };
  expect(incidentCause(lost, seen)).toEqual({ cause, stallMs: 10_000 });
});

it.each([
  ['within the outage', 113_000, { hasRestarted: true }],
  ['long before the lease', 50_000, {}],
])('a stall is marked as a restart only if Redis started in it: %s', (_name, startedMs, marked) => {
  const lost = { cause: 'renewal_failed', loss: { ...LOSS, renewalError: 'connection' }, lostMs: 110_000 };
  const has = (kind: string, { fromMs, untilMs }: ReturnType<typeof span>) =>
    kind === 'restart' && fromMs <= startedMs && startedMs <= untilMs;
  const seen = { stall: span(102, 114), failover: undefined, incidents: { has } };
  expect(incidentCause(lost, seen)).toEqual({ cause: 'stall', stallMs: 12_000, ...marked });
});

it.each([
  ['the central exporter', 'outage', { cause: 'stall' }],
  ['a sidecar, which may be cut off with its pod,', 'outage', {}],
  ['a sidecar', 'restart', { cause: 'stall', hasRestarted: true }],
])('whether %s blames Redis for unanswered renewals after it noticed an %s', (exporter, noticed, found) => {
  const loss = {
    by: 'deadline',
    sinceGrantMs: 3000,
    leaseMs: 3000,
    loopDelayMs: 0,
    renewalError: 'connection',
  } as const;
  const seen = {
    incidents: { has: (kind: string) => kind === noticed },
    stall: undefined,
    failover: undefined,
    isSidecar: exporter.includes('sidecar'),
  };
  expect(incidentCause({ cause: 'renewal_failed', loss, lostMs: 10_000 }, seen)).toEqual(found);
});

it.each([
  [true, { stalledNode: '10.0.0.7:6379' }],
  [false, {}],
])('a stall names its node only in a Cluster: %s', (isCluster, named) => {
  const loss = { by: 'deadline', sinceGrantMs: 3000, leaseMs: 3000, loopDelayMs: 0 } as const;
  const stall = { fromMs: 7500, untilMs: 12_000, node: '10.0.0.7:6379' };
  const seen = { incidents: { has: () => false }, stall, failover: undefined, isCluster };
  const found = incidentCause({ cause: 'renewal_failed', loss, lostMs: 10_000 }, seen);
  expect(found).toEqual({ cause: 'stall', stallMs: 4500, ...named });
});
