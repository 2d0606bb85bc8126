{{/* The pod of the exporter or of a shard. `name` is that of the ConfigMap with `settings`. */}}
{{- define "rle.pod" -}}
{{- $name := .name -}}
{{- $role := .role -}}
{{- $selector := .selector -}}
{{- $settings := .settings -}}
{{- with .chart -}}
metadata:
  labels:
    {{- $selector | nindent 4 }}
    redis-lock-exporter: {{ $role }}
    {{- include "rle.releaseLabels" . | nindent 4 }}
    {{- if and .Values.scrapeAnnotations.enabled (not .Values.podMonitor.enabled) }}
    # The usual scrape configuration for annotated pods copies the labels of the pod.
    job: {{ .Values.job | quote }}
    {{- end }}
    {{- with .Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    # The exporter reads its settings only at the start.
    checksum/settings: {{ $settings | sha256sum }}
    {{- if and .Values.scrapeAnnotations.enabled (not .Values.podMonitor.enabled) }}
    prometheus.io/scrape: 'true'
    prometheus.io/port: '9722'
    {{- if (.Values.web).tls }}
    prometheus.io/scheme: https
    {{- end }}
    {{- end }}
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ add 10 (max .Values.shutdownGraceSeconds (include "rle.finalScrapeWait" . | default 45)) }}
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: redis-lock-exporter
      image: {{ include "rle.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- include "rle.env" . | nindent 6 }}
      ports:
        - name: lock-metrics
          containerPort: 9722
        {{- if .Values.clients.tokenSecret.name }}
        - name: lock-events
          containerPort: 9723
        {{- else if include "rle.hasUi" . }}
        - name: lock-ui
          containerPort: 9723
        {{- end }}
      readinessProbe:
        {{- include "rle.probe" (dict "chart" . "path" "/-/ready") | nindent 8 }}
        periodSeconds: 5
      livenessProbe:
        {{- include "rle.liveness" . | nindent 8 }}
      resources:
        {{- include "rle.resources" . | nindent 8 }}
      securityContext:
        {{- include "rle.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - name: settings
          mountPath: /etc/redis-lock
          readOnly: true
        {{- include "rle.commonMounts" . | indent 8 }}
  volumes:
    - name: settings
      projected:
        defaultMode: 0440
        sources:
          - configMap:
              name: {{ $name }}
          {{- include "rle.secretSources" . | indent 10 }}
          {{- if .Values.clients.tokenSecret.name }}
          {{- include "rle.secretFile" (dict "secret" .Values.clients.tokenSecret "path" "tokens") | indent 10 }}
          {{- end }}
    {{- if (.Values.state).enabled }}
    {{- if eq $role "exporter" }}
    - name: redis-lock-state
      persistentVolumeClaim:
        claimName: {{ .Values.state.existingClaim | default (printf "%s-state" $name) | quote }}
    {{- else if not .Values.state.shardClaims }}
    - name: redis-lock-state
      emptyDir: {}
    {{- end }}
    {{- end }}
    {{- include "rle.commonVolumes" . | indent 4 }}
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
