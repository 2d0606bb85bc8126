import type { Timer } from '../../../contract/clock.js';
import type { Log } from '../../model/log.js';
import { READY_MS } from '../../redis/connection.js';
import { isSameData } from '../../redis/data-set.js';
import type { ConnectedNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { NodeSweeper } from '../../sources/sweep/node-sweeper.js';
import { NodeWatch, type NodeWatchOptions, type OldMaster } from '../watch/node-watch.js';
import { DeposedHolds, type DeposedHoldsOptions } from './deposed-holds.js';

/** A server whose changes cannot be read by then is given up. */
const START_MS = 3000;
/** The sweep finds the locks that were granted between the two streams. */
const SWEEP_LIMITS = { deadlineMs: 5000, maxKeys: 10_000 };

export interface DeposedMasterOptions
  extends NodeWatchOptions,
    Omit<OldMaster, 'address'>,
    Pick<DeposedHoldsOptions, 'emit' | 'onStranded'> {
  /** Connected to the old master. It is closed at the end. */
  readonly node: ConnectedNode;
  readonly log: Log;
}

/**
 * Watches a master that the Sentinels have replaced. In a planned failover it grants locks for about ten seconds more,
 * and behind a partition for longer. The watch ends with its stream, which the demotion closes.
 */
export class DeposedMaster {
  readonly holds: DeposedHolds;
  readonly #options: DeposedMasterOptions;
  readonly #ended = new AbortController();
  readonly #startTimer: Timer;
  #watch: NodeWatch | undefined;
  #isSwept = false;

  /** `options.view` is that of the new master, and still has the holds that wait for a stream. */
  constructor(options: DeposedMasterOptions) {
    const { clock, onInternalError } = options;
    this.#options = options;
    this.holds = new DeposedHolds(options);
    this.#startTimer = clock.setTimer(() => this.#end({ wasWatched: false }), START_MS);
    void this.#start().catch(onInternalError);
  }

  /** Gives up the holds that only the old master has, whose ends are then unknown. Safe to repeat. */
  close(): void {
    for (const { name } of [...this.holds.view.all()]) this.holds.view.vanish(name);
    this.#end({ wasWatched: false });
  }

  async #start(): Promise<void> {
    const { node, data, onAlive } = this.#options;
    await node.redis.untilReady(READY_MS);
    const now = await node.readDataSet().catch(ignoreFailure);
    if (now === undefined || !isSameData(data, now)) return this.#end({ wasWatched: false });
    onAlive();
    if (this.#ended.signal.aborted) return;
    this.#watch = new NodeWatch(node, {
      ...this.#options,
      view: this.holds.view,
      formerMasters: undefined,
      onDeposed: undefined,
      readPolicy: undefined,
      // The stream of other stores would end as soon as they go to the new master.
      streamOf: (one) => this.#options.streamOf(one, null),
      hasKey: () => true,
      sweepSoon: () => void this.#sweep().catch(this.#options.onInternalError),
      onInterrupted: (_, unread) => {
        // Before the sweep, a write to an unknown key may also be a release.
        if (this.#isSwept && !this.#ended.signal.aborted) this.holds.dropUnread(unread);
        this.#end({ wasWatched: true });
      },
      onChange: () => {},
    });
  }

  async #sweep(): Promise<void> {
    const { node, lockKeys, clock, log } = this.#options;
    const { view } = this.holds;
    this.#startTimer.cancel();
    const sweeper = new NodeSweeper({ view, lockKeys, clock });
    this.#isSwept = (await sweeper.sweep(node, SWEEP_LIMITS, this.#ended.signal)).kind === 'done';
    for (const key of view.values()) if (!key.hold) this.#watch?.adopt(key);
    if (!this.#ended.signal.aborted)
      log.info('the old master still grants locks, and is watched until it is demoted');
  }

  #end(how: { readonly wasWatched: boolean }): void {
    if (this.#ended.signal.aborted) return;
    this.#ended.abort();
    this.#startTimer.cancel();
    if (how.wasWatched) this.#options.log.info('the old master is watched no more');
    this.holds.end(how);
    this.#watch?.close();
    this.#options.node.redis.close();
  }
}
