import {
  AcquireError,
  type HttpEmitter,
  type Lease,
  LeaseLostError,
  type LockClient,
  type LockConnection,
} from '../../client/index.js';
import { clientOf, connectionOf, emitterOf } from '../simulation/apps/our-client.js';
import { AppProcess } from '../simulation/apps/process.js';
import type { Caller } from '../simulation/apps/recipe.js';
import type { Chance } from '../simulation/chance.js';
import type { ModelRedis } from '../simulation/redis/server.js';
import { holdSemaphore, runLocked } from './layouts/calls.js';
import type { Job } from './layouts/workload.js';

/** How a call ended: `done`, `lost`, or the outcome of an acquire that got no lock. */
export type Outcome = 'done' | 'lost' | AcquireError['outcome'];

interface PodOptions {
  readonly name: string;
  /** The `app` of its events. Default: `shop`. */
  readonly service?: string;
  readonly server: ModelRedis;
  readonly chance: Chance;
  readonly db?: number;
  /** Default: a connection to `server` that never fails. */
  readonly connect?: ((process: AppProcess) => LockConnection) | undefined;
  /** Receives its batches of events, unless it has another `emitter`. */
  readonly report?: Caller['report'];
  readonly emitter?: (process: AppProcess) => HttpEmitter;
  /** Gets the key of each call, without `lock:`. */
  readonly onOutcome?: (key: string, outcome: Outcome) => void;
}

/** A process with the real lock client, in virtual time. The test decides which calls it makes. */
export class Pod {
  readonly process: AppProcess;
  readonly client: LockClient;
  readonly #options: PodOptions;
  readonly #running = new Set<Promise<unknown>>();

  constructor(options: PodOptions) {
    const { name, service, server, db = 0, chance, connect, emitter, report = () => undefined } = options;
    const process = new AppProcess(server, name, chance.uuid());
    this.process = process;
    this.#options = options;
    this.client = clientOf(
      { process, chance: chance.of('tokens') },
      {
        redis: connect?.(process) ?? steadyConnection(process, server, db),
        emitter: emitter?.(process) ?? emitterOf({ process, chance, report, service }, 'heard'),
        random: chance.of('client').random,
      },
    );
  }

  /** Takes the job's lock for its work, which by default only waits for `workMs`. */
  run(job: Job, work = (_lease: Lease) => this.process.sleep(job.workMs)): Promise<Outcome> {
    const { server, chance } = this.#options;
    return this.call(job.key, (client) =>
      job.call === 'semaphore'
        ? holdSemaphore(server, this.process, chance.uuid(), job)
        : runLocked(client, this.process, job, work),
    );
  }

  /** Runs any call of the client, and counts its outcome under this key. */
  async call(key: string, use: (client: LockClient) => Promise<void>): Promise<Outcome> {
    const running = use(this.client).then((): Outcome => 'done', outcomeOf);
    this.#running.add(running);
    const outcome = await running;
    this.#running.delete(running);
    this.#options.onOutcome?.(key, outcome);
    return outcome;
  }

  /** Follows the guide's recipe for SIGTERM: it takes no new work, finishes the running work, and closes the client. */
  async stop(): Promise<void> {
    this.process.isStopping = true;
    await Promise.all(this.#running);
    await this.client.close({ workMs: 10_000 });
    this.process.end();
  }
}

function steadyConnection(process: AppProcess, server: ModelRedis, db: number): LockConnection {
  const connection = process.connect();
  const send = (...words: string[]) => process.sleep(1).then(() => server.execute(connection, words));
  return { ...connectionOf({ send }), options: { db } as object };
}

function outcomeOf(error: unknown): Outcome {
  if (error instanceof AcquireError) return error.outcome;
  if (error instanceof LeaseLostError) return 'lost';
  throw error;
}
