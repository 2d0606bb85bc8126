{{- if .Values.deployment.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rle.name" . }}
  labels:
    {{- include "rle.labels" . | nindent 4 }}
data:
  settings.yaml: |
    {{- include "rle.exporterSettings" . | nindent 4 }}
{{- end }}
