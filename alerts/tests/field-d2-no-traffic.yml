# 0 / 0. Silent without traffic; fires with failures only, and when all calls fail.
# Symptom: a ratio of 0/0 with no traffic fires or flaps. prometheus/prometheus#597; slok/sloth#133; etcd-io/etcd#10629; nuwa-protocol/x402-exec#69
rule_files:
  - ../alert-rules.yml
evaluation_interval: 1m
tests:
  - name: "quiet, then all fail"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x200"
      - series: 'redis_lock_acquire_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="wait"}'
        values: "0x20 0+30x60"
      - series: 'redis_lock_acquire_failures_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="wait", reason="connection"}'
        values: "0x20 0+30x60"
    promql_expr_test:
      - expr: "ALERTS"
        eval_time: 20m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples:
          - labels: '{alertname="RedisLockAcquireFailing"}'
            value: 1
  - name: "the failures have no series yet"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x200"
      - series: 'redis_lock_acquire_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="wait"}'
        values: "0+30x60"
    promql_expr_test:
      - expr: "ALERTS"
        eval_time: 50m
        exp_samples: []
  - name: "the quiet part after a fault ends it"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x200"
      - series: 'redis_lock_acquire_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="wait"}'
        values: "0+30x30 900x80"
      - series: 'redis_lock_acquire_failures_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="wait", reason="connection"}'
        values: "0+30x30 900x80"
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="RedisLockAcquireFailing"}'
            value: 1
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 70m
        exp_samples: []
