import type { Clock } from '../../../contract/clock.js';
import type { LockKeys } from '../../libraries/patterns.js';
import { READY_MS } from '../../redis/connection.js';
import { type DataSet, wasReplaced } from '../../redis/data-set.js';
import type { SampledNode } from '../../redis/deployment.js';
import { readFailure } from '../../redis/errors.js';
import { StepSize } from '../../redis/scan.js';
import { CompanionReader } from '../keys/companions.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import { KeyspacePart } from '../keys/known-key.js';
import { type CutReason, NO_COUNTS, runSweep, type SweepLimits, type SweepOutcome } from './sweep.js';

export interface SweeperOptions {
  readonly view: KeyspaceView;
  readonly lockKeys: LockKeys;
  readonly clock: Clock;
}

/**
 * Runs the periodic SCAN on one node. A sweep is one scheduled run. A round is one full SCAN through all keys, and
 * takes several sweeps if a time or key limit cuts them short.
 *
 * After a sweep that hit a limit, the next one continues at `#cursor`. A stopped sweep changes nothing. The cursor
 * returns to 0 when a sweep reaches the end or fails, and when the server's data was replaced, which invalidates it.
 *
 * `#isSteady` is true after a complete round, for as long as the same server replies to everything over the same
 * connection and keeps its data. Only then does a missing key count as released or expired: see `whyVanished`.
 */
export class NodeSweeper {
  readonly part = new KeyspacePart();
  readonly #options: SweeperOptions;
  readonly #size = new StepSize();
  readonly #companions = new CompanionReader();
  #cursor = '0';
  #cutBy: CutReason | undefined;
  #resumedAfter: CutReason | undefined;
  #isSteady = false;
  /** Number of the connection at the end of the last sweep. */
  #connection = -1;
  /** The server's identity and counters at the start of the last sweep, kept to detect that its data was replaced. */
  #data: DataSet | undefined;
  /** The server's count of MIGRATE calls at the end of the last round. */
  #migrations: number | undefined;

  constructor(options: SweeperOptions) {
    this.#options = options;
  }

  /** If the last sweep resumed a round: the limit that had interrupted the round. */
  get resumedAfter(): CutReason | undefined {
    return this.#resumedAfter;
  }

  /** The server's `maxmemory-policy` at the last sweep, if it lets the server evict locks. */
  get evictionPolicy(): string | undefined {
    return this.#data?.evictionPolicy;
  }

  /** Runs one sweep. Rejects only for an internal error. */
  async sweep(node: SampledNode, limits: SweepLimits, signal: AbortSignal): Promise<SweepOutcome> {
    await node.redis.untilReady(READY_MS);
    const outcome = await this.#sweep(node, limits, signal);
    const hasMigrated = outcome.kind === 'done' && (await this.#hasMigrated(node));
    const connection = node.redis.connections();
    this.#isSteady &&= connection === this.#connection && !hasMigrated;
    this.#connection = connection;
    const ended = this.#end(node, outcome);
    // Distrust the next round too, because a key that migrated after this round saw it will be missing only then.
    if (hasMigrated) this.#isSteady = false;
    return ended;
  }

  /**
   * Marks the last scan so that keys missing from it do not count as released or expired. Called when another node
   * failed or slots moved, because those keys may only have moved to another node.
   */
  ignoreVanishedKeys(): void {
    const { end } = this.part;
    if (end.kind === 'done') this.part.end = { ...end, isExplained: false };
  }

  /** The node does not belong to the deployment any more. */
  leave(): void {
    this.part.end = { kind: 'left' };
  }

  /** Scans the node, then reads related keys of its locks, such as queues of waiters. */
  async #sweep(node: SampledNode, limits: SweepLimits, signal: AbortSignal): Promise<SweepOutcome> {
    const known = node.redis.errorReason();
    const reason = known ?? (await this.#compareData(node).catch(readFailure))?.reason;
    if (reason !== undefined) return { kind: 'failed', counts: NO_COUNTS, reason };
    this.#resumedAfter = this.#cursor === '0' ? undefined : this.#cutBy;
    const { part } = this;
    const { step } = node;
    const { view } = this.#options;
    const options = { ...this.#options, step, part, size: this.#size, limits, signal };
    const outcome = await runSweep(this.#cursor, options);
    if (outcome.kind === 'failed' || outcome.kind === 'stopped') return outcome;
    const costUs = outcome.counts.costUs + (await this.#companions.read(node, view.lastSeenIn(part)));
    return { ...outcome, counts: { ...outcome.counts, costUs } };
  }

  /**
   * Whether the node may have migrated keys since the last round. A key that moves during a scan can be missed on both
   * nodes, and neither replies with a redirection.
   */
  async #hasMigrated(node: SampledNode): Promise<boolean> {
    const before = this.#migrations ?? this.#data?.migrations;
    if (before === undefined) return false;
    const now = await node.readDataSet().catch(readFailure);
    if ('reason' in now) return true;
    this.#migrations = now.migrations;
    return now.migrations !== before;
  }

  async #compareData(node: SampledNode): Promise<undefined> {
    const before = this.#data;
    const now = await node.readDataSet();
    this.#data = now;
    const knownKeys = () => this.#options.view.countOf(this.part);
    if (before === undefined || !wasReplaced(before, now, knownKeys)) return;
    this.part.invalidate();
    this.#cursor = '0';
    this.#isSteady = false;
  }

  #end(node: SampledNode, outcome: SweepOutcome): SweepOutcome {
    switch (outcome.kind) {
      case 'stopped':
        return outcome;
      case 'done':
        this.part.end = { kind: 'done', serverUs: outcome.serverUs, isExplained: this.#isSteady };
        this.#cursor = '0';
        this.#isSteady = true;
        return outcome;
      case 'cut':
        this.part.end = { kind: 'cut' };
        this.#cursor = outcome.cursor;
        this.#cutBy = outcome.by;
        return outcome;
      case 'failed': {
        const { redis } = node;
        // Waiting does not fix a connection that timed out.
        if (outcome.reason === 'command_timeout') redis.reconnect();
        this.part.end = { kind: 'failed' };
        this.#cursor = '0';
        this.#isSteady = false;
        return { ...outcome, reason: redis.explain(outcome.reason) };
      }
      default:
        return outcome satisfies never;
    }
  }
}
