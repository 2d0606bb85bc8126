import { EventEmitter } from 'node:events';
import { ShardedChannel } from '../../../client/emitter/http/sharded-channel.js';
import {
  AcquireError,
  type Lease,
  LockClient,
  type LockConnection,
  LockContendedError,
  RedisLockError,
} from '../../../client/index.js';
import { BINDINGS } from '../../../lua/bindings.js';
import { nameScript } from '../../../lua/connection.js';
import { connectionOf, emitterOf } from '../../simulation/apps/our-client.js';
import { AppProcess } from '../../simulation/apps/process.js';
import type { Caller } from '../../simulation/apps/recipe.js';
import { Chance } from '../../simulation/chance.js';
import { SECOND } from '../../simulation/clock.js';
import type { Reply, Words } from '../../simulation/redis/protocol.js';
import type { ModelRedis } from '../../simulation/redis/server.js';
import { holdSemaphore, runLocked } from './calls.js';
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

interface PodOptions {
  readonly workload: Workload;
  readonly server: ModelRedis;
  /** One for each exporter that gets a part of its events. */
  readonly reports: readonly Caller['report'][];
  readonly log: Call[];
}

/** A process with the real lock client. What it does depends only on its name, and not on its exporters. */
export class Pod {
  readonly #name: string;
  readonly #process: AppProcess;
  readonly #client: LockClient;
  readonly #log: Call[];
  readonly #chance: Chance;
  readonly #server: ModelRedis;
  /** The token of the last grant of each key, because a lease does not reveal its own. */
  readonly #lastTokens = new Map<string, string>();
  readonly #byToken = new Map<string, Call>();
  readonly #running = new Set<Promise<void>>();

  constructor(name: string, { workload, server, reports, log }: PodOptions) {
    const chance = new Chance(name);
    const process = new AppProcess(server, `10.1.0.${name.charCodeAt(0)}`, chance.uuid());
    const shards = reports.map(
      (report, at) => emitterOf({ process, report, chance: chance.of(at) }, 'heard').open,
    );
    this.#name = name;
    this.#process = process;
    this.#log = log;
    this.#chance = chance.of('tokens');
    this.#server = server;
    this.#client = new LockClient({
      redis: this.#connect(server, workload.outage),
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
    for (const [at, job] of workload.routines.entries())
      if (isOwn(job)) void this.#repeat(job, chance.of(`routine ${at}`));
    for (const { atMs, ...job } of workload.incidents.filter(isOwn))
      process.setTimer(() => this.#begin(job), atMs - process.monoMs());
  }

  get hasEnded(): boolean {
    return this.#process.hasEnded;
  }

  kill(): void {
    this.#process.end();
  }

  /** Finishes its work, as after SIGTERM. */
  async stop(): Promise<void> {
    this.#process.isStopping = true;
    await Promise.all(this.#running);
    await this.#client.close();
    this.#process.end();
  }

  async #repeat({ everyMs, isScheduled, during, ...job }: Routine, chance: Chance): Promise<void> {
    await this.#process.sleep(isScheduled ? SECOND : chance.between(0, everyMs));
    while (!this.#process.isStopping) {
      if (during === undefined || isWithin(during, this.#process.monoMs())) this.#begin(job);
      await this.#process.sleep(isScheduled ? everyMs : chance.between(0.8 * everyMs, 1.2 * everyMs));
    }
  }

  #begin(job: Job): void {
    const run =
      job.call === 'semaphore'
        ? holdSemaphore(this.#server, this.#process, this.#chance.uuid(), job)
        : this.#call(job);
    const running = run.finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  async #call(job: Job): Promise<void> {
    const { key, workMs, renewsLate, retryMs, leaseMs } = job;
    const [resource = ''] = key.split(':');
    const facts = { pod: this.#name, resource, workMs, leaseMs };
    const log = (outcome: Call['outcome']) => {
      const call: Call = { ...facts, outcome, atMs: this.#process.monoMs(), renewalsMs: [] };
      this.#log.push(call);
      return call;
    };
    const work = async (lease: Lease) => {
      this.#byToken.set(this.#lastTokens.get(`lock:${key}`) ?? '', log('granted'));
      await this.#process.sleep(workMs);
      if (renewsLate) await lease.renew();
    };
    await runLocked(this.#client, this.#process, job, work).catch(async (error) => {
      if (error instanceof AcquireError) log(error instanceof LockContendedError ? 'refused' : 'failed');
      else if (!(error instanceof RedisLockError)) throw error;
      if (retryMs && error instanceof LockContendedError)
        await this.#process.sleep(retryMs).then(() => this.#call(job));
    });
  }

  /** Opens a connection that is closed during the outage, with the states and events of ioredis. */
  #connect(server: ModelRedis, outage: Period): LockConnection {
    const process = this.#process;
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
    if (reply.startsWith('renewed')) call.renewalsMs.push(this.#process.monoMs());
    if (RELEASE.includes(script) && !reply.startsWith('released')) call.notOwnedMs ??= this.#process.monoMs();
  }
}
