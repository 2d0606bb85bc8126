{{- if .Values.sidecar.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rle.name" . }}-sidecar
  labels:
    {{- include "rle.labels" . | nindent 4 }}
data:
  patch.yaml: |
    {{- include "rle.sidecarPatch" . | nindent 4 }}
{{- end }}
