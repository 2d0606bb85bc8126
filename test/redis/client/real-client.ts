import {
  createLockConnection,
  LockClient,
  type LockClientOptions,
  type LockConnection,
} from '../../../client/index.js';
import { EventLog } from '../../unit/client/lock-bench.js';

const open: { client: LockClient; disconnect: () => void; timeoutMs: number }[] = [];

/** A lock client on a real Redis, with a log of its events. Closed by {@link closeClients}. */
export function realClient(
  at: { port: number } | { redis: LockConnection },
  options: Partial<LockClientOptions> = {},
) {
  const { redis, disconnect } = 'redis' in at ? { ...at, disconnect: () => {} } : connectTo(at.port, options);
  const log = new EventLog();
  const client = new LockClient({ redis, emitter: log, onWarning: () => {}, ...options });
  // A test's clock would never reach the end of a wait for a lease that was left.
  open.push({ client, disconnect, timeoutMs: options.clock ? 0 : 200 });
  return { client, redis, log };
}

/** Ends what {@link realClient} made. */
export async function closeClients(): Promise<void> {
  for (const { client, disconnect, timeoutMs } of open.splice(0)) {
    await client.close({ workMs: 0, timeoutMs });
    disconnect();
  }
}

function connectTo(port: number, { commandTimeoutMs = 1000 }: Partial<LockClientOptions>) {
  const redis: LockConnection & { disconnect(): void } = createLockConnection({
    host: '127.0.0.1',
    port,
    commandTimeoutMs,
    onError: () => {},
  });
  return { redis, disconnect: () => redis.disconnect() };
}

/** Keeps the event loop busy, as a long synchronous computation or a debugger does. */
export function stall(ms: number): void {
  const endMs = performance.now() + ms;
  while (performance.now() < endMs);
}

/** The number of commands of one name that the server has carried out. */
export function callsOf(stats: string, command: string): number {
  return Number(new RegExp(`cmdstat_${command}:calls=(\\d+)`).exec(stats)?.[1] ?? 0);
}
