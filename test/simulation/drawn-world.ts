import { Chance } from './chance.js';
import { HOUR, MINUTE } from './clock.js';
import { conflictOf, type EntryOf, LISTS, type ListName, type Scenario, type World } from './scenario.js';

/** Entries that all scenarios of a drawn world must have. */
export type Pins = { readonly [List in ListName]?: EntryOf<List> | undefined };

export interface Draw extends Pins {
  readonly seed: number;
  readonly hours: number;
  /** The number of scenarios. */
  readonly locks: number;
}

/** The first incident comes after a quarter of an hour or so, and each comes again hours later. */
const FIRST_MS = [12 * MINUTE, 20 * MINUTE] as const;
const AGAIN_MS = [HOUR, 8 * HOUR] as const;

/** Draws a world. A longer one begins as a shorter one of the same seed does. The pins must go together. */
export function drawWorld(draw: Draw): World {
  const { seed, hours, locks } = draw;
  const chance = new Chance(`world ${seed}`);
  const lengthMs = Math.round(hours * HOUR);
  const redis = chance.pick(LISTS.redis);
  const hasNeighbour = chance.random() < 0.5;
  const scenarios: Scenario[] = [];
  for (let index = 0; index < locks; index += 1)
    scenarios.push(drawScenario(draw, usesAfter(scenarios, draw), lengthMs, chance.of(index)));
  return { name: `seed-${seed}`, seed, lengthMs, redis: draw.redis ?? redis, hasNeighbour, scenarios };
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
    const timesMs: number[] = [];
    for (let atMs = chance.between(...FIRST_MS); atMs < lengthMs; atMs += chance.between(...AGAIN_MS))
      timesMs.push(atMs);
    return { use, recipe, connections, incident, timesMs };
  }
}
