// Tests of the ticket that stays open while a job keeps coming near its lease. They last for days, so they are written
// in steps of five minutes, and not as a `Proof`.

import { AT_RESOURCE, type Line, type Sample } from './lines.js';
import { inputSeries, testFile } from './proof-files.js';

const STEP_MINUTES = 5;
const HOUR = 60;
const LENGTH_MINUTES = 54 * HOUR;

/** The minute in which a run ends, and the share of its lease that it used. */
type Run = readonly [minute: number, use: number];

function linesOf(runs: readonly Run[]): Line[] {
  const line = (metric: string, labels: object, value: (ended: readonly Run[]) => Sample): Line => ({
    metric: `redis_lock_${metric}`,
    labels: { ...AT_RESOURCE, ...labels },
    values: Array.from({ length: LENGTH_MINUTES / STEP_MINUTES }, (_, step) =>
      value(runs.filter(([minute]) => minute <= step * STEP_MINUTES)),
    ),
  });
  const upTo = (bound: number) => (ended: readonly Run[]) => ended.filter(([, use]) => use <= bound).length;
  return [
    ...[0.8, 0.9, 1.001, 1.05].map((le) => line('lease_peak_use_ratio_bucket', { le: `${le}` }, upTo(le))),
    line('lease_peak_use_ratio_bucket', { le: '+Inf' }, upTo(Infinity)),
    line('hold_lease_ratio_bucket', { renewed: 'false', le: '0.8' }, upTo(0.8)),
    line('hold_lease_ratio_count', { renewed: 'false' }, upTo(Infinity)),
    line('release_total', {}, upTo(Infinity)),
    line('last_hold_lease_ratio', {}, (ended) => ended.at(-1)?.[1] ?? '_'),
  ];
}

/** @param openAt whether the ticket is open, by the hour */
function test(name: string, runs: readonly Run[], openAt: Readonly<Record<number, boolean>>): object {
  return {
    name,
    interval: `${STEP_MINUTES}m`,
    input_series: inputSeries(linesOf(runs)),
    promql_expr_test: Object.entries(openAt).map(([hour, isOpen]) => ({
      expr: 'count(ALERTS{alertname="RedisLockLastHoldNearLease", alertstate="firing"})',
      eval_time: `${Number(hour) * HOUR}m`,
      exp_samples: isOpen ? [{ labels: '{}', value: 1 }] : [],
    })),
  };
}

const slow = (hour: number): Run => [hour * HOUR, 0.86];
const lost = (hour: number): Run => [hour * HOUR, 1.1];

export const LASTING_TICKET = testFile(
  'The second run near its lease within 25 hours keeps the ticket open for 25 hours.',
  [
    test('fires, and not before its time', [slow(1), slow(25), [49 * HOUR, 0.3]], {
      1.25: true,
      2: false,
      24: false,
      26: true,
      50: true,
      51: false,
    }),
    test('fires: runs 25 minutes apart', [slow(1), [85, 0.86]], { 3: true }),
    test('silent: runs ten minutes apart are one spell', [slow(1), [70, 0.86]], { 3: false }),
    test('silent: two runs that are over a day apart', [slow(1), slow(28)], { 29: false }),
    test('silent: a slow run, and then a loss', [slow(1), lost(3)], { 4: false }),
    test('silent: a loss, and then a slow run', [lost(1), slow(3)], { 4: false }),
  ],
  STEP_MINUTES,
);
