route:
  receiver: other
  routes:
    - matchers: ['alertname=~"RedisLock.+"']
      receiver: lock-tickets
      group_by: [cluster, namespace, job, store, team]
      group_wait: 35s
      group_interval: 5m
      repeat_interval: 12h
      routes:
        - matchers: ['alertname="RedisLockRedisWasDown"']
          receiver: nobody
        - matchers: ['severity="critical"', 'page="true"', 'signal="event"']
          receiver: lock-page-events
          group_by: [cluster, namespace, store, resource, alertname, team]
          group_wait: 8s
          group_interval: 30s
          repeat_interval: 1h
          routes:
            - matchers: ['after_incident="true"']
              group_by: [cluster, namespace, store, after_incident, team]
              routes: &team-routes
                - { matchers: ['team="example"'], receiver: example-page-events }
            - routes: *team-routes
        - matchers: ['severity="critical"', 'page="true"']
          receiver: lock-page-states
          group_by: [cluster, namespace, store, team]
          group_wait: 8s
          group_interval: 30s
          repeat_interval: 1h
          routes:
            - { matchers: ['team="example"'], receiver: example-page-states }
        - matchers: ['severity=~"critical|warning"', 'signal="event"']
          receiver: lock-ticket-events
          group_by: [cluster, namespace, job, store, resource, alertname, team]
          routes:
            - matchers: ['alertname="RedisLockLastHoldNearLease"']
              repeat_interval: 4d
        - matchers: ['alertname="RedisLockHoldNearLease"']
          repeat_interval: 4d
        - matchers: ['severity="info"']
          receiver: lock-notes
          repeat_interval: 4d
inhibit_rules:
  - source_matchers: ['alertname="RedisLockOverlap"']
    target_matchers:
      - 'alertname=~"RedisLock(Lost|DuplicateExecution|ReleaseNotOwned|GhostHolder|AbandonedTakenOver|HoldBeyondLease|LastHoldNearLease)"'
    equal: [cluster, namespace, store, resource]
  - source_matchers: ['alertname="RedisLockLost"']
    target_matchers: ['alertname=~"RedisLock(ReleaseNotOwned|GhostHolder|HoldBeyondLease|LastHoldNearLease|LocksExpired|ForeignExpired)"']
    equal: [cluster, namespace, store, resource]
  - source_matchers: ['alertname="RedisLockOverrun"']
    target_matchers:
      - 'alertname=~"RedisLock(Lost|ReleaseNotOwned|GhostHolder|HoldBeyondLease|LastHoldNearLease|LocksExpired|ForeignExpired)"'
    equal: [cluster, namespace, store, resource]
  - source_matchers: ['alertname="RedisLockNotTraced"', 'signal="state"']
    target_matchers: ['alertname="RedisLockNotTraced"', 'signal="event"']
    equal: [cluster, namespace, store]
  - source_matchers: ['alertname=~"RedisLock(Not(Watched|Traced)|Redis(Was)?Down|SampleStale)"']
    target_matchers: ['alertname="RedisLockCannotPage"']
    equal: [cluster, namespace, store]
  - source_matchers: ['alertname="RedisLockHotLockSaturated"']
    target_matchers: ['alertname="RedisLockAcquireFailureRateHigh"']
    equal: [cluster, namespace, store, resource]
  - source_matchers: ['alertname="RedisLockHoldNearLease"']
    target_matchers: ['alertname=~"RedisLock(LeaseNearlyUsedUp|LastHoldNearLease)"']
    equal: [cluster, namespace, store, resource]
  - source_matchers: ['alertname=~"RedisLock.+"', 'severity="critical"']
    target_matchers: ['alertname=~"RedisLock.+"', 'severity=~"warning|info"']
    equal: [cluster, namespace, store, resource, subject]
  - source_matchers: ['alertname=~"RedisLock.+"', 'severity="warning"']
    target_matchers: ['alertname=~"RedisLock.+"', 'severity="info"']
    equal: [cluster, namespace, store, resource, subject]
  - source_matchers: ['alertname="RedisLockFailover"', 'severity="critical"']
    target_matchers: ['alertname="RedisLockReleaseNotOwned"']
    equal: [cluster, namespace, store]
  - source_matchers: ['alertname="RedisLockMassLost"']
    target_matchers:
      - 'alertname=~"RedisLock(ReleaseNotOwned|GhostHolder|AbandonedTakenOver|RenewalFailures|HoldBeyondLease|HoldNearLease|LastHoldNearLease)"'
      - 'page="false"'
    equal: [cluster, namespace, store, team]
  - source_matchers: ['alertname="RedisLockRedisRefusing"', 'severity="critical"']
    target_matchers: ['alertname=~"RedisLock(Acquire(Failing|FailureRateHigh)|NotAcquired)"']
    equal: [cluster, namespace, store]
  - source_matchers: ['alertname=~"RedisLockRedis(Was)?Down"']
    target_matchers:
      - 'alertname=~"RedisLock(Acquire(Failing|FailureRateHigh|WaitHigh)|ContentionHigh|NotAcquired|RenewalFailures|HoldNearLease|LeaseNearlyUsedUp|Sample(Stale|Truncated)|Not(Watched|Traced)|EventsMissing)"'
      - 'signal="state"'
    equal: [cluster, namespace, store]
receivers:
  - name: lock-page-events
    webhook_configs:
      - url: http://127.0.0.1:9095/page
        send_resolved: false
  - name: lock-page-states
    webhook_configs:
      - url: http://127.0.0.1:9095/page
        send_resolved: true
  - name: example-page-events
    webhook_configs:
      - url: http://127.0.0.1:9095/page/example
        send_resolved: false
  - name: example-page-states
    webhook_configs:
      - url: http://127.0.0.1:9095/page/example
        send_resolved: true
  - name: lock-ticket-events
    webhook_configs:
      - url: http://127.0.0.1:9095/ticket
        send_resolved: false
  - name: lock-tickets
    webhook_configs:
      - url: http://127.0.0.1:9095/ticket
        send_resolved: true
  - name: lock-notes
    webhook_configs:
      - url: http://127.0.0.1:9095/note
        send_resolved: false
  - name: nobody
  - name: other
