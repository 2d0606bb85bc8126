# A short job has no sidecar, because its pod would usually end before Prometheus scrapes it. It passes LOCK_URL and
# LOCK_TOKEN to createHttpEmitter, and so reports to the central exporter (exporter.yaml, or the Helm chart).
apiVersion: batch/v1
kind: CronJob
metadata:
  name: billing
spec:
  schedule: '0 * * * *'
  jobTemplate:
    spec:
      template:
        metadata:
          labels: { app.kubernetes.io/name: billing }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: billing
              image: registry.example.com/billing:1.0.0
              env:
                - { name: LOCK_URL, value: 'http://redis-lock-exporter:9723' }
                - name: LOCK_TOKEN
                  valueFrom:
                    secretKeyRef: { name: redis-lock-exporter, key: tokens }
              securityContext:
                runAsUser: 10001
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
