{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "rle.name" . }}
  labels:
    {{- include "rle.labels" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchExpressions:
      - key: redis-lock-exporter
        operator: Exists
  {{- with .Values.podMonitor.namespaceSelector }}
  namespaceSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  podMetricsEndpoints:
    - port: lock-metrics
      interval: {{ .Values.podMonitor.interval }}
      relabelings:
        # Otherwise the job is named after this object, and the alerts do not find it.
        - action: replace
          targetLabel: job
          replacement: {{ .Values.job | quote }}
{{- end }}
