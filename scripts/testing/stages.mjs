// The stages of `npm test`, in their order. vitest.config.ts says which files each project has.
import { ensureBuilt } from '../setup.mjs';
import { needsOfTests } from './needs.mjs';
import { runChecks, runLab, runSimulation, runVitest } from './runners.mjs';

/**
 * @typedef {object} Stage
 * @property {string} name for `--stage`
 * @property {string[]} needs see needs.mjs
 * @property {(env: import('./runners.mjs').Variables) => Promise<import('./runners.mjs').Result>} run
 */

const TSC = 'typescript/bin/tsc';
const CHECKS = {
  'format and lint': ['@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.'],
  types: [TSC, '-p', 'tsconfig.json'],
  'types of the scripts': [TSC, '-p', 'scripts'],
};

const REDIS = ['redis-server', 'test/peers'];
const PROMETHEUS = ['prometheus', 'promtool', 'prometheus-alertmanager', 'amtool'];

/** The tests that depend on the server's version. */
const REDIS_TESTS = [
  'test/redis/',
  ...e2e('operation-guide', 'sampling-causes', 'split-brain', 'traced-libraries', 'watched-libraries'),
];

/** The tests that depend most on Node.js: sockets, signals, files, the worker thread and the client. */
const NODE_TESTS = [
  'test/behaviour/',
  ...e2e('exporter-in-process', 'forms', 'http-api', 'last-scrape', 'listeners', 'operation', 'pages'),
  ...e2e('release-command', 'saved-findings', 'set-up', 'stores', 'traced-libraries', 'watched-libraries'),
];

/**
 * Leaves out the dashboard preview, whose packages are large.
 * @type {Stage}
 */
const QUICK_CHECKS = { name: 'checks', needs: ['test/peers'], run: () => runChecks(CHECKS) };

/** @type {readonly Stage[]} */
export const ALL_STAGES = [
  {
    name: 'checks',
    needs: ['test/peers', 'dashboards/preview'],
    run: () => runChecks({ ...CHECKS, 'types of the dashboard preview': [TSC, '-p', 'dashboards/preview'] }),
  },
  vitest('short', REDIS, ['--project=short:*']),
  vitest('long', [...REDIS, ...PROMETHEUS, 'openssl', 'browser'], ['--project=long']),
  vitest('alone', [...REDIS, ...PROMETHEUS, 'browser', 'dashboards/preview'], ['--project=alone']),
  { name: 'simulation', needs: ['promtool'], run: runSimulation },
  vitest('package', ['redis-server', 'git', 'test/package', 'node-22', 'node-24'], ['--project=package']),
  vitest(
    'deployment',
    ['helm', 'kube-apiserver', 'actionlint', 'redis-server', 'promtool'],
    ['--project=deployment'],
  ),
  {
    name: 'lab',
    needs: [...REDIS, 'prometheus', 'g++', 'make', 'python3', 'lab/sqlite'],
    run: (env) => build().then(() => runLab(env)),
  },
  {
    name: 'node-24',
    needs: ['node-24', ...REDIS, 'prometheus', 'browser'],
    run: (env) => build().then(() => runVitest('node-24', NODE_TESTS, { env, node: env.NODE_24_BIN })),
  },
  vitest('redis-8', ['redis-8', 'redis-cli', 'test/peers', 'openssl'], REDIS_TESTS),
  vitest('valkey', ['valkey', 'redis-cli', 'test/peers', 'openssl'], REDIS_TESTS),
  vitest('promtool-3', ['promtool-3'], ['test/unit/alerts/promtool.test.ts']),
];

/** @type {readonly Stage[]} */
export const SHORT_STAGES = [
  QUICK_CHECKS,
  vitest('short', REDIS, ['--project=short:*'], {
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
    run: (env) => build().then(() => runVitest(name, args, { env: { ...env, ...variables } })),
  };
}

/** Tests run the built program. The stage `checks` has the types. */
function build() {
  return ensureBuilt(['--noCheck']);
}

/** @type {(...names: string[]) => string[]} */
function e2e(...names) {
  return names.map((name) => `test/e2e/${name}.test.ts`);
}
