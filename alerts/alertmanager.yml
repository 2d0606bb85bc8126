# An example for Alertmanager 0.25 and later: what to page on, what belongs together, what mutes what.
# Put in your own receivers; keep the routes and the inhibition, which the tests of this pack prove.
# The folder receivers/ has receivers for Slack and PagerDuty.
#
# Two Alertmanagers: give each the other's address (--cluster.peer), and list both in Prometheus. Never put a load
# balancer between Prometheus and Alertmanager: each must hear of every alert, they agree on who notifies.
# Two Prometheus: they must send equal labels, or each alert comes twice. Drop what tells them apart:
#
#   alerting:
#     alert_relabel_configs:
#       - action: labeldrop
#         regex: prometheus_replica|replica
#
# Thanos Ruler: --alert.label-drop=replica. A restart of Prometheus ends keep_firing_for; event alerts therefore go
# to receivers without "resolved".
route:
  receiver: other
  routes:
    - matchers: ['alertname=~"RedisLock.+"']
      receiver: lock-tickets
      # One incident: one store, or for alerts about exporters one job.
      group_by: [cluster, namespace, job, store, team]
      # Longer than the 30 s between two evaluations of a ticket, so that what mutes it is there when it is due.
      group_wait: 35s
      group_interval: 5m
      repeat_interval: 12h
      routes:
        # Only mutes; see below.
        - matchers: ['alertname="RedisLockRedisWasDown"']
          receiver: nobody
        - matchers: ['severity="critical"', 'page="true"', 'signal="event"']
          receiver: lock-page-events
          # Each on its own, because a pager treats a group as one incident.
          group_by: [cluster, namespace, store, resource, alertname, team]
          # Longer than the 5 s between two evaluations, so that what mutes an alert is there when it is due; with them
          # shorter than a scrape interval of 15 s, so that a page is out within two.
          group_wait: 8s
          group_interval: 30s
          # Alertmanager does not notice that a muted alert has ended, and takes the next loss for a repeat. So this is as
          # short as it can be: the alert for a single loss fires for almost an hour.
          repeat_interval: 1h
          routes:
            # The losses of a restart, failover, flush, stall or broken connection are one page for each team.
            - matchers: ['after_incident="true"']
              group_by: [cluster, namespace, store, after_incident, team]
              # One route for each team that has its own pager, here and below. It inherits the grouping and the times.
              routes: &team-routes
                - { matchers: ['team="example"'], receiver: example-page-events }
            # All other events go to the same teams.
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
            # It stays open for as long as a job keeps coming near its lease, and has nothing new to say meanwhile.
            - matchers: ['alertname="RedisLockLastHoldNearLease"']
              repeat_interval: 4d
        # It stays open through quiet hours too.
        - matchers: ['alertname="RedisLockHoldNearLease"']
          repeat_interval: 4d
        - matchers: ['severity="info"']
          receiver: lock-notes
          # Within the five days for which Alertmanager remembers a notification by default.
          repeat_interval: 4d

inhibit_rules:
  # One bad hold is seen by every detector; the worst finding speaks. Nothing mutes an overlap.
  - source_matchers: ['alertname="RedisLockOverlap"']
    target_matchers:
      - 'alertname=~"RedisLock(Lost|DuplicateExecution|ReleaseNotOwned|GhostHolder|AbandonedTakenOver|HoldBeyondLease|LastHoldNearLease)"'
    equal: [cluster, namespace, store, resource]
  - source_matchers: ['alertname="RedisLockLost"']
    target_matchers: ['alertname=~"RedisLock(ReleaseNotOwned|GhostHolder|HoldBeyondLease|LastHoldNearLease|LocksExpired|ForeignExpired)"']
    equal: [cluster, namespace, store, resource]
  # The watch may see an overrun minutes before the trace or the application reports the same loss. In the other order
  # RedisLockOverrun does not fire. Never let RedisLockLost mute it too: the two would mute each other.
  - source_matchers: ['alertname="RedisLockOverrun"']
    target_matchers:
      - 'alertname=~"RedisLock(Lost|ReleaseNotOwned|GhostHolder|HoldBeyondLease|LastHoldNearLease|LocksExpired|ForeignExpired)"'
    equal: [cluster, namespace, store, resource]

  # A trace that is off follows no expiry either.
  - source_matchers: ['alertname="RedisLockNotTraced"', 'signal="state"']
    target_matchers: ['alertname="RedisLockNotTraced"', 'signal="event"']
    equal: [cluster, namespace, store]

  # One cause is one ticket: an exporter that is blind cannot page either.
  - source_matchers: ['alertname=~"RedisLock(Not(Watched|Traced)|Redis(Was)?Down|SampleStale)"']
    target_matchers: ['alertname="RedisLockCannotPage"']
    equal: [cluster, namespace, store]

  # A saturated key explains why the calls of its resource fail.
  - source_matchers: ['alertname="RedisLockHotLockSaturated"']
    target_matchers: ['alertname="RedisLockAcquireFailureRateHigh"']
    equal: [cluster, namespace, store, resource]

  # A lease that is too short is one ticket, whether its holds are renewed or not, and frequent or rare.
  - source_matchers: ['alertname="RedisLockHoldNearLease"']
    target_matchers: ['alertname=~"RedisLock(LeaseNearlyUsedUp|LastHoldNearLease)"']
    equal: [cluster, namespace, store, resource]

  # Of one subject, critical mutes warning mutes info.
  - source_matchers: ['alertname=~"RedisLock.+"', 'severity="critical"']
    target_matchers: ['alertname=~"RedisLock.+"', 'severity=~"warning|info"']
    equal: [cluster, namespace, store, resource, subject]
  - source_matchers: ['alertname=~"RedisLock.+"', 'severity="warning"']
    target_matchers: ['alertname=~"RedisLock.+"', 'severity="info"']
    equal: [cluster, namespace, store, resource, subject]

  # The holders of a failover's lost locks go on to fail at their releases.
  - source_matchers: ['alertname="RedisLockFailover"', 'severity="critical"']
    target_matchers: ['alertname="RedisLockReleaseNotOwned"']
    equal: [cluster, namespace, store]
  # A mass loss mutes only tickets. No alert may mute the page about another resource's loss.
  - source_matchers: ['alertname="RedisLockMassLost"']
    target_matchers:
      - 'alertname=~"RedisLock(ReleaseNotOwned|GhostHolder|AbandonedTakenOver|RenewalFailures|HoldBeyondLease|HoldNearLease|LastHoldNearLease)"'
      - 'page="false"'
    equal: [cluster, namespace, store, team]
  # A Redis that refuses every lock is one page, however many resources fail.
  - source_matchers: ['alertname="RedisLockRedisRefusing"', 'severity="critical"']
    target_matchers: ['alertname=~"RedisLock(Acquire(Failing|FailureRateHigh)|NotAcquired)"']
    equal: [cluster, namespace, store]
  # Without Redis nobody gets or keeps a lock, and nothing can be sampled. RedisWasDown fires with RedisDown or
  # RedisRefusing and some time longer, while the failed calls are still in the windows of these alerts.
  - source_matchers: ['alertname=~"RedisLockRedis(Was)?Down"']
    target_matchers:
      - 'alertname=~"RedisLock(Acquire(Failing|FailureRateHigh|WaitHigh)|ContentionHigh|NotAcquired|RenewalFailures|HoldNearLease|LeaseNearlyUsedUp|Sample(Stale|Truncated)|Not(Watched|Traced)|EventsMissing)"'
      - 'signal="state"'
    equal: [cluster, namespace, store]

receivers:
  # Point these at your pager, your tickets and your chat.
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
  # Everything that is not of this pack.
  - name: other
