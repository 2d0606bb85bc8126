{{/* Templates read newer values as (.Values.web).tls, because `helm upgrade --reuse-values` leaves out their defaults. */}}

{{- define "rle.name" -}}
{{- if contains .Chart.Name .Release.Name -}}
{{ .Release.Name | trunc 50 | trimSuffix "-" }}
{{- else -}}
{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 50 | trimSuffix "-" }}
{{- end -}}
{{- end }}

{{- define "rle.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "rle.labels" -}}
{{ include "rle.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "rle.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag }}
{{- end }}

{{/* The PodMonitor selects pods by these labels. A sidecar may be in another namespace than its release. */}}
{{- define "rle.releaseLabels" -}}
redis-lock-exporter-release: {{ .Release.Name | quote }}
redis-lock-exporter-namespace: {{ .Release.Namespace | quote }}
{{- end }}

{{- define "rle.scheme" -}}
{{ if (.Values.web).tls }}https{{ else }}http{{ end }}
{{- end }}

{{/* A rule file with the job and the links of these values. Each link is one line, which goes if it has no address. */}}
{{- define "rle.rules" -}}
{{- $text := .text | replace "job=\"redis-lock\"" (printf "job=%q" .Values.job) -}}
{{- $examples := dict "runbooks" "https://runbooks.example.com/redis-lock" "exporter" "https://exporter.example.com" "grafana" "https://grafana.example.com" -}}
{{- range $name, $example := $examples -}}
{{- with get ($.Values.links | default dict) $name -}}
{{- $text = replace $example (trimSuffix "/" .) $text -}}
{{- else -}}
{{- $text = regexReplaceAll (printf "(?m)^ +\\w+_url: %s.*\n" (regexQuoteMeta $example)) $text "" -}}
{{- end -}}
{{- end -}}
{{- $text -}}
{{- end }}
