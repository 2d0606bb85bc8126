import type { Clock, Random } from '../../../contract/clock.js';
import type { Refusal } from '../../model/refusals.js';
import type { Deployment } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { PerMaster } from '../../redis/per-master.js';
import { intervalSchedule, RepeatedSample } from '../schedule.js';
import { type DeadQueue, DeadQueues, type DeadQueuesContext } from './dead-queues.js';
import { ServerRefusals } from './refusals.js';

const READ_EVERY_MS = 5000;
/** The watch reads INFO every second, and its latest reading is new enough. */
const MAX_INFO_AGE_MS = 1200;

export interface BlockWatchOptions extends DeadQueuesContext {
  readonly deployment: Pick<Deployment, 'knownNodes'>;
  readonly clock: Clock;
  readonly random: Random;
  /** While samples fail, Redis is not asked anything else. */
  readonly isReadable: () => boolean;
  readonly onInternalError: (error: unknown) => void;
}

/** Reads on each master what keeps callers from a lock that nobody holds: refused writes, and dead waiters. */
export class BlockWatch {
  readonly #options: BlockWatchOptions;
  readonly #masters = new PerMaster<{ readonly server: ServerRefusals; readonly queues: DeadQueues }>();
  readonly #samples: RepeatedSample;

  constructor(options: BlockWatchOptions) {
    const { clock, random, onInternalError } = options;
    const schedule = intervalSchedule(READ_EVERY_MS, clock, random);
    this.#options = options;
    this.#samples = new RepeatedSample({ schedule, onInternalError }, () => this.#read());
  }

  start(): void {
    this.#samples.start();
  }

  stop(): Promise<void> {
    return this.#samples.stop();
  }

  /** One for each cause: that of the master that has refused longest. */
  refusals(): Refusal[] {
    const all = [...this.#masters.values()].flatMap(({ server }) => server.refusals);
    const byCause = all.sort((a, b) => a.risingMs - b.risingMs).map((one) => [one.cause, one] as const);
    return [...new Map(byCause).values()];
  }

  deadQueues(): DeadQueue[] {
    return [...this.#masters.values()].flatMap(({ queues }) => queues.dead);
  }

  /** A lock was granted. @param key one character for each byte */
  granted(key: string): void {
    const master = this.#masters.of(key);
    master?.server.granted();
    master?.queues.granted(key);
  }

  async #read(): Promise<void> {
    const options = this.#options;
    const set = options.isReadable() && (await options.deployment.knownNodes().catch(ignoreFailure));
    if (!set) {
      this.#masters.clear();
      return;
    }
    this.#masters.update(set, () => {});
    this.#masters.fill((node) => ({
      server: new ServerRefusals(node, options.clock),
      queues: new DeadQueues(node, options),
    }));
    await Promise.all(
      [...this.#masters.values()].flatMap(({ server, queues }) => [
        server.read(MAX_INFO_AGE_MS),
        queues.read(),
      ]),
    );
  }
}
