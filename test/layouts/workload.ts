import { ShardedChannel } from '../../client/emitter/http/sharded-channel.js';
import { type AcquireOptions, type Lease, LockClient, RedisLockError } from '../../client/index.js';
import { connectionOf, emitterOf } from '../simulation/apps/our-client.js';
import { AppProcess } from '../simulation/apps/process.js';
import type { Caller } from '../simulation/apps/recipe.js';
import { Chance } from '../simulation/chance.js';
import { MINUTE, SECOND } from '../simulation/clock.js';
import type { ModelRedis } from '../simulation/redis/server.js';

/** Long enough for the alerts that wait half an hour. */
export const LENGTH_MS = 36 * MINUTE;

/** Pod `a` is replaced soon after its overlap. Later, a deploy replaces the two others at once. */
export const PODS = [
  { name: 'a', fromMs: 0, untilMs: 12 * MINUTE + 20 * SECOND },
  { name: 'b', fromMs: 0, untilMs: 24 * MINUTE + 40 * SECOND },
  { name: 'c', fromMs: 0, untilMs: 24 * MINUTE + 40 * SECOND },
  { name: 'd', fromMs: 12 * MINUTE + 20 * SECOND, untilMs: Infinity },
  { name: 'e', fromMs: 24 * MINUTE + 40 * SECOND, untilMs: Infinity },
  { name: 'f', fromMs: 24 * MINUTE + 40 * SECOND, untilMs: Infinity },
] as const;

interface Job extends AcquireOptions {
  /** Without `lock:`. There are at most ten keys, so that each is among the hottest of every exporter. */
  readonly key: string;
  readonly workMs: number;
  /** Default: all pods. */
  readonly pods?: string;
  /** It renews its lease by hand when its work is done. */
  readonly renewsLate?: true;
}

interface Routine extends Job {
  readonly everyMs: number;
  /** All pods begin it at the same time. */
  readonly isScheduled?: true;
}

const WATCHED = { leaseMs: 3000, watchdog: true, maxHoldMs: LENGTH_MS };

const ROUTINES: readonly Routine[] = [
  // A hot key, of which each pod has less than a third.
  { key: 'sale:1', everyMs: 2200, workMs: 800, leaseMs: 3000, waitMs: 3000 },
  // Half of these calls are refused at once. Its pods differ, so their means need weights.
  { key: 'coupon:1', everyMs: 2000, workMs: 600, leaseMs: 3000 },
  { key: 'coupon:1', everyMs: 9000, workMs: 1500, leaseMs: 3000, pods: 'cf' },
  // Slow work.
  { key: 'report:1', everyMs: 30_000, workMs: 4300, leaseMs: 5000, waitMs: 20_000 },
  { key: 'export:1', everyMs: 12_000, workMs: 1500, waitMs: 10_000, ...WATCHED },
  { key: 'payment:1', everyMs: 5000, workMs: 100, leaseMs: 2000, waitMs: 8000 },
  { key: 'mail:1', everyMs: 10_000, workMs: 100, leaseMs: 2000, waitMs: 8000, renewsLate: true },
  // Most of these calls give up, but no pod alone has enough of them for a verdict.
  { key: 'audit:1', everyMs: 20_000, workMs: 2000, leaseMs: 10_000, waitMs: 200, isScheduled: true },
  { key: 'stock:1', everyMs: 3000, workMs: 20, leaseMs: 1000, waitMs: 3000, pods: 'abde' },
  { key: 'stock:1', everyMs: 30_000, workMs: 20, leaseMs: 1000, waitMs: 3000, pods: 'cf' },
];

const INCIDENTS: readonly (Job & { readonly atMs: number })[] = [
  // This is the P99 of its pod, but not of the resource.
  { key: 'stock:1', atMs: 5.5 * MINUTE, pods: 'c', workMs: 900, leaseMs: 1000, waitMs: 3000 },
  // Two stuck holders in different pods.
  { key: 'export:2', atMs: 6.5 * MINUTE, pods: 'b', workMs: 15 * MINUTE, ...WATCHED },
  { key: 'export:3', atMs: 14.5 * MINUTE, pods: 'c', workMs: 7 * MINUTE, ...WATCHED },
  // An overlap. Its sidecar counts the loss in one minute, and the trace in the next.
  { key: 'payment:1', atMs: 10.5 * MINUTE, pods: 'a', workMs: 40_000, leaseMs: 2000, waitMs: 8000 },
  {
    key: 'mail:1',
    atMs: 28.4 * MINUTE,
    pods: 'e',
    workMs: 2300,
    leaseMs: 2000,
    waitMs: 8000,
    renewsLate: true,
  },
];

/** One call, by the pod's own log. */
export interface Call {
  readonly key: string;
  readonly endMs: number;
  /** `done`, or the id of its error. */
  readonly outcome: string;
  readonly heldMs: number;
}

interface PodOptions {
  readonly server: ModelRedis;
  /** One for each exporter that gets a part of its events. */
  readonly reports: readonly Caller['report'][];
  readonly log: Call[];
}

/** A process with the real lock client. What it does depends only on its name, and not on its exporters. */
export class Pod {
  readonly #process: AppProcess;
  readonly #client: LockClient;
  readonly #log: Call[];
  readonly #running = new Set<Promise<void>>();

  constructor(name: string, { server, reports, log }: PodOptions) {
    const chance = new Chance(name);
    const process = new AppProcess(server, `10.1.0.${name.charCodeAt(0)}`, chance.uuid());
    const connection = process.connect();
    const shards = reports.map(
      (report, at) => emitterOf({ process, report, chance: chance.of(at) }, 'heard').open,
    );
    this.#process = process;
    this.#log = log;
    this.#client = new LockClient({
      redis: connectionOf({
        send: (...words) => process.sleep(1).then(() => server.execute(connection, words)),
      }),
      emitter: {
        sender: { app: 'shop', instance: process.host },
        open: (source) => new ShardedChannel(source, shards),
      },
      clock: process,
      random: chance.of('client').random,
      fillRandom: (bytes) => void bytes.write(chance.hex(2 * bytes.length), 'hex'),
      jointCommands: false,
      onWarning() {},
    });
    const isOwn = ({ pods = name }: Job) => pods.includes(name);
    for (const [at, job] of ROUTINES.entries())
      if (isOwn(job)) void this.#repeat(job, chance.of(`routine ${at}`));
    for (const { atMs, ...job } of INCIDENTS.filter(isOwn))
      process.setTimer(() => this.#begin(job), atMs - process.monoMs());
  }

  get hasEnded(): boolean {
    return this.#process.hasEnded;
  }

  /** Finishes its work, as after SIGTERM. */
  async stop(): Promise<void> {
    this.#process.isStopping = true;
    await Promise.all(this.#running);
    await this.#client.close();
    this.#process.end();
  }

  async #repeat({ everyMs, isScheduled, ...job }: Routine, chance: Chance): Promise<void> {
    await this.#process.sleep(isScheduled ? SECOND : chance.between(0, everyMs));
    while (!this.#process.isStopping) {
      this.#begin(job);
      await this.#process.sleep(isScheduled ? everyMs : chance.between(0.8 * everyMs, 1.2 * everyMs));
    }
  }

  #begin({ key, workMs, pods: _, renewsLate, ...options }: Job): void {
    let heldMs = 0;
    const work = async (lease: Lease) => {
      heldMs = workMs;
      await this.#process.sleep(workMs);
      if (renewsLate) await lease.renew();
    };
    const call = this.#client
      .withLock(`lock:${key}`, { watchdog: false, ...options }, work)
      .then(() => 'done', idOf)
      .then((outcome) => {
        this.#log.push({ key, endMs: this.#process.monoMs(), outcome, heldMs });
        this.#running.delete(call);
      });
    this.#running.add(call);
  }
}

function idOf(error: unknown): string {
  if (error instanceof RedisLockError) return error.id;
  throw error;
}
