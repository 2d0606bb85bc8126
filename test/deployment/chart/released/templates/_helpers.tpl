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

{{- define "rle.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}

{{- define "rle.liveness" -}}
httpGet:
  path: /-/healthy
  port: lock-metrics
periodSeconds: 10
failureThreshold: 6
{{- end }}

{{/* Settings of the exporter and of the sidecar: those of Redis, and the user's own. */}}
{{- define "rle.commonSettings" -}}
{{- $own := list "redis-url" "redis-user" "redis-password-file" "token-file" "metrics-listen" "local-listen" "shutdown-grace" "final-scrape-wait" -}}
{{- range $key, $_ := .Values.settings -}}
{{- if has $key $own -}}
{{- fail (printf "settings.%s is set by the chart: use the values redis, clients, shutdownGraceSeconds and finalScrapeWaitSeconds" $key) -}}
{{- end -}}
{{- end -}}
{{- if regexMatch "//[^/@]*:[^/@]*@" .Values.redis.url -}}
{{- fail "redis.url has a password, which everybody who may read ConfigMaps would see: put it into a Secret, and name that in redis.passwordSecret" -}}
{{- end -}}
redis-url: {{ .Values.redis.url | quote }}
{{- with .Values.redis.user }}
redis-user: {{ . | quote }}
{{- end }}
{{- if .Values.redis.passwordSecret.name }}
redis-password-file: /etc/redis-lock/redis-password
{{- end }}
shutdown-grace: {{ .Values.shutdownGraceSeconds }}s
final-scrape-wait: {{ .Values.finalScrapeWaitSeconds }}s
{{- end }}

{{/* Without a client that can report, no alert may miss its events. */}}
{{- define "rle.policies" -}}
{{- $policies := deepCopy (.Values.settings.resources | default dict) -}}
{{- if not (or .Values.clients.tokenSecret.name .Values.sidecar.enabled) -}}
{{- if not (hasKey $policies "*") }}{{ $_ := set $policies "*" dict }}{{ end -}}
{{- range $_, $policy := $policies -}}
{{- if not (hasKey $policy "events") }}{{ $_ := set $policy "events" "none" }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toYaml $policies -}}
{{- end }}

{{- define "rle.exporterSettings" -}}
{{ include "rle.commonSettings" . }}
{{- if .Values.clients.tokenSecret.name }}
local-listen: 0.0.0.0:9723
token-file: /etc/redis-lock/tokens
{{- end }}
{{- with omit .Values.settings "resources" }}
{{ toYaml . }}
{{- end }}
resources:
  {{- include "rle.policies" . | nindent 2 }}
{{- end }}

{{- define "rle.passwordSource" -}}
{{- with .Values.redis.passwordSecret -}}
{{- if .name -}}
- secret:
    name: {{ .name }}
    items:
      - key: {{ .key }}
        path: redis-password
{{- end -}}
{{- end -}}
{{- end }}

{{/* A rule file with the job and the links of these values. */}}
{{- define "rle.rules" -}}
{{- .text
  | replace "job=\"redis-lock\"" (printf "job=%q" .Values.job)
  | replace "https://runbooks.example.com/redis-lock" (trimSuffix "/" .Values.links.runbooks)
  | replace "https://grafana.example.com" (trimSuffix "/" .Values.links.grafana) -}}
{{- end }}
