# Generated from alerts/source/ by `npm run alerts`; the tests compare. Do not edit.
groups:
  - name: redis-lock-starter
    interval: 5s
    rules:
      - record: resource:redis_lock_lost:recent
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            max_over_time(redis_lock_last_event_timestamp_seconds{kind="lost"}[15m]) > time() - 900
            or timestamp(redis_lock_lost_total{detected_by!="max_hold",detected_by!="failover"})
              and irate(redis_lock_lost_total{detected_by!="max_hold",detected_by!="failover"}[2m]) > 0
              unless on (cluster, namespace, job, store, resource, instance) redis_lock_last_event_timestamp_seconds{kind="lost"}
            or resource:redis_lock_lost:recent
              and on (cluster, namespace, job, store, resource) group by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold",detected_by!="failover"}[15m]) > 0)
          )
          or time() * group by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold",detected_by!="failover"}[15m]) > 0)
      - record: resource:redis_lock_failover:recent
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            max_over_time(redis_lock_last_event_timestamp_seconds{kind="failover"}[15m]) > time() - 900
            or timestamp(redis_lock_lost_total{detected_by="failover"})
              and irate(redis_lock_lost_total{detected_by="failover"}[2m]) > 0
              unless on (cluster, namespace, job, store, resource, instance) redis_lock_last_event_timestamp_seconds{kind="failover"}
            or resource:redis_lock_failover:recent
              and on (cluster, namespace, job, store, resource) group by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by="failover"}[15m]) > 0)
          )
          or time() * group by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by="failover"}[15m]) > 0)
      - record: resource:redis_lock_overrun:recent
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            max_over_time(redis_lock_last_event_timestamp_seconds{kind="overrun"}[15m]) > time() - 900
          )
          or time() * group by (cluster, namespace, job, store, resource) (increase(redis_lock_overruns_total[15m]) > 0)
      - record: resource:redis_lock_overlap:recent
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            max_over_time(redis_lock_last_event_timestamp_seconds{kind="overlap"}[15m]) > time() - 900
          )
          or time() * group by (cluster, namespace, job, store, resource) (increase(redis_lock_overlaps_total[15m]) > 0)
      - record: store:redis_lock_split_brain:recent
        expr: |-
          max by (cluster, namespace, job, store) (
            max_over_time(redis_lock_last_event_timestamp_seconds{kind="split_brain"}[15m]) > time() - 900
          )
          or time() * group by (cluster, namespace, job, store) (increase(redis_lock_split_brains_total{certain="true"}[15m]) > 0)
      - record: resource:redis_lock_mass_lost:recent
        expr: |-
          resource:redis_lock_lost:recent >= on (cluster, namespace, job, store) group_left () (max by (cluster, namespace, job, store) (resource:redis_lock_lost:recent) - 300)
          unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          and on (cluster, namespace, job, store) count by (cluster, namespace, job, store) (
            resource:redis_lock_lost:recent >= on (cluster, namespace, job, store) group_left () (max by (cluster, namespace, job, store) (resource:redis_lock_lost:recent) - 300)
            unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          ) >= 5
      - record: store:redis_lock_incident:recent
        expr: |-
          max by (cluster, namespace, job, store) (
            min by (cluster, namespace, job, store) (resource:redis_lock_mass_lost:recent)
            or resource:redis_lock_failover:recent
              unless on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
      - record: resource_incident:redis_lock_lost:recent
        expr: |-
          label_replace(
            resource:redis_lock_lost:recent
            and (resource:redis_lock_lost:recent - on (cluster, namespace, job, store) group_left () max by (cluster, namespace, job, store) (max_over_time(store:redis_lock_incident:recent[65m]))) > 300 < 3000,
            "after_incident", "true", "", ""
          )
          or ignoring (after_incident) resource:redis_lock_lost:recent
      - alert: RedisLockOverlap
        expr: |-
          (
            resource:redis_lock_overlap:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            resource:redis_lock_overlap:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 25m
        labels:
          severity: critical
          page: "true"
          subject: ownership
          signal: event
        annotations:
          summary: "Two holders of one Redis lock: mutual exclusion was violated"
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a second holder got the lock while the first still worked. Treat what both wrote as suspect.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }}{{ $sidecars := query (printf \"group by (instance, role, pod) ((increase(redis_lock_overlaps_total{%[1]s}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='overlap'}[15m]) > time() - 900) and on (instance, store) last_over_time(redis_lock_store_info{mode!='sweep'}[15m]))\" $own) | sortByLabel \"instance\" }}{{ with $sidecars }} Seen by: {{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}. Run: {{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ if not $inPod }} --exporter='{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.instance ``) }}'{{ end }}{{ if $beside }} || {{ end }}{{ else }} Run: {{ end }}{{ if or $beside (not $sidecars) }}{{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_overlaps_total{%[1]s}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='overlap'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockOverlap.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockOverlap
        expr: |-
          (
            (
              resource:redis_lock_overlap:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              resource:redis_lock_overlap:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 25m
        labels:
          severity: critical
          page: "false"
          subject: ownership
          signal: event
        annotations:
          summary: "Two holders of one Redis lock: mutual exclusion was violated"
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a second holder got the lock while the first still worked. Treat what both wrote as suspect. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_overlaps_total{%[1]s}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='overlap'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockOverlap.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockSplitBrain
        expr: |-
          (
            store:redis_lock_split_brain:recent > 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            store:redis_lock_split_brain:recent > 0
          )
        keep_firing_for: 31m
        labels:
          severity: critical
          page: "true"
          subject: ownership
          signal: event
        annotations:
          summary: "Two Redis masters grant the same lock: an old master still answers clients"
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): two masters granted one lock to two holders, and both were confirmed. No lock of this store is safe as long as that lasts: cut the old master off first, then ask the exporter for the locks and their holders (runbook).{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }}{{ $sidecars := query (printf \"group by (instance, role, pod) ((increase(redis_lock_split_brains_total{%[1]s,certain='true'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='split_brain'}[15m]) > time() - 900) and on (instance, store) last_over_time(redis_lock_store_info{mode!='sweep'}[15m]))\" $own) | sortByLabel \"instance\" }}{{ with $sidecars }} Seen by: {{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}. Run: {{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if not $inPod }} --exporter='{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.instance ``) }}'{{ end }}{{ if $beside }} || {{ end }}{{ else }} Run: {{ end }}{{ if or $beside (not $sidecars) }}{{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_split_brains_total{%[1]s,certain='true'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='split_brain'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockSplitBrain.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockLost
        expr: |-
          (
            resource_incident:redis_lock_lost:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            resource_incident:redis_lock_lost:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 20m
        labels:
          severity: critical
          page: "true"
          subject: ownership
          signal: event
        annotations:
          summary: A Redis lock was lost while its work went on
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a lock ended while its holder was alive and had not released it. What the holder wrote afterwards was not protected.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"redis_lock_resource_library_info{%s}\" $own) }} Library: {{ if . | first | label \"guessed\" }}perhaps {{ end }}{{ . | first | label \"library\" }}.{{ end }}{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }}{{ $sidecars := query (printf \"group by (instance, role, pod) ((increase(redis_lock_lost_total{%[1]s,detected_by!='max_hold',detected_by!='failover'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='lost'}[15m]) > time() - 900) and on (instance, store) last_over_time(redis_lock_store_info{mode!='sweep'}[15m]))\" $own) | sortByLabel \"instance\" }}{{ with $sidecars }} Seen by: {{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}. Run: {{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ if not $inPod }} --exporter='{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.instance ``) }}'{{ end }}{{ if $beside }} || {{ end }}{{ else }} Run: {{ end }}{{ if or $beside (not $sidecars) }}{{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_lost_total{%[1]s,detected_by!='max_hold',detected_by!='failover'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='lost'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockLost
        expr: |-
          (
            (
              resource_incident:redis_lock_lost:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              resource_incident:redis_lock_lost:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 20m
        labels:
          severity: critical
          page: "false"
          subject: ownership
          signal: event
        annotations:
          summary: A Redis lock was lost while its work went on
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a lock ended while its holder was alive and had not released it. What the holder wrote afterwards was not protected.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"redis_lock_resource_library_info{%s}\" $own) }} Library: {{ if . | first | label \"guessed\" }}perhaps {{ end }}{{ . | first | label \"library\" }}.{{ end }} Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_lost_total{%[1]s,detected_by!='max_hold',detected_by!='failover'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='lost'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockFailover
        expr: |-
          (
            count by (cluster, namespace, job, store) (
              resource:redis_lock_failover:recent
              unless
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
            ) > 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            count by (cluster, namespace, job, store) (
              resource:redis_lock_failover:recent
              unless
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
            ) > 0
          )
        keep_firing_for: 26m
        labels:
          severity: critical
          page: "true"
          subject: ownership
          signal: event
        annotations:
          summary: A Redis failover lost locks that were held
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a failover lost locks, so others could take them while their holders worked. The findings list the keys and their holders.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }} Run: {{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockFailover.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockFailover
        expr: |-
          (
            count by (cluster, namespace, job, store) (
              resource:redis_lock_failover:recent
              and
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
            ) > 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            count by (cluster, namespace, job, store) (
              resource:redis_lock_failover:recent
              and
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
            ) > 0
          )
        keep_firing_for: 15m
        labels:
          severity: warning
          page: "false"
          subject: ownership
          signal: event
        annotations:
          summary: A Redis failover lost locks that were held
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a failover lost locks, so others could take them while their holders worked. The findings list the keys and their holders. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockFailover.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockMassLost
        expr: |-
          (
            count by (cluster, namespace, job, store) (max_over_time(resource:redis_lock_mass_lost:recent[15m]) > time() - 900) >= 5
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            count by (cluster, namespace, job, store) (max_over_time(resource:redis_lock_mass_lost:recent[15m]) > time() - 900) >= 5
          )
        keep_firing_for: 26m
        labels:
          severity: critical
          page: "true"
          subject: ownership
          signal: event
        annotations:
          summary: "Many Redis locks were lost at once: a failover, a flush or an eviction"
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): {{ $value | printf \"%.0f\" }} resources lost locks within 5m. Check Redis first: a restart, a failover, FLUSHALL, eviction or a clock jump. Their single pages are muted, except those of other teams.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }}{{ $sidecars := query (printf \"group by (instance, role, pod) ((increase(redis_lock_lost_total{%[1]s,detected_by!='max_hold',detected_by!='failover'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='lost'}[15m]) > time() - 900) and on (instance, store) last_over_time(redis_lock_store_info{mode!='sweep'}[15m]))\" $own) | sortByLabel \"instance\" }}{{ with $sidecars }} Seen by: {{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}. Run: {{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if not $inPod }} --exporter='{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.instance ``) }}'{{ end }}{{ if $beside }} || {{ end }}{{ else }} Run: {{ end }}{{ if or $beside (not $sidecars) }}{{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_lost_total{%[1]s,detected_by!='max_hold',detected_by!='failover'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='lost'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockMassLost.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockOverrun
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (resource:redis_lock_overrun:recent) > 0
            and
            max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
            unless
            on (cluster, namespace, job, store, resource) last_over_time(resource:redis_lock_lost:recent[20m])
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (resource:redis_lock_overrun:recent) > 0
            and
            max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
            unless
            on (cluster, namespace, job, store, resource) last_over_time(resource:redis_lock_lost:recent[20m])
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 40m
        labels:
          severity: critical
          page: "true"
          subject: foreign
          signal: event
        annotations:
          summary: A Redis lock was lost while its work went on
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a lock ended while its holder was alive and had not released it. What the holder wrote afterwards was not protected.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"redis_lock_resource_library_info{%s}\" $own) }} Library: {{ if . | first | label \"guessed\" }}perhaps {{ end }}{{ . | first | label \"library\" }}.{{ end }}{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }} Run: {{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockOverrun
        expr: |-
          (
            (
              max by (cluster, namespace, job, store, resource) (resource:redis_lock_overrun:recent) > 0
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
              and
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
              unless
              on (cluster, namespace, job, store, resource) last_over_time(resource:redis_lock_lost:recent[20m])
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              max by (cluster, namespace, job, store, resource) (resource:redis_lock_overrun:recent) > 0
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
              and
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
              unless
              on (cluster, namespace, job, store, resource) last_over_time(resource:redis_lock_lost:recent[20m])
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 40m
        labels:
          severity: critical
          page: "false"
          subject: foreign
          signal: event
        annotations:
          summary: A Redis lock was lost while its work went on
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a lock ended while its holder was alive and had not released it. What the holder wrote afterwards was not protected.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"redis_lock_resource_library_info{%s}\" $own) }} Library: {{ if . | first | label \"guessed\" }}perhaps {{ end }}{{ . | first | label \"library\" }}.{{ end }} Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLost.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
  - name: redis-lock-starter-holders
    interval: 5s
    rules:
      - alert: RedisLockLikelyLost
        expr: |-
          (
            max by (cluster, namespace, job, store) (
              increase(redis_lock_likely_lost_total[15m])
            ) > 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store) (
              increase(redis_lock_likely_lost_total[15m])
            ) > 0
          )
        keep_firing_for: 15m
        labels:
          severity: warning
          page: "false"
          subject: ownership
          signal: event
        annotations:
          summary: Redis locks were probably lost, as in a failover
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): locks that were held at a failover were missing on the new master, or a holder came back late without its token or after its own unlock. None of these is proof of a loss. The findings name the locks and their holders. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLikelyLost.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockLocksExpired
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (
              redis_lock_troubled_keys{reason=~"wrong_token"}
              or
              (max_over_time(redis_lock_troubled_keys{reason=~"wrong_token"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) > 0
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (
              redis_lock_troubled_keys{reason=~"wrong_token"}
              or
              (max_over_time(redis_lock_troubled_keys{reason=~"wrong_token"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) > 0
          )
        for: 1m
        keep_firing_for: 3m
        labels:
          severity: warning
          page: "false"
          subject: foreign
          signal: state
          sign: wrong_token
        annotations:
          summary: Redis locks expired instead of being released
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): unlocks return 0 because their token does not match, so locks stay until they expire. No lock was lost."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLocksExpired.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockLocksExpired
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m])) > 2.5
            and
            max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
            unless
            on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_info{kind="unknown"}[30m]) unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_overruns_only[30m]))
            unless
            on (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_overruns_only[30m]) or max_over_time(redis_lock_resource_source_info{source=~"trace|application"}[2m]) or (max_over_time(redis_lock_resource_info[15m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_source_info{source="client"}[15m]) unless on (cluster, namespace, job, store, resource, instance) max_over_time(redis_lock_resource_source_info{source="client"}[15m])))
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m])) > 2.5
            and
            max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
            unless
            on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_info{kind="unknown"}[30m]) unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_overruns_only[30m]))
            unless
            on (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_overruns_only[30m]) or max_over_time(redis_lock_resource_source_info{source=~"trace|application"}[2m]) or (max_over_time(redis_lock_resource_info[15m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_source_info{source="client"}[15m]) unless on (cluster, namespace, job, store, resource, instance) max_over_time(redis_lock_resource_source_info{source="client"}[15m])))
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 15m
        labels:
          severity: critical
          page: "true"
          subject: foreign
          signal: event
        annotations:
          summary: Redis locks expired instead of being released
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): several locks ended at their expiry. Their holders were killed, or worked on without the lock.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"redis_lock_resource_library_info{%s}\" $own) }} Library: {{ if . | first | label \"guessed\" }}perhaps {{ end }}{{ . | first | label \"library\" }}.{{ end }} Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLocksExpired.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockLocksExpired
        expr: |-
          (
            (
              max by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m])) > 2.5
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
              unless
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
              unless
              on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_info{kind="unknown"}[30m]) unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_overruns_only[30m]))
              unless
              on (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_overruns_only[30m]) or max_over_time(redis_lock_resource_source_info{source=~"trace|application"}[2m]) or (max_over_time(redis_lock_resource_info[15m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_source_info{source="client"}[15m]) unless on (cluster, namespace, job, store, resource, instance) max_over_time(redis_lock_resource_source_info{source="client"}[15m])))
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              max by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m])) > 2.5
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
              unless
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
              unless
              on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_info{kind="unknown"}[30m]) unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_overruns_only[30m]))
              unless
              on (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_overruns_only[30m]) or max_over_time(redis_lock_resource_source_info{source=~"trace|application"}[2m]) or (max_over_time(redis_lock_resource_info[15m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_source_info{source="client"}[15m]) unless on (cluster, namespace, job, store, resource, instance) max_over_time(redis_lock_resource_source_info{source="client"}[15m])))
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 15m
        labels:
          severity: critical
          page: "false"
          subject: foreign
          signal: event
        annotations:
          summary: Redis locks expired instead of being released
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): several locks ended at their expiry. Their holders were killed, or worked on without the lock.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"redis_lock_resource_library_info{%s}\" $own) }} Library: {{ if . | first | label \"guessed\" }}perhaps {{ end }}{{ . | first | label \"library\" }}.{{ end }} Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLocksExpired.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockLocksExpired
        expr: |-
          (
            count by (cluster, namespace, job, store) (
              max by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m])) > 2.5
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
              unless
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
              unless
              on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_info{kind="unknown"}[30m]) unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_overruns_only[30m]))
              and
              on (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_overruns_only[30m]) or max_over_time(redis_lock_resource_source_info{source=~"trace|application"}[2m]) or (max_over_time(redis_lock_resource_info[15m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_source_info{source="client"}[15m]) unless on (cluster, namespace, job, store, resource, instance) max_over_time(redis_lock_resource_source_info{source="client"}[15m])))
              unless
              sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[15m])) > 0
              unless
              (
                max by (cluster, namespace, job, store, resource) (increase(redis_lock_overruns_total[15m])) > 0
                and
                max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
                and
                on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
              )
            ) > 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            count by (cluster, namespace, job, store) (
              max by (cluster, namespace, job, store, resource) (increase(redis_lock_observed_unreported_expired_total[15m])) > 2.5
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
              unless
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind=~"leader|cron"}[30m])
              unless
              on (cluster, namespace, job, store, resource) (last_over_time(redis_lock_resource_info{kind="unknown"}[30m]) unless on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_overruns_only[30m]))
              and
              on (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_overruns_only[30m]) or max_over_time(redis_lock_resource_source_info{source=~"trace|application"}[2m]) or (max_over_time(redis_lock_resource_info[15m]) and on (cluster, namespace, job, store, resource) max_over_time(redis_lock_resource_source_info{source="client"}[15m]) unless on (cluster, namespace, job, store, resource, instance) max_over_time(redis_lock_resource_source_info{source="client"}[15m])))
              unless
              sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by!="max_hold"}[15m])) > 0
              unless
              (
                max by (cluster, namespace, job, store, resource) (increase(redis_lock_overruns_total[15m])) > 0
                and
                max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
                and
                on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="mutex"}[30m])
              )
            ) > 0
          )
        for: 1m
        keep_firing_for: 15m
        labels:
          severity: warning
          page: "false"
          subject: foreign
          signal: event
        annotations:
          summary: Redis locks expired instead of being released
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): several locks ended at their expiry ({{ range $i, $s := query (printf \"group by (resource) (increase(redis_lock_observed_unreported_expired_total{job=%q,store=%q}[15m]) > 2.5)\" (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"resource\" }}{{ if $i }}, {{ end }}{{ (or $s.Labels.resource ``) }}{{ end }}), with no sign of a live holder. That is normal if their processes were killed, as in a deploy. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockLocksExpired.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
  - name: redis-lock-starter-fencing
    interval: 5s
    rules:
      - record: resource:redis_lock_fence_regression:recent
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            max_over_time(redis_lock_last_event_timestamp_seconds{kind="fence_regression"}[15m]) > time() - 900
          )
          or time() * group by (cluster, namespace, job, store, resource) (increase(redis_lock_fence_regressions_total[15m]) > 0)
      - record: resource:redis_lock_duplicate:recent
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            max_over_time(redis_lock_last_event_timestamp_seconds{kind="duplicate"}[15m]) > time() - 900
          )
          or time() * group by (cluster, namespace, job, store, resource) (increase(redis_lock_duplicate_executions_total{absorbed="false"}[15m]) > 0)
      - alert: RedisLockFenceRegression
        expr: |-
          (
            resource:redis_lock_fence_regression:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            resource:redis_lock_fence_regression:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 20m
        labels:
          severity: critical
          page: "true"
          subject: fencing
          signal: event
        annotations:
          summary: Fencing numbers of a Redis lock went backwards
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a grant got a fence that is not above an earlier one. A store that compares fences refuses good writes or takes stale ones until the fence has caught up.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }}{{ $sidecars := query (printf \"group by (instance, role, pod) ((increase(redis_lock_fence_regressions_total{%[1]s}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='fence_regression'}[15m]) > time() - 900) and on (instance, store) last_over_time(redis_lock_store_info{mode!='sweep'}[15m]))\" $own) | sortByLabel \"instance\" }}{{ with $sidecars }} Seen by: {{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}. Run: {{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ if not $inPod }} --exporter='{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.instance ``) }}'{{ end }}{{ if $beside }} || {{ end }}{{ else }} Run: {{ end }}{{ if or $beside (not $sidecars) }}{{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_fence_regressions_total{%[1]s}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='fence_regression'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockFenceRegression.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockFenceRegression
        expr: |-
          (
            (
              resource:redis_lock_fence_regression:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              resource:redis_lock_fence_regression:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 20m
        labels:
          severity: critical
          page: "false"
          subject: fencing
          signal: event
        annotations:
          summary: Fencing numbers of a Redis lock went backwards
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a grant got a fence that is not above an earlier one. A store that compares fences refuses good writes or takes stale ones until the fence has caught up. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_fence_regressions_total{%[1]s}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='fence_regression'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockFenceRegression.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockDuplicateExecution
        expr: |-
          (
            resource:redis_lock_duplicate:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            resource:redis_lock_duplicate:recent > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 20m
        labels:
          severity: critical
          page: "true"
          subject: fencing
          signal: event
        annotations:
          summary: A business action under a Redis lock ran twice
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): an action ran twice and nothing made the second one harmless. Reconcile the data now.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ $beside := query (printf \"redis_lock_store_info{mode='sweep'} and on (cluster, namespace, job, store) last_over_time(redis_lock_resource_info{%s}[15m])\" $own) }}{{ $sidecars := query (printf \"group by (instance, role, pod) ((increase(redis_lock_duplicate_executions_total{%[1]s,absorbed='false'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='duplicate'}[15m]) > time() - 900) and on (instance, store) last_over_time(redis_lock_store_info{mode!='sweep'}[15m]))\" $own) | sortByLabel \"instance\" }}{{ with $sidecars }} Seen by: {{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}. Run: {{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ if not $inPod }} --exporter='{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.instance ``) }}'{{ end }}{{ if $beside }} || {{ end }}{{ else }} Run: {{ end }}{{ if or $beside (not $sidecars) }}{{ with $beside }}{{ $s := first . }}{{ $inPod := and (or $s.Labels.pod ``) (or $labels.namespace ``) }}{{ if $inPod }}kubectl exec --namespace='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.namespace ``) }}' '{{ reReplaceAll \"'\" \"'\\\\''\" (or $s.Labels.pod ``) }}' -c redis-lock-exporter -- {{ end }}{{ end }}redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_duplicate_executions_total{%[1]s,absorbed='false'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='duplicate'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockDuplicateExecution.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockDuplicateExecution
        expr: |-
          (
            (
              resource:redis_lock_duplicate:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              resource:redis_lock_duplicate:recent > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        keep_firing_for: 20m
        labels:
          severity: critical
          page: "false"
          subject: fencing
          signal: event
        annotations:
          summary: A business action under a Redis lock ran twice
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): an action ran twice and nothing made the second one harmless. Reconcile the data now. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          seen_by: "{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"group by (instance, role, pod) ((increase(redis_lock_duplicate_executions_total{%[1]s,absorbed='false'}[15m]) > 0 or max_over_time(redis_lock_last_event_timestamp_seconds{%[1]s,kind='duplicate'}[15m]) > time() - 900) unless on (instance) (redis_lock_resource_source_info{%[1]s} unless on (instance) redis_lock_resource_source_info{%[1]s,source=~'client|application'}))\" $own) | sortByLabel \"instance\" }}{{ range $i, $_ := . }}{{ if lt $i 10 }}{{ if $i }}, {{ end }}{{ or .Labels.role \"exporter\" }} {{ (or .Labels.instance ``) }}{{ with .Labels.pod }} in pod {{ . }}{{ end }}{{ else if eq $i 10 }} and more{{ end }}{{ end }}{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockDuplicateExecution.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
  - name: redis-lock-starter-leases
    interval: 5s
    rules:
      - alert: RedisLockDeadlock
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (
              redis_lock_troubled_keys{reason=~"deadlock"}
              or
              (max_over_time(redis_lock_troubled_keys{reason=~"deadlock"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (
              redis_lock_troubled_keys{reason=~"deadlock"}
              or
              (max_over_time(redis_lock_troubled_keys{reason=~"deadlock"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        for: 1m
        keep_firing_for: 3m
        labels:
          severity: critical
          page: "true"
          subject: renewal
          signal: state
        annotations:
          summary: Threads are in a deadlock over Redis locks
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): each thread of a cycle holds one lock and waits for the next, so none of them goes on. `redis-lock-exporter findings` names the keys and the threads."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockDeadlock.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockDeadlock
        expr: |-
          (
            (
              max by (cluster, namespace, job, store, resource) (
                redis_lock_troubled_keys{reason=~"deadlock"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"deadlock"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              max by (cluster, namespace, job, store, resource) (
                redis_lock_troubled_keys{reason=~"deadlock"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"deadlock"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) > 0
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        for: 1m
        keep_firing_for: 3m
        labels:
          severity: critical
          page: "false"
          subject: renewal
          signal: state
        annotations:
          summary: Threads are in a deadlock over Redis locks
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): each thread of a cycle holds one lock and waits for the next, so none of them goes on. `redis-lock-exporter findings` names the keys and the threads."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockDeadlock.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockHoldNearLease
        expr: |-
          (
            histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_hold_lease_ratio_bucket{renewed="false"}[15m]))) > 0.8
            and
            sum by (cluster, namespace, job, store, resource) (increase(redis_lock_hold_lease_ratio_count{renewed="false"}[15m])) >= 20
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_hold_lease_ratio_bucket{renewed="false"}[15m]))) > 0.8
            and
            sum by (cluster, namespace, job, store, resource) (increase(redis_lock_hold_lease_ratio_count{renewed="false"}[15m])) >= 20
          )
        for: 15m
        labels:
          severity: warning
          page: "false"
          subject: lease
          signal: state
        annotations:
          summary: Work under a Redis lock takes nearly its whole lease
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): the P99 of hold time is {{ $value | humanizePercentage }} of the lease (locks without watchdog): one pause and the lock is lost."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockHoldNearLease.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockWatchdogRunaway
        expr: |-
          (
            sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by="max_hold"}[15m])) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total{detected_by="max_hold"}[15m])) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
          )
        keep_firing_for: 15m
        labels:
          severity: warning
          page: "false"
          subject: renewal
          signal: event
          sign: max_hold
        annotations:
          summary: A Redis lock is held far longer than usual
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a hold reached maxHoldMs, so its client stopped renewing the lock and aborted its signal. The work may still be running, and is unprotected once the key expires. Raise maxHoldMs if it needs that long.{{ $own := printf \"cluster=%q,namespace=%q,job=%q,store=%q,resource=%q\" (or $labels.cluster ``) (or $labels.namespace ``) (or $labels.job ``) (or $labels.store ``) (or $labels.resource ``) }}{{ with query (printf \"redis_lock_resource_library_info{%s}\" $own) }} Library: {{ if . | first | label \"guessed\" }}perhaps {{ end }}{{ . | first | label \"library\" }}.{{ end }} Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) \"__other__\" }} --resource='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.resource ``) }}'{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockWatchdogRunaway
        expr: |-
          (
            histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_renewals_per_hold_bucket[15m]))) > 100
            and
            sum by (cluster, namespace, job, store, resource) (increase(redis_lock_renewals_per_hold_count[15m])) >= 20
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            histogram_quantile(0.99, sum by (cluster, namespace, job, store, resource, le) (rate(redis_lock_renewals_per_hold_bucket[15m]))) > 100
            and
            sum by (cluster, namespace, job, store, resource) (increase(redis_lock_renewals_per_hold_count[15m])) >= 20
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
          )
        for: 10m
        labels:
          severity: warning
          page: "false"
          subject: renewal
          signal: state
          sign: renewals
        annotations:
          summary: A Redis lock is held far longer than usual
          description: 'Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): the P99 of renewals per hold is {{ $value | printf "%.0f" }}; the default maxHoldMs allows 30.'
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockWatchdogRunaway
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              )
            ) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
            or
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              )
            ) > 0
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              )
            ) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
            or
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              )
            ) > 0
          )
        for: 2m
        keep_firing_for: 3m
        labels:
          severity: warning
          page: "false"
          subject: renewal
          signal: state
          sign: oldest_hold
        annotations:
          summary: A Redis lock is held far longer than usual
          description: 'Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a holder hangs, was killed or never unlocked, so work that needs its lock waits or is dropped. `redis-lock-exporter findings` names key, holder and waiters. Such locks: {{ $value | printf "%.0f" }}.'
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockWatchdogRunaway
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              )
            )
            -
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"} offset 3m
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[5m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"} offset 3m
              )
            ) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}
                or
                (max_over_time(redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
              )
            )
            -
            max by (cluster, namespace, job, store, resource) (
              sum by (cluster, namespace, job, store, resource) (sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"} offset 3m
              ) and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[5m]))
              or
              sum by (cluster, namespace, job, store, resource, instance) (
                redis_lock_troubled_keys{reason=~"stuck|overdue|left_over"} offset 3m
              )
            ) > 0
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{kind="leader"}[30m])
          )
        for: 1m
        labels:
          severity: warning
          page: "false"
          subject: renewal
          signal: state
          sign: further_hold
        annotations:
          summary: A Redis lock is held far longer than usual
          description: 'Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): one more lock hangs, beside those of the open ticket. `redis-lock-exporter findings` names them all. Further locks: {{ $value | printf "%.0f" }}.'
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockWatchdogRunaway.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockWithoutExpiry
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_keys_without_expiry[2m])) > 0
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry="required"}[30m])
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_keys_without_expiry[2m])) > 0
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry="required"}[30m])
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        for: 5m
        labels:
          severity: critical
          page: "true"
          subject: expiry
          signal: state
        annotations:
          summary: "A Redis lock has no expiry: if its holder dies, it is held forever"
          description: 'Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a key has no expiry, and the policy of this resource requires one. Such keys: {{ $value | printf "%.0f" }}.'
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockWithoutExpiry.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockWithoutExpiry
        expr: |-
          (
            (
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_keys_without_expiry[2m])) > 0
              and
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry="required"}[30m])
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_keys_without_expiry[2m])) > 0
              and
              on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry="required"}[30m])
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        for: 5m
        labels:
          severity: critical
          page: "false"
          subject: expiry
          signal: state
        annotations:
          summary: "A Redis lock has no expiry: if its holder dies, it is held forever"
          description: 'Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a key has no expiry, and the policy of this resource requires one. Such keys: {{ $value | printf "%.0f" }}.'
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockWithoutExpiry.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockWithoutExpiry
        expr: |-
          (
            (
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_reporting_keys_without_expiry[2m])) > 0
              or
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_troubled_keys{reason="no_expiry"}[2m])) > 0
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
            )
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry=~"required|none"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_reporting_keys_without_expiry[2m])) > 0
              or
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_troubled_keys{reason="no_expiry"}[2m])) > 0
              and
              max by (cluster, namespace, job, store, resource) (max_over_time(redis_lock_resource_listed[30m]))
            )
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{expiry=~"required|none"}[30m])
          )
        for: 5m
        labels:
          severity: warning
          page: "false"
          subject: expiry
          signal: state
        annotations:
          summary: "A Redis lock has no expiry: if its holder dies, it is held forever"
          description: 'Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a lock has no expiry, so it blocks everybody if its holder dies. Such keys: {{ $value | printf "%.0f" }}.'
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockWithoutExpiry.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
  - name: redis-lock-starter-calls
    interval: 5s
    rules:
      - alert: RedisLockAcquireFailing
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (
              (
                sum by (cluster, namespace, job, store, resource, mode) (
                  rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m])
                  unless ignoring (reason)
                  last_over_time(redis_lock_refusals_expected[5m]) == 1
                )
                or
                0 * sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m]))
              )
              /
              (sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m])) > 0)
              and
              sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total[5m])) >= 20
            ) > 0.5
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (
              (
                sum by (cluster, namespace, job, store, resource, mode) (
                  rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m])
                  unless ignoring (reason)
                  last_over_time(redis_lock_refusals_expected[5m]) == 1
                )
                or
                0 * sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m]))
              )
              /
              (sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m])) > 0)
              and
              sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total[5m])) >= 20
            ) > 0.5
            unless
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
          page: "true"
          subject: acquire
          signal: state
        annotations:
          summary: Most calls to acquire a Redis lock fail
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): {{ $value | humanizePercentage }} of the calls to acquire within 5m timed out, failed or had an unknown outcome. Contended tries are not among them."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockAcquireFailing.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockAcquireFailing
        expr: |-
          (
            (
              max by (cluster, namespace, job, store, resource) (
                (
                  sum by (cluster, namespace, job, store, resource, mode) (
                    rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m])
                    unless ignoring (reason)
                    last_over_time(redis_lock_refusals_expected[5m]) == 1
                  )
                  or
                  0 * sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m]))
                )
                /
                (sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m])) > 0)
                and
                sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total[5m])) >= 20
              ) > 0.5
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            (
              max by (cluster, namespace, job, store, resource) (
                (
                  sum by (cluster, namespace, job, store, resource, mode) (
                    rate(redis_lock_acquire_failures_total{reason!~"contended|signal|shed|closed"}[5m])
                    unless ignoring (reason)
                    last_over_time(redis_lock_refusals_expected[5m]) == 1
                  )
                  or
                  0 * sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m]))
                )
                /
                (sum by (cluster, namespace, job, store, resource, mode) (rate(redis_lock_acquire_total[5m])) > 0)
                and
                sum by (cluster, namespace, job, store, resource, mode) (increase(redis_lock_acquire_total[5m])) >= 20
              ) > 0.5
            )
            and
            on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{page="false"}[30m])
          )
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
          page: "false"
          subject: acquire
          signal: state
        annotations:
          summary: Most calls to acquire a Redis lock fail
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): {{ $value | humanizePercentage }} of the calls to acquire within 5m timed out, failed or had an unknown outcome. Contended tries are not among them."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockAcquireFailing.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
      - alert: RedisLockAcquireFailing
        expr: |-
          (
            max by (cluster, namespace, job, store, resource) (
              redis_lock_troubled_keys{reason=~"dead_waiters"}
              or
              (max_over_time(redis_lock_troubled_keys{reason=~"dead_waiters"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) > 0
          )
          * on (cluster, namespace, job, store, resource) group_left (team)
          topk by (cluster, namespace, job, store, resource) (1, group by (cluster, namespace, job, store, resource, team) (label_replace(
            redis_lock_resource_info{team!=""} or on (cluster, namespace, job, store, resource) last_over_time(redis_lock_resource_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, resource) (
              redis_lock_troubled_keys{reason=~"dead_waiters"}
              or
              (max_over_time(redis_lock_troubled_keys{reason=~"dead_waiters"}[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) > 0
          )
        for: 1m
        keep_firing_for: 3m
        labels:
          severity: warning
          page: "false"
          subject: acquire
          signal: state
          sign: dead_waiters
        annotations:
          summary: Most calls to acquire a Redis lock fail
          description: "Lock resource {{ (or $labels.resource ``) }} in store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): a fair lock is free, but nobody gets it until the dead waiters in its queue have timed out."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'{{ if ne (or $labels.resource ``) "__other__" }} --resource='{{ reReplaceAll "'" "'\\''" (or $labels.resource ``) }}'{{ end }}
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}{{ if ne (or $labels.resource ``) "__other__" }}&resource={{ (or $labels.resource ``) | urlquery }}{{ end }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockAcquireFailing.md
          dashboard_url: https://grafana.example.com/d/redis-lock-resource?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}&var-resource={{ (or $labels.resource ``) | urlquery }}
  - name: redis-lock-starter-redis
    interval: 5s
    rules:
      - alert: RedisLockRedisRefusing
        expr: |-
          (
            max by (cluster, namespace, job, store, reason) (max_over_time(redis_lock_refusing_seconds[2m])) >= 120
            and on (cluster, namespace, job, store)
            last_over_time(redis_lock_resource_info{page="true"}[30m])
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, reason) (max_over_time(redis_lock_refusing_seconds[2m])) >= 120
            and on (cluster, namespace, job, store)
            last_over_time(redis_lock_resource_info{page="true"}[30m])
          )
        for: 5s
        keep_firing_for: 3m
        labels:
          severity: critical
          page: "true"
          subject: redis
          signal: state
        annotations:
          summary: Redis refuses locks
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): for {{ $value | humanizeDuration }}, Redis has refused writes ({{ (or $labels.reason ``) }}) and granted no lock."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockRedisRefusing.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockRedisRefusing
        expr: |-
          (
            max by (cluster, namespace, job, store, reason) (
              redis_lock_refusing_seconds
              or
              (max_over_time(redis_lock_refusing_seconds[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) >= 0
            unless
            (
              max by (cluster, namespace, job, store, reason) (max_over_time(redis_lock_refusing_seconds[2m])) >= 120
              and on (cluster, namespace, job, store)
              last_over_time(redis_lock_resource_info{page="true"}[30m])
            )
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, reason) (
              redis_lock_refusing_seconds
              or
              (max_over_time(redis_lock_refusing_seconds[2m]) unless on (cluster, namespace, instance) up{job="redis-lock"} == 1)
            ) >= 0
            unless
            (
              max by (cluster, namespace, job, store, reason) (max_over_time(redis_lock_refusing_seconds[2m])) >= 120
              and on (cluster, namespace, job, store)
              last_over_time(redis_lock_resource_info{page="true"}[30m])
            )
          )
        for: 3m
        keep_firing_for: 3m
        labels:
          severity: warning
          page: "false"
          subject: redis
          signal: state
        annotations:
          summary: Redis refuses locks
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): Redis refuses writes ({{ (or $labels.reason ``) }}), so calls for a lock fail."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockRedisRefusing.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockRedisDown
        expr: |-
          (
            max by (cluster, namespace, job, store) (max_over_time(redis_lock_up[2m])) == 0
            unless
            max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store) (max_over_time(redis_lock_up[2m])) == 0
            unless
            max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
          )
        for: 2m
        labels:
          severity: critical
          page: "true"
          subject: redis
          signal: state
        annotations:
          summary: No exporter can read Redis
          description: 'Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): no sample succeeded for 4m or longer ({{ range $i, $s := query (printf "group by (reason) (redis_lock_up{job=%q,store=%q} == 0)" (or $labels.job ``) (or $labels.store ``)) }}{{ if $i }}, {{ end }}{{ (or $s.Labels.reason ``) }}{{ end }}): callers very likely get no locks, and held ones cannot be extended.'
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockRedisDown.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockExporterRefused
        expr: |-
          (
            max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
          )
        for: 5m
        labels:
          severity: warning
          page: "false"
          subject: access
          signal: state
        annotations:
          summary: Redis refuses the password or the commands of an exporter
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): Redis is running, but refuses an exporter ({{ range $i, $s := query (printf \"group by (reason) (max_over_time(redis_lock_up{job=%q,store=%q,reason=~'no_auth|no_permission'}[2m]))\" (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ (or $s.Labels.reason ``) }}{{ end }}). That exporter cannot read the locks, so silence does not mean that they are safe."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterRefused.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockNotWatched
        expr: |-
          (
            sum by (cluster, namespace, job, store) (count_over_time(redis_lock_watching[3m])) > 0
            unless
            on (cluster, namespace, job, store) (
              2 * sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_watching{reason=~"ok|learned"}[3m]))
              >=
              sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_watching[3m]))
            )
            unless
            (
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up[2m])) == 0
              unless
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
            )
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            sum by (cluster, namespace, job, store) (count_over_time(redis_lock_watching[3m])) > 0
            unless
            on (cluster, namespace, job, store) (
              2 * sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_watching{reason=~"ok|learned"}[3m]))
              >=
              sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_watching[3m]))
            )
            unless
            (
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up[2m])) == 0
              unless
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
            )
          )
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
          page: "false"
          subject: redis
          signal: state
        annotations:
          summary: Changes of Redis locks are not followed, so most expiries are not seen
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): for 5m or longer, some or all selected locks were only scanned now and then, most of the time ({{ range $i, $s := query (printf \"group by (reason) (count_over_time(redis_lock_watching{job=%q,store=%q,reason!~'ok|learned'}[3m]))\" (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ (or $s.Labels.reason ``) }}{{ end }}). A lost lock would probably not page."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockNotWatched.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockNotTraced
        expr: |-
          (
            sum by (cluster, namespace, job, store) (count_over_time(redis_lock_tracing[3m])) > 0
            unless
            on (cluster, namespace, job, store) (
              2 * sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_tracing{reason=~"ok"}[3m]))
              >=
              sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_tracing[3m]))
            )
            unless
            (
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up[2m])) == 0
              unless
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
            )
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            sum by (cluster, namespace, job, store) (count_over_time(redis_lock_tracing[3m])) > 0
            unless
            on (cluster, namespace, job, store) (
              2 * sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_tracing{reason=~"ok"}[3m]))
              >=
              sum by (cluster, namespace, job, store, instance) (count_over_time(redis_lock_tracing[3m]))
            )
            unless
            (
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up[2m])) == 0
              unless
              max by (cluster, namespace, job, store) (max_over_time(redis_lock_up{reason=~"no_auth|no_permission"}[2m])) == 0
            )
          )
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
          page: "false"
          subject: redis
          signal: state
        annotations:
          summary: Redis locks are not traced as --trace asks
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): for 5m or longer, the trace was off or had fallen back most of the time ({{ range $i, $s := query (printf \"group by (reason) (count_over_time(redis_lock_tracing{job=%q,store=%q,reason!~'ok'}[3m]))\" (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ (or $s.Labels.reason ``) }}{{ end }}). A late holder may look like a dead one."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockNotTraced.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockNotTraced
        expr: |-
          (
            max by (cluster, namespace, job, store) (increase(redis_lock_trace_unfollowed_expiries_total[15m])) > 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store) (increase(redis_lock_trace_unfollowed_expiries_total[15m])) > 0
          )
        keep_firing_for: 15m
        labels:
          severity: warning
          page: "false"
          subject: redis
          signal: event
        annotations:
          summary: Redis locks are not traced as --trace asks
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): locks expired, and the trace did not wait for their holders ({{ range $i, $s := query (printf \"group by (reason) (increase(redis_lock_trace_unfollowed_expiries_total{job=%q,store=%q}[15m]) > 0)\" (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }}{{ if $i }}, {{ end }}{{ (or $s.Labels.reason ``) }}{{ end }}). A loss among them would not have paged. Run: redis-lock-exporter findings --store='{{ reReplaceAll \"'\" \"'\\\\''\" (or $labels.store ``) }}'"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockNotTraced.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
      - alert: RedisLockCannotPage
        expr: |-
          (
            count by (cluster, namespace, job, store) (
              sum by (cluster, namespace, job, store, resource) (count_over_time(redis_lock_loss_would_page[10m]))
              unless
              on (cluster, namespace, job, store, resource) (
                2 * sum by (cluster, namespace, job, store, resource, instance) (count_over_time(redis_lock_loss_would_page{reason=~"ok|settings"}[10m]))
                >=
                sum by (cluster, namespace, job, store, resource, instance) (count_over_time(redis_lock_loss_would_page[10m]))
              )
            ) > 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            count by (cluster, namespace, job, store) (
              sum by (cluster, namespace, job, store, resource) (count_over_time(redis_lock_loss_would_page[10m]))
              unless
              on (cluster, namespace, job, store, resource) (
                2 * sum by (cluster, namespace, job, store, resource, instance) (count_over_time(redis_lock_loss_would_page{reason=~"ok|settings"}[10m]))
                >=
                sum by (cluster, namespace, job, store, resource, instance) (count_over_time(redis_lock_loss_would_page[10m]))
              )
            ) > 0
          )
        for: 1h
        labels:
          severity: warning
          page: "false"
          subject: redis
          signal: state
        annotations:
          summary: A lost Redis lock would not page
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): for 1h or longer, a loss would not have paged in resources that are meant to page. Such resources: {{ $value | printf \"%.0f\" }}.{{ range query (printf \"group by (reason) (count_over_time(redis_lock_loss_would_page{job=%q,store=%q,reason!~'ok|settings'}[10m]))\" (or $labels.job ``) (or $labels.store ``)) | sortByLabel \"reason\" }} For {{ (or .Labels.reason ``) }}: {{ if eq (or .Labels.reason ``) \"not_selected\" }}select these locks with --key-pattern, and leave other keys out with --ignore{{ end }}{{ if eq (or .Labels.reason ``) \"not_watched\" }}the log says why changes of their keys are not followed{{ end }}{{ if eq (or .Labels.reason ``) \"no_evidence\" }}the library shows no late holder, so count losses in the application{{ end }}{{ if eq (or .Labels.reason ``) \"needs_trace\" }}use --trace auto{{ end }}{{ if eq (or .Labels.reason ``) \"unfollowed\" }}see the log for why the trace had gaps{{ end }}{{ if eq (or .Labels.reason ``) \"budget_spent\" }}expiries have used up the budget of the trace, so give kind: cron to keys that are meant to expire{{ end }}{{ if eq (or .Labels.reason ``) \"replica\" }}give the exporter the address of the master{{ end }}{{ if eq (or .Labels.reason ``) \"starting\" }}see the log for why Redis does not answer{{ end }}{{ if eq (or .Labels.reason ``) \"refused\" }}give the Redis user +info +client|list, or use --trace auto{{ end }}{{ if eq (or .Labels.reason ``) \"too_many_clients\" }}Redis has too many clients to list them, so use --trace auto{{ end }}{{ if eq (or .Labels.reason ``) \"incomplete_list\" }}CLIENT LIST leaves out clients, so use --trace auto{{ end }}{{ if eq (or .Labels.reason ``) \"idle_timeout\" }}raise the timeout of Redis above the lease, or use --trace auto{{ end }}{{ if eq (or .Labels.reason ``) \"silent_host\" }}a host has only connections that can show no life, so use --trace auto{{ end }}{{ if eq (or .Labels.reason ``) \"churn\" }}connections come and go, so use --trace auto{{ end }}{{ if eq (or .Labels.reason ``) \"few_releases\" }}too few releases were seen, so wait or use --trace auto{{ end }}.{{ end }}"
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockCannotPage.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
  - name: redis-lock-starter-exporter
    interval: 5s
    rules:
      - alert: RedisLockFindingsNotSaved
        expr: |-
          (
            max by (cluster, namespace, job, store, instance, reason) (max_over_time(redis_lock_state_file_up[2m])) == 0
          )
          * on (cluster, namespace, job, store) group_left (team)
          topk by (cluster, namespace, job, store) (1, group by (cluster, namespace, job, store, team) (label_replace(
            redis_lock_store_info{team!=""} or on (cluster, namespace, job, store) last_over_time(redis_lock_store_info{team!=""}[30m]),
            "team", "$1", "exported_team", "(.+)"
          )))
          or ignoring (team)
          (
            max by (cluster, namespace, job, store, instance, reason) (max_over_time(redis_lock_state_file_up[2m])) == 0
          )
        for: 10m
        labels:
          severity: warning
          page: "false"
          subject: exporter
          signal: state
        annotations:
          summary: A redis-lock-exporter cannot save its findings
          description: "Store {{ (or $labels.store ``) }} (job {{ (or $labels.job ``) }}): the exporter {{ (or $labels.instance ``) }} cannot save findings in --state-dir ({{ (or $labels.reason ``) }}), so a restart would forget them. Locks are still monitored."
          command: redis-lock-exporter findings --store='{{ reReplaceAll "'" "'\\''" (or $labels.store ``) }}'
          findings_url: https://exporter.example.com/?store={{ (or $labels.store ``) | urlquery }}
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockFindingsNotSaved.md
          dashboard_url: https://grafana.example.com/d/redis-lock-overview?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-store={{ (or $labels.store ``) | urlquery }}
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
          description: "Exporter {{ (or $labels.instance ``) }} (job {{ (or $labels.job ``) }}): Prometheus has not reached it for 7m or longer. Its locks are not monitored; the applications are not affected."
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterDown.md
          dashboard_url: https://grafana.example.com/d/redis-lock-exporter?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}&var-instance={{ (or $labels.instance ``) | urlquery }}
      - alert: RedisLockExporterAbsent
        expr: absent_over_time(up{job="redis-lock",role!="application"}[5m]) == 1
        for: 10m
        labels:
          severity: warning
          page: "false"
          subject: exporter
          signal: state
        annotations:
          summary: Prometheus knows no redis-lock-exporter at all
          description: "Job {{ (or $labels.job ``) }}: this job has no exporter among its targets: service discovery lost it, or it was never set up. No lock is monitored, and no client is heard."
          runbook_url: https://runbooks.example.com/redis-lock/RedisLockExporterAbsent.md
          dashboard_url: https://grafana.example.com/d/redis-lock-exporter?{{ with $labels.cluster }}var-cluster={{ . | urlquery }}&{{ end }}{{ with $labels.namespace }}var-namespace={{ . | urlquery }}&{{ end }}var-job={{ (or $labels.job ``) | urlquery }}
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
  - name: redis-lock-daily
    interval: 1h
    rules:
      - record: resource:redis_lock_acquire:increase1h
        expr: |-
          (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_acquire_total[1h])))
          unless
          last_over_time(resource:redis_lock_acquire:increase1h[59m])
      - record: resource:redis_lock_acquire:increase1d
        expr: sum_over_time(resource:redis_lock_acquire:increase1h[1410m])
      - record: resource:redis_lock_lost:increase1h
        expr: |-
          (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[1h]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[1h]))
          >
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[1h]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[1h]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[1h]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[1h]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[1h]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[1h])))
          unless
          last_over_time(resource:redis_lock_lost:increase1h[59m])
      - record: resource:redis_lock_lost:increase1d
        expr: |-
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[24h]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h]))
          >
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[24h]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[24h]) unless on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h]))
          or
          sum by (cluster, namespace, job, store, resource) (increase(redis_lock_lost_total[24h]) and on (cluster, namespace, job, store, resource, instance) last_over_time(redis_lock_resource_source_info{source=~"client|application"}[24h]))
      - record: resource:redis_lock_overlaps:increase1h
        expr: |-
          (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_overlaps_total[1h])))
          unless
          last_over_time(resource:redis_lock_overlaps:increase1h[59m])
      - record: resource:redis_lock_overlaps:increase1d
        expr: sum by (cluster, namespace, job, store, resource) (increase(redis_lock_overlaps_total[24h]))
      - record: resource:redis_lock_release:increase1h
        expr: |-
          (sum by (cluster, namespace, job, store, resource) (increase(redis_lock_release_total[1h])))
          unless
          last_over_time(resource:redis_lock_release:increase1h[59m])
      - record: resource:redis_lock_release:increase1d
        expr: sum_over_time(resource:redis_lock_release:increase1h[1410m])
      - record: resource_le:redis_lock_hold_seconds_bucket:increase1h
        expr: |-
          (sum by (cluster, namespace, job, store, resource, le) (increase(redis_lock_hold_seconds_bucket[1h])))
          unless
          last_over_time(resource_le:redis_lock_hold_seconds_bucket:increase1h[59m])
      - record: resource:redis_lock_hold_seconds:p99_1d
        expr: histogram_quantile(0.99, sum_over_time(resource_le:redis_lock_hold_seconds_bucket:increase1h[1410m]))
      - record: resource:redis_lock_busy:avg1h
        expr: sum by (cluster, namespace, job, store, resource) (rate(redis_lock_hold_seconds_sum[1h]))
      - record: resource:redis_lock_busy:peak_hour1d
        expr: max_over_time(resource:redis_lock_busy:avg1h[1410m])
      - record: resource:redis_lock_hot_busy_ratio:avg1h
        expr: |-
          max by (cluster, namespace, job, store, resource) (
            sum_over_time(clamp_max(sum by (cluster, namespace, job, store, resource, lock) (
              redis_lock_hot_busy_ratio and on (cluster, namespace, job, store, instance, lock) redis_lock_hot_attempts
              or max by (cluster, namespace, job, store, resource, lock) (redis_lock_hot_busy_ratio unless on (cluster, namespace, job, store, instance, lock) redis_lock_hot_attempts)
              or last_over_time(redis_lock_hot_busy_ratio[2m]) * on (cluster, namespace, job, store, instance, resource) group_left () clamp_max(((
                max by (cluster, namespace, job, store, instance, resource) (last_over_time(redis_lock_last_acquired_timestamp_seconds[2m]))
                and on (cluster, namespace, job, store, instance) last_over_time(redis_lock_store_info{mode="held"}[2m])
                unless on (cluster, namespace, job, store, instance) redis_lock_store_info
              ) - (time() - (time() - 1) % 60 - 61)) / 60 > 0, 1)
            ), 1)[1h:1m])
          )
          / on (cluster, namespace, job, store) group_left ()
          (count_over_time(group by (cluster, namespace, job, store) (redis_lock_store_info)[1h:1m]) > 0)
      - record: resource:redis_lock_hot_busy_ratio:peak_hour1d
        expr: max_over_time(resource:redis_lock_hot_busy_ratio:avg1h[1410m])
