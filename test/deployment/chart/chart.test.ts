import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { chartFiles } from '../../../alerts/source/files.js';
import { dashboardFiles } from '../../../dashboards/source/outputs.js';
import { teamOf } from '../../../exporter/config/teams.js';
import { readYaml } from '../../unit/compose/yaml-files.js';
import { CHART, helm, type KubernetesObject, render } from './helm.js';
import { podOf, readSettings } from './pods.js';
import { schemaFaults } from './schema-faults.js';
import { CASES, examplesOf } from './values.js';

// Checks that need no API server. cluster.test.ts has the others.

/** `kubectl apply` keeps the whole object in an annotation, and all annotations together have this limit. */
const ANNOTATIONS_LIMIT = 262_144;
/** Helm keeps each release in a Secret, compressed. */
const SECRET_LIMIT = 1_048_576;

/** Lists the files below a folder. */
function filesIn(folder: string): string[] {
  const paths = readdirSync(folder).map((name) => join(folder, name));
  return paths.flatMap((path) => (statSync(path).isDirectory() ? filesIn(path) : path));
}

describe.each(Object.entries(CASES))(
  'the Helm chart, rendered with the example values "%s",',
  (_, values) => {
    it('passes helm lint, and the schemas accept every object', async () => {
      const { ok, output } = await helm(['lint', '--strict'], values);
      expect(ok, output).toBe(true);
      const objects = await render(values);
      expect(objects.length).toBeGreaterThan(0);
      expect(objects.flatMap(schemaFaults)).toEqual([]);
    });

    it('stays within the size limits of kubectl apply and of a Helm release', async () => {
      const objects = await render(values);
      const tooLarge = objects.filter((object) => JSON.stringify(object).length > ANNOTATIONS_LIMIT);
      expect(tooLarge.map(({ metadata }) => metadata.name)).toEqual([]);
      const chart = filesIn(CHART).map((path) => readFileSync(path, 'base64'));
      const release = gzipSync(JSON.stringify({ chart, manifest: JSON.stringify(objects) }));
      expect(release.toString('base64').length).toBeLessThan(SECRET_LIMIT);
    });
  },
);

it.each([
  [undefined, '250m'],
  ['200m', '200m'],
  [0.1, 0.1],
  ['500m', '250m'],
  ['1', '250m'],
])('with the CPU limit %s, the chart sets the CPU request to %s', async (limit, request) => {
  const objects = await render({ resources: { limits: { cpu: limit } } });
  expect(objects.find(({ kind }) => kind === 'Deployment')?.spec).toMatchObject({
    template: { spec: { containers: [{ resources: { requests: { cpu: request } } }] } },
  });
});

it('the chart’s values switch its Kubernetes objects on and off', async () => {
  const kinds = (objects: readonly KubernetesObject[]) =>
    [...new Set(objects.map(({ kind }) => kind))].sort();
  const everything = ['ConfigMap', 'Deployment', 'PodMonitor', 'PrometheusRule', 'Service'];
  expect(kinds(await render(CASES['all parts']))).toEqual(everything);
  const off = { enabled: false };
  expect(await render({ deployment: off, dashboards: off })).toEqual([]);
  expect(kinds(await render({ service: off }))).toEqual(['ConfigMap', 'Deployment']);
});

it('the chart accepts every example values file in the manual', async () => {
  const examples = examplesOf('kubernetes');
  expect(examples).toHaveLength(6);
  const objects = await render(Object.assign({}, ...examples));
  expect(objects.flatMap(schemaFaults)).toEqual([]);
  // The files of the web configuration are the user's, so the exporter cannot check them here.
  const plain = await render(Object.assign({}, ...examples.filter(({ web }) => !web)));
  expect(readSettings(podOf(plain), plain)).toMatchObject({ ok: true, warnings: [] });
});

describe('the exporter of the chart', () => {
  it.each(['default', 'all parts'] as const)(
    'accepts, without a warning, the settings rendered from the example values "%s"',
    async (name) => {
      const objects = await render(CASES[name]);
      const pod = podOf(objects);
      const reading = readSettings(pod, objects);
      if (!reading.ok) expect.fail(reading.problems.join('\n'));
      expect(reading.warnings).toEqual([]);
      const { metricsListen, localListen } = reading.config.settings;
      const isPublic = localListen.kind === 'tcp' && localListen.host === '0.0.0.0';
      const listened = [metricsListen.port, ...(isPublic ? [localListen.port] : [])];
      const ports = pod.spec.containers.flatMap((container) => container.ports ?? []);
      expect(ports.map(({ containerPort }) => containerPort)).toEqual(listened);
    },
  );

  it.each([
    {},
    { finalScrapeWaitSeconds: 0 },
    { shutdownGraceSeconds: 5, finalScrapeWaitSeconds: 40 },
    { shutdownGraceSeconds: 60, finalScrapeWaitSeconds: 20 },
  ])(
    'has a termination grace period 10 s longer than its own shutdown time, with the Helm values %j',
    async (values) => {
      const objects = await render(values);
      const pod = podOf(objects);
      const reading = readSettings(pod, objects);
      const settings = reading.ok ? reading.config.settings : expect.fail();
      expect(settings.finalScrapeWaitMs).toBe((values.finalScrapeWaitSeconds ?? 45) * 1000);
      expect(pod.spec.terminationGracePeriodSeconds * 1000).toBe(
        Math.max(settings.shutdownGraceMs, settings.finalScrapeWaitMs) + 10_000,
      );
    },
  );

  it.each([
    [{}, false, false, false],
    [{ discover: true, watchConnections: true }, true, false, false],
    [{ revealKeys: true }, false, true, true],
    [{ revealKeys: 'masked' }, false, true, false],
  ])(
    'enables discovery and reveals lock keys only when configured to, with the Helm values %j',
    async (values, discover, revealKeys, showsSecrets) => {
      const objects = await render(values);
      expect(readSettings(podOf(objects), objects)).toMatchObject({
        config: { settings: { discover, watchConnections: discover, revealKeys, showsSecrets } },
      });
    },
  );

  it('passes watchConnections: ticket on, without turning it into a page', async () => {
    const objects = await render({ watchConnections: 'ticket' });
    expect(readSettings(podOf(objects), objects)).toMatchObject({
      config: { settings: { watchConnections: 'ticket' } },
    });
  });

  it('expects events from lock clients only if clients.tokenSecret is set', async () => {
    const eventsOf = async (values: object) => {
      const objects = await render(values);
      const reading = readSettings(podOf(objects), objects);
      const { policies, commonPolicy } = reading.ok ? reading.config.settings : expect.fail();
      return [commonPolicy.events, policies.get('stock')?.events];
    };
    const settings = { resources: { stock: { page: false } } };
    expect(await eventsOf({ settings })).toEqual(['none', 'none']);
    const clients = { tokenSecret: { name: 'tokens' } };
    expect(await eventsOf({ settings, clients })).toEqual(['expected', 'expected']);
  });

  it('reads the teams of resources, name patterns and stores, and creates no per-resource alert policy for a resource that sets only a team', async () => {
    const order = { 'page-on': 'overruns', team: 'shop' };
    const resources = { order, stock: { team: 'shop' }, 'report-*': { team: 'data' }, '*': { team: 'rest' } };
    const stores = [{ store: 'billing', team: 'money' }];
    const objects = await render({ settings: { team: 'platform', resources }, stores });
    const reading = readSettings(podOf(objects), objects);
    if (!reading.ok) expect.fail(reading.problems.join('\n'));
    const [store = expect.fail()] = reading.config.settings.stores;
    expect(['order', 'stock', 'report-daily', 'other'].map((name) => teamOf(name, store))).toEqual([
      'shop',
      'shop',
      'data',
      'rest',
    ]);
    expect(store).toMatchObject({ team: 'money', commonPolicy: { events: 'none' } });
    expect(store.policies.get('order')).toMatchObject({ pageOn: 'overruns', events: 'none' });
    expect(store.policies.has('stock')).toBe(false);
  });

  it.each([
    [{ settings: { 'redis-url': 'redis://other' } }, 'settings.redis-url is set by the chart'],
    [{ redis: { url: 'redis://user:secret@redis' } }, 'redis.url has a password'],
    [{ redis: { ulr: 'redis://redis' } }, "'ulr' not allowed"],
    [{ shards: 2 }, 'shards needs clients.tokenSecret.name'],
    [
      { stores: [{ store: 'a', 'redis-url': 'redis://:secret@a' }] },
      'redis-url of the store a has a password',
    ],
    [{ state: { enabled: true }, settings: { 'state-dir': '/x' } }, 'settings.state-dir is set by the chart'],
    [{ web: { tls: true } }, 'need web.configSecret.name'],
    [{ web: CASES.secrets.web, podMonitor: { enabled: true } }, 'needs podMonitor.tlsConfig.cert'],
    [{ shards: -1 }, 'shards'],
  ])('fails to render, with the reason, for the invalid values %o', async (values, reason) => {
    const { ok, errors } = await helm(['template', 'x'], values);
    expect(ok).toBe(false);
    expect(errors).toContain(reason);
  });
});

it('the chart’s rules and dashboards match the generated ones (fix: npm run alerts, npm run dashboards)', () => {
  const read = (folder: string) =>
    new Map(
      filesIn(join(CHART, folder)).map((path) => [
        relative(join(CHART, folder), path),
        readFileSync(path, 'utf8'),
      ]),
    );
  expect(read('rules')).toEqual(chartFiles());
  expect(read('dashboards')).toEqual(dashboardFiles());
});

it('the chart renders if the values leave its optional sections empty', async () => {
  const objects = await render({ redis: { url: 'redis://x' }, state: null, ui: null, networkPolicy: null });
  expect(objects.map(({ kind }) => kind)).toContain('Deployment');
});

it('the Kubernetes schema check reports a wrong type, a missing field and an unknown field', () => {
  const metadata = { name: 'x' };
  const port = { port: 'a', targetport: 1 };
  const service = { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [port] } };
  expect(schemaFaults(service).join()).toMatch(/must be integer.*targetport|targetport.*must be integer/);
  const deployment = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { selector: {} } };
  expect(schemaFaults(deployment).join()).toContain("must have required property 'template'");
});

it.each(['exporter', 'sidecar'])('the Kubernetes schemas accept deploy/kubernetes/%s.yaml', (name) => {
  const objects = readYaml(`deploy/kubernetes/${name}.yaml`) as unknown as KubernetesObject[];
  expect(objects.flatMap(schemaFaults)).toEqual([]);
});
