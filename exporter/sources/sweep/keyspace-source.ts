import type { Deployment, SampledNode } from '../../redis/deployment.js';
import type { DutyBudget } from '../../redis/duty-budget.js';
import { readFailure } from '../../redis/errors.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import { NodeSweeper, type SweeperOptions } from './node-sweeper.js';
import {
  failedSample,
  type IncompleteReason,
  type NodeFailure,
  type SampleOutcome,
  type SampleSource,
} from './sample.js';
import { NO_COUNTS, type SweepCounts, type SweepLimits, type SweepOutcome } from './sweep.js';

interface KeyspaceOptions extends SweeperOptions {
  readonly deployment: Pick<Deployment, 'nodes'>;
  /** Limits of one sample. `maxKeys` is divided equally among the nodes. */
  readonly limits: SweepLimits;
  /** Budget of Redis server time. Each sample is charged the time that it took on its most expensive node. */
  readonly duty: DutyBudget;
}

/** Scans the whole keyspace for lock keys: all nodes in parallel, each at its own pace. */
export class KeyspaceSource implements SampleSource {
  readonly view: KeyspaceView;
  readonly #options: KeyspaceOptions;
  readonly #sweepers = new Map<string, NodeSweeper>();
  /** Keys of the last sample that could not be read. */
  #unreadable = 0;

  constructor(options: KeyspaceOptions) {
    this.#options = options;
    this.view = options.view;
  }

  waitMs(): number {
    return this.#options.duty.waitMs(this.#options.clock.monoMs());
  }

  async sample(signal: AbortSignal): Promise<SampleOutcome> {
    const set = await this.#options.deployment.nodes().catch(readFailure);
    if (!('sweep' in set)) return { kind: 'failed', ...set };
    this.#dropSweepersExcept(set.sweep);
    const startMs = this.#options.clock.monoMs();
    const outcomes = await this.#sweepAll(set.sweep, signal);
    this.#options.duty.spend(startMs, Math.max(0, ...outcomes.map(({ counts }) => counts.costUs)));
    const failures = set.sweep.flatMap(({ name }, at): NodeFailure[] => {
      const outcome = outcomes[at];
      return outcome?.kind === 'failed' ? [{ name, reason: outcome.reason, refusal: outcome.refusal }] : [];
    });
    const working = set.sweep.filter(({ name }) => !failures.some((failure) => failure.name === name));
    const missing = working.length === 0 ? undefined : await set.missing();
    if (failures.length > 0 && missing === undefined && (await this.#isClusterDown(working)))
      failures.push(...working.map(({ name }) => ({ name, reason: 'cluster_down' as const })));
    return this.#finishSample(missing, outcomes, failures);
  }

  forget(): void {
    this.#dropSweepersExcept([]);
  }

  /**
   * Stops scanning all nodes that are not in `nodes`. Their keys do not count as released, because they have only
   * moved.
   */
  #dropSweepersExcept(nodes: readonly SampledNode[]): void {
    const names = new Set(nodes.map(({ name }) => name));
    for (const [name, sweeper] of this.#sweepers) {
      if (names.has(name)) continue;
      sweeper.leave();
      this.#sweepers.delete(name);
    }
  }

  async #sweepAll(nodes: readonly SampledNode[], signal: AbortSignal): Promise<readonly SweepOutcome[]> {
    const { limits } = this.#options;
    const nodeLimits: SweepLimits = {
      deadlineMs: limits.deadlineMs,
      get maxKeys() {
        return Math.ceil(limits.maxKeys / nodes.length);
      },
    };
    const sweeps = nodes.map((node) => {
      const sweeper = this.#sweepers.get(node.name) ?? new NodeSweeper(this.#options);
      this.#sweepers.set(node.name, sweeper);
      return sweeper.sweep(node, nodeLimits, signal);
    });
    // Even if one node's scan rejects, wait for the others, so that none is still running when the next sample starts.
    await Promise.allSettled(sweeps);
    return Promise.all(sweeps);
  }

  /**
   * Checks whether the cluster is down, by reading a key. The scan alone may not show it: such a cluster refuses only
   * commands with keys, so a scan that finds no locks succeeds.
   */
  async #isClusterDown([node]: readonly SampledNode[]): Promise<boolean> {
    const query = node?.query(this.#options.lockKeys.prefixes.slice(0, 1));
    const failure = await query?.then(() => undefined, readFailure);
    return failure?.reason === 'cluster_down';
  }

  #finishSample(
    missing: 'cluster_down' | 'moved' | undefined,
    outcomes: readonly SweepOutcome[],
    failures: readonly NodeFailure[],
  ): SampleOutcome {
    if (outcomes.some(({ kind }) => kind === 'stopped')) return { kind: 'stopped' };
    const { clock, limits } = this.#options;
    const counts = addCounts(outcomes.map((outcome) => outcome.counts));
    const faults = failures.map(({ reason }) => reason);
    if (counts.moved > 0 && missing !== 'moved') faults.push('moved');
    if (missing !== undefined) faults.push(missing);
    // If more keys are unreadable than before, do not count missing keys as released. They may only have become
    // unreadable.
    const isHidden = counts.unreadable > this.#unreadable;
    this.#unreadable = counts.unreadable;
    if (faults.length > 0 || isHidden)
      for (const sweeper of this.#sweepers.values()) sweeper.ignoreVanishedKeys();
    this.view.endSweeps(clock.monoMs(), limits.maxKeys, limits.isFound);
    if (failures.length === outcomes.length) return failedSample(failures);
    return {
      kind: 'good',
      counts,
      incomplete: this.#whyIncomplete(outcomes, counts, missing),
      faults,
      failedNodes: failures.map(({ name }) => name),
      evictionPolicy: [...this.#sweepers.values()].find((one) => one.evictionPolicy)?.evictionPolicy,
    };
  }

  #whyIncomplete(
    outcomes: readonly SweepOutcome[],
    counts: SweepCounts,
    missing: 'cluster_down' | 'moved' | undefined,
  ): IncompleteReason[] {
    const reasons = new Set<IncompleteReason | undefined>([missing]);
    for (const outcome of outcomes) {
      if (outcome.kind === 'cut') reasons.add(outcome.by);
      if (outcome.kind === 'failed') reasons.add('node_failed');
    }
    for (const { resumedAfter } of this.#sweepers.values()) reasons.add(resumedAfter);
    if (counts.moved > 0) reasons.add('moved');
    if (counts.unreadable > 0) reasons.add('unreadable_keys');
    return [...reasons].filter((reason) => reason !== undefined);
  }
}

function addCounts(all: readonly SweepCounts[]): SweepCounts {
  return all.reduce(
    (sum, one) => ({
      keys: sum.keys + one.keys,
      ignored: sum.ignored + one.ignored,
      vanished: sum.vanished + one.vanished,
      moved: sum.moved + one.moved,
      unreadable: sum.unreadable + one.unreadable,
      steps: sum.steps + one.steps,
      costUs: sum.costUs + one.costUs,
    }),
    NO_COUNTS,
  );
}
