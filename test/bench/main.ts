import { cpus, loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runClientBench } from './client.js';
import { runContentionBench } from './client-contention.js';
import { runClientLayersBench } from './client-layers.js';
import { runDiscoverBench } from './discover.js';
import { runFootprintBench } from './footprint.js';
import { runIngestBench } from './ingest.js';
import { runLargeValueBench } from './large-value.js';
import { runMemoryBench } from './memory.js';
import { runPeakBench } from './peak.js';
import { runPrometheusBench } from './prometheus.js';
import { runRatesBench } from './rates.js';
import type { BenchResult } from './result.js';
import type { RoundPlan } from './rounds.js';
import { runSamplerBench } from './sampler.js';
import { runServiceBench } from './service.js';
import { runSizingBench } from './sizing.js';
import { runTraceBench } from './trace.js';
import type { ValueResult } from './value-result.js';
import { runWatchBench } from './watch.js';

type Result = BenchResult | ValueResult;
/** A long bench yields its results one by one, so that a later error does not lose them. */
type Bench = (
  plan: Omit<RoundPlan, 'callers'> & { against?: string | undefined },
) => Promise<Result[]> | AsyncIterable<Result>;

const BENCHES: Readonly<Record<string, Bench>> = {
  service: ({ against }) => runServiceBench(against),
  client: runClientBench,
  'client-contention': runContentionBench,
  'client-layers': runClientLayersBench,
  ingest: runIngestBench,
  sampler: runSamplerBench,
  memory: runMemoryBench,
  watch: runWatchBench,
  trace: runTraceBench,
  'large-value': runLargeValueBench,
  discover: runDiscoverBench,
  footprint: runFootprintBench,
  rates: () => runRatesBench(),
  peak: runPeakBench,
  sizing: runSizingBench,
  prometheus: runPrometheusBench,
};

/** The benches that run when none is named. Together they must take under ten minutes, also on a slow machine. */
const DEFAULT_BENCHES = ['service', 'ingest'];

/** A bar is a level that was reached, with a margin for noise, so a missed bar is a regression. */
const EXIT = { passed: 0, missed: 1, unable: 2 } as const;

/**
 * Runs the chosen benches and prints their results, one JSON line each.
 * @returns the exit code
 */
export async function main(args: readonly string[]): Promise<number> {
  const { positionals, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      all: { type: 'boolean', default: false },
      against: { type: 'string' },
      rounds: { type: 'string', default: '31' },
      'turn-ms': { type: 'string', default: '200' },
    },
  });
  const names = chooseBenches(positionals, values);
  const unknown = positionals.filter((name) => !Object.hasOwn(BENCHES, name));
  const against = values.against && resolve(values.against);
  const plan = { rounds: Number(values.rounds), turnMs: Number(values['turn-ms']), against };
  if (unknown.length > 0 || !(plan.rounds >= 2) || !(plan.turnMs >= 1)) {
    process.stderr.write(
      `usage: npm run bench -- [${Object.keys(BENCHES).join('|')}] [--all] [--against CHECKOUT] [--rounds N] [--turn-ms N]\n`,
    );
    return EXIT.unable;
  }
  print({ machine: describeMachine(), ...plan });
  let passed = true;
  for (const name of names) {
    for await (const result of (await BENCHES[name]?.(plan)) ?? []) {
      print(result);
      passed &&= result.pass;
    }
  }
  return passed ? EXIT.passed : EXIT.missed;
}

/** Returns the names of the benches to run: all with `--all`, or else the named ones, or else the default ones. */
function chooseBenches(named: readonly string[], { all }: { all: boolean }): string[] {
  if (all) return Object.keys(BENCHES);
  return withParts(named.length > 0 ? named : DEFAULT_BENCHES);
}

/** `client` includes `client-contention`, which can also run alone. */
function withParts(names: readonly string[]): string[] {
  return [...new Set(names.flatMap((name) => (name === 'client' ? [name, 'client-contention'] : [name])))];
}

/** The load tells how much else the machine did. */
function describeMachine(): Record<string, unknown> {
  const [cpu] = cpus();
  const load = Math.round((loadavg()[0] ?? 0) * 100) / 100;
  return { cpu: cpu?.model, cores: cpus().length, node: process.version, load };
}

function print(line: object): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}
