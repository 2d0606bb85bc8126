// Converts the tracer's conclusions from a MONITOR stream into the events from which the exporter makes its metrics.

import { US_PER_MS } from '../../model/basics.js';
import type { Observation, ObservedEnd, ObservedGrant } from '../../model/events.js';
import type { StreamMode, TracedEvent } from '../../model/traced-events.js';
import type { Call, Comeback, Conclusion, Lapse, Marked, Mistake, TracedHold, TracedKey } from './events.js';

/** Mistakes that hide lost locks, because the holder's release carries no token that identifies it. */
const TOKENLESS: ReadonlySet<Mistake> = new Set(['plain_del', 'get_then_del', 'constant_token']);

export interface StreamOrigin {
  readonly streamMode: StreamMode;
  /** Id of the Redis server, the same as in the events that come from change notifications. */
  readonly serverId: string | undefined;
}

type FromStream<T> = T & Pick<StreamOrigin, 'streamMode'>;

/**
 * Emits the events for one conclusion. Frequent events are built with `Object.assign` on a new observation, because a
 * spread would copy all of its fields again. The trace benchmark shows the difference.
 */
export function emitTraced(
  event: Conclusion,
  origin: StreamOrigin,
  emit: (event: TracedEvent) => void,
): void {
  const { atUs } = event;
  switch (event.kind) {
    case 'granted':
      emit(grantOf(event.hold, atUs, origin));
      if (event.call) emit(callOf(event.call, 'granted', observationOf(event.hold, atUs, origin)));
      break;
    case 'renewed':
      emit(
        Object.assign(observationOf(event.hold, atUs, origin), {
          kind: 'renew',
          outcome: 'renewed',
          leftMs: event.leftMs,
        } as const),
      );
      break;
    case 'released':
      emit(
        Object.assign(measure(event.hold, atUs, origin), {
          kind: 'release',
          outcome: 'released',
          isKnownByConnection: event.isKnownByConnection,
          hasToken: event.hasToken,
        } as const),
      );
      break;
    case 'unmatched_release':
      emit({
        kind: event.kind,
        cause: event.cause,
        isPlainDelete: event.isPlainDelete === true,
        ...lockOf(event, atUs, origin),
        owner: event.owner,
      });
      break;
    case 'early_release': {
      const { kind, by, released, releasedUs, next } = event;
      emit({
        kind,
        by,
        ...lockOf(event, atUs, origin),
        released: { kind: 'expired', mayBeRelease: false, ...measure(released, releasedUs, origin) },
        next: grantOf(next, next.grantedUs ?? atUs, origin),
      });
      break;
    }
    case 'lapsed':
      emit({ kind: 'ended', ...afterEnd(event.hold, event.lapse, atUs, origin) });
      break;
    case 'lost':
      emit({ kind: 'lost', by: event.by, ...lateCommandOf(event, atUs, origin) });
      break;
    case 'late_renewal':
    case 'late_release': {
      const kind = event.kind === 'late_release' ? 'release' : 'renew';
      emit({ kind, outcome: event.isTaken ? 'stolen' : 'expired', ...lateCommandOf(event, atUs, origin) });
      break;
    }
    case 'silent':
    case 'unfollowed': {
      const { hold, lapse } = event;
      const holder = event.kind === 'silent' ? 'not_seen' : 'unfollowed';
      const untraced = event.kind === 'unfollowed' && event.isUntraced && { isUntraced: true };
      const off = event.kind === 'unfollowed' && event.wasTraceOff && { wasTraceOff: true };
      if (lapse)
        emit({ kind: 'wait_ended', holder, ...untraced, ...off, ...afterEnd(hold, lapse, atUs, origin) });
      else emit({ kind: 'unwatched', hasEnded: false, ...observationOf(hold, atUs, origin) });
      break;
    }
    case 'failed_call':
      emit(
        callOf(event.call, 'refused', Object.assign(lockOf(event, atUs, origin), { address: event.client })),
      );
      break;
    case 'calls_unknown':
      emit({ kind: 'blind_spot', hides: 'calls', ...lockOf(event, atUs, origin) });
      break;
    case 'blind_spot':
      emit({
        kind: 'blind_spot',
        hides: event.cause === 'shared_address' ? 'losses' : 'holds',
        ...lockOf(event, atUs, origin),
      });
      break;
    case 'mistake':
      if (TOKENLESS.has(event.mistake))
        emit({ kind: 'blind_spot', hides: 'losses', ...lockOf(event, atUs, origin) });
      break;
    default:
      event satisfies never;
  }
}

/** Builds the event for one refused attempt to acquire a lock, as seen in a continuous stream. */
export function refusalOf(lock: TracedKey & Marked, atUs: number, serverId: string | undefined): TracedEvent {
  return Object.assign(lockOf(lock, atUs, { streamMode: 'always', serverId }), { kind: 'refused' } as const);
}

/**
 * Builds the event which says that losses of this lock cannot be seen, because its token does not identify the holder.
 */
export function blindSpotOf(lock: TracedKey, atUs: number): TracedEvent {
  const origin = { streamMode: 'after-expiry', serverId: undefined } as const;
  return { kind: 'blind_spot', hides: 'losses', ...lockOf(lock, atUs, origin) };
}

function lockOf(
  { resource, key, isMarked }: TracedKey & Marked,
  serverUs: number,
  { streamMode, serverId }: StreamOrigin,
) {
  return {
    source: 'trace',
    streamMode,
    resource,
    key,
    owner: undefined,
    reports: isMarked ? 'yes' : 'no',
    serverUs,
    serverId,
  } as const;
}

function observationOf(hold: TracedHold, serverUs: number, origin: StreamOrigin): FromStream<Observation> {
  const { resource, key, owner, ownerInfo, client, library, leaseMs } = hold;
  return {
    source: 'trace',
    streamMode: origin.streamMode,
    resource,
    key,
    owner,
    ownerInfo,
    address: client,
    library,
    reports: hold.isMarked ? 'yes' : 'no',
    serverUs,
    serverId: origin.serverId,
    leaseMs,
  };
}

function grantOf(hold: TracedHold, atUs: number, origin: StreamOrigin): FromStream<ObservedGrant> {
  const grant = { kind: 'acquire', outcome: 'acquired', isHandover: false } as const;
  return Object.assign(observationOf(hold, atUs, origin), grant);
}

/**
 * Builds the event for a call to acquire a lock. A failed call is `contended` after one attempt, and `timeout` after
 * more.
 */
function callOf(
  { waitMs, refusedAttempts }: Call,
  result: 'granted' | 'refused',
  lock: ReturnType<typeof lockOf> | FromStream<Observation>,
): TracedEvent {
  const attempts = refusedAttempts + Number(result === 'granted');
  const call = Object.assign(lock, { kind: 'acquire', mode: 'unknown', attempts, waitMs } as const);
  if (result === 'granted') return Object.assign(call, { outcome: 'acquired' } as const);
  return attempts > 1
    ? Object.assign(call, { outcome: 'timeout', reason: 'wait_limit' } as const)
    : Object.assign(call, { outcome: 'contended' } as const);
}

function measure(hold: TracedHold, untilUs: number, origin: StreamOrigin): FromStream<ObservedEnd> {
  const { grantedUs, renewals, peakUse, leaseMs = 0 } = hold;
  return Object.assign(observationOf(hold, untilUs, origin), {
    sinceUs: grantedUs ?? untilUs - leaseMs * US_PER_MS,
    holdMs: grantedUs === undefined ? undefined : (untilUs - grantedUs) / US_PER_MS,
    renewals,
    peakUse,
  });
}

function afterEnd(hold: TracedHold, lapse: Lapse, atUs: number, origin: StreamOrigin) {
  // `peakUse` exceeds 1 for a holder that outlived its lease. Cap it for `end`, which covers only the time until the
  // lock ended.
  const peakUse = hold.peakUse && Math.min(1, hold.peakUse);
  return {
    endedBy: lapse.by === 'expired' ? 'expired' : 'removed',
    ...(lapse.by === 'evicted' && { isEvicted: true }),
    ...(lapse.by === 'replaced' && { isOverwritten: true }),
    ...(hold.hasMinimumHold && { hasMinimumHold: true }),
    end: { kind: 'expired', mayBeRelease: false, ...measure(hold, lapse.atUs, origin), peakUse },
    ...measure(hold, atUs, origin),
  } as const;
}

function lateCommandOf(
  { hold, lapse, proof, isOnlySender, isPlainDelete, next, isStranded }: Comeback,
  atUs: number,
  origin: StreamOrigin,
) {
  return {
    proof,
    ...(isPlainDelete && { isPlainDelete }),
    ...(isOnlySender && { isOnlySender }),
    ...(isStranded && { isStranded }),
    next: next && grantOf(next, next.grantedUs ?? atUs, origin),
    ...afterEnd(hold, lapse, atUs, origin),
  };
}
