// The stages of `npm test`, in their order. A test's folder decides its stage.
import { needsOfTests, testsMarked } from './needs.mjs';
import { build, prepareProgram } from './program.mjs';
import { runChecks, runLab, runSimulation, runVitest } from './runners.mjs';

/**
 * @typedef {object} Stage
 * @property {string} name for `--stage`
 * @property {string[]} needs see needs.mjs
 * @property {boolean} [onlyComputes] nothing in it depends on real time, so it can run behind the other stages
 * @property {(options: import('./runners.mjs').RunOptions) => Promise<import('./runners.mjs').Result>} run
 */

const TSC = 'typescript/bin/tsc';
const CHECKS = {
  'format and lint': ['@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.'],
  types: [TSC, '-p', 'tsconfig.json'],
  'types of the scripts': [TSC, '-p', 'scripts'],
};

const REDIS = ['redis-server', 'test/peers'];
const PROMETHEUS = ['prometheus', 'promtool', 'prometheus-alertmanager', 'amtool'];

/** These run again with other versions: whole folders, and the files whose first lines ask for it. */
const AGAIN = {
  redis: [
    ...folders('redis/lua', 'redis/exporter/sources/sweep', 'redis/exporter/sources/held'),
    ...testsMarked('Redis'),
  ],
  promtool: testsMarked('promtool'),
};

/**
 * Leaves out the dashboard preview, whose packages are large.
 * @type {Stage}
 */
const QUICK_CHECKS = { name: 'checks', needs: ['test/peers'], run: (options) => runChecks(CHECKS, options) };

const FEW_CASES = { PROPERTY_RUNS_FACTOR: process.env.PROPERTY_RUNS_FACTOR ?? '0.1' };

/** @type {readonly Stage[]} */
export const ALL_STAGES = [
  {
    name: 'checks',
    needs: ['test/peers', 'dashboards/preview'],
    onlyComputes: true,
    run: (options) =>
      runChecks({ ...CHECKS, 'types of the dashboard preview': [TSC, '-p', 'dashboards/preview'] }, options),
  },
  vitest('unit', [...REDIS, 'promtool'], folders('unit', 'quick')),
  vitest('slow-unit', [], folders('slow-unit')),
  vitest('redis', REDIS, folders('redis', 'compatibility')),
  vitest('e2e', [...REDIS, ...PROMETHEUS, 'vmalert', 'java', 'javac', 'openssl', 'browser'], folders('e2e')),
  vitest('alone', [...REDIS, ...PROMETHEUS, 'browser', 'dashboards/preview'], folders('alone')),
  { name: 'simulation', needs: ['promtool'], onlyComputes: true, run: runSimulation },
  { ...vitest('proofs', ['prometheus', 'promtool', 'test/peers'], folders('proofs')), onlyComputes: true },
  vitest('package', ['redis-server', 'postgres', 'git', 'test/package'], folders('package')),
  vitest('platforms', ['redis-server', 'test/platforms'], folders('platforms')),
  vitest(
    'deployment',
    ['helm', 'kube-apiserver', 'actionlint', 'docker-compose', 'redis-server', 'promtool'],
    folders('deployment'),
  ),
  {
    name: 'lab',
    needs: [...REDIS, 'prometheus', 'g++'],
    run: (options) => build().then(() => runLab(options)),
  },
  vitest('redis-8', ['redis-8', 'redis-cli', 'test/peers', 'openssl'], AGAIN.redis),
  vitest(
    'valkey',
    ['valkey', 'redis-cli', 'test/peers', 'openssl', 'prometheus'],
    [...AGAIN.redis, 'test/e2e/losses/installations.test.ts'],
  ),
  { ...vitest('promtool-3', ['promtool-3'], AGAIN.promtool), onlyComputes: true },
];

/** @type {readonly Stage[]} */
export const QUICK_STAGES = [QUICK_CHECKS, vitest('unit', REDIS, folders('unit', 'quick'), FEW_CASES)];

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
function folders(...names) {
  return names.map((name) => `test/${name}/`);
}
