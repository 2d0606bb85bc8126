import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import type { World } from './scenario.js';
import type { Score } from './score/tally.js';

const PLAYER = new URL('./player.mjs', import.meta.url);

interface PlayOptions {
  /** Writes the exporter's log to standard error. */
  readonly showsLog: boolean;
  readonly onDone: (world: World, score: Score) => void;
}

/** Simulates the worlds in a process for each core. Returns their scores in the same order. */
export async function simulateAll(worlds: readonly World[], options: PlayOptions): Promise<Score[]> {
  const scores = new Map<World, Score>();
  const waiting = worlds.toSorted((a, b) => b.lengthMs - a.lengthMs);
  const work = async () => {
    // A large young generation saves a tenth of the time.
    const player = fork(PLAYER, { serialization: 'advanced', execArgv: ['--max-semi-space-size=64'] });
    for (let world = waiting.shift(); world; world = waiting.shift()) {
      const { name } = world;
      const score = await new Promise<Score>((resolve, reject) => {
        player
          .removeAllListeners('exit')
          .once('exit', () => reject(new Error(`The world ${name} has crashed`)));
        player.once('message', resolve).send({ world, showsLog: options.showsLog });
      });
      scores.set(world, score);
      options.onDone(world, score);
    }
    player.disconnect();
  };
  await Promise.all(Array.from({ length: Math.min(worlds.length, availableParallelism()) }, work));
  return worlds.flatMap((world) => scores.get(world) ?? []);
}
