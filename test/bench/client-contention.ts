import type { ChildHandle } from '../support/processes.js';
import { startRedis } from '../support/redis-server.js';
import type { Tally } from './contender-main.js';
import { CONTENDERS } from './contenders.js';
import { spawnSource } from './spawn-source.js';
import { median, quantile } from './statistics.js';
import { judgeValue, tenths, type ValueResult } from './value-result.js';

const PROCESSES = 10;
const ROUNDS = 3;

/** Limits of the queued lock types, in percent of the plain lock's figures in the same round. */
const QUEUED_BARS = {
  'ours, fair': { grants: 80, commands: 150 },
  'ours, write': { grants: 80, commands: 200 },
} as const;

type Round = readonly Tally[];

/** Ten processes on one key, with each library in turn. Our share of time-outs may not exceed redlock's. */
export async function runContentionBench(): Promise<ValueResult[]> {
  const redis = await startRedis();
  const children: ChildHandle[] = [];
  try {
    while (children.length < PROCESSES) children.push(await startContender(redis.port));
    await Promise.all(children.map(({ stdout }) => stdout.next(/^ready$/)));
    const measured = new Map<string, Round[]>(Object.keys(CONTENDERS).map((name) => [name, []]));
    for (let round = 0; round < ROUNDS; round += 1)
      for (const [name, rounds] of measured)
        rounds.push(await Promise.all(children.map((child) => runRound(child, name))));
    const bar = median((measured.get('redlock') ?? []).map(timeoutPercent));
    const results = [...measured].map(([name, rounds]) =>
      resultOf(name, rounds, name === 'ours' ? bar : null),
    );
    return [...results, ...compareWithPlain(measured)];
  } finally {
    await Promise.all(children.map((child) => child.kill()));
    await redis.stop();
  }
}

function startContender(port: number): Promise<ChildHandle> {
  return spawnSource(new URL('contender-main.ts', import.meta.url), { REDIS_PORT: String(port) });
}

async function runRound(child: ChildHandle, name: string): Promise<Tally> {
  const from = child.stdout.lines.length;
  child.write(`${name}\n`);
  return JSON.parse(await child.stdout.next(/^\{/, { what: `a round with ${name}` }, from));
}

function resultOf(name: string, rounds: readonly Round[], bar: number | null): ValueResult {
  const all = rounds.flat();
  const waitsMs = all.flatMap((tally) => tally.waitsMs);
  const timeouts = total(all, 'timeouts');
  const title = `${PROCESSES} processes on one key: time-outs, ${name}`;
  return judgeValue(
    { bench: 'client-contention', case: title, unit: '% of calls', bar, direction: 'at_most' },
    rounds.map(timeoutPercent),
    {
      calls: waitsMs.length,
      timeouts,
      grantsPerSecond: tenths(total(all, 'grantsPerSecond') / rounds.length),
      p99WaitMs: Math.round(quantile(waitsMs, 0.99)),
      commandsPerGrant: tenths(commandsPerGrant(all)),
    },
  );
}

function compareWithPlain(measured: ReadonlyMap<string, readonly Round[]>): ValueResult[] {
  const plain = measured.get('ours') ?? [];
  const common = { bench: 'client-contention', unit: '% of the plain lock' };
  return Object.entries(QUEUED_BARS).flatMap(([name, bars]) => {
    const percents = (figure: (round: Round) => number) =>
      (measured.get(name) ?? []).map((round, at) => (100 * figure(round)) / figure(plain[at] ?? []));
    return [
      judgeValue(
        { ...common, case: `grants a second, ${name}`, bar: bars.grants, direction: 'at_least' },
        percents((round) => total(round, 'grantsPerSecond')),
      ),
      judgeValue(
        { ...common, case: `commands per grant, ${name}`, bar: bars.commands, direction: 'at_most' },
        percents(commandsPerGrant),
      ),
    ];
  });
}

function commandsPerGrant(round: Round): number {
  const calls = round.flatMap((tally) => tally.waitsMs).length;
  return total(round, 'commands') / (calls - total(round, 'timeouts'));
}

function timeoutPercent(round: Round): number {
  return (100 * total(round, 'timeouts')) / round.flatMap((tally) => tally.waitsMs).length;
}

function total(tallies: Round, field: Exclude<keyof Tally, 'waitsMs'>): number {
  return tallies.reduce((sum, tally) => sum + tally[field], 0);
}
