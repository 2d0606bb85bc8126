# Leader election: 97 of 100 tries a minute find the lock held, one leader renews for three days, busy all the time.
# The control is the same load without the policy: two alerts tell that a policy is missing.
rule_files:
  - ../alert-rules.yml
evaluation_interval: 10m
tests:
  - name: "silent for three days"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x4320"
      - series: 'redis_lock_acquire_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="try"}'
        values: "0+100x4320"
      - series: 'redis_lock_acquire_failures_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="try", reason="contended"}'
        values: "0+97x4320"
      - series: 'redis_lock_acquire_retries_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0x4320"
      - series: 'redis_lock_renewals_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+6x4320"
      - series: 'redis_lock_renewal_failures_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", reason="connection"}'
        values: "0x4320"
      - series: 'redis_lock_oldest_hold_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+60x4320"
      - series: 'redis_lock_oldest_renewed_hold_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+60x4320"
      - series: 'redis_lock_troubled_keys{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", reason="stuck"}'
        values: "1x4320"
      - series: 'redis_lock_latest_expiry_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "30+60x4320"
      - series: 'redis_lock_sample_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main"}'
        values: "0+60x4320"
      - series: 'redis_lock_observed_renewals_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+3x4320"
      - series: 'redis_lock_hot_busy_ratio{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", lock="0123456789abcdef"}'
        values: "1x4320"
      - series: 'redis_lock_hot_attempts{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", lock="0123456789abcdef"}'
        values: "100x4320"
      - series: 'redis_lock_up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", reason="ok"}'
        values: "1x4320"
      - series: 'redis_lock_resource_info{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="leader", page="true", expiry="optional"}'
        values: "1x4320"
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1h
        exp_samples: []
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 12h
        exp_samples: []
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 24h
        exp_samples: []
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 48h
        exp_samples: []
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 72h
        exp_samples: []
  - name: "control: without kind leader it is seen"
    interval: 1m
    input_series:
      - series: 'up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}'
        values: "1x200"
      - series: 'redis_lock_acquire_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="try"}'
        values: "0+100x180"
      - series: 'redis_lock_acquire_failures_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", mode="try", reason="contended"}'
        values: "0+97x180"
      - series: 'redis_lock_acquire_retries_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0x180"
      - series: 'redis_lock_renewals_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+6x180"
      - series: 'redis_lock_renewal_failures_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", reason="connection"}'
        values: "0x180"
      - series: 'redis_lock_oldest_hold_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+60x180"
      - series: 'redis_lock_oldest_renewed_hold_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+60x180"
      - series: 'redis_lock_troubled_keys{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", reason="stuck"}'
        values: "1x180"
      - series: 'redis_lock_latest_expiry_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "30+60x180"
      - series: 'redis_lock_sample_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main"}'
        values: "0+60x180"
      - series: 'redis_lock_observed_renewals_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock"}'
        values: "0+3x180"
      - series: 'redis_lock_hot_busy_ratio{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", lock="0123456789abcdef"}'
        values: "1x180"
      - series: 'redis_lock_hot_attempts{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", lock="0123456789abcdef"}'
        values: "100x180"
      - series: 'redis_lock_up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", reason="ok"}'
        values: "1x180"
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3h
        exp_samples:
          - labels: '{alertname="RedisLockContentionHigh"}'
            value: 1
          - labels: '{alertname="RedisLockWatchdogRunaway"}'
            value: 1
