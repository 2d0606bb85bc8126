import { timeText } from './clock.js';
import { drawWorld } from './drawn-world.js';
import { FIXED_SET, LONG_WORLDS } from './fixed-set.js';
import { HELP, type Options, readOptions } from './options.js';
import { simulateAll } from './players.js';
import type { World } from './scenario.js';
import { compareWithKnown, readKnownFailures, writeKnownFailures } from './score/known-failures.js';
import { failuresText, scoreText } from './score/report.js';
import { idOf, type Score, sumOf } from './score/tally.js';

const COMMAND = 'npm run simulate --';

/**
 * Runs `npm run simulate`. Returns 1 if the fixed set differs from its known failures or a drawn world has any failure,
 * and 2 for wrong arguments.
 * @param install called once the arguments are known to be right
 */
export async function main(args: readonly string[], install: () => void): Promise<number> {
  let options: Options;
  let worlds: readonly World[];
  try {
    options = readOptions(args);
    worlds = worldsOf(options).map((world) => withEmitter(world, options));
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\nSee ${COMMAND} --help\n`);
    return 2;
  }
  if (options.help) {
    process.stdout.write(HELP);
    return 0;
  }
  install();
  if (worlds.length === 1) for (const world of worlds) process.stderr.write(worldText(world));
  const onDone = ({ name }: World, { failures }: Score) =>
    process.stderr.write(`${name}: done; failed checks: ${new Set(failures.map(idOf)).size}\n`);
  const score = sumOf(await simulateAll(worlds, { showsLog: options.log, onDone }));
  if (options.update)
    writeKnownFailures(
      score.failures,
      readKnownFailures().filter((id) => !isOfPlayed(id, options)),
    );
  return report(score, options, (world) => `${COMMAND} ${argumentsOf(world, options)}`);
}

/** The arguments that play one world again. */
function argumentsOf(world: string, { draws, emitter }: Options): string {
  const draw = draws?.find((one) => drawWorld(one).name === world);
  return Object.entries({ ...(draw ?? { world }), emitter })
    .flatMap(([name, value]) => (value === undefined ? [] : `--${name} ${value}`))
    .join(' ');
}

function worldsOf({ world, draws }: Options): readonly World[] {
  if (draws) return draws.map(drawWorld);
  if (world === undefined) return FIXED_SET;
  const all = [...FIXED_SET, ...LONG_WORLDS];
  const chosen = all.filter(({ name }) => name === world);
  if (chosen.length === 0)
    throw new Error(`--world must be one of ${all.map(({ name }) => name).join(', ')}`);
  return chosen;
}

function withEmitter(world: World, { emitter }: Options): World {
  const scenarios = world.scenarios.map((one) =>
    emitter && one.recipe === 'our-client' ? { ...one, emitter } : one,
  );
  return { ...world, scenarios };
}

function worldText({ name, redis, cache, hasNeighbour, lookAlikes = [], scenarios }: World): string {
  const neighbour = hasNeighbour ? ', beside a neighbour that connects for each request' : '';
  const settings = (values: object = {}) =>
    Object.entries(values)
      .map(([key, value]) => `, ${key} ${value}`)
      .join('');
  const lines = scenarios.map(({ use, recipe, connections, incident, timesMs, ...habits }) => {
    const times = [...timesMs.slice(0, 3).map(timeText), ...(timesMs.length > 3 ? ['…'] : [])].join(', ');
    const when =
      incident === 'none'
        ? ''
        : ` ${times ? `from ${times}` : 'never happens, because the world ends too early'}`;
    return `    ${use}, recipe ${recipe}, connections ${connections}${settings(habits)}, incident ${incident}${when}\n`;
  });
  return `${name}: Redis ${redis}${settings(cache)}${neighbour}${lookAlikes.map((one) => `, with ${one}`).join('')}\n${lines.join('')}`;
}

function isOfPlayed(id: string, { world }: Options): boolean {
  return world === undefined || id.startsWith(`${world} |`);
}

function report({ tally, failures }: Score, options: Options, commandOf: (world: string) => string): number {
  const { world, draws, json } = options;
  const known = draws ? [] : readKnownFailures().filter((id) => isOfPlayed(id, options));
  const { added, fixed } = compareWithKnown(failures, known);
  const update = (id: string) => `${commandOf(id.split(' ')[0] ?? '')} --update`;
  const differences = draws
    ? []
    : [
        ...new Set(
          added.map(idOf).map((id) => `${id}: a new failure. Fix it, or list it with ${update(id)}`),
        ),
        ...fixed.map((id) => `${id}: passes now. Take it off the list with ${update(id)}`),
      ];
  const summary = draws
    ? []
    : [...differences, `Known failures: ${known.length - fixed.length}. Differences: ${differences.length}.`];
  const stories = failuresText(world ? failures : added, commandOf);
  const text = `\n${stories}${scoreText(tally)}\n${summary.map((line) => `${line}\n`).join('')}`;
  (json ? process.stderr : process.stdout).write(text);
  if (json) process.stdout.write(`${JSON.stringify({ tally, failures, differences })}\n`);
  return Number(added.length + fixed.length > 0);
}
