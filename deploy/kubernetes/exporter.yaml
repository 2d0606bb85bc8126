# The central exporter. All clients post to http://redis-lock-exporter:9723 with a token of the Secret; Prometheus
# scrapes port 9722. One replica: two would each see half of the events. The Helm chart in deploy/helm does the same, and
# also installs alerts and dashboards.
#   kubectl create secret generic redis-lock-exporter --from-file=tokens --from-file=redis-password
#   kubectl port-forward deploy/redis-lock-exporter 9723     the web UI; a token is its password
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis-lock-exporter
  labels: { app.kubernetes.io/name: redis-lock-exporter }
spec:
  replicas: 1
  # The old one ends first: two at a time would sample twice.
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: redis-lock-exporter }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis-lock-exporter
        redis-lock-exporter: exporter
        # The alerts look for this job. The usual scrape configuration for annotated pods copies the labels of the pod.
        job: redis-lock
      annotations:
        prometheus.io/scrape: 'true'
        prometheus.io/port: '9722'
    spec:
      automountServiceAccountToken: false
      # The exporter waits up to 45 s for its last scrape, and then needs a few seconds to end.
      terminationGracePeriodSeconds: 55
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: redis-lock-exporter
          image: registry.example.com/redis-lock-exporter:0.6.0
          # Variables instead of flags, because commands of `kubectl exec` read them too.
          env:
            - { name: REDIS_LOCK_REDIS_URL, value: 'redis://redis:6379' }
            - { name: REDIS_LOCK_REDIS_USER, value: 'exporter' }
            - { name: REDIS_LOCK_REDIS_PASSWORD_FILE, value: '/etc/redis-lock/redis-password' }
            - { name: REDIS_LOCK_DISCOVER, value: 'true' }
            - { name: REDIS_LOCK_WATCH_CONNECTIONS, value: 'ticket' }
            # With 'true' the web UI shows keys and holders in full, to everybody who has a token.
            - { name: REDIS_LOCK_REVEAL_KEYS, value: 'false' }
            - { name: REDIS_LOCK_LOCAL_LISTEN, value: '0.0.0.0:9723' }
            - { name: REDIS_LOCK_TOKEN_FILE, value: '/etc/redis-lock/tokens' }
          ports:
            - { name: lock-metrics, containerPort: 9722 }
            - { name: lock-events, containerPort: 9723 }
          readinessProbe:
            httpGet: { path: /-/ready, port: lock-metrics }
            periodSeconds: 5
          livenessProbe:
            httpGet: { path: /-/healthy, port: lock-metrics }
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests: { cpu: 250m, memory: 192Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /etc/redis-lock, readOnly: true }
      volumes:
        - name: secrets
          secret:
            secretName: redis-lock-exporter
            defaultMode: 0440
---
apiVersion: v1
kind: Service
metadata:
  name: redis-lock-exporter
  labels: { app.kubernetes.io/name: redis-lock-exporter }
spec:
  selector: { app.kubernetes.io/name: redis-lock-exporter }
  ports:
    - { name: lock-metrics, port: 9722, targetPort: lock-metrics }
    - { name: lock-events, port: 9723, targetPort: lock-events }
