import { expect, it } from 'vitest';
import { EVENTS_MISSING_RULE } from '../../../exporter/model/missing-events.js';
import { alertsOf } from '../../unit/alerts/shipped.js';
import { failedCases } from './promtool-batch.js';

const STORE = 'job="redis-lock",store="main"';
const AT = { job: 'redis-lock', store: 'main', resource: 'stock' };
const rank = (kind: string, service: string, labels = '', values = '1x30') => ({
  series: `redis_lock_recent_service_rank{${STORE},resource="stock",kind="${kind}",holder_service="${service}",${labels}}`,
  values,
});
const pod = (kind: string, name: string, values?: string) =>
  rank(kind, 'shop', `holder_instance="${name}"`, values);
const exporter = (labels: string) => ({
  series: `redis_lock_store_info{${STORE},${labels}}`,
  values: '1x30',
});

/** The alert, its label `sign`, the series, and the end of the text in minute 20. */
type Case = [alert: string, sign: string | undefined, series: object[], end: string];

const SUMMARIES: Record<string, Case> = {
  'a reason that is commonest only over all pods': [
    'AcquireFailing',
    undefined,
    [
      rank('failure', 'mail', 'reason="wait_limit"', '3x30'),
      ...['a', 'b'].map((name) => rank('failure', 'shop', `reason="no_auth",instance="${name}"`, '2x30')),
    ],
    ' in service shop, in service mail. Commonest reason: no_auth (wrong password)',
  ],
  'a hidden service': [
    'AcquireFailureRateHigh',
    undefined,
    [rank('failure', '', 'reason="busy"')],
    '. Commonest reason: busy',
  ],
  'many services': [
    'HotLockSaturated',
    undefined,
    [...'abcde'].map((name, at) => rank('wait', name, '', `${at}x30`)),
    ' in service e, in service d, in service c and more',
  ],
  'the newest hang first, and no early one': [
    'WatchdogRunaway',
    'further_hold',
    [pod('hang', 'old'), pod('hang', 'new', '2x30'), pod('early_hang', 'other')],
    ' in service shop on new, in service shop on old',
  ],
  'a hang that is early for its sidecar': [
    'WatchdogRunaway',
    'oldest_hold',
    [pod('early_hang', 'a'), rank('wait', 'mail')],
    ' in service shop on a',
  ],
  'a holder that gave up': ['WatchdogRunaway', 'max_hold', [pod('max_hold', 'a')], ' in service shop on a'],
  'a key without expiry': ['WithoutExpiry', undefined, [pod('no_expiry', 'a')], ' in service shop on a'],
  'missing events, beside those that a sidecar gets': [
    'EventsMissing',
    undefined,
    [
      `${EVENTS_MISSING_RULE}{${STORE},resource="stock"}`,
      `redis_lock_missing_events_info{${STORE},resource="stock",holder_service="shop"}`,
      `redis_lock_missing_events_info{${STORE},resource="mail",holder_service="mail"}`,
    ].map((series) => ({ series, values: '1x30' })),
    ' in service shop',
  ],
  'many renewals': ['WatchdogRunaway', 'renewals', [rank('renewals', 'shop')], ' in service shop'],
  ...Object.fromEntries(
    Object.entries({
      HoldNearLease: 'near_lease',
      LastHoldNearLease: 'near_lease',
      NotAcquired: 'run',
      FenceRegression: 'fence_regression',
      DuplicateExecution: 'duplicate',
      SplitBrain: 'split_brain',
    }).map(([alert, kind]): [string, Case] => [
      `${alert} after its pod is gone`,
      [alert, undefined, [rank(kind, 'shop', '', '1 stale')], ' in service shop'],
    ]),
  ),
};

const WAITS = rank('wait', 'shop', 'instance="a",pod="shop-1"');
const DESCRIPTIONS: Record<string, Case> = {
  'one exporter': ['HotLockSaturated', undefined, [WAITS, exporter('instance="a",mode="sweep"')], ''],
  'a sidecar': [
    'HotLockSaturated',
    undefined,
    [WAITS, exporter('instance="a",mode="held"')],
    ' See the calls on the dashboard, or in the sidecar of pod shop-1.',
  ],
  'a sidecar outside Kubernetes': [
    'AcquireFailing',
    undefined,
    [rank('failure', 'shop', 'instance="a"'), exporter('instance="a",mode="held"')],
    ' See the calls on the dashboard, or in the sidecar at a.',
  ],
};

/** Fills in the part of an annotation that begins with its query. */
function failing(annotation: string, cases: Record<string, Case>) {
  const files = Object.entries(cases).map(([name, [alert, sign, series, end]]) => {
    const { annotations = {} } =
      alertsOf('alert-rules.yml').find(
        (rule) => rule.alert === `RedisLock${alert}` && rule.labels.sign === sign,
      ) ?? {};
    const text = annotations[annotation]?.replace(/^.*?(?=\{\{ range )/, '.') ?? '';
    const open = { series: `open{${STORE},resource="stock"}`, values: '1x30' };
    const exp_alerts = [{ exp_labels: AT, exp_annotations: { text: `.${end}` } }];
    const alert_rule_test = [{ eval_time: '20m', alertname: alert, exp_alerts }];
    const tests = [{ interval: '1m', input_series: [open, ...series], alert_rule_test }];
    return {
      name,
      rules: [{ alert, expr: 'open', labels: {}, annotations: { text } }],
      test: JSON.stringify({ rule_files: ['../alert-rules.yml'], tests }),
    };
  });
  return failedCases(files, 1);
}

it('a summary names the services that have its problem, with the reason of failed calls and the pod of a hang', async () => {
  expect(await failing('summary', SUMMARIES)).toEqual([]);
});

it('the description of an alert about calls says where to look if a sidecar counts them', async () => {
  expect(await failing('description', DESCRIPTIONS)).toEqual([]);
});
