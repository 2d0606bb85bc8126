# Generated from alerts/source/ by `npm run alerts`; the tests compare. Do not edit.
groups:
- name: redis-lock-recording
  rules:
  # Acquire calls per second that got no lock, by mode and reason.
  - record: resource_mode_reason:redis_lock_acquire_failures:rate5m
    expr: sum by (cluster, namespace, job, store, resource, mode, reason) (rate(redis_lock_acquire_failures_total[5m]))
  # Acquire calls per second, by mode.
  - record: resource_mode:redis_lock_acquire:rate5m
    expr: sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m]))
  # Acquire calls per second.
  - record: resource:redis_lock_acquire:rate5m
    expr: sum by (cluster, namespace, job, store, resource) (resource_mode:redis_lock_acquire:rate5m)
  # Lost locks in the last 15 minutes.
  - record: resource:redis_lock_lost:increase15m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[15m]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
        or label_replace(sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[15m]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m])), "from", "redis", "", "")
      )
  # Losses that lock clients reported.
  - record: resource:redis_lock_lost_reported:increase30m
    expr: sum by (cluster, namespace, job, store, resource) (round(increase(redis_lock_lost_total{detected_by!="max_hold"}[30m])) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source="client"}[30m]))
  # Losses or overruns seen in Redis, minus the losses that lock clients reported. The offset and the longer range give their reports time to arrive.
  - record: resource:redis_lock_lost_unreported:increase15m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        resource:redis_lock_lost_reported:increase30m
        or sum by (cluster, namespace, job, store, resource, instance) (round(increase(redis_lock_lost_total{detected_by!="max_hold"}[15m] offset 75s)) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source="client"}[30m]))
        or label_replace(round(increase(redis_lock_overruns_total[15m] offset 75s)), "proof", "overrun", "", "")
      ) - resource:redis_lock_lost_reported:increase30m
  # Releases that found their lock gone in the last 15 minutes.
  - record: resource:redis_lock_release_not_owned:increase15m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_not_owned_total[15m]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
        or label_replace(sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_not_owned_total[15m]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m])), "from", "redis", "", "")
      )
  # The team and the kind of each resource.
  - record: resource_team_kind:redis_lock_resource_info:group
    expr: group by (cluster, namespace, job, store, resource, team, kind) (redis_lock_resource_info)
  # The failure rate: the share of the calls that timed out or had an error, without standbys.
  - record: resource:redis_lock_failed_calls:ratio_rate5m
    expr: |-
      sum by (cluster, namespace, job, store, resource) (
        resource_mode_reason:redis_lock_acquire_failures:rate5m{reason!~"contended|signal|shed|closed"}
        unless (resource_mode_reason:redis_lock_acquire_failures:rate5m{reason=~"wait_limit|deadline"}
          and on (cluster, namespace, job, store, resource) resource_team_kind:redis_lock_resource_info:group{kind=~"leader|cron|try"})
        unless on (cluster, namespace, job, store, resource, mode) redis_lock_refusals_expected == 1
        or 0 * resource:redis_lock_acquire:rate5m
      )
      / (resource:redis_lock_acquire:rate5m > 0)
  # Share of the calls that got no lock, by outcome: standby (expected, as with a leader), refused (at once) or failed (all others, aborted calls included).
  - record: resource_outcome:redis_lock_acquire_failures:ratio_rate5m
    expr: |-
      sum by (cluster, namespace, job, store, resource, outcome) (
        label_replace(resource_mode_reason:redis_lock_acquire_failures:rate5m{reason=~"contended|wait_limit|deadline"}
          and on (cluster, namespace, job, store, resource) resource_team_kind:redis_lock_resource_info:group{kind=~"leader|cron"}, "outcome", "standby", "", "")
        or ignoring (outcome) label_replace(resource_mode_reason:redis_lock_acquire_failures:rate5m{reason=~"contended|shed"}, "outcome", "refused", "", "")
        or ignoring (outcome) label_replace(resource_mode_reason:redis_lock_acquire_failures:rate5m
          and on (cluster, namespace, job, store, resource, mode) redis_lock_refusals_expected == 1, "outcome", "standby", "", "")
        or ignoring (outcome) label_replace(resource_mode_reason:redis_lock_acquire_failures:rate5m or 0 * resource_mode:redis_lock_acquire:rate5m, "outcome", "failed", "", "")
      )
      / ignoring (outcome) group_left () (sum by (cluster, namespace, job, store, resource) (resource:redis_lock_acquire:rate5m) > 0)
  # Whether a loss would page: 1 yes, 0.75 usually, 0.5 turned off in the settings, 0 no.
  - record: resource:redis_lock_loss_would_page:level
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        0.5 + redis_lock_loss_would_page{reason="settings"}
        or redis_lock_loss_would_page and on (cluster, namespace, job, store, resource) redis_lock_resource_source_info{source="client"}
        or 0.75 * redis_lock_loss_would_page
      )
  # Whether the loss of a pod that dies would page: 0 no, 1 notes cannot be read, 2 nobody reads notes, 3 usually, 4 yes, 5 turned off.
  - record: resource:redis_lock_loss_would_page:rank
    expr: |-
      0 + 0 * (resource:redis_lock_loss_would_page:level == 0)
      or 3 + 0 * (resource:redis_lock_loss_would_page:level == 0.75)
      or 5 + 0 * (resource:redis_lock_loss_would_page:level == 0.5)
      or 2 + 0 * (resource:redis_lock_loss_would_page:level and on (cluster, namespace, store) redis_lock_notes_up{databases="clients"})
      or 4 + 0 * (resource:redis_lock_loss_would_page:level and on (cluster, namespace, store) redis_lock_notes_up{databases="own"} == 1)
      or 4 + 0 * (resource:redis_lock_loss_would_page:level{store=~"db[0-9]+"} and on (cluster, namespace) redis_lock_notes_up{databases="others"} == 1
        unless on (cluster, namespace, store) redis_lock_notes_up{databases="own"})
      or 1 + 0 * (resource:redis_lock_loss_would_page:level and on (cluster, namespace) redis_lock_notes_up{databases!="clients"} == 0)
      or 2 + 0 * (resource:redis_lock_loss_would_page:level)
- name: redis-lock-recording-holds
  rules:
  # Holds per second, by the largest share of a lease that they used.
  - record: resource_le:redis_lock_lease_peak_use_ratio_bucket:rate5m
    expr: |-
      sum by (cluster, namespace, job, store, resource, le) (
        delta(redis_lock_lease_peak_use_ratio_bucket[5m]) / 300
        unless ignoring (le) resets(redis_lock_lease_peak_use_ratio_count[5m]) > 0
        or rate(redis_lock_lease_peak_use_ratio_bucket[5m])
      )
  # P99 of the largest share of a lease that a hold used. Absent without holds.
  - record: resource:redis_lock_lease_peak_use_ratio:p99_rate5m
    expr: histogram_quantile(0.99, resource_le:redis_lock_lease_peak_use_ratio_bucket:rate5m) >= 0
  # Mean wait for a lock.
  - record: resource:redis_lock_acquire_wait_seconds:mean5m
    expr: |-
      sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_wait_seconds_sum[5m]))
      /
      (sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_wait_seconds_count[5m])) > 0)
  # Holds per second.
  - record: resource:redis_lock_holds:rate5m
    expr: sum by (cluster, namespace, job, store, resource) (rate(redis_lock_hold_seconds_count[5m]))
  # Renewals per second.
  - record: resource:redis_lock_renewals:rate5m
    expr: sum by (cluster, namespace, job, store, resource) (rate(redis_lock_renewals_total[5m]))
  # Renewals per minute. Where the exporter cannot see renewals, the series is absent instead of 0.
  - record: resource:redis_lock_renewals:per_minute5m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        60 * resource:redis_lock_renewals:rate5m > 0
        or 0 * redis_lock_resource_source_info{source="client"}
        or 0 * redis_lock_resource_source_info{source=~"trace_always|watch"}
          unless on (cluster, namespace, job, store, instance) redis_lock_watching{reason="overloaded"}
      )
- name: redis-lock-verdict
  rules:
  # Share of the last minute in which the pod of a stopped sidecar still took locks. The next rules use it to estimate the minute that the sidecar could not publish.
  - record: instance:redis_lock_hot_last_minute:ratio
    expr: |-
      last_over_time((clamp_max(((
        max by (cluster, namespace, job, store, instance, resource) (last_over_time(redis_lock_last_acquired_timestamp_seconds[2m]))
        and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m])
        unless on (cluster, namespace, job, store, instance) redis_lock_store_info
      ) - (time() - (time() - 1) % 60 - 61)) / 60, 1))[30s:30s]) > 0
  # Share of the time for which each hot lock is held, over all exporters. It is capped at 1, because the holds of several pods can overlap.
  - record: resource_lock:redis_lock_hot_busy_ratio:sum
    expr: |-
      clamp_max(sum by (cluster, namespace, job, store, resource, lock) (
        last_over_time((sum by (cluster, namespace, job, store, resource, lock) (
          redis_lock_hot_busy_ratio and redis_lock_hot_attempts
          or max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_busy_ratio unless redis_lock_hot_attempts)
        ))[30s:30s])
        or last_over_time(redis_lock_hot_busy_ratio[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () instance:redis_lock_hot_last_minute:ratio
      ), 1)
  # Attempts at each hot lock, over all exporters.
  - record: resource_lock:redis_lock_hot_attempts:sum
    expr: |-
      sum by (cluster, namespace, job, store, resource, lock) (
        last_over_time((sum by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_attempts))[30s:30s])
        or last_over_time(redis_lock_hot_attempts[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () instance:redis_lock_hot_last_minute:ratio
      )
  # Holds of each hot lock in a minute, over all exporters.
  - record: resource_lock:redis_lock_hot_holds:sum
    expr: |-
      sum by (cluster, namespace, job, store, resource, lock) (
        last_over_time((sum by (cluster, namespace, job, store, resource, lock) (
          redis_lock_hot_holds and redis_lock_hot_attempts
          or max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_holds unless redis_lock_hot_attempts)
        ))[30s:30s])
        or last_over_time(redis_lock_hot_holds[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () instance:redis_lock_hot_last_minute:ratio
      )
  # Share of the attempts at each hot lock that found it held.
  - record: resource_lock:redis_lock_hot_contended_ratio:mean
    expr: |-
      last_over_time(((sum by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_contended_ratio * redis_lock_hot_attempts)
      / (sum by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_attempts) > 0)
      or max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_contended_ratio)))[30s:30s])
  # The longest hold of each hot lock, at any exporter.
  - record: resource_lock:redis_lock_hot_longest_hold_seconds:max
    expr: last_over_time((max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_longest_hold_seconds))[30s:30s])
  # The last minute of each hot lock: 6 saturated, 4 nearly full, 3 one long hold, 2 has room, 1 below 70 %; failed calls not known. The first case is a queue of long holds.
  - record: resource_lock:redis_lock_hot_advice:level
    expr: |-
      6 + 0 * (resource_lock:redis_lock_hot_busy_ratio:sum >= 0.8 and count_over_time((resource_lock:redis_lock_hot_busy_ratio:sum >= 0.8 and resource_lock:redis_lock_hot_contended_ratio:mean > 0
        and resource_lock:redis_lock_hot_holds:sum > 0)[60m:1m]) >= 5)
      or 3 + 0 * ((resource_lock:redis_lock_hot_longest_hold_seconds:max > 20) / 60 > resource_lock:redis_lock_hot_busy_ratio:sum / 2)
      or 3 + 0 * (resource_lock:redis_lock_hot_busy_ratio:sum >= 0.7 and resource_lock:redis_lock_hot_holds:sum <= 1)
      or 6 + 0 * (resource_lock:redis_lock_hot_busy_ratio:sum >= 0.8 and resource_lock:redis_lock_hot_contended_ratio:mean > 0)
      or 4 + 0 * (resource_lock:redis_lock_hot_busy_ratio:sum >= 0.7)
      or 2 + 0 * (resource_lock:redis_lock_hot_longest_hold_seconds:max)
      or 1 + 0 * (resource_lock:redis_lock_hot_busy_ratio:sum)
  # The busy share, unless one long hold caused it.
  - record: resource_lock:redis_lock_hot_busy_ratio:unstalled
    expr: resource_lock:redis_lock_hot_busy_ratio:sum unless resource_lock:redis_lock_hot_advice:level == 3
  # Calls that gave up in a minute, unless one long hold caused that.
  - record: resource_lock:redis_lock_hot_gave_up_calls:unstalled
    expr: |-
      sum by (cluster, namespace, job, store, resource, lock) (
        last_over_time((sum by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_gave_up_calls))[30s:30s])
        or last_over_time(redis_lock_hot_gave_up_calls[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () instance:redis_lock_hot_last_minute:ratio
      )
      unless resource_lock:redis_lock_hot_advice:level == 3
  # The reasons that the exporters report. Each has a number, and the highest is the most urgent.
  - record: resource_reason:redis_lock_verdict:max
    expr: |-
      max by (cluster, namespace, job, store, resource, reason) (
        # A new sidecar does not shorten the time without a loss.
        clamp_max(redis_lock_verdict{reason=~"safe_since_start"}, 100) and on (cluster, namespace, job, store, instance) redis_lock_store_info{mode="held"} and on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_source_info{source="client"}[1m] offset 14m)
        or redis_lock_verdict
        # An exporter that cannot see the locks is ignored if another can.
        unless (redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock"} and on (cluster, namespace, store, resource) redis_lock_verdict{reason!~"only_scanned|sampling_off|starting|no_lock"})
        unless (redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock",resource=""} and on (cluster, namespace, store) redis_lock_verdict{reason!~"only_scanned|sampling_off|starting|no_lock"})
        # If sidecars disagree about a share, their sum decides.
        unless (redis_lock_verdict{reason=~"failing_calls|near_lease"} and on (cluster, namespace, job, store, instance) redis_lock_store_info{mode="held"} and on (cluster, namespace, job, store, resource) redis_lock_verdict{reason=~"safe.*"})
      )
  # The reasons in the figures of the alerts, which also cover applications and pods that are gone.
  - record: resource:redis_lock_verdict_of_figures:max
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        550 + 0 * (resource_kind:redis_lock_event:recent{kind="overlap"}) # overlap
        or 540 + 0 * (resource_kind:redis_lock_event:recent{kind="split_brain"}) # split_brain
        or 530 + 0 * (resource_kind:redis_lock_event:recent{kind="duplicate"}) # duplicate
        or 520 + 0 * (resource_kind:redis_lock_event:recent{kind=~"lost|failover|overrun"} or resource:redis_lock_release_not_owned:increase15m > 0) # lost
        or 510 + 0 * (resource_kind:redis_lock_event:recent{kind="fence_regression"}) # fence_regression
        or 470 + 0 * (resource:redis_lock_max_hold_reached:increase15m > 0) # stuck
        or 425 + 0 * (resource_lock:redis_lock_hot_advice:level == 6 unless on (cluster, namespace, job, store, resource) redis_lock_resource_info{kind!~"mutex|try"}) # saturated
        or 420 + 0 * (max_over_time(resource:redis_lock_acquire_failures:max_ratio5m[10m]) > 0.5) # failing_calls
        or 345 + 0 * (resource:redis_lock_events_missing:max and resource:redis_lock_events_missing:max offset 3m) # missing_events
      )
  # The reasons that a stopped exporter can no longer report. Scheduled jobs are left out.
  - record: resource:redis_lock_verdict_of_stopped:max
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        380 + 0 * (last_over_time(redis_lock_store_info[1h]) unless on (cluster, namespace, job, store) redis_lock_store_info) # not_read
        or 370 + 0 * (increase(redis_lock_split_brains_total{certain="false"}[15m]) > 0) # likely_split_brain
        or 355 + 0 * (increase(redis_lock_abandoned_total[15m]) > 0) # abandoned
        or 350 + 0 * (increase(redis_lock_zombie_renewals_total[15m]) > 0) # zombie_renewal
        or 345 + 0 * (increase(redis_lock_exporter_producer_dropped_total[15m]) > 0 or increase(redis_lock_exporter_seq_gaps_total[15m]) > 0 or increase(redis_lock_exporter_events_rejected_total[15m]) > 0) # missing_events
      )
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="cron"}[15m])
  # Resources whose P99 of the lease used is high in the sum over their sidecars.
  - record: resource:redis_lock_near_lease:over_sidecars
    expr: |-
      sum by (cluster, namespace, job, store, resource) (
        delta(redis_lock_lease_peak_use_ratio_count[15m])
        - ignoring (le) delta(redis_lock_lease_peak_use_ratio_bucket{le="0.8"}[15m])
      ) > (1 - 0.99) * sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lease_peak_use_ratio_count[15m]))
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="cron"}[15m])
      and on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_source_info{source="client"}[15m]) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[15m]))
  # Jobs with an exporter that is down. A stopped sidecar is ignored for 1m, because service discovery may still list it.
  - record: job:redis_lock_exporter_down:group
    expr: |-
      group by (cluster, namespace, job) (
        up{job="redis-lock",role!="application"} == 0
        and on (cluster, namespace, job, instance) last_over_time(redis_lock_exporter_build_info[1d])
        unless on (cluster, namespace, job, instance) last_over_time(redis_lock_store_info{mode="held"}[1m])
      )
  # The verdict of each resource: its most urgent reason.
  - record: resource:redis_lock_verdict:max
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        resource_reason:redis_lock_verdict:max or resource:redis_lock_verdict_of_figures:max
        or 400 + 0 * (ALERTS{alertname=~"RedisLock.+",page="true",signal="state",resource!="",alertname!="RedisLockWithoutExpiry",alertstate="firing"}) # paging
        or 208 + 0 * (ALERTS{alertname=~"RedisLockHotLockSaturated",alertstate="firing"}) # saturation_ticket
        or 206 + 0 * (ALERTS{alertname=~"RedisLockAcquireFailureRateHigh",alertstate="firing"}) # failure_ticket
        or 204 + 0 * (ALERTS{alertname=~"RedisLock(Last)?HoldNearLease",alertstate="firing"}) # lease_ticket
        or 202 + 0 * (ALERTS{alertname=~"RedisLock.+",page="false",severity!="info",alertstate="firing"}) # other_ticket
        or 390 + 0 * (group by (cluster, namespace, job, store, resource) (job:redis_lock_exporter_down:group or resource_reason:redis_lock_verdict:max and on (cluster, namespace, job) job:redis_lock_exporter_down:group)) # exporter_down
        or resource:redis_lock_verdict_of_stopped:max
        or 210 + 0 * (resource:redis_lock_near_lease:over_sidecars) # near_lease
        or 190 + 0 * (group by (cluster, namespace, job, store, resource) (resource_reason:redis_lock_verdict:max and on (job) redis_lock_loss_would_page offset 2m unless on (job) resource:redis_lock_loss_would_page:max_share10m)) # no_rules
      )
  # The verdict as the dashboards show it. A ticket about calls that still fail ranks above "Not known". So does a lease that is nearly used up, unless a lock has no expiry.
  - record: resource:redis_lock_status:max
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        resource:redis_lock_verdict:max > 373
        or 373 + 0 * (ALERTS{alertname=~"RedisLockAcquireFailureRateHigh",alertstate="firing"} and on (cluster, namespace, job, store, resource) resource:redis_lock_failed_calls:ratio_rate5m > 0) # failure_warning
        or 372 + 0 * ((resource_reason:redis_lock_verdict:max{reason="near_lease"} or resource:redis_lock_near_lease:over_sidecars) unless on (cluster, namespace, job, store, resource) resource_reason:redis_lock_verdict:max{reason="no_expiry"}) # lease_warning
        or resource:redis_lock_verdict:max
      )
- name: redis-lock-report
  interval: 10m
  rules:
  # Histograms summed over all sidecars, for the `report` command. An extra series with the value 0 shows that the rule ran.
  - record: sidecars:redis_lock_buckets:increase10m
    expr: |-
      sum by (cluster, namespace, job, store, resource, family, le) (
        increase(label_replace({__name__=~"redis_lock_(acquire_wait_seconds_bucket|hold_seconds_bucket|hold_lease_ratio_bucket|lease_peak_use_ratio_bucket)"}, "family", "$1", "__name__", "redis_lock_(.+)")[615s:15s]) * 600 / 615
        and on (cluster, namespace, job, store, instance, pod) last_over_time(redis_lock_store_info{mode="held"}[12m])
      ) or 0 * group by (cluster, namespace, job) (redis_lock_store_info)
  # Calls and holds summed over all sidecars. The range is one step longer than the interval, so that no increase is missed, and the factor scales it back.
  - record: sidecars:redis_lock_traffic:increase10m
    expr: |-
      sum by (cluster, namespace, job, store, resource, family, mode, reason, renewed) (
        increase(label_replace({__name__=~"redis_lock_(acquire_total|acquire_failures_total|release_total|hold_seconds_sum|hold_lease_ratio_sum|renewals_total)"}, "family", "$1", "__name__", "redis_lock_(.+)")[615s:15s]) * 600 / 615
        and on (cluster, namespace, job, store, instance, pod) last_over_time(redis_lock_store_info{mode="held"}[12m])
      ) or 0 * group by (cluster, namespace, job) (redis_lock_store_info)
  # Losses and other rare events summed over all sidecars, in whole numbers.
  - record: sidecars:redis_lock_incidents:increase10m
    expr: |-
      sum by (cluster, namespace, job, store, resource, family, detected_by, absorbed) (
        round(increase(label_replace(last_over_time({__name__=~"redis_lock_(release_not_owned_total|lost_total|overruns_total|overlaps_total|abandoned_total|split_brains_total|fence_rejections_total|duplicate_executions_total|observed_unreported_expired_total)"}[2m]), "family", "$1", "__name__", "redis_lock_(.+)")[615s:15s]) * 600 / 615)
        and on (cluster, namespace, job, store, instance, pod) last_over_time(redis_lock_store_info{mode="held"}[12m])
      ) or 0 * group by (cluster, namespace, job) (redis_lock_store_info)
  # Number of samples in which sidecars reported each kind of lock and each data source.
  - record: sidecars:redis_lock_info:count10m
    expr: |-
      sum by (cluster, namespace, job, store, resource, family, source, kind) (
        count_over_time(label_replace({__name__=~"redis_lock_(resource_source_info|resource_info)"}, "family", "$1", "__name__", "redis_lock_(.+)")[615s:15s])
        and on (cluster, namespace, job, store, instance, pod) last_over_time(redis_lock_store_info{mode="held"}[12m])
      ) or 0 * group by (cluster, namespace, job) (redis_lock_store_info)
  # Age of the oldest hold at any sidecar.
  - record: sidecars:redis_lock_peaks:max10m
    expr: |-
      max by (cluster, namespace, job, store, resource, family) (
        max_over_time(label_replace({__name__=~"redis_lock_(oldest_hold_seconds)"}, "family", "$1", "__name__", "redis_lock_(.+)")[615s:15s])
        and on (cluster, namespace, job, store, instance, pod) last_over_time(redis_lock_store_info{mode="held"}[12m])
      ) or 0 * group by (cluster, namespace, job) (redis_lock_store_info)
  # Tells the `report` command that it can use the recorded series of hot locks. Absent if a job has hot locks that are not recorded.
  - record: job:redis_lock_hot_recorded:group
    expr: |-
      group by (cluster, namespace, job) (redis_lock_store_info)
      unless on (cluster, namespace, job) (redis_lock_hot_holds offset 3m unless on (cluster, namespace, job) last_over_time(resource_lock:redis_lock_hot_holds:sum[5m]))
