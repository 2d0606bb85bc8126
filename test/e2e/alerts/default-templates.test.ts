// Pages as they arrive with the manual's route and Alertmanager's default templates.
import { randomUUID } from 'node:crypto';
import { expect, it, type TestContext } from 'vitest';
import { parse, stringify } from 'yaml';
import { LOSS_TEXTS } from '../../../alerts/source/alerts-ownership.js';
import { lockId } from '../../../contract/lock-id.js';
import { startStillExporter } from '../../support/alert-exporter.js';
import { AlertScript, type ScriptOptions, series } from '../../support/alert-script.js';
import { startChatMock } from '../../support/chat-mock.js';
import { guideBlock } from '../../support/guide-route.js';
import { httpPost } from '../../support/http.js';
import { waitFor } from '../../support/wait-for.js';
import { EXAMPLE_EVENTS, exampleBatch } from '../../unit/contract/examples.js';

const [ROUTE, SLACK_LINES, PAGERDUTY_LINE] = ['alertname=~"RedisLock', 'fallback:', 'description: '].map(
  guideBlock,
);
const TELEGRAM_LIMIT = 4096;

interface Message {
  path: string;
  text?: string;
  attachments?: [Record<'title' | 'pretext' | 'text' | 'fallback', string>];
  payload?: { summary: string };
}

async function start(context: TestContext, options: ScriptOptions = {}) {
  const { messages, url } = await startChatMock<Message>(context);
  const pager = {
    name: 'YOUR-PAGER',
    webhook_configs: [{ url: 'http://127.0.0.1:9095/page' }],
    slack_configs: [
      { api_url: `${url}/bare` },
      { api_url: `${url}/slack`, ...parse(`text: own\n${SLACK_LINES}`) },
    ],
    pagerduty_configs: [{ url: `${url}/pagerduty`, routing_key: 'test', ...parse(PAGERDUTY_LINE ?? '') }],
    telegram_configs: [{ api_url: url, bot_token: 'test', chat_id: 1 }],
  };
  const routes = stringify({
    route: { receiver: 'YOUR-TICKETS', routes: parse(ROUTE ?? '') },
    receivers: [pager, { name: 'YOUR-TICKETS' }],
  });
  const script = await AlertScript.start(context, { ...options, routes });
  const sent = (path: string, words: string) =>
    messages
      .filter((message) => message.path.endsWith(path))
      .map(({ text, attachments }) => text ?? `${attachments?.[0].title}\n${attachments?.[0].pretext ?? ''}`)
      .filter((text) => text.includes(words));
  const first = (path: string, words: string) =>
    waitFor(() => sent(path, words)[0], { what: `${words} at ${path}` });
  return { script, messages, sent, first };
}

it.concurrent('the first page for a loss names resource, service and cause, and a correction sends no second page', async (context) => {
  const exporter = await startStillExporter(context, 'store: default');
  const { script, messages, sent, first } = await start(context, { page: () => exporter.metrics() });
  const atMs = exporter.clock.wallMs();
  const postPause = async (resource: string, app: string) => {
    const hold = { resource, lock: lockId('default', `lock:${resource}:1`), owner: lockId('', resource) };
    const facts = { atMs, serverUs: atMs * 1000, latestFence: undefined, latestGrantUs: undefined };
    const events = [{ ...EXAMPLE_EVENTS.lost[0], ...hold, ...facts, loopDelayMs: 2900 }];
    const batch = {
      ...exampleBatch(),
      producer: randomUUID(),
      app,
      sentAtMs: atMs,
      dropped: {},
      holds: [],
      events,
    };
    expect((await httpPost(`${exporter.localUrl}/v1/events`, batch)).status).toBeLessThan(300);
  };

  await httpPost(`${exporter.localUrl}/v1/losses`, { key: 'lock:mail:1', holdMs: 3100, leaseMs: 3000 });
  await exporter.clock.advance(3000);
  expect(await exporter.metrics()).toContain('resource="mail",kind="lost",cause="slow_work"');
  expect(await first('/slack', '[mail]')).toContain(
    `[mail] ${LOSS_TEXTS.summary}. Likely cause: the work took longer than the lease\n`,
  );
  await postPause('mail', 'mailer');
  expect(await exporter.metrics()).toContain('holder_service="mailer",cause="pause"');
  const { prometheus, alertmanager } = script.monitoring;
  const corrected = await waitFor(
    async () => {
      const { body } = await prometheus.get('/api/v1/alerts');
      return body.includes('in service mailer. Likely cause: the process stood still') && JSON.parse(body);
    },
    { what: 'the corrected cause', everyMs: 200 },
  );
  // Prometheus would send the new text only after a minute.
  await httpPost(`http://${alertmanager.target}/api/v2/alerts`, corrected.data.alerts);

  await postPause('stock', '<!here> {{.}} "%s');
  const summary = (app: string) =>
    `[stock] ${LOSS_TEXTS.summary} in service ${app}. Likely cause: the process stood still\n`;
  expect(await first('/slack', '[stock]')).toContain(
    `\n${summary('&lt;!here> {{.}} "%s')}Lock resource stock: `,
  );
  const onPhones = () =>
    messages.flatMap(({ attachments, payload }) => attachments?.[0].fallback ?? payload?.summary ?? []);
  await waitFor(() => onPhones().includes(summary('<!here> {{.}} "%s').trim()), {
    what: 'PagerDuty’s title',
  });
  expect(onPhones()).toContain(`[firing] ${summary('&lt;!here> {{.}} "%s').trim()}`);
  const telegram = await first('/sendMessage', '[stock]');
  expect(telegram).toContain(summary('&lt;!here&gt; {{.}} &#34;%s'));
  expect(telegram).not.toMatch(/store default|seen_by = \S/i);
  expect(await first('/bare', 'stock')).toMatch(/^\[FIRING:1\] .*stock.*\n$/);
  expect(sent('/sendMessage', 'mail')).toHaveLength(1);
  expect(await prometheus.query('last_over_time(ALERTS{resource="mail",page="true"}[1h])')).toHaveLength(1);
});

it.concurrent('each page of an outage that twenty pods saw fits into a Telegram message', async (context) => {
  const { script, sent, first } = await start(context);
  const [store, resources] = ['orders-primary', ['invoice', 'payment', 'stock']];
  const atS = Math.floor(Date.now() / 1000);
  const described = { holder_service: 'checkout-api', cause: 'failover', cause_text: 'a failover' };
  const lines = Array.from({ length: 20 }, (_, n) => {
    const at = { store, pod: `checkout-api-production-7d9f8b6c54-x2k${n + 10}` };
    return [
      series('store_info', { ...at, mode: 'held' }),
      ...resources.flatMap((resource) => [
        series('last_event_timestamp_seconds', { ...at, resource, kind: 'failover' }),
        series('recent_loss_rank', { ...at, resource, kind: 'failover', ...described }),
      ]),
    ];
  });
  await script.set(Object.fromEntries(lines.flat().map((name) => [name, atS])));
  for (const resource of resources)
    expect(await first('/sendMessage', `[${resource}]`)).toContain(
      ' in service checkout-api. Likely cause: a failover\n',
    );
  expect(await first('/sendMessage', 'alertname = RedisLockFailover')).toContain(
    `: ${resources.map((resource) => `${resource} in service checkout-api`).join(', ')}\n`,
  );
  for (const text of sent('/sendMessage', '')) {
    expect(text).toMatch(/\nSource: \S+\s+$/);
    expect(text.replace(/&#?\w+;/g, '_').length).toBeLessThan(TELEGRAM_LIMIT);
  }
});
