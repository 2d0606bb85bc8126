# A small team without a pager, which watches Slack and Telegram.
global: { slack_api_url: 'https://slack.example.com/hook' }
route:
  receiver: pager
  group_by: [alertname]
  routes:
    - { matchers: ['severity!="critical"'], receiver: tickets }
receivers:
  - { name: pager, slack_configs: [{ channel: urgent }], telegram_configs: [{ bot_token: example, chat_id: 1 }] }
  - { name: tickets, slack_configs: [{ channel: alerts }] }
