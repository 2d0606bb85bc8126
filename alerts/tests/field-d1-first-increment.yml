# increase() cannot see a counter born at 1. The exporter shows 0 first (first increments are held back), so the first event fires,
# once; a restart alone fires nothing, a restart with a new event fires again.
# Symptom: increase() misses the first event: the series is born at 1. prometheus/prometheus#1673, #13570; JiRaska/open-bank-oss#4396; aptible/supercronic#83; prometheus/client_js#63
rule_files:
  - ../alert-rules.yml
evaluation_interval: 1m
tests:
  - name: "the first event of a series that did not exist"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x200"
      - series: 'redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", detected_by="deadline"}'
        values: "_x6 0 1x80"
      - series: 'redis_lock_release_not_owned_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", cause="expired"}'
        values: "_x6 0 1x80"
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="RedisLockLost"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 45m
        exp_samples: []
  - name: "the restart of the exporter is no event"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x200"
      - series: 'redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", detected_by="deadline"}'
        values: "_x6 0 1x20 stale 0x60"
      - series: 'redis_lock_release_not_owned_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", cause="expired"}'
        values: "_x6 0 1x20 stale 0x60"
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="RedisLockLost"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 45m
        exp_samples: []
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 80m
        exp_samples: []
  - name: "1, restart, 1: the second event fires too"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x200"
      - series: 'redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", detected_by="deadline"}'
        values: "0x5 1x50 0 1x60"
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="RedisLockLost"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 50m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 58m
        exp_samples:
          - labels: '{alertname="RedisLockLost"}'
            value: 1
