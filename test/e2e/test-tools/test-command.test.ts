import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { runNodeScript } from '../../support/node-script.js';
import { spawnChild } from '../../support/processes.js';
import { makeTempDir, type TempDir } from '../../support/temp-dir.js';

const TEST_COMMAND = fileURLToPath(new URL('../../../scripts/test.mjs', import.meta.url));

let dir: TempDir;
beforeEach(() => {
  dir = makeTempDir('test-command');
});
afterEach(() => {
  vi.unstubAllEnvs();
  dir.remove();
});

/** Writes a shell script into the only folder on PATH. */
function program(name: string, script: string): void {
  mkdirSync(dirname(join(dir.path, name)), { recursive: true });
  writeFileSync(join(dir.path, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

async function npmTest(args: string[], variables = {}, before = '') {
  const env = {
    PATH: dir.path,
    XDG_CACHE_HOME: dir.path,
    CI: undefined,
    REDIS_SERVER_BIN: undefined,
    ...variables,
  };
  const child = await spawnChild(process.execPath, {
    args: [`--import=data:text/javascript,${before}`, TEST_COMMAND, ...args],
    env,
  });
  const { code } = await child.exited;
  return { code, lastLines: child.stdout.lines.slice(-2), errors: child.stderr.lines };
}

describe('npm test with a stage that cannot run', () => {
  const failure = (reason: string) => ({
    code: 1,
    lastLines: [expect.stringMatching(`^FAILED: ${reason}$`), '0 passed, 1 failed'],
    errors: [],
  });
  beforeEach(() => {
    for (const name of ['openssl', 'redis-cli']) program(name, '');
    program('prometheus', 'echo prometheus, version 2.42.0');
  });

  it('fails the stage when micromamba is missing to install its server', async () => {
    expect(await npmTest(['--stage', 'valkey'])).toEqual(
      failure('valkey: Valkey 9.1.0 is not available: install micromamba, which fetches it'),
    );
  });

  it('still runs the next stage', async () => {
    expect((await npmTest(['--stage', 'redis-8', 'valkey'])).lastLines).toEqual([
      expect.stringMatching(/^FAILED: valkey/),
      '0 passed, 2 failed',
    ]);
  });

  it('fails the stage with the installer’s error when the installation fails', async () => {
    program('micromamba', 'echo first >&2; echo "no such package" >&2; exit 1');
    expect(await npmTest(['--stage=redis-8'])).toEqual(
      failure('redis-8: Redis 8.8.0 is not available: "micromamba create" failed: no such package'),
    );
  });

  it('fails the stage when the installed tool does not run', async () => {
    program('go', 'exit 0');
    expect(await npmTest(['--stage', 'promtool-3'])).toEqual(failure('promtool-3: .*promtool does not run'));
  });

  it('fails the stage when the installed server has the wrong version', async () => {
    program('redis-lock-exporter/valkey-server-9.1.0/bin/valkey-server', 'echo Valkey server v=9.1.01');
    expect(await npmTest(['--stage', 'valkey'])).toEqual(
      failure('valkey: .*valkey-server is version 9.1.01'),
    );
  });

  it('fails the stage in CI when Redis is not version 7.0', async () => {
    program('my-redis', 'echo Redis server v=7.2.4 sha=0');
    const variables = { CI: 'true', REDIS_SERVER_BIN: join(dir.path, 'my-redis') };
    expect(await npmTest(['--stage', 'redis'], variables)).toEqual(
      failure('redis: CI tests with Redis 7.0, but .*my-redis is version 7.2.4'),
    );
  });
});

it('npm test runs no stage if one --stage name is unknown', async () => {
  expect(await npmTest(['--stage', 'checks', 'shrot'])).toEqual({
    code: 1,
    lastLines: [],
    errors: [expect.stringContaining('one or more of: checks, unit')],
  });
});

describe('installing the test dependencies', () => {
  /** A line of shell that fails in the first two calls. */
  const failTwice = () =>
    `for n in 1 2; do [ -e "${dir.path}/$n" ] || { : > "${dir.path}/$n"; exit 1; }; done`;
  const installPackages = () => {
    writeFileSync(join(dir.path, 'package-lock.json'), '{}');
    const folder = relative(join(TEST_COMMAND, '../..'), dir.path);
    return runNodeScript(`await ensureDependencies(${JSON.stringify(folder)})`, {
      'scripts/setup.mjs': 'ensureDependencies',
    });
  };
  beforeEach(() => {
    vi.stubEnv('PATH', `${dir.path}${delimiter}${process.env.PATH}`);
    vi.stubEnv('XDG_CACHE_HOME', dir.path);
  });

  it('retries npm ci, and succeeds after two failures', () => {
    program('npm', `${failTwice()}; mkdir node_modules`);
    installPackages();
    expect(existsSync(join(dir.path, 'node_modules'))).toBe(true);
  });

  it('shows npm’s error when npm ci keeps failing', () => {
    program('npm', 'echo "npm error code E404" >&2; exit 1');
    expect(installPackages).toThrow(/E404\nnpm ci .* failed/);
  });

  it('retries the download of a tool, and succeeds after two failures', () => {
    program('package/bin/valkey-server', 'echo Valkey server v=9.1.0');
    program('micromamba', `${failTwice()}; cp -R "${dir.path}/package/bin" .`);
    const script = "console.log((await installTool('valkey')).version)";
    expect(runNodeScript(script, { 'scripts/tools.mjs': 'installTool' })).toContain('9.1.0');
  });
});

describe('npm test without redis-server', () => {
  const user = (platform: string) =>
    `process.getuid = () => 1000; Object.defineProperty(process, 'platform', { value: '${platform}' })`;

  it.each([
    ['linux', 'apt-get', 'Run "sudo apt-get install redis-server".'],
    ['darwin', 'brew', 'Run "brew install redis".'],
    ['linux', 'dnf', 'Install redis-server and add it to PATH.'],
  ])('prints one line on how to install it on %s with %s', async (platform, manager, hint) => {
    program(manager, 'exit 1');
    expect(await npmTest([], {}, user(platform))).toEqual({
      code: 1,
      lastLines: [],
      errors: [`Missing: redis-server. ${hint}`],
    });
  });

  it('still prints the final "0 passed, 1 failed" line in CI', async () => {
    const { code, lastLines } = await npmTest(['--all'], { CI: 'true' }, user('linux'));
    expect([code, lastLines]).toEqual([1, ['0 passed, 1 failed']]);
  });
});

it('needsOfTests() lists only the external tools that the given test path needs', () => {
  const expected = {
    'test/unit/contract/clock.test.ts': [],
    './test/redis/lua/': ['redis-server'],
    'chart/secrets': ['helm'],
    'test/proofs/alerts/promtool.test.ts': ['promtool'],
    'test/alone/busy/web-ui.test.ts:12': ['browser', 'redis-server'],
  };
  const script = `console.log(JSON.stringify(${JSON.stringify(Object.keys(expected))}.map((file) => needsOfTests([file]))))`;
  const needs = runNodeScript(script, { 'scripts/testing/needs.mjs': 'needsOfTests' });
  expect(JSON.parse(needs)).toEqual(Object.values(expected));
});

it.each([
  ['', { passed: 1, failures: ['a.test.ts: forgotten: was skipped'], skipped: ['listens (needs IPv6)'] }],
  [
    'true',
    {
      passed: 1,
      failures: [expect.stringContaining('forgotten'), expect.stringContaining('IPv6')],
      skipped: [],
    },
  ],
])(
  'a skipped test counts as a failure, except outside CI when its title names a need such as "(needs IPv6)" (CI=%j)',
  (ci, expected) => {
    vi.stubEnv('CI', ci);
    const assertionResults = [
      { status: 'passed', fullName: 'works' },
      { status: 'skipped', fullName: 'forgotten' },
      { status: 'skipped', fullName: 'listens (needs IPv6)' },
    ];
    const script = `console.log(JSON.stringify(countTests(${JSON.stringify([{ name: 'a.test.ts', assertionResults }])}, {})))`;
    expect(JSON.parse(runNodeScript(script, { 'scripts/testing/runners.mjs': 'countTests' }))).toEqual(
      expected,
    );
  },
);
