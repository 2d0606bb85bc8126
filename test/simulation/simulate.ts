import { alertsOf, STARTER_RULES } from './alerts.js';
import { type Observer, play } from './play.js';
import type { World } from './scenario.js';
import { judge } from './score/judge.js';
import type { Score } from './score/tally.js';

/** Plays a world, lets the shipped rules judge its scrapes, and compares all of that with the truth. */
export async function simulate(world: World, observer?: Observer): Promise<Score> {
  const recording = await play(world, observer);
  return judge(recording, await alertsOf(recording.scrapes, STARTER_RULES));
}
