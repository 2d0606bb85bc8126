import { describe, expect, it } from 'vitest';
import { HOUR } from '../../simulation/clock.js';
import { drawWorld, JUDGING_MS, SURVEY } from '../../simulation/drawn-world.js';
import { FIXED_SET } from '../../simulation/fixed-set.js';
import { readOptions } from '../../simulation/options.js';
import { PAIR_WORLDS } from '../../simulation/pair-worlds.js';
import {
  conflictOf,
  LISTS,
  LOOK_ALIKE_NAMES,
  nameOf,
  RESOURCES,
  type World,
} from '../../simulation/scenario.js';
import { compareWithKnown, readKnownFailures } from '../../simulation/score/known-failures.js';
import { failuresText } from '../../simulation/score/report.js';

const entriesOf = ({ redis, scenarios }: World): string[][] =>
  scenarios.map(({ use, recipe, connections, incident }) => [use, recipe, connections, redis, incident]);

describe('the fixed set of simulation runs ("worlds": lock scenarios that share one Redis and one exporter)', () => {
  it('covers every compatible pair of scenario parameters, and no incompatible pair', () => {
    const rows = PAIR_WORLDS.flatMap(entriesOf);
    const lists: readonly (readonly string[])[] = Object.values(LISTS);
    const pairs = lists.flatMap((list, at) =>
      list.flatMap((one) => lists.slice(at + 1).flatMap((others) => others.map((other) => [one, other]))),
    );
    const occurs = (pair: string[]) => rows.some((row) => pair.every((entry) => row.includes(entry)));
    expect(pairs.filter((pair) => occurs(pair) === Boolean(conflictOf(pair)))).toEqual([]);
  });

  it('has unique run and scenario names, and no run with more scenarios than there are resource names', () => {
    const names = FIXED_SET.flatMap(({ name, scenarios }) =>
      scenarios.map((one) => `${name} | ${nameOf(one)}`),
    );
    expect(new Set(names).size).toBe(names.length);
    expect(new Set(FIXED_SET.map(({ name }) => name)).size).toBe(FIXED_SET.length);
    expect(Math.max(...FIXED_SET.map(({ scenarios }) => scenarios.length))).toBeLessThanOrEqual(
      RESOURCES.length,
    );
  });

  it('has no scenario with conflicting parameters', () => {
    expect(FIXED_SET.flatMap(entriesOf).flatMap((row) => conflictOf(row) ?? [])).toEqual([]);
  });

  it('lists no known failure for a control run, the healthy counterpart of a run with a fault', () => {
    expect(readKnownFailures().filter((id) => id.includes('-control |'))).toEqual([]);
  });
});

describe('the simulation’s comparison with known failures', () => {
  const failure = (check: string) => ({
    world: 'quiet',
    scenario: 'store',
    check,
    story: ['0:01:00.000  it fires'],
  });

  it('reports new failures, and known failures that now pass', () => {
    const known = ['quiet | store | old', 'quiet | store | fixed'];
    expect(compareWithKnown([failure('old'), failure('old'), failure('new')], known)).toEqual({
      added: [failure('new')],
      fixed: ['quiet | store | fixed'],
    });
  });

  it('prints a repeated failure once, with its timeline and the command that reproduces it', () => {
    expect(failuresText([failure('new'), failure('new')], (world) => `simulate ${world}`)).toBe(
      'quiet | store | new (2 times)\n    0:01:00.000  it fires\n    repeat: simulate quiet\n\n',
    );
  });
});

describe('a randomly generated simulation run', () => {
  it('has no scenario with conflicting parameters, and keeps the pinned parameters', () => {
    const worlds = Array.from({ length: 50 }, (_, seed) =>
      drawWorld({ seed, hours: 1, locks: 16, use: 'leader' }),
    );
    expect(worlds.flatMap(entriesOf).filter((row) => conflictOf(row) || row[0] !== 'leader')).toEqual([]);
    expect(new Set(worlds.map(({ redis }) => redis)).size).toBe(LISTS.redis.length);
  });

  it('covers every kind of lock use when it has eight locks, and can be generated with any two compatible parameters pinned', () => {
    const usesOf = (pins: object) =>
      drawWorld({ seed: 1, hours: 1, locks: 8, ...pins }).scenarios.map(({ use }) => use);
    expect(usesOf({ incident: 'deploy' }).sort()).toEqual([...LISTS.use].sort());
    for (const recipe of LISTS.recipe)
      for (const connections of LISTS.connections)
        for (const incident of LISTS.incident)
          for (const pins of [
            { recipe, connections },
            { recipe, incident },
            { connections, incident },
          ])
            if (!conflictOf(Object.values(pins))) expect(usesOf(pins)).toHaveLength(8);
  });

  it('has the same first day whatever its length, and repeats its incidents', () => {
    const [day, week] = [24, 168].map((hours) => drawWorld({ seed: 7, hours, locks: 3 }).scenarios);
    const firstDay = week?.map((one) => ({
      ...one,
      timesMs: one.timesMs.filter((ms) => ms < 24 * HOUR - JUDGING_MS),
    }));
    expect(firstDay).toEqual(day);
    expect(day?.every(({ use, timesMs }) => use === 'nightly' || timesMs.length >= 60)).toBe(true);
  });
});

it('the simulation runs behind the published score cover every scenario parameter, every kind of lock-like data and every usage pattern', () => {
  const worlds = SURVEY.map(drawWorld);
  expect(new Set(worlds.flatMap(entriesOf).flat())).toEqual(new Set(Object.values(LISTS).flat()));
  expect(new Set(worlds.flatMap(({ lookAlikes }) => lookAlikes))).toEqual(new Set(LOOK_ALIKE_NAMES));
  expect(worlds.flatMap(({ scenarios }) => scenarios.flatMap(Object.keys))).toEqual(
    expect.arrayContaining(['longEvery', 'unreleasedLease', 'checksToken']),
  );
});

it.each([
  ['--hours 1,5', '--hours must be a number from 0.1 to 744'],
  ['--hours 9999', '--hours must be a number from 0.1 to 744'],
  ['--seed abc', '--seed must be a whole number'],
  ['--locks 17', '--locks must be a whole number from 1 to 16'],
  ['--use lock', '--use must be one of mutex, try-lock'],
  ['--use leader --incident hang', 'leader and hang do not go together: a leader has a short lease'],
  ['--world hours-later --seed 2', '--world plays a world of the fixed set'],
  ['--update --seed 2', '--update is for the fixed set'],
  ['--survey --redis quiet', '--survey plays a fixed list of seeds'],
  ['--survey --update', '--update is for the fixed set'],
  ['--days 7', "Unknown option '--days'"],
])('the simulate command rejects "%s" and says why', (args, message) => {
  expect(() => readOptions(args.split(' '))).toThrow(message);
});
