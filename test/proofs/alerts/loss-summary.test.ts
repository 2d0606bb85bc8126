import { expect, it } from 'vitest';
import { alertsOf } from '../../unit/alerts/shipped.js';
import { failedCases } from './promtool-batch.js';

const AT = { job: 'redis-lock', store: 'main', resource: 'stock' };
const rank = (labels: string, values: string) => ({
  series: `redis_lock_recent_loss_rank{job="redis-lock",store="main",resource="stock",${labels}}`,
  values,
});
const SLOW = rank('kind="lost",instance="a",holder_service="shop",cause_text="slow"', '_ 120');
const NAMED = ' in service shop. Likely cause: slow';

/** The alert, the series, the minute, and the text after the fixed part of the summary. */
const CASES: Record<string, [string, object[], number, string]> = {
  'a pod that was scraped once, at the end of the page': ['Lost', [SLOW], 35, NAMED],
  'the loss of an earlier page': ['Lost', [{ ...SLOW, values: '_ 120x15' }], 38, ''],
  'a cause that was withdrawn': ['Lost', [SLOW, rank('kind="lost",instance="a"', '_ _ 121')], 9, ''],
  'an exporter that knows less': ['Overrun', [SLOW, rank('kind="overrun",instance="b"', '_ 65x9')], 9, NAMED],
  'an overlap before a later loss': [
    'Overlap',
    [SLOW, rank('kind="overlap",holder_service="mail"', '90')],
    9,
    ' in service mail',
  ],
};

it('the summary of a page describes its best known loss, even after the pod is gone', async () => {
  const cases = Object.entries(CASES).map(([name, [alert, series, minute, details]]) => {
    const { summary = '' } =
      alertsOf('alert-rules.yml').find((rule) => rule.alert === `RedisLock${alert}`)?.annotations ?? {};
    const expected = `[stock] ${/end \}\}([^{]+)/.exec(summary)?.[1]}${details}`;
    const exp_alerts = [{ exp_labels: AT, exp_annotations: { summary: expected } }];
    const open = { series: 'open{job="redis-lock",store="main",resource="stock"}', values: '1x60' };
    const alert_rule_test = [{ eval_time: `${minute}m`, alertname: alert, exp_alerts }];
    const tests = [{ interval: '1m', input_series: [open, ...series], alert_rule_test }];
    return {
      name,
      rules: [{ alert, expr: 'open', labels: {}, annotations: { summary } }],
      test: JSON.stringify({ rule_files: ['../alert-rules.yml'], tests }),
    };
  });
  expect(await failedCases(cases, 1)).toEqual([]);
});
