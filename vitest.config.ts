import { defineConfig, type Plugin, type TestProjectInlineConfiguration } from 'vitest/config';
import { inlineWorker, startsWorker } from './scripts/inline-worker.mjs';

type Project = NonNullable<TestProjectInlineConfiguration['test']>;

/** Threads start faster than processes. */
const UNIT: Project = {
  pool: 'threads',
  maxWorkers: 2,
  isolate: false,
  setupFiles: ['test/support/no-servers.ts'],
};

/**
 * How the tests of each folder in test/ run. test/README.md says what belongs where. Without `isolate`, a worker serves
 * many files, because loading the modules for each file takes longer than most tests.
 */
const FOLDERS: Readonly<Record<string, Project>> = {
  unit: UNIT,
  quick: { pool: 'threads', maxWorkers: 2, isolate: false },
  'slow-unit': UNIT,
  // Most of these wait for servers and leases, so more of them run than there are cores.
  '{redis,compatibility}': { maxWorkers: 5, isolate: false },
  e2e: { maxWorkers: 4, isolate: false },
  'alone/busy': { maxWorkers: 1 },
  'alone/waiting': { maxWorkers: 3 },
  proofs: {
    maxWorkers: 2,
    // With a large young generation, less time goes into collecting garbage.
    execArgv: ['--max-semi-space-size=64'],
    // In the background they may get no CPU for minutes.
    testTimeout: 1_800_000,
  },
  package: { maxWorkers: 2 },
  platforms: { maxWorkers: 1 },
  deployment: { maxWorkers: 2 },
};

const INLINE_WORKER: Plugin = {
  name: 'inline-worker',
  enforce: 'pre',
  transform: (code, file) => (startsWorker(code) ? inlineWorker(code, file) : undefined),
  configureVitest({ defineCacheKeyGenerator }) {
    // Such a file is not cached, because the cache would miss a change of the worker's modules.
    defineCacheKeyGenerator(({ sourceCode }) => (startsWorker(sourceCode) ? false : undefined));
  },
};

export default defineConfig({
  plugins: [INLINE_WORKER],
  test: {
    exclude: ['**/node_modules/**'],
    projects: Object.entries(FOLDERS).map(([folder, project], index) => ({
      extends: true,
      test: {
        ...project,
        name: folder,
        include: [`test/${folder}/**/*.test.ts`],
        // Node.js parses these certificates at each start, and only npm needs them.
        env: folder === 'package' ? {} : { NODE_EXTRA_CA_CERTS: '' },
        // One folder runs after the other.
        sequence: { groupOrder: index + 1 },
      },
    })),
    globalSetup: ['test/support/global-setup.ts'],
    setupFiles: ['test/support/setup.ts'],
    pool: 'forks',
    // Stages share most modules, so each is compiled only once.
    fsModuleCache: true,
    fsModuleCachePath: '.cache/tests/modules',
    // These limits only end a test that hangs. A wait gives up earlier, and says what it waited for.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 120_000 } },
    // Vitest would cut the names of a table's cases in their titles at 40 characters.
    chaiConfig: { truncateThreshold: 200 },
    retry: 0,
    passWithNoTests: false,
    dangerouslyIgnoreUnhandledErrors: false,
  },
});
