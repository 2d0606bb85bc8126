import type { Clock } from '../../contract/clock.js';
import type { Deployment } from '../sampler/nodes/deployment.js';
import { ALL_KEYS } from '../sampler/redis-queries/lock-keys.js';
import { FoundLocks } from './found-locks.js';
import { type KeysRead, readAllKeys, sleep } from './read-all-keys.js';

export interface Progress extends KeysRead {
  /** Number of keys that are certainly locks. */
  readonly locks: number;
}

/** Result of a search for locks. */
export interface Discovery extends Progress {
  readonly found: FoundLocks;
  /** The time was up before all keys were read. */
  readonly isCut: boolean;
  readonly tookMs: number;
}

export interface DiscoveryOptions {
  readonly deployment: Pick<Deployment, 'nodes'>;
  readonly clock: Clock;
  readonly deadlineMs: number;
  /** Called after each step. */
  readonly onProgress: (progress: Progress) => void;
}

/** Short locks are free for part of the time, so a Redis with fewer keys than this is scanned several times. */
const FEW_KEYS = 10_000;
const PASSES = 8;
const PAUSE_MS = 250;

/**
 * Reads all keys of Redis until the time is up. Writes nothing.
 * @throws StepFailure when a server does not answer, or refuses
 */
export async function discoverLocks(options: DiscoveryOptions): Promise<Discovery> {
  const { clock, deadlineMs, onProgress } = options;
  const startMs = clock.monoMs();
  const leftMs = () => startMs + deadlineMs - clock.monoMs();
  const found = new FoundLocks();
  const seen = new Set<string>();
  let locks = 0;
  const readOnce = () =>
    readAllKeys({
      ...options,
      deadlineMs: leftMs(),
      lockKeys: ALL_KEYS,
      onKey: (name, live) => {
        if (seen.has(name)) return;
        if (seen.size < FEW_KEYS) seen.add(name);
        if (found.add(name, live)) locks += 1;
      },
      onProgress: (progress) => onProgress({ ...progress, locks }),
    });
  const read = await readOnce();
  for (let pass = 1; pass < PASSES && seen.size < FEW_KEYS && leftMs() > PAUSE_MS; pass += 1) {
    await sleep(clock, PAUSE_MS);
    await readOnce();
  }
  return { ...read, locks, found, tookMs: clock.monoMs() - startMs };
}
