import { BLOCKED_MS } from './apps/incidents.js';
import { NIGHTLY_AT_MS } from './apps/uses.js';
import { Chance } from './chance.js';
import { HOUR, MINUTE } from './clock.js';
import {
  conflictOf,
  type EntryOf,
  LISTS,
  type ListName,
  LOOK_ALIKE_NAMES,
  type Scenario,
  type World,
} from './scenario.js';

/** Entries that all scenarios of a drawn world must have. */
export type Pins = { readonly [List in ListName]?: EntryOf<List> | undefined };

export interface Draw extends Pins {
  readonly seed: number;
  readonly hours: number;
  /** The number of scenarios. */
  readonly locks: number;
}

const FIRST_MS = [5 * MINUTE, 9 * MINUTE] as const;
const AGAIN_MS = [2 * MINUTE, 6 * MINUTE] as const;
/** An incident needs this long to strike and to be judged, so none begins later. */
export const JUDGING_MS = 5 * MINUTE;
/** Added to the time between two incidents. A restart blinds the exporter to every scenario of its world. */
const EXTRA_MS: Partial<Record<EntryOf<'incident'>, number>> = {
  hang: BLOCKED_MS,
  'left-over': BLOCKED_MS,
  restart: 15 * MINUTE,
};

/** The worlds of the published score. Nothing is pinned, and no seed is left out. */
export const SURVEY: readonly Draw[] = Array.from({ length: 16 }, (_, at) => ({
  seed: at + 1,
  hours: 0.5,
  locks: 8,
}));

/** Draws a world. A longer one begins as a shorter one of the same seed does. The pins must go together. */
export function drawWorld(draw: Draw): World {
  const { seed, hours, locks } = draw;
  const chance = new Chance(`world ${seed}`);
  const lengthMs = Math.round(hours * HOUR);
  const redis = chance.pick(LISTS.redis);
  const hasNeighbour = chance.random() < 0.5;
  const lookAlikes = LOOK_ALIKE_NAMES.filter(() => chance.random() < 0.5);
  const scenarios: Scenario[] = [];
  for (let index = 0; index < locks; index += 1)
    scenarios.push(drawScenario(draw, usesAfter(scenarios, draw), lengthMs, chance.of(index)));
  return {
    name: `seed-${seed}`,
    seed,
    lengthMs,
    redis: draw.redis ?? redis,
    hasNeighbour,
    lookAlikes,
    scenarios,
  };
}

/** No use comes twice before each that goes with the pins has come once. */
function usesAfter(earlier: readonly Scenario[], pins: Pins): readonly EntryOf<'use'>[] {
  const pinned = [pins.recipe, pins.connections, pins.incident].filter((entry) => entry !== undefined);
  const possible = pins.use ? [pins.use] : LISTS.use.filter((use) => !conflictOf([use, ...pinned]));
  const unused = possible.filter((use) => earlier.every((scenario) => scenario.use !== use));
  return unused.length > 0 ? unused : possible;
}

function drawScenario(
  pins: Pins,
  uses: readonly EntryOf<'use'>[],
  lengthMs: number,
  chance: Chance,
): Scenario {
  for (;;) {
    const {
      use = chance.pick(LISTS.use),
      recipe = chance.pick(LISTS.recipe),
      connections = chance.pick(LISTS.connections),
      incident = chance.pick(LISTS.incident),
    } = pins;
    if (!uses.includes(use) || conflictOf([use, recipe, connections, incident])) continue;
    const entries = { use, recipe, connections, incident };
    return { ...entries, ...drawHabits(entries, chance), timesMs: drawTimes(entries, lengthMs, chance) };
  }
}

type Entries = Pick<Scenario, 'use' | 'recipe' | 'incident'>;

/** Each habit comes in a quarter of the scenarios that can have it. */
function drawHabits({ use, recipe }: Entries, chance: Chance): Partial<Scenario> {
  const sometimes = () => chance.random() < 0.25;
  const guardsWork = ['mutex', 'try-lock', 'one-of-n', 'varied'].includes(use);
  return {
    ...(guardsWork && sometimes() && { longEvery: chance.between(40, 120) }),
    ...(guardsWork && recipe !== 'watchdog' && sometimes() && { unreleasedLease: 'same-prefix' }),
    ...(['token', 'retries'].includes(recipe) &&
      sometimes() && { checksToken: chance.pick(['plain', 'with-pttl'] as const) }),
  };
}

/** A nightly job has one hold a day, which its incident must meet. */
function drawTimes({ use, incident }: Entries, lengthMs: number, chance: Chance): number[] {
  const isNightly = use === 'nightly';
  const gapMs = () =>
    isNightly ? 24 * HOUR * chance.between(1, 3) : chance.between(...AGAIN_MS) + (EXTRA_MS[incident] ?? 0);
  const timesMs: number[] = [];
  for (
    let atMs = isNightly ? NIGHTLY_AT_MS : chance.between(...FIRST_MS);
    atMs < lengthMs - JUDGING_MS;
    atMs += gapMs()
  )
    timesMs.push(atMs);
  return timesMs;
}
