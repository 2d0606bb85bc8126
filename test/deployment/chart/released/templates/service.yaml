{{- if and .Values.deployment.enabled .Values.service.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rle.name" . }}
  labels:
    {{- include "rle.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "rle.selector" . | nindent 4 }}
  ports:
    - name: lock-metrics
      port: 9722
      targetPort: lock-metrics
    {{- if .Values.clients.tokenSecret.name }}
    - name: lock-events
      port: 9723
      targetPort: lock-events
    {{- end }}
{{- end }}
