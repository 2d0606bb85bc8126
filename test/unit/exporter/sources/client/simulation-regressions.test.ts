import { describe, it } from 'vitest';
import { checkWorld } from '../../../../proofs/exporter/sources/client/world/checks.js';
import {
  type Act,
  type Setting,
  type Step,
  World,
} from '../../../../proofs/exporter/sources/client/world/world.js';
import { seededRandom } from '../../../../support/clocks.js';

const SETTING: Setting = { exporters: 1, ids: 'known' };
/** Chance decides how long each thing takes: some of so many worlds are as the one that was found. */
const SEEDS = 100;

/** Something that the first process does, after so long. */
function later(waitMs: number, act: Act, lock = 0): Step {
  return { waitMs, process: 0, lock, act };
}

describe('regression scenarios from randomised simulation', () => {
  it('the ledger reports nothing false when a process stalls twice while the reply to its release is pending', () => {
    const steps = [
      later(500, 'acquire', 1),
      later(1000, 'settle'),
      later(200, 'stall'),
      later(800, 'stall'),
      later(1500, 'acquire'),
      later(800, 'acquire', 2),
      later(800, 'acquire'),
    ];
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const world = new World(seededRandom(seed), SETTING);
      world.run(steps);
      checkWorld(world, SETTING, () => {});
    }
  });
});
