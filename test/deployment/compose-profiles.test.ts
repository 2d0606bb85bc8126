// Docker Compose itself says which services a command would start. That needs no container engine.
import { expect, it } from 'vitest';
import { spawnChild } from '../support/processes.js';
import { requireBinary } from '../support/require-binary.js';
import { ROOT } from '../unit/compose/yaml-files.js';

const MONITORING = ['alertmanager', 'grafana', 'prometheus'];
const DEMO = [...MONITORING, 'demo', 'demo-2', 'exporter-demo', 'redis', 'web-ui-demo'];
const OWN_REDIS = [...MONITORING, 'exporter-own-redis', 'web-ui-own-redis'];

it.each([
  { flags: [], env: {}, services: DEMO },
  { flags: ['--profile', 'demo'], env: {}, services: DEMO },
  { flags: ['--profile', 'own-redis'], env: {}, services: OWN_REDIS },
  { flags: [], env: { COMPOSE_PROFILES: 'own-redis' }, services: OWN_REDIS },
])(
  'docker compose with the flags $flags and the environment $env selects exactly the services of the chosen profile (demo by default)',
  async ({ flags, env, services }) => {
    const args = [...flags, 'config', '--services'];
    const child = await spawnChild(requireBinary('docker-compose'), { args, env, cwd: ROOT });
    expect([(await child.exited).code, child.stderr.text()]).toEqual([0, '']);
    expect(child.stdout.lines.toSorted()).toEqual(services.toSorted());
  },
);
