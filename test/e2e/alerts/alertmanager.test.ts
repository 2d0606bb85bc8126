import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { toSeconds } from '../../../alerts/source/routing.js';
import { beginAlerts, endAlerts, quickRoutes, untilFlushed } from '../../support/alert-hours.js';
import { startAlertmanager } from '../../support/alertmanager-server.js';
import { ALERTS_GUIDE, foreignConfig, guideBlock, type Route } from '../../support/guide-route.js';
import { spawnChild } from '../../support/processes.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { startWebhookReceiver } from '../../support/webhook-receiver.js';
import { groupsOf, readAlertsFile } from '../../unit/alerts/shipped.js';
import { codeBlocks } from '../../unit/docs/examples.js';

const SHIPPED = readAlertsFile('alertmanager.yml');
const BLOCK = guideBlock('alertname=~"RedisLock');
const LOST = { alertname: 'RedisLockLost', severity: 'critical', page: 'true', signal: 'event' };
const TICKET = { alertname: 'RedisLockHoldNearLease', severity: 'warning', page: 'false', signal: 'state' };

const dir = makeTempDir('amtool');
afterAll(() => dir.remove());

describe('the shipped Alertmanager configuration', () => {
  it('is accepted by amtool', async () => {
    expect(await amtool(SHIPPED, 'check-config alertmanager.yml')).toContain('SUCCESS');
  });

  it.each([
    ['alertname=RedisLockLost page=true signal=event', 'lock-page-events'],
    ['alertname=RedisLockLost page=true signal=event after_incident=true', 'lock-page-events'],
    ['alertname=RedisLockLost page=false signal=event after_incident=true', 'lock-tickets'],
    ['alertname=RedisLockRedisDown page=true signal=state', 'lock-page-states'],
    ['alertname=RedisLockContentionHigh page=false severity=info', 'lock-tickets'],
    ['alertname=NodeDown page=true severity=critical', 'other'],
  ])('sends %s to %s', async (labels, receiver) => {
    expect(await routeOf(SHIPPED, labels)).toBe(receiver);
  });

  it('delivers with every receiver, and says "resolved" only for lasting pages and other alerts', () => {
    const receivers: { name: string; webhook_configs: [{ send_resolved: boolean }] }[] =
      parse(SHIPPED).receivers;
    expect(receivers.map(({ name, webhook_configs: [hook] }) => [name, hook.send_resolved])).toEqual([
      ['lock-page-states', true],
      ['lock-page-events', false],
      ['lock-tickets', false],
      ['other', true],
    ]);
  });

  it('pages a team through a copy of the first route, and leaves its tickets with the others', async () => {
    const config = parse(SHIPPED);
    const copy = JSON.parse(JSON.stringify(config.route.routes[0]).replaceAll('lock-page', 'shop-page'));
    copy.matchers.push('team="shop"');
    config.route.routes.unshift(copy);
    config.receivers.push({ name: 'shop-page-events' }, { name: 'shop-page-states' });
    const to = (labels: string) =>
      routeOf(stringify(config), `alertname=RedisLockLost signal=event ${labels}`);
    expect(await to('page=true team=shop')).toBe('shop-page-events');
    expect(await to('page=true team=jobs')).toBe('lock-page-events');
    expect(await to('page=false team=shop')).toBe('lock-tickets');
  });
});

describe('the route in docs/alerts.md', () => {
  const check = codeBlocks(ALERTS_GUIDE, 'sh').find((block) => block.includes('routes test')) ?? '';
  const commands = [...check.matchAll(/^amtool (.*)\n# prints (.*)$/gm)];

  it('has at most nine lines, which leaves one for the text of a Slack receiver', () => {
    expect(BLOCK.trim().split('\n').length).toBeLessThan(10);
  });

  it('passes the guide’s check in first place, and fails it behind a route for a severity', async () => {
    expect(commands).toHaveLength(2);
    for (const [, command = '', printed] of commands) {
      expect(await amtool(foreignConfig('first'), command)).toBe(printed);
      expect(await amtool(foreignConfig('last'), command)).toBe('critical');
    }
  });

  it('leaves other alerts to the user’s routes', async () => {
    expect(await routeOf(foreignConfig(), 'alertname=NodeDown page=true severity=critical')).toBe('critical');
  });
});

describe.each([
  { name: 'the shipped routes', config: SHIPPED, paths: ['/page', '/ticket'] },
  { name: 'the guide’s route', config: foreignConfig(), paths: ['/YOUR-PAGER', '/YOUR-TICKETS'] },
])('with $name', ({ config, paths: [page, ticket] }) => {
  it('a page is due within 15 s of its scrape', () => {
    const [{ group_wait = '' }]: [Route] = parse(config).route.routes;
    const evaluation = groupsOf('starter-rules.yml')[0]?.interval ?? '';
    expect(toSeconds(evaluation) + toSeconds(group_wait)).toBeLessThan(15);
  });

  it('each resource has its own page and ticket, and its next loss pages while another’s alert is open', async () => {
    const pager = await startWebhookReceiver();
    onTestFinished(() => pager.stop());
    const manager = await startAlertmanager(quickRoutes(config, pager.url), ['--log.level=debug']);
    onTestFinished(() => manager.stop());
    const alerts = [LOST, TICKET].flatMap((labels) =>
      ['cart', 'mail'].map((resource) => ({ ...labels, namespace: 'shop', store: 'main', resource })),
    );
    await beginAlerts(manager, alerts, 4);
    await untilFlushed(manager, 4);
    await endAlerts(manager, alerts.slice(0, 1));
    await untilFlushed(manager, 3);
    await beginAlerts(manager, alerts.slice(0, 1), 4);
    await untilFlushed(manager, 4);

    const sent = pager.notifications.map((one) => `${one.path} ${one.alerts.map((a) => a.labels.resource)}`);
    expect(sent.sort()).toEqual([
      `${page} cart`,
      `${page} cart`,
      `${page} mail`,
      `${ticket} cart`,
      `${ticket} mail`,
    ]);
    // A pager opens one incident for each group key.
    expect(new Set(pager.notifications.map(({ groupKey }) => groupKey)).size).toBe(4);
  });
});

const routeOf = (config: string, labels: string) =>
  amtool(config, `config routes test --config.file=alertmanager.yml ${labels}`);

/** Runs amtool in a folder where `alertmanager.yml` has this text, and returns what it prints. */
async function amtool(config: string, command: string): Promise<string> {
  writeFileSync(join(dir.path, 'alertmanager.yml'), config);
  const program = requireBinary('amtool', 'prometheus-alertmanager');
  const child = await spawnChild(program, { args: command.split(/ +/), cwd: dir.path });
  child.endInput();
  expect((await child.exited).code, child.stderr.text()).toBe(0);
  return child.stdout.lines.join('\n').trim();
}
