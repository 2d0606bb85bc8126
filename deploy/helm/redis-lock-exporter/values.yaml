# docs/kubernetes.md shows how to install this chart. Every part of it has a switch here.

image:
  # No image is published. Build one in a clone of the project, and push it to where your cluster can pull it:
  #   docker build --tag registry.example.com/redis-lock-exporter:0.6.0 .
  repository: redis-lock-exporter
  # Set it to the chart's version, at each upgrade too. Otherwise the pods keep running the old exporter.
  tag: local
  pullPolicy: IfNotPresent
imagePullSecrets: []

redis:
  # Also rediss:// for TLS, redis+sentinel://HOST,HOST/MASTER and redis+cluster://HOST,HOST. No password here.
  url: redis://redis:6379
  # Secret with the whole URL, which may have a password. Replaces `url`. Read when the pod starts.
  urlSecret:
    name: ''
    key: redis-url
  # Name of a Redis ACL user.
  user: ''
  # Secret with the password. Leave the name empty if Redis has none.
  passwordSecret:
    name: ''
    key: redis-password

# Discover the locks in Redis, at the start and later. The Redis user must be able to read all keys.
# Without it, only keys that begin with lock: and those that `settings` selects are monitored.
discover: false
# What a lock causes that expires while all connections to Redis stay open: ticket, or true for a page.
# With true, a killed holder can page behind a proxy that shares its connections.
watchConnections: false
# Show keys and holders in full, not as hashes, to everybody who can open the web UI or run commands in the pod.
# The value masked does that too, but hides session ids and tokens.
revealKeys: false

clients:
  # Secret with the tokens of lock clients, one a line. Clients post their events to port 9723 of the Service.
  # Without this Secret no client can report, and the exporter shows only what it sees in Redis.
  tokenSecret:
    name: ''
    key: tokens

# Any other option by its name without the leading --, and the policies of resources (docs/reference/options.md):
#   store: shop
#   key-prefix: [lock:, 'app:lock:']
#   trace: auto
#   resource-rule: ['lock:payroll=payroll', 'lock:backup=backup'] # keys without an id otherwise share one resource
#   resources:
#     nightly-report: { kind: cron, interval: 25h }
#     order: { team: shop }
settings: {}

# Several Redis servers or databases (docs/deploy.md). An entry has the options of a store, and may name Secrets in
# passwordSecret and sentinelPasswordSecret. `redis` above is the default, but its login goes to no other server.
#   - { store: jobs, database: 2 }
#   - store: billing
#     redis-url: redis://billing:6379
#     passwordSecret: { name: billing, key: redis-password }
stores: []

# Variables of the central exporter, the shards and the sidecar, as in a container. They win over `settings`.
#   - { name: REDIS_LOCK_REDIS_USER, valueFrom: { secretKeyRef: { name: redis, key: user } } }
env: []
#   - secretRef: { name: exporter-variables }
envFrom: []

# The web UI for people outside the pod. `kubectl port-forward` works without it.
ui:
  # Adds the Service NAME-ui. Needs a login: users in web.configSecret, clients.tokenSecret, or loginByProxy.
  enabled: false
  # Set this if a proxy checks the login, such as your ingress controller. The exporter then asks readers for none, so
  # let only the proxy in (networkPolicy). With web.configSecret, write login_by_proxy: true into that file too.
  loginByProxy: false
  ingress:
    # Such as locks.example.com. Empty: no Ingress. The links in alerts lead here.
    host: ''
    # Empty: the default class of the cluster.
    className: ''
    # Or a sub-path such as /locks, which the controller must remove. For ingress-nginx the chart arranges that.
    # End the address in the browser with a slash.
    path: /
    annotations: {}
    # Name of the Secret with the certificate for the host.
    tlsSecret: ''

# TLS and logins on both ports.
web:
  # Secret with the file for --web.config.file. All its keys are mounted in one folder, so paths can be relative.
  # If it has the keys user and password, commands of `kubectl exec` log in with them. Otherwise give them --web-user
  # and --web-password-file. They trust the pod's own certificate, or --ca-file. If the exporter requires client
  # certificates, they need --client-cert-file and --client-key-file.
  configSecret:
    name: ''
    key: web.yml
  # A second Secret for the same folder, such as one of cert-manager with tls.crt and tls.key.
  certificateSecret:
    name: ''
  # The chart does not read the file. Set this if it has tls_server_config: probes and scrapes then use HTTPS.
  tls: false
  # Set this if the file requires client certificates: probes then use TCP.
  clientCertificates: false

# A volume for --state-dir, so that findings survive a restart. Sidecars get an emptyDir.
state:
  enabled: false
  # Empty: the chart creates a claim, which `helm uninstall` deletes.
  existingClaim: ''
  size: 1Gi
  # Empty: the default class of the cluster.
  storageClass: ''
  # A claim for each shard instead of an emptyDir. Kubernetes cannot change the claims of an existing StatefulSet,
  # so first run: kubectl delete statefulset redis-lock-exporter-shard --cascade=orphan
  shardClaims: false

# For the central exporter and the shards, not for sidecars. The lists are those of a NetworkPolicy.
networkPolicy:
  enabled: false
  # Who may scrape port 9722. By default every pod of the cluster; []: nobody.
  metricsFrom:
    - namespaceSelector: {}
  # Who may reach port 9723, for events and the web UI. By default every pod of the namespace. With an Ingress, add its controller.
  eventsFrom:
    - podSelector: {}
  # Rules that allow Redis. DNS is added. []: outgoing connections are not limited.
  egress: []

# Looks for other releases in the namespace, so that stores get different names, and rules and dashboards exist once.
detectOtherReleases: true

# How long the exporter still takes events after SIGTERM, and how long it waits for its last scrape. Kubernetes waits
# 10 seconds more than the longer of the two before it kills the pod.
shutdownGraceSeconds: 5
# null: 45, which is enough for a scrape every 30 seconds.
finalScrapeWaitSeconds: null

# The requests fit 1,000 locks a second beside sidecars, or 100 with the trace. The limit fits 1,000 a second with the
# trace, or 100,000 held locks (docs/tested.md#sizing). A CPU limit below the request lowers the request too.
resources:
  requests:
    cpu: 250m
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

# The central exporter. Turn it off if you want only the rules, the dashboards or the sidecar.
deployment:
  enabled: true
service:
  enabled: true

# Exporters that share the events of lock clients, when one process cannot take them all. They run as a StatefulSet
# next to the central exporter, with its image, settings and resources, and need clients.tokenSecret. 0: none.
shards: 0

# The label `job` of all exporters in Prometheus. The alerts look for it.
job: redis-lock

# Annotations prometheus.io/scrape for a Prometheus without the Operator. Left out when podMonitor is enabled.
# If your Prometheus ignores them, turn them off and use deploy/kubernetes/scrape-config.yml.
scrapeAnnotations:
  enabled: true

# For the Prometheus Operator. Finds the central exporter, the shards and the sidecars.
podMonitor:
  enabled: false
  # Labels by which your Prometheus selects monitors, such as release: kube-prometheus-stack.
  labels: {}
  interval: 15s
  # Where to look for sidecars besides the namespace of the release: { any: true } or { matchNames: [shop] }.
  namespaceSelector: {}
  # With web.tls, as in a PodMonitor: ca, cert, keySecret, and serverName, which is SERVICE.NAMESPACE.svc by default.
  tlsConfig: {}
  # If the web configuration has users: { username: { name: SECRET, key: KEY }, password: { name: SECRET, key: KEY } }.
  basicAuth: {}
  # Applied to the samples of all these exporters before they are stored, as in a PodMonitor. Alerts and dashboards go
  # blind for the series that you drop, so see docs/kubernetes.md#cpu-and-memory for those that you can spare.
  metricRelabelings: []

# Alerts and recording rules, for the Prometheus Operator.
prometheusRule:
  enabled: false
  # Labels by which your Prometheus selects rules, such as release: kube-prometheus-stack.
  labels: {}

# The same rules in a ConfigMap, to be mounted into a Prometheus without the Operator.
rulesConfigMap:
  enabled: false

# For both prometheusRule and rulesConfigMap.
alerts:
  # true: only the starter alerts. The recording rules for the dashboards are installed either way.
  starterOnly: false
  # Added to every alert, such as env: production. team, cluster and namespace apply only where an alert has none.
  labels: {}
  # One interval for all alerts, from 1s to 2m. Empty: 5s for pages about events, and 30s for the others.
  interval: ""
  # false: for a Prometheus or ruler that does not know the field keep_firing_for.
  keepFiringFor: true

# Where the links in alerts lead. A link without an address is left out.
links:
  # Where the folder alerts/runbooks is published.
  runbooks: ''
  grafana: ''
  # The web UI, as the people on call reach it. The dashboards link to it too. Empty: the address of ui.ingress.
  exporter: ''

# One ConfigMap for each dashboard. The sidecar of Grafana finds them by their label.
dashboards:
  enabled: true
  labels:
    grafana_dashboard: '1'
  # Such as grafana_folder: Redis locks, if Grafana's sidecar has a folderAnnotation.
  annotations: {}

# A patch that adds an exporter to the pods of an application, in a ConfigMap. docs/kubernetes.md shows how to apply it.
# The sidecar is an init container with restartPolicy: Always, so it stops after the application. While it restarts, its
# pod is not ready. A pod in another namespace needs the patch's label redis-lock-exporter-namespace, or a loss pages
# twice. A pod without the label redis-lock-exporter-release is scraped by plain HTTP.
sidecar:
  enabled: false
  # The container that takes the locks. It posts to unix:/run/redis-lock/locks.sock.
  container: app
  # The application stops first, and then the sidecar. Add the application's shutdown time and the sidecar's, which is
  # explained at shutdownGraceSeconds above and in docs/deploy.md#shutdown.
  # 0: the pod keeps its own. The 30 of Kubernetes can be too short for the last scrape.
  terminationGracePeriodSeconds: 0
  # Replaces the list of the pod, so add the application's own groups. Group 2000 may use the socket, and is always
  # added. []: the pod keeps its list, which works if it has an fsGroup.
  supplementalGroups: [2000]
  # The requests fit a pod that takes about 300 locks a second (docs/tested.md#sizing).
  resources:
    requests:
      cpu: 50m
      memory: 160Mi
    limits:
      memory: 256Mi
