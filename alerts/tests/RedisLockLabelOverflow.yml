# Generated from alerts/source/proofs/ by `npm run alerts`; the tests compare. Do not edit.
# Once is enough; it stays visible for half an hour.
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
      - series: redis_lock_exporter_label_overflow_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", label="resource"}
        values: 0x69 1x80
    alert_rule_test:
      - eval_time: 68m
        alertname: RedisLockLabelOverflow
        exp_alerts: []
      - eval_time: 83m
        alertname: RedisLockLabelOverflow
        exp_alerts: []
      - eval_time: 86m
        alertname: RedisLockLabelOverflow
        exp_alerts:
          - exp_labels:
              cluster: eu1
              namespace: shop
              job: redis-lock
              severity: warning
              page: "false"
              signal: state
              subject: events
              label: resource
            exp_annotations:
              summary: 'Too many names: lock metrics are folded into "__other__"'
              description: 'Job redis-lock: events or sampled resources were counted under "__other__" (label resource). Resources without series of their own are not alerted on by name. Look for ids in the names.'
              runbook_url: https://runbooks.example.com/redis-lock/RedisLockLabelOverflow.md
              dashboard_url: https://grafana.example.com/d/redis-lock-exporter?var-cluster=eu1&var-namespace=shop&var-job=redis-lock
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 97m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", severity="warning", page="false", signal="state", subject="events", label="resource"}
            value: 1
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 103m
        exp_samples: []
  - name: fires across a failed scrape
    interval: 1m
    input_series:
      - series: redis_lock_exporter_label_overflow_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", label="resource"}
        values: 0x69 1x11 stale 1x67
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 86m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", severity="warning", page="false", signal="state", subject="events", label="resource"}
            value: 1
  - name: fires across a restart of the exporter
    interval: 1m
    input_series:
      - series: redis_lock_exporter_label_overflow_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", label="resource"}
        values: 0x69 1x11 0x68
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 86m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", severity="warning", page="false", signal="state", subject="events", label="resource"}
            value: 1
  - name: fires without a label cluster
    interval: 1m
    input_series:
      - series: redis_lock_exporter_label_overflow_total{namespace="shop", job="redis-lock", instance="10.0.0.1:9722", label="resource"}
        values: 0x69 1x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 86m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing", namespace="shop", job="redis-lock", severity="warning", page="false", signal="state", subject="events", label="resource"}
            value: 1
  - name: "silent: no traffic"
    interval: 1m
    input_series:
      - series: redis_lock_exporter_label_overflow_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", label="resource"}
        values: "0x150"
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: nothing new"
    interval: 1m
    input_series:
      - series: redis_lock_exporter_label_overflow_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", label="resource"}
        values: "0x150"
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLabelOverflow", alertstate="firing"}
        eval_time: 149m
        exp_samples: []
