// Debian's vmalert fills in the templates of every alert. Unlike Prometheus, it has no empty text for a missing label.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { ruleGroups } from '../../alerts/source/groups.js';
import { DEFAULT_OPTIONS } from '../../alerts/source/rule.js';
import { groupsText } from '../../alerts/source/rule-text.js';
import { THRESHOLDS } from '../../alerts/source/thresholds.js';
import { spawnChild } from '../support/processes.js';
import { requireBinary } from '../support/require-binary.js';
import { makeTempDir } from '../support/temp-dir.js';
import { waitFor } from '../support/wait-for.js';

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
  'vmalert sends every alert whichever label is missing, if a template finds $found',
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
      'topk(1, redis_lock_resource_library_info{cluster="",namespace="",job="",store="",resource=""})',
    );
    expect(texts).toContain("redis-lock-exporter findings --store='my-store' --resource='my-resource'");
  },
);
