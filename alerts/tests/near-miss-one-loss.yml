# The watch sees an overrun in minute 20, and the application reports the same loss ten minutes later. RedisLockOverrun
# explains both reports, so no other alert may open, also when it ends.
rule_files:
  - ../alert-rules.yml
evaluation_interval: 1m
tests:
  - name: an overrun explains the later reports of its loss
    interval: 1m
    input_series:
      - series: redis_lock_resource_listed{job="redis-lock", instance="exporter", store="main", resource="stock"}
        values: 1x100
      - series: redis_lock_resource_info{job="redis-lock", instance="exporter", store="main", resource="stock", kind="mutex", page="true"}
        values: 1x100
      - series: redis_lock_overruns_total{job="redis-lock", instance="exporter", store="main", resource="stock"}
        values: 0x19 1x80
      - series: redis_lock_lost_total{job="redis-lock", instance="shop", role="application", store="main", resource="stock", detected_by="release"}
        values: 0x29 1x70
      - series: redis_lock_release_not_owned_total{job="redis-lock", instance="shop", role="application", store="main", resource="stock", cause="expired"}
        values: 0x29 1x70
      - series: up{job="redis-lock", instance="exporter"}
        values: 1x100
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 31m
        exp_samples:
          - { labels: '{}', value: 1 }
      - expr: count_over_time(ALERTS{alertname!="RedisLockOverrun"}[100m])
        eval_time: 100m
        exp_samples: []
