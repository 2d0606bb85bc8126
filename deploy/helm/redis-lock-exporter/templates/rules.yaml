{{- if and .Values.prometheusRule.enabled (not (include "rle.rulesProvider" .)) }}
{{- range $file, $text := include "rle.ruleFiles" . | fromJson }}
{{- $name := printf "%s-%s" (include "rle.name" $) (trimSuffix ".yml" $file) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels:
    {{- include "rle.labels" $ | nindent 4 }}
    {{- with $.Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $text | nindent 2 }}
{{- end }}
{{- end }}
{{- if .Values.rulesConfigMap.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rle.name" . }}-rules
  labels:
    {{- include "rle.labels" . | nindent 4 }}
data:
  {{- range $file, $text := include "rle.ruleFiles" . | fromJson }}
  {{ $file }}: |
    {{- /* Each expression gets one line, and lists are not indented, because `kubectl apply` takes only 256 KiB. */}}
    {{- range regexFindAll "expr: \\|-\n(?: {10}[^#\n]*\n)+ {0,8}[^ ]" $text -1 }}
    {{- $text = replace . (regexReplaceAll "\n {10,}" . " " | replace "expr: |- " "expr: |-\n          ") $text }}
    {{- end }}
    {{- regexReplaceAll "(?m)^(?: {4}( {2})| {2})" $text "${1}" | nindent 4 }}
  {{- end }}
{{- end }}
