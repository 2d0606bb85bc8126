// Debian's vmalert evaluates the rules, and fills in the templates of every alert. Unlike Prometheus, it adds its own
// labels to what it records, and has no empty text for a missing label.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished, type TestContext } from 'vitest';
import { ruleGroups } from '../../../alerts/source/groups.js';
import { OWNERS } from '../../../alerts/source/policy.js';
import { DEFAULT_OPTIONS } from '../../../alerts/source/rule.js';
import { groupsText } from '../../../alerts/source/rule-text.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { series } from '../../support/alert-script.js';
import { startAlertmanager } from '../../support/alertmanager-server.js';
import { freePort } from '../../support/free-port.js';
import { httpGet, httpPost } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

type Texts = Record<string, string>;

const OPTIONS = { ...DEFAULT_OPTIONS, lacksKeepFiringFor: true, labels: { team: 'sre', cluster: 'eu1' } };
const ALERTS = (ruleGroups(THRESHOLDS, OPTIONS).get('alert-rules.yml') ?? [])
  .flatMap(({ rules }) => rules)
  .filter((rule) => 'alert' in rule);
const NAMES = [...new Set(JSON.stringify(ALERTS).match(/(?<=[lL]abels\.)\w+/g))];
const labelsOf = (names: string[]): Texts => Object.fromEntries(names.map((name) => [name, `my-${name}`]));
/** No label, all of them, and all but one. */
const SERIES = [[], NAMES, ...NAMES.map((missing) => NAMES.filter((name) => name !== missing))].map(
  (names, at) => ({ ...labelsOf(names), series: String(at) }),
);
const BROKEN = /<no value>|<nil>|%!|\{\{/;

/** Labels that say what an alert is about. Every exporter has them, so a sentence may call a missing one "<no value>". */
const SUBJECT = ['job', 'instance', 'store', 'resource', 'reason', 'cause', 'lock', 'label'];

function withoutSentences(alert: Texts): Texts {
  if (SUBJECT.every((name) => name in alert)) return alert;
  return { ...alert, description: alert.description?.split(' Run: ')[1] ?? '' };
}

/** Stands in for the data source and for Alertmanager. Each rule finds all series, and a template's query `queried`. */
async function startMock(queried: Texts[]) {
  const sent = new Map<string, Texts>();
  const queries = new Set<string>();
  const answer = async (request: IncomingMessage) => {
    const query = new URL(request.url ?? '', 'http://mock').searchParams.get('query');
    if (query === null) {
      for (const { labels, annotations } of (await json(request)) as Record<string, Texts>[])
        sent.set(`${labels?.rule} ${labels?.series}`, { ...labels, ...annotations });
      return {};
    }
    queries.add(query);
    const result = (query === 'all' ? SERIES : queried).map((metric) => ({ metric, value: [1, '1'] }));
    return { status: 'success', data: { resultType: 'vector', result } };
  };
  const server = createServer(async (request, response) =>
    response.end(JSON.stringify(await answer(request))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(async () => void (await once(server.close(), 'close')));
  return { sent, queries, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

it.each([
  { found: 'nothing', queried: [] },
  { found: 'a series without labels', queried: [{}] },
  { found: 'a pod', queried: [{ pod: 'web-1' }, labelsOf(NAMES)] },
])(
  'vmalert renders and sends every alert whichever label is missing, when a template’s query returns $found',
  async ({ queried }) => {
    const { sent, queries, url } = await startMock(queried);
    const { path, remove } = makeTempDir('vmalert');
    onTestFinished(remove);
    const rules = ALERTS.map(({ alert, labels, annotations }, at) => ({
      alert,
      expr: 'all',
      labels: { ...labels, rule: String(at) },
      annotations,
    }));
    const file = join(path, 'rules.yml');
    writeFileSync(file, groupsText([{ name: 'all', interval: '1s', rules }]));
    const args = [
      `-rule=${file}`,
      `-datasource.url=${url}`,
      `-notifier.url=${url}`,
      '-httpListenAddr=127.0.0.1:0',
    ];
    const vmalert = await spawnChild(requireBinary('vmalert', 'victoria-metrics'), { args });
    onTestFinished(async () => void (await vmalert.kill('SIGKILL')));

    const errors = () => vmalert.stderr.lines.filter((line) => /\t(error|fatal|panic)\t/.test(line));
    const isOver = () => sent.size === rules.length * SERIES.length || errors().length > 0;
    await waitFor(isOver, { what: 'every alert', everyMs: 100 });
    expect(errors()).toEqual([]);
    const texts = [...queries, ...[...sent.values()].map(withoutSentences).flatMap(Object.values)];
    expect([...new Set(texts.filter((text) => BROKEN.test(text)))]).toEqual([]);
    expect(texts).toContain(
      'topk(1, redis_lock_resource_library_info{library!=\'redis-lock-exporter\',cluster="",namespace="",job="",store="",resource=""})',
    );
    expect(texts).toContain("redis-lock-exporter findings --store='my-store' --resource='my-resource'");
  },
);

const MANUAL = readFileSync(new URL('../../../docs/reference/alerts.md', import.meta.url), 'utf8');
/** The manual's filter for the replica `a`. */
const [OWN_SERIES = ''] = /\?extra_filters[^`]+/.exec(MANUAL) ?? [];

/** VictoriaMetrics, and for each external label a vmalert that evaluates all alerts as they are shipped. */
async function startRulers({ onTestFinished }: TestContext, externalLabels: string[]) {
  const { path, remove } = makeTempDir('vmalert');
  onTestFinished(remove);
  const start = async (program: string, args: string[]) => {
    const address = `127.0.0.1:${await freePort()}`;
    const child = await spawnChild(program, { args: [...args, `-httpListenAddr=${address}`] });
    onTestFinished(async () => void (await child.kill('SIGKILL')));
    await waitFor(() => httpGet(`http://${address}/health`), { what: program });
    return `http://${address}`;
  };
  const groups = ruleGroups(THRESHOLDS, { ...DEFAULT_OPTIONS, lacksKeepFiringFor: true, intervalS: 2 });
  writeFileSync(join(path, 'rules.yml'), groupsText(groups.get('alert-rules.yml') ?? []));
  const manager = await startAlertmanager('{ route: { receiver: none }, receivers: [{ name: none }] }');
  onTestFinished(() => manager.stop());
  const store = await start(requireBinary('victoria-metrics', 'victoria-metrics'), [
    `-storageDataPath=${path}/data`,
    '-search.latencyOffset=1s',
    '-memory.allowedBytes=100MB',
  ]);
  const filterOf = (label: string) =>
    new Set(externalLabels).size > 1 ? OWN_SERIES.replace('a\\|', `${label.at(-1)}|`) : '';
  const startRuler = (externalLabel: string) =>
    start(requireBinary('vmalert', 'victoria-metrics'), [
      `-rule=${path}/rules.yml`,
      `-datasource.url=${store}${filterOf(externalLabel)}`,
      '-datasource.queryStep=5m',
      `-remoteWrite.url=${store}`,
      '-remoteWrite.flushInterval=500ms',
      `-notifier.url=http://${manager.target}`,
      `-external.label=${externalLabel}`,
    ]);
  return { store, rulers: await Promise.all(externalLabels.map(startRuler)), manager };
}

async function countOwners(store: string): Promise<number> {
  const { body } = await httpGet(`${store}/api/v1/query?query=${OWNERS}&nocache=1`);
  return JSON.parse(body).data.result.length;
}

it.concurrent.for([
  { label: 'replica=a', target: {}, expected: { team: 'shop' } },
  { label: 'replica=a and replica=b', target: {}, expected: { team: 'shop' } },
  { label: 'env=prod and env=prod', target: {}, expected: { team: 'shop' } },
  { label: 'cluster=east', target: { cluster: 'east' }, expected: { team: 'shop' } },
  // The manual asks for the same label on the targets. Without it the team may be missing, but no page.
  { label: 'cluster=east', target: {}, expected: {} },
])(
  'vmalert with the external label $label pages for each loss on a target with the labels $target',
  async ({ label, target, expected }, context) => {
    const externalLabels = label.split(' and ');
    const { store, rulers, manager } = await startRulers(context, externalLabels);
    const events = { stock: ['lost'], invoice: ['lost', 'incident'] };
    const exporter = { ...target, job: 'redis-lock', instance: 'one', store: 'main' };
    const publish = (lines: string[]) => httpPost(`${store}/api/v1/import/prometheus`, lines.join('\n'));
    // VictoriaMetrics shows each new series up to 10 s late, so a team that appears together with a loss can come second.
    const resources = Object.keys(events);
    await publish(
      resources.map((resource) => `${series('resource_info', { ...exporter, resource, team: 'shop' })} 1`),
    );
    await waitFor(
      async () => (await countOwners(store)) === resources.length * new Set(externalLabels).size,
      {
        what: 'the recorded teams',
        everyMs: 200,
      },
    );
    for (const [resource, kinds] of Object.entries(events)) {
      const labels = { ...exporter, resource };
      const lost = series('lost_total', { ...labels, detected_by: 'renew' });
      await publish([
        `${lost} 0 ${Date.now() - 15_000}`,
        `${lost} 1`,
        ...kinds.map(
          (kind) => `${series('last_event_timestamp_seconds', { ...labels, kind })} ${Date.now() / 1000}`,
        ),
      ]);
      const pages = async () =>
        (await manager.alerts()).filter((alert) => alert.labels.resource === resource);
      const isSent = async () => (await pages()).length >= new Set(externalLabels).size;
      await waitFor(isSent, { what: `the page of ${resource}`, everyMs: 200 });
      for (const page of await pages())
        expect(page.labels).toMatchObject({
          alertname: 'RedisLockLost',
          page: 'true',
          after_incident: String(kinds.includes('incident')),
          ...expected,
        });
    }
    for (const ruler of rulers) {
      const errors = (await httpGet(`${ruler}/api/v1/rules`)).body.match(/"lastError":"[^"]*/g);
      expect(new Set(errors)).toEqual(new Set(['"lastError":"']));
    }
  },
);
