import { parseArgs } from 'node:util';
import { closest } from 'fastest-levenshtein';
import type { NamedScenario } from '../harness/scenario.js';

/** Scenarios mostly wait for leases and for Prometheus, so more of them can run than there are cores. */
const DEFAULT_JOBS = 6;

export const USAGE = `Usage: npm run lab -- [SCENARIO…] [options]

Breaks locks on purpose, on servers of its own, and checks what client, exporter and alerts show.
Without names it runs all scenarios.

  --list        list the scenarios
  --json        print JSON; with "npm run --silent lab" the output has nothing else
  --jobs COUNT  scenarios that run at the same time (default: ${DEFAULT_JOBS})
  --write-docs  write the results to lab/experiments.md, and to lab/results.json, which git ignores
  --help        print this text

Exit status: 0 when all passed, 1 when one failed, 2 for a wrong command line.`;

/** The command line. */
export interface Options {
  readonly scenarios: readonly NamedScenario[];
  readonly jobs: number;
  readonly list: boolean;
  readonly json: boolean;
  readonly writeDocs: boolean;
  readonly help: boolean;
}

/** @throws Error that says what to change */
export function readOptions(args: string[], all: readonly NamedScenario[]): Options {
  const flag = { type: 'boolean', default: false } as const;
  const count = { type: 'string', default: String(DEFAULT_JOBS) } as const;
  const options = { list: flag, json: flag, help: flag, 'write-docs': flag, jobs: count };
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const { jobs, 'write-docs': writeDocs, ...flags } = values;
  if (!/^[1-9]\d*$/.test(jobs)) throw new Error(`--jobs needs a whole number from 1, not "${jobs}".`);
  if (writeDocs && positionals.length > 0)
    throw new Error('--write-docs runs all scenarios: leave out the names.');
  const named = [...new Set(positionals)].map((name) => findScenario(name, all));
  return { ...flags, writeDocs, jobs: Number(jobs), scenarios: named.length > 0 ? named : all };
}

function findScenario(name: string, all: readonly NamedScenario[]): NamedScenario {
  const found = all.find((scenario) => scenario.name === name);
  if (found) return found;
  const names = all.map((scenario) => scenario.name);
  const similar = names.find((other) => other.includes(name)) ?? closest(name, names);
  throw new Error(`There is no scenario "${name}". Did you mean ${similar}?`);
}
