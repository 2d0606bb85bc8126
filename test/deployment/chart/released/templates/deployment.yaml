{{- if .Values.deployment.enabled }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "rle.name" . }}
  labels:
    {{- include "rle.labels" . | nindent 4 }}
spec:
  # Two would each see half of the events, and sample twice. So the old one also ends before the new one starts.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "rle.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "rle.selector" . | nindent 8 }}
        redis-lock-exporter: exporter
        {{- if and .Values.scrapeAnnotations.enabled (not .Values.podMonitor.enabled) }}
        # The usual scrape configuration for annotated pods copies the labels of the pod.
        job: {{ .Values.job | quote }}
        {{- end }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # The exporter reads its settings only at the start.
        checksum/settings: {{ include "rle.exporterSettings" . | sha256sum }}
        {{- if and .Values.scrapeAnnotations.enabled (not .Values.podMonitor.enabled) }}
        prometheus.io/scrape: 'true'
        prometheus.io/port: '9722'
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add 10 (max .Values.shutdownGraceSeconds .Values.finalScrapeWaitSeconds) }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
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
          env:
            # As a variable, so that commands of `kubectl exec` read the same settings.
            - name: REDIS_LOCK_CONFIG
              value: /etc/redis-lock/settings.yaml
          ports:
            - name: lock-metrics
              containerPort: 9722
            {{- if .Values.clients.tokenSecret.name }}
            - name: lock-events
              containerPort: 9723
            {{- end }}
          readinessProbe:
            httpGet:
              path: /-/ready
              port: lock-metrics
            periodSeconds: 5
          livenessProbe:
            {{- include "rle.liveness" . | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "rle.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: settings
              mountPath: /etc/redis-lock
              readOnly: true
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: settings
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: {{ include "rle.name" . }}
              {{- with include "rle.passwordSource" . }}
              {{- . | nindent 14 }}
              {{- end }}
              {{- with .Values.clients.tokenSecret }}
              {{- if .name }}
              - secret:
                  name: {{ .name }}
                  items:
                    - key: {{ .key }}
                      path: tokens
              {{- end }}
              {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
