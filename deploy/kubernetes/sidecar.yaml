# A sidecar for each pod of an application: it reads only the locks that its own pod holds. The application posts to
# unix:/run/redis-lock/locks.sock. In addition, run one central exporter for each Redis (exporter.yaml).
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  labels: { app.kubernetes.io/name: shop }
spec:
  replicas: 3
  selector:
    matchLabels: { app.kubernetes.io/name: shop }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shop
        # By this label and the port's name scrape-config.yml finds the exporter. Annotations prometheus.io/… are for the
        # metrics of the application.
        redis-lock-exporter: sidecar
        # If exporter.yaml runs in another namespace, name it here, or one loss pages twice.
        # redis-lock-exporter-namespace: data
    spec:
      automountServiceAccountToken: false
      # The application ends first, then the sidecar waits for its last scrape. Both share this time
      # (docs/deploy.md#shutdown).
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        # The socket is for owner and group only: every container of the pod is in this group.
        fsGroup: 2000
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        # A container that always restarts and starts first also ends last: it takes the application's last batch.
        - name: redis-lock-exporter
          restartPolicy: Always
          image: registry.example.com/redis-lock-exporter:0.6.0
          # Variables instead of flags, because commands of `kubectl exec` read them too.
          env:
            - { name: REDIS_LOCK_REDIS_URL, value: 'redis://redis:6379' }
            - { name: REDIS_LOCK_REDIS_USER, value: 'exporter' }
            - { name: REDIS_LOCK_REDIS_PASSWORD_FILE, value: '/etc/redis-lock/redis-password' }
            - { name: REDIS_LOCK_SAMPLE_MODE, value: 'held' }
            - { name: REDIS_LOCK_LOCAL_LISTEN, value: 'unix:/run/redis-lock/locks.sock' }
          ports:
            - { name: lock-metrics, containerPort: 9722 }
          startupProbe:
            httpGet: { path: /-/ready, port: lock-metrics }
            periodSeconds: 1
            failureThreshold: 30
          livenessProbe:
            httpGet: { path: /-/healthy, port: lock-metrics }
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests: { cpu: 50m, memory: 160Mi }
            limits: { memory: 256Mi }
          securityContext:
            runAsUser: 65532
            runAsGroup: 2000
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: socket, mountPath: /run/redis-lock }
            - { name: secrets, mountPath: /etc/redis-lock, readOnly: true }
      containers:
        - name: shop
          image: registry.example.com/shop:1.0.0
          securityContext:
            runAsUser: 10001
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: socket, mountPath: /run/redis-lock }
      volumes:
        - name: socket
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
        - name: secrets
          secret:
            secretName: redis-lock-exporter
            defaultMode: 0440
            items: [{ key: redis-password, path: redis-password }]
