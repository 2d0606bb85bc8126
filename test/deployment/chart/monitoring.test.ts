import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ruleFiles } from '../../../alerts/source/files.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { readYaml } from '../../unit/compose/yaml-files.js';
import { type KubernetesObject, render } from './helm.js';
import { containersOf, patched, podOf, readSettings } from './pods.js';
import { schemaFaults } from './schema-faults.js';
import { type ScrapeJob, scrapedTargets } from './scraped-jobs.js';
import { CASES } from './values.js';

/** How most configurations of Prometheus without the Operator find annotated pods. */
const ANNOTATED_PODS: ScrapeJob = {
  job_name: 'kubernetes-pods',
  relabel_configs: [
    {
      source_labels: ['__meta_kubernetes_pod_annotation_prometheus_io_scrape'],
      regex: 'true',
      action: 'keep',
    },
    {
      source_labels: ['__address__', '__meta_kubernetes_pod_annotation_prometheus_io_port'],
      regex: '([^:]+)(?::\\d+)?;(\\d+)',
      replacement: '$1:$2',
      target_label: '__address__',
    },
    { regex: '__meta_kubernetes_pod_label_(.+)', action: 'labelmap' },
  ],
};
const [ownConfig] = readYaml('deploy/kubernetes/scrape-config.yml');
const [OWN_JOB] = (ownConfig as unknown as { scrape_configs: [ScrapeJob] }).scrape_configs;

const SHOP: KubernetesObject = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'shop' },
  spec: {
    selector: { matchLabels: { app: 'shop' } },
    template: {
      metadata: { labels: { app: 'shop' } },
      spec: {
        containers: [{ name: 'shop', image: 'shop:1', ports: [{ name: 'metrics', containerPort: 80 }] }],
      },
    },
  },
};

async function shopWithSidecar(values: object): Promise<KubernetesObject> {
  const objects = await render(values);
  const patch = objects.flatMap(({ data }) => data?.['patch.yaml'] ?? []);
  expect(patch).toHaveLength(1);
  return patched(SHOP, patch[0] ?? '');
}

it('a sidecar’s metrics get the namespace label of its Helm release, or the pod’s namespace if no release is named', async () => {
  const values = CASES['all parts'];
  const monitor = (await render(values)).find(({ kind }) => kind === 'PodMonitor');
  const spec = JSON.stringify(monitor?.spec).replaceAll(/(source|target)Label/g, '$1_label');
  // The Operator sets the namespace before the monitor's own steps.
  const first = { source_labels: ['__meta_kubernetes_namespace'], target_label: 'namespace' };
  const operator = {
    job_name: 'operator',
    relabel_configs: [first, ...JSON.parse(spec).podMetricsEndpoints[0].relabelings],
  };
  const pod = podOf([await shopWithSidecar(values)]);
  const { 'redis-lock-exporter-namespace': release, ...others } = pod.metadata.labels;
  expect(release).toBeDefined();
  for (const job of [operator, OWN_JOB]) {
    const namespaces = (labels: Record<string, string>) =>
      scrapedTargets({ ...pod, metadata: { labels } }, job, ['namespace', 'pod_namespace']);
    expect(await namespaces({ ...others, 'redis-lock-exporter-namespace': 'data' })).toEqual(['data shop']);
    expect(await namespaces(others)).toEqual(['shop shop']);
  }
});

describe('the chart’s Prometheus scrape setup', () => {
  it('scrapes annotated pods under the job name that the alerts query', async () => {
    const pod = podOf(await render({ job: 'my-locks' }));
    expect(await scrapedTargets(pod, ANNOTATED_PODS)).toEqual(['my-locks 10.0.0.1:9722']);
    const plain = podOf(readYaml('deploy/kubernetes/exporter.yaml') as unknown as KubernetesObject[]);
    expect(await scrapedTargets(plain, ANNOTATED_PODS)).toEqual(['redis-lock 10.0.0.1:9722']);
  });

  it('scrapes shards under the job name that the alerts query, by annotations and by scrape-config.yml', async () => {
    const pod = podOf(await render(CASES.shards), 'StatefulSet');
    const targets = await Promise.all([ANNOTATED_PODS, OWN_JOB].map((job) => scrapedTargets(pod, job)));
    expect(targets).toEqual([['redis-lock 10.0.0.1:9722'], ['redis-lock 10.0.0.1:9722']]);
  });

  it('finds exporters and sidecars with scrape-config.yml under the job redis-lock, and no other pod', async () => {
    const plain = ['exporter', 'sidecar'].map((name) => readYaml(`deploy/kubernetes/${name}.yaml`));
    const pods = [
      podOf(await render(CASES['all parts'])),
      podOf([await shopWithSidecar(CASES['all parts'])]),
      ...plain.map((objects) => podOf(objects as unknown as KubernetesObject[])),
    ];
    const targets = await Promise.all(pods.map((pod) => scrapedTargets(pod, OWN_JOB)));
    expect(targets).toEqual(pods.map(() => ['redis-lock 10.0.0.1:9722']));
    expect(await scrapedTargets(podOf([SHOP]), OWN_JOB)).toEqual([]);
  });

  it('has a PodMonitor that sets the job name and selects the exporter’s pods, which then have no scrape annotations', async () => {
    const objects = await render({ ...CASES['all parts'], job: 'my-locks' });
    const monitor = objects.find(({ kind }) => kind === 'PodMonitor');
    expect(monitor?.spec).toMatchObject({
      selector: { matchLabels: { 'redis-lock-exporter-release': 'redis-lock-exporter' } },
      podMetricsEndpoints: [
        { port: 'lock-metrics', relabelings: [{ targetLabel: 'job', replacement: 'my-locks' }, {}, {}] },
      ],
    });
    const { labels, annotations } = podOf(objects).metadata;
    expect(Object.keys(labels)).toContain('redis-lock-exporter-release');
    // Both ways at once would count everything twice.
    expect(Object.keys(annotations ?? {}).filter((name) => name.startsWith('prometheus.io'))).toEqual([]);
  });

  it('passes podMonitor.metricRelabelings to the PodMonitors of the release and of other sidecars', async () => {
    const monitors = (await render(CASES['all parts'])).filter(({ kind }) => kind === 'PodMonitor');
    const { metricRelabelings } = CASES['all parts'].podMonitor;
    const spec = { podMetricsEndpoints: [{ metricRelabelings }] };
    expect(monitors).toMatchObject([{ spec }, { spec }]);
  });

  it.each([
    {
      runbooks: 'https://wiki.example.net/locks',
      grafana: 'https://grafana.example.net',
      exporter: 'https://locks.example.net',
    },
    { runbooks: '', grafana: 'https://grafana.example.net', exporter: '' },
    { runbooks: '', grafana: '', exporter: '' },
  ])('puts the job name and the configured links into the rules: %o', async (links) => {
    const objects = await render({ ...CASES['all parts'], job: 'my-locks', links });
    const expected = [...ruleFiles(THRESHOLDS, { job: 'my-locks', links })];
    const parsed = expected.map(([, text]) => parse(text)).sort(byGroup);
    const rules = objects.filter(({ kind }) => kind === 'PrometheusRule').map(({ spec }) => spec);
    expect(rules.sort(byGroup)).toEqual(parsed);
    const files = objects.find(({ data }) => data?.['alert-rules.yml'])?.data ?? {};
    expect(
      Object.values(files)
        .map((text) => parse(text))
        .sort(byGroup),
    ).toEqual(expected.map(([, text]) => parse(text)).sort(byGroup));
  });
});

it('the chart ignores a trailing slash in links.*, and rejects a link without a scheme', async () => {
  const linkedTo = (url: string) =>
    render({ ...CASES['all parts'], links: { runbooks: url, grafana: url, exporter: url } });
  expect(await linkedTo('https://example.net/locks/')).toEqual(await linkedTo('https://example.net/locks'));
  await expect(linkedTo('example.net/locks')).rejects.toThrow('runbooks');
});

function byGroup(a: unknown, b: unknown): number {
  return JSON.stringify(a).localeCompare(JSON.stringify(b));
}

describe('the chart’s sidecar patch for an application', () => {
  it.each(['all parts', 'only a sidecar'] as const)(
    'adds an exporter that accepts the settings rendered from the example values "%s"',
    async (name) => {
      const deployment = await shopWithSidecar(CASES[name]);
      expect(schemaFaults(deployment)).toEqual([]);
      const pod = podOf([deployment]);
      const reading = readSettings(pod, []);
      if (!reading.ok) expect.fail(reading.problems.join('\n'));
      expect(reading.warnings).toEqual([]);
      expect(reading.config.settings).toMatchObject({
        sampleMode: 'held',
        localListen: { kind: 'unix', path: '/run/redis-lock/locks.sock' },
      });
      for (const { volumeMounts } of containersOf(pod)) {
        expect(volumeMounts).toContainEqual({ name: 'redis-lock-socket', mountPath: '/run/redis-lock' });
      }
    },
  );
});
