# One process serves stores of different modes. Each alert names the store that has the fault, and no other.
rule_files:
  - ../alert-rules.yml
evaluation_interval: 1m
tests:
  - name: "one Redis is dead, and another store loses a lock of a resource with the same name"
    interval: 1m
    input_series:
      - series: 'up{job="redis-lock", instance="exporter"}'
        values: "1x30"
      - series: 'redis_lock_store_info{job="redis-lock", instance="exporter", store="a", mode="sweep"}'
        values: "1x30"
      - series: 'redis_lock_up{job="redis-lock", instance="exporter", store="a", reason="ok"}'
        values: "1x4 stale"
      - series: 'redis_lock_sample_timestamp_seconds{job="redis-lock", instance="exporter", store="a"}'
        values: "0+60x4 240x25"
      - series: 'redis_lock_up{job="redis-lock", instance="exporter", store="a", reason="connection"}'
        values: "_x5 0x25"
      - series: 'redis_lock_store_info{job="redis-lock", instance="exporter", store="b", mode="held"}'
        values: "1x30"
      - series: 'redis_lock_up{job="redis-lock", instance="exporter", store="b", reason="ok"}'
        values: "1x30"
      - series: 'redis_lock_sample_timestamp_seconds{job="redis-lock", instance="exporter", store="b"}'
        values: "0+60x30"
      - series: 'redis_lock_store_info{job="redis-lock", instance="exporter", store="c", mode="off"}'
        values: "1x30"
      - series: 'redis_lock_lost_total{job="redis-lock", instance="exporter", store="a", resource="stock", detected_by="deadline"}'
        values: "0x30"
      - series: 'redis_lock_lost_total{job="redis-lock", instance="exporter", store="b", resource="stock", detected_by="deadline"}'
        values: "0x14 1x15"
      - series: 'redis_lock_resource_info{job="redis-lock", instance="exporter", store="a", resource="stock", page="false"}'
        values: "1x30"
      - series: 'redis_lock_resource_info{job="redis-lock", instance="exporter", store="b", resource="stock", page="true"}'
        values: "1x30"
    promql_expr_test:
      - expr: 'count by (alertname, store, instance) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: []
      - expr: 'count by (alertname, store, instance) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="RedisLockRedisDown", store="a"}'
            value: 1
          - labels: '{alertname="RedisLockLost", store="b"}'
            value: 1
      - expr: 'count by (store, page) (ALERTS{alertname="RedisLockLost"})'
        eval_time: 20m
        exp_samples:
          - labels: '{store="b", page="true"}'
            value: 1
  - name: "reloads remove a store, add one, and start the counters of a third again"
    interval: 1m
    input_series:
      - series: 'up{job="redis-lock", instance="exporter"}'
        values: "1x30"
      - series: 'redis_lock_store_info{job="redis-lock", instance="exporter", store="removed", mode="sweep"}'
        values: "1x9 stale"
      - series: 'redis_lock_up{job="redis-lock", instance="exporter", store="removed", reason="ok"}'
        values: "1x9 stale"
      - series: 'redis_lock_sample_timestamp_seconds{job="redis-lock", instance="exporter", store="removed"}'
        values: "0+60x9 stale"
      - series: 'redis_lock_watching{job="redis-lock", instance="exporter", store="removed", reason="ok"}'
        values: "1x9 stale"
      - series: 'redis_lock_store_info{job="redis-lock", instance="exporter", store="added", mode="sweep"}'
        values: "_x10 1x20"
      - series: 'redis_lock_up{job="redis-lock", instance="exporter", store="added", reason="ok"}'
        values: "_x11 1x19"
      - series: 'redis_lock_sample_timestamp_seconds{job="redis-lock", instance="exporter", store="added"}'
        values: "_x11 660+60x19"
      - series: 'redis_lock_up{job="redis-lock", instance="exporter", store="added", reason="starting"}'
        values: "_x10 0 stale"
      - series: 'redis_lock_watching{job="redis-lock", instance="exporter", store="added", reason="starting"}'
        values: "_x10 0 stale"
      - series: 'redis_lock_watching{job="redis-lock", instance="exporter", store="added", reason="ok"}'
        values: "_x11 1x19"
      - series: 'redis_lock_store_info{job="redis-lock", instance="exporter", store="changed", mode="sweep"}'
        values: "1x30"
      - series: 'redis_lock_up{job="redis-lock", instance="exporter", store="changed", reason="ok"}'
        values: "1x30"
      - series: 'redis_lock_sample_timestamp_seconds{job="redis-lock", instance="exporter", store="changed"}'
        values: "0+60x30"
      - series: 'redis_lock_lost_total{job="redis-lock", instance="exporter", store="changed", resource="stock", detected_by="deadline"}'
        values: "7x9 0x20"
    promql_expr_test:
      - expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])'
        eval_time: 30m
        exp_samples: []
