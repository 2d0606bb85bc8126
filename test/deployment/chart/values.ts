import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { ROOT } from '../../unit/compose/yaml-files.js';

/** The examples of values on a page of the manual. */
export function examplesOf(page: string): Record<string, unknown>[] {
  const markdown = readFileSync(join(ROOT, `docs/${page}.md`), 'utf8');
  return [...markdown.matchAll(/^( *)```yaml\n([\s\S]*?)^\1```$/gm)].map(([, , text = '']) => parse(text));
}

/** The worked example of the guide. */
export function guideValues(): object {
  return examplesOf('kubernetes')[0] ?? {};
}

/** Values that the tests install the chart with. */
export const CASES = {
  default: {},
  'all parts': {
    redis: { user: 'exporter', passwordSecret: { name: 'redis-lock-exporter' } },
    clients: { tokenSecret: { name: 'redis-lock-exporter' } },
    settings: {
      store: 'shop',
      'key-prefix': ['lock:', 'app:lock:'],
      resources: { 'nightly-report': { kind: 'cron', interval: '25h' } },
    },
    imagePullSecrets: [{ name: 'registry' }],
    podLabels: { team: 'shop' },
    podAnnotations: { note: 'text' },
    nodeSelector: { 'kubernetes.io/arch': 'amd64' },
    tolerations: [{ key: 'monitoring', operator: 'Exists' }],
    affinity: { nodeAffinity: {} },
    extraVolumes: [{ name: 'certificates', secret: { secretName: 'redis-ca' } }],
    extraVolumeMounts: [{ name: 'certificates', mountPath: '/etc/certificates' }],
    podMonitor: {
      enabled: true,
      labels: { release: 'monitoring' },
      namespaceSelector: { any: true },
      metricRelabelings: [{ action: 'drop', sourceLabels: ['__name__'], regex: 'nodejs_.*' }],
    },
    prometheusRule: { enabled: true, labels: { release: 'monitoring' } },
    rulesConfigMap: { enabled: true },
    dashboards: { annotations: { grafana_folder: 'Redis locks' } },
    sidecar: { enabled: true, container: 'shop' },
  },
  shards: { clients: { tokenSecret: { name: 'redis-lock-exporter' } }, shards: 3 },
  secrets: {
    redis: { urlSecret: { name: 'redis' } },
    clients: { tokenSecret: { name: 'tokens' } },
    stores: [
      { store: 'shop' },
      {
        store: 'billing',
        'redis-url': 'redis://billing:6379',
        'sample-mode': 'sweep',
        passwordSecret: { name: 'billing' },
      },
    ],
    envFrom: [{ secretRef: { name: 'variables' } }],
    web: {
      configSecret: { name: 'web' },
      certificateSecret: { name: 'tls' },
      tls: true,
      clientCertificates: true,
    },
    podMonitor: {
      enabled: true,
      tlsConfig: {
        cert: { secret: { name: 'scrape', key: 'tls.crt' } },
        keySecret: { name: 'scrape', key: 'tls.key' },
      },
      basicAuth: { username: { name: 'scrape', key: 'user' }, password: { name: 'scrape', key: 'password' } },
    },
    state: { enabled: true, shardClaims: true },
    networkPolicy: { enabled: true, egress: [{ ports: [{ port: 6379 }] }] },
    dashboards: { enabled: false },
    shards: 2,
    sidecar: { enabled: true, container: 'shop' },
  },
  'web UI': {
    ui: {
      enabled: true,
      loginByProxy: true,
      ingress: { host: 'locks.example.net', className: 'nginx', path: '/locks', tlsSecret: 'locks-tls' },
    },
    podMonitor: { enabled: true },
    prometheusRule: { enabled: true },
    rulesConfigMap: { enabled: true },
    links: { runbooks: 'https://wiki.example.net/locks', grafana: 'https://grafana.example.net' },
    alerts: { labels: { team: 'platform', env: 'production' }, interval: '1m', keepFiringFor: false },
  },
  'only a sidecar': {
    redis: { passwordSecret: { name: 'redis-lock-exporter' } },
    deployment: { enabled: false },
    dashboards: { enabled: false },
    sidecar: { enabled: true, container: 'shop' },
  },
} as const;
