import { describe, it } from 'vitest';
import { listQueries, substitute } from '../../support/panel-queries.js';
import { expectOfRules, queryOf, type Shown, shows, WITHOUT_ALERTS } from './shown.js';

type Series = Record<string, string>;

const KEYS = 'Which keys are fullest, and how much more traffic can they take?';
const TO_SPLIT = 'Keys to split, and how busy they were at their peak';
const LEASES = 'Which lease should change?';
const TO_LENGTHEN = 'Leases to lengthen, and how much their longest hold used at most';

/** The ten minutes that are shown follow one minute of the same load. Each step is 30 s. */
const STEPS = 22;
const AT = { at: '11m10s' };

/** One value from step `from` until before step `to`. */
const during = (value: number, from = 0, to = STEPS + 1) =>
  [...Array(from).fill('_'), ...Array(to - from).fill(value), 'stale'].join(' ');

function one(name: string, labels: Record<string, string>, values = during(1)): Series {
  const all = Object.entries({ job: 'redis-lock', instance: 'a', store: 'default', ...labels });
  return {
    [`redis_lock_${name}{${all.map(([label, text]) => `${label}=${JSON.stringify(text)}`)}}`]: values,
  };
}

const merged = (parts: readonly Series[]): Series => Object.assign({}, ...parts);

function resource(name: string, { instance = 'a', kind = 'mutex', from = 0, to = STEPS + 1 } = {}): Series {
  return {
    ...one('resource_info', { instance, resource: name, kind }, during(1, from, to)),
    ...one('verdict', { instance, resource: name, reason: 'safe' }, during(100, from, to)),
  };
}

/** A lock `stock-1` belongs to the resource `stock`. */
function hot(lock: string, busy: number, more: HotOptions = {}): Series {
  const { instance = 'a', from = 0, to = STEPS + 1, holds = 50, contended = 0.5, key } = more;
  const labels = { instance, resource: lock.split('-')[0] ?? '', lock };
  const figures = { attempts: 100, holds, contended_ratio: contended };
  return merged([
    // Prometheus 2 repeats the last value of a rule that runs exactly at a half minute, as in promtool.
    one('hot_busy_ratio', labels, during(busy, from, to).replace('stale', '0 stale')),
    ...Object.entries(figures).map(([name, value]) => one(`hot_${name}`, labels, during(value, from, to))),
    key === undefined ? {} : one('hot_key_info', { ...labels, key }, during(1, to - 2, to)),
  ]);
}

type HotOptions = Partial<Record<'from' | 'to' | 'holds' | 'contended', number>> &
  Partial<Record<'instance' | 'key', string>>;

/** A test that passes if the hidden variable chooses exactly these locks. */
function ranks(fullest: readonly string[], name = 'fullest', choice = {}) {
  const variable = listQueries().find(({ where }) => where.endsWith(`/ ${name}`));
  return {
    expr: substitute(variable?.expr ?? '', { range: '10m', rateInterval: '2m', intervalMs: 60_000 }, choice),
    exp_samples: fullest.map((lock) => ({ labels: `{lock="${lock}"}`, value: 1 })),
  };
}

/** A test that passes if a panel has exactly these keys, with these values. */
function keysOf(place: string, values: Record<string, number>, choice = {}) {
  return {
    expr: `round(sum by (key) (${queryOf(place, choice).expr}), 0.01) # ${place}`,
    exp_samples: Object.entries(values).map(([key, value]) => ({
      labels: `{key=${JSON.stringify(key)}}`,
      value,
    })),
  };
}

function expectOf(series: Series, queries: readonly object[]): Promise<void> {
  const input = Object.entries(series).map(([name, values]) => ({ series: name, values }));
  return expectOfRules(input, queries, WITHOUT_ALERTS, AT);
}

const MEAN = `${KEYS} / Busy on average`;
const ODD_KEY = 'lock:"a" $1 $job {{lock}} <b>&\\';
/** Four of the twenty steps that are shown. */
const RUSH = { from: 6, to: 10 };

describe('the capacity dashboard’s panels of the busiest keys', () => {
  it.each([
    ['one exporter', ['a']],
    ['four sidecars, of which two publish keys', ['a', 'b', 'c', 'd']],
  ])(
    'rank the keys by busy share over the selected time range, without leader locks, with %s',
    async (_, instances) => {
      const parts = instances.flatMap((instance, at) => {
        const part = (lock: string, busy: number, key: string, more = {}) =>
          hot(lock, busy / instances.length, { instance, ...more, ...(at < 2 && { key }) });
        return [
          ...['stock', 'sale', 'mail'].map((name) => resource(name, { instance })),
          resource('boss', { instance, kind: 'leader' }),
          part('stock-1', 0.72, 'lock:stock:1'),
          part('mail-1', 0.4, ODD_KEY),
          part('sale-1', 0.95, 'lock:sale:1', RUSH),
          part('boss-1', 1, 'lock:boss'),
        ];
      });
      const choice = {
        fullest: ['stock-1', 'mail-1', 'sale-1'],
        high: ['stock-1', 'sale-1'],
        saturated: ['sale-1'],
        giving_up: [],
      };
      await expectOf(merged(parts), [
        ...Object.entries(choice).map(([name, locks]) => ranks(locks, name, choice)),
        keysOf(MEAN, { 'lock:stock:1': 0.72, [ODD_KEY]: 0.4, 'lock:sale:1': 0.19 }, choice),
        keysOf(TO_SPLIT, { 'lock:sale:1': 0.95 }, choice),
        keysOf('Busy share of the fullest keys', { 'lock:stock:1': 0.72, [ODD_KEY]: 0.4 }, choice),
        ...shows(
          {
            [`${KEYS} / Busy at its peak`]: { stock: 0.72, mail: 0.4, sale: 0.95 },
            [`${KEYS} / Can grow`]: { mail: 1.75 },
            [`${KEYS} / Advice`]: {
              stock: 'Nearly full: plan a split',
              mail: 'Below 70 %; failed calls not known',
              sale: 'Saturated: split this key, or shorten the work',
            },
          },
          choice,
        ),
      ]);
    },
  );

  it('list the top ten, plus a briefly saturated key and a key whose callers give up, but no rarely used key, long job or leader lock', async () => {
    const steady = Array.from({ length: 10 }, (_, n) => `stock-${n}`);
    const cold = Array.from({ length: 200 }, (_, n) =>
      hot(`stock-cold${n}`, 0.02, { from: n % 20, to: (n % 20) + 2 }),
    );
    const series = merged([
      resource('stock'),
      resource('boss', { kind: 'leader' }),
      ...steady.map((lock) => hot(lock, 0.3, { key: lock })),
      hot('stock-rush', 0.9, { ...RUSH, key: 'rush' }),
      hot('stock-burst', 0.05, { key: 'burst' }),
      one('hot_gave_up_calls', { resource: 'stock', lock: 'stock-burst' }, during(9)),
      hot('stock-job', 1, { ...RUSH, holds: 1 }),
      hot('boss-1', 1),
      hot('stock-leader', 1, { holds: 0 }),
      ...cold,
    ]);
    const fullest = [...steady, 'stock-rush', 'stock-burst'];
    await expectOf(series, [
      ranks(fullest),
      keysOf(
        MEAN,
        { ...Object.fromEntries(steady.map((key) => [key, 0.3])), rush: 0.18, burst: 0.05 },
        { fullest },
      ),
    ]);
  });

  it('show lock ids and mention --publish-hot-keys when no key is published', async () => {
    const shown = { 'id stock-1 (see --publish-hot-keys)': 0.9 };
    await expectOf({ ...resource('stock'), ...hot('stock-1', 0.9) }, [
      keysOf(MEAN, shown),
      keysOf(TO_SPLIT, shown, { saturated: ['stock-1'] }),
    ]);
  });

  it('show the lock id of an unpublished key beside the names of published keys', async () => {
    const series = { ...resource('stock'), ...hot('stock-1', 0.5), ...hot('stock-2', 0.2, { key: 'two' }) };
    await expectOf(series, [keysOf(MEAN, { 'id stock-1 (see --publish-hot-keys)': 0.5, two: 0.2 })]);
  });

  it('keep key names and busy shares after the exporter is replaced, and still omit a former leader lock', async () => {
    const [before, after] = [{ to: 12 }, { instance: 'b', from: 12 }];
    const series = merged([
      resource('stock', before),
      hot('stock-1', 0.6, { ...before, key: 'lock:stock:1' }),
      resource('boss', { to: 5 }),
      one('resource_info', { resource: 'boss', kind: 'leader' }, during(1, 5, 12)),
      hot('boss-1', 1, before),
      resource('stock', after),
      hot('stock-1', 0.6, after),
    ]);
    const fullest = ['stock-1'];
    await expectOf(series, [ranks(fullest), keysOf(MEAN, { 'lock:stock:1': 0.6 }, { fullest })]);
  });

  it('show one row for a lock whose key two exporters publish differently', async () => {
    const parts = ['a', 'b'].map((instance) => hot('stock-1', 0.3, { instance, key: `text of ${instance}` }));
    await expectOf(merged([resource('stock'), ...parts]), shows({ [MEAN]: { stock: 0.6 } }));
  });

  it('do not call a key saturated because of one long hold, or when no caller had to compete for it', async () => {
    const series = merged([
      ...['job', 'solo'].map((name) => resource(name)),
      hot('job-1', 1, { ...RUSH, holds: 1 }),
      hot('solo-1', 0.9, { contended: 0 }),
    ]);
    const advice = {
      job: 'One long hold: check that holder, if it is unusual',
      solo: 'Nearly full: plan a split',
    };
    await expectOf(series, [
      ranks([], 'saturated'),
      ...shows({ [`${KEYS} / Advice`]: advice, [TO_SPLIT]: 'none' }),
    ]);
  });
});

/** Holds that all use a share of their lease just below `upTo`, until the given step. */
function holds(name: string, upTo: number, { instance = 'a', kind = 'mutex', steps = STEPS } = {}): Series {
  const buckets = ['0.2', '0.25', '0.5', '0.6', '0.7', '0.8', '0.9', '0.95', '+Inf'].map((le) =>
    one(
      'lease_peak_use_ratio_bucket',
      { instance, resource: name, le },
      `0+${Number(le) < upTo ? 0 : 100}x${steps}`,
    ),
  );
  return merged([
    resource(name, { instance, kind }),
    ...buckets,
    one('hold_seconds_count', { instance, resource: name }, `0+100x${steps}`),
  ]);
}

const counter = (name: string, of: string) => one(`${name}_total`, { resource: of }, '0x9 1x12');

it('the capacity dashboard advises for each resource whether to lengthen its lease, renew earlier, investigate or keep it', async () => {
  const series = merged([
    holds('tight', 0.95, { steps: 8 }),
    holds('near', 0.7),
    holds('fits', 0.25),
    holds('pods', 0.25),
    holds('pods', 0.95, { instance: 'b' }),
    holds('renewed', 0.7),
    holds('late', 0.95),
    ...['renewed', 'late'].map((name) => counter('renewals', name)),
    holds('lost', 0.25),
    counter('lost', 'lost'),
    resource('expires'),
    counter('observed_unreported_expired', 'expires'),
    resource('unmeasured'),
    resource('throttle', { kind: 'cron' }),
    counter('observed_unreported_expired', 'throttle'),
    holds('boss', 0.95, { kind: 'leader' }),
  ]);
  const shown: Shown = {
    [`${LEASES} / Advice`]: {
      tight: 'Lengthen the lease, unless its slowest holder hung',
      pods: 'Lengthen the lease, unless its slowest holder hung',
      near: 'Lengthen the lease, unless its slowest holder hung',
      late: 'Renew earlier: the lease nearly runs out',
      lost: 'Locks expired or were lost: find out why',
      expires: 'Locks expired or were lost: find out why',
      renewed: 'Keep it: it fits',
      fits: 'Keep it: it fits',
    },
    [TO_LENGTHEN]: { tight: 0.95, pods: 0.95, near: 0.7 },
  };
  await expectOf(series, shows(shown));
});

it('without recording rules, the panels for keys to split and for leases to lengthen show no data, rather than "none"', async () => {
  const series = merged([holds('sale', 0.7), hot('sale-1', 0.96)]);
  const input = Object.entries(series).map(([name, values]) => ({ series: name, values }));
  await expectOfRules(input, shows({ [TO_SPLIT]: {}, [TO_LENGTHEN]: {} }), [], AT);
});
