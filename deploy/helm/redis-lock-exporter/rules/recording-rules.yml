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
      - record: resource:redis_lock_verdict:max
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            redis_lock_verdict{reason!~"only_scanned|sampling_off|starting|no_lock"}
            or
            redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock",resource!=""}
              unless on (cluster, namespace, store, resource) (redis_lock_verdict unless ignoring (reason) redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock"})
            or
            redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock",resource=""}
              unless on (cluster, namespace, store) (redis_lock_verdict unless ignoring (reason) redis_lock_verdict{reason=~"only_scanned|sampling_off|starting|no_lock"})
            or
            520 * group by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[15m]) > 0)
            or
            400 * group by (cluster, namespace, job, store, resource) (ALERTS{alertname=~"RedisLock.*",alertstate="firing",page="true",signal="state",resource!="",alertname!="RedisLockWithoutExpiry"})
            or
            390 * group by (cluster, namespace, job, store, resource) ((up{job="redis-lock",role!="application"} == 0 and on (cluster, namespace, job, instance) last_over_time(redis_lock_exporter_build_info[1d]))
              or redis_lock_verdict and on (cluster, namespace, job) (up{job="redis-lock",role!="application"} == 0 and on (cluster, namespace, job, instance) last_over_time(redis_lock_exporter_build_info[1d])))
            or
            380 * group by (cluster, namespace, job, store, resource) (last_over_time(redis_lock_store_info[1h]) unless on (cluster, namespace, job, store) redis_lock_store_info)
            or
            375 * group by (cluster, namespace, job, store, resource) (redis_lock_store_info unless on (cluster, namespace, job, instance) redis_lock_verdict)
          )
      - record: job:redis_lock_samples:sum
        expr: sum by (cluster, namespace, job) (scrape_samples_post_metric_relabeling{job="redis-lock",role!="application"})
