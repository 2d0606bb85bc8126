import type { Timer } from '../../../contract/clock.js';
import type { Log } from '../../model/log.js';
import { READY_MS } from '../../redis/connection.js';
import { isSameData } from '../../redis/data-set.js';
import type { ConnectedNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { NodeSweeper } from '../sweep/node-sweeper.js';
import { NodeWatch, type NodeWatchOptions, type OldMaster } from '../watch/node-watch.js';
import { DeposedHolds, type DeposedHoldsOptions } from './deposed-holds.js';

/** Timeout for subscribing to the old master's change notifications. After it, the exporter stops trying. */
const START_MS = 3000;
/**
 * Limits for one SCAN of the old master. It finds the locks granted between the end of the previous subscription and
 * the start of this one.
 */
const SWEEP_LIMITS = { deadlineMs: 5000, maxKeys: 10_000 };

export interface DeposedMasterOptions
  extends NodeWatchOptions,
    Omit<OldMaster, 'address'>,
    Pick<DeposedHoldsOptions, 'emit' | 'onStranded'> {
  /** Connection to the old master. {@link DeposedMaster} closes it when it stops. */
  readonly node: ConnectedNode;
  readonly log: Log;
}

/**
 * Keeps reading the change notifications of a master that the Sentinels have replaced. That master still grants locks:
 * for about ten seconds in a planned failover, and for longer behind a network partition. Reading stops when the
 * subscription ends, as it does when the server is demoted to a replica.
 */
export class DeposedMaster {
  readonly holds: DeposedHolds;
  readonly #options: DeposedMasterOptions;
  readonly #ended = new AbortController();
  readonly #startTimer: Timer;
  #watch: NodeWatch | undefined;
  #isSwept = false;

  /**
   * `options.view` is the new master's table of locks. It must still contain the holds that the failover interrupted.
   */
  constructor(options: DeposedMasterOptions) {
    const { clock, onInternalError } = options;
    this.#options = options;
    this.holds = new DeposedHolds(options);
    this.#startTimer = clock.setTimer(() => this.#end({ wasWatched: false }), START_MS);
    void this.#start().catch(onInternalError);
  }

  /** Stops reading the old master. Holds that only the old master has get an unknown outcome. Safe to repeat. */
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
      // Pass no server id, to avoid sharing the subscription that other monitored databases still have on this server.
      // That subscription ends as soon as they move to the new master.
      streamOf: (one) => this.#options.streamOf(one, null),
      hasKey: () => true,
      sweepSoon: () => void this.#sweep().catch(this.#options.onInternalError),
      onInterrupted: (_, unread) => {
        // Treat unread writes to unknown keys as grants only if the SCAN has finished. Before that, such a write may be
        // the release of a lock that was not found yet.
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
