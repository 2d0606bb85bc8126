# Generated from alerts/source/proofs/ by `npm run alerts`; the tests compare. Do not edit.
# A reload fails in minute 70: no success in the window from minute 72 on, for 10 minutes. One succeeds in minute 100.
rule_files:
  - ../alert-rules.yml
evaluation_interval: 1m
group_eval_order:
  - redis-lock-alerts-events
  - redis-lock-alerts-expiries
  - redis-lock-alerts-redis
  - redis-lock-alerts-states
  - redis-lock-alerts-holders
  - redis-lock-alerts-leases
  - redis-lock-alerts-renewals
  - redis-lock-alerts-calls
  - redis-lock-alerts-coverage
  - redis-lock-alerts-exporter
  - redis-lock-alerts-no-page
tests:
  - name: fires, and not before its time
    interval: 1m
    input_series:
      - series: redis_lock_exporter_config_last_reload_successful{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 0x29 1x50
    alert_rule_test:
      - eval_time: 68m
        alertname: RedisLockReloadFailed
        exp_alerts: []
      - eval_time: 80m
        alertname: RedisLockReloadFailed
        exp_alerts: []
      - eval_time: 83m
        alertname: RedisLockReloadFailed
        exp_alerts:
          - exp_labels:
              cluster: eu1
              namespace: shop
              job: redis-lock
              instance: 10.0.0.1:9722
              severity: warning
              page: "false"
              signal: state
              subject: exporter
            exp_annotations:
              summary: A redis-lock-exporter refused its new settings
              description: "Exporter 10.0.0.1:9722 (job redis-lock): the last reload failed, so the old settings are still in force. Stores that were added are not monitored, and the exporter may not start again with these settings. Fix the faults that its log names."
              runbook_url: https://runbooks.example.com/redis-lock/RedisLockReloadFailed.md
              dashboard_url: https://grafana.example.com/d/redis-lock-exporter?var-cluster=eu1&var-namespace=shop&var-job=redis-lock&var-instance=10.0.0.1%3A9722
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 99m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", severity="warning", page="false", signal="state", subject="exporter"}
            value: 1
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
  - name: "fires: another exporter took its settings"
    interval: 1m
    input_series:
      - series: redis_lock_exporter_config_last_reload_successful{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 0x79 1
      - series: redis_lock_exporter_config_last_reload_successful{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.2:9722"}
        values: 1x150
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 83m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", severity="warning", page="false", signal="state", subject="exporter"}
            value: 1
  - name: fires across a failed scrape
    interval: 1m
    input_series:
      - series: redis_lock_exporter_config_last_reload_successful{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 0x8 stale 0x19 1x50
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 83m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", severity="warning", page="false", signal="state", subject="exporter"}
            value: 1
  - name: fires without a label cluster
    interval: 1m
    input_series:
      - series: redis_lock_exporter_config_last_reload_successful{namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 0x29 1x50
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 83m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", severity="warning", page="false", signal="state", subject="exporter"}
            value: 1
  - name: "silent: settings that are fixed within eight minutes"
    interval: 1m
    input_series:
      - series: redis_lock_exporter_config_last_reload_successful{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 0x7 1x72
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockReloadFailed", alertstate="firing"}
        eval_time: 149m
        exp_samples: []
