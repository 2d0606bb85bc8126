import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import * as client from '../../client/index.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir, type TempDir } from '../support/temp-dir.js';
import { codeBlocks, readMarkdown } from '../unit/docs/examples.js';
import { npm, ROOT, run } from './install.js';

const NAME = 'redis-lock-exporter-client';
const TSC = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');

let dir: TempDir;
let redis: RedisServer;
let packed: string;

beforeAll(async () => {
  dir = makeTempDir('client-package');
  redis = await startRedis();
  const args = ['run', '--silent', 'pack:client', '--', '--pack-destination', dir.path];
  packed = join(dir.path, await run('npm', args, ROOT));
});
afterAll(async () => {
  await redis.stop();
  dir.remove();
});

describe.each(['5.3.1', '5', '6'])('the client’s package beside ioredis %s', (version) => {
  let application: string;
  let added: string[];
  const node = (...args: string[]) =>
    run(process.execPath, args, application, { REDIS_URL: redis.url, NODE_PATH: undefined });
  const installed = () =>
    Object.keys(JSON.parse(readFileSync(join(application, 'package-lock.json'), 'utf8')).packages);

  beforeAll(async () => {
    application = join(dir.path, `ioredis-${version}`);
    mkdirSync(application);
    writeFileSync(join(application, 'package.json'), '{ "private": true }');
    cpSync(join(ROOT, 'test', 'package', 'projects', 'client'), application, { recursive: true });
    await npm(['install', `ioredis@${version}`, '@types/node@26'], application);
    const before = installed();
    await npm(['install', packed], application);
    added = installed().filter((path) => !before.includes(path));
  });

  it('adds one package of at most 1 MB, with the README’s example', () => {
    expect(added).toEqual([`node_modules/${NAME}`]);
    const folder = join(application, 'node_modules', NAME);
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    expect(files).toContain('LICENSE');
    expect(files.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0)).toBeLessThanOrEqual(1e6);
    const example = (root: string) => codeBlocks(readMarkdown(root, 'README.md'), 'js');
    expect(example(folder)).toEqual(example(ROOT));
  });

  it('takes locks, and provides every export through both import and require()', async () => {
    expect((await node('locks.mjs')).split(' ')).toEqual(Object.keys(client).toSorted());
  });

  it('grants no lock in database 0 when auto-pipelining resends an acquire of another database', async () => {
    expect(await node('resend.mjs')).toBe('0 keys in database 0');
  });

  it('has types that compile in strict mode for both ES modules and CommonJS', async () => {
    const options = ['--strict', '--noEmit', '--target', 'es2025', '--types', 'node', '--module', 'nodenext'];
    expect(await node(TSC, ...options, 'app.mts')).toBe('');
  });

  it('compiles the README’s program with the settings of tsc --init, also with options from the environment', async () => {
    const folder = join(application, 'readme');
    mkdirSync(folder);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    const [program = ''] = codeBlocks(readMarkdown(ROOT, 'README.md'), 'js');
    const fromEnvironment = program
      .replace("app: 'shop'", "app: 'shop', token: process.env.LOCK_TOKEN")
      .replaceAll(/url: '.*?'/g, 'url: process.env.ADDRESS');
    expect(fromEnvironment).toMatch(/LOCK_TOKEN.*ADDRESS/);
    writeFileSync(join(folder, 'first.ts'), program);
    writeFileSync(join(folder, 'second.ts'), fromEnvironment);
    await run(process.execPath, [TSC, '--init'], folder);
    expect(await run(process.execPath, [TSC, '--noEmit'], folder)).toBe('');
  });
});
