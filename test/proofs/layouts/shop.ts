import { EventEmitter } from 'node:events';
import { ShardedChannel } from '../../../client/emitter/http/sharded-channel.js';
import type { Lease, LockConnection } from '../../../client/index.js';
import { BINDINGS } from '../../../lua/bindings.js';
import { nameScript } from '../../../lua/connection.js';
import { connectionOf, emitterOf } from '../../simulation/apps/our-client.js';
import type { AppProcess } from '../../simulation/apps/process.js';
import type { Caller } from '../../simulation/apps/recipe.js';
import { Chance } from '../../simulation/chance.js';
import { SECOND } from '../../simulation/clock.js';
import type { Reply, Words } from '../../simulation/redis/protocol.js';
import type { ModelRedis } from '../../simulation/redis/server.js';
import { Pod } from '../pod.js';
import { isWithin, type Job, type Period, type Routine, type Workload } from './workload.js';

/** One call, by the pod's own log and the replies of Redis. Nothing in it comes from the client's events. */
export interface Call {
  readonly pod: string;
  readonly resource: string;
  readonly outcome: 'granted' | 'refused' | 'failed';
  /** Time of the outcome. */
  readonly atMs: number;
  readonly leaseMs: number;
  readonly workMs: number;
  readonly renewalsMs: number[];
  /** Time of an unlock that returned 0. */
  notOwnedMs?: number;
}

/** The unlock script, as EVAL and EVALSHA name it. */
const RELEASE = Object.values(nameScript(BINDINGS.release.source));

interface ShopOptions {
  readonly workload: Workload;
  readonly server: ModelRedis;
  /** One for each exporter that gets a part of its events. */
  readonly reports: readonly Caller['report'][];
  readonly log: Call[];
}

/** Runs the workload in one pod, and logs its calls. They depend only on its name, and not on its exporters. */
export class Shop {
  readonly pod: Pod;
  readonly #name: string;
  readonly #log: Call[];
  /** The token of the last grant of each key, because a lease does not reveal its own. */
  readonly #lastTokens = new Map<string, string>();
  readonly #byToken = new Map<string, Call>();

  constructor(name: string, { workload, server, reports, log }: ShopOptions) {
    const chance = new Chance(name);
    this.#name = name;
    this.#log = log;
    this.pod = new Pod({
      name: `10.1.0.${name.charCodeAt(0)}`,
      server,
      chance,
      connect: (process) => this.#connect(process, server, workload.outage),
      emitter: (process) => {
        const shards = reports.map(
          (report, at) => emitterOf({ process, report, chance: chance.of(at) }, 'heard').open,
        );
        return {
          sender: { app: 'shop', instance: process.host },
          open: (source) => new ShardedChannel(source, shards),
        };
      },
    });
    const { process } = this.pod;
    const isOwn = ({ pods = name }: Job) => pods.includes(name);
    for (const [at, job] of workload.routines.entries())
      if (isOwn(job)) void this.#repeat(job, chance.of(`routine ${at}`));
    for (const { atMs, ...job } of workload.incidents.filter(isOwn))
      process.setTimer(() => void this.#call(job), atMs - process.monoMs());
  }

  async #repeat({ everyMs, isScheduled, during, ...job }: Routine, chance: Chance): Promise<void> {
    await this.pod.process.sleep(isScheduled ? SECOND : chance.between(0, everyMs));
    while (!this.pod.process.isStopping) {
      if (during === undefined || isWithin(during, this.pod.process.monoMs())) void this.#call(job);
      await this.pod.process.sleep(isScheduled ? everyMs : chance.between(0.8 * everyMs, 1.2 * everyMs));
    }
  }

  async #call(job: Job): Promise<void> {
    const { key, workMs, renewsLate, retryMs, leaseMs } = job;
    const [resource = ''] = key.split(':');
    const facts = { pod: this.#name, resource, workMs, leaseMs };
    const log = (outcome: Call['outcome']) => {
      const call: Call = { ...facts, outcome, atMs: this.pod.process.monoMs(), renewalsMs: [] };
      this.#log.push(call);
      return call;
    };
    const work = async (lease: Lease) => {
      this.#byToken.set(this.#lastTokens.get(`lock:${key}`) ?? '', log('granted'));
      await this.pod.process.sleep(workMs);
      if (renewsLate) await lease.renew();
    };
    const outcome = await this.pod.run(job, work);
    if (outcome === 'done' || outcome === 'lost') return;
    const isRefused = outcome === 'contended';
    log(isRefused ? 'refused' : 'failed');
    if (retryMs && isRefused) await this.pod.process.sleep(retryMs).then(() => this.#call(job));
  }

  /** Opens a connection that is closed during the outage, with the states and events of ioredis. */
  #connect(process: AppProcess, server: ModelRedis, outage: Period): LockConnection {
    const events = new EventEmitter();
    let client = process.connect();
    const isDown = () => isWithin(outage, process.monoMs());
    const send = async (...words: string[]) => {
      await process.sleep(1);
      if (isDown()) throw new Error('Connection is closed.');
      const reply = server.execute(client, words);
      this.#logReply(words, reply);
      return reply;
    };
    process.setTimer(() => {
      process.disconnect(client);
      events.emit('close');
    }, outage.fromMs - process.monoMs());
    process.setTimer(() => {
      client = process.connect();
      events.emit('ready');
    }, outage.untilMs - process.monoMs());
    return {
      ...connectionOf({ send }),
      get status() {
        return isDown() ? 'reconnecting' : 'ready';
      },
      on: events.on.bind(events),
      off: events.off.bind(events),
    };
  }

  #logReply([_command, script = '', _count, key = '', _fence, token = '']: Words, reply: Reply): void {
    if (typeof reply !== 'string') return;
    if (reply.startsWith('granted')) this.#lastTokens.set(key, token);
    const call = this.#byToken.get(token);
    if (call === undefined) return;
    if (reply.startsWith('renewed')) call.renewalsMs.push(this.pod.process.monoMs());
    if (RELEASE.includes(script) && !reply.startsWith('released'))
      call.notOwnedMs ??= this.pod.process.monoMs();
  }
}
