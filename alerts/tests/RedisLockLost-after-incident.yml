# Generated from alerts/source/proofs/ by `npm run alerts`; the tests compare. Do not edit.
# A loss ten minutes after a failover is no part of it.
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
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
      - series: redis_lock_resource_info{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="mutex", page="true", expiry="optional", events="expected"}
        values: 1x150
    alert_rule_test:
      - eval_time: 68m
        alertname: RedisLockLost
        exp_alerts: []
      - eval_time: 69m
        alertname: RedisLockLost
        exp_alerts: []
      - eval_time: 70m
        alertname: RedisLockLost
        exp_alerts:
          - exp_labels:
              cluster: eu1
              namespace: shop
              job: redis-lock
              store: main
              resource: stock
              signal: event
              severity: critical
              subject: ownership
              page: "true"
              after_incident: "true"
            exp_annotations:
              summary: A Redis lock was lost while its work went on
              description: "Lock resource stock in store main (job redis-lock): a lock ended while its holder was alive and had not released it. Check its later writes, which were not protected. Run: redis-lock-exporter findings --store='main' --resource='stock'"
              seen_by: exporter 10.0.0.1:9722
              library: ""
              command: redis-lock-exporter findings --store='main' --resource='stock'
              findings_url: https://exporter.example.com/?store=main&resource=stock
              runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
              dashboard_url: https://grafana.example.com/d/redis-lock-resource?var-cluster=eu1&var-namespace=shop&var-job=redis-lock&var-store=main&var-resource=stock
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 102m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 106m
        exp_samples: []
  - name: "fires: six minutes after a failover"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x64 3840x86
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "fires: while the page of the incident may still be open"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x24 1440x126
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "fires: ten minutes after a mass loss"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r0", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r1", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r2", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r3", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r4", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "fires: a late holder does not prolong the mass loss"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r0", kind="lost"}
        values: _x62 3720x88
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r1", kind="lost"}
        values: _x62 3720x88
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r2", kind="lost"}
        values: _x62 3720x88
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r3", kind="lost"}
        values: _x62 3720x88
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r4", kind="lost"}
        values: _x62 3720x88
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r5", kind="lost"}
        values: _x66 3960x84
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "fires: an older exporter has counted the failover"
    interval: 1m
    input_series:
      - series: redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", detected_by="failover"}
        values: 0x59 1x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "fires: the count of the failover comes late"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="failover"}
        values: _x64 3840x86
      - series: redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", detected_by="failover"}
        values: 0x65 1x84
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "fires: an application has counted a loss in the incident too"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x60 3600x90
      - series: redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.1.7:8080", store="main", resource="stock", detected_by="release", role="application"}
        values: 0x59 1x9 2x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: fires after a scrape outage of ten minutes in which it happened
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x60 3600x4 stale _x9 3600x75
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x65 stale _x9 4200x75
      - series: redis_lock_resource_info{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="mutex", page="true", expiry="optional", events="expected"}
        values: 1x64 stale _x9 1x75
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 76m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", cluster="eu1", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "silent: a restart long after"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x60 3600x54 stale 3600x34
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x44 stale 4200x34
      - series: redis_lock_resource_info{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="mutex", page="true", expiry="optional", events="expected"}
        values: 1x114 stale 1x34
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 116m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 120m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 130m
        exp_samples: []
  - name: fires without a label cluster
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
      - series: redis_lock_resource_info{namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="mutex", page="true", expiry="optional", events="expected"}
        values: 1x150
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="RedisLockLost", alertstate="firing", namespace="shop", job="redis-lock", store="main", resource="stock", signal="event", severity="critical", subject="ownership", page="true", after_incident="true"}
            value: 1
  - name: "silent: five minutes after a failover"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x65 3900x85
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: its count comes a minute later"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x65 3900x85
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
      - series: redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", detected_by="renew"}
        values: 0x70 1x79
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: an application counts it in the incident"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x66 3960x84
      - series: redis_lock_lost_total{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.1.7:8080", store="main", resource="stock", detected_by="release", role="application"}
        values: 0x69 1x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: before a failover"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x71 4260x79
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: after the page of the incident has ended"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x19 1140x131
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: a failover that pages nobody"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x60 3600x90
      - series: redis_lock_resource_info{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="mutex", page="false", expiry="optional", events="expected"}
        values: 1x150
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: a failover of another store"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="jobs", resource="order", kind="failover"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: a failover in another cluster"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="us1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="order", kind="failover"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: a late holder of a mass loss"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r0", kind="lost"}
        values: _x66 3960x84
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r1", kind="lost"}
        values: _x66 3960x84
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r2", kind="lost"}
        values: _x66 3960x84
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r3", kind="lost"}
        values: _x66 3960x84
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r4", kind="lost"}
        values: _x66 3960x84
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
  - name: "silent: four losses are no incident"
    interval: 1m
    input_series:
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r0", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r1", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r2", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="r3", kind="lost"}
        values: _x60 3600x90
      - series: redis_lock_last_event_timestamp_seconds{cluster="eu1", namespace="shop", job="redis-lock", instance="10.0.0.1:9722", store="main", resource="stock", kind="lost"}
        values: _x70 4200x80
    promql_expr_test:
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 60m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 100m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 110m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 118m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 125m
        exp_samples: []
      - expr: ALERTS{alertname="RedisLockLost", alertstate="firing", after_incident="true"}
        eval_time: 149m
        exp_samples: []
