import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { render } from './helm.js';
import { podOf, readSettings } from './pods.js';
import { CASES } from './values.js';

const PLAIN = { ...CASES.secrets, web: {}, podMonitor: {} };

it.each(['Deployment', 'StatefulSet'])(
  'the chart’s %s gets the Secrets of its stores and a mounted state folder',
  async (kind) => {
    const objects = await render(PLAIN);
    const pod = podOf(objects, kind);
    const reading = readSettings(pod, objects);
    if (!reading.ok) expect.fail(reading.problems.join('\n'));
    expect(reading.warnings).toEqual([]);
    expect(JSON.stringify(reading.config.settings)).toContain('from-secret');
    expect(reading.config.settings.stateDir).toBe('/var/lib/redis-lock/state');
    expect(pod.spec.containers[0]).toMatchObject({
      envFrom: PLAIN.envFrom,
      volumeMounts: expect.arrayContaining([{ name: 'redis-lock-state', mountPath: '/var/lib/redis-lock' }]),
    });
  },
);

it('the chart sets sample-mode "held" for shards in additional stores too', async () => {
  const settings = (await render(PLAIN)).flatMap(({ data }) => data?.['settings.yaml'] ?? []);
  expect(settings.map((text) => parse(text).stores[1]['sample-mode'])).toEqual(['sweep', 'held']);
});

it.each([
  [false, { httpGet: { scheme: 'HTTPS' } }],
  [true, { tcpSocket: { port: 'lock-metrics' } }],
])(
  'with TLS and web.clientCertificates=%s, the chart’s probes and PodMonitor are set up to reach the exporter',
  async (clientCertificates, probe) => {
    const objects = await render({ ...CASES.secrets, web: { ...CASES.secrets.web, clientCertificates } });
    expect(podOf(objects).spec.containers[0]).toMatchObject({
      readinessProbe: probe,
      livenessProbe: probe,
      env: expect.arrayContaining([
        { name: 'REDIS_LOCK_WEB_CONFIG_FILE', value: '/etc/redis-lock-web/web.yml' },
      ]),
    });
    const { basicAuth, tlsConfig } = CASES.secrets.podMonitor;
    const serverName = 'redis-lock-exporter.default.svc';
    expect(objects.find(({ kind }) => kind === 'PodMonitor')?.spec).toMatchObject({
      podMetricsEndpoints: [{ scheme: 'https', basicAuth, tlsConfig: { ...tlsConfig, serverName } }],
    });
  },
);

it('with empty allow lists, the chart’s NetworkPolicy admits only the release’s own pods', async () => {
  const objects = await render({ networkPolicy: { enabled: true, metricsFrom: [], eventsFrom: [] } });
  const ownPods = { podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'redis-lock-exporter' } } };
  expect(objects.find(({ kind }) => kind === 'NetworkPolicy')?.spec).toMatchObject({
    policyTypes: ['Ingress'],
    ingress: [{ ports: [{ port: 9723 }], from: [ownPods] }],
  });
});
