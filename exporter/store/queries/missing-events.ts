// Says which events of lock clients a store misses: as reasons of the verdict, and as series for the alert.

import { REFUSALS } from '../../../contract/wire/refusals.js';
import { WHOLE_STORE } from '../../metrics/totals.js';
import type { MissingReason } from '../../model/missing-events.js';
import type { StoreState } from '../state.js';

const CHECK_EMITTER = 'Check the `url` and `token` of its emitter, and the warnings in its log.';
const NOT_ARRIVING = {
  statement: 'the reports of a lock client do not arrive at this exporter, although Redis shows its locks',
  advice: `${CHECK_EMITTER} If it is not meant to report here, give its resource the setting events: none.`,
};

/** Reports that a sidecar may get are no reason, because the central exporter could then never say "No loss seen". */
export function missingEventReasons(state: StoreState, nowMs: number) {
  const common = { answer: 'unknown', code: 'missing_events', store: state.settings.store } as const;
  const refused = state.refusedBatches.recent(nowMs).map(({ id, senders, isOngoing }) => ({
    ...common,
    statement: `the events of ${senders.join(', ') || 'a lock client'} ${isOngoing ? 'are' : 'were'} refused (${id})`,
    advice: `${REFUSALS[id].meaning} The log of the lock client quotes the exporter’s answer.`,
  }));
  const unheard = unreported(state, nowMs)
    .filter(([, reason]) => reason === 'not_arriving')
    .map(([resource]) => ({ ...common, ...NOT_ARRIVING, resource }));
  return [...refused, ...unheard];
}

/** The labels of `redis_lock_missing_events_info`. */
export function missingEventSeries(state: StoreState, nowMs: number): [resource: string, MissingReason][] {
  const refused = state.refusedBatches.recent(nowMs).filter(({ isOngoing }) => isOngoing);
  return [
    ...refused.map(({ id }): [string, MissingReason] => [WHOLE_STORE, id]),
    ...unreported(state, nowMs),
  ];
}

function unreported(state: StoreState, nowMs: number): [resource: string, MissingReason][] {
  const { unreportedHolds, policies, metrics, inference, sampling } = state;
  const isAlone = (inference?.connections?.others ?? sampling?.names.otherExporters) === 'none';
  const names = unreportedHolds
    .resources(nowMs)
    .filter(({ resource, isRecent }) => (isAlone || isRecent) && policies.of(resource).events !== 'none')
    .map(({ resource }) => metrics.nameOf(resource));
  return [...new Set(names)].map((name) => [name, isAlone ? 'not_arriving' : 'not_here']);
}
