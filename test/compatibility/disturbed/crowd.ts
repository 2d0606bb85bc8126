import { setTimeout as sleep } from 'node:timers/promises';
import type { ReentrantOptions } from '../../../client/index.js';
import type { Random } from '../../../contract/clock.js';
import { seededRandom } from '../../support/clocks.js';
import type { LockType } from '../../support/lock-types.js';
import { PATIENCE_MS } from '../../support/wait-for.js';
import type { Actor } from './actor.js';
import { type Call, Referee } from './referee.js';
import { canHoldAtLeast, pick, type Site } from './site.js';

const LEAST_GRANTS = 400;
const DISTURBANCES = ['pause', 'cut', 'lost answer', 'late request'] as const;
/** The actor connects anew while Redis replies BUSY, also to its SELECT. */
const SLOW_SCRIPT = 'slow script';

/** Actors who compete for a few keys, and are disturbed at random moments of their calls. */
export class Crowd {
  readonly referee = new Referee();
  /** Events that must still occur. The crowd runs until none is left, so a slow machine only makes it run longer. */
  readonly missing = new Set<string>();
  readonly #keys = new Map<Actor, string>();
  readonly #startMs = performance.now();
  readonly #site: Site;
  readonly #disturbances: readonly ((typeof DISTURBANCES)[number] | typeof SLOW_SCRIPT)[];
  #grants = 0;
  #owners = 0;

  constructor(site: Site) {
    this.#site = site;
    this.#disturbances = site.db === 0 ? DISTURBANCES : [...DISTURBANCES, SLOW_SCRIPT];
  }

  add(actor: Actor, key: string): void {
    this.#keys.set(actor, key);
    for (const event of [...this.#disturbances, ...eventsOf(actor.type), `grant of ${key}`])
      this.missing.add(`${actor.name}: ${event}`);
  }

  async run(random: Random): Promise<void> {
    const repeat = async (step: (random: Random) => Promise<void>) => {
      const own = seededRandom(random() * 2 ** 32);
      while (!this.#isOver()) await step(own);
    };
    await Promise.all(
      [...this.#keys].flatMap(([actor, key]) => [
        repeat((own) => this.#call(actor, key, own)),
        repeat((own) => this.#disturb(actor, own)),
      ]),
    );
  }

  #isOver(): boolean {
    if (this.referee.faults.length > 0 || performance.now() - this.#startMs > 4 * PATIENCE_MS) return true;
    return this.missing.size === 0 && this.#grants >= LEAST_GRANTS;
  }

  /** Grows with the run, until even a crowded machine renews a lease in time. */
  get #leaseMs(): number {
    return Math.round(150 + (performance.now() - this.#startMs) / 150);
  }

  #saw({ name }: Actor, event: string): void {
    this.missing.delete(`${name}: ${event}`);
  }

  async #call(actor: Actor, key: string, random: Random): Promise<void> {
    const leaseMs = this.#leaseMs;
    const holdAtLeastMs = canHoldAtLeast(actor.type) && random() < 0.4 ? leaseMs >> 1 : 0;
    const options = {
      leaseMs,
      waitMs: pick(random, [0, leaseMs, 5 * leaseMs]),
      retry: { baseMs: 20, capMs: leaseMs >> 2 },
      watchdog: random() < 0.5,
      ...(holdAtLeastMs > 0 && { holdAtLeastMs }),
      ...(actor.type === 'reentrant' && { owner: `owner-${this.#owners++}` }),
    };
    const workMs = leaseMs * pick(random, [0, 0.3, 1.3, 1.3]);
    const question = pick(random, ['check', 'renew'] as const);
    // Redis counts whole milliseconds.
    const call = { type: actor.type, keptUntilMs: performance.now() + holdAtLeastMs - 1 };
    const error = await actor.withLock(key, options, async (held) => {
      this.#grants += 1;
      this.#saw(actor, `grant of ${key}`);
      this.referee.granted(call, held);
      await sleep(workMs);
      if (workMs > leaseMs) this.#saw(actor, held.isValid() ? 'kept by the watchdog' : 'expiry');
      if (actor.type === 'reentrant') await this.#enterAgain(actor, key, call, options);
      await held[question]();
    });
    if (error === undefined) this.#saw(actor, holdAtLeastMs > 0 ? 'release with holdAtLeastMs' : 'release');
    await sleep(random() * leaseMs * 2);
  }

  async #enterAgain(actor: Actor, key: string, call: Call, options: ReentrantOptions): Promise<void> {
    await actor.withLock(key, options, (held) => {
      this.referee.granted(call, held);
      this.#saw(actor, 'inner entry');
    });
  }

  async #disturb(actor: Actor, random: Random): Promise<void> {
    await sleep(random() * 6 * this.#leaseMs);
    const disturbance = pick(random, this.#disturbances);
    if (disturbance === SLOW_SCRIPT) {
      await this.#site.duringSlowScript(() => actor.cut().then(() => actor.recover()), 4 * this.#leaseMs);
      return this.#saw(actor, disturbance);
    }
    const proxy = pick(random, actor.proxies);
    const proxies = pick(random, [[proxy], actor.proxies]);
    const { received } = proxy;
    if (disturbance === 'pause') actor.pause();
    else if (disturbance === 'cut') await actor.cut(proxies);
    else if (disturbance === 'late request') for (const one of proxies) one.holdRequests();
    else for (const one of proxies) one.holdReplies();
    await sleep(random() * 2 * this.#leaseMs);
    // A disturbance of an idle connection does not count.
    if (proxy.received > received) this.#saw(actor, disturbance);
    if (disturbance === 'lost answer') await actor.cut(proxies);
    await actor.recover();
  }
}

function eventsOf(type: LockType): string[] {
  return [
    'release',
    'expiry',
    'kept by the watchdog',
    ...(canHoldAtLeast(type) ? ['release with holdAtLeastMs'] : []),
    ...(type === 'reentrant' ? ['inner entry'] : []),
  ];
}
