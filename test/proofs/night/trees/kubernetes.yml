# Shaped like the tree of kube-prometheus: one group for each namespace, and a severity mutes the lower ones.
route:
  receiver: tickets
  group_by: [namespace]
  repeat_interval: 12h
  routes:
    - { matchers: ['alertname =~ Watchdog|InfoInhibitor'], receiver: nobody }
    - { matchers: ['severity = critical'], receiver: pager }
inhibit_rules:
  - { source_matchers: ['severity = critical'], target_matchers: ['severity =~ warning|info'], equal: [namespace, alertname] }
  - { source_matchers: ['severity = warning'], target_matchers: ['severity = info'], equal: [namespace, alertname] }
  - { source_matchers: ['alertname = InfoInhibitor'], target_matchers: ['severity = info'], equal: [namespace] }
receivers:
  - { name: pager, pagerduty_configs: [{ routing_key: example }] }
  - { name: tickets, slack_configs: [{ api_url: 'https://slack.example.com/hook' }] }
  - { name: nobody }
