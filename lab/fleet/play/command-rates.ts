import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandRates } from '../day.js';
import { HUB_HOST } from './network.js';
import { REDIS_PORT } from './servers.js';

const SECONDS = 15;

/** Counts the commands that MONITOR shows. Call it after the day, because its load could change the trace. */
export async function measureCommandRates(host: string): Promise<CommandRates> {
  const counts = { exporter: 0, others: 0 };
  let sender: keyof CommandRates = 'others';
  const socket = connect(REDIS_PORT, host);
  socket.write('MONITOR\r\n');
  createInterface(socket).on('line', (line) => {
    const client = /^\S+ \[\d+ ([^:\]]+)/.exec(line)?.[1];
    if (client === undefined) return;
    // The commands of a script follow the call of that script.
    if (client !== 'lua') sender = client === HUB_HOST ? 'exporter' : 'others';
    counts[sender] += 1;
  });
  await sleep(SECONDS * 1000);
  socket.destroy();
  return { exporter: counts.exporter / SECONDS, others: counts.others / SECONDS };
}
