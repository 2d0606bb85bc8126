import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir, type TempDir } from '../support/temp-dir.js';
import { waitFor } from '../support/wait-for.js';
import { makeGitAddress, npm, ROOT, run } from './install.js';

/** The flags of the systemd unit, with the test's own server and folders. */
function unitFlags(folder: string, redisUrl: string): string[] {
  const unit = readFileSync(join(ROOT, 'deploy/systemd/redis-lock-exporter.service'), 'utf8');
  const [, flags = ''] = /^ExecStart=\/usr\/local\/bin\/redis-lock-exporter (.*)$/m.exec(unit) ?? [];
  return flags
    .replace('redis://127.0.0.1:6379', redisUrl)
    .replace('$' + '{CREDENTIALS_DIRECTORY}', folder)
    .replace('/run/redis-lock-exporter', folder)
    .split(' ');
}

describe('the package, packed from a git address and installed with --global', () => {
  let dir: TempDir;
  let redis: RedisServer;
  let address: string;
  /** Stands in the place of /usr/local. */
  let prefix: string;

  beforeAll(async () => {
    dir = makeTempDir('global');
    prefix = join(dir.path, 'local');
    mkdirSync(prefix);
    redis = await startRedis({
      acl: ['exporter on >secret resetchannels -@all ~lock:* +@read +@scripting +select +time +info'],
    });
    address = await makeGitAddress(dir.path);
    const pack = ['pack', '--silent', '--allow-git=all', '--prefer-offline', address];
    const file = await run('npm', pack, dir.path);
    await npm(['install', '--global', '--prefix', prefix, file], dir.path);
    cpSync(join(ROOT, 'test', 'package', 'projects'), join(prefix, 'lib', 'projects'), { recursive: true });
    writeFileSync(join(dir.path, 'redis-password'), 'secret\n');
  }, 900_000);
  afterAll(async () => {
    await redis.stop();
    dir.remove();
  });

  it('runs the exporter with the systemd unit’s flags, its commands and the lock client', async () => {
    const env = { REDIS_URL: redis.url };
    const program = join(prefix, 'bin', 'redis-lock-exporter');
    const flags = [...unitFlags(dir.path, redis.url), '--metrics-listen', '127.0.0.1:0'];
    const exporter = await startExporterProcess(flags, { program, env });
    await waitFor(async () => (await exporter.value('redis_lock_up')) === 1, {
      what: 'the first sample',
    });
    expect(await exporter.process.stop()).toEqual({ code: 0, signal: null });

    expect(await run(program, ['rules', '--all'], dir.path, env)).toContain('alert: RedisLockLost');
    expect(await run(program, ['dashboards'], dir.path, env)).toContain('redis-lock-overview.json');

    for (const app of ['esm/app.mjs', 'commonjs/app.js'])
      expect(await run('node', [app], join(prefix, 'lib', 'projects'), env)).toMatch(/^work done/);
  });

  it('fails with instructions, and leaves no dead link, if the git address is installed without packing it first', async () => {
    const elsewhere = join(dir.path, 'elsewhere');
    mkdirSync(elsewhere);
    const installation = npm(['install', '--global', '--prefix', elsewhere, address], dir.path);
    await expect(installation).rejects.toThrow(
      'npm install --global "$(npm pack --silent --allow-git=all GIT_ADDRESS)"',
    );
    expect(existsSync(join(elsewhere, 'bin', 'redis-lock-exporter'))).toBe(false);
  });
});
