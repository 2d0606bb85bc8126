{{/* Templates read values as (.Values.web).tls, because Helm removes a section that the user's file leaves empty. */}}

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

{{/* A string, number or boolean as text. toString would write a million as 1e+06. */}}
{{- define "rle.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- define "rle.millicores" -}}
{{ if hasSuffix "m" (toString .) }}{{ trimSuffix "m" . }}{{ else }}{{ mulf . 1000 }}{{ end }}
{{- end }}

{{/* Kubernetes refuses a request above its limit, so a lower CPU limit lowers the request too. */}}
{{- define "rle.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- $request := ($resources.requests).cpu -}}
{{- $limit := ($resources.limits).cpu -}}
{{- if and $request $limit (gt (include "rle.millicores" $request | float64) (include "rle.millicores" $limit | float64)) -}}
{{- $_ := set $resources.requests "cpu" $limit -}}
{{- end -}}
{{ toYaml $resources }}
{{- end }}
