import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import type * as today from '../../../client/index.js';
import type { Random } from '../../../contract/clock.js';
import type { LockType } from '../../support/lock-types.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { BUSY_AT_ONCE, duringSlowScript } from '../../support/slow-script.js';
import { waitFor } from '../../support/wait-for.js';

/** Each lock type, and the types that exclude it on the same key. */
export const RIVALS: Record<LockType, readonly LockType[]> = {
  plain: ['plain'],
  reentrant: ['reentrant', 'plain'],
  multi: ['multi', 'plain'],
  fair: ['fair', 'plain'],
  read: ['write', 'plain'],
  write: ['write', 'read', 'plain'],
  // A lock on one master does not exclude a majority of three.
  redlock: ['redlock'],
};

export const VERSIONS = ['current', 'released'] as const;

export type Version = (typeof VERSIONS)[number];

/** A lease that does not end by itself. */
export const LONG_MS = 600_000;
/** Above the life of a released lock's fence key, and far below that of an unreleased one. */
const SHORT_LIFE_MS = 60_000;

const SKIP_SHORT_LIFE = `
if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
for at = 2, #KEYS do
  local left = redis.call('PTTL', KEYS[at])
  if left >= 0 and left <= ${SHORT_LIFE_MS} then redis.call('DEL', KEYS[at]) end
end
return 1`;

export const fenceKeyOf = (key: string) => `redis-lock-fence:{${key}}`;
export const canHoldAtLeast = (type: LockType) => type !== 'multi';

export function pick<Item>(random: Random, items: readonly Item[]): Item {
  return items[Math.floor(random() * items.length)] as Item;
}

/** One database on three Redis servers, and the released client. All lock types but Redlock use only the first server. */
export class Site {
  /** Undisturbed connections, one to each server. */
  readonly admins: readonly Redis[];
  readonly #waitingWorks: (() => Promise<void>)[] = [];
  #lastScript: Promise<unknown> = Promise.resolve();

  private constructor(
    readonly servers: readonly RedisServer[],
    readonly released: typeof today,
    readonly db: number,
  ) {
    this.admins = servers.map((server) => server.client({ db }));
  }

  static async start(released: typeof today, db: number): Promise<Site> {
    const start = () => startRedis({ args: BUSY_AT_ONCE });
    return new Site([await start(), await start(), await start()], released, db);
  }

  /**
   * Runs `work` while a slow script makes the first server reply BUSY. Callers share a script.
   * @param calmMs time without a script before this one
   */
  duringSlowScript(work: () => Promise<void>, calmMs = 0): Promise<unknown> {
    const run = async () => {
      await sleep(calmMs);
      const works = this.#waitingWorks.splice(0);
      await duringSlowScript(this.servers[0] as RedisServer, () => Promise.all(works.map((one) => one())));
    };
    if (this.#waitingWorks.push(work) === 1) this.#lastScript = this.#lastScript.then(run);
    return this.#lastScript;
  }

  /** The keys that are in another database than the site's, as lines of INFO. */
  async strayKeys(): Promise<string[]> {
    const infos = await this.onAll((redis) => redis.info('keyspace'));
    return infos
      .flatMap((info) => info.match(/^db\d+:.*/gm) ?? [])
      .filter((line) => !line.startsWith(`db${this.db}:`));
  }

  onAll<Result>(command: (redis: Redis) => Promise<Result>): Promise<Result[]> {
    return Promise.all(this.admins.map(command));
  }

  /** Waits until the lock is free, and deletes its keys that would expire within the short life of a fence. */
  async skipShortLife(key: string): Promise<void> {
    const keys = [key, fenceKeyOf(key), `redis-lock-fence:sharers:{${key}}`];
    await this.onAll((redis) =>
      waitFor(() => redis.eval(SKIP_SHORT_LIFE, keys.length, ...keys), { what: `${key} to be free` }),
    );
  }

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.stop()));
  }
}
