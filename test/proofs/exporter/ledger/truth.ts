import type { Clock } from '../../../../contract/clock.js';
import { lockId, ownerDigest } from '../../../../contract/lock-id.js';
import { DEFAULT_STORE } from '../../../../contract/wire/constants.js';
import type { HeldKeyReading } from '../../../../exporter/sources/client/held-keys.js';
import { START_MS } from '../../../simulation/clock.js';
import type { Client } from '../../../simulation/redis/client.js';
import type { Reply, Words } from '../../../simulation/redis/protocol.js';
import { Server } from '../../../simulation/site/server.js';

/** The leases of the locks, by key. A pause can outlast the first and the last. */
export const LEASES_MS = { 'lock:stock:0': 2000, 'lock:stock:1': 10_000, 'lock:stock:2': 3000 };
export const LOCKS = new Map(Object.keys(LEASES_MS).map((key) => [lockId(DEFAULT_STORE, key), key]));

/** One hold, by the replies of Redis and the pod's own work. Times in ms are those of the story. */
export interface TrueHold {
  readonly owner: string;
  readonly lock: string;
  readonly pod: string;
  readonly server: Master;
  readonly fence: number | undefined;
  readonly grantMs: number;
  readonly grantUs: number;
  readonly leaseMs: number;
  /** The client counts its lease from this time, at which it sent the acquire. */
  askedMs: number;
  renewedMs: number;
  /** The end of the work, or of its pod. It is `grantMs` if the reply to the acquire never came. */
  endMs: number;
  /** When its lease's signal aborted. */
  knewMs: number;
  isReleased?: true;
  isKilled?: true;
}

/** A master with a clock of its own, which records its grants. */
export class Master extends Server {
  readonly id: string;
  readonly #holds: TrueHold[];
  readonly #skewMs: number;

  constructor(clock: Clock, number: number, skewMs: number, holds: TrueHold[]) {
    const wallMs = () => clock.wallMs() + skewMs;
    super({ wallMs, monoMs: () => clock.monoMs(), setTimer: clock.setTimer.bind(clock) }, `s${10 + number}`);
    this.id = String(this.infoFields('server')?.run_id);
    this.#holds = holds;
    this.#skewMs = skewMs;
  }

  /** The time of the story at which this server's clock showed `us`. */
  timeOf(us: number): number {
    return us / 1000 - START_MS - this.#skewMs;
  }

  read(lock: string, serverId: string | null): HeldKeyReading {
    const entry = this.keys.peek(LOCKS.get(lock) ?? '');
    const common = { lock, resource: 'stock', serverUs: this.meter.nowUs(), serverId };
    if (entry === undefined) return { ...common, state: 'gone' };
    return {
      ...common,
      state: 'there',
      owner: ownerDigest(String(entry.value)),
      leftMs: entry.expiresMs - this.nowMs(),
    };
  }

  override execute(client: Client, words: Words): Reply {
    const reply = super.execute(client, words);
    const [outcome, us, fence] = typeof reply === 'string' ? reply.split(' ') : [];
    if (outcome !== 'granted' && outcome !== 'renewed') return reply;
    const [token = '', leaseMs] = words.slice(3 + Number(words[2]));
    const [owner, nowMs] = [ownerDigest(token), this.clock.monoMs()];
    for (const hold of this.#holds) if (hold.owner === owner) hold.renewedMs = nowMs;
    if (outcome === 'granted')
      this.#holds.push({
        owner,
        lock: lockId(DEFAULT_STORE, words[3] ?? ''),
        pod: client.address.split(':')[0] ?? '',
        server: this,
        fence: Number(fence) || undefined,
        grantMs: nowMs,
        grantUs: Number(us),
        leaseMs: Number(leaseMs),
        askedMs: nowMs,
        renewedMs: nowMs,
        endMs: nowMs,
        knewMs: Infinity,
      });
    return reply;
  }
}

/**
 * The holds that were granted while the work of `hold` went on, the first granted first. If an old master granted
 * `hold`, they include the earlier grants of a new master, because no clock shows which came first.
 */
export function othersOf(hold: TrueHold, holds: readonly TrueHold[]): TrueHold[] {
  const place = holds.findLastIndex(({ owner, server }) => owner === hold.owner && server === hold.server);
  return holds.filter(
    ({ owner, lock, server, grantMs }, at) =>
      lock === hold.lock &&
      owner !== hold.owner &&
      (at > place ? grantMs < hold.endMs : server.id > hold.server.id),
  );
}
