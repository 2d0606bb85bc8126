import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { exporterFaults, ROOT, readAsExporter, readYaml } from './yaml-files.js';

interface Container {
  name: string;
  env?: { name: string; value: string }[];
  ports?: { name: string; containerPort: number }[];
  securityContext: Record<string, unknown>;
  resources?: { requests: Record<string, string>; limits: Record<string, string> };
  volumeMounts: { name: string; mountPath: string }[];
  [probe: `${string}Probe`]: { httpGet: { path: string; port: string } };
}

/** Refusing clients and closing both listeners takes up to 3 s; the rest is for a busy machine. */
const END_MS = 10_000;

function podOf(path: string) {
  const found = readYaml(path).find(({ kind }) => kind === 'Deployment') ?? expect.fail();
  const { template, replicas } = found.spec as unknown as {
    replicas: number;
    template: {
      spec: {
        securityContext: Record<string, unknown>;
        terminationGracePeriodSeconds: number;
        containers: Container[];
        initContainers?: Container[];
        volumes: { name: string }[];
      };
    };
  };
  const { containers, initContainers = [], ...pod } = template.spec;
  const all = [...initContainers, ...containers];
  const exporter = all.find(({ env }) => env !== undefined) ?? expect.fail();
  const env = Object.fromEntries((exporter.env ?? []).map(({ name, value }) => [name, value]));
  return { replicas, pod, all, exporter, env };
}

describe.each(['deploy/kubernetes/exporter.yaml', 'deploy/kubernetes/sidecar.yaml'])('%s', (path) => {
  const { pod, all, exporter, env } = podOf(path);
  const { ports = [] } = exporter;
  const reading = readAsExporter([], env);

  it('sets only valid exporter variables, and declares the ports that the exporter listens on', () => {
    expect(exporterFaults([], env)).toEqual([]);
    const { metricsListen, localListen } = reading.ok ? reading.config.settings : expect.fail();
    const listened = [metricsListen.port, ...(localListen.kind === 'tcp' ? [localListen.port] : [])];
    expect(ports.map(({ containerPort }) => containerPort)).toEqual(listened);
  });

  it('runs as non-root on a read-only file system, with probes and memory limits', () => {
    expect(pod.securityContext.runAsNonRoot).toBe(true);
    for (const { securityContext } of all) {
      expect(securityContext).toMatchObject({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      });
    }
    expect(exporter.resources).toMatchObject({
      requests: { memory: expect.anything() },
      limits: { memory: expect.anything() },
    });
    const probes = Object.entries(exporter).filter(([name]) => name.endsWith('Probe'));
    expect(probes.map(([, probe]) => (probe as { httpGet: { path: string } }).httpGet.path).sort()).toEqual([
      '/-/healthy',
      '/-/ready',
    ]);
  });

  it('has a termination grace period longer than the exporter’s own shutdown time', () => {
    const settings = reading.ok ? reading.config.settings : expect.fail();
    const longestMs = Math.max(settings.shutdownGraceMs, settings.finalScrapeWaitMs) + END_MS;
    expect(pod.terminationGracePeriodSeconds * 1000).toBeGreaterThanOrEqual(longestMs);
  });

  it('mounts only declared volumes, and every file path in a variable is inside a mount', () => {
    const volumes = pod.volumes.map(({ name }) => name);
    expect(
      all.flatMap(({ volumeMounts }) => volumeMounts).filter(({ name }) => !volumes.includes(name)),
    ).toEqual([]);
    const files = Object.values(env).flatMap((value) => /^(?:unix:)?(\/.+)\/[^/]+$/.exec(value)?.[1] ?? []);
    expect(files.length).toBeGreaterThan(0);
    const places = exporter.volumeMounts.map(({ mountPath }) => mountPath);
    expect(files.filter((folder) => !places.includes(folder))).toEqual([]);
  });
});

it('exporter.yaml has one replica, because two would each receive half of the events', () => {
  expect(podOf('deploy/kubernetes/exporter.yaml').replicas).toBe(1);
});

it('in sidecar.yaml, both containers mount the socket’s folder, and the exporter runs in the pod’s fsGroup', () => {
  const { pod, all, exporter, env } = podOf('deploy/kubernetes/sidecar.yaml');
  expect(env.REDIS_LOCK_LOCAL_LISTEN).toBe('unix:/run/redis-lock/locks.sock');
  expect(exporter.securityContext.runAsGroup).toBe(pod.securityContext.fsGroup);
  for (const { volumeMounts } of all) {
    expect(volumeMounts).toContainEqual({ name: 'socket', mountPath: '/run/redis-lock' });
  }
});

it('the systemd unit passes valid flags, is hardened, and allows enough time for shutdown', () => {
  const unit = readFileSync(join(ROOT, 'deploy/systemd/redis-lock-exporter.service'), 'utf8');
  const [, command = ''] = /^ExecStart=(.*)$/m.exec(unit) ?? [];
  const [program, ...args] = command.split(' ');
  expect(program).toBe('/usr/local/bin/redis-lock-exporter');
  expect(exporterFaults(args)).toEqual([]);
  for (const line of [
    'NoNewPrivileges=yes',
    'ProtectSystem=strict',
    'DynamicUser=yes',
    'CapabilityBoundingSet=',
  ]) {
    expect(unit).toContain(`\n${line}\n`);
  }
  expect(unit).toContain('RuntimeDirectory=redis-lock-exporter');
  const reading = readAsExporter(args);
  const settings = reading.ok ? reading.config.settings : expect.fail();
  const [, stopS] = /^TimeoutStopSec=(\d+)$/m.exec(unit) ?? [];
  expect(Number(stopS) * 1000).toBeGreaterThanOrEqual(settings.finalScrapeWaitMs + END_MS);
});

it('Compose stops both exporters with SIGINT, so that they do not wait for a final scrape', () => {
  const { services } = parse(readFileSync(join(ROOT, 'docker-compose.yml'), 'utf8'), { merge: true });
  for (const name of ['exporter-demo', 'exporter-own-redis'])
    expect(services[name].stop_signal).toBe('SIGINT');
});
