import { drawWorld } from './drawn-world.js';
import { FIXED_SET } from './fixed-set.js';
import { HELP, type Options, readOptions } from './options.js';
import { simulateAll } from './players.js';
import { nameOf, type World } from './scenario.js';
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
    worlds = worldsOf(options);
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\nSee ${COMMAND} --help\n`);
    return 2;
  }
  if (options.help) {
    process.stdout.write(HELP);
    return 0;
  }
  install();
  if (options.draw || options.world) for (const world of worlds) process.stderr.write(worldText(world));
  const onDone = ({ name }: World, { failures }: Score) =>
    process.stderr.write(`${name}: ${new Set(failures.map(idOf)).size} checks fail\n`);
  const score = sumOf(await simulateAll(worlds, { showsLog: options.log, onDone }));
  if (options.update) writeKnownFailures(score.failures);
  const commandOf = (world: string) => `${COMMAND} ${options.draw ? args.join(' ') : `--world ${world}`}`;
  return report(score, options, commandOf);
}

function worldsOf({ world, draw }: Options): readonly World[] {
  if (draw) return [drawWorld(draw)];
  const chosen = FIXED_SET.filter(({ name }) => world === undefined || name === world);
  if (chosen.length === 0)
    throw new Error(`--world must be one of ${FIXED_SET.map(({ name }) => name).join(', ')}`);
  return chosen;
}

function worldText({ name, redis, hasNeighbour, scenarios }: World): string {
  const neighbour = hasNeighbour ? ', beside a neighbour that connects for each request' : '';
  return `${name}: Redis ${redis}${neighbour}\n${scenarios.map((one) => `    ${nameOf(one)}\n`).join('')}`;
}

function report(
  { tally, failures }: Score,
  { world, draw, json }: Options,
  commandOf: (world: string) => string,
): number {
  const known = readKnownFailures().filter((id) => !draw && (!world || id.startsWith(`${world} |`)));
  const { added, fixed } = compareWithKnown(failures, known);
  const differences = [
    ...new Set(added.map((failure) => `${idOf(failure)}: fails; see ${commandOf(failure.world)}`)),
    ...fixed.map((id) => `${id}: passes now; take it off the list with ${COMMAND} --update`),
  ];
  const stories = failuresText(world ? failures : added, commandOf);
  const verdict = draw
    ? []
    : differences.length > 0
      ? differences
      : [`All ${known.length} failed checks are known.`];
  (json ? process.stderr : process.stdout).write(
    `\n${stories}${scoreText(tally)}\n${verdict.map((line) => `${line}\n`).join('')}`,
  );
  if (json) process.stdout.write(`${JSON.stringify({ tally, failures, differences })}\n`);
  return Number(differences.length > 0);
}
