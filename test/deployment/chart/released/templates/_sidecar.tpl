{{- define "rle.sidecarSettings" -}}
{{ include "rle.commonSettings" . }}
local-listen: unix:/run/redis-lock/locks.sock
sample-mode: held
{{- with omit .Values.settings "resources" "sample-mode" }}
{{ toYaml . }}
{{- end }}
resources:
  {{- include "rle.policies" . | nindent 2 }}
{{- end }}

{{/* The settings are an annotation of the pod, because the ConfigMap of this release may be in another namespace. */}}
{{- define "rle.sidecarPatch" -}}
spec:
  template:
    metadata:
      labels:
        redis-lock-exporter: sidecar
      annotations:
        redis-lock-exporter-settings: |
          {{- include "rle.sidecarSettings" . | nindent 10 }}
    spec:
      terminationGracePeriodSeconds: {{ .Values.sidecar.terminationGracePeriodSeconds }}
      securityContext:
        # The socket is for owner and group only. Every container of the pod is in this group.
        fsGroup: 2000
      initContainers:
        # An init container that always restarts starts before the application and ends after it.
        - name: redis-lock-exporter
          restartPolicy: Always
          image: {{ include "rle.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: REDIS_LOCK_CONFIG
              value: /etc/redis-lock/settings.yaml
          ports:
            - name: lock-metrics
              containerPort: 9722
          startupProbe:
            httpGet:
              path: /-/ready
              port: lock-metrics
            periodSeconds: 1
            failureThreshold: 30
          livenessProbe:
            {{- include "rle.liveness" . | nindent 12 }}
          resources:
            {{- toYaml .Values.sidecar.resources | nindent 12 }}
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 2000
            {{- include "rle.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: redis-lock-socket
              mountPath: /run/redis-lock
            - name: redis-lock-settings
              mountPath: /etc/redis-lock
              readOnly: true
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      containers:
        - name: {{ .Values.sidecar.container }}
          volumeMounts:
            - name: redis-lock-socket
              mountPath: /run/redis-lock
      volumes:
        - name: redis-lock-socket
          emptyDir:
            medium: Memory
            sizeLimit: 1Mi
        - name: redis-lock-settings
          projected:
            defaultMode: 0440
            sources:
              - downwardAPI:
                  items:
                    - path: settings.yaml
                      fieldRef:
                        fieldPath: metadata.annotations['redis-lock-exporter-settings']
              {{- with include "rle.passwordSource" . }}
              {{- . | nindent 14 }}
              {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
