# Generated from alerts/source/proofs/ by `npm run alerts`; the tests compare. Do not edit.
# The last good scrape was in minute 69: none in the window from minute 72 on, for 5 minutes.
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
      - series: up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 0x79 1
    alert_rule_test:
      - eval_time: 68m
        alertname: RedisLockExporterDown
        exp_alerts: []
      - eval_time: 75m
        alertname: RedisLockExporterDown
        exp_alerts: []
      - eval_time: 78m
        alertname: RedisLockExporterDown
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
              summary: A redis-lock-exporter cannot be scraped
              description: "Exporter 10.0.0.1:9722 (job redis-lock): Prometheus has not reached it for 7m or longer. Its locks are not monitored; the applications are not affected. Read the end of its log."
              runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterDown.md
              dashboard_url: https://grafana.example.com/d/redis-lock-exporter?var-cluster=eu1&var-namespace=shop&var-job=redis-lock&var-instance=10.0.0.1%3A9722
  - name: fires without a label cluster
    interval: 1m
    input_series:
      - series: up{namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 0x79 1
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 78m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockExporterDown", alertstate="firing", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", severity="warning", page="false", signal="state", subject="exporter"}
            value: 1
  - name: "silent: an application of the same job"
    interval: 1m
    input_series:
      - series: up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.1.7:8080", role="application"}
        values: 1x69 0x79 1
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: a target of another job"
    interval: 1m
    input_series:
      - series: up{cluster="eu1", namespace="shop", job="node", instance="10.0.0.1:9722"}
        values: 1x69 0x79 1
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: every second scrape fails"
    interval: 1m
    input_series:
      - series: up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterDown", alertstate="firing"}
        eval_time: 149m
        exp_samples: []
