# Generated from alerts/source/ by `npm run alerts`; the tests compare. Do not edit.
groups:
# Pages about lost locks and the damage that they do. They are evaluated together, because some explain others.
- name: redis-lock-alerts-events
  interval: 5s
  rules:
  # Time of the last event of each kind that an exporter or application has seen, if it lies within 15m or awaits the repeat of its page.
  - record: instance_kind:redis_lock_event:recent
    expr: |-
      max_over_time(redis_lock_last_event_timestamp_seconds[15m]) > time() - 900
      # Without a recent timestamp, a rising counter counts as an event now. Applications publish no timestamps, and a clock may be wrong.
      or time() * group without (detected_by, certain, absorbed) (label_replace(
        label_replace(increase(redis_lock_lost_total{detected_by!="max_hold"}[15m]), "kind", "lost", "", "")
        or label_replace(increase(redis_lock_overruns_total[15m]), "kind", "overrun", "", "")
        or label_replace(increase(redis_lock_overlaps_total[15m]), "kind", "overlap", "", "")
        or label_replace(increase(redis_lock_split_brains_total{certain="true"}[15m]), "kind", "split_brain", "", "")
        or label_replace(increase(redis_lock_fence_regressions_total[15m]), "kind", "fence_regression", "", "")
        or label_replace(increase(redis_lock_duplicate_executions_total{absorbed="false"}[15m]), "kind", "duplicate", "", ""),
        "kind", "failover", "detected_by", "failover"
      ) > 0)
      # An event that joined an open page keeps it open until its repeat.
      or max_over_time(redis_lock_joined_timestamp_seconds[2m])
  # Time of the last recent event of each kind in each resource, over all exporters.
  - record: resource_kind:redis_lock_event:recent
    expr: max by (cluster, namespace, job, store, resource, kind) (instance_kind:redis_lock_event:recent)
  # Resources that have lost a lock within 15m, or whose page awaits its repeat.
  - record: resource:redis_lock_lost:recent
    expr: max without (kind) (resource_kind:redis_lock_event:recent{kind=~"lost|failover"})
  # Resources whose last loss belongs to an incident of Redis. The label time_slot is the time of that loss in steps of 30m, so that a later incident creates a new alert.
  - record: resource:redis_lock_lost_in_incident:recent
    expr: |-
      count_values without () ("time_slot", floor((
        max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_last_event_timestamp_seconds{kind=~"incident|failover"}[45m]) > time() - 2700)
        >= max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_last_event_timestamp_seconds{kind=~"lost|failover"}[45m])) - 30
      ) / 1800))
  # Time of the last loss outside a failover. Without a recent timestamp, it is the current time if the counter of losses rose in the last 5m.
  - record: resource:redis_lock_loss_time:recent
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        max_over_time(redis_lock_last_event_timestamp_seconds{kind="lost"}[15m]) > time() - 900
        or on (cluster, namespace, job, store, resource, instance) time() + 0 * (increase(redis_lock_lost_total{detected_by!="max_hold",detected_by!="failover"}[5m]) > 0)
      )
  # Resources with an overrun: a configured or discovered mutex expired, and the exporter infers that its holder was alive.
  - record: resource:redis_lock_overrun:recent
    expr: |-
      max by (cluster, namespace, job, store, resource) (resource_kind:redis_lock_event:recent{kind="overrun"}) > 0
      and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_listed[30m])
      and on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
  # For the annotation seen_by: the exporters and applications to which an event was reported.
  - record: instance:redis_lock_reporter:recent
    expr: |-
      group by (cluster, namespace, job, store, resource, instance, pod, role, kind) (
        instance_kind:redis_lock_event:recent
        unless on (cluster, namespace, job, store, resource, instance) (redis_lock_resource_source_info unless ignoring (source) redis_lock_resource_source_info{source=~"client|application"})
      )
  # Exporters to name in the `findings` command of an alert: the sidecars that saw the event, and the central exporter. The factor 2 sorts the central one first.
  - record: instance:redis_lock_ask:recent
    expr: |-
      max by (cluster, namespace, job, store, resource, instance, pod, pod_namespace, kind) (
        instance_kind:redis_lock_event:recent
        and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode!="sweep"}[15m])
      )
      or 2 * max by (cluster, namespace, job, store, resource, kind) (instance_kind:redis_lock_event:recent)
      * on (cluster, namespace, job, store) group_left (pod, pod_namespace) topk by (cluster, namespace, job, store) (1, label_replace(
        redis_lock_store_info{mode="sweep"} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{mode="sweep"}[15m]),
        "pod", "deploy/$1", "pod", "(.+)-[0-9a-f]{6,10}-?[0-9a-z]{5}"
      ))
  # The team of each store that has one. Every alert about a store joins this.
  - record: store:redis_lock_owner:info
    expr: |-
      group by (cluster, namespace, job, store, team) (label_replace(
        redis_lock_store_info{team!=""}
        or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
        "team", "$1", "exported_team", "(.+)"
      ))
  # One series for each team, and one for each resource to which any exporter gives page: false.
  - record: resource:redis_lock_setting:info
    expr: |-
      group by (cluster, namespace, job, store, resource, team) (label_replace(
        redis_lock_resource_info{team!=""}
        or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
        "team", "$1", "exported_team", "(.+)"
      ))
      or group by (cluster, namespace, job, store, resource, page) (last_over_time(redis_lock_resource_info{page="false"}[30m]))
  # The labels team and page of each resource that has one of them. Every alert about a resource joins this.
  - record: resource:redis_lock_owner:info
    expr: |-
      resource:redis_lock_setting:info{team!=""} * ignoring (team, page) group_left (page) resource:redis_lock_setting:info{team=""}
      or ignoring (team, page) resource:redis_lock_setting:info
  - alert: RedisLockOverlap
    expr: |-
      (max without (kind) (resource_kind:redis_lock_event:recent{kind="overlap"}) > 0)
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent), "page", "true", "page", "")
      or last_over_time((
        (max without (kind) (resource_kind:redis_lock_event:recent{kind="overlap"}) > 0)
        * on (cluster, namespace, job, store, resource) group_left (team, page)
          label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent), "page", "true", "page", "")
      )[20m:30s])
    labels:
      severity: critical
      subject: ownership
      signal: event
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}Two holders had one Redis lock{{ range query (printf \"topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{kind='overlap',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[35m]) > time() - 2100 or redis_lock_recent_loss_rank{kind='overlap',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.cause_text }}. Likely cause: {{ . }}{{ end }}{{ end }}"
      description: |-
        Lock resource {{ $labels.resource }}: a second holder got the lock while the first still worked. Treat what both wrote as suspect. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind='overlap',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (instance:redis_lock_reporter:recent{kind='overlap',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q} unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: &ofResource redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
      findings_url: &findings_url https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockOverlap.md
      dashboard_url: &dashboard_url https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
  - alert: RedisLockSplitBrain
    expr: |-
      (count without (resource, kind) (resource_kind:redis_lock_event:recent{kind="split_brain"}) > 0)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent))
      or last_over_time((
        (count without (resource, kind) (resource_kind:redis_lock_event:recent{kind="split_brain"}) > 0)
        * on (cluster, namespace, job, store) group_left (team)
          (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent))
      )[20m:30s])
    labels:
      severity: critical
      page: "true"
      subject: ownership
      signal: event
    annotations:
      summary: "Two Redis masters grant the same lock: an old master still serves clients{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='split_brain',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q}[35m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: |-
        {{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: two masters granted one lock to two holders, and both were confirmed. No lock of this store is safe as long as that lasts. Cut the old master off first, then check what the holders wrote. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind='split_brain',cluster=%q,namespace=%q,job=%q,store=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (instance:redis_lock_reporter:recent{kind='split_brain',cluster=%q,namespace=%q,job=%q,store=%q} unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: &ofStore redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
      findings_url: &findings_url1 https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockSplitBrain.md
      dashboard_url: &dashboard_url1 https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
  - alert: RedisLockOverrun
    expr: |-
      (
        resource:redis_lock_overrun:recent > 0
        unless on (cluster, namespace, job, store, resource) last_over_time(resource_kind:redis_lock_event:recent{kind="lost"}[20m]) > time() - 2100
      )
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_overrun:recent), "page", "true", "page", "")
      or last_over_time((
        (
          resource:redis_lock_overrun:recent > 0
          unless on (cluster, namespace, job, store, resource) last_over_time(resource_kind:redis_lock_event:recent{kind="lost"}[20m]) > time() - 2100
        )
        * on (cluster, namespace, job, store, resource) group_left (team, page)
          label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_overrun:recent), "page", "true", "page", "")
      )[20m:30s])
    labels:
      severity: critical
      subject: foreign
      signal: event
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock was lost{{ range query (printf \"topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{kind!='overlap',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[35m]) > time() - 2100 or redis_lock_recent_loss_rank{kind!='overlap',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.cause_text }}. Likely cause: {{ . }}{{ end }}{{ end }}"
      description: |-
        Lock resource {{ $labels.resource }}: a lock ended while its holder was alive and had not released it. Check its later writes, which were not protected. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind='overrun',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      library: &library "{{ range query (printf \"topk(1, redis_lock_resource_library_info{library!='redis-lock-exporter',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if .Labels.guessed }}perhaps {{ end }}{{ label \"library\" . }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
      dashboard_url: *dashboard_url
  - alert: RedisLockLost
    expr: |-
      (
        resource:redis_lock_lost:recent > 0
        unless ignoring (time_slot) resource:redis_lock_lost_in_incident:recent
        unless on (cluster, namespace, job, store, resource) (
          last_over_time(resource_kind:redis_lock_event:recent{kind="overlap"}[5m])
          or ALERTS{alertname="RedisLockOverrun"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_lost:recent), "page", "true", "page", "")
      or last_over_time((
        (
          resource:redis_lock_lost:recent > 0
          unless ignoring (time_slot) resource:redis_lock_lost_in_incident:recent
          unless on (cluster, namespace, job, store, resource) (
            last_over_time(resource_kind:redis_lock_event:recent{kind="overlap"}[5m])
            or ALERTS{alertname="RedisLockOverrun"}
          )
        )
        * on (cluster, namespace, job, store, resource) group_left (team, page)
          label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_lost:recent), "page", "true", "page", "")
      )[20m:30s])
    labels:
      severity: critical
      subject: ownership
      signal: event
      after_incident: "false"
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock was lost{{ range query (printf \"topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{kind!='overlap',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[35m]) > time() - 2100 or redis_lock_recent_loss_rank{kind!='overlap',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.cause_text }}. Likely cause: {{ . }}{{ end }}{{ end }}"
      description: |-
        Lock resource {{ $labels.resource }}: a lock ended while its holder was alive and had not released it. Check its later writes, which were not protected. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind=~'lost|failover',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      library: *library
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (instance:redis_lock_reporter:recent{kind=~'lost|failover',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q} unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
      dashboard_url: *dashboard_url
  - alert: RedisLockLost
    expr: |-
      (
        resource:redis_lock_lost_in_incident:recent > 0
        and ignoring (time_slot) resource:redis_lock_lost:recent
        unless on (cluster, namespace, job, store, resource) (
          last_over_time(resource_kind:redis_lock_event:recent{kind="overlap"}[5m])
          or ALERTS{alertname="RedisLockOverrun"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_lost_in_incident:recent), "page", "true", "page", "")
      or last_over_time((
        (
          resource:redis_lock_lost_in_incident:recent > 0
          and ignoring (time_slot) resource:redis_lock_lost:recent
          unless on (cluster, namespace, job, store, resource) (
            last_over_time(resource_kind:redis_lock_event:recent{kind="overlap"}[5m])
            or ALERTS{alertname="RedisLockOverrun"}
          )
        )
        * on (cluster, namespace, job, store, resource) group_left (team, page)
          label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_lost_in_incident:recent), "page", "true", "page", "")
      )[20m:30s])
    labels:
      severity: critical
      subject: ownership
      signal: event
      after_incident: "true"
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock was lost{{ range query (printf \"topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{kind!='overlap',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[35m]) > time() - 2100 or redis_lock_recent_loss_rank{kind!='overlap',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.cause_text }}. Likely cause: {{ . }}{{ end }}{{ end }}"
      description: |-
        Lock resource {{ $labels.resource }}: a lock was lost while its holder could not use Redis, or around a restart, failover or flush. Check what its holder wrote afterwards. If only one pod is affected, check its network. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind=~'lost|failover',cluster=%q,namespace=%q,job=%q,store=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (instance:redis_lock_reporter:recent{kind=~'lost|failover',cluster=%q,namespace=%q,job=%q,store=%q} unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofStore
      findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}&incident
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockFailover
    expr: |-
      (
        count without (resource, kind) (
          resource_kind:redis_lock_event:recent{kind="failover"}
          unless on (cluster, namespace, job, store, resource) resource:redis_lock_owner:info{page="false"}
        ) > 0
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent))
      or last_over_time((
        (
          count without (resource, kind) (
            resource_kind:redis_lock_event:recent{kind="failover"}
            unless on (cluster, namespace, job, store, resource) resource:redis_lock_owner:info{page="false"}
          ) > 0
        )
        * on (cluster, namespace, job, store) group_left (team)
          (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent))
      )[20m:30s])
    labels:
      severity: critical
      page: "true"
      subject: ownership
      signal: event
      after_incident: "true"
    annotations:
      summary: "A Redis failover lost locks{{ range $i, $_ := query (printf \"topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{kind='failover',cluster=%q,namespace=%q,job=%q,store=%q}[35m]) > time() - 2100 or redis_lock_recent_loss_rank{kind='failover',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"resource\" }}{{ if lt $i 3 }}{{ if $i }}, {{ else }}: {{ end }}{{ label \"resource\" . }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: |-
        {{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: a failover lost locks, so others could take them while their holders worked. The findings list the keys and their holders. Check what those holders wrote. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind=~'lost|failover',cluster=%q,namespace=%q,job=%q,store=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      resources: "{{ range $i, $_ := query (printf \"group by (resource) (resource_kind:redis_lock_event:recent{kind='failover',cluster=%q,namespace=%q,job=%q,store=%q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"resource\" }}{{ if $i }}, {{ end }}{{ label \"resource\" . }}{{ end }}"
      command: *ofStore
      findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}&incident
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockFailover.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockMassLost
    expr: |-
      (
        count without (resource) (
          resource:redis_lock_loss_time:recent
          >= ignoring (resource) group_left () max without (resource) (resource:redis_lock_loss_time:recent) - 300
          unless on (cluster, namespace, job, store, resource) resource:redis_lock_owner:info{page="false"}
        ) >= 5
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource:redis_lock_loss_time:recent))
      or last_over_time((
        (
          count without (resource) (
            resource:redis_lock_loss_time:recent
            >= ignoring (resource) group_left () max without (resource) (resource:redis_lock_loss_time:recent) - 300
            unless on (cluster, namespace, job, store, resource) resource:redis_lock_owner:info{page="false"}
          ) >= 5
        )
        * on (cluster, namespace, job, store) group_left (team)
          (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource:redis_lock_loss_time:recent))
      )[30m:30s])
    labels:
      severity: critical
      page: "true"
      subject: ownership
      signal: event
    annotations:
      summary: "Many resources of one Redis lost locks{{ range $i, $_ := query (printf \"topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{kind!='overlap',cluster=%q,namespace=%q,job=%q,store=%q}[45m]) > time() - 2700 or redis_lock_recent_loss_rank{kind!='overlap',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"resource\" }}{{ if lt $i 3 }}{{ if $i }}, {{ else }}: {{ end }}{{ label \"resource\" . }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: |-
        {{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: {{ $value | printf "%.0f" }} resources lost locks within 5m. Each loss also pages its team. Look for a common cause in the findings. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind='lost',cluster=%q,namespace=%q,job=%q,store=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      resources: '{{ range $i, $_ := query (printf "group by (resource) (resource:redis_lock_loss_time:recent{cluster=%q,namespace=%q,job=%q,store=%q})" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel "resource" }}{{ if $i }}, {{ end }}{{ label "resource" . }}{{ end }}'
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (instance:redis_lock_reporter:recent{kind='lost',cluster=%q,namespace=%q,job=%q,store=%q} unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockMassLost.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockFenceRegression
    expr: |-
      (max without (kind) (resource_kind:redis_lock_event:recent{kind="fence_regression"}) > 0)
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent), "page", "true", "page", "")
      or last_over_time((
        (max without (kind) (resource_kind:redis_lock_event:recent{kind="fence_regression"}) > 0)
        * on (cluster, namespace, job, store, resource) group_left (team, page)
          label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent), "page", "true", "page", "")
      )[20m:30s])
    labels:
      severity: critical
      subject: fencing
      signal: event
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}Fencing tokens of a Redis lock went backwards{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='fence_regression',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[35m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: |-
        Lock resource {{ $labels.resource }}: a grant got a fencing token that is not above an earlier one. Check for refused or stale writes. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind='fence_regression',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (instance:redis_lock_reporter:recent{kind='fence_regression',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q} unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockFenceRegression.md
      dashboard_url: *dashboard_url
  - alert: RedisLockDuplicateExecution
    expr: |-
      (
        max without (kind) (resource_kind:redis_lock_event:recent{kind="duplicate"}) > 0
        unless on (cluster, namespace, job, store, resource) last_over_time(resource_kind:redis_lock_event:recent{kind="overlap"}[5m]) > time() - 1200
      )
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent), "page", "true", "page", "")
      or last_over_time((
        (
          max without (kind) (resource_kind:redis_lock_event:recent{kind="duplicate"}) > 0
          unless on (cluster, namespace, job, store, resource) last_over_time(resource_kind:redis_lock_event:recent{kind="overlap"}[5m]) > time() - 1200
        )
        * on (cluster, namespace, job, store, resource) group_left (team, page)
          label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent), "page", "true", "page", "")
      )[20m:30s])
    labels:
      severity: critical
      subject: fencing
      signal: event
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A business action under a Redis lock ran twice{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='duplicate',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[35m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: |-
        Lock resource {{ $labels.resource }}: an action ran twice and nothing made the second one harmless. Reconcile the data now. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind='duplicate',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (instance:redis_lock_reporter:recent{kind='duplicate',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q} unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockDuplicateExecution.md
      dashboard_url: *dashboard_url
# Pages for expired locks, in resources where the exporter cannot see whether the holder was still working.
- name: redis-lock-alerts-expiries
  interval: 5s
  rules:
  # Configured or discovered locks that expired in the last 15m, and whose clients send no events. Leaders and scheduled jobs are left out.
  - record: resource:redis_lock_expired:max_increase15m
    expr: |-
      max by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m]))
      and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_listed[30m])
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
      # Skip resources in which no release was seen, because their locks may be meant to expire. Keep those with page-on: overruns.
      unless on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_info{kind="unknown"}[30m]) unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_overruns_only[30m]))
  # Resources in which another alert pages if a holder works past its lease, so that a mere expiry needs no page.
  - record: resource:redis_lock_shows_late_holders:group
    expr: |-
      group by (cluster, namespace, job, store, resource) (
        max_over_time(redis_lock_resource_overruns_only[30m])
        or max_over_time(redis_lock_resource_source_info{source=~"trace|application"}[2m])
        # Also resources whose lock clients report to another exporter, because that exporter pages for their losses.
        or (max_over_time(redis_lock_resource_info[2m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_source_info{source="client"}[2m]) unless on (cluster, namespace, job, store, resource, instance) max_over_time(redis_lock_resource_source_info{source="client"}[2m]))
      )
  - alert: RedisLockLocksExpired
    expr: |-
      (
        resource:redis_lock_expired:max_increase15m > 2.5
        unless last_over_time(resource:redis_lock_shows_late_holders:group[30m])
        unless on (cluster, namespace, job, store, resource) ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost)"}
      )
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_expired:max_increase15m), "page", "true", "page", "")
    for: 5s
    labels:
      severity: critical
      subject: foreign
      signal: event
    annotations:
      summary: Redis locks expired instead of being released
      description: "Lock resource {{ $labels.resource }}: several locks ended at their expiry. Their holders were killed, or worked on without the lock. Check whether they are alive. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
      library: *library
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLocksExpired.md
      dashboard_url: *dashboard_url
# Alerts about a Redis that is down, or refuses writes or logins.
- name: redis-lock-alerts-redis
  interval: 30s
  rules:
  # Seconds for which Redis has refused writes and granted no lock, in stores with a resource that may page.
  - record: store_reason:redis_lock_refusing_seconds:max2m
    expr: |-
      max by (cluster, namespace, job, store, reason) (max_over_time(redis_lock_refusing_seconds[2m]))
      and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{page="true"}[30m])
  # Exists while Redis refuses writes, also if it still grants some locks.
  - record: store_reason:redis_lock_refusing_seconds:max
    expr: |-
      max by (cluster, namespace, job, store, reason) (
        redis_lock_refusing_seconds
        or (max_over_time(redis_lock_refusing_seconds[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
      )
  # 0 if Redis has refused the login or the commands of an exporter within 2m.
  - record: store:redis_lock_accepted:max2m
    expr: max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m]))
  # 0 if no exporter could read Redis for 2m. A Redis that refuses an exporter is running, and is left out.
  - record: store:redis_lock_up:max2m
    expr: |-
      max by (cluster, namespace, job, store) (max_over_time(redis_lock_up[2m]))
      unless on (cluster, namespace, job, store) store:redis_lock_accepted:max2m == 0
  - alert: RedisLockRedisRefusing
    expr: |-
      (store_reason:redis_lock_refusing_seconds:max2m >= 120)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store_reason:redis_lock_refusing_seconds:max2m))
    for: 5s
    labels:
      severity: critical
      page: "true"
      subject: redis
      signal: state
    annotations:
      summary: Redis refuses locks
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: for {{ $value | humanizeDuration }}, Redis has refused writes ({{ $labels.reason }}) and granted no lock. Remove that cause in Redis.'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockRedisRefusing.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockRedisRefusing
    expr: |-
      (
        store_reason:redis_lock_refusing_seconds:max >= 0
        unless store_reason:redis_lock_refusing_seconds:max2m >= 120
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store_reason:redis_lock_refusing_seconds:max))
    for: 3m
    labels:
      severity: warning
      page: "false"
      subject: redis
      signal: state
    annotations:
      summary: Redis refuses locks
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: Redis refuses writes ({{ $labels.reason }}), so calls for a lock fail. Remove that cause in Redis.'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockRedisRefusing.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockRedisDown
    expr: |-
      (store:redis_lock_up:max2m == 0)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_up:max2m))
    for: 2m
    labels:
      severity: critical
      page: "true"
      subject: redis
      signal: state
    annotations:
      summary: No exporter can read Redis
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: no sample succeeded for 4m or longer: callers very likely get no locks, and held ones cannot be extended. Check Redis, and the network to it.'
      reasons: '{{ range $i, $_ := query (printf "group by (reason) (redis_lock_up{cluster=%q,namespace=%q,job=%q,store=%q} == 0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel "reason" }}{{ if $i }}, {{ end }}{{ label "reason" . }}{{ end }}'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockRedisDown.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockExporterRefused
    expr: |-
      (store:redis_lock_accepted:max2m == 0)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_accepted:max2m))
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: access
      signal: state
    annotations:
      summary: Redis refuses the password or the commands of an exporter
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: Redis is running, but refuses an exporter. That exporter cannot read the locks, so silence does not mean that they are safe. Check its password and ACL permissions.'
      reasons: "{{ range $i, $_ := query (printf \"group by (reason) (max_over_time(redis_lock_up{reason=~'no_auth|no_permission',cluster=%q,namespace=%q,job=%q,store=%q}[2m]))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ label \"reason\" . }}{{ end }}"
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterRefused.md
      dashboard_url: *dashboard_url1
# Locks that keep failing, or block their callers.
- name: redis-lock-alerts-states
  interval: 30s
  rules:
  # Resources whose calls succeed again, after most failures were errors of Redis or the connection.
  - record: resource:redis_lock_acquire_failures:recovered
    expr: |-
      sum by (cluster, namespace, job, store, resource) (irate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[2m]))
      < 0.05 * sum by (cluster, namespace, job, store, resource) (irate(redis_lock_acquire_total[2m]))
      and sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed|wait_limit|deadline"}[15m]))
      > sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[15m])) / 2
  # Share of the calls that timed out or had an error. It is computed separately for waiting and non-waiting calls, and the higher share counts. Needs at least 20 calls in 5m.
  - record: resource:redis_lock_acquire_failures:max_ratio5m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource, mode) (
          increase(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m])
          unless ignoring (reason) last_over_time(redis_lock_refusals_expected[5m]) == 1
          unless (increase(redis_lock_acquire_failures_total{reason=~"wait_limit|deadline"}[5m])
            and on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron|try"}[5m]))
        )
        / (sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total[5m])) >= 20)
      )
  # Number of locks with a problem, by reason. While scrapes fail, the highest recent value is used.
  - record: resource_reason:redis_lock_troubled_keys:max
    expr: |-
      max by (cluster, namespace, job, store, resource, reason) (
        redis_lock_troubled_keys
        or (max_over_time(redis_lock_troubled_keys[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
      )
  # P99 of the hold time divided by the lease. Needs at least 20 holds in 5m. Renewed locks are left out.
  - record: resource:redis_lock_hold_lease_ratio:p99_5m
    expr: |-
      histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_hold_lease_ratio_bucket{renewed="false"}[5m])))
      and sum by (cluster, namespace, job, store, resource) (increase(redis_lock_hold_lease_ratio_count{renewed="false"}[5m])) >= 20
  # Keys without an expiry, in resources with the setting expiry: required.
  - record: resource:redis_lock_required_expiry_missing:max2m
    expr: |-
      max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_keys_without_expiry[2m]))
      and on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry="required"}[30m])
  - alert: RedisLockAcquireFailing
    expr: |-
      (
        (
          resource:redis_lock_acquire_failures:max_ratio5m unless resource:redis_lock_acquire_failures:recovered
          # Once calls succeed again, the lower of this share and an earlier one counts.
          or resource:redis_lock_acquire_failures:max_ratio5m - clamp_min(resource:redis_lock_acquire_failures:max_ratio5m - max_over_time(resource:redis_lock_acquire_failures:max_ratio5m[15m] offset 5m), 0)
        ) > 0.5
        unless on (cluster, namespace, job, store, resource) (
          resource:redis_lock_acquire_failures:max_ratio5m and on (cluster, namespace, job, store) (
            last_over_time(ALERTS{alertname="RedisLockRedisDown",alertstate="firing"}[150s])
            or ALERTS{alertname="RedisLockRedisRefusing",alertstate="firing",page="true"} and on (cluster, namespace, job, store) store_reason:redis_lock_refusing_seconds:max2m
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockAcquireFailing",alertstate="firing",severity="critical"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_acquire_failures:max_ratio5m), "page", "true", "page", "")
    for: 5m
    labels:
      severity: critical
      subject: acquire
      signal: state
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}Most calls to acquire a Redis lock fail{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='failure',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[10m])) or topk(1, sum by (reason) (sum_over_time(redis_lock_recent_service_rank{kind='failure',reason!='',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q}[10m]))))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"reason\" }}{{ with .Labels.reason }}. Commonest reason: {{ . }}{{ if eq . \"wait_limit\" \"deadline\" }} (the lock was held){{ else if eq . \"no_auth\" }} (wrong password){{ else if eq . \"readonly\" }} (a replica){{ end }}{{ else }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}{{ end }}"
      description: "Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) \"default\" }} in store {{ $labels.store }}{{ end }}: {{ $value | humanizePercentage }} of the calls to acquire within 5m timed out, failed or had an unknown outcome. Contended tries are not among them. After time-outs, look for a hanging holder or a hot lock. After errors, check Redis, and the address and login that the service uses.{{ range query (printf \"topk(1, sum_over_time(redis_lock_recent_service_rank{kind='failure',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[10m]) and on (instance) redis_lock_store_info{mode!='sweep',store=%[4]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }} See the calls on the dashboard, or in the sidecar {{ with .Labels.pod }}of pod {{ . }}{{ else }}at {{ label \"instance\" . }}{{ end }}.{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockAcquireFailing.md
      dashboard_url: *dashboard_url
  - alert: RedisLockDeadlock
    expr: |-
      (max without (reason) (resource_reason:redis_lock_troubled_keys:max{reason="deadlock"}) > 0)
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_reason:redis_lock_troubled_keys:max), "page", "true", "page", "")
    for: 1m
    labels:
      severity: critical
      subject: renewal
      signal: state
    annotations:
      summary: Threads are in a deadlock over Redis locks
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: each thread of a cycle holds one lock and waits for the next, so none of them goes on. `redis-lock-exporter findings` names the keys and the threads. Restart one of their processes.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockDeadlock.md
      dashboard_url: *dashboard_url
  - alert: RedisLockAcquireFailing
    expr: |-
      (
        max without (reason) (resource_reason:redis_lock_troubled_keys:max{reason="dead_waiters"}) > 0
        unless on (cluster, namespace, job, store, resource) (
          ALERTS{alertname="RedisLockAcquireFailing",alertstate="firing"}
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockAcquireFailing",alertstate="firing",sign="dead_waiters"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_reason:redis_lock_troubled_keys:max))
    for: 1m
    labels:
      severity: warning
      page: "false"
      subject: acquire
      signal: state
      sign: dead_waiters
    annotations:
      summary: Most calls to acquire a Redis lock fail
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: a fair lock is free, but nobody gets it until the dead waiters in its queue have timed out. Wait for that, or clear the queue as the runbook says.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockAcquireFailing.md
      dashboard_url: *dashboard_url
  - alert: RedisLockLocksExpired
    expr: |-
      (
        max without (reason) (resource_reason:redis_lock_troubled_keys:max{reason="wrong_token"}) > 0
        unless on (cluster, namespace, job, store, resource) (
          ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost|LocksExpired)",alertstate="firing"}
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockLocksExpired",alertstate="firing",sign="wrong_token"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_reason:redis_lock_troubled_keys:max))
    for: 1m
    labels:
      severity: warning
      page: "false"
      subject: foreign
      signal: state
      sign: wrong_token
    annotations:
      summary: Redis locks expired instead of being released
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: unlocks return 0 because their token does not match, so locks stay until they expire. No lock was lost. Fix the token that the application unlocks with.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLocksExpired.md
      dashboard_url: *dashboard_url
  - alert: RedisLockHoldBeyondLease
    expr: |-
      (
        resource:redis_lock_hold_lease_ratio:p99_5m > 1.001
        unless on (cluster, namespace, job, store, resource) (
          ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost)"}
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockHoldBeyondLease",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_hold_lease_ratio:p99_5m), "page", "true", "page", "")
    for: 5m
    labels:
      severity: critical
      subject: lease
      signal: state
    annotations:
      summary: Work under a Redis lock outlives its lease, again and again
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: the P99 of hold time is {{ $value | humanizePercentage }} of the lease (locks without watchdog): the end of the work is not protected. Raise the lease, or renew the lock.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockHoldBeyondLease.md
      dashboard_url: *dashboard_url
  - alert: RedisLockWithoutExpiry
    expr: |-
      (resource:redis_lock_required_expiry_missing:max2m > 0)
      * on (cluster, namespace, job, store, resource) group_left (team, page)
        label_replace(1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_required_expiry_missing:max2m), "page", "true", "page", "")
    for: 5m
    labels:
      severity: critical
      subject: expiry
      signal: state
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock has no expiry: if its holder dies, it is held forever{{ range $i, $_ := query (printf \"sort_desc(max by (holder_service, holder_instance) (last_over_time(redis_lock_recent_service_rank{kind='no_expiry',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[2m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.holder_instance }} on {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: a key has no expiry, and the policy of this resource requires one. Such keys: {{ $value | printf "%.0f" }}. Fix the code that sets the key.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockWithoutExpiry.md
      dashboard_url: *dashboard_url
# Tickets about holds that ended badly.
- name: redis-lock-alerts-holders
  interval: 30s
  rules:
  # Locks that were probably lost in the last 15m, in the resource with the most.
  - record: store:redis_lock_likely_lost:max_increase15m
    expr: max by (cluster, namespace, job, store) (increase(redis_lock_likely_lost_total[15m]))
  # Releases that found their lock gone in the last 15m.
  - record: resource_cause:redis_lock_release_not_owned:increase15m
    expr: sum by (cluster, namespace, job, store, resource, cause) (increase(redis_lock_release_not_owned_total[15m]))
  # Holds that were reported as live without their key in the last 15m.
  - record: resource:redis_lock_ghost_holders:increase15m
    expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_ghost_holders_total[15m]))
  # Locks that somebody else took after their holder had stopped sending events, in the last 15m.
  - record: resource:redis_lock_taken_over:increase15m
    expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_abandoned_total{taken_over="true"}[15m]))
  # Writes that were refused for an old fencing token in the last 15m.
  - record: resource:redis_lock_fence_rejections:increase15m
    expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_fence_rejections_total[15m]))
  # Losses or overruns in the last 1h, which have had their own alert.
  - record: resource:redis_lock_alerted_losses:increase60m
    expr: |-
      sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[1h])) > 0
      or max by (cluster, namespace, job, store, resource) (increase(redis_lock_overruns_total[1h])) > 0
      and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_listed[30m])
      and on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
  # Share of the locks that expired. Needs at least 20 in 1h. Resources whose settings expect expiries are left out.
  - record: resource:redis_lock_expired:max_ratio1h
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        max by (cluster, namespace, job, store, resource, instance) (increase(redis_lock_observed_unreported_expired_total[1h]))
        / (max by (cluster, namespace, job, store, resource, instance) (increase(redis_lock_observed_expired_total[1h])) + max by (cluster, namespace, job, store, resource, instance) (increase(redis_lock_observed_released_total[1h])) >= 20)
      )
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron|unknown"}[30m])
      unless on (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_overruns_only[30m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_listed[30m]))
  - alert: RedisLockFailover
    expr: |-
      (
        count without (resource, kind) (
          resource_kind:redis_lock_event:recent{kind="failover"}
          and on (cluster, namespace, job, store, resource) resource:redis_lock_owner:info{page="false"}
        ) > 0
        unless on (cluster, namespace, job, store) ALERTS{alertname=~"RedisLock(SplitBrain|Failover|MassLost)",alertstate="firing",page="true"}
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource_kind:redis_lock_event:recent))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: ownership
      signal: event
    annotations:
      summary: "A Redis failover lost locks{{ range $i, $_ := query (printf \"topk by (resource) (1, last_over_time(redis_lock_recent_loss_rank{kind='failover',cluster=%q,namespace=%q,job=%q,store=%q}[30m]) > time() - 1800 or redis_lock_recent_loss_rank{kind='failover',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"resource\" }}{{ if lt $i 3 }}{{ if $i }}, {{ else }}: {{ end }}{{ label \"resource\" . }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: |-
        {{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: a failover lost locks, so others could take them while their holders worked. The findings list the keys and their holders. Check what those holders wrote. Run:
        {{- range $i, $_ := query (printf "topk(6, max without (resource, kind) (instance:redis_lock_ask:recent{kind=~'lost|failover',cluster=%q,namespace=%q,job=%q,store=%q})) or on () vector(0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) }}{{ if $i }};{{ end }}
        {{- if .Labels.pod }} kubectl exec -n '{{ or .Labels.pod_namespace .Labels.namespace "" | html }}' '{{ html .Labels.pod }}' -c redis-lock-exporter --{{ end }} redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ with and (not .Labels.pod) .Labels.instance }} --exporter='{{ html . }}'{{ end }}{{ end }}
      resources: "{{ range $i, $_ := query (printf \"group by (resource) (resource_kind:redis_lock_event:recent{kind='failover',cluster=%q,namespace=%q,job=%q,store=%q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"resource\" }}{{ if $i }}, {{ end }}{{ label \"resource\" . }}{{ end }}"
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockFailover.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockLikelyLost
    expr: |-
      (
        store:redis_lock_likely_lost:max_increase15m > 0
        unless on (cluster, namespace, job, store) ALERTS{alertname=~"RedisLock(SplitBrain|Failover|MassLost)",alertstate="firing",page="true"}
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_likely_lost:max_increase15m))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: ownership
      signal: event
    annotations:
      summary: Redis locks were probably lost
      description: "{{ if ne (or $labels.store ``) \"default\" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: locks probably ended while their holders were still at work, but there is no proof. The findings name the locks, their holders and the cause. Check what those holders wrote. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLikelyLost.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockReleaseNotOwned
    expr: |-
      (
        resource_cause:redis_lock_release_not_owned:increase15m > 0
        unless on (cluster, namespace, job, store, resource) (
          resource_cause:redis_lock_release_not_owned:increase15m and on (cluster, namespace, job, store) ALERTS{alertname="RedisLockFailover",alertstate="firing",page="true"}
          or resource_cause:redis_lock_release_not_owned:increase15m and on (cluster, namespace, job, store) ALERTS{alertname="RedisLockMassLost",alertstate="firing"}
            unless on (cluster, namespace, job, store, resource) (resource:redis_lock_owner:info unless on (cluster, namespace, job, store, team) ALERTS{alertname="RedisLockMassLost",alertstate="firing"})
          or ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost)"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_cause:redis_lock_release_not_owned:increase15m))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: ownership
      signal: event
    annotations:
      summary: "Unlock returned 0: a release found its Redis lock gone"
      description: "Lock resource {{ $labels.resource }}: a release found the lock {{ if eq (or $labels.cause ``) \"stolen\" }}in the hands of another{{ else }}gone{{ end }} (cause {{ $labels.cause }}). The lease is shorter than the work, or the key was deleted. Check what the holder wrote at the end. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
      library: *library
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (increase(redis_lock_release_not_owned_total{cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[15m]) > 0 unless on (instance, store, resource) (redis_lock_resource_source_info unless ignoring (source) redis_lock_resource_source_info{source=~'client|application'}) unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockReleaseNotOwned.md
      dashboard_url: *dashboard_url
  - alert: RedisLockGhostHolder
    expr: |-
      (
        resource:redis_lock_ghost_holders:increase15m > 0
        unless on (cluster, namespace, job, store, resource) (
          resource:redis_lock_ghost_holders:increase15m and on (cluster, namespace, job, store) ALERTS{alertname="RedisLockMassLost",alertstate="firing"}
            unless on (cluster, namespace, job, store, resource) (resource:redis_lock_owner:info unless on (cluster, namespace, job, store, team) ALERTS{alertname="RedisLockMassLost",alertstate="firing"})
          or ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost)"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_ghost_holders:increase15m))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: ownership
      signal: event
    annotations:
      summary: A client believes it holds a Redis lock that Redis no longer gives it
      description: "Lock resource {{ $labels.resource }}: a hold was reported as live although Redis holds no such key, or the key has another owner. The client does not know yet: its work continues unprotected. Stop that work if you can. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (increase(redis_lock_ghost_holders_total{cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[15m]) > 0 unless on (instance, store, resource) (redis_lock_resource_source_info unless ignoring (source) redis_lock_resource_source_info{source=~'client|application'}) unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockGhostHolder.md
      dashboard_url: *dashboard_url
  - alert: RedisLockAbandonedTakenOver
    expr: |-
      (
        resource:redis_lock_taken_over:increase15m > 0
        unless on (cluster, namespace, job, store, resource) (
          resource:redis_lock_taken_over:increase15m and on (cluster, namespace, job, store) ALERTS{alertname="RedisLockMassLost",alertstate="firing"}
            unless on (cluster, namespace, job, store, resource) (resource:redis_lock_owner:info unless on (cluster, namespace, job, store, team) ALERTS{alertname="RedisLockMassLost",alertstate="firing"})
          or ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost)"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_taken_over:increase15m))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: ownership
      signal: event
    annotations:
      summary: A silent holder of a Redis lock was replaced
      description: "Lock resource {{ $labels.resource }}: a holder fell silent beyond the end of its lease, and another now holds the lock. If the silent holder is still working, this is an overlap that nobody can prove yet. Check whether its process is alive. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (increase(redis_lock_abandoned_total{cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[15m]) > 0 unless on (instance, store, resource) (redis_lock_resource_source_info unless ignoring (source) redis_lock_resource_source_info{source=~'client|application'}) unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockAbandonedTakenOver.md
      dashboard_url: *dashboard_url
  - alert: RedisLockFenceRejections
    expr: |-
      (
        resource:redis_lock_fence_rejections:increase15m > 0
        unless on (cluster, namespace, job, store, resource) ALERTS{alertname=~"RedisLock(FenceRegression|DuplicateExecution)",alertstate="firing"}
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_fence_rejections:increase15m))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: fencing
      signal: event
    annotations:
      summary: "The storage refused a stale write: the last line of defence was needed"
      description: "Lock resource {{ $labels.resource }}: a write was refused because a later fencing token had been seen. The data is safe; the lock in front of it is not. Find out why the holder was late. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
      seen_by: "{{ range $i, $_ := query (printf \"group by (instance, role, pod) (increase(redis_lock_fence_rejections_total{cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[15m]) > 0 unless on (instance, store, resource) (redis_lock_resource_source_info unless ignoring (source) redis_lock_resource_source_info{source=~'client|application'}) unless on (cluster, namespace, job, store, role) count by (cluster, namespace, job, store, role) (last_over_time(redis_lock_store_info{store=%[4]q}[15m])) == 1)\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"instance\" }}{{ if lt $i 3 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ label \"instance\" . }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockFenceRejections.md
      dashboard_url: *dashboard_url
  - alert: RedisLockLocksExpired
    expr: |-
      (
        count without (resource) (
          resource:redis_lock_expired:max_increase15m > 2.5
          and last_over_time(resource:redis_lock_shows_late_holders:group[30m])
          unless resource:redis_lock_lost:recent
          unless resource:redis_lock_overrun:recent
        ) > 0
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource:redis_lock_expired:max_increase15m))
    for: 1m
    labels:
      severity: warning
      page: "false"
      subject: foreign
      signal: event
    annotations:
      summary: Redis locks expired instead of being released
      description: "{{ if ne (or $labels.store ``) \"default\" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: several locks ended at their expiry, with no sign of a live holder. That is normal if their processes were killed, as in a deploy. Otherwise, check the holders. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
      resources: '{{ range $i, $_ := query (printf "group by (resource) (resource:redis_lock_expired:max_increase15m{cluster=%q,namespace=%q,job=%q,store=%q} > 2.5)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel "resource" }}{{ if $i }}, {{ end }}{{ label "resource" . }}{{ end }}'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLocksExpired.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockForeignExpired
    expr: |-
      (
        resource:redis_lock_expired:max_ratio1h > 0.05
        unless resource:redis_lock_alerted_losses:increase60m
        unless on (cluster, namespace, job, store, resource) (
          ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost|LocksExpired)",alertstate="firing"}
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockForeignExpired",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_expired:max_ratio1h))
    for: 15m
    labels:
      severity: warning
      page: "false"
      subject: foreign
      signal: state
    annotations:
      summary: Many Redis locks end at their expiry, not by a release
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: {{ $value | humanizePercentage }} of the locks ended at their expiry: their holders crashed, or worked on without the lock. Compare the hold times with the lease.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockForeignExpired.md
      dashboard_url: *dashboard_url
# Tickets about leases that are nearly used up.
- name: redis-lock-alerts-leases
  interval: 30s
  rules:
  # P99 of the hold time divided by the lease. Needs at least 20 holds in 15m. Renewed locks are left out.
  - record: resource:redis_lock_hold_lease_ratio:p99_15m
    expr: |-
      histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_hold_lease_ratio_bucket{renewed="false"}[15m])))
      and sum by (cluster, namespace, job, store, resource) (increase(redis_lock_hold_lease_ratio_count{renewed="false"}[15m])) >= 20
  # Holds per second, by the largest share of a lease that they used.
  - record: resource_le:redis_lock_lease_peak_use_ratio_bucket:for_leases
    expr: sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_lease_peak_use_ratio_bucket[5m]))
  # P99 of the lease used. Needs at least 20 holds in 15m. Libraries that renew late by default are left out.
  - record: resource:redis_lock_lease_peak_use_ratio:p99_15m
    expr: |-
      histogram_quantile(0.99, sum_over_time(resource_le:redis_lock_lease_peak_use_ratio_bucket:for_leases[10m])) > 0
      and on (cluster, namespace, job, store, resource) sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lease_peak_use_ratio_count[15m])) >= 20
      unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_library_info{library=~"redlock|redis-semaphore"}[15m])
  # P99 of the lease used, or that of the holds without a renewal if it is higher.
  - record: resource:redis_lock_lease_used:p99_15m
    expr: |-
      resource:redis_lock_hold_lease_ratio:p99_15m > resource:redis_lock_lease_peak_use_ratio:p99_15m
      or resource:redis_lock_lease_peak_use_ratio:p99_15m
      or resource:redis_lock_hold_lease_ratio:p99_15m
  # The lower of this P99 and the last one that shares no hold with it. A lost lock has paged, and may stem from an outage, so the 15m after such a page do not count.
  - record: resource:redis_lock_lease_used:repeated
    expr: |-
      resource:redis_lock_lease_used:p99_15m - clamp_min(
        resource:redis_lock_lease_used:p99_15m - last_over_time(resource:redis_lock_lease_used:p99_15m[25h] offset 15m),
        0
      )
      unless on (cluster, namespace, job, store, resource) resource_kind:redis_lock_event:recent
  # Holds per second that used over 0.8 of a lease.
  - record: resource:redis_lock_holds_near_lease:rate5m
    expr: resource_le:redis_lock_lease_peak_use_ratio_bucket:for_leases{le="+Inf"} - ignoring (le) resource_le:redis_lock_lease_peak_use_ratio_bucket:for_leases{le="0.8"}
  # Resources that still take half as many locks, and whose holds near their lease have nearly ceased.
  - record: resource:redis_lock_lease_used:recovered
    expr: |-
      resource:redis_lock_holds_near_lease:rate5m < 0.1 * max_over_time(resource:redis_lock_holds_near_lease:rate5m[15m])
      and ignoring (le) resource_le:redis_lock_lease_peak_use_ratio_bucket:for_leases{le="+Inf"} > max_over_time(resource_le:redis_lock_lease_peak_use_ratio_bucket:for_leases{le="+Inf"}[15m]) / 2
  # The P99, or in a quiet hour the last repeated one within 25h.
  - record: resource:redis_lock_lease_used:open
    expr: |-
      resource:redis_lock_lease_used:p99_15m
      or last_over_time(resource:redis_lock_lease_used:repeated[25h])
  # Upper bound of the most lease that a hold used in 15m, if that is over 0.8. The first bound after le must equal that threshold. Some libraries renew late by design, so a renewed hold counts only under our own watchdog.
  - record: instance:redis_lock_lease_peak_use_ratio:max15m
    expr: |-
      histogram_quantile(1, sum by (cluster, namespace, job, store, resource, instance, le) (delta(redis_lock_lease_peak_use_ratio_bucket{le=~"0.8|0.9|0.95|1.001|1.05|.Inf"}[15m]))) > 0.8
      and sum by (cluster, namespace, job, store, resource, instance) (increase(redis_lock_release_total[15m])) > 0
      and (
        sum by (cluster, namespace, job, store, resource, instance) (
          delta(redis_lock_hold_lease_ratio_count{renewed="false"}[15m])
          - ignoring (le) delta(redis_lock_hold_lease_ratio_bucket{renewed="false",le="0.8"}[15m])
        ) > 0
        or sum by (cluster, namespace, job, store, resource, instance) (increase(redis_lock_renewal_lateness_seconds_count[15m])) > 0
      )
  # Lease used by a job's recent run, if that is over 0.8. It is exact while the gauge still shows that run. A job has fewer than 20 releases in 15m and no higher pace now, or holds of over 10 s that end in time. A P99 that was high before the run is left to RedisLockHoldNearLease, and an expiry to the alerts on losses.
  - record: resource:redis_lock_last_hold_lease_ratio:max
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        last_over_time(redis_lock_last_hold_lease_ratio[15m]) > 0.8
        and on (cluster, namespace, job, store, resource, instance) instance:redis_lock_lease_peak_use_ratio:max15m
        or on (cluster, namespace, job, store, resource, instance) instance:redis_lock_lease_peak_use_ratio:max15m
      )
      and (
        sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_total[15m])) < 20
        unless sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_total[2m])) >= 3
        or sum by (cluster, namespace, job, store, resource) (
          delta(redis_lock_hold_seconds_count[15m])
          - ignoring (le) delta(redis_lock_hold_seconds_bucket{le=~"10|10.0"}[15m])
        ) > 0
        and on (cluster, namespace, job, store, resource) instance:redis_lock_lease_peak_use_ratio:max15m <= 1.001
      )
      unless resource:redis_lock_lease_used:open offset 15m > 0.8
      unless sum by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m])) > 0
  # A run near its lease, if another within 25h was near it too. The offset skips this same run. Runs that lost their lock have paged, and do not count.
  - record: resource:redis_lock_last_hold_lease_ratio:repeated
    expr: |-
      resource:redis_lock_last_hold_lease_ratio:max <= 1.001
      and min_over_time(resource:redis_lock_last_hold_lease_ratio:max[25h] offset 30m) <= 1.001
  # Lease used by a recent run near its lease, or else by the nearest repeated one within 25h.
  - record: resource:redis_lock_last_hold_lease_ratio:open
    expr: |-
      resource:redis_lock_last_hold_lease_ratio:max
      or max_over_time(resource:redis_lock_last_hold_lease_ratio:repeated[25h])
  - alert: RedisLockHoldNearLease
    expr: |-
      (
        resource:redis_lock_lease_used:open > 0.8
        unless (resource:redis_lock_lease_used:recovered unless max_over_time(resource:redis_lock_lease_used:p99_15m[25h] offset 15m) > 0.8)
        unless on (cluster, namespace, job, store, resource) (
          (
            resource:redis_lock_lease_used:open and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}[5m])
            or (resource:redis_lock_lease_used:recovered or resource:redis_lock_lost:recent) and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname="RedisLockMassLost",alertstate="firing",page="true"}[5m])
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockHoldNearLease",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0.5 * last_over_time(resource:redis_lock_owner:info[25h:5m]) or 0 * resource:redis_lock_lease_used:open))
    for: 15m
    labels:
      severity: warning
      page: "false"
      subject: lease
      signal: state
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}Work under a Redis lock takes nearly its whole lease{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='near_lease',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[25h])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: the slowest 1 % of the holds use {{ $value | humanizePercentage }} of their lease before the release or the next renewal: one pause and the lock is lost. This ticket stays open until a later P99 shows the cure, or for a day if the lock is too quiet for one. Raise the lease. If the lock has a watchdog, look for a blocked process or a slow Redis.'
      command: &ofResource1 redis-lock-exporter report --prometheus=URL --days=2 --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}' --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockHoldNearLease.md
      dashboard_url: *dashboard_url
  - alert: RedisLockLeaseNearlyUsedUp
    expr: |-
      (
        resource:redis_lock_lease_peak_use_ratio:p99_15m > 0.8
        unless (resource:redis_lock_lease_used:recovered unless max_over_time(resource:redis_lock_lease_used:p99_15m[25h] offset 15m) > 0.8)
        unless resource:redis_lock_hold_lease_ratio:p99_15m > 0.8
        unless on (cluster, namespace, job, store, resource) (
          (
            resource:redis_lock_lease_peak_use_ratio:p99_15m and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}[5m])
            or (resource:redis_lock_lease_used:recovered or resource:redis_lock_lost:recent) and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname="RedisLockMassLost",alertstate="firing",page="true"}[5m])
            or ALERTS{alertname="RedisLockHoldNearLease",alertstate="firing"}
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockLeaseNearlyUsedUp",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_lease_peak_use_ratio:p99_15m))
    for: 15m
    labels:
      severity: warning
      page: "false"
      subject: lease
      signal: state
    annotations:
      summary: Renewals of a Redis lock come nearly too late
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: the P99 of the largest share of a lease used before it was extended is {{ $value | humanizePercentage }}; a healthy watchdog shows about 35%. Look for a blocked process or a slow Redis.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLeaseNearlyUsedUp.md
      dashboard_url: *dashboard_url
  - alert: RedisLockLastHoldNearLease
    expr: |-
      (
        resource:redis_lock_last_hold_lease_ratio:open > 0.8
        unless on (cluster, namespace, job, store, resource) (
          (
            resource:redis_lock_last_hold_lease_ratio:open and on (cluster, namespace, job, store) ALERTS{alertname="RedisLockMassLost",alertstate="firing"}
              unless on (cluster, namespace, job, store, resource) (resource:redis_lock_owner:info unless on (cluster, namespace, job, store, team) ALERTS{alertname="RedisLockMassLost",alertstate="firing"})
            or ALERTS{alertname=~"RedisLock(Overlap|Overrun|Lost|HoldNearLease)",alertstate="firing"}
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockLastHoldNearLease",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0.5 * last_over_time(resource:redis_lock_owner:info[25h:5m]) or 0 * resource:redis_lock_last_hold_lease_ratio:open))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: lease
      signal: event
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A job under a Redis lock took nearly its whole lease{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='near_lease',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[25h])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: "Lock resource {{ $labels.resource }}: a run used about {{ $value | humanizePercentage }} of its lease. If runs keep coming so near, this ticket stays open until a day after the last of them. Raise the lease. If the lock has a watchdog, look for a blocked process. Run: redis-lock-exporter report --prometheus=URL --days=2 --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}' --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'"
      library: *library
      command: *ofResource1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLastHoldNearLease.md
      dashboard_url: *dashboard_url
# Tickets about locks that stay, and jobs that do not run.
- name: redis-lock-alerts-schedules
  interval: 30s
  rules:
  # Seconds between two runs of each scheduled job, as its settings state.
  - record: resource:redis_lock_interval_seconds:max
    expr: max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_interval_seconds[2m]))
  # Time of the last grant of each scheduled job, kept when exporters restart. Before the first grant, it is minus the time at which monitoring began.
  - record: resource:redis_lock_last_acquired_timestamp_seconds:remembered
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        max_over_time(redis_lock_last_acquired_timestamp_seconds[5m]) <= time()
        or label_replace(0 * (increase(redis_lock_observed_handovers_total[5m]) + increase(redis_lock_observed_released_total[5m]) + increase(redis_lock_observed_expired_total[5m]) > 0) + time(), "source", "redis", "", "")
        or last_over_time(resource:redis_lock_last_acquired_timestamp_seconds:remembered[30m])
      )
      and resource:redis_lock_interval_seconds:max
      or 0 * resource:redis_lock_interval_seconds:max - time()
  # Configured or discovered locks without an expiry, in resources whose settings neither require an expiry nor allow locks without one.
  - record: resource:redis_lock_expiry_missing:max2m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        max_over_time(redis_lock_reporting_keys_without_expiry[2m])
        or max_over_time(redis_lock_troubled_keys{reason="no_expiry"}[2m])
        and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_listed[30m])
      )
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry=~"required|none"}[30m])
  # Lock keys whose clients have stopped sending events.
  - record: resource:redis_lock_orphan_keys:sum_max2m
    expr: sum by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_orphan_keys[2m]))
  - alert: RedisLockNotAcquired
    expr: |-
      (
        time() - abs(resource:redis_lock_last_acquired_timestamp_seconds:remembered) > 1.25 * resource:redis_lock_interval_seconds:max
        # Every store may inherit the interval of a job that uses only one of them.
        unless (resource:redis_lock_last_acquired_timestamp_seconds:remembered < 0 and on (cluster, namespace, job, resource) resource:redis_lock_last_acquired_timestamp_seconds:remembered > 0)
        unless on (cluster, namespace, job, store, resource) (
          resource:redis_lock_last_acquired_timestamp_seconds:remembered and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}[20m])
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockNotAcquired",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_last_acquired_timestamp_seconds:remembered))
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: schedule
      signal: state
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A scheduled job has not taken its Redis lock within its interval{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='run',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[25h])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: no grant for {{ $value | humanizeDuration }}, longer than the interval of its schedule: the job did not run, or ran without its lock. Check its scheduler.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockNotAcquired.md
      dashboard_url: *dashboard_url
  - alert: RedisLockWithoutExpiry
    expr: |-
      (resource:redis_lock_expiry_missing:max2m > 0)
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_expiry_missing:max2m))
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: expiry
      signal: state
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock has no expiry: if its holder dies, it is held forever{{ range $i, $_ := query (printf \"sort_desc(max by (holder_service, holder_instance) (last_over_time(redis_lock_recent_service_rank{kind='no_expiry',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[2m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.holder_instance }} on {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: a lock has no expiry, so it blocks everybody if its holder dies. Such keys: {{ $value | printf "%.0f" }}. Give it a lease.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockWithoutExpiry.md
      dashboard_url: *dashboard_url
  - alert: RedisLockOrphanKeys
    expr: |-
      (resource:redis_lock_orphan_keys:sum_max2m > 0)
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_orphan_keys:sum_max2m))
    for: 10m
    labels:
      severity: warning
      page: "false"
      subject: expiry
      signal: state
    annotations:
      summary: Redis holds locks of clients that are gone
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: keys belong to clients that have fallen silent. Such keys: {{ $value | printf "%.0f" }}. Nobody will release them; each blocks its lock until it expires. Wait for that, or free them as the runbook says.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockOrphanKeys.md
      dashboard_url: *dashboard_url
# Tickets about renewals, and holds that do not end.
- name: redis-lock-alerts-renewals
  interval: 30s
  rules:
  # Holds that reached maxHoldMs in the last 15m. Leaders are left out.
  - record: resource:redis_lock_max_hold_reached:increase15m
    expr: |-
      sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by="max_hold"}[15m]))
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
  # P99 of the renewals of a hold. Needs at least 20 holds in 15m. Leaders are left out.
  - record: resource:redis_lock_renewals_per_hold:p99_15m
    expr: |-
      histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_renewals_per_hold_bucket[15m])))
      and sum by (cluster, namespace, job, store, resource) (increase(redis_lock_renewals_per_hold_count[15m])) >= 20
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
  # Hanging locks at each exporter: held too long (except by leaders) or never released. While scrapes fail, the highest recent value is used.
  - record: instance:redis_lock_hanging_keys:sum
    expr: |-
      sum by (cluster, namespace, job, store, resource, instance) (
        (
          redis_lock_troubled_keys{reason=~"stuck|overdue"}
          or (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
        )
        unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
        or redis_lock_troubled_keys{reason="left_over"}
        or (max_over_time(redis_lock_troubled_keys{reason="left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
      )
  # Hanging locks of a resource: the sum over its sidecars, or the count of the central exporter if that is higher.
  - record: resource:redis_lock_hanging_keys:sum
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource) (instance:redis_lock_hanging_keys:sum and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m]))
        or
        instance:redis_lock_hanging_keys:sum
      )
  # Rise in the number of hanging locks within 3m, where some hung before. Leaders are left out.
  - record: resource:redis_lock_hanging_keys:delta3m
    expr: |-
      resource:redis_lock_hanging_keys:sum - resource:redis_lock_hanging_keys:sum offset 3m
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
  # Renewals that failed in the last 15m, at the exporters that count renewals.
  - record: resource:redis_lock_failed_renewals:increase15m
    expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_renewal_failures_total[15m]) and on (cluster, namespace, job, store, resource, instance) increase(redis_lock_renewals_total[15m]))
  # Share of the renewals that failed. Needs at least 20 renewals in 15m.
  - record: resource:redis_lock_failed_renewals:ratio15m
    expr: |-
      resource:redis_lock_failed_renewals:increase15m
      / on (cluster, namespace, job, store, resource) (resource:redis_lock_failed_renewals:increase15m + on (cluster, namespace, job, store, resource) sum by (cluster, namespace, job, store, resource) (increase(redis_lock_renewals_total[15m])) >= 20)
  # Renewals of released locks in the last 5m.
  - record: resource:redis_lock_zombie_renewals:increase5m
    expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_zombie_renewals_total[5m]))
  - alert: RedisLockWatchdogRunaway
    expr: |-
      (
        resource:redis_lock_max_hold_reached:increase15m > 0
        unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockDeadlock",alertstate="firing"}
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_max_hold_reached:increase15m))
    for: 5s
    labels:
      severity: warning
      page: "false"
      subject: renewal
      signal: event
      sign: max_hold
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock is held far longer than usual{{ range $i, $_ := query (printf \"sort_desc(max by (holder_service, holder_instance) (last_over_time(redis_lock_recent_service_rank{kind='max_hold',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[30m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.holder_instance }} on {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: "Lock resource {{ $labels.resource }}: a hold reached maxHoldMs, so its client stopped renewing the lock and aborted its signal. The work may still be running, and is unprotected once the key expires. Raise maxHoldMs if it needs that long. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
      library: *library
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
      dashboard_url: *dashboard_url
  - alert: RedisLockWatchdogRunaway
    expr: |-
      (resource:redis_lock_renewals_per_hold:p99_15m > 100)
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_renewals_per_hold:p99_15m))
    for: 20m
    labels:
      severity: warning
      page: "false"
      subject: renewal
      signal: state
      sign: renewals
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock is held far longer than usual{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='renewals',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[15m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: the P99 of renewals per hold is {{ $value | printf "%.0f" }}. Find the work that takes so long.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
      dashboard_url: *dashboard_url
  - alert: RedisLockWatchdogRunaway
    expr: |-
      (
        resource:redis_lock_hanging_keys:sum > 0
        unless on (cluster, namespace, job, store, resource) (
          ALERTS{alertname="RedisLockDeadlock",alertstate="firing"}
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockWatchdogRunaway",alertstate="firing",sign="oldest_hold"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_hanging_keys:sum))
    for: 2m
    labels:
      severity: warning
      page: "false"
      subject: renewal
      signal: state
      sign: oldest_hold
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock is held far longer than usual{{ range $i, $_ := query (printf \"sort_desc(max by (holder_service, holder_instance) (last_over_time(redis_lock_recent_service_rank{kind='hang',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[5m])) or on () max by (holder_service, holder_instance) (last_over_time(redis_lock_recent_service_rank{kind='early_hang',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q}[5m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.holder_instance }} on {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: a holder hangs, was killed or never unlocked, so work that needs its lock waits or is dropped. `redis-lock-exporter findings` names key, holder and waiters. Such locks: {{ $value | printf "%.0f" }}. Check whether the holder is alive.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
      dashboard_url: *dashboard_url
  - alert: RedisLockWatchdogRunaway
    expr: |-
      (
        resource:redis_lock_hanging_keys:delta3m > 0
        unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockDeadlock",alertstate="firing"}
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_hanging_keys:delta3m))
    for: 1m
    labels:
      severity: warning
      page: "false"
      subject: renewal
      signal: state
      sign: further_hold
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}A Redis lock is held far longer than usual{{ range $i, $_ := query (printf \"sort_desc(max by (holder_service, holder_instance) (last_over_time(redis_lock_recent_service_rank{kind='hang',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[5m])) or on () max by (holder_service, holder_instance) (last_over_time(redis_lock_recent_service_rank{kind='early_hang',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q}[5m])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ with .Labels.holder_instance }} on {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: one more lock hangs, beside those of the open ticket. `redis-lock-exporter findings` names them all. Further locks: {{ $value | printf "%.0f" }}. Check whether their holders are alive.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
      dashboard_url: *dashboard_url
  - alert: RedisLockRenewalFailures
    expr: |-
      (
        resource:redis_lock_failed_renewals:ratio15m > 0.05
        unless on (cluster, namespace, job, store, resource) (
          (
            resource:redis_lock_failed_renewals:ratio15m and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}[20m])
            or resource:redis_lock_failed_renewals:ratio15m and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname="RedisLockMassLost",alertstate="firing"}[20m])
              unless on (cluster, namespace, job, store, resource) (resource:redis_lock_owner:info unless on (cluster, namespace, job, store, team) last_over_time(ALERTS{alertname="RedisLockMassLost",alertstate="firing"}[20m]))
            or ALERTS{alertname="RedisLockDeadlock",alertstate="firing"}
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockRenewalFailures",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_failed_renewals:ratio15m))
    for: 20m
    labels:
      severity: warning
      page: "false"
      subject: renewal
      signal: state
    annotations:
      summary: Many renewals of a Redis lock fail
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: {{ $value | humanizePercentage }} of the renewals failed or found the lock gone; each one brings a live hold closer to its end. Check Redis, and the network to it.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockRenewalFailures.md
      dashboard_url: *dashboard_url
  - alert: RedisLockZombieRenewal
    expr: |-
      (resource:redis_lock_zombie_renewals:increase5m > 0)
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_zombie_renewals:increase5m))
    for: 10m
    labels:
      severity: warning
      page: "false"
      subject: renewal
      signal: state
    annotations:
      summary: A Redis lock is renewed although its holder released it
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: a lock was renewed after its holder had released it or said goodbye. A watchdog is still running and blocks the lock forever. Restart its process.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockZombieRenewal.md
      dashboard_url: *dashboard_url
# Tickets about callers that fail or wait.
- name: redis-lock-alerts-calls
  interval: 30s
  rules:
  # Share of the calls that timed out or had an error. It is computed separately for waiting and non-waiting calls, and the higher share counts. Needs at least 20 calls in 15m.
  - record: resource:redis_lock_acquire_failures:max_ratio15m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource, mode) (
          increase(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[15m])
          unless ignoring (reason) last_over_time(redis_lock_refusals_expected[15m]) == 1
          unless (increase(redis_lock_acquire_failures_total{reason=~"wait_limit|deadline"}[15m])
            and on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron|try"}[15m]))
        )
        / (sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total[15m])) >= 20)
      )
  # P99 of the wait for a lock. Needs at least 20 calls in 15m.
  - record: resource:redis_lock_acquire_wait_seconds:p99_15m
    expr: |-
      histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_acquire_wait_seconds_bucket[15m])))
      and sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_wait_seconds_count[15m])) >= 20
  # Share of the attempts that found the lock held. Needs at least 20 calls in 15m. Resources in which contention is expected are left out.
  - record: resource:redis_lock_contended:ratio15m
    expr: |-
      (sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_failures_total{reason=~"contended|wait_limit"}[15m])) + sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_retries_total[15m])))
      / ((sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_total[15m])) + sum by (cluster, namespace, job, store, resource) (rate(redis_lock_acquire_retries_total[15m]))) > 0)
      and sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_total[15m])) >= 20
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron|try"}[30m])
  # Share of the time for which each saturated lock is held, if that is over 0.8 and its callers wait. Leaders and scheduled jobs are left out.
  - record: resource_lock:redis_lock_hot_busy_ratio:max2m
    expr: |-
      max_over_time(resource_lock:redis_lock_hot_busy_ratio:sum[2m]) > 0.8
      and max_over_time(resource_lock:redis_lock_hot_attempts:sum[2m])
      unless max_over_time(resource_lock:redis_lock_hot_advice:level[2m]) < 6
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
      # Callers wait if they retry, and make more than about one attempt for each call.
      and on (cluster, namespace, job, store, resource) sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_retries_total[15m])) > 0
      unless on (cluster, namespace, job, store, resource, lock) sum by (cluster, namespace, job, store, resource, lock) (sum_over_time(redis_lock_hot_attempts[15m]))
      <= 1.25 * (
        sum by (cluster, namespace, job, store, resource, lock) (sum_over_time(redis_lock_hot_holds[15m]))
        + sum by (cluster, namespace, job, store, resource, lock) (sum_over_time(redis_lock_hot_gave_up_calls[15m]))
      )
  # Mean busy share of a lock's saturated minutes, if they were at least 24 of the last 30.
  - record: resource_lock:redis_lock_hot_busy_ratio:saturated30m
    expr: |-
      avg_over_time(resource_lock:redis_lock_hot_busy_ratio:max2m[30m:1m])
      and count_over_time(resource_lock:redis_lock_hot_busy_ratio:max2m[30m:1m]) >= 24
  # Share of the attempts that go to the hottest lock. Needs at least 100 attempts at 5 locks. Leaders and scheduled jobs are left out.
  - record: resource:redis_lock_hot_attempts:max_share
    expr: |-
      max by (cluster, namespace, job, store, resource) (max_over_time(resource_lock:redis_lock_hot_attempts:sum[2m]))
      / (sum by (cluster, namespace, job, store, resource) (max_over_time(resource_lock:redis_lock_hot_attempts:sum[2m])) >= 100)
      and count by (cluster, namespace, job, store, resource) (max_over_time(resource_lock:redis_lock_hot_attempts:sum[2m])) >= 5
      unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
  - alert: RedisLockHotLockSaturated
    expr: |-
      (resource_lock:redis_lock_hot_busy_ratio:saturated30m > 0)
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_lock:redis_lock_hot_busy_ratio:saturated30m))
      or last_over_time((
        (resource_lock:redis_lock_hot_busy_ratio:saturated30m > 0)
        * on (cluster, namespace, job, store, resource) group_left (team)
          (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource_lock:redis_lock_hot_busy_ratio:saturated30m))
      )[30m:30s])
    labels:
      severity: warning
      page: "false"
      subject: hot
      signal: state
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}One Redis lock is held nearly all the time{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='wait',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[1h])))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}"
      description: "Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) \"default\" }} in store {{ $labels.store }}{{ end }}: lock {{ $labels.lock }} was held {{ $value | humanizePercentage }} of the time for most of half an hour. Waits grow without bound as this comes near 100%. Shorten its holds, or split it. If it is a batch whose callers are meant to queue, set kind: cron.{{ range query (printf \"topk(1, sum_over_time(redis_lock_recent_service_rank{kind='wait',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[1h]) and on (instance) redis_lock_store_info{mode!='sweep',store=%[4]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }} See the calls on the dashboard, or in the sidecar {{ with .Labels.pod }}of pod {{ . }}{{ else }}at {{ label \"instance\" . }}{{ end }}.{{ end }}"
      command: *ofResource1
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockHotLockSaturated.md
      dashboard_url: *dashboard_url
  - alert: RedisLockAcquireFailureRateHigh
    expr: |-
      (
        (
          resource:redis_lock_acquire_failures:max_ratio15m unless resource:redis_lock_acquire_failures:recovered
          # Once calls succeed again, the lower of this share and an earlier one counts.
          or resource:redis_lock_acquire_failures:max_ratio15m - clamp_min(resource:redis_lock_acquire_failures:max_ratio15m - max_over_time(resource:redis_lock_acquire_failures:max_ratio15m[15m] offset 20m), 0)
        ) > 0.2
        unless on (cluster, namespace, job, store, resource) (
          (
            resource:redis_lock_acquire_failures:max_ratio15m and on (cluster, namespace, job, store) ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}
            or ALERTS{alertname=~"RedisLock(AcquireFailing|HotLockSaturated)",alertstate="firing"}
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockAcquireFailureRateHigh",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_acquire_failures:max_ratio15m))
    for: 20m
    labels:
      severity: warning
      page: "false"
      subject: acquire
      signal: state
    annotations:
      summary: "{{ with $labels.resource }}[{{ . }}] {{ end }}Many calls to acquire a Redis lock fail{{ range $i, $_ := query (printf \"sort_desc(sum by (holder_service) (sum_over_time(redis_lock_recent_service_rank{kind='failure',holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[20m])) or topk(1, sum by (reason) (sum_over_time(redis_lock_recent_service_rank{kind='failure',reason!='',cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q,resource=%[5]q}[20m]))))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) | sortByLabel \"reason\" }}{{ with .Labels.reason }}. Commonest reason: {{ . }}{{ if eq . \"wait_limit\" \"deadline\" }} (the lock was held){{ else if eq . \"no_auth\" }} (wrong password){{ else if eq . \"readonly\" }} (a replica){{ end }}{{ else }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}{{ end }}"
      description: "Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) \"default\" }} in store {{ $labels.store }}{{ end }}: {{ $value | humanizePercentage }} of the calls to acquire within 15m timed out, failed or had an unknown outcome. Calls that wait are counted apart from those that do not, and this is the higher share. Refused calls are not failures. After errors, check Redis. After time-outs, look for a hanging holder or a hot lock. If callers retry or stand by on purpose, set kind: try.{{ range query (printf \"topk(1, sum_over_time(redis_lock_recent_service_rank{kind='failure',cluster=%q,namespace=%q,job=%q,store=%q,resource=%q}[20m]) and on (instance) redis_lock_store_info{mode!='sweep',store=%[4]q})\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``)) }} See the calls on the dashboard, or in the sidecar {{ with .Labels.pod }}of pod {{ . }}{{ else }}at {{ label \"instance\" . }}{{ end }}.{{ end }}"
      command: *ofResource1
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockAcquireFailureRateHigh.md
      dashboard_url: *dashboard_url
  - alert: RedisLockAcquireWaitHigh
    expr: |-
      (
        resource:redis_lock_acquire_wait_seconds:p99_15m > 5
        unless on (cluster, namespace, job, store, resource) (
          (
            resource:redis_lock_acquire_wait_seconds:p99_15m and on (cluster, namespace, job, store) last_over_time(ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}[5m])
            or ALERTS{alertname="RedisLockAcquireFailing",alertstate="firing"}
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockAcquireWaitHigh",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_acquire_wait_seconds:p99_15m))
    for: 20m
    labels:
      severity: warning
      page: "false"
      subject: acquire
      signal: state
    annotations:
      summary: Callers wait long for a Redis lock
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: the slowest 1 % of the callers wait {{ $value | humanizeDuration }} or longer for the lock. Shorten the holds, or split the lock.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockAcquireWaitHigh.md
      dashboard_url: *dashboard_url
  - alert: RedisLockContentionHigh
    expr: |-
      (
        resource:redis_lock_contended:ratio15m > 0.5
        unless on (cluster, namespace, job, store, resource) (
          (
            resource:redis_lock_contended:ratio15m and on (cluster, namespace, job, store) ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}
            or ALERTS{alertname=~"RedisLock(AcquireFailing|AcquireFailureRateHigh|AcquireWaitHigh)",alertstate="firing"}
          )
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockContentionHigh",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_contended:ratio15m))
    for: 30m
    labels:
      severity: info
      page: "false"
      subject: acquire
      signal: state
    annotations:
      summary: A Redis lock is mostly found held
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: {{ $value | humanizePercentage }} of the attempts found the lock held by another. Split the lock, or give it kind: try if that is intended.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockContentionHigh.md
      dashboard_url: *dashboard_url
  - alert: RedisLockHotLockSkew
    expr: |-
      (
        resource:redis_lock_hot_attempts:max_share > 0.6
        unless on (cluster, namespace, job, store, resource) (
          ALERTS{alertname="RedisLockHotLockSaturated",alertstate="firing"}
          unless on (cluster, namespace, job, store, resource) ALERTS{alertname="RedisLockHotLockSkew",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store, resource) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store, resource) (1, resource:redis_lock_owner:info or 0 * resource:redis_lock_hot_attempts:max_share))
    for: 30m
    labels:
      severity: info
      page: "false"
      subject: hot
      signal: state
    annotations:
      summary: One Redis lock draws most of the attempts
      description: 'Lock resource {{ $labels.resource }}{{ if ne (or $labels.store ``) "default" }} in store {{ $labels.store }}{{ end }}: one lock draws {{ $value | humanizePercentage }} of the attempts at the hot locks of this resource. Its neighbours are idle; a finer key would spread the load. Split it before it is saturated.'
      command: *ofResource
      findings_url: *findings_url
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockHotLockSkew.md
      dashboard_url: *dashboard_url
# Tickets about locks that are not fully monitored.
- name: redis-lock-alerts-coverage
  interval: 30s
  rules:
  # Age of the last good sample. Sidecars count only where no exporter scans the store.
  - record: store:redis_lock_sample_age_seconds:min
    expr: |-
      time() - (
        max by (cluster, namespace, job, store) (max_over_time(redis_lock_sample_timestamp_seconds[5m]) and on (cluster, namespace, job, store, instance) max_over_time(redis_lock_store_info{mode="sweep"}[5m]))
        or
        max by (cluster, namespace, job, store) (max_over_time(redis_lock_sample_timestamp_seconds[5m]))
      )
  # 1 if a sample within 2m did not reach every key.
  - record: store:redis_lock_sample_truncated:max2m
    expr: max by (cluster, namespace, job, store) (max_over_time(redis_lock_sample_truncated[2m]))
  # Share of the last 3m in which an exporter was watching the locks. The highest share among the exporters counts.
  - record: store:redis_lock_watching:max_share3m
    expr: |-
      max by (cluster, namespace, job, store) (
        sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_watching{reason=~"ok|learned"}[3m]))
        / (sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_watching[3m])) > 0)
        or 0 * count_over_time(redis_lock_watching[3m])
      )
  # Share of the last 3m in which an exporter was tracing the locks. The highest share among the exporters counts.
  - record: store:redis_lock_tracing:max_share3m
    expr: |-
      max by (cluster, namespace, job, store) (
        sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_tracing{reason="ok"}[3m]))
        / (sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_tracing[3m])) > 0)
        or 0 * count_over_time(redis_lock_tracing[3m])
      )
  # Expiries in the last 15m after which the exporter did not keep reading MONITOR to see whether the holder came back.
  - record: store:redis_lock_unfollowed_expiries:max_increase15m
    expr: max by (cluster, namespace, job, store) (increase(redis_lock_trace_unfollowed_expiries_total[15m]))
  # Share of the last 10m in which a loss would have paged, at the exporter with the highest share. Time with paging turned off on purpose counts too.
  - record: resource:redis_lock_loss_would_page:max_share10m
    expr: |-
      max by (cluster, namespace, job, store, resource) (
        sum by (cluster, namespace, job, store, resource, instance) (count_over_time(redis_lock_loss_would_page{reason=~"ok|settings"}[10m]))
        / (sum by (cluster, namespace, job, store, resource, instance) (count_over_time(redis_lock_loss_would_page[10m])) > 0)
        or 0 * count_over_time(redis_lock_loss_would_page[10m])
      )
  - alert: RedisLockSampleStale
    expr: |-
      (
        store:redis_lock_sample_age_seconds:min > 300
        unless on (cluster, namespace, job, store) (
          last_over_time(ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}[5m])
          unless on (cluster, namespace, job, store) ALERTS{alertname="RedisLockSampleStale",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_sample_age_seconds:min))
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: redis
      signal: state
    annotations:
      summary: The last sample of Redis is old
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: the last good sample is {{ $value | humanizeDuration }} old. Keys without expiry, orphans, ghosts and expiries are not seen. Read the log of the exporter.'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockSampleStale.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockSampleTruncated
    expr: |-
      (
        store:redis_lock_sample_truncated:max2m > 0
        unless on (cluster, namespace, job, store) (
          ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}
          unless on (cluster, namespace, job, store) ALERTS{alertname="RedisLockSampleTruncated",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_sample_truncated:max2m))
    for: 15m
    labels:
      severity: warning
      page: "false"
      subject: redis
      signal: state
    annotations:
      summary: Samples of Redis do not reach every lock
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: for a long time no sample read every key itself. What it did not reach is not monitored. Read the log of the exporter.'
      reasons: '{{ range $i, $_ := query (printf "group by (reason) (max_over_time(redis_lock_sample_incomplete{cluster=%q,namespace=%q,job=%q,store=%q}[2m]))" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel "reason" }}{{ if $i }}, {{ end }}{{ label "reason" . }}{{ end }}'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockSampleTruncated.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockNotWatched
    expr: |-
      (
        store:redis_lock_watching:max_share3m < 0.5
        unless store:redis_lock_up:max2m == 0
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_watching:max_share3m))
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: redis
      signal: state
    annotations:
      summary: Changes of Redis locks are not followed, so most expiries are not seen
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: for 5m or longer, some or all selected locks were only scanned now and then, most of the time. A lost lock would probably not page. Read the log of the exporter.'
      reasons: "{{ range $i, $_ := query (printf \"group by (reason) (count_over_time(redis_lock_watching{reason!~'ok|learned',cluster=%q,namespace=%q,job=%q,store=%q}[3m]))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ label \"reason\" . }}{{ end }}"
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockNotWatched.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockNotTraced
    expr: |-
      (
        store:redis_lock_tracing:max_share3m < 0.5
        unless store:redis_lock_up:max2m == 0
        unless on (cluster, namespace, job, store) (
          ALERTS{alertname=~"RedisLock(RedisDown|RedisRefusing)",alertstate="firing",page="true"}
          unless on (cluster, namespace, job, store) ALERTS{alertname="RedisLockNotTraced",alertstate="firing",signal="state"}
        )
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_tracing:max_share3m))
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: redis
      signal: state
    annotations:
      summary: Redis locks are not traced as --trace asks
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: for 5m or longer, the trace was off or had fallen back most of the time. A late holder may look like a dead one. Read the log of the exporter.'
      reasons: "{{ range $i, $_ := query (printf \"group by (reason) (count_over_time(redis_lock_tracing{reason!~'ok',cluster=%q,namespace=%q,job=%q,store=%q}[3m]))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ label \"reason\" . }}{{ end }}"
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockNotTraced.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockNotTraced
    expr: |-
      (
        store:redis_lock_unfollowed_expiries:max_increase15m > 0
        unless on (cluster, namespace, job, store) ALERTS{alertname="RedisLockNotTraced",alertstate="firing",signal="state"}
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_unfollowed_expiries:max_increase15m))
      or last_over_time((
        (
          store:redis_lock_unfollowed_expiries:max_increase15m > 0
          unless on (cluster, namespace, job, store) ALERTS{alertname="RedisLockNotTraced",alertstate="firing",signal="state"}
        )
        * on (cluster, namespace, job, store) group_left (team)
          (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_unfollowed_expiries:max_increase15m))
      )[15m:30s])
    labels:
      severity: warning
      page: "false"
      subject: redis
      signal: event
    annotations:
      summary: Redis locks are not traced as --trace asks
      description: "{{ if ne (or $labels.store ``) \"default\" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: locks expired, and the trace did not wait for their holders. A loss among them would not have paged. Read the log of the exporter. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
      reasons: '{{ range $i, $_ := query (printf "group by (reason) (increase(redis_lock_trace_unfollowed_expiries_total{cluster=%q,namespace=%q,job=%q,store=%q}[15m]) > 0)" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel "reason" }}{{ if $i }}, {{ end }}{{ label "reason" . }}{{ end }}'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockNotTraced.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockCannotPage
    expr: |-
      (
        count without (resource) (resource:redis_lock_loss_would_page:max_share10m < 0.5) > 0
        unless on (cluster, namespace, job, store) (
          ALERTS{alertname=~"RedisLock(NotWatched|NotTraced|SampleStale|RedisDown)",alertstate="firing",signal="state"}
          unless on (cluster, namespace, job, store) ALERTS{alertname="RedisLockCannotPage",alertstate="firing"}
        )
      )
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource:redis_lock_loss_would_page:max_share10m))
    for: 1h
    labels:
      severity: warning
      page: "false"
      subject: redis
      signal: state
    annotations:
      summary: A lost Redis lock would not page
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: for 1h or longer, a loss would not have paged in resources that are meant to page. Such resources: {{ $value | printf "%.0f" }}. The web UI has the fix for each.'
      reasons: "{{ range $i, $_ := query (printf \"group by (reason) (count_over_time(redis_lock_loss_would_page{reason!~'ok|settings',cluster=%q,namespace=%q,job=%q,store=%q}[10m]))\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ label \"reason\" . }}{{ end }}"
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockCannotPage.md
      dashboard_url: *dashboard_url1
# Tickets about the exporters themselves.
- name: redis-lock-alerts-exporter
  interval: 30s
  rules:
  # Resources for which a lock client has reported a call within 7m, or holds a lock.
  - record: resource:redis_lock_reported:group
    expr: group by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_total{mode!="unknown"}[7m]) > 0 or max_over_time(redis_lock_holders[2m]) > 0)
  # The resources whose events reach no exporter, and without a resource the stores that refuse batches.
  - record: resource:redis_lock_events_missing:max
    expr: |-
      max by (cluster, namespace, job, store, resource, reason) (
        max_over_time(redis_lock_missing_events_info{reason!~"not_.+"}[2m])
        # An exporter can overlook sidecars, such as those of a job.
        or redis_lock_missing_events_info{reason="not_arriving"} unless on (store) last_over_time(redis_lock_store_info{mode!="sweep"}[3h])
        or redis_lock_missing_events_info{reason="not_here"} and on (store) redis_lock_store_info{mode!="sweep"}
        unless on (store, resource) resource:redis_lock_reported:group
        # Keys that were never reported by this name may be reported by the client’s own name for them.
        unless (redis_lock_missing_events_info{reason="not_here"} and on (store) resource:redis_lock_reported:group unless on (store, resource) last_over_time(resource:redis_lock_reported:group[25h:5m]))
      )
  # Share of the holds for which the exporter does not know whether they have ended. Needs at least 5 holds.
  - record: store:redis_lock_unsure_holders:ratio
    expr: |-
      sum by (cluster, namespace, job, store) (min_over_time(redis_lock_unsure_holders[2m]))
      / (sum by (cluster, namespace, job, store) (max_over_time(redis_lock_holders[2m])) >= 5)
  # 0 if an exporter has failed to save its findings throughout the last 2m.
  - record: instance_reason:redis_lock_state_file_up:max2m
    expr: max by (cluster, namespace, job, store, instance, reason) (max_over_time(redis_lock_state_file_up[2m]))
  # Stores that had a central exporter within 24h, and now have only sidecars or shards.
  - record: store:redis_lock_central_absent:recent
    expr: |-
      group by (cluster, namespace, job, store) (last_over_time(redis_lock_store_info{mode="sweep"}[24h]))
      and on (cluster, namespace, job, store) last_over_time(redis_lock_store_info[5m])
      unless on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{mode="sweep"}[5m])
      # RedisLockExporterDown covers an exporter that is still a target.
      unless on (cluster, namespace, job, store) (last_over_time(redis_lock_store_info{mode="sweep"}[24h]) and on (cluster, namespace, instance) up{job="redis-lock"} == 0)
  - alert: RedisLockEventsMissing
    expr: |-
      (count without (resource, reason) (resource:redis_lock_events_missing:max) > 0)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * resource:redis_lock_events_missing:max))
    for: 20m
    labels:
      severity: warning
      page: "false"
      subject: events
      signal: state
    annotations:
      summary: The events of a lock client are refused or do not arrive{{ range $i, $_ := query (printf "group by (holder_service) (last_over_time(redis_lock_missing_events_info{holder_service!='',cluster=%q,namespace=%q,job=%q,store=%q}[2m]) and on (resource) resource:redis_lock_events_missing:max{cluster=%[1]q,namespace=%[2]q,job=%[3]q,store=%[4]q})" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel "holder_service" }}{{ if lt $i 3 }}{{ if $i }},{{ end }}{{ with .Labels.holder_service }} in service {{ . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: for 20m or longer, a lock client has reached no exporter{{ range $i, $_ := query (printf "resource:redis_lock_events_missing:max{cluster=%q,namespace=%q,job=%q,store=%q}" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``)) | sortByLabel "resource" }}{{ if lt $i 3 }}{{ if $i }}, {{ else }}: {{ end }}{{ with .Labels.resource }}locks of {{ . }}{{ else }}batches refused as {{ label "reason" . }}{{ end }}{{ else if eq $i 3 }} and more{{ end }}{{ end }}. Its failing calls and overlaps would not be seen. The web UI names a refused service. Check the url, token and store of its emitter.'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockEventsMissing.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockUnsureHolders
    expr: |-
      (store:redis_lock_unsure_holders:ratio > 0.1)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_unsure_holders:ratio))
    for: 15m
    labels:
      severity: warning
      page: "false"
      subject: events
      signal: state
    annotations:
      summary: The exporter does not know whether many holds are still live
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: nothing can be said about {{ $value | humanizePercentage }} of the holds: their clients did not send their full list since a restart or a gap. Check that the clients reach the exporter.'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockUnsureHolders.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockEventsDropped
    expr: sum by (cluster, namespace, job, reason) (increase(redis_lock_exporter_producer_dropped_total{reason!="shutdown"}[30m])) > 0
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: events
      signal: state
    annotations:
      summary: Lock clients dropped events they could not deliver
      description: "Job {{ $labels.job }}: clients dropped events (reason {{ $labels.reason }}). Counts of this time are too low, losses among them. Check that the clients reach the exporter."
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockEventsDropped.md
      dashboard_url: &dashboard_url2 https://grafana.example.com/d/redis-lock-exporter?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}
  - alert: RedisLockEventsRejected
    expr: sum by (cluster, namespace, job, reason) (increase(redis_lock_exporter_events_rejected_total[30m])) > 0
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: events
      signal: state
    annotations:
      summary: The exporter refuses events that break the contract
      description: "Job {{ $labels.job }}: events were refused (reason {{ $labels.reason }}). An emitter of another version, or one written by hand, has a fault. Compare the versions of clients and exporter."
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockEventsRejected.md
      dashboard_url: *dashboard_url2
  - alert: RedisLockSeqGaps
    expr: sum by (cluster, namespace, job) (increase(redis_lock_exporter_seq_gaps_total[30m])) > 0
    for: 10m
    labels:
      severity: warning
      page: "false"
      subject: events
      signal: state
    annotations:
      summary: Batches of lock events were lost on the way
      description: "Job {{ $labels.job }}: batches never arrived although their client kept sending. Let each client post to one exporter."
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockSeqGaps.md
      dashboard_url: *dashboard_url2
  - alert: RedisLockLabelOverflow
    expr: sum by (cluster, namespace, job, label) (increase(redis_lock_exporter_label_overflow_total[30m])) > 0
    for: 15m
    labels:
      severity: warning
      page: "false"
      subject: events
      signal: state
    annotations:
      summary: 'Too many names: lock metrics are folded into "__other__"'
      description: 'Job {{ $labels.job }}: events or sampled resources were counted under "__other__" or a shortened name (label {{ $labels.label }}). Resources without series of their own are not alerted on by name. Look for ids in the names.'
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockLabelOverflow.md
      dashboard_url: *dashboard_url2
  - alert: RedisLockReloadFailed
    expr: max by (cluster, namespace, job, instance) (max_over_time(redis_lock_exporter_config_last_reload_successful[2m])) == 0
    for: 10m
    labels:
      severity: warning
      page: "false"
      subject: exporter
      signal: state
    annotations:
      summary: A redis-lock-exporter refused its new settings
      description: "Exporter {{ $labels.instance }} (job {{ $labels.job }}): the last reload failed, so the old settings are still in force. Stores that were added are not monitored, and the exporter may not start again with these settings. Fix the faults that its log names."
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockReloadFailed.md
      dashboard_url: &dashboard_url3 https://grafana.example.com/d/redis-lock-exporter?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-instance={{ (or $labels.instance ``) | urlquery }}
  - alert: RedisLockFindingsNotSaved
    expr: |-
      (instance_reason:redis_lock_state_file_up:max2m == 0)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * instance_reason:redis_lock_state_file_up:max2m))
    for: 10m
    labels:
      severity: warning
      page: "false"
      subject: exporter
      signal: state
    annotations:
      summary: A redis-lock-exporter cannot save its findings
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: the exporter {{ $labels.instance }} cannot save findings in --state-dir ({{ $labels.reason }}), so a restart would forget them. Locks are still monitored. Its log names the file to fix.'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockFindingsNotSaved.md
      dashboard_url: *dashboard_url1
  - alert: RedisLockExporterDown
    expr: max by (cluster, namespace, job, instance) (max_over_time(up{job="redis-lock",role!="application"}[2m])) == 0
    for: 5m
    labels:
      severity: warning
      page: "false"
      subject: exporter
      signal: state
    annotations:
      summary: A redis-lock-exporter cannot be scraped
      description: "Exporter {{ $labels.instance }} (job {{ $labels.job }}): Prometheus has not reached it for 7m or longer. Its locks are not monitored; the applications are not affected. Read the end of its log."
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterDown.md
      dashboard_url: *dashboard_url3
  - alert: RedisLockExporterAbsent
    expr: absent_over_time(up{job="redis-lock",role!="application"}[5m]) == 1
    for: 10m
    labels:
      severity: warning
      page: "false"
      subject: exporter
      signal: state
    annotations:
      summary: A redis-lock-exporter is missing from the targets of Prometheus
      description: "Job {{ $labels.job }}: this job has no exporter among its targets: service discovery lost it, or it was never set up. No lock is monitored, and no client is heard. Check the scrape configuration."
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterAbsent.md
      dashboard_url: *dashboard_url2
  - alert: RedisLockExporterAbsent
    expr: |-
      (store:redis_lock_central_absent:recent > 0)
      * on (cluster, namespace, job, store) group_left (team)
        (1 + 0 * topk by (cluster, namespace, job, store) (1, store:redis_lock_owner:info or 0 * store:redis_lock_central_absent:recent))
    for: 10m
    labels:
      severity: warning
      page: "false"
      subject: exporter
      signal: state
      missing: central
    annotations:
      summary: A redis-lock-exporter is missing from the targets of Prometheus
      description: '{{ if ne (or $labels.store ``) "default" }}Store {{ $labels.store }}{{ else }}Redis{{ end }}: its central exporter is no longer among the targets. Nobody scans this Redis or reads its loss notes, so a lock that is lost by a pod that then dies does not page. Start the central exporter again.'
      command: *ofStore
      findings_url: *findings_url1
      runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterAbsent.md
      dashboard_url: *dashboard_url1
