import type { Clock } from '../../../contract/clock.js';
import type { Settings } from '../../config/settings.js';
import type { Ledger } from '../../sources/client/ledger.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { Inference } from '../inference-port.js';
import type { Coverage } from '../resources/coverage.js';
import type { Policies } from '../resources/policies.js';
import type { RefusedCallers } from '../usage/refused-callers.js';
import type { Uses } from '../usage/uses.js';
import type { SampledStore } from './troubles.js';

export interface SampledState {
  readonly settings: Settings;
  readonly clock: Clock;
  readonly ledger: Ledger;
  readonly coverage: Coverage;
  readonly policies: Policies;
  readonly uses: Uses;
  readonly refused: RefusedCallers;
  readonly sampling: RedisSources | undefined;
  readonly inference: Inference | undefined;
  lockOf(key: string): string;
}

/** The locks that Redis has now. Undefined until Redis has been sampled, and while sampling fails. */
export function sampledStore(state: SampledState): SampledStore | undefined {
  return state.sampling?.sampler.state().status === 'ok' ? locksOfSources(state, state.sampling) : undefined;
}

export function mayHaveSidecars({ inference, sampling }: SampledState): boolean {
  return (inference?.connections?.others ?? sampling?.names.otherExporters ?? 'none') !== 'none';
}

export function locksOfSources(state: SampledState, { view, names, blocks }: RedisSources): SampledStore {
  const { inference, policies, ledger } = state;
  return {
    store: state.settings.store,
    sources: { view, names, blocks, tracing: inference?.tracing },
    records: state.coverage.all,
    policyOf: (resource) => policies.of(resource),
    uses: state.uses,
    refused: state.refused,
    wrongTokens: inference?.wrongTokens ?? { recent: () => [] },
    refusingKeys: () => inference?.discovery.refusingKeys() ?? [],
    knowsCalls: (resource) =>
      inference?.tracing?.state().mode === 'always' && inference.reach.knowsCalls(resource),
    hasTwin: inference?.connections?.others === 'twin',
    mayHaveSidecars: mayHaveSidecars(state),
    ledger,
    lockOf: (key) => state.lockOf(key),
    monoMs: state.clock.monoMs(),
  };
}
