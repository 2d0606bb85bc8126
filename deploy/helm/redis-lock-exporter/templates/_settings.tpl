{{/* Fields of an entry of `stores` that name a Secret, with the file that each becomes. */}}
{{- define "rle.storeSecrets" -}}
passwordSecret: redis-password
sentinelPasswordSecret: redis-sentinel-password
{{- end }}

{{- define "rle.refusePassword" -}}
{{- if regexMatch "//[^/@]*:[^/]*@" .url -}}
{{- fail (printf "%s has a password, which everybody who may read ConfigMaps would see: put it into a Secret, and name that in %s" .value .instead) -}}
{{- end -}}
{{- end }}

{{- define "rle.checkValues" -}}
{{- $own := list "redis-url" "redis-user" "redis-password-file" "token-file" "metrics-listen" "local-listen" "shutdown-grace" "final-scrape-wait" -}}
{{- range $key, $_ := .Values.settings -}}
{{- if has $key $own -}}
{{- fail (printf "settings.%s is set by the chart: use the values redis, clients, ui, shutdownGraceSeconds and finalScrapeWaitSeconds" $key) -}}
{{- end -}}
{{- end -}}
{{- include "rle.refusePassword" (dict "url" .Values.redis.url "value" "redis.url" "instead" "redis.passwordSecret or redis.urlSecret") -}}
{{- range .Values.stores -}}
{{- include "rle.refusePassword" (dict "url" (get . "redis-url") "value" (printf "redis-url of the store %v" .store) "instead" "its passwordSecret") -}}
{{- end -}}
{{- if and .Values.stores .Values.settings.stores -}}
{{- fail "stores and settings.stores are both set: move all entries to stores" -}}
{{- end -}}
{{- if and (.Values.state).enabled (hasKey .Values.settings "state-dir") -}}
{{- fail "settings.state-dir is set by the chart when state.enabled is true: remove one of the two" -}}
{{- end -}}
{{- if hasKey .Values.settings "web.config.file" -}}
{{- fail "settings.web.config.file is set by the chart: use web.configSecret" -}}
{{- end -}}
{{- with .Values.web -}}
{{- if and (or .tls (.certificateSecret).name) (not (.configSecret).name) -}}
{{- fail "web.tls and web.certificateSecret need web.configSecret.name, the Secret with the web configuration" -}}
{{- end -}}
{{- if and (or .clientCertificates (.certificateSecret).name) (not .tls) -}}
{{- fail "web.clientCertificates and web.certificateSecret need web.tls: true" -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* The settings file of a role: exporter, shard or sidecar. */}}
{{- define "rle.settings" -}}
{{- $role := .role -}}
{{- with .chart -}}
{{- include "rle.checkValues" . -}}
{{- $settings := deepCopy .Values.settings -}}
{{- $_ := set $settings "shutdown-grace" (printf "%vs" .Values.shutdownGraceSeconds) -}}
{{- with include "rle.finalScrapeWait" . }}{{ $_ = set $settings "final-scrape-wait" (printf "%ss" .) }}{{ end -}}
{{- if .Values.revealKeys }}{{ $_ = set $settings "reveal-keys" .Values.revealKeys }}{{ end -}}
{{- if and .Values.discover (eq $role "exporter") }}{{ $_ = set $settings "discover" true }}{{ end -}}
{{- if and .Values.watchConnections (eq $role "exporter") }}{{ $_ = set $settings "watch-connections" .Values.watchConnections }}{{ end -}}
{{- if not (.Values.redis.urlSecret).name }}{{ $_ = set $settings "redis-url" .Values.redis.url }}{{ end -}}
{{- with .Values.redis.user }}{{ $_ = set $settings "redis-user" . }}{{ end -}}
{{- if .Values.redis.passwordSecret.name }}{{ $_ = set $settings "redis-password-file" "/etc/redis-lock/redis-password" }}{{ end -}}
{{- if (.Values.state).enabled }}{{ $_ = set $settings "state-dir" "/var/lib/redis-lock/state" }}{{ end -}}
{{- with include "rle.chosenStore" . }}{{ $_ = set $settings "store" . }}{{ end -}}
{{- with .Values.stores }}{{ $_ = set $settings "stores" (include "rle.stores" . | fromYamlArray) }}{{ end -}}

{{- if eq $role "sidecar" -}}
{{- $_ = set $settings "local-listen" "unix:/run/redis-lock/locks.sock" -}}
{{- else if .Values.clients.tokenSecret.name -}}
{{- $_ = set $settings "local-listen" "0.0.0.0:9723" -}}
{{- $_ = set $settings "token-file" "/etc/redis-lock/tokens" -}}
{{- end -}}
{{- if and (eq $role "exporter") (include "rle.hasUi" .) -}}
{{- $_ = set $settings "local-listen" "0.0.0.0:9723" -}}
{{- if include "rle.ownWebConfig" . }}{{ $_ = set $settings "web.config.file" "/etc/redis-lock/web.yml" }}{{ end -}}
{{- end -}}

{{- if and (ne $role "exporter") (not (hasKey $settings "sample-mode")) }}{{ $_ = set $settings "sample-mode" "held" }}{{ end -}}
{{- $hasClients := include "rle.hasClients" . -}}
{{- if not $hasClients -}}
{{- $_ = set $settings "resources" (merge ($settings.resources | default dict) (dict "*" (dict "events" "none"))) -}}
{{- end -}}
{{- range $level := prepend ($settings.stores | default list) $settings -}}
{{- /* Helm reads an unquoted off as false. */ -}}
{{- range $key := list "sample-mode" "trace" -}}
{{- if eq (get $level $key | toString) "false" }}{{ $_ = set $level $key "off" }}{{ end -}}
{{- end -}}
{{- /* Shards and sidecars read only the keys that their clients hold, and neither trace nor discover. */ -}}
{{- if ne $role "exporter" -}}
{{- $_ = unset (unset $level "trace") "discover" -}}
{{- $staysOff := and (eq $role "shard") (eq (get $level "sample-mode") "off") -}}
{{- if and (hasKey $level "sample-mode") (not $staysOff) }}{{ $_ = set $level "sample-mode" "held" }}{{ end -}}
{{- end -}}
{{- /* Without a client that can report, no alert may miss its events. */ -}}
{{- if not $hasClients -}}
{{- range $policy := $level.resources -}}
{{- /* An entry with only a team is no policy, and another field would make it one. */ -}}
{{- $isTeamOnly := eq (keys $policy | join " ") "team" -}}
{{- if not (or $isTeamOnly (hasKey $policy "events")) }}{{ $_ = set $policy "events" "none" }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml $settings -}}
{{- end -}}
{{- end }}

{{/* As text, so that 0 counts as set. Empty for the exporter's default. */}}
{{- define "rle.finalScrapeWait" -}}
{{ if not (kindIs "invalid" .Values.finalScrapeWaitSeconds) }}{{ .Values.finalScrapeWaitSeconds }}{{ end }}
{{- end }}

{{- define "rle.hasClients" -}}
{{ if or .Values.clients.tokenSecret.name .Values.sidecar.enabled }}true{{ end }}
{{- end }}

{{/* The entries of `stores`, with the paths of mounted files instead of Secrets. */}}
{{- define "rle.stores" -}}
{{- $stores := deepCopy . -}}
{{- range $store := $stores -}}
{{- range $field, $file := include "rle.storeSecrets" . | fromYaml -}}
{{- if hasKey $store $field -}}
{{- $_ := set (unset $store $field) (printf "%s-file" $file) (printf "/etc/redis-lock/stores/%s-%s" (toString $store.store) $file) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml $stores -}}
{{- end }}

{{- define "rle.exporterSettings" -}}
{{ include "rle.settings" (dict "chart" . "role" "exporter") }}
{{- end }}
