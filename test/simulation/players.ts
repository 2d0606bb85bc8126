import { type ChildProcess, fork } from 'node:child_process';
import { availableParallelism, constants } from 'node:os';
import { makeTempDir } from '../support/temp-dir.js';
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
  const startPlayer = playerStarter();
  const work = async () => {
    const player = startPlayer();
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

/** The players and their files end with this process, also at a signal. */
function playerStarter(): () => ChildProcess {
  const players: ChildProcess[] = [];
  const dir = makeTempDir('simulation');
  process.once('exit', () => {
    for (const player of players) player.kill();
    dir.remove();
  });
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => process.exit(128 + constants.signals[signal]));
  return () => {
    // With a large young generation, less time goes into collecting garbage.
    const execArgv = ['--max-semi-space-size=64'];
    const player = fork(PLAYER, {
      serialization: 'advanced',
      execArgv,
      env: { ...process.env, RLX_TEST_DIR: dir.path },
    });
    players.push(player);
    return player;
  };
}
