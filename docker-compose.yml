# docker compose --profile demo up --build        the demo: a Redis, workers whose locks now and then are lost, and all the rest
# REDIS_URL=redis://host:6379 TRACE=auto docker compose --profile own-redis up --build      the same on a Redis of your own
#
# Then: the web UI http://127.0.0.1:9723, Grafana http://127.0.0.1:3000, Prometheus http://127.0.0.1:9090,
# Alertmanager http://127.0.0.1:9093. Every port is published on loopback only.
# Pages and tickets appear in Alertmanager, and notify nobody: the receivers in alerts/alertmanager.yml are placeholders,
# so Alertmanager logs that it cannot reach them. Put your own there. The runbooks are in alerts/runbooks/.
# On your own Redis the web UI shows hashes. With REVEAL_KEYS=true it shows keys and holders in full.
# TRACE=auto sends all commands and values of that Redis to the exporter, so that lost locks page (docs/security.md).
# The containers run as other users and must read the mounted files. After a clone with a umask such as 027, run:
# chmod -R a+rX alerts dashboards deploy/compose
#
# `--profile own-redis` starts nothing of the demo. Docker Compose starts the demo without a profile too, by the empty
# one, which other tools such as podman-compose ignore.
name: redis-lock

x-hardened: &hardened
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

x-exporter: &exporter
  <<: *hardened
  build: .
  image: redis-lock-exporter:local
  # After SIGTERM the exporter would wait for a last scrape, but Compose stops Prometheus too.
  stop_signal: SIGINT
  ports: ['127.0.0.1:9722:9722', '127.0.0.1:9723:9724']
  networks:
    default:
      aliases: [exporter]

# The web UI listens on the loopback of its container, which a published port does not reach. This passes connections on,
# also those of the other containers (docs/security.md).
x-web-ui: &web-ui
  <<: *hardened
  build: .
  init: true
  healthcheck: { disable: true }
  entrypoint:
    - node
    - --eval
    - >-
      net.createServer((browser) => stream.pipeline(browser, net.connect(9723, '127.0.0.1'), browser, () => {})).listen(9724)

x-worker: &worker
  <<: *hardened
  build: { context: ., target: demo }
  profiles: ['', demo]
  # In the network of the exporter, whose ingest listens on loopback only.
  network_mode: service:exporter-demo
  depends_on:
    exporter-demo: { condition: service_healthy }

x-worker-environment: &worker-environment
  DEMO_REDIS_URL: redis://redis:6379
  DEMO_INGEST_URL: http://127.0.0.1:9723

services:
  redis:
    <<: *hardened
    image: redis:8.8.3-trixie
    profiles: ['', demo]
    user: '999:999'
    command: [redis-server, --save, '', --appendonly, 'no']
    tmpfs: [/data]
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 5s
      timeout: 3s
      retries: 5

  exporter-demo:
    <<: *exporter
    profiles: ['', demo]
    environment:
      REDIS_LOCK_REDIS_URL: redis://redis:6379
    command:
      - --locks-of=redlock,redis-semaphore
      - --key-pattern=invoice:*
      - --trace=auto
      - --reveal-keys
      # The demo's losses show sooner; keep the defaults beside a Prometheus that scrapes less often.
      - --sample-schedule=*/5 * * * * *
      - --first-increment-hold=60s
    depends_on:
      redis: { condition: service_healthy }

  web-ui-demo:
    <<: *web-ui
    profiles: ['', demo]
    network_mode: service:exporter-demo

  # Worker 1 also leaves keys without an expiry.
  demo:
    <<: *worker
    environment:
      <<: *worker-environment
      DEMO_WORKER: '1'

  # Worker 2 also uses redlock and redis-semaphore.
  demo-2:
    <<: *worker
    environment:
      <<: *worker-environment
      DEMO_WORKER: '2'

  exporter-own-redis:
    <<: *exporter
    profiles: [own-redis]
    environment:
      REDIS_LOCK_REDIS_URL: ${REDIS_URL:-redis://host.docker.internal:6379}
      REDIS_LOCK_DISCOVER: 'true'
      REDIS_LOCK_WATCH_CONNECTIONS: ticket
      REDIS_LOCK_TRACE: ${TRACE:-off}
      REDIS_LOCK_REVEAL_KEYS: ${REVEAL_KEYS:-false}
    extra_hosts: ['host.docker.internal:host-gateway']

  web-ui-own-redis:
    <<: *web-ui
    profiles: [own-redis]
    network_mode: service:exporter-own-redis

  prometheus:
    <<: *hardened
    image: prom/prometheus:v3.14.0
    profiles: ['', demo, own-redis]
    user: '65534:65534'
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=90d
      - --web.external-url=http://127.0.0.1:9090
    ports: ['127.0.0.1:9090:9090']
    volumes:
      - ./deploy/compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./deploy/compose/alert-rules.yml:/etc/prometheus/rules/alert-rules.yml:ro
      - ./alerts/recording-rules.yml:/etc/prometheus/rules/recording-rules.yml:ro
      - ./alerts/recording-rules-daily.yml:/etc/prometheus/rules/recording-rules-daily.yml:ro
      - prometheus-data:/prometheus
    healthcheck:
      test: [CMD, wget, -q, --spider, 'http://127.0.0.1:9090/-/ready']
      interval: 10s
      timeout: 3s
      retries: 5

  alertmanager:
    <<: *hardened
    image: prom/alertmanager:v0.35.1
    profiles: ['', demo, own-redis]
    user: '65534:65534'
    command:
      - --config.file=/etc/alertmanager/alertmanager.yml
      - --storage.path=/alertmanager
      - --cluster.listen-address=
      - --web.external-url=http://127.0.0.1:9093
    ports: ['127.0.0.1:9093:9093']
    volumes:
      - ./alerts/alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro
      - alertmanager-data:/alertmanager
    healthcheck:
      test: [CMD, wget, -q, --spider, 'http://127.0.0.1:9093/-/ready']
      interval: 10s
      timeout: 3s
      retries: 5

  grafana:
    <<: *hardened
    image: grafana/grafana:13.2.3
    profiles: ['', demo, own-redis]
    user: '472:0'
    environment:
      # Whoever reaches this loopback port may look; to change something, log in as admin and set a password.
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      # An update on a read-only file system fails and leaves Grafana without its Prometheus plugin.
      GF_PLUGINS_PREINSTALL_AUTO_UPDATE: 'false'
    ports: ['127.0.0.1:3000:3000']
    volumes:
      - ./dashboards/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro
      - ./dashboards/provisioning/datasources:/etc/grafana/provisioning/datasources:ro
      - ./dashboards/generated:/etc/grafana/dashboards/redis-lock:ro
      - grafana-data:/var/lib/grafana
    tmpfs: [/tmp]
    healthcheck:
      test: [CMD, curl, --fail, --silent, --output, /dev/null, 'http://127.0.0.1:3000/api/health']
      interval: 10s
      timeout: 3s
      retries: 10

volumes:
  prometheus-data:
  alertmanager-data:
  grafana-data:
