# Generated from alerts/source/proofs/ by `npm run alerts`; the tests compare. Do not edit.
# The only target vanishes in minute 70: unseen for 5 minutes, then for 10.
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
        values: 1x69 stale _x80
      - series: up{cluster="eu1", namespace="shop", job="node", instance="10.0.0.1:9722"}
        values: 1x150
    alert_rule_test:
      - eval_time: 68m
        alertname: RedisLockExporterAbsent
        exp_alerts: []
      - eval_time: 83m
        alertname: RedisLockExporterAbsent
        exp_alerts: []
      - eval_time: 87m
        alertname: RedisLockExporterAbsent
        exp_alerts:
          - exp_labels:
              job: redis-lock
              severity: warning
              page: "false"
              signal: state
              subject: exporter
            exp_annotations:
              summary: Prometheus knows no redis-lock-exporter at all
              description: "Job redis-lock: this job has no exporter among its targets: service discovery lost it, or it was never set up. No lock is monitored, and no client is heard. Check the scrape configuration."
              runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterAbsent.md
              dashboard_url: https://grafana.example.com/d/redis-lock-exporter?var-job=redis-lock
  - name: "fires: only applications are left"
    interval: 1m
    input_series:
      - series: up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: 1x69 stale _x80
      - series: up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.1.7:8080", role="application"}
        values: 1x150
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 87m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing", job="redis-lock", severity="warning", page="false", signal="state", subject="exporter"}
            value: 1
  - name: "silent: a target that is down"
    interval: 1m
    input_series:
      - series: up{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722"}
        values: "0x150"
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockExporterAbsent", alertstate="firing"}
        eval_time: 149m
        exp_samples: []
