import { MINUTE, SECOND } from '../clock.js';
import type { EntryOf } from '../scenario.js';
import type { Application } from './application.js';
import type { Hold } from './truth.js';
import type { Worker } from './worker.js';

interface Incident {
  /** Replaces the work of one hold. @param workMs how long that would have taken */
  readonly strike?: (worker: Worker, hold: Hold, workMs: number) => Promise<void>;
  /** Happens to the whole application. */
  readonly happen?: (app: Application) => Promise<void>;
  /** The lease of the application, because the lock must outlast the incident. */
  readonly leaseMs?: number;
}

const OPERATOR_HOST = '10.0.0.4';
export const BLOCKED_MS = 9 * MINUTE;

export const INCIDENTS: Readonly<Record<EntryOf<'incident'>, Incident>> = {
  none: {},
  // The world restarts its exporter.
  restart: {},
  deploy: { happen: (app) => app.deploy() },
  killed: { strike: kill },
  // The work ends 2 to 60 seconds after the lease. A watchdog fails only if the whole process stands still.
  late: {
    strike: ({ app, process, chance }, hold) => {
      const forMs =
        hold.leaseEndMs - process.monoMs() + chance.spread(2 * SECOND, app.scenario.lateMs ?? MINUTE);
      if (app.recipe.watchdogLeaseMs) process.pause(forMs);
      return process.sleep(forMs);
    },
  },
  // A person deletes the lock of a living holder.
  forced: {
    strike: async ({ app, process }, hold) => {
      await process.sleep(SECOND);
      deleteByHand(app, hold);
      await process.sleep(2 * SECOND);
    },
  },
  // The holder lives and keeps its lock, but its work stands still.
  hang: { leaseMs: 20 * MINUTE, strike: ({ process }) => process.sleep(BLOCKED_MS) },
  // The lock of a killed holder stays until a person deletes it.
  'left-over': {
    leaseMs: 20 * MINUTE,
    strike: (worker, hold, workMs) => {
      worker.app.server.clock.setTimer(() => deleteByHand(worker.app, hold), BLOCKED_MS);
      return kill(worker, hold, workMs);
    },
  },
};

async function kill({ app, process }: Worker, _hold: Hold, workMs: number): Promise<void> {
  await process.sleep(workMs / 2);
  app.kill(process);
  await process.sleep(0);
}

function deleteByHand({ server }: Application, { key }: Hold): void {
  const client = server.connect(OPERATOR_HOST);
  server.execute(client, ['DEL', key]);
  server.clock.setTimer(() => server.disconnect(client), 5);
}
