import { expect, it } from 'vitest';
import type { LossFacts } from '../../../../contract/loss-cause.js';
import { explainLoss } from '../../../../exporter/findings/explain-loss.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import { type SeenAround, showFinding } from '../../../../exporter/findings/shown-finding.js';

/** The lease runs from second 100 to second 110. */
const LOSS = {
  by: 'deadline',
  sinceGrantMs: 10_000,
  leaseMs: 10_000,
  leaseAgeMs: 10_000,
  loopDelayMs: 0,
} as const;
const MEASURED = {
  slow_work: {},
  pause: { pauseMs: 9000 },
  renewal_failed: { watchdog: true, renewalError: 'connection' },
  deleted: { by: 'check', leaseMs: 10_001 },
} as const;
const span = (fromS: number, untilS: number) => ({ fromMs: fromS * 1000, untilMs: untilS * 1000 });
const incident = (kind: 'restart' | 'outage', atMs: number) => [{ kind, atMs, seenMs: atMs }];

function explain(facts: Partial<LossFacts>, seen: Partial<SeenAround>, endMs = 10_000) {
  const loss = { ...LOSS, ...facts };
  const lost = {
    kind: 'lost',
    resource: 'stock',
    lock: '',
    holder: NOBODY,
    loss,
    goneUs: undefined,
  } as const;
  const around = { lostMs: 110_000, transitMs: 0, incidents: [], ...seen };
  const finding = showFinding(lost, { id: '1', store: 'default', foundAtMs: 0 });
  const shown = explainLoss(
    { ...finding, work: { endMs, hadOtherHolder: false }, seen: { measured: loss, around } },
    [],
  );
  const { cause, failover, stallMs, stalledNode, hasRestarted } = shown;
  return { cause, failover, stallMs, stalledNode, hasRestarted };
}

it.each<[string, keyof typeof MEASURED, Partial<SeenAround>, endS?: number, renewalError?: string]>([
  ['slow work during a failover', 'slow_work', { failover: span(102, 108) }],
  ['slow work after a stall', 'slow_work', { stall: span(101, 108) }, 111],
  ['slow work that goes on long after a stall', 'slow_work', { stall: span(105, 112) }, 140],
  ['a pause during a stall', 'pause', { stall: span(101, 112) }],
  ['a cut connection during a short stall', 'renewal_failed', { stall: span(104, 106) }],
  ['a cut connection well before a stall', 'renewal_failed', { stall: span(114, 120) }],
  ['a refused renewal during a stall', 'renewal_failed', { stall: span(101, 112) }, 110, 'no_permission'],
  [
    'slow work after its sidecar was cut off',
    'slow_work',
    { cutOff: { ...span(101, 108), seenMs: 107_000 } },
    111,
  ],
  [
    'a cut connection whose sidecar is cut off too',
    'renewal_failed',
    { cutOff: { ...span(101, 112), seenMs: 107_000 } },
  ],
  [
    'slow work just before its sidecar was cut off',
    'slow_work',
    { cutOff: { ...span(108, 125), seenMs: 115_000 } },
    111,
  ],
  ['a deleted key before a failover', 'deleted', { failover: span(130, 135) }],
  ['a deleted key after a failover', 'deleted', { failover: span(80, 95) }],
])('%s is not blamed on Redis', (_, cause, seen, endS = 110, renewalError = undefined) => {
  const facts = { ...MEASURED[cause], ...(renewalError && { renewalError }) };
  expect(explain(facts, seen, (endS - 100) * 1000)).toEqual({ cause });
});

it.each([
  [-2000, 'slow_work'],
  [-200, 'stall'],
  [200, 'stall'],
])('work that ends %i ms after the exporter has seen a stall end gets the cause %s', (afterMs, cause) => {
  expect(explain({}, { stall: span(105, 115) }, 15_000 + afterMs)).toEqual({ cause, stallMs: 10_000 });
});

it.each([
  ['within the outage', 113_000, { hasRestarted: true }],
  ['long before the lease', 50_000, {}],
])('a stall is marked as a restart only if Redis started in it: %s', (_name, startedMs, marked) => {
  const seen = { stall: span(102, 114), incidents: incident('restart', startedMs) };
  expect(explain(MEASURED.renewal_failed, seen)).toEqual({ cause: 'stall', stallMs: 12_000, ...marked });
});

it.each([
  ['outage', {}],
  ['restart', { hasRestarted: true }],
] as const)(
  'an exporter without a watch blames unanswered renewals on the %s that it noticed',
  (kind, more) => {
    const seen = { incidents: incident(kind, 105_000) };
    expect(explain(MEASURED.renewal_failed, seen)).toEqual({ cause: 'stall', ...more });
  },
);

it('a sidecar that could not reach Redis at the end of the lease says that the work may have waited', () => {
  expect(explain({}, { cutOff: { ...span(100, 113), seenMs: 107_000 } }, 12_000)).toEqual({
    cause: 'slow_work',
    stallMs: 13_000,
  });
});

it.each([
  ['deleted', {}],
  ['restart', { isServerInDoubt: true }],
])('a restart just after a key was found missing gives the cause %s with %o', (cause, server) => {
  const facts = { ...MEASURED.deleted, pauseMs: 0, ...server };
  expect(explain(facts, { incidents: incident('restart', 111_000) })).toEqual({ cause });
});

it('names the node of a Cluster that stalled', () => {
  const stall = { ...span(102, 114), node: '10.0.0.7:6379' };
  expect(explain(MEASURED.renewal_failed, { stall })).toMatchObject({ stalledNode: stall.node });
});

it.each([
  ['at once', {}],
  ['only after the pause', { lostMs: 115_000, transitMs: 5000 }],
])('a pause of writes is a stall since the last renewal, if the loss arrives %s', (_name, arrival) => {
  const seen = { stall: span(112, 115), ...arrival };
  expect(explain(MEASURED.renewal_failed, seen)).toEqual({ cause: 'stall', stallMs: 15_000 });
});
