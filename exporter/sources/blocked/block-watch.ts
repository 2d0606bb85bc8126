import type { Clock, Random } from '../../../contract/clock.js';
import type { Refusal } from '../../model/refusals.js';
import type { Deployment } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { PerMaster } from '../../redis/per-master.js';
import { intervalSchedule, RepeatedSample } from '../schedule.js';
import { type DeadQueue, DeadQueues, type DeadQueuesContext } from './dead-queues.js';
import { ServerRefusals } from './refusals.js';

const READ_EVERY_MS = 5000;
/** Oldest cached INFO reply that is reused. The reader of change notifications already requests INFO every second. */
const MAX_INFO_AGE_MS = 1200;

export interface BlockWatchOptions extends DeadQueuesContext {
  readonly deployment: Pick<Deployment, 'knownNodes'>;
  readonly clock: Clock;
  readonly random: Random;
  /** Whether sampling of the lock keys currently works. While it fails, this class sends nothing to Redis. */
  readonly isReadable: () => boolean;
  readonly onInternalError: (error: unknown) => void;
}

/**
 * Polls each master for two problems that keep callers from acquiring a free lock: Redis refuses writes, or dead
 * waiters block the lock's queue.
 */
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

  /**
   * Lists why writes are refused, one entry for each cause. Of several masters, it reports the one refusing longest.
   */
  refusals(): Refusal[] {
    const all = [...this.#masters.values()].flatMap(({ server }) => server.refusals);
    const byCause = all.sort((a, b) => a.risingMs - b.risingMs).map((one) => [one.cause, one] as const);
    return [...new Map(byCause).values()];
  }

  deadQueues(): DeadQueue[] {
    return [...this.#masters.values()].flatMap(({ queues }) => queues.dead);
  }

  /**
   * Records a grant, which shows that the key's master accepts writes and that the lock's queue is not blocked.
   * @param key one character for each byte
   */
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
