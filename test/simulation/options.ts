import { parseArgs } from 'node:util';
import { type Draw, SURVEY } from './drawn-world.js';
import { FIXED_SET, LONG_WORLDS } from './fixed-set.js';
import { conflictOf, EMITTER_STATES, type EmitterState, LISTS, RESOURCES } from './scenario.js';

export const HELP = `Plays the real exporter and the shipped rules against a model of Redis, and prints the score.

npm run simulate                          the fixed set, compared with its list of known failures
npm run simulate -- --world NAME          one world of it, with the story of each failure
npm run simulate -- --seed N --hours H    a random world, drawn from the seed
npm run simulate -- --survey              the seeds 1 to ${SURVEY.length}, whose score the manual gives

  --update      rewrites the list of known failures, for the worlds that were played
  --emitter E   of our client in all scenarios: ${EMITTER_STATES.join(', ')}
  --log         prints the exporter's log too
  --json        prints raw counts and failures as JSON; use it with npm run -s

A drawn world has these options too. What is not given is drawn.
  --seed N      default 1
  --hours H     default 1; incidents begin after 5 to 9 minutes, and come every few minutes
  --locks N     scenarios, 1 to ${RESOURCES.length}; default 3
${Object.entries(LISTS)
  .map(([list, entries]) => `  ${`--${list}`.padEnd(14)}${entries.join(', ')}`)
  .join('\n')}

The worlds of the fixed set:
${FIXED_SET.map(({ name }) => `  ${name}\n`).join('')}
Longer worlds, which only --world plays:
${LONG_WORLDS.map(({ name }) => `  ${name}\n`).join('')}`;

export interface Options {
  readonly world: string | undefined;
  /** Undefined for the fixed set. */
  readonly draws: readonly Draw[] | undefined;
  readonly emitter: EmitterState | undefined;
  readonly update: boolean;
  readonly log: boolean;
  readonly json: boolean;
  readonly help: boolean;
}

const TEXT = { type: 'string' } as const;
const SWITCH = { type: 'boolean', default: false } as const;
const DRAW_OPTIONS = {
  seed: TEXT,
  hours: TEXT,
  locks: TEXT,
  use: TEXT,
  recipe: TEXT,
  connections: TEXT,
  redis: TEXT,
  incident: TEXT,
};
/** A month. The truth and the scrapes of a run stay in memory. */
const MAX_HOURS = 744;

/** @throws Error that says what to change */
export function readOptions(args: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...args],
    options: {
      ...DRAW_OPTIONS,
      world: TEXT,
      emitter: TEXT,
      survey: SWITCH,
      update: SWITCH,
      log: SWITCH,
      json: SWITCH,
      help: { ...SWITCH, short: 'h' },
    },
  });
  const { world, survey, update, log, json, help, emitter: state, ...drawn } = values;
  const emitter = EMITTER_STATES.find((one) => one === state);
  if (emitter !== state) throw new Error(`--emitter must be one of ${EMITTER_STATES.join(', ')}`);
  if (update && emitter) throw new Error('--update is for the fixed set as it is, without --emitter');
  const isDrawn = Object.keys(drawn).length > 0;
  if (world !== undefined && isDrawn)
    throw new Error('--world plays a world of the fixed set, which cannot be changed');
  if (survey && (isDrawn || world !== undefined))
    throw new Error('--survey plays a fixed list of seeds, which cannot be changed');
  if (update && (isDrawn || survey))
    throw new Error('--update is for the fixed set; a drawn world has no known failures');
  const one = isDrawn ? [readDraw(drawn)] : undefined;
  return { world, emitter, update, log, json, help, draws: survey ? SURVEY : one };
}

function readDraw(given: Readonly<Partial<Record<keyof typeof DRAW_OPTIONS, string>>>): Draw {
  const numberOf = (name: 'seed' | 'hours' | 'locks', otherwise: number, least: number, most: number) => {
    const text = given[name] ?? String(otherwise);
    const [pattern, kind] = name === 'hours' ? [/^\d*\.?\d+$/, 'a number'] : [/^\d+$/, 'a whole number'];
    if (pattern.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new Error(`--${name} must be ${kind} from ${least} to ${most}`);
  };
  const entryOf = <List extends keyof typeof LISTS>(list: List) => {
    const entries: readonly (typeof LISTS)[List][number][] = LISTS[list];
    const entry = entries.find((one) => one === given[list]);
    if (entry === given[list]) return entry;
    throw new Error(`--${list} must be one of ${entries.join(', ')}`);
  };
  const pins = {
    use: entryOf('use'),
    recipe: entryOf('recipe'),
    connections: entryOf('connections'),
    redis: entryOf('redis'),
    incident: entryOf('incident'),
  };
  const conflict = conflictOf(Object.values(pins).filter((entry) => entry !== undefined));
  if (conflict) throw new Error(conflict);
  return {
    ...pins,
    seed: numberOf('seed', 1, 0, 2 ** 32),
    hours: numberOf('hours', 1, 0.1, MAX_HOURS),
    locks: numberOf('locks', 3, 1, RESOURCES.length),
  };
}
