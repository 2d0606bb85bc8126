{{- define "rle.podMonitor" -}}
{{- $monitor := .chart.Values.podMonitor -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .name }}
  labels:
    {{- include "rle.labels" .chart | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    {{- toYaml .selector | nindent 4 }}
  {{- if ($monitor.namespaceSelector).any }}
  namespaceSelector:
    any: true
  {{- else if ($monitor.namespaceSelector).matchNames }}
  namespaceSelector:
    matchNames: {{ append $monitor.namespaceSelector.matchNames .chart.Release.Namespace | uniq | toJson }}
  {{- end }}
  podMetricsEndpoints:
    - port: lock-metrics
      interval: {{ $monitor.interval }}
      {{- with .access }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      relabelings:
        # Otherwise the job is named after this object, and the alerts do not find it.
        - action: replace
          targetLabel: job
          replacement: {{ .chart.Values.job | quote }}
        # The alerts take each namespace for an installation, so a sidecar gets that of its release.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_label_redis_lock_exporter_namespace]
          regex: (.+)
          targetLabel: namespace
        # The command in a page needs the pod's own.
        - action: replace
          sourceLabels: [__meta_kubernetes_namespace]
          targetLabel: pod_namespace
      {{- with $monitor.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}

{{- if .Values.podMonitor.enabled }}
{{- $monitor := .Values.podMonitor }}
{{- $name := include "rle.name" . }}
{{- $access := dict }}
{{- with $monitor.basicAuth }}{{ $_ := set $access "basicAuth" . }}{{ end }}
{{- if (.Values.web).tls }}
{{- /* Prometheus connects to the address of the pod, which no certificate has. */}}
{{- $tls := merge (deepCopy ($monitor.tlsConfig | default dict)) (dict "serverName" (printf "%s.%s.svc" $name .Release.Namespace)) }}
{{- if and .Values.web.clientCertificates (not (and $tls.cert $tls.keySecret)) }}
{{- fail "web.clientCertificates needs podMonitor.tlsConfig.cert and keySecret: without them every scrape is refused" }}
{{- end }}
{{- $access = merge $access (dict "scheme" "https" "tlsConfig" $tls) }}
{{- else if $monitor.tlsConfig }}
{{- fail "podMonitor.tlsConfig needs web.tls: true" }}
{{- end }}
{{- $selector := dict "matchLabels" (include "rle.releaseLabels" . | fromYaml) }}
{{ include "rle.podMonitor" (dict "chart" . "name" $name "labels" $monitor.labels "selector" $selector "access" $access) }}

{{- /* Sidecars that name no release: those of deploy/kubernetes/sidecar.yaml, and of older patches. */}}
{{- $scope := list .Values.job ($monitor.namespaceSelector | default dict) | toJson | sha256sum | trunc 12 }}
{{- $labels := merge (dict "redis-lock-exporter-scope" $scope) ($monitor.labels | default dict) }}
{{- if not (include "rle.provider" (dict "chart" . "apiVersion" "monitoring.coreos.com/v1" "kind" "PodMonitor" "labels" $labels "text" "")) }}
{{- $sidecars := dict "matchLabels" (dict "redis-lock-exporter" "sidecar") "matchExpressions" (list (dict "key" "redis-lock-exporter-release" "operator" "DoesNotExist")) }}
---
{{ include "rle.podMonitor" (dict "chart" . "name" (printf "%s-sidecars" $name) "labels" $labels "selector" $sidecars) }}
{{- end }}
{{- end }}
