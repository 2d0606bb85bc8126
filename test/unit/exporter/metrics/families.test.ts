import { describe, expect, it } from 'vitest';
import { createFamilies, type Family } from '../../../../exporter/metrics/families.js';

const COMMON = {
  help: 'Help.',
  unit: 'count',
  sources: ['client'],
  created: 'eager',
  labels: ['group', 'word'],
} as const;
const TABLE = {
  counter: { ...COMMON, type: 'counter' },
  own: { ...COMMON, type: 'counter', sources: [] },
  gauge: { ...COMMON, type: 'gauge' },
  histogram: { ...COMMON, type: 'histogram', labels: ['group'], buckets: [1, 5] },
} as const;
const BAD_VALUES = [Number.NaN, -1, -Number.MIN_VALUE, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];

function setUp(holdMs = 0) {
  let nowMs = 1000;
  const refused: string[] = [];
  const families = createFamilies(TABLE, {
    clock: { monoMs: () => nowMs, wallMs: () => nowMs },
    store: 'orders',
    firstIncrementHoldMs: holdMs,
    onRefused: (family) => refused.push(family.replace('redis_lock_', '')),
  });
  /** The values of all lines. */
  const show = (family: Family): number[] =>
    family.all().flatMap((series) => series.collect(nowMs).map(({ value }) => value));
  return { ...families, refused, show, advance: (ms: number) => (nowMs += ms) };
}

describe('the first-increment hold, which delays the value of a new series,', () => {
  it('shows a new counter as 0 for exactly the hold time, and then with all increments made meanwhile', () => {
    const { counter, show, advance } = setUp(60_000);
    const series = counter.series('default', 'x');
    series.inc();
    advance(59_999);
    series.inc();
    expect(show(counter)).toEqual([0]);
    advance(1);
    expect(show(counter)).toEqual([2]);
    series.inc();
    expect(show(counter)).toEqual([3]);
  });

  it('shows all buckets, the sum and the count of a new histogram as 0 until it ends', () => {
    const { histogram, show, advance } = setUp(60_000);
    histogram.series('default').observe(2);
    expect(show(histogram)).toEqual([0, 0, 0, 0, 0]);
    advance(60_000);
    expect(show(histogram)).toEqual([0, 1, 1, 2, 1]);
  });

  it('is timed from the creation of each series, not of its metric', () => {
    const { counter, show, advance } = setUp(60_000);
    counter.series('default', 'early').inc();
    advance(60_000);
    counter.series('default', 'late').inc();
    expect(show(counter)).toEqual([1, 0]);
  });

  it('does not apply to gauges or the exporter’s own metrics, and is disabled by a hold time of 0', () => {
    const { gauge, own, show } = setUp(60_000);
    const off = setUp(0);
    gauge.series('default', 'x').set(7);
    own.series('default', 'x').inc();
    off.counter.series('default', 'x').inc();
    expect([gauge, own, off.counter].map(show)).toEqual([[7], [1], [1]]);
  });
});

describe('invalid metric values', () => {
  it.each(BAD_VALUES)('a counter rejects %d and keeps counting', (bad) => {
    const { counter, refused, show } = setUp();
    const series = counter.series('default', 'x');
    for (const amount of [2, bad, 3]) series.inc(amount);
    expect(show(counter)).toEqual([5]);
    expect(refused).toEqual(['counter']);
  });

  it.each(BAD_VALUES)('a histogram rejects %d without changing its sum or its count', (bad) => {
    const { histogram, refused, show } = setUp();
    const series = histogram.series('default');
    for (const value of [0.5, bad, 9]) series.observe(value);
    expect(show(histogram)).toEqual([1, 1, 2, 9.5, 2]);
    expect(refused).toEqual(['histogram']);
  });

  it.each(BAD_VALUES)('a gauge rejects %d and keeps its last value', (bad) => {
    const { gauge, refused, show } = setUp();
    const series = gauge.series('default', 'x');
    expect([series.set(4), series.set(bad)]).toEqual([true, false]);
    expect(show(gauge)).toEqual([4]);
    expect(refused).toEqual(['gauge']);
  });

  it('a counter rejects an increment that would overflow it to infinity', () => {
    const { counter, show } = setUp();
    const series = counter.series('default', 'x');
    for (let times = 0; times < 2; times += 1) series.inc(Number.MAX_VALUE);
    expect(show(counter)).toEqual([Number.MAX_VALUE]);
  });

  it('a counter rejects a string instead of concatenating it', () => {
    const { counter, show } = setUp();
    const series = counter.series('default', 'x');
    series.inc(1);
    series.inc('191' as unknown as number);
    expect(show(counter)).toEqual([1]);
  });
});

describe('the series of a metric', () => {
  it('are the same object for the same label values', () => {
    const { counter } = setUp();
    expect(counter.series('a', 'b')).toBe(counter.series('a', 'b'));
    expect(counter.all()).toHaveLength(1);
  });

  // prometheus/client_js#682.
  it('stay distinct when a label value contains a comma or a quote', () => {
    const { counter } = setUp();
    const values = [
      ['x,owner:y', 'z'],
      ['x', 'owner:y,z'],
      ['x","y', 'z'],
      ['x', 'y","z'],
      ['', 'x'],
      ['x', ''],
    ];
    for (const value of values) counter.series(...value);
    expect(counter.all()).toHaveLength(values.length);
  });

  it('accept label values such as __proto__ and constructor', () => {
    const { counter, show } = setUp();
    for (const name of ['__proto__', 'constructor', 'hasOwnProperty', 'toString']) {
      counter.series('default', name).inc();
    }
    expect(show(counter)).toEqual([1, 1, 1, 1]);
    expect(counter.all()[0]?.collect(0)[0]?.sharedLabels).toEqual({ group: 'default', word: '__proto__' });
  });

  it('throw for a wrong number of label values', () => {
    const { counter } = setUp();
    expect(() => counter.series('default')).toThrow('group, word');
  });
});

it('the "store" label of each series is filled in with the configured store name', () => {
  const settings = {
    clock: { monoMs: () => 0, wallMs: () => 0 },
    store: 'orders',
    firstIncrementHoldMs: 0,
    onRefused: () => {},
  };
  const row = { ...TABLE.counter, labels: ['store', 'resource', 'word'], seeds: [['x'], ['y']] } as const;
  const { counter } = createFamilies({ counter: row }, settings);
  counter.seed('stock');
  expect(counter.all().flatMap((series) => series.collect(0))).toEqual([
    { sharedLabels: { store: 'orders', resource: 'stock', word: 'x' }, value: 0 },
    { sharedLabels: { store: 'orders', resource: 'stock', word: 'y' }, value: 0 },
  ]);
});

describe('publishing all series of a gauge at once', () => {
  it('replaces the previous series', () => {
    const { gauge, show } = setUp();
    gauge.publish([
      { values: ['a', 'x'], value: 1 },
      { values: ['a', 'y'], value: 2 },
    ]);
    gauge.publish([{ values: ['a', 'y'], value: 4 }]);
    expect(show(gauge)).toEqual([4]);
  });

  it('omits a series whose value is NaN, and reports the rejection', () => {
    const { gauge, show, refused } = setUp();
    gauge.publish([
      { values: ['a', 'x'], value: Number.NaN },
      { values: ['a', 'y'], value: 2 },
    ]);
    expect(show(gauge)).toEqual([2]);
    expect(refused).toEqual(['gauge']);
  });
});
