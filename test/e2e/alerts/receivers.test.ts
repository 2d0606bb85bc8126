// The shipped routes, receivers and template in a real Alertmanager. A local server stands in for Slack and PagerDuty.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { startAlertmanager } from '../../support/alertmanager-server.js';
import { startChatMock } from '../../support/chat-mock.js';
import { httpPost } from '../../support/http.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';
import { ALERTS, readAlertsFile } from '../../unit/alerts/shipped.js';

type Texts = Record<string, string>;

interface Alert {
  labels: Texts;
  annotations: Texts;
}

interface Messages {
  slack: { path: string; attachments: [Texts] };
  pagerduty: { dedup_key: string; links?: Texts[]; payload: { summary: string; custom_details: Texts } };
}

function alert(name: string, summary: string, labels: Texts, annotations: Texts): Alert {
  const page = { job: 'redis-lock', severity: 'critical', page: 'true', signal: 'state' };
  return {
    labels: { alertname: `RedisLock${name}`, ...page, ...labels },
    annotations: { summary, ...annotations },
  };
}

const COMMAND = "redis-lock-exporter findings --store='main' --resource='stock'";
const LINKS = {
  findings_url: 'https://locks.example.com/?store=main&resource=stock',
  runbook_url: 'https://wiki.example.com/RedisLockLost.md',
  dashboard_url: 'https://grafana.example.com/d/redis-lock-resource',
};
const LOST = alert(
  'Lost',
  '[stock] A lock was lost',
  { signal: 'event', cluster: 'eu1', namespace: 'shop', store: 'main', resource: 'stock' },
  {
    description: `Its holder worked on. Run: ${COMMAND}`,
    command: COMMAND,
    seen_by: 'sidecar pod-1',
    ...LINKS,
  },
);
const LOST_TITLE = '[stock] A lock was lost (eu1, shop, store main)';
const ABSENT = alert(
  'ExporterAbsent',
  'No exporter',
  { severity: 'warning', page: 'false' },
  { description: 'Check the job.' },
);
const deadlock = (resource: string, store = 'main') =>
  alert('Deadlock', 'A deadlock', { store, resource }, { description: `${resource} hangs.` });
const GROUP = [...'abcdefg'].map((resource) => deadlock(resource));
const ODD = '<!here> R&D "锁" *_x_* {{.}} %s $1';
const SINCE = 'since Mar 4 03:12 UTC';

/** Installs the receivers as the manual says. Returns a function that posts alerts and waits for a title. */
async function install<Service extends keyof Messages>(service: Service) {
  const { messages, url } = await startChatMock<Messages[Service]>({ onTestFinished });
  const { path, remove } = makeTempDir('receivers');
  onTestFinished(remove);
  copyFileSync(join(ALERTS, 'receivers', 'redis-lock.tmpl'), join(path, 'redis-lock.tmpl'));
  mkdirSync(join(path, 'secrets'));
  for (const name of ['pages', 'tickets'])
    writeFileSync(join(path, 'secrets', `${service}-${name}`), service === 'slack' ? `${url}/${name}` : name);
  const routes = readAlertsFile('alertmanager.yml')
    .replace(/^receivers:.*/ms, '')
    .replaceAll(/(group_wait|group_interval): \w+/g, '$1: 100ms');
  const receivers = readAlertsFile(`receivers/${service}.yml`).replaceAll('/etc/alertmanager', path);
  const server = await startAlertmanager(`global: { pagerduty_url: "${url}" }\n${routes}${receivers}`);
  onTestFinished(() => server.stop());
  return async (title: string | RegExp, firing: Alert[], resolved: Alert[] = []) => {
    messages.length = 0;
    const alerts = [...firing, ...resolved.map((one) => ({ ...one, endsAt: new Date().toISOString() }))];
    const body = alerts.map((one) => ({ ...one, startsAt: '2024-03-04T04:12:00+01:00' }));
    expect((await httpPost(`http://${server.target}/api/v2/alerts`, body)).status).toBe(200);
    const hasTitle = (message: unknown) =>
      typeof title === 'string'
        ? JSON.stringify(message).includes(JSON.stringify(title))
        : title.test(JSON.stringify(message));
    return await waitFor(() => messages.find(hasTitle), { what: `a message with the title ${title}` });
  };
}

it.each(['slack', 'pagerduty'])(
  'the %s receivers have the same send_resolved settings as the webhook receivers',
  (service) => {
    const resolving = (file: string, kind: string) => {
      const receivers: Record<string, { send_resolved?: boolean }[]>[] = parse(
        readAlertsFile(file),
      ).receivers;
      return Object.fromEntries(
        receivers.map((one) => [one.name, one[`${kind}_configs`]?.[0]?.send_resolved ?? false]),
      );
    };
    expect(resolving(`receivers/${service}.yml`, service)).toEqual(resolving('alertmanager.yml', 'webhook'));
  },
);

describe('the Slack message of an alert', () => {
  it('has the title, the text and only the links that the alert has, and escapes markup in names', async () => {
    const notify = await install('slack');
    const text = `Its holder worked on.
Seen by: sidecar pod-1
Run: ${COMMAND}
<https://locks.example.com/?store=main&amp;resource=stock|Keys and holders> · <${LINKS.runbook_url}|Runbook> · <${LINKS.dashboard_url}|Dashboard> · RedisLockLost, ${SINCE}
`;
    expect(await notify(LOST_TITLE, [LOST])).toMatchObject({
      path: '/pages',
      attachments: [
        { title: LOST_TITLE, fallback: LOST_TITLE, title_link: LINKS.findings_url, color: 'danger', text },
      ],
    });
    expect(await notify('No exporter', [ABSENT])).toMatchObject({
      path: '/tickets',
      attachments: [
        {
          title_link: expect.stringContaining('/#/alerts'),
          color: 'warning',
          text: `Check the job.\nRedisLockExporterAbsent, ${SINCE}\n`,
        },
      ],
    });
    const escaped = '&lt;!here&gt; R&amp;D "锁" *_x_* {{.}} %s $1';
    expect(await notify(`[${escaped}] A deadlock (store ${escaped})`, [deadlock(ODD, ODD)])).toMatchObject({
      attachments: [{ text: `${escaped} hangs.\nRedisLockDeadlock, ${SINCE}\n`, mrkdwn_in: ['pretext'] }],
    });
  });

  it('keeps names with colons from rendering as emoji, without changing how a shell parses the command', async () => {
    const notify = await install('slack');
    const name = "a:email:x:+1::e-mail:it's:锁:z";
    const command = `kubectl '${name.replace("'", "'\\''")}'`;
    const labels = { signal: 'event', cluster: name, namespace: name, store: name, resource: name };
    for (const [summary, description] of [
      ['Exporter', `${name} hangs.`],
      ['Sidecar', `${name} hangs. Run: ${command}`],
    ] as const) {
      const annotations = { description, command, seen_by: name, findings_url: 'http://[fd00:a:b::1]/' };
      const joined = "a:\u2060email:\u2060x:\u2060+1::\u2060e-mail:\u2060it's:\u2060锁:z";
      const title = `[${joined}] ${summary} (${joined}, ${joined}, store ${joined})`;
      const [{ text = '' }] = (await notify(title, [alert(summary, summary, labels, annotations)]))
        .attachments;
      const [says, seenBy, run = '', links] = text.split('\n');
      expect([says, seenBy]).toEqual([`${joined} hangs.`, expect.stringContaining(`Seen by: ${joined}`)]);
      expect(run).not.toMatch(/:[^:']+:/);
      expect(execFileSync('sh', ['-c', run.replace('Run: kubectl', 'printf %s')], { encoding: 'utf8' })).toBe(
        name,
      );
      expect(links).toContain('<http://[fd00:a:b::1]/|');
    }
  });

  it('shows the kubectl command of the description when the alert names no sidecar', async () => {
    const notify = await install('slack');
    const annotations = { description: 'Lost. Run: kubectl exec beside -- findings', command: 'findings' };
    const [{ text }] = (
      await notify('[a] A loss (store main)', [
        alert('Lost', 'A loss', { signal: 'event', store: 'main', resource: 'a' }, annotations),
      ])
    ).attachments;
    expect(text).toMatch(/^Lost\.\nRun: kubectl exec beside -- findings\nRedisLockLost/);
  });

  it('lists at most five alerts of a group, and is green only when all are resolved', async () => {
    const notify = await install('slack');
    const [all] = (await notify('[a] A deadlock (store main), and 6 more', GROUP)).attachments;
    expect(all.text?.match(/^\w(?= hangs)/gm)).toEqual([...'abcde']);
    expect(all.text).toContain('\n\n[b] A deadlock\nb hangs.');
    expect(all.text).toContain('|2 more in Alertmanager>');
    const [some] = (await notify('[b] A deadlock (store main), and 5 more', [], GROUP.slice(0, 1)))
      .attachments;
    expect(some).toMatchObject({
      color: 'danger',
      text: expect.stringMatching(/\nResolved: \[a\] A deadlock/),
    });
    await notify('[x] A deadlock (store other)', [deadlock('x', 'other')]);
    const [none] = (await notify('Resolved: [x] A deadlock (store other)', [], [deadlock('x', 'other')]))
      .attachments;
    expect(none).toMatchObject({ color: 'good', text: '' });
  });
});

describe('the PagerDuty event of an alert', () => {
  it('has the title, the text and only the links that the alert has, and keeps special characters in names', async () => {
    const notify = await install('pagerduty');
    const firing = `1 firing
Its holder worked on.
Seen by: sidecar pod-1
Run: ${COMMAND}
RedisLockLost, ${SINCE}

Resolve this incident by hand. While it is open, the same alert cannot notify you again.`;
    expect(await notify(LOST_TITLE, [LOST])).toMatchObject({
      routing_key: 'pages',
      event_action: 'trigger',
      payload: {
        summary: LOST_TITLE,
        severity: 'critical',
        source: 'main',
        custom_details: { firing },
      },
      links: Object.values(LINKS).map((href) => ({ href })),
    });
    const ticket = await notify('No exporter', [ABSENT]);
    expect(ticket).toMatchObject({ routing_key: 'tickets', payload: { severity: 'warning' } });
    expect(ticket.links).toBeUndefined();
    const note = alert('ContentionHigh', 'Often held', { severity: 'info', page: 'false' }, {});
    expect(await notify('Often held', [note])).toMatchObject({ payload: { severity: 'info' } });
    const odd = await notify(`[${ODD}] A deadlock (store ${ODD})`, [deadlock(ODD, ODD)]);
    expect(odd.payload.custom_details.firing).toBe(`1 firing\n${ODD} hangs.\nRedisLockDeadlock, ${SINCE}`);
  });

  it('has details that begin with plain words, so that Alertmanager 0.30 and later do not parse them as YAML structures', async () => {
    const notify = await install('pagerduty');
    const alerts = ['[a]', 'b: c\n---\n'].map((description, at) =>
      alert('Deadlock', 'A deadlock', { store: 'main', resource: `r${at}` }, { description }),
    );
    const messages = [
      await notify('[r0] A deadlock (store main), and 1 more', alerts),
      await notify('[r1] A deadlock (store main)', [], alerts.slice(0, 1)),
      await notify('Resolved: [r1] A deadlock (store main)', [], alerts.slice(1)),
    ];
    // A document that begins with plain words is a text, or invalid.
    for (const { firing, resolved } of messages.map(({ payload }) => payload.custom_details))
      for (const detail of [firing, resolved]) expect(detail).toMatch(/^\d+ [a-z]+(\n|$)/);
  });

  it('uses one incident for an alert group, and resolves it with the last alert', async () => {
    const notify = await install('pagerduty');
    const [a, b] = [deadlock('a'), deadlock('b')];
    const { dedup_key, payload } = await notify('[a] A deadlock (store main), and 1 more', [a, b]);
    expect(payload.custom_details.firing?.match(/^\w(?= hangs)/gm)).toEqual(['a', 'b']);
    expect(await notify('[b] A deadlock (store main)', [], [a])).toMatchObject({
      dedup_key,
      event_action: 'trigger',
      payload: { custom_details: { resolved: '1 resolved\n[a] A deadlock' } },
    });
    expect(await notify('Resolved: [b] A deadlock (store main)', [], [b])).toMatchObject({
      dedup_key,
      event_action: 'resolve',
    });
  });
});

it.each(['slack', 'pagerduty'] as const)(
  'a %s message for an alert from a sidecar has each detail on its own line, and shows the kubectl exec command instead of the plain one',
  async (receiver) => {
    const notify = await install(receiver);
    const lines = [
      'Its holder worked on.',
      'Reasons: churn',
      'Resources: cart',
      'Library: redlock',
      'Seen by: sidecar pod-1',
      `Run: kubectl exec pod-1 -- ${COMMAND}`,
    ];
    const annotations = {
      ...LOST.annotations,
      description: `${lines[0]} ${lines.at(-1)}`,
      reasons: 'churn',
      resources: 'cart',
      library: 'redlock',
    };
    const sent = JSON.stringify(await notify(LOST_TITLE, [{ ...LOST, annotations }]));
    expect(sent).toContain(`${lines.join('\\n')}\\n`);
    expect(sent).not.toContain(`Run: ${COMMAND}`);
  },
);

it.each(['slack', 'pagerduty'] as const)(
  'a %s message renders without template errors whichever label is missing',
  async (receiver) => {
    const notify = await install(receiver);
    const all = Object.entries({ ...LOST.labels, instance: 'web-1:9722' }).filter(
      ([name]) => name !== 'alertname',
    );
    const cases = [[], ...all.map((missing) => all.filter((label) => label !== missing))];
    for (const [at, labels] of cases.entries()) {
      // Its own team gives each alert its own group.
      const own = { alertname: 'RedisLockLost', team: `team-${at}`, ...Object.fromEntries(labels) };
      const message = await notify(new RegExp(`Case ${at}\\b`), [
        { labels: own, annotations: { summary: `Case ${at}` } },
      ]);
      expect(JSON.stringify(message)).not.toMatch(/<no value>|&lt;no value|<nil>|%!/);
    }
  },
);

it.each(['slack', 'pagerduty'] as const)(
  '%s gets all losses of one Redis incident as one message, which names each resource once',
  async (receiver) => {
    const notify = await install(receiver);
    const labels = { signal: 'event', store: 'default', after_incident: 'true' };
    const annotations = { description: 'Lost. Run: kubectl exec a -- findings; kubectl exec b -- findings' };
    const lost = (resource: string, time_slot = '7') =>
      alert('Lost', `[${resource}] A loss`, { ...labels, resource, time_slot }, annotations);
    const message = await notify(
      /\\n\[(<|&lt;)!here(>|&gt;)\] A loss\\n.a. A loss\\n.b. A loss(\\n\[[c-g]\]){5}\\nRun/,
      [
        alert('Failover', 'A failover', labels, annotations),
        lost('b', '8'),
        ...['<!here>', ...'gabcdef'].map((resource) => lost(resource)),
      ],
    );
    const sent = JSON.stringify(message);
    expect(sent).toContain('"A failover, and 9 more"');
    expect(sent.match(/Run: .*?\\n/g)).toEqual([
      'Run: kubectl exec a -- findings; kubectl exec b -- findings\\n',
    ]);
    expect(sent.includes('<!here>')).toBe(receiver === 'pagerduty');
  },
);

it('an alert that is not about locks reaches the channel of the pages with its own texts', async () => {
  const notify = await install('slack');
  const annotations = { summary: 'Down', description: '<!here> no reply' };
  expect(await notify(/ApiDown/, [{ labels: { alertname: 'ApiDown' }, annotations }])).toMatchObject({
    path: '/pages',
    attachments: [{ text: 'Down\n&lt;!here> no reply\n' }],
  });
});
