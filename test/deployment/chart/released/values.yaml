# docs/kubernetes.md shows how to install this chart. Every part of it has a switch here.

image:
  # No image is published. Build one in a clone of the project, and push it to where your cluster can pull it:
  #   docker build --tag registry.example.com/redis-lock-exporter:0.1.0 .
  repository: redis-lock-exporter
  tag: local
  pullPolicy: IfNotPresent
imagePullSecrets: []

redis:
  # Also rediss:// for TLS, redis+sentinel://HOST,HOST/MASTER and redis+cluster://HOST,HOST. No password here.
  url: redis://redis:6379
  # Name of a Redis ACL user.
  user: ''
  # Secret with the password. Leave the name empty if Redis has none.
  passwordSecret:
    name: ''
    key: redis-password

clients:
  # Secret with the tokens of lock clients, one a line. Clients post their events to port 9723 of the Service.
  # Without this Secret no client can report, and the exporter shows only what it sees in Redis.
  tokenSecret:
    name: ''
    key: tokens

# Any other option by its name without the leading --, and the policies of resources (docs/reference/options.md):
#   store: shop
#   key-prefix: [lock:, 'app:lock:']
#   resources:
#     nightly-report: { kind: cron, interval: 25h }
settings: {}

# How long the exporter still takes events after SIGTERM, and how long it waits for its last scrape. Kubernetes waits
# 10 seconds more than the longer of the two before it kills the pod.
shutdownGraceSeconds: 5
finalScrapeWaitSeconds: 20

# Enough for 100,000 held locks (docs/capacity.md). Node.js uses at most half of the limit for its heap.
resources:
  requests:
    cpu: 100m
    memory: 192Mi
  limits:
    memory: 512Mi

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
# For example certificates of Redis, which `settings` then names: redis-ca, redis-cert, redis-key.
extraVolumes: []
extraVolumeMounts: []

# The exporter itself. Off, if you want only the rules, the dashboards or the sidecar.
deployment:
  enabled: true
service:
  enabled: true

# The label `job` of all exporters in Prometheus. The alerts look for it.
job: redis-lock

# Annotations prometheus.io/scrape for a Prometheus without the Operator. Left out when podMonitor is enabled.
# If your Prometheus ignores them, turn them off and use deploy/kubernetes/scrape-config.yml.
scrapeAnnotations:
  enabled: true

# For the Prometheus Operator. Finds the exporter and all sidecars.
podMonitor:
  enabled: false
  # Labels by which your Prometheus selects monitors, such as release: kube-prometheus-stack.
  labels: {}
  interval: 15s
  # Where to look for sidecars besides the namespace of the release: { any: true } or { matchNames: [shop] }.
  namespaceSelector: {}

# Alerts and recording rules, for the Prometheus Operator.
prometheusRule:
  enabled: false
  # Labels by which your Prometheus selects rules, such as release: kube-prometheus-stack.
  labels: {}

# The same rules in a ConfigMap, to be mounted into a Prometheus without the Operator.
rulesConfigMap:
  enabled: false

# Where the links in alerts lead.
links:
  runbooks: https://runbooks.example.com/redis-lock
  grafana: https://grafana.example.com

# One ConfigMap for each dashboard. The sidecar of Grafana finds them by their label.
dashboards:
  enabled: true
  labels:
    grafana_dashboard: '1'
  # Such as grafana_folder: Redis locks, if Grafana's sidecar has a folderAnnotation.
  annotations: {}

# A patch that adds an exporter to the pods of an application, in a ConfigMap. docs/kubernetes.md shows how to apply it.
sidecar:
  enabled: false
  # The container that takes the locks. It posts to unix:/run/redis-lock/locks.sock.
  container: app
  # For the application and the exporter, which end one after the other.
  terminationGracePeriodSeconds: 60
  resources:
    requests:
      cpu: 20m
      memory: 128Mi
    limits:
      memory: 256Mi
