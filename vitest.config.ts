import { defineConfig, type Plugin, type TestProjectInlineConfiguration } from 'vitest/config';
import { inlineWorker, startsWorker } from './scripts/inline-worker.mjs';

type Project = NonNullable<TestProjectInlineConfiguration['test']> & { include: string[] };

/** Tests in the folders of short ones that need another program, or start vitest itself. */
const LONG = [
  'test/unit/support/**/*.test.ts',
  'test/unit/**/{alertmanager,compose}.test.ts',
  'test/redis/**/{client-certificate,tls}.test.ts',
];

/** Unit tests that take more than a second or so, mostly because they play hours or many random cases. */
const SLOW_UNITS = [
  'test/**/*.property.test.ts',
  'test/simulation/footprint.test.ts',
  'test/unit/alerts/lints.test.ts',
  'test/unit/client/**/{invariants,mutants,overflow}.test.ts',
  'test/unit/exporter/cli/audit/{excerpts,saved-files}.test.ts',
  'test/unit/exporter/inference/discovery/discovered-locks.test.ts',
  'test/unit/exporter/inference/{blocked-work,contention,enough-evidence,one-follower,overload/giving-up,likely-losses,discovery/tenant-names}.test.ts',
  'test/unit/exporter/findings/state-file.test.ts',
  'test/unit/exporter/web/counts.test.ts',
  'test/unit/exporter/sources/client/{read-pair,schema-reader}.test.ts',
  'test/unit/exporter/inference/trace/**/{auto,habits,many-keys,shared-connections,tracing}.test.ts',
  'test/unit/exporter/store/{beside-sidecars,client-names,evicted-resources,evidence,hot-series,limits,long-holds,published-keys,reported-keys,reported-losses,restart,unreleased-holds,uses,watched-locks}.test.ts',
];

const SHORT_E2E = ['exporter-in-process', 'http-api'];

/**
 * A file belongs to the first project that includes it. scripts/testing/stages.mjs runs the projects; those named
 * `short:` need only Node.js and redis-server, and `npm test` runs `short:pass` and `short:unit`.
 * Without `isolate` a worker serves many files, because loading the
 * modules for each file takes longer than most tests.
 */
const PROJECTS: readonly Project[] = [
  {
    name: 'deployment',
    include: [
      'test/unit/chart/**/*.test.ts',
      'test/unit/compose/profiles.test.ts',
      'test/unit/workflows.test.ts',
    ],
    maxWorkers: 2,
  },
  { name: 'package', include: ['test/package/*.test.ts'], maxWorkers: 2 },
  // These only compute: they evaluate rules, run the whole compiler, or search for rare cases.
  {
    name: 'proofs',
    include: [
      'test/layouts/*.test.ts',
      'test/simulation/breaks.test.ts',
      'test/unit/**/{capacity-queries,hosted,mutation,one-verdict,pod-and-health-queries,promtool,verdict-queries}.test.ts',
      'test/unit/**/{accounts.property,examples,grafana-types,histories,public-api,world.property}.test.ts',
    ],
    maxWorkers: 2,
    // With a large young generation, less time goes into collecting garbage.
    execArgv: ['--max-semi-space-size=64'],
    // In the background they may get no CPU for minutes.
    testTimeout: 1_800_000,
  },
  // These let real leases run out, and an exporter that is held up for half a second cannot tell how they ended.
  // They use little CPU, so they can run beside each other.
  {
    name: 'alone:waiting',
    include: [
      'test/e2e/{alerts-live,failover-expiry,late-or-dead,listed-resources,migration-guide,sidecar}.test.ts',
    ],
    maxWorkers: 3,
  },
  // These need the CPU for themselves: they run Chromium, or keep Redis or the exporter busy.
  {
    name: 'alone',
    include: ['test/e2e/{dashboards-live,discovering,field-cases,full-cache,pages,traced-libraries}.test.ts'],
    maxWorkers: 1,
  },
  {
    name: 'short:alone',
    include: [
      'test/behaviour/watch-and-trace.test.ts',
      'test/e2e/{saved-findings,watched-libraries}.test.ts',
      'test/redis/exporter/inference/watch/watch.test.ts',
      // Beside other tests, Redis answers so slowly that `auto` closes its stream.
      'test/redis/exporter/inference/trace/busy-cache.test.ts',
    ],
    maxWorkers: 1,
    isolate: false,
  },
  { name: 'short:pass', include: ['test/e2e/readme.test.ts'] },
  // Most of these wait for servers and leases, so more of them run than there are cores.
  {
    name: 'long',
    include: [`test/e2e/!(${SHORT_E2E.join('|')}).test.ts`, ...LONG],
    maxWorkers: 4,
    isolate: false,
  },
  {
    name: 'short:servers',
    include: [
      'test/{behaviour,compatibility,e2e,redis}/**/*.test.ts',
      'test/simulation/real-redis.test.ts',
      // These set the umask or the time zone, which a thread cannot, or start processes.
      'test/unit/exporter/**/{local-app,listen,schedule}.test.ts',
      'test/unit/client/emitter/**/{http-emitter-network,process-exit}.test.ts',
    ],
    maxWorkers: 5,
    isolate: false,
  },
  // Threads start faster than processes.
  { name: 'short:slow-unit', include: SLOW_UNITS, pool: 'threads', maxWorkers: 2, isolate: false },
  { name: 'short:unit', include: ['test/**/*.test.ts'], pool: 'threads', maxWorkers: 2, isolate: false },
];

const INLINE_WORKER: Plugin = {
  name: 'inline-worker',
  enforce: 'pre',
  transform: (code, file) => (startsWorker(code) ? inlineWorker(code, file) : undefined),
  configureVitest({ experimental_defineCacheKeyGenerator }) {
    // Such a file is not cached, because the cache would miss a change of the worker's modules.
    experimental_defineCacheKeyGenerator(({ sourceCode }) => (startsWorker(sourceCode) ? false : undefined));
  },
};

export default defineConfig({
  plugins: [INLINE_WORKER],
  test: {
    exclude: ['**/node_modules/**'],
    projects: PROJECTS.map((project, index) => ({
      extends: true,
      test: {
        ...project,
        // Node.js 20 parses these certificates at each start, and only npm needs them.
        env: project.name === 'package' ? {} : { NODE_EXTRA_CA_CERTS: '' },
        sequence: { groupOrder: PROJECTS.length - index },
        exclude: PROJECTS.slice(0, index).flatMap(({ include }) => include),
      },
    })),
    globalSetup: ['test/support/global-setup.ts'],
    setupFiles: ['test/support/setup.ts'],
    pool: 'forks',
    // Node.js loads the oldest client as it was released.
    server: { deps: { external: [/\/client-0\.1\.0\//] } },
    // Stages share most modules, so each is compiled only once.
    experimental: { fsModuleCache: true, fsModuleCachePath: '.cache/tests/modules' },
    // These limits only end a test that hangs. A wait gives up earlier, and says what it waited for.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 120_000 } },
    retry: 0,
    passWithNoTests: false,
    dangerouslyIgnoreUnhandledErrors: false,
  },
});
