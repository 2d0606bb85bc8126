# Receivers for PagerDuty. They replace the section `receivers` of alertmanager.yml; see docs/alerts.md.
# Each secret file holds the integration key of a service (Events API v2). Give the service for tickets low urgency.
# To mix these with receivers of slack.yml, move the block `<<: &pagerduty` to the first receiver that you keep.
templates:
  - /etc/alertmanager/redis-lock.tmpl

receivers:
  - name: lock-page-events
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-pages
        send_resolved: false
        <<: &pagerduty
          description: '{{ template "redis_lock.title" . }}'
          severity: '{{ if eq .CommonLabels.page "true" }}critical{{ else if eq .CommonLabels.severity "info" }}info{{ else }}warning{{ end }}'
          source: '{{ or .CommonLabels.store .CommonLabels.job "redis-lock" }}'
          component: '{{ .CommonLabels.resource }}'
          class: '{{ .CommonLabels.alertname }}'
          details:
            firing: '{{ template "redis_lock.pagerduty.firing" . }}'
            resolved: '{{ template "redis_lock.pagerduty.resolved" . }}'
          # Links of the alert in the title. Alertmanager leaves out a link without an address.
          links:
            - text: Keys and holders
              href: '{{ with .Alerts.Firing }}{{ (index . 0).Annotations.findings_url }}{{ end }}'
            - text: Runbook
              href: '{{ with .Alerts.Firing }}{{ (index . 0).Annotations.runbook_url }}{{ end }}'
            - text: Dashboard
              href: '{{ with .Alerts.Firing }}{{ (index . 0).Annotations.dashboard_url }}{{ end }}'
  - name: lock-page-states
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-pages
        send_resolved: true
        <<: *pagerduty
  - name: lock-tickets
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-tickets
        send_resolved: false
        <<: *pagerduty
  # All alerts that are not about locks.
  - name: other
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-pages
        send_resolved: true
