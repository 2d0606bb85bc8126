// Says which events of lock clients a store misses: as reasons of the verdict, and as series for the alert.

import type { Sender } from '../../../contract/connection-name.js';
import { REFUSALS } from '../../../contract/wire/refusals.js';
import { serviceLabel } from '../../metrics/recent-services.js';
import { WHOLE_STORE } from '../../metrics/totals.js';
import type { MissingEventLabels, MissingReason } from '../../model/missing-events.js';
import type { StoreState } from '../state.js';

const CHECK_EMITTER = 'Check the `url` and `token` of its emitter, and the warnings in its log.';
const NOT_ARRIVING_ADVICE = `${CHECK_EMITTER} If it is not meant to report here, give its resource the setting events: none.`;

interface Unreported {
  readonly resource: string;
  readonly reason: MissingReason;
  readonly sender: Sender | undefined;
}

/** Reports that a sidecar may get are no reason, because the central exporter could then never say "No loss seen". */
export function missingEventReasons(state: StoreState, nowMs: number) {
  const common = { answer: 'unknown', code: 'missing_events', store: state.settings.store } as const;
  const refused = state.refusedBatches.recent(nowMs).map(({ id, senders, isOngoing }) => ({
    ...common,
    statement: `the events of ${senders.join(', ') || 'a lock client'} ${isOngoing ? 'are' : 'were'} refused (${id})`,
    advice: `${REFUSALS[id].meaning} The log of the lock client quotes the exporter’s answer.`,
  }));
  const unheard = unreported(state, nowMs)
    .filter(({ reason }) => reason === 'not_arriving')
    .map(({ resource, sender }) => ({
      ...common,
      statement: `the reports of ${sender ? `${sender.app} on ${sender.instance}` : 'a lock client'} do not arrive at this exporter, although Redis shows its locks`,
      advice: NOT_ARRIVING_ADVICE,
      resource,
    }));
  return [...refused, ...unheard];
}

/** The labels of `redis_lock_missing_events_info`. */
export function missingEventSeries(state: StoreState, nowMs: number): MissingEventLabels[] {
  const refused = state.refusedBatches.recent(nowMs).filter(({ isOngoing }) => isOngoing);
  return [
    ...refused.map(({ id }): MissingEventLabels => [WHOLE_STORE, id, '']),
    ...unreported(state, nowMs).map(
      ({ resource, reason, sender: { app = '' } = {} }): MissingEventLabels => [
        resource,
        reason,
        serviceLabel(app),
      ],
    ),
  ];
}

function unreported(state: StoreState, nowMs: number): Unreported[] {
  const { unreportedHolds, policies, metrics, inference, sampling } = state;
  const isAlone = (inference?.connections?.others ?? sampling?.names.otherExporters) === 'none';
  const senders = unreportedHolds
    .resources(nowMs)
    .filter(({ resource, isRecent }) => (isAlone || isRecent) && policies.of(resource).events !== 'none')
    .map(({ resource, sender }) => [metrics.nameOf(resource), sender] as const);
  const reason = isAlone ? 'not_arriving' : 'not_here';
  return [...new Map(senders)].map(([resource, sender]) => ({ resource, reason, sender }));
}
