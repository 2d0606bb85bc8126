# An older tree with a branch for some teams. It pages by e-mail, and copies everything to an archive.
global: { smtp_smarthost: 'mail.example.com:25', smtp_from: alerts@example.com }
route:
  receiver: tickets
  group_by: [alertname, cluster, service]
  group_wait: 1m
  group_interval: 10m
  routes:
    - { receiver: archive, group_by: ['...'], continue: true }
    - match_re: { team: shop|billing }
      group_by: [team]
      routes:
        - { match: { severity: critical }, receiver: pager }
    - { match: { severity: critical }, receiver: pager }
inhibit_rules:
  - { source_match: { severity: critical }, target_match_re: { severity: warning|info }, equal: [cluster, service] }
receivers:
  - { name: pager, email_configs: [{ to: on-call@example.com }] }
  - { name: tickets, email_configs: [{ to: tickets@example.com }] }
  - { name: archive, webhook_configs: [{ url: 'https://archive.example.com/archive' }] }
