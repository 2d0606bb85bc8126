{{- if and .Values.dashboards.enabled (not (include "rle.dashboardsProvider" .)) }}
{{- $webUi := get (.Values.links | default dict) "exporter" | default (include "rle.ingressAddress" .) | trimSuffix "/" }}
{{- /* The names are listed, so that a missing file is an error. */}}
{{- range $name := list "capacity" "exporter" "overview" "resource" }}
{{- $path := printf "dashboards/redis-lock-%s.json" $name }}
{{- if not ($.Files.Get $path) }}
{{- fail (printf "The chart lacks %s. Copy the whole folder of the chart again, or set dashboards.enabled to false." $path) }}
{{- end }}
{{- $dashboard := $.Files.Get $path | mustFromJson }}
{{- range $dashboard.templating.list }}
{{- if and $webUi (eq .name "web_ui") }}
{{- $current := dict "selected" true "text" $webUi "value" $webUi }}
{{- $_ := mergeOverwrite . (dict "query" $webUi "current" $current "options" (list $current)) }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rle.name" $ }}-{{ $name }}
  labels:
    {{- include "rle.labels" $ | nindent 4 }}
    {{- toYaml $.Values.dashboards.labels | nindent 4 }}
  {{- with $.Values.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- /* Without indentation, because kubectl apply takes at most 256 KB for an object. */}}
  {{ base $path }}: |
    {{- $dashboard | mustToRawJson | nindent 4 }}
{{- end }}
{{- end }}
