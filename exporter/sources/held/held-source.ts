import type { KeyspaceView } from '../keys/keyspace.js';
import { KeyspacePart, type PartEnd } from '../keys/known-key.js';
import {
  failedSample,
  type IncompleteReason,
  type SampleOutcome,
  type SampleSource,
} from '../sweep/sample.js';
import { NO_COUNTS } from '../sweep/sweep.js';
import { type HeldSampleResult, HeldSampler, type HeldSamplerOptions } from './held-sampler.js';

export interface HeldSourceOptions extends HeldSamplerOptions {
  readonly view: KeyspaceView;
}

/** Source of mode `held`: samples only the keys that clients of this exporter hold, and scans nothing. */
export class HeldSource implements SampleSource {
  readonly view: KeyspaceView;
  readonly #options: HeldSourceOptions;
  readonly #sampler: HeldSampler;
  readonly #part = new KeyspacePart();
  /** The last sample had no failure, so a key that has vanished since counts as released or expired. */
  #isSteady = false;
  #evicted = 0;
  #unreadable = 0;

  constructor(options: HeldSourceOptions) {
    this.#options = options;
    this.view = options.view;
    this.#sampler = new HeldSampler(options);
  }

  waitMs(): number {
    return this.#sampler.waitMs();
  }

  async sample(): Promise<SampleOutcome> {
    const { clock, view, heldKeys } = this.#options;
    this.#part.beginRound();
    const result = await this.#sampler.sample(heldKeys.list(), (held, reading, time) => {
      if (reading.state === 'there') view.see(this.#part, held.name, reading, time);
      else if (reading.state === 'gone') view.recheckGone(held.name, time.serverUs);
    });
    const { costUs, errors, failures, counts } = result;
    this.#part.end = this.#endOf(result);
    view.endSweeps(clock.monoMs(), Number.POSITIVE_INFINITY);
    this.#isSteady = errors.length === 0;
    if (result.hasFailed) return failedHeldSample(result);
    const { there: keys, gone: vanished, elsewhere: moved, unreadable } = counts;
    return {
      kind: 'good',
      counts: { ...NO_COUNTS, keys, vanished, moved, unreadable, steps: 1, costUs },
      incomplete: whyIncomplete(result),
      faults: errors,
      failedNodes: failures.map(({ name }) => name),
    };
  }

  forget(): void {
    this.#isSteady = false;
    this.#part.end = { kind: 'failed' };
  }

  /**
   * Summarises how a sample ended, and whether the keys that it no longer saw count as released or expired
   * (`isExplained`). A key is no longer read once its client reports the release, so it vanishes from the view before
   * its expiry.
   */
  #endOf({ errors, hasFailed, counts, serverUs }: HeldSampleResult): PartEnd {
    const { clock, heldKeys } = this.#options;
    const { evicted } = heldKeys;
    const isComplete =
      errors.length === 0 && counts.unreadable <= this.#unreadable && evicted === this.#evicted;
    this.#evicted = evicted;
    this.#unreadable = counts.unreadable;
    if (hasFailed) return { kind: 'failed' };
    const isExplained = this.#isSteady && isComplete;
    return { kind: 'done', serverUs: serverUs ?? clock.wallMs() * 1000, isExplained };
  }
}

/**
 * Builds the outcome of a failed sample. If the list of nodes could not be fetched, it has a reason but names no node.
 */
function failedHeldSample({ errors, failures, refusal }: HeldSampleResult): SampleOutcome {
  return failures.length > 0
    ? failedSample(failures)
    : { kind: 'failed', reason: errors[0] ?? 'other', refusal };
}

function whyIncomplete({ errors, failures, counts }: HeldSampleResult): IncompleteReason[] {
  const reasons: IncompleteReason[] = errors.filter(
    (reason) => reason === 'moved' || reason === 'cluster_down',
  );
  if (failures.length > 0) reasons.push('node_failed');
  if (counts.unreadable > 0) reasons.push('unreadable_keys');
  return [...new Set(reasons)];
}
