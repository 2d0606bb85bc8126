import { type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export class Interrupted extends Error {}

/**
 * Runs a command with its output on standard error, and returns whether it succeeded.
 *
 * @throws Interrupted after a signal, once the command has got the signal too and has exited
 */
export async function run(command: readonly string[], options: SpawnOptions): Promise<boolean> {
  const child = spawn('setpriv', ['--pdeathsig', 'TERM', '--', ...command], {
    ...options,
    stdio: ['ignore', 2, 2],
  });
  let isInterrupted = false;
  const forward = (signal: NodeJS.Signals) => {
    isInterrupted = true;
    child.kill(signal);
  };
  for (const signal of SIGNALS) process.on(signal, forward);
  const [status] = await once(child, 'exit');
  if (isInterrupted) throw new Interrupted('Interrupted.');
  for (const signal of SIGNALS) process.off(signal, forward);
  return status === 0;
}
