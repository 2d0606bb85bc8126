import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir, type TempDir } from '../support/temp-dir.js';
import { codeBlocks, readMarkdown, withBuiltClient } from '../unit/docs/examples.js';
import { makeApplication, makeGitAddress, packFile, ROOT, run } from './install.js';

const TOOLS = join(ROOT, 'test', 'package', 'node_modules');
const DONE = 'work done under 80a135010728bfb2';

/** ioredis is CommonJS: a bundle of modules must give it a require(). */
const REQUIRE = "import{createRequire}from'node:module';const require=createRequire(import.meta.url);";

describe.each([
  ['the packed file', packFile],
  ['a git address', makeGitAddress],
])('the lock client, installed from %s,', (_, makeSpec) => {
  let dir: TempDir;
  let redis: RedisServer;
  let application: string;

  /** Runs a script of a project, with the test's Redis in its environment. */
  const node = (project: string, ...args: string[]) =>
    run(process.execPath, args, join(application, project), { REDIS_URL: redis.url, NODE_PATH: undefined });

  beforeAll(async () => {
    dir = makeTempDir('package');
    redis = await startRedis();
    application = await makeApplication(dir.path, await makeSpec(dir.path));
  }, 900_000);
  afterAll(async () => {
    await redis.stop();
    dir.remove();
  });

  it('takes a lock in an ES module application', async () => {
    expect(await node('esm', 'app.mjs')).toBe(DONE);
  });

  it('takes a lock in a CommonJS application, which recognises the errors of the ES module build', async () => {
    expect(await node('commonjs', 'app.js')).toBe(DONE);
  });

  it('takes a lock in a TypeScript application that uses both ES modules and CommonJS', async () => {
    const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
    const options = ['--strict', '--target', 'es2025', '--types', 'node', '--module', 'nodenext'];
    await node('typescript', tsc, ...options, 'app.mts');
    expect(await node('typescript', 'app.mjs')).toBe(DONE);
  });

  // Both ways install the same build, so bundlers and test runners need only one of them.
  if (makeSpec !== packFile) return;

  it.each([
    ['esm', 'esm/app.mjs', 'app.mjs', [`--banner:js=${REQUIRE}`]],
    ['cjs', 'commonjs/app.js', 'app.cjs', []],
  ])(
    'takes a lock from a standalone esbuild bundle in the format %s',
    async (format, entry, name, banner) => {
      const file = join(dir.path, format, name);
      const options = ['--bundle', '--minify', '--platform=node', `--format=${format}`, `--outfile=${file}`];
      await run(join(TOOLS, '.bin', 'esbuild'), [entry, ...options, ...banner], application);
      expect(readdirSync(join(dir.path, format))).toEqual([name]);
      expect(await node('..', file)).toBe(DONE);
    },
  );

  it('works in Jest, against a real Redis and with the ioredis-mock example of docs/platforms.md', async () => {
    const examples = codeBlocks(readMarkdown(ROOT, 'docs/platforms.md'), 'js').filter((text) =>
      text.includes('ioredis-mock'),
    );
    expect(examples).toHaveLength(1);
    writeFileSync(join(application, 'jest', 'example.test.js'), withBuiltClient(examples.join('')));
    const jest = [join(TOOLS, 'jest', 'bin', 'jest.js'), '--ci', '--json', 'stock', 'example'];
    const cache = join(dir.path, 'jest');
    mkdirSync(cache);
    const report = await run(
      process.execPath,
      [...jest, `--cacheDirectory=${cache}`],
      join(application, 'jest'),
      {
        REDIS_URL: redis.url,
        // Where Jest finds ioredis-mock.
        NODE_PATH: TOOLS,
      },
    );
    expect(JSON.parse(report)).toMatchObject({ numPassedTestSuites: 2, numFailedTests: 0 });
  });

  for (const loaded of ['before', 'after'])
    it.each([
      ['jest', [join(TOOLS, 'jest', 'bin', 'jest.js'), '--json', '--cacheDirectory=cache']],
      ['vitest', [join(ROOT, 'node_modules', 'vitest', 'vitest.mjs'), 'run', '--globals', '--reporter=json']],
    ])(`works in %s when it is loaded ${loaded} fake timers are enabled`, async (project, command) => {
      const env = { REDIS_URL: redis.url, NODE_PATH: TOOLS, LOADED: loaded };
      const report = join(application, project, 'report.json');
      const args = [...command, '--testTimeout=30000', `--outputFile=${report}`, 'fake-timers'];
      await run(process.execPath, args, join(application, project), env);
      expect(JSON.parse(readFileSync(report, 'utf8'))).toMatchObject({
        numPassedTests: 24,
        numFailedTests: 0,
      });
    });
});
