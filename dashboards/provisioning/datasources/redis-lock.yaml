# The Prometheus that scrapes the exporters. Leave this file out where Grafana has a Prometheus already: the
# dashboards work with any, chosen at their top. It is not marked as the default, because Grafana does not start if
# two provisioned data sources are.
apiVersion: 1
datasources:
  - name: Prometheus (Redis locks)
    type: prometheus
    access: proxy
    url: http://prometheus:9090
    editable: false
    jsonData:
      httpMethod: POST
      # As long as the scrape interval of the exporters: $__rate_interval is worked out from it.
      timeInterval: 15s
