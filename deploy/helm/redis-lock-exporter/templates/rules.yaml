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
    {{- $text | nindent 4 }}
  {{- end }}
{{- end }}
