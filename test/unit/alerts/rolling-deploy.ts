// A promtool test in which no alert may fire: a rolling deployment replaces 50 pods, each with its sidecar, within 25
// minutes. Every old and every new target fails one scrape. Clients drop their last events when they stop, new counters
// begin at 0, and a new sidecar is briefly unsure which holds are live.
import { stringify } from 'yaml';

const PODS = 50;
const FIRST_MINUTE = 60;
const DEPLOY_MINUTES = 25;
const LAST_MINUTE = 180;
const STOCK = ', store="main", resource="stock"';

/** Each series of a pod that is replaced at `minute`: metric, further labels, values of the old pod and of the new. */
function podSeries(minute: number) {
  const [before, after] = [minute - 1, LAST_MINUTE - minute];
  const steady = (old: string, fresh = old) => [`${old}x${before} stale`, `_x${minute} ${fresh}x${after}`];
  return [
    ['up', '', `1x${before - 1} 0x1 stale`, `_x${before} 0 1x${after}`],
    ['redis_lock_acquire_total', `${STOCK}, mode="wait"`, ...steady('0+10')],
    ['redis_lock_acquire_failures_total', `${STOCK}, mode="wait", reason="connection"`, ...steady('0')],
    ['redis_lock_lost_total', `${STOCK}, detected_by="deadline"`, ...steady('1', '0')],
    ['redis_lock_release_total', STOCK, ...steady('0+10')],
    ['redis_lock_holders', STOCK, ...steady('2')],
    ['redis_lock_unsure_holders', STOCK, ...steady('0', '2 0')],
    [
      'redis_lock_exporter_producer_dropped_total',
      ', reason="shutdown"',
      `0x${before - 1} 3 stale`,
      `_x${minute} 0x${after}`,
    ],
    ['redis_lock_exporter_seq_gaps_total', '', ...steady('0')],
  ];
}

function replacedPod(pod: number) {
  return [0, 1].flatMap((generation) =>
    podSeries(FIRST_MINUTE + (pod % DEPLOY_MINUTES)).map(([metric, labels, ...values]) => ({
      series: `${metric}{cluster="eu1", namespace="shop", job="redis-lock", instance="10.${generation + 1}.0.${pod + 1}:9722"${labels}}`,
      values: values[generation],
    })),
  );
}

export const ROLLING_DEPLOY = stringify(
  {
    rule_files: ['../alert-rules.yml'],
    evaluation_interval: '1m',
    tests: [
      {
        name: 'silent',
        interval: '1m',
        input_series: Array.from({ length: PODS }, (_, pod) => replacedPod(pod)).flat(),
        promql_expr_test: [55, 62, 70, 80, 90, 110, 150].map((minute) => ({
          expr: 'ALERTS{alertstate="firing"}',
          eval_time: `${minute}m`,
          exp_samples: [],
        })),
      },
    ],
  },
  { lineWidth: 0 },
);
