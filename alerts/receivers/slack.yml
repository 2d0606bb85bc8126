# Receivers for Slack. They replace the section `receivers` of alertmanager.yml; see docs/alerts.md.
# Each secret file holds the URL of an incoming webhook, which decides the channel.
# To mix these with receivers of pagerduty.yml, move the block `<<: &slack` to the first receiver that you keep.
templates:
  - /etc/alertmanager/redis-lock.tmpl

receivers:
  - name: lock-page-events
    slack_configs:
      - api_url_file: /etc/alertmanager/secrets/slack-pages
        send_resolved: false
        <<: &slack
          title: '{{ template "redis_lock.slack.title" . }}'
          fallback: '{{ template "redis_lock.slack.title" . }}'
          title_link: '{{ template "redis_lock.slack.link" . }}'
          text: '{{ template "redis_lock.slack.text" . }}'
          color: '{{ template "redis_lock.slack.color" . }}'
          # Not the text, so that * and _ in a name stay as they are. An empty list would mean the default.
          mrkdwn_in: [pretext]
  - name: lock-page-states
    slack_configs:
      - api_url_file: /etc/alertmanager/secrets/slack-pages
        send_resolved: true
        <<: *slack
  - name: lock-tickets
    slack_configs:
      - api_url_file: /etc/alertmanager/secrets/slack-tickets
        send_resolved: false
        <<: *slack
  # All alerts that are not about locks.
  - name: other
    slack_configs:
      - api_url_file: /etc/alertmanager/secrets/slack-pages
        send_resolved: true
        text: '{{ range .Alerts }}{{ print .Annotations.summary "\n" .Annotations.description "\n" | reReplaceAll "<" "&lt;" }}{{ end }}'
