# Generated from alerts/source/ by `npm run alerts`; the tests compare. Do not edit.
groups:
  - name: redis-lock-recording
    rules:
      - record: resource_mode:redis_lock_acquire_failures:ratio_rate5m
        expr: |-
          (
            sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m]))
            or
            0 * sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m]))
          )
          /
          (sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m])) > 0)
      - record: resource:redis_lock_acquire_failures:ratio_rate5m
        expr: |-
          (
            sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m]))
            or
            0 * sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_total[5m]))
          )
          /
          (sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_total[5m])) > 0)
      - record: store:redis_lock_acquire_failures:ratio_rate5m
        expr: |-
          (
            sum by (cluster, namespace, job, store) (rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m]))
            or
            0 * sum by (cluster, namespace, job, store) (rate(redis_lock_acquire_total[5m]))
          )
          /
          (sum by (cluster, namespace, job, store) (rate(redis_lock_acquire_total[5m])) > 0)
      - record: job:redis_lock_acquire_failures:ratio_rate5m
        expr: |-
          (
            sum by (cluster, namespace, job) (rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m]))
            or
            0 * sum by (cluster, namespace, job) (rate(redis_lock_acquire_total[5m]))
          )
          /
          (sum by (cluster, namespace, job) (rate(redis_lock_acquire_total[5m])) > 0)
      - record: resource:redis_lock_lost:increase15m
        expr: |-
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[15m]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
          >
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[15m]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[15m]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[15m]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
      - record: resource:redis_lock_lost_unreported:increase15m
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            sum by (cluster, namespace, job, store, resource) (round(increase(redis_lock_lost_total[30m])) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source="client"}[30m]))
            or
            sum by (cluster, namespace, job, store, resource, instance) (round(increase(redis_lock_lost_total[15m] offset 75s)) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source="client"}[30m]))
            or
            label_replace(round(increase(redis_lock_overruns_total[15m] offset 75s)), "proof", "overrun", "", "")
          )
          -
          sum by (cluster, namespace, job, store, resource) (round(increase(redis_lock_lost_total[30m])) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source="client"}[30m]))
      - record: resource:redis_lock_overlaps:increase15m
        expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_overlaps_total[15m]))
      - record: resource:redis_lock_release_not_owned:increase15m
        expr: |-
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_not_owned_total[15m]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
          >
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_not_owned_total[15m]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_not_owned_total[15m]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_not_owned_total[15m]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[15m]))
      - record: resource:redis_lock_acquire:rate5m
        expr: sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_total[5m]))
      - record: resource:redis_lock_acquire_wait_seconds:p99_rate5m
        expr: histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_acquire_wait_seconds_bucket[5m])))
      - record: resource:redis_lock_hold_seconds:p99_rate5m
        expr: histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_hold_seconds_bucket[5m])))
      - record: resource:redis_lock_hold_lease_ratio:p99_rate5m
        expr: histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_hold_lease_ratio_bucket{renewed="false"}[5m])))
      - record: resource:redis_lock_lease_peak_use_ratio:p99_rate5m
        expr: histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_lease_peak_use_ratio_bucket[5m])))
      - record: resource:redis_lock_renewals:rate5m
        expr: sum by (cluster, namespace, job, store, resource) (rate(redis_lock_renewals_total[5m]))
      - record: resource:redis_lock_renewals_per_hold:mean5m
        expr: |-
          sum by (cluster, namespace, job, store, resource) (rate(redis_lock_renewals_per_hold_sum[5m]))
          /
          (sum by (cluster, namespace, job, store, resource) (rate(redis_lock_renewals_per_hold_count[5m])) > 0)
      - record: resource:redis_lock_busy:share_rate5m
        expr: sum by (cluster, namespace, job, store, resource) (rate(redis_lock_hold_seconds_sum[5m]))
      - record: resource_lock:redis_lock_hot_busy_ratio:sum
        expr: |-
          last_over_time((clamp_max(sum by (cluster, namespace, job, store, resource, lock) (
            redis_lock_hot_busy_ratio and on (cluster, namespace, job, store, instance, lock) redis_lock_hot_attempts
            or max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_busy_ratio unless on (cluster, namespace, job, store, instance, lock) redis_lock_hot_attempts)
            or last_over_time(redis_lock_hot_busy_ratio[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () clamp_max(((
              max by (cluster, namespace, job, store, instance, resource) (last_over_time(redis_lock_last_acquired_timestamp_seconds[2m]))
              and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m])
              unless on (cluster, namespace, job, store, instance) redis_lock_store_info
            ) - (time() - (time() - 1) % 60 - 61)) / 60 > 0, 1)
          ), 1))[30s:30s])
      - record: resource_lock:redis_lock_hot_attempts:sum
        expr: |-
          last_over_time((sum by (cluster, namespace, job, store, resource, lock) (
            redis_lock_hot_attempts
            or last_over_time(redis_lock_hot_attempts[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () clamp_max(((
              max by (cluster, namespace, job, store, instance, resource) (last_over_time(redis_lock_last_acquired_timestamp_seconds[2m]))
              and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m])
              unless on (cluster, namespace, job, store, instance) redis_lock_store_info
            ) - (time() - (time() - 1) % 60 - 61)) / 60 > 0, 1)
          ))[30s:30s])
      - record: resource:redis_lock_verdict:max
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            redis_lock_verdict{reason!~"only_scanned|sampling_off|starting|no_lock"}
              unless (redis_lock_verdict{reason=~"failing_calls|near_lease|safe_since_start"} and on (cluster, namespace, job, store, instance) redis_lock_store_info{mode="held"} and on (cluster, namespace, job, store, resource) redis_lock_verdict{reason=~"safe|safe_since_start"})
            or
            redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock",resource!=""}
              unless on (cluster, namespace, store, resource) (redis_lock_verdict unless ignoring (reason) redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock"})
            or
            redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock",resource=""}
              unless on (cluster, namespace, store) (redis_lock_verdict unless ignoring (reason) redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock"})
            or
            550 * group by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_last_event_timestamp_seconds{kind="overlap"}[15m]) > time() - 900)
            or
            550 * group by (cluster, namespace, job, store, resource) (increase(redis_lock_overlaps_total[15m]) > 0)
            or
            540 * group by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_last_event_timestamp_seconds{kind="split_brain"}[15m]) > time() - 900)
            or
            540 * group by (cluster, namespace, job, store, resource) (increase(redis_lock_split_brains_total{certain="true"}[15m]) > 0)
            or
            530 * group by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_last_event_timestamp_seconds{kind="duplicate"}[15m]) > time() - 900)
            or
            530 * group by (cluster, namespace, job, store, resource) (increase(redis_lock_duplicate_executions_total{absorbed="false"}[15m]) > 0)
            or
            520 * group by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_last_event_timestamp_seconds{kind=~"lost|failover|overrun"}[15m]) > time() - 900)
            or
            520 * group by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[15m]) > 0)
            or
            520 * group by (cluster, namespace, job, store, resource) (increase(redis_lock_release_not_owned_total[15m]) > 0)
            or
            510 * group by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_last_event_timestamp_seconds{kind="fence_regression"}[15m]) > time() - 900)
            or
            510 * group by (cluster, namespace, job, store, resource) (increase(redis_lock_fence_regressions_total[15m]) > 0)
            or
            470 * group by (cluster, namespace, job, store, resource) ((increase(redis_lock_lost_total{detected_by="max_hold"}[15m]) > 0) unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[15m]))
            or
            425 * group by (cluster, namespace, job, store, resource) (resource_lock:redis_lock_hot_busy_ratio:sum >= 0.8
              and on (cluster, namespace, job, store, resource, lock) last_over_time((sum by (cluster, namespace, job, store, resource, lock) (
                redis_lock_hot_holds and on (cluster, namespace, job, store, instance, lock) redis_lock_hot_attempts
                or max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_holds unless on (cluster, namespace, job, store, instance, lock) redis_lock_hot_attempts)
                or last_over_time(redis_lock_hot_holds[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () clamp_max(((
                  max by (cluster, namespace, job, store, instance, resource) (last_over_time(redis_lock_last_acquired_timestamp_seconds[2m]))
                  and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m])
                  unless on (cluster, namespace, job, store, instance) redis_lock_store_info
                ) - (time() - (time() - 1) % 60 - 61)) / 60 > 0, 1)
              ))[30s:30s]) > 1
              and on (cluster, namespace, job, store, resource, lock) max_over_time(redis_lock_hot_contended_ratio[2m]) > 0
              unless on (cluster, namespace, job, store, resource) redis_lock_resource_info{kind=~"leader|cron"}
              and on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_source_info{source="client"}[15m]) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[15m])))
            or
            420 * group by (cluster, namespace, job, store, resource) (max_over_time(((
                sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m]))
                or
                0 * sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total{mode!="unknown"}[5m]))
              )
              /
              (sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total{mode!="unknown"}[5m])) > 0)
              and sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total{mode!="unknown"}[5m])) >= 20)[10m:30s]) > 0.5
              and on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_source_info{source="client"}[15m]) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[15m])))
            or
            400 * group by (cluster, namespace, job, store, resource) (ALERTS{alertname=~"RedisLock.*",alertstate="firing",page="true",signal="state",resource!="",alertname!="RedisLockWithoutExpiry"})
            or
            390 * group by (cluster, namespace, job, store, resource) ((up{job="redis-lock",role!="application"} == 0 and on (cluster, namespace, job, instance) last_over_time(redis_lock_exporter_build_info[1d]) unless on (cluster, namespace, job, instance) last_over_time(redis_lock_store_info{mode="held"}[1m]))
              or redis_lock_verdict and on (cluster, namespace, job) (up{job="redis-lock",role!="application"} == 0 and on (cluster, namespace, job, instance) last_over_time(redis_lock_exporter_build_info[1d]) unless on (cluster, namespace, job, instance) last_over_time(redis_lock_store_info{mode="held"}[1m])))
            or
            380 * group by (cluster, namespace, job, store, resource) (last_over_time(redis_lock_store_info[1h]) unless on (cluster, namespace, job, store) redis_lock_store_info)
            or
            375 * group by (cluster, namespace, job, store, resource) (redis_lock_store_info unless on (cluster, namespace, job, instance) redis_lock_verdict)
            or
            370 * group by (cluster, namespace, job, store, resource) ((increase(redis_lock_split_brains_total{certain="false"}[15m]) > 0) unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="cron"}[15m]))
            or
            355 * group by (cluster, namespace, job, store, resource) ((increase(redis_lock_abandoned_total[15m]) > 0) unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="cron"}[15m]))
            or
            350 * group by (cluster, namespace, job, store, resource) ((increase(redis_lock_zombie_renewals_total[15m]) > 0) unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="cron"}[15m]))
            or
            345 * group by (cluster, namespace, job, store, resource) ((increase(redis_lock_exporter_producer_dropped_total[15m]) > 0 or increase(redis_lock_exporter_seq_gaps_total[15m]) > 0 or increase(redis_lock_exporter_events_rejected_total[15m]) > 0) unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="cron"}[15m]))
            or
            210 * group by (cluster, namespace, job, store, resource) (histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_lease_peak_use_ratio_bucket[15m]))) > 0.8
              unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="cron"}[15m])
              and on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_source_info{source="client"}[15m]) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[15m])))
            or
            110 * group by (cluster, namespace, job, store, resource) ((redis_lock_verdict{reason=~"failing_calls|near_lease|safe_since_start"} and on (cluster, namespace, job, store, instance) redis_lock_store_info{mode="held"} and on (cluster, namespace, job, store, resource) redis_lock_verdict{reason=~"safe|safe_since_start"})
              unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_source_info{source="client"}[1m] offset 14m))
            or
            100 * group by (cluster, namespace, job, store, resource) ((redis_lock_verdict{reason=~"failing_calls|near_lease|safe_since_start"} and on (cluster, namespace, job, store, instance) redis_lock_store_info{mode="held"} and on (cluster, namespace, job, store, resource) redis_lock_verdict{reason=~"safe|safe_since_start"}))
          )
      - record: job:redis_lock_samples:sum
        expr: sum by (cluster, namespace, job) (scrape_samples_post_metric_relabeling{job="redis-lock",role!="application"})
