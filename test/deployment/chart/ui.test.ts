import { hashSync } from 'bcryptjs';
import { describe, expect, it } from 'vitest';
import { type KubernetesObject, render } from './helm.js';
import { podOf, readSettings } from './pods.js';
import { CASES } from './values.js';

const HOST = 'locks.example.net';
const WEB = { configSecret: { name: 'web' } };
const USERS = { web: { 'web.yml': `basic_auth_users: { ann: ${hashSync('secret', 4)} }` } };
const CLIENTS = { tokenSecret: { name: 'tokens' } };
const NGINX = 'nginx.ingress.kubernetes.io';

const uiParts = (objects: readonly KubernetesObject[]) =>
  objects.filter(({ metadata }) => metadata.name === 'redis-lock-exporter-ui');

const withIngress = (ingress: object, values: object = {}) => ({
  ui: { enabled: true, loginByProxy: true, ingress: { host: HOST, ...ingress } },
  ...values,
});

async function ingressOf(values: object): Promise<KubernetesObject> {
  return (await render(values)).find(({ kind }) => kind === 'Ingress') ?? expect.fail('no Ingress');
}

describe('the chart’s web UI', () => {
  it.each([{}, { web: WEB }, { ui: { loginByProxy: true, ingress: { host: HOST } } }])(
    'listens only on 127.0.0.1 when the Helm values are %j, which do not set ui.enabled',
    async (values) => {
      const objects = await render(values);
      expect(uiParts(objects)).toEqual([]);
      expect(readSettings(podOf(objects), objects, USERS)).toMatchObject({
        config: { settings: { localListen: { host: '127.0.0.1' } } },
      });
    },
  );

  it.each([
    ['web users', { web: WEB }, {}, { tokenFile: undefined, webConfigFile: '/etc/redis-lock-web/web.yml' }],
    ['a token', { clients: CLIENTS }, {}, { tokenFile: '/etc/redis-lock/tokens', webConfigFile: undefined }],
    [
      'a proxy',
      {},
      { loginByProxy: true },
      { tokenFile: undefined, webConfigFile: '/etc/redis-lock/web.yml' },
    ],
  ])('gets a Service when the login is handled by %s', async (_, values, ui, login) => {
    const objects = await render({ ...values, ui: { enabled: true, ...ui } });
    const pod = podOf(objects);
    const reading = readSettings(pod, objects, USERS);
    if (!reading.ok) expect.fail(reading.problems.join('\n'));
    const { localListen, tokenFile, webConfigFile, revealKeys } = reading.config.settings;
    expect({ tokenFile, webConfigFile }).toEqual(login);
    expect([localListen, revealKeys]).toMatchObject([{ host: '0.0.0.0', port: 9723 }, false]);
    expect(uiParts(objects)).toMatchObject([{ kind: 'Service', spec: { ports: [{ targetPort: 9723 }] } }]);
    const { selector } = (uiParts(objects)[0] ?? expect.fail()).spec as { selector: object };
    expect(pod.metadata.labels).toMatchObject(selector);
  });

  it('does not start if the web configuration has no users', async () => {
    const objects = await render({ web: WEB, ui: { enabled: true } });
    const secrets = { web: { 'web.yml': 'http_server_config: { http2: false }' } };
    expect(readSettings(podOf(objects), objects, secrets)).toMatchObject({
      problems: [expect.stringContaining('can be reached from other machines')],
    });
  });

  it('leaves the objects of shards and sidecars unchanged when it is enabled', async () => {
    const values = { ...CASES.shards, sidecar: { enabled: true } };
    const others = async (ui: object) =>
      (await render({ ...values, ui })).filter(({ metadata }) => /-(shard|sidecar)$/.test(metadata.name));
    const closed = await others({});
    expect(closed).toHaveLength(4);
    expect(await others({ enabled: true, loginByProxy: true })).toEqual(closed);
  });

  it.each([
    [{ ui: { enabled: true } }, 'ui.enabled needs a login'],
    [{ ui: { enabled: true, ingress: { host: HOST } }, revealKeys: true }, 'ui.enabled needs a login'],
    [{ ui: { enabled: true }, web: WEB, podMonitor: { enabled: true } }, 'needs podMonitor.basicAuth'],
    [withIngress({ host: `https://${HOST}` }), 'without scheme'],
    [withIngress({ host: '*.example.net' }), 'must be one host name'],
    [withIngress({ path: '/locks(/|$)(.*)' }), 'must be a plain path'],
    [withIngress({}, { networkPolicy: { enabled: true } }), 'needs the ingress controller'],
  ])('fails to render, with the reason, for the invalid values %j', (values, reason) =>
    expect(render(values)).rejects.toThrow(reason),
  );
});

describe('the chart’s Ingress', () => {
  it('routes to the web UI’s Service port, with the configured class, TLS Secret and annotations', async () => {
    const annotations = { 'example.net/max-body': 10_000_000, 'example.net/on': true };
    const objects = await render(withIngress({ className: 'traefik', tlsSecret: 'tls', annotations }));
    const [service, ingress] = uiParts(objects);
    expect(service?.spec).toMatchObject({ ports: [{ name: 'http' }] });
    const backend = { service: { name: service?.metadata.name, port: { name: 'http' } } };
    expect(ingress?.spec).toEqual({
      ingressClassName: 'traefik',
      tls: [{ hosts: [HOST], secretName: 'tls' }],
      rules: [{ host: HOST, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }],
    });
    expect(ingress?.metadata).toHaveProperty('annotations', {
      'example.net/max-body': '10000000',
      'example.net/on': 'true',
    });
  });

  it('normalises case and spaces in the host, and slashes around the path', async () => {
    const written = await ingressOf(withIngress({ host: ' Locks.Example.net ', path: 'locks/' }));
    expect(written).toEqual(await ingressOf(withIngress({ path: '/locks' })));
  });

  it('makes ingress-nginx remove a sub-path, and use HTTPS where the exporter does', async () => {
    const values = withIngress({ className: 'nginx', path: '/locks' }, { web: { ...WEB, tls: true } });
    expect(await ingressOf(values)).toMatchObject({
      metadata: {
        annotations: { [`${NGINX}/rewrite-target`]: '/$2', [`${NGINX}/backend-protocol`]: 'HTTPS' },
      },
      spec: {
        rules: [{ http: { paths: [{ path: '/locks(/|$)(.*)', pathType: 'ImplementationSpecific' }] } }],
      },
    });
  });

  it.each([{ className: 'traefik' }, { className: 'nginx', annotations: { 'nginx.org/rewrites': 'x' } }])(
    'adds no ingress-nginx rewrite for a sub-path with another controller: %o',
    async (controller) => {
      const ingress = await ingressOf(withIngress({ ...controller, path: '/locks' }));
      expect(ingress.spec).toMatchObject({
        rules: [{ http: { paths: [{ path: '/locks', pathType: 'Prefix' }] } }],
      });
      expect(JSON.stringify(ingress)).not.toContain(NGINX);
    },
  );
});
