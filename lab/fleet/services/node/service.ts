// The protocol, as both Node.js services speak it.
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Command, Report, Result, Task } from '../protocol.js';

/** Options with which ioredis finds the master. */
export const MASTER = {
  name: 'fleet',
  sentinels: (process.env.SENTINELS ?? '').split(',').map((address) => {
    const [host = '', port] = address.split(':');
    return { host, port: Number(port) };
  }),
};

/** Writes synchronously, because the process may be blocked or killed next. */
export function report(
  { resource, key, label }: Task,
  call: Report['call'],
  result: Result,
  fromMs = Date.now(),
): void {
  const line: Report = { resource, key, label, call, result, fromMs, atMs: Date.now() };
  writeSync(1, `${JSON.stringify(line)}\n`);
}

/** Starts to read commands. The result shows whether the ordinary work is suspended. */
export function serve(hold: (task: Task) => Promise<void>, drain: () => Promise<void>): { isIdle: boolean } {
  const state = { isIdle: false };
  // The libraries' own timers reject during a failover.
  process.on('unhandledRejection', (error) => console.error(error));
  process.on('SIGTERM', () => {
    state.isIdle = true;
    void drain().then(() => process.exit(0));
  });
  createInterface(process.stdin).on('line', (line) => {
    const command = JSON.parse(line) as Command;
    if (command.action === 'hold') void hold(command);
    else state.isIdle = command.action === 'idle';
  });
  writeSync(1, 'ready\n');
  return state;
}
