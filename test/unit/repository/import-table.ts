import type { ImportLine } from './read-imports.js';

/** The allowed imports of a folder or file. */
interface Rule {
  /** Path prefix. The first rule whose prefix fits a file applies to it. */
  path: string;
  /** Path prefixes of our code, besides its own. */
  ours: readonly string[];
  /** Packages. Node's own modules are allowed unless `pure` is set. */
  packages?: readonly string[];
  /** Packages of which only types may be imported. */
  types?: readonly string[];
  /** No module of Node's either, so nothing that reads a clock or does I/O. */
  pure?: boolean;
}

/** The folders of exporter/ with their packages. Each may import only those above it. */
const LAYERS: Readonly<Record<string, readonly string[]>> = {
  model: ['@exodus/bytes'],
  libraries: [],
  config: ['fastest-levenshtein', 'node-cron', 'yaml'],
  redis: ['ioredis'],
  findings: ['zod'],
  text: ['csv-stringify', 'string-width'],
  sources: ['node-cron', 'zod'],
  metrics: ['prom-client'],
  store: ['zod'],
  http: ['@exodus/bytes', 'bcryptjs', 'express'],
  web: ['express'],
  inference: ['yaml', 'zod'],
  cli: ['@exodus/bytes', 'yaml'],
};

const LAYER_RULES: readonly Rule[] = Object.entries(LAYERS).map(([name, packages], index) => ({
  path: `exporter/${name}/`,
  ours: [
    'contract/',
    'lua/',
    ...Object.keys(LAYERS)
      .slice(0, index)
      .map((above) => `exporter/${above}/`),
  ],
  packages,
}));

/** The only code that may import the inference: itself, the program's start, and its commands `trace` and `discover`. */
const USES_INFERENCE = [
  'exporter/inference/',
  'exporter/main.ts',
  'exporter/cli/trace/',
  'exporter/cli/discover.ts',
];

const RULES: readonly Rule[] = [
  { path: 'contract/', ours: [], packages: ['zod'] },
  { path: 'lua/', ours: ['contract/'] },
  { path: 'client/redis/connection.ts', ours: ['contract/', 'lua/', 'client/'], packages: ['ioredis'] },
  { path: 'client/', ours: ['contract/', 'lua/'], types: ['ioredis'] },
  // The ledger takes time as a parameter, so that simulated worlds can test it.
  {
    path: 'exporter/sources/client/',
    ours: ['contract/', 'exporter/model/', 'exporter/findings/'],
    packages: ['zod'],
    pure: true,
  },
  { path: 'exporter/cli/bin.ts', ours: ['exporter/heap.ts', 'exporter/program.ts'] },
  {
    path: 'exporter/cli/rules.ts',
    ours: ['alerts/source/', 'exporter/config/', 'exporter/cli/', 'exporter/model/', 'exporter/text/'],
  },
  { path: 'exporter/cli/dashboards.ts', ours: ['dashboards/source/', 'exporter/cli/'] },
  ...LAYER_RULES,
  { path: 'exporter/', ours: ['contract/'] },
  {
    path: 'lab/demo/',
    ours: ['contract/', 'client/', 'lua/', 'exporter/', 'lab/processes/'],
    packages: ['ioredis', 'redis-semaphore'],
  },
  { path: 'lab/processes/', ours: ['contract/', 'exporter/'], packages: ['ioredis'] },
  // The fleet judges the exporter from outside, so it imports none of its code.
  {
    path: 'lab/fleet/',
    ours: ['docs/generator/markdown.ts', 'test/peers/', 'test/support/'],
    packages: ['esbuild', 'ioredis', 'redis-semaphore'],
  },
  // The rest of the lab runs from its sources and is not built, so it may use the servers of the tests.
  {
    path: 'lab/',
    ours: [
      'client/index.ts',
      'lua/',
      'exporter/text/',
      'docs/generator/markdown.ts',
      'test/peers/',
      'test/support/',
    ],
    packages: ['fastest-levenshtein'],
    types: ['ioredis'],
  },
  { path: 'alerts/', ours: ['contract/', 'exporter/metrics/', 'exporter/model/'], packages: ['yaml'] },
  { path: 'docs/', ours: ['contract/', 'exporter/', 'dashboards/'], packages: ['typescript'] },
  {
    path: 'dashboards/preview/',
    ours: ['lab/processes/'],
    packages: [
      '@grafana/data',
      '@grafana/schema',
      '@grafana/ui',
      'd3-scale-chromatic',
      'esbuild',
      'puppeteer-core',
      'react',
      'react-dom',
      'rxjs',
    ],
    types: ['uplot'],
  },
  {
    path: 'dashboards/',
    ours: ['contract/', 'exporter/metrics/', 'exporter/model/'],
    types: ['@grafana/schema'],
  },
];

/** Says why an import is not allowed; undefined if it is. */
export function judgeImport(line: ImportLine): string | undefined {
  const rule = RULES.find(({ path }) => line.from.startsWith(path));
  if (!rule) return `${line.from}: no rule covers this file`;
  const isCore =
    line.from.startsWith('exporter/') && !USES_INFERENCE.some((path) => line.from.startsWith(path));
  if (isCore && line.to.startsWith('exporter/inference/'))
    return `${line.from} imports ${line.to}: the core may not import the inference`;
  if (isAllowed(line, rule)) return undefined;
  return `${line.from} imports ${line.to}${line.typeOnly ? ' (types)' : ''}: not allowed for ${rule.path}`;
}

function isAllowed(
  { to, typeOnly }: ImportLine,
  { path, ours, packages = [], types = [], pure }: Rule,
): boolean {
  if (to.startsWith('node:')) return !pure;
  if (to.endsWith('.ts')) return [path, ...ours].some((prefix) => to.startsWith(prefix));
  return packages.includes(to) || (typeOnly && types.includes(to));
}
