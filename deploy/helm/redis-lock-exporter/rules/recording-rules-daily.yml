# Generated from alerts/source/ by `npm run alerts`; the tests compare. Do not edit.
groups:
# Hourly and daily figures for capacity reviews. A range of 23.5 hours covers exactly 24 hourly samples.
- name: redis-lock-daily
  interval: 1h
  rules:
  # Calls in an hour. Skipped if it was just recorded, as when two loaded files contain this rule.
  - record: resource:redis_lock_acquire:increase1h
    expr: |-
      (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_total[1h])))
      unless
      last_over_time(resource:redis_lock_acquire:increase1h[59m])
  # Calls in a day.
  - record: resource:redis_lock_acquire:increase1d
    expr: sum_over_time(resource:redis_lock_acquire:increase1h[1410m])
  # Lost locks in a day.
  - record: resource:redis_lock_lost:increase1d
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[24h]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h]))
        or label_replace(sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[24h]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h])), "from", "redis", "", "")
      )
  # Busy share of the hottest lock in an hour.
  - record: resource:redis_lock_hot_busy_ratio:avg1h
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum_over_time(resource_lock:redis_lock_hot_busy_ratio:sum[1h])
        / on (cluster, namespace, job, store) group_left () (max by (cluster, namespace, job, store) (count_over_time(resource:redis_lock_verdict:max[1h])) > 0)
      )
  # Busy share of the hottest lock in the busiest hour of a day.
  - record: resource:redis_lock_hot_busy_ratio:peak_hour1d
    expr: max_over_time(resource:redis_lock_hot_busy_ratio:avg1h[1410m])
