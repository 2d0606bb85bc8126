import type { Lease } from '../../../client/index.js';
import { sleep } from '../../../exporter/model/sleep.js';
import type { Chance } from '../../simulation/chance.js';
import { MINUTE, SECOND } from '../../simulation/clock.js';
import type { Server } from '../../simulation/site/server.js';
import type { Site } from '../../simulation/site/site.js';
import type { Pod } from '../pod.js';

interface Use {
  readonly team: string;
  readonly leaseMs: number;
  readonly watchdog?: true;
  /** The shortest and the longest work. */
  readonly workMs: readonly [number, number];
  /** The mean time between two calls, of all pods together. */
  readonly gapMs: number;
  /** The number of keys for which callers wait. Default: the calls take turns through so many that they do not meet. */
  readonly keys?: number;
  /** The work stops when its lease's signal aborts. */
  readonly stops?: true;
  /** The work ends with a read from the same Redis, for which it waits as long as it takes. */
  readonly readsRedis?: true;
}

const ROTATING_KEYS = 100;
const QUICK_MS = [10, 50] as const;

/** Locks that are healthy while Redis is, by resource. */
export const USES: Readonly<Record<string, Use>> = {
  order: {
    team: 'shop',
    leaseMs: 3 * SECOND,
    watchdog: true,
    workMs: [2 * SECOND, 20 * SECOND],
    gapMs: 4 * SECOND,
    stops: true,
  },
  stock: { team: 'shop', leaseMs: 5 * SECOND, workMs: [500, 3 * SECOND], gapMs: 5 * SECOND, keys: 5 },
  cart: { team: 'shop', leaseMs: 2 * SECOND, workMs: [300, SECOND], gapMs: 4 * SECOND, readsRedis: true },
  invoice: {
    team: 'billing',
    leaseMs: 2 * SECOND,
    watchdog: true,
    workMs: [5 * SECOND, 40 * SECOND],
    gapMs: 8 * SECOND,
  },
  payout: {
    team: 'billing',
    leaseMs: 10 * SECOND,
    watchdog: true,
    workMs: [10 * SECOND, MINUTE],
    gapMs: 10 * SECOND,
    stops: true,
  },
  refund: { team: 'billing', leaseMs: 30 * SECOND, workMs: [5 * SECOND, 20 * SECOND], gapMs: 10 * SECOND },
  ledger: {
    team: 'billing',
    leaseMs: 30 * SECOND,
    watchdog: true,
    workMs: [MINUTE, 2 * MINUTE],
    gapMs: 30 * SECOND,
  },
};

/** The third team has problems of its own after each outage: one run of slow work, and a key that stays blocked. */
export const OTHER_TEAM = 'reports';
export const SLOW = 'report';
export const BLOCKED = 'export';
const SLOW_USE: Use = {
  team: OTHER_TEAM,
  leaseMs: 5 * SECOND,
  workMs: [6 * SECOND, 20 * SECOND],
  gapMs: Infinity,
};
const BLOCKED_USE: Use = {
  team: OTHER_TEAM,
  leaseMs: 5 * SECOND,
  workMs: QUICK_MS,
  gapMs: 8 * SECOND,
  keys: 1,
};

export const SETTINGS = JSON.stringify({
  team: 'platform',
  resources: Object.fromEntries(
    Object.entries({ ...USES, [SLOW]: SLOW_USE, [BLOCKED]: BLOCKED_USE }).map(([name, { team }]) => [
      name,
      { team },
    ]),
  ),
});

/** What really happened, by the pods and by Redis's keys. No exporter contributes to it. */
export interface Truth {
  /** Resources in which a call ended with a lost lock, or work ended while the master in use no longer had its key. */
  readonly lost: Set<string>;
  /** Resources in which Redis crashed under running work, and was still down at its end. A page for that is optional. */
  readonly crashedUnder: Set<string>;
  /** Resources in which two holders worked under one key at the same time. */
  readonly overlapped: Set<string>;
  /** Resources in which a fixed lease ran out while its work waited for Redis. */
  readonly waitedForRedis: Set<string>;
  /** By resource, the last time at which a call got no lock. */
  readonly lastFailureMs: Map<string, number>;
}

/** Sends calls to the pods at random times, and records the truth. */
export class Traffic {
  readonly truth: Truth = {
    lost: new Set(),
    crashedUnder: new Set(),
    overlapped: new Set(),
    waitedForRedis: new Set(),
    lastFailureMs: new Map(),
  };
  readonly #site: Site;
  readonly #pods: readonly Pod[];
  readonly #chance: Chance;
  readonly #masterInUse: () => Server;
  /** The keys of running work. */
  readonly #working: string[] = [];
  #isQuick = false;

  constructor(site: Site, pods: readonly Pod[], chance: Chance, masterInUse: () => Server) {
    this.#site = site;
    this.#masterInUse = masterInUse;
    this.#pods = pods;
    this.#chance = chance;
  }

  start(): void {
    for (const [resource, use] of Object.entries({ ...USES, [BLOCKED]: BLOCKED_USE }))
      void this.#repeat(resource, use);
  }

  /** Calls go on at the same rate, but their work is short. Renewals take most of the time of this test. */
  shortenWork(): void {
    this.#isQuick = true;
  }

  /** Starts one more call of each use. An outage just afterwards meets even the short holds, as in busier services. */
  callAll(): void {
    for (const [resource, use] of Object.entries(USES))
      void this.#call(resource, use, this.#chance.of(`extra ${resource}`));
  }

  /** Asks again for a key of {@link callAll}, whose first holder may still be working without its lock. */
  callAgain(): void {
    void this.#call('invoice', USES.invoice as Use, this.#chance.of('again'));
  }

  runSlowWork(): Promise<void> {
    return this.#call(SLOW, SLOW_USE, this.#chance.of(SLOW));
  }

  /** Leaves the lock of a dead holder with a lease of an hour. */
  block(): void {
    const { master } = this.#site;
    master.keys.put(`lock:${BLOCKED}:1`, 'dead', master.nowMs() + 60 * MINUTE);
  }

  async #repeat(resource: string, use: Use): Promise<void> {
    const chance = this.#chance.of(resource);
    for (let call = 0; ; call += 1) {
      await sleep(this.#site.clock, chance.gap(use.gapMs));
      void this.#call(
        resource,
        this.#isQuick ? { ...use, workMs: QUICK_MS } : use,
        chance,
        (call % ROTATING_KEYS) + 1,
      );
    }
  }

  async #call(resource: string, use: Use, chance: Chance, keyId = 0): Promise<void> {
    const { leaseMs, watchdog = false, keys } = use;
    const key = `${resource}:${keys ? chance.between(1, keys) : keyId}`;
    const [pod, workMs] = [chance.pick(this.#pods), chance.spread(...use.workMs)];
    const job = {
      key,
      leaseMs,
      watchdog,
      workMs,
      waitMs: resource === BLOCKED ? 200 : 4 * SECOND,
      ...(watchdog && { maxHoldMs: 5 * MINUTE }),
    };
    const outcome = await pod.run(job, (lease) =>
      this.#observe(resource, key, () => this.#work(pod, resource, use, workMs, lease)),
    );
    if (outcome === 'lost') this.truth.lost.add(resource);
    else if (outcome !== 'done') this.truth.lastFailureMs.set(resource, this.#site.clock.monoMs());
  }

  async #work(
    { process }: Pod,
    resource: string,
    { stops, readsRedis }: Use,
    workMs: number,
    { signal }: Lease,
  ): Promise<void> {
    const site = this.#site;
    await new Promise<void>((resolve) => {
      process.setTimer(resolve, workMs);
      if (stops) signal.addEventListener('abort', () => resolve());
    });
    while (readsRedis && !(site.master.state === 'up' && site.reachesRedis(process.host))) {
      await process.sleep(200);
      if (signal.aborted) this.truth.waitedForRedis.add(resource);
    }
  }

  async #observe(resource: string, key: string, work: () => Promise<void>): Promise<void> {
    const holder = () => this.#masterInUse().keys.peek(`lock:${key}`)?.value;
    const token = holder();
    if (this.#working.includes(key)) this.truth.overlapped.add(resource);
    this.#working.push(key);
    await work();
    this.#working.splice(this.#working.indexOf(key), 1);
    if (token === undefined || holder() !== token) this.truth.lost.add(resource);
    if (this.#masterInUse().state === 'down') this.truth.crashedUnder.add(resource);
  }
}
