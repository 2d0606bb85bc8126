// The stages of `npm test`, in their order. vitest.config.ts says which files each project has.
import { needsOfTests, testFiles } from './needs.mjs';
import { build, prepareProgram } from './program.mjs';
import { runChecks, runLab, runSimulation, runVitest } from './runners.mjs';

/**
 * @typedef {object} Stage
 * @property {string} name for `--stage`
 * @property {string[]} needs see needs.mjs
 * @property {boolean} [onlyComputes] nothing in it depends on real time, so it can run behind the other stages
 * @property {(options: import('./runners.mjs').RunOptions) => Promise<import('./runners.mjs').Result>} run
 */

const TSC = 'typescript-native/bin/tsc';
const CHECKS = {
  'format and lint': ['@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.'],
  types: [TSC, '-p', 'tsconfig.json'],
  'types of the scripts': [TSC, '-p', 'scripts'],
};

const REDIS = ['redis-server', 'test/peers'];
const PROMETHEUS = ['prometheus', 'promtool', 'prometheus-alertmanager', 'amtool'];

/**
 * Tests in test/redis/ whose subject is our own process: its timers, sockets, budgets and exit. The other files there
 * send the same commands and scripts to each server.
 */
const SAME_ON_EVERY_SERVER = [
  /client\/(busy-process|close|every-call-settles|many-callers|reconnect-pace|tls|tracing)\.test/,
  /client\/(forms\/nested-entries|moving-from-.*)\.test/,
  /trace\/(busy-cache|slow-link)\.test/,
];

/** The tests that depend on the server's version. */
const REDIS_TESTS = [
  ...testFiles('test/redis').filter((file) => !SAME_ON_EVERY_SERVER.some((pattern) => pattern.test(file))),
  ...e2e('operation-guide', 'sampling-causes', 'split-brain', 'traced-libraries', 'watched-libraries'),
];

/** The tests that depend most on Node.js: sockets, signals, files, the worker thread and the client. */
const NODE_TESTS = [
  'test/behaviour/',
  ...e2e('exporter-in-process', 'forms', 'http-api', 'last-scrape', 'listeners', 'operation'),
  ...e2e('set-up', 'traced-libraries'),
];

/**
 * Leaves out the dashboard preview, whose packages are large.
 * @type {Stage}
 */
const QUICK_CHECKS = { name: 'checks', needs: ['test/peers'], run: (options) => runChecks(CHECKS, options) };

/** @type {readonly Stage[]} */
export const ALL_STAGES = [
  {
    name: 'checks',
    needs: ['test/peers', 'dashboards/preview'],
    onlyComputes: true,
    run: (options) =>
      runChecks({ ...CHECKS, 'types of the dashboard preview': [TSC, '-p', 'dashboards/preview'] }, options),
  },
  vitest('short', REDIS, ['--project=short:*']),
  vitest(
    'long',
    [...REDIS, ...PROMETHEUS, 'vmalert', 'java', 'javac', 'openssl', 'browser'],
    ['--project=long'],
  ),
  vitest('alone', [...REDIS, ...PROMETHEUS, 'browser', 'dashboards/preview'], ['--project=alone*']),
  { name: 'simulation', needs: ['promtool'], onlyComputes: true, run: runSimulation },
  { ...vitest('proofs', ['prometheus', 'promtool', 'test/peers'], ['--project=proofs']), onlyComputes: true },
  vitest('package', ['redis-server', 'git', 'test/package', 'node-22', 'node-24'], ['--project=package']),
  vitest(
    'deployment',
    ['helm', 'kube-apiserver', 'actionlint', 'docker-compose', 'redis-server', 'promtool'],
    ['--project=deployment'],
  ),
  {
    name: 'lab',
    needs: [...REDIS, 'prometheus', 'g++', 'make', 'python3', 'lab/sqlite'],
    run: (options) => build().then(() => runLab(options)),
  },
  {
    name: 'node-24',
    needs: ['node-24', ...REDIS, 'prometheus'],
    run: async (options) => {
      const node = options.env.NODE_24_BIN;
      const env = { ...options.env, RLX_TEST_PROGRAM: await prepareProgram(node) };
      return runVitest('node-24', NODE_TESTS, { ...options, env, node });
    },
  },
  vitest('redis-8', ['redis-8', 'redis-cli', 'test/peers', 'openssl'], REDIS_TESTS),
  vitest('valkey', ['valkey', 'redis-cli', 'test/peers', 'openssl'], REDIS_TESTS),
  { ...vitest('promtool-3', ['promtool-3'], ['test/unit/alerts/promtool.test.ts']), onlyComputes: true },
];

/** @type {readonly Stage[]} */
export const QUICK_STAGES = [
  QUICK_CHECKS,
  vitest('quick', REDIS, ['--project=short:unit', '--project=short:pass'], {
    PROPERTY_RUNS_FACTOR: process.env.PROPERTY_RUNS_FACTOR ?? '0.1',
  }),
];

/**
 * The checks, then vitest with the user's arguments.
 * @type {(args: string[]) => Stage[]}
 */
export function stagesFor(args) {
  return [QUICK_CHECKS, vitest('files', needsOfTests(args), args)];
}

/** @type {(name: string, needs: string[], args: string[], variables?: Record<string, string>) => Stage} */
function vitest(name, needs, args, variables = {}) {
  return {
    name,
    needs,
    run: async (options) => {
      const env = { ...options.env, ...variables, RLX_TEST_PROGRAM: await prepareProgram() };
      return runVitest(name, args, { ...options, env });
    },
  };
}

/** @type {(...names: string[]) => string[]} */
function e2e(...names) {
  return names.map((name) => `test/e2e/${name}.test.ts`);
}
