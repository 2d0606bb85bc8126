import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { composeFile } from '../../../alerts/source/files.js';
import { spawnChild } from '../../support/processes.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { exporterFaults, ROOT, readAsExporter, readYaml } from '../../unit/compose/yaml-files.js';

// No container engine ran these files: what can be wrong without one is checked here.

interface Service {
  image?: string;
  build?: string | { target: string };
  user?: string;
  command?: string[];
  entrypoint?: string[];
  environment?: Record<string, string>;
  ports?: string[];
  volumes?: string[];
  healthcheck?: { test?: string[]; disable?: boolean };
  depends_on?: Record<string, unknown>;
  network_mode?: string;
  networks?: { default: { aliases: string[] } };
  read_only?: boolean;
  cap_drop?: string[];
}

const [file] = readYaml('docker-compose.yml');
const compose = file as unknown as { services: Record<string, Service>; volumes: Record<string, unknown> };
const services = Object.entries(compose.services);
const mounts = services.flatMap(([, { volumes = [] }]) =>
  volumes.map((text) => text.split(':')).filter(([source]) => source?.startsWith('./')),
);

function withDefaults(environment: Record<string, string>) {
  return Object.fromEntries(
    Object.entries(environment).map(([name, value]) => [name, value.replace(/^\$\{\w+:-(.*)\}$/, '$1')]),
  );
}

describe('docker-compose.yml', () => {
  it('has current alert rules, which link to its own web UI and Grafana', () => {
    const [source = ''] = mounts.find(([, target]) => target?.endsWith('/alert-rules.yml')) ?? [];
    const rules = readFileSync(join(ROOT, source), 'utf8');
    expect(rules).toBe(composeFile());
    const published = (name: string) => compose.services[name]?.ports?.at(-1)?.replace(/:\d+$/, '');
    expect(new Set(rules.replaceAll(/&\w+ (?=http)/g, '').match(/\w+: https?:\/\/[^/]+/g))).toEqual(
      new Set([
        `findings_url: http://${published('exporter-demo')}`,
        `dashboard_url: http://${published('grafana')}`,
      ]),
    );
  });

  it.each(services)(
    'the service %s has a pinned image, a non-root user, a read-only root file system and a health check',
    (name, service) => {
      const ownImage = service.build !== undefined;
      expect(ownImage || /:[a-z]*\d+\.\d+\.\d+/.test(service.image ?? '')).toBe(true);
      expect(service.read_only).toBe(true);
      expect(service.cap_drop).toEqual(['ALL']);
      expect(ownImage || /^[1-9]\d*:\d+$/.test(service.user ?? '')).toBe(true);
      // Ours has its check in the image.
      expect(ownImage || (service.healthcheck?.test?.length ?? 0) > 1, name).toBe(true);
    },
  );

  it('publishes ports only on loopback', () => {
    const ports = services.flatMap(([, { ports: own = [] }]) => own);
    expect(ports.length).toBeGreaterThan(3);
    expect(ports.filter((port) => !/^127\.0\.0\.1:\d+:\d+$/.test(port))).toEqual([]);
  });

  it('mounts only paths that exist and volumes that it declares', () => {
    expect(mounts.length).toBeGreaterThan(6);
    expect(mounts.filter(([source = '']) => !existsSync(join(ROOT, source)))).toEqual([]);
    const named = services.flatMap(([, { volumes = [] }]) =>
      volumes.filter((text) => !text.startsWith('./')),
    );
    expect(named.map((text) => text.split(':')[0])).toEqual(Object.keys(compose.volumes));
  });

  it.each(services.filter(([name]) => name.startsWith('exporter')))(
    'the service %s has valid exporter flags and variables, and listens on the expected ports',
    (_, { command = [], environment = {}, ports = [] }) => {
      const env = withDefaults(environment);
      expect(exporterFaults(command, env)).toEqual([]);
      const reading = readAsExporter(command, env);
      const { metricsListen, localListen } = reading.ok ? reading.config.settings : expect.fail();
      expect(metricsListen).toMatchObject({ host: '0.0.0.0', port: 9722 });
      expect(ports).toEqual(['127.0.0.1:9722:9722', '127.0.0.1:9723:9724']);
      expect(localListen).toMatchObject({ host: '127.0.0.1', port: 9723 });
    },
  );

  it('exporter-own-redis discovers locks and watches connections, but hides keys by default', () => {
    const { environment = {} } = compose.services['exporter-own-redis'] ?? {};
    const reading = readAsExporter([], withDefaults(environment));
    expect(reading).toMatchObject({
      config: { settings: { discover: true, watchConnections: 'ticket', revealKeys: false } },
    });
  });

  it.each(['demo', 'own-redis'])(
    'the service web-ui-%s forwards requests to its exporter’s loopback listener',
    async (profile) => {
      const { entrypoint = [], network_mode } = compose.services[`web-ui-${profile}`] ?? {};
      expect(network_mode).toBe(`service:exporter-${profile}`);
      const ui = createServer((request, response) => response.end(request.headers.host)).listen(
        0,
        '127.0.0.1',
      );
      onTestFinished(() => void ui.close());
      await once(ui, 'listening');
      const args = entrypoint
        .slice(1)
        .map((text) =>
          text
            .replace('9723', String((ui.address() as AddressInfo).port))
            .replace('9724', "0, '127.0.0.1', function () { console.log(this.address().port); }"),
        );
      const relay = await spawnChild(process.execPath, { args });
      onTestFinished(async () => void (await relay.stop()));
      const host = `127.0.0.1:${await relay.stdout.next(/\d+/, { what: 'its port' })}`;
      expect(await (await fetch(`http://${host}/`, { headers: { connection: 'close' } })).text()).toBe(host);
    },
  );

  it('the demo workers get only variables that they read, and post to their exporter’s address', () => {
    const workers = services.filter(([, { build }]) => typeof build === 'object');
    expect(workers).toHaveLength(2);
    for (const [, { build, environment = {}, network_mode }] of workers) {
      expect(build).toMatchObject({ target: 'demo' });
      const text = readFileSync(join(ROOT, 'lab/demo/worker.ts'), 'utf8');
      expect(Object.keys(environment).filter((name) => !text.includes(name))).toEqual([]);
      expect(environment.DEMO_INGEST_URL).toBe('http://127.0.0.1:9723');
      expect(network_mode).toBe('service:exporter-demo');
    }
  });

  it('defines every service that depends_on, Prometheus and Grafana refer to', () => {
    const aliases = services.flatMap(([name, { networks }]) => [name, ...(networks?.default.aliases ?? [])]);
    const waited = services.flatMap(([, { depends_on = {} }]) => Object.keys(depends_on));
    expect(waited.filter((name) => !aliases.includes(name))).toEqual([]);
    const texts = [
      readFileSync(join(ROOT, 'deploy/compose/prometheus.yml'), 'utf8'),
      readFileSync(join(ROOT, 'dashboards/provisioning/datasources/redis-lock.yaml'), 'utf8'),
    ].join('\n');
    expect(texts).toContain("'exporter:9722'");
    expect(texts).toContain("'alertmanager:9093'");
    expect(texts).toContain('http://prometheus:9090');
    expect(aliases).toEqual(expect.arrayContaining(['exporter', 'alertmanager', 'prometheus']));
  });

  it('Grafana does not update its plugins on the read-only file system', () => {
    expect(compose.services.grafana?.environment?.GF_PLUGINS_PREINSTALL_AUTO_UPDATE).toBe('false');
  });

  it('mounts the dashboards at the path that Grafana’s provisioning file names', () => {
    const [provider] = readYaml('dashboards/provisioning/dashboards/redis-lock.yaml');
    const { path } = (provider as unknown as { providers: [{ options: { path: string } }] }).providers[0]
      .options;
    expect(mounts.find(([source]) => source === './dashboards/generated')?.[1]).toBe(path);
  });

  it('promtool and amtool accept the files as they are mounted', async () => {
    const dir = makeTempDir('compose');
    const place = (target: string) => join(dir.path, target);
    for (const [source = '', target = ''] of mounts) {
      if (!/\.yml$/.test(source)) continue;
      mkdirSync(dirname(place(target)), { recursive: true });
      const text = readFileSync(join(ROOT, source), 'utf8').replaceAll(
        '/etc/prometheus/rules',
        place('/etc/prometheus/rules'),
      );
      writeFileSync(place(target), text);
    }
    const run = async (program: string, ...args: string[]) => {
      const child = await spawnChild(
        requireBinary(program, program === 'amtool' ? 'prometheus-alertmanager' : 'prometheus'),
        { args },
      );
      const { code } = await child.exited;
      return `${code} ${child.stdout.text()}${child.stderr.text()}`;
    };
    expect(await run('promtool', 'check', 'config', place('/etc/prometheus/prometheus.yml'))).toMatch(
      /^0 [\s\S]*SUCCESS: 3 rule files found/,
    );
    expect(await run('amtool', 'check-config', place('/etc/alertmanager/alertmanager.yml'))).toMatch(/^0 /);
    dir.remove();
  });
});

describe('the Dockerfile', () => {
  const lines = readFileSync(join(ROOT, 'Dockerfile'), 'utf8').split('\n');

  it('has one base image, a numeric non-root user, a health check, and the built bundle as its entry point', () => {
    const bases = lines.flatMap((line) => /^FROM (\S+:\S+)/.exec(line)?.[1] ?? []);
    expect(new Set(bases)).toEqual(new Set(['node:26-trixie-slim']));
    expect(lines.find((line) => line.startsWith('USER'))).toMatch(/^USER [1-9]\d*:[1-9]\d*$/);
    expect(lines.some((line) => line.startsWith('HEALTHCHECK'))).toBe(true);
    expect(lines.find((line) => line.startsWith('ENTRYPOINT'))).toContain('dist/bundle/exporter/bin.js');
    expect(existsSync(join(ROOT, 'exporter/cli/bin.ts'))).toBe(true);
    // The runbooks call it by its name.
    expect(lines).toContain('RUN ln -s /app/dist/bundle/exporter/bin.js /usr/local/bin/redis-lock-exporter');
  });

  it('copies only paths that exist, and .dockerignore excludes no source of the build', () => {
    const copied = lines
      .filter((line) => /^COPY (?!--from)/.test(line))
      .flatMap((line) => line.split(' ').slice(1, -1));
    expect(copied.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
    const ignored = readFileSync(join(ROOT, '.dockerignore'), 'utf8').split('\n');
    const { include } = JSON.parse(readFileSync(join(ROOT, 'tsconfig.build.json'), 'utf8'));
    for (const folder of [...include, 'scripts', 'tsconfig.json']) expect(ignored).not.toContain(folder);
  });
});
