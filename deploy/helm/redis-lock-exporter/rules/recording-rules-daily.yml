# Generated from alerts/source/ by `npm run alerts`; the tests compare. Do not edit.
groups:
# Hourly and daily figures for capacity reviews. A range of 23.5 hours covers exactly 24 hourly samples.
- name: redis-lock-daily
  interval: 1h
  rules:
  # Rise of redis_lock_acquire_total in an hour. Skipped if it was just recorded, as when two loaded files contain this rule.
  - record: resource:redis_lock_acquire:increase1h
    expr: |-
      (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_total[1h])))
      unless
      last_over_time(resource:redis_lock_acquire:increase1h[59m])
  # Rise of redis_lock_acquire_total in a day.
  - record: resource:redis_lock_acquire:increase1d
    expr: sum_over_time(resource:redis_lock_acquire:increase1h[1410m])
  # Rise of redis_lock_lost_total{detected_by!="max_hold"} in an hour. Skipped if it was just recorded, as when two loaded files contain this rule.
  - record: resource:redis_lock_lost:increase1h
    expr: |-
      (max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[1h]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[1h]))
        or label_replace(sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[1h]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[1h])), "from", "redis", "", "")
      ))
      unless
      last_over_time(resource:redis_lock_lost:increase1h[59m])
  # Rise of redis_lock_lost_total in a day.
  - record: resource:redis_lock_lost:increase1d
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[24h]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h]))
        or label_replace(sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[24h]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h])), "from", "redis", "", "")
      )
  # Rise of redis_lock_overlaps_total in an hour. Skipped if it was just recorded, as when two loaded files contain this rule.
  - record: resource:redis_lock_overlaps:increase1h
    expr: |-
      (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_overlaps_total[1h])))
      unless
      last_over_time(resource:redis_lock_overlaps:increase1h[59m])
  # Rise of redis_lock_overlaps_total in a day.
  - record: resource:redis_lock_overlaps:increase1d
    expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_overlaps_total[24h]))
  # Rise of redis_lock_release_total in an hour. Skipped if it was just recorded, as when two loaded files contain this rule.
  - record: resource:redis_lock_release:increase1h
    expr: |-
      (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_total[1h])))
      unless
      last_over_time(resource:redis_lock_release:increase1h[59m])
  # Rise of redis_lock_release_total in a day.
  - record: resource:redis_lock_release:increase1d
    expr: sum_over_time(resource:redis_lock_release:increase1h[1410m])
  # Rise of redis_lock_hold_seconds_bucket in an hour. Skipped if it was just recorded, as when two loaded files contain this rule.
  - record: resource_le:redis_lock_hold_seconds_bucket:increase1h
    expr: |-
      (sum by (cluster, namespace, job, store, resource, le) (increase(redis_lock_hold_seconds_bucket[1h])))
      unless
      last_over_time(resource_le:redis_lock_hold_seconds_bucket:increase1h[59m])
  # P99 of the hold time over a day.
  - record: resource:redis_lock_hold_seconds:p99_1d
    expr: histogram_quantile(0.99, sum_over_time(resource_le:redis_lock_hold_seconds_bucket:increase1h[1410m]))
  # Mean number of locks held in an hour.
  - record: resource:redis_lock_busy:avg1h
    expr: sum by (cluster, namespace, job, store, resource) (rate(redis_lock_hold_seconds_sum[1h]))
  # Mean number of locks held in the busiest hour of a day.
  - record: resource:redis_lock_busy:peak_hour1d
    expr: max_over_time(resource:redis_lock_busy:avg1h[1410m])
  # Busy share of the hottest lock in an hour.
  - record: resource:redis_lock_hot_busy_ratio:avg1h
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum_over_time(clamp_max(sum by (cluster, namespace, job, store, resource, lock) (
          redis_lock_hot_busy_ratio and redis_lock_hot_attempts
          or max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_busy_ratio unless redis_lock_hot_attempts)
          or last_over_time(redis_lock_hot_busy_ratio[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () clamp_max(((
            max by (cluster, namespace, job, store, instance, resource) (last_over_time(redis_lock_last_acquired_timestamp_seconds[2m]))
            and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m])
            unless on (cluster, namespace, job, store, instance) redis_lock_store_info
          ) - (time() - (time() - 1) % 60 - 61)) / 60 > 0, 1)
        ), 1)[1h:1m])
      )
      / on (cluster, namespace, job, store) group_left ()
      (count_over_time(group by (cluster, namespace, job, store) (redis_lock_store_info)[1h:1m]) > 0)
  # Busy share of the hottest lock in the busiest hour of a day.
  - record: resource:redis_lock_hot_busy_ratio:peak_hour1d
    expr: max_over_time(resource:redis_lock_hot_busy_ratio:avg1h[1410m])
