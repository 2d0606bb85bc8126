import { describe, it } from 'vitest';
import { PROMETHEUS_REASONS, REASONS, type ReasonCode } from '../../../exporter/model/reasons.js';
import { expectOfRules, type Shown, shows, WITHOUT_ALERTS } from './shown.js';

type Series = Readonly<Record<string, string>>;

const JOB = 'job="redis-lock"';
const at = (resource: string) => `${JOB},instance="a",store="default",resource="${resource}"`;
const inputOf = (all: Series) => Object.entries(all).map(([series, values]) => ({ series, values }));

const says = (resource: string, reason: ReasonCode): Series => ({
  [`redis_lock_resource_info{${at(resource)},kind="mutex"}`]: '1x20',
  [`redis_lock_verdict{${at(resource)},reason="${reason}"}`]: `${REASONS[reason].rank}x20`,
});
const alert = (name: string, more = 'store="default",resource="stock",severity="warning"'): Series => ({
  [`ALERTS{alertname="RedisLock${name}",alertstate="firing",page="false",${JOB},${more}}`]: '1x20',
});
const calls = (failedPerScrape: number): Series => ({
  [`redis_lock_acquire_total{${at('stock')},mode="wait"}`]: '0+10x20',
  [`redis_lock_acquire_failures_total{${at('stock')},mode="wait",reason="wait_limit"}`]: `0+${failedPerScrape}x20`,
});

const SAFE = REASONS.safe.text;
const HEALTHY = { ...says('stock', 'safe'), ...says('mail', 'safe') };
const EXPIRED = { ...says('stock', 'safe'), ...says('mail', 'expired') };

/** The status, and what the tile and the table say of `stock`, which is the only resource with a problem. */
function pointsTo(reason: keyof typeof PROMETHEUS_REASONS): Shown {
  const { text } = PROMETHEUS_REASONS[reason];
  return {
    Status: text,
    'Where, and why?': { stock: text.replace('Needs attention: ', '') },
    'Resources / Status': { stock: text, mail: SAFE },
  };
}

describe('the overview while a ticket is open', () => {
  it.each<[string, Series, Shown]>([
    [
      'names a resource whose calls still fail',
      { ...HEALTHY, ...alert('AcquireFailureRateHigh'), ...calls(3) },
      pointsTo('failure_warning'),
    ],
    [
      'names a resource whose failures are over',
      { ...HEALTHY, ...alert('AcquireFailureRateHigh'), ...calls(0) },
      pointsTo('failure_ticket'),
    ],
    [
      'names a resource whose full key has a quiet minute',
      { ...HEALTHY, ...alert('HotLockSaturated') },
      pointsTo('saturation_ticket'),
    ],
    ['names a job between its runs', { ...HEALTHY, ...alert('LastHoldNearLease') }, pointsTo('lease_ticket')],
    [
      'names a job whose pods are all gone',
      { ...says('mail', 'safe'), ...alert('LastHoldNearLease') },
      pointsTo('lease_ticket'),
    ],
    [
      'names the resource of any other ticket',
      { ...HEALTHY, ...alert('NotAcquired') },
      pointsTo('other_ticket'),
    ],
    [
      'needs attention for a ticket about the whole store, and blames no resource',
      { ...HEALTHY, ...alert('CannotPage', 'store="default",severity="warning"') },
      { Status: PROMETHEUS_REASONS.other_ticket.text, 'Resources / Status': { stock: SAFE, mail: SAFE } },
    ],
    [
      'ignores a note',
      { ...HEALTHY, ...alert('ContentionHigh', 'store="default",resource="stock",severity="info"') },
      { Status: SAFE, 'Where, and why?': {} },
    ],
    [
      'puts a doubt of the present above the tickets about the past',
      { ...EXPIRED, ...alert('LastHoldNearLease'), ...alert('HotLockSaturated') },
      { Status: REASONS.expired.text },
    ],
    [
      'shows the present problem of a resource instead of its earlier run',
      { ...says('stock', 'no_expiry'), ...alert('LastHoldNearLease') },
      { 'Resources / Status': { stock: REASONS.no_expiry.text } },
    ],
    [
      'puts calls that still fail above a doubt',
      { ...EXPIRED, ...alert('AcquireFailureRateHigh'), ...calls(3) },
      { Status: PROMETHEUS_REASONS.failure_warning.text },
    ],
    [
      'puts a loss above calls that still fail',
      { ...says('stock', 'lost'), ...alert('AcquireFailureRateHigh'), ...calls(3) },
      { 'Resources / Status': { stock: REASONS.lost.text } },
    ],
  ])('%s', async (_, series, shown) => {
    await expectOfRules(inputOf(series), shows(shown), WITHOUT_ALERTS);
  });
});

const bucket = (le: string) => `redis_lock_lease_peak_use_ratio_bucket{${at('stock')},le="${le}"}`;
const COUNT = `redis_lock_lease_peak_use_ratio_count{${at('stock')}}`;

describe('the overview after a job has got a longer lease', () => {
  const sidecar = {
    ...says('stock', 'safe'),
    [`redis_lock_store_info{${JOB},instance="a",store="default",mode="held"}`]: '1x20',
    [`redis_lock_resource_source_info{${at('stock')},source="client"}`]: '1x20',
  };

  it.each([
    ['in the same process', '1x15 2x4'],
    ['after a restart of its sidecar', '1x12 0x2 1x4'],
  ])('shows only the lease that its first healthy run used, %s', async (_, all) => {
    const holds = {
      [bucket('0.25')]: '0x20',
      [bucket('0.31')]: '0x15 1x4',
      [bucket('0.8')]: '0x15 1x4',
      [bucket('0.9')]: all,
      [bucket('+Inf')]: all,
      [COUNT]: all,
    };
    const shown = shows({ Status: SAFE, 'Resources / Lease used': { stock: 0.31 } });
    await expectOfRules(inputOf({ ...sidecar, ...holds }), shown, WITHOUT_ALERTS);
  });
});

it('the lasting ticket of a CronJob keeps its team after the last sidecar is gone', async () => {
  // Each run has a pod of its own, which is scraped twice. They end in the minutes 1 and 61.
  const run = (pod: string, before: string): Series => {
    const labels = at('stock').replace('"a"', `"${pod}"`);
    const [once, never] = [`${before} 0 1 stale`, `${before} 0 0 stale`];
    return {
      [`redis_lock_resource_info{${labels},team="jobs"}`]: `${before} 1 1 stale`,
      [`redis_lock_release_total{${labels}}`]: once,
      [`redis_lock_hold_lease_ratio_count{${labels},renewed="false"}`]: once,
      [`redis_lock_hold_lease_ratio_bucket{${labels},renewed="false",le="0.8"}`]: never,
      [`redis_lock_lease_peak_use_ratio_bucket{${labels},le="0.8"}`]: never,
      [`redis_lock_lease_peak_use_ratio_bucket{${labels},le="0.9"}`]: once,
      [`redis_lock_lease_peak_use_ratio_bucket{${labels},le="+Inf"}`]: once,
    };
  };
  const open = {
    expr: 'count by (team) (count_over_time(ALERTS{alertname="RedisLockLastHoldNearLease"}[100m]) >= 200)',
    exp_samples: [{ labels: '{team="jobs"}', value: 1 }],
  };
  const runs = { ...run('first', '_'), ...run('second', '_x121') };
  await expectOfRules(inputOf(runs), [open], ['alert-rules.yml'], { at: '3h' });
});
