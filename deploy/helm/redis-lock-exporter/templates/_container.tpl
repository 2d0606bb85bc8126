{{/* Parts that the exporter, the shards and the sidecar have in common. */}}

{{- define "rle.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{/* The kubelet has no client certificate, so it can only connect where one is required. */}}
{{- define "rle.probe" -}}
{{- if (.chart.Values.web).clientCertificates -}}
tcpSocket:
  port: lock-metrics
{{- else -}}
httpGet:
  path: {{ .path }}
  port: lock-metrics
  scheme: {{ include "rle.scheme" .chart | upper }}
{{- end -}}
{{- end }}

{{- define "rle.liveness" -}}
{{ include "rle.probe" (dict "chart" . "path" "/-/healthy") }}
periodSeconds: 10
failureThreshold: 6
{{- end }}

{{/*
The login for commands of `kubectl exec`, unless the values give one. It comes only from the Secret that this container
mounts anyway, so nobody gains access by it.
*/}}
{{- define "rle.commandLogin" -}}
{{- $secret := .Values.web.configSecret.name -}}
{{- if not (or (hasKey .Values.settings "web-user") (regexMatch "REDIS_LOCK_WEB_(USER|PASSWORD)" (toJson .Values.env))) -}}
{{- range $field, $key := dict "username" "user" "password" "password" }}
{{- $ofMonitor := get ($.Values.podMonitor.basicAuth | default dict) $field | default dict }}
- name: REDIS_LOCK_WEB_{{ upper $key }}
  valueFrom:
    secretKeyRef:
      name: {{ $secret | quote }}
      key: {{ eq (get $ofMonitor "name") $secret | ternary $ofMonitor.key $key | quote }}
      optional: true
{{- end }}
{{- end }}
{{- end }}

{{- define "rle.env" -}}
env:
  # As variables, so that commands of `kubectl exec` read the same settings.
  - name: REDIS_LOCK_CONFIG
    value: /etc/redis-lock/settings.yaml
  {{- if (.Values.redis.urlSecret).name }}
  - name: REDIS_LOCK_REDIS_URL
    valueFrom:
      secretKeyRef:
        name: {{ .Values.redis.urlSecret.name | quote }}
        key: {{ .Values.redis.urlSecret.key | default "redis-url" | quote }}
  {{- end }}
  {{- if ((.Values.web).configSecret).name }}
  - name: REDIS_LOCK_WEB_CONFIG_FILE
    value: /etc/redis-lock-web/{{ .Values.web.configSecret.key | default "web.yml" }}
  {{- include "rle.commandLogin" . | trim | nindent 2 }}
  {{- end }}
  {{- with .Values.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with .Values.envFrom }}
envFrom:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "rle.secretFile" }}
- secret:
    name: {{ .secret.name | quote }}
    items:
      - key: {{ .secret.key | default .key | quote }}
        path: {{ .path }}
{{- end }}

{{/* Sources of the volume with the settings: the passwords of Redis. */}}
{{- define "rle.secretSources" -}}
{{- if .Values.redis.passwordSecret.name }}
{{- include "rle.secretFile" (dict "secret" .Values.redis.passwordSecret "path" "redis-password") }}
{{- end }}
{{- range $store := .Values.stores }}
{{- range $field, $file := include "rle.storeSecrets" $ | fromYaml }}
{{- with get $store $field }}
{{- include "rle.secretFile" (dict "secret" . "key" $file "path" (printf "stores/%s-%s" (toString $store.store) $file)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* A folder of its own, because the keys of these Secrets are the user's. Paths in the file are relative to it. */}}
{{- define "rle.webVolume" -}}
- name: redis-lock-web
  projected:
    defaultMode: 0444
    sources:
      {{- range list .Values.web.configSecret.name (.Values.web.certificateSecret).name | compact | uniq }}
      - secret:
          name: {{ . | quote }}
      {{- end }}
{{- end }}

{{- define "rle.commonMounts" -}}
{{- if ((.Values.web).configSecret).name }}
- name: redis-lock-web
  mountPath: /etc/redis-lock-web
  readOnly: true
{{- end }}
{{- if (.Values.state).enabled }}
- name: redis-lock-state
  mountPath: /var/lib/redis-lock
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "rle.commonVolumes" -}}
{{- if ((.Values.web).configSecret).name }}
{{ include "rle.webVolume" . }}
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "rle.claimSpec" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.state.storageClass }}
storageClassName: {{ . | quote }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.state.size | default "1Gi" }}
{{- end }}
