import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { SampleOutcome } from './sample-source.js';

export interface NodeFailure {
  readonly name: string;
  readonly reason: RedisReason;
}

/**
 * The outcome of a sample in which every node failed. If some nodes report `cluster_down`, that is the reason, and the
 * other nodes are listed as its cause.
 */
export function failedSample(failures: readonly NodeFailure[]): SampleOutcome {
  const others = failures.filter(({ reason }) => reason !== 'cluster_down');
  if (others.length === failures.length)
    return { kind: 'failed', reason: others[0]?.reason ?? 'cluster_down' };
  return { kind: 'failed', reason: 'cluster_down', failedNodes: others.map(({ name }) => name) };
}
