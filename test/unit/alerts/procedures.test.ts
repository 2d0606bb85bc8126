import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CAUSES } from '../../../exporter/findings/causes.js';
import { parsePromql } from '../../support/promql.js';
import { ROOT, readYaml } from '../compose/yaml-files.js';
import { unknownNames } from './lints/known-names.js';
import { readAlertsFile } from './shipped.js';
import { shippedPack } from './shipped-pack.js';

const pack = shippedPack();
const text = readAlertsFile('procedures.md');

describe('alerts/procedures.md', () => {
  const queries = [...text.matchAll(/```promql\n([\s\S]*?)```/g)]
    .flatMap(([, block = '']) => block.trim().split('\n'))
    .filter((line) => !line.startsWith('#'));

  it('has only valid PromQL queries on known metrics, each ending in a threshold', () => {
    expect(queries.length).toBeGreaterThan(3);
    for (const query of queries) {
      expect([...parsePromql(query).errors(), ...unknownNames(query, pack)], query).toEqual([]);
      expect(query).toMatch(/(>|>=) [\d.]+$/);
    }
  });

  it('lists every possible cause of a finding in its table of checks', () => {
    const rows = [...text.matchAll(/^\| \d \| ([^|]+) \|/gm)].map(([, causes]) => causes).join(' ');
    const named = new Set([...rows.matchAll(/`(\w+)`/g)].map(([, cause]) => cause));
    expect([...named, 'unknown'].sort()).toEqual(Object.keys(CAUSES).sort());
  });

  it('uses the container names, service names and settings of the shipped deployments in its commands', () => {
    const [, deployment, container] =
      /kubectl exec deploy\/(\S+) -c (\S+) -- redis-lock-exporter'/.exec(text) ?? [];
    const manifest = readYaml('deploy/kubernetes/exporter.yaml').find(({ kind }) => kind === 'Deployment');
    expect(manifest).toMatchObject({
      metadata: { name: deployment },
      spec: { template: { spec: { containers: [{ name: container }] } } },
    });

    const [, service = ''] = /docker compose exec -T (\S+) redis-lock-exporter'/.exec(text) ?? [];
    const [compose] = readYaml('docker-compose.yml');
    expect(Object.keys(compose?.services ?? {})).toEqual(expect.arrayContaining([service, 'exporter-demo']));

    const unit = readFileSync(join(ROOT, 'deploy/systemd/redis-lock-exporter.service'), 'utf8');
    const [, settings = '', program = ''] = /sudo env (.+) (\S+)'/.exec(text) ?? [];
    expect(unit).toContain(`ExecStart=${program} `);
    for (const setting of settings.split(' ')) {
      const [name = '', value = ''] = setting.split('=');
      const flag = name.replace('REDIS_LOCK', '-').replaceAll('_', '-').toLowerCase();
      // systemd passes on the file with the password under another path.
      const isPassword = flag === '--redis-password-file';
      expect(unit).toContain(isPassword ? `LoadCredential=redis-password:${value}\n` : `${flag} ${value}`);
    }
  });
});
