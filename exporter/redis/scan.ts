import type { NamedReading } from '../../lua/exporter/sampling-scripts.js';
import type { LockKeys } from '../libraries/patterns.js';

import { READY_MS } from './connection.js';
import type { SampledNode } from './deployment.js';
import { readScan } from './plain-queries.js';

/** Target server time of a SCAN step, on average. The margin lets 99 % of the steps block the server for under 1 ms. */
const TARGET_US = 500;
const MIN_COUNT = 10;
const MAX_COUNT = 4000;
const START_COUNT = 50;
/** Largest growth from one step to the next, because later parts of the keyspace may cost more. */
const MAX_GROWTH = 1.5;
/**
 * Extra cost that `listNames` adds for each key name, in µs. It slows the scan down, because Redis lists names far
 * faster than the exporter should process them.
 */
const NAME_US = 4;

/** Adapts the size of a SCAN step to the server time that the previous steps cost. */
export class StepSize {
  #count = START_COUNT;

  /** SCAN's COUNT for the next step. */
  get count(): number {
    return Math.round(this.#count);
  }

  /** Learns from a step of the current size. A cost of 0 or below was not measured, and is ignored. */
  learn(costUs: number): void {
    if (!(costUs > 0)) return;
    const factor = Math.min(MAX_GROWTH, TARGET_US / costUs);
    // Shrink only halfway, so that one outlier does not make all later steps tiny.
    const next = this.#count * (factor > 1 ? factor : (1 + factor) / 2);
    this.#count = Math.min(MAX_COUNT, Math.max(MIN_COUNT, next));
  }
}

/** Progress of a pass through all keys. */
export interface KeysRead {
  /** Keys read. */
  readonly keys: number;
  /** Keys in Redis when the pass began; 0 when Redis refuses DBSIZE. */
  readonly total: number;
}

/**
 * Scans the keys of one server, one step at a time. The sampler's periodic scan has its own loop instead, which
 * overlaps the steps.
 */
export class Scan {
  readonly #node: Pick<SampledNode, 'step' | 'ask'>;
  readonly #lockKeys: LockKeys;
  readonly #size = new StepSize();
  #cursor = '0';

  constructor(node: Pick<SampledNode, 'step' | 'ask'>, lockKeys: LockKeys) {
    this.#node = node;
    this.#lockKeys = lockKeys;
  }

  /**
   * Reads the next keys. After the last step of a pass, it begins a new pass.
   * @throws StepFailure, after which the same step can be tried again
   */
  async step(
    onKey: (key: NamedReading, serverUs: number) => void,
  ): Promise<{ readonly costUs: number; readonly isLast: boolean }> {
    const { cursor, costUs, keys, serverUs } = await this.#node.step({
      cursor: this.#cursor,
      lockKeys: this.#lockKeys,
      count: this.#size.count,
    });
    this.#size.learn(costUs);
    for (const key of keys) onKey(key, serverUs);
    this.#cursor = cursor;
    return { costUs, isLast: cursor === '0' };
  }

  /** As {@link step}, but only lists the names, which Redis does not count as a use of the keys. */
  async listNames(): Promise<{
    readonly names: readonly string[];
    readonly costUs: number;
    readonly isLast: boolean;
  }> {
    const { pattern, matches } = this.#lockKeys;
    const answer = await this.#node.ask([
      ['SCAN', this.#cursor, 'MATCH', pattern, 'COUNT', this.#size.count],
    ]);
    const { cursor, names } = readScan(answer.replies[0]);
    const costUs = answer.costUs + names.length * NAME_US;
    this.#size.learn(costUs);
    this.#cursor = cursor;
    return { names: names.filter(matches), costUs, isLast: cursor === '0' };
  }
}

/** Number of keys in the database; 0 if the server refuses DBSIZE. */
export async function countKeys(node: SampledNode): Promise<number> {
  await node.redis.untilReady(READY_MS);
  const { replies } = await node.ask([['DBSIZE']]);
  return typeof replies[0] === 'number' ? replies[0] : 0;
}
