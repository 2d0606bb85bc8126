import type { ReleaseEvent } from '../../../contract/wire/event.js';
import { CHECK_OUTCOMES, LOST_BY, NOT_OWNED_OUTCOMES } from '../../../contract/wire/outcomes.js';
import { MS_PER_SECOND } from '../../model/basics.js';
import type { ObservedEnd } from '../../model/events.js';
import type { CallEvent } from '../../model/traced-events.js';
import {
  type FamilyTable,
  HOLD_SECONDS,
  LATENESS_SECONDS,
  LEASE_RATIO,
  MARGIN_RATIO,
  PEAK_USE_RATIO,
  RENEWALS,
  WAIT_SECONDS,
} from './spec.js';

export const RESOURCE = ['store', 'resource'] as const;

export const COUNT = {
  sources: ['client'],
  created: 'eager',
  unit: 'count',
  labels: RESOURCE,
} as const;
const SECONDS = { ...COUNT, unit: 'seconds' } as const;
const RATIO = { ...COUNT, unit: 'ratio' } as const;
const OR_WATCHED = { sources: ['client', 'trace_always', 'watch'] } as const;
const OR_TRACED = { sources: ['client', 'trace'] } as const;
const OR_ALWAYS_TRACED = { sources: ['client', 'trace_always'] } as const;
export const TRACED_MODE: CallEvent['mode'] = 'unknown';
const LAZY = { created: 'lazy' } as const;
const OF_RENEWALS = { created: 'lazy', feature: 'renewals' } as const;

/** The end of a hold whose duration is known. `leaseMs` may be undefined for a lock that was only observed in Redis. */
interface MeasuredEnd {
  readonly holdMs: number;
  readonly leaseMs: number | undefined;
  readonly renewals: number;
  readonly peakUse: number | undefined;
}

/**
 * Builds the handlers that call `react` when a hold of known duration ends. That is either a release, or an expiry
 * whose holder was later seen alive (the event `length`).
 */
function atEnd<S>(react: (end: MeasuredEnd, series: S) => void) {
  const onEnd = (end: ReleaseEvent | ObservedEnd, series: S) => {
    // The cast is safe, because `renewals` is set whenever `holdMs` is.
    if (end.holdMs !== undefined) react(end as MeasuredEnd, series);
  };
  return { release: onEnd, length: onEnd };
}

/**
 * Metrics of holds and of calls to acquire. `seeds` lists the label values whose series are created in advance. Rare
 * reasons need not be listed: a series that is created later shows 0 at first, so `increase()` still sees its first
 * increments.
 */
export const EVENT_FAMILIES = {
  acquire_total: {
    type: 'counter',
    ...COUNT,
    ...OR_ALWAYS_TRACED,
    labels: [...RESOURCE, 'mode'],
    seeds: [['try'], ['wait']],
    help: 'Calls to acquire a lock, whatever their outcome. All attempts of one call together count once. Traced calls have mode="unknown", and are absent where a library’s calls cannot be told from its retries.',
    on: {
      acquire: (event, series) => {
        if (!('isPartial' in event && event.isPartial)) series.get(event.mode).inc();
      },
    },
    tracedSeeds: [[TRACED_MODE]],
  },
  acquire_failures_total: {
    type: 'counter',
    ...COUNT,
    ...OR_ALWAYS_TRACED,
    labels: [...RESOURCE, 'mode', 'reason'],
    seeds: [
      ['try', 'contended'],
      ['wait', 'wait_limit'],
      ['wait', 'deadline'],
      ['try', 'connection'],
      ['wait', 'connection'],
    ],
    help: 'Calls to acquire a lock that ended without it. A contended try is a normal result, not a failure of service. A traced call counts as contended if it gave up after one attempt.',
    on: {
      acquire: (event, series) => {
        if (event.outcome === 'acquired') return;
        series.get(event.mode, event.outcome === 'contended' ? 'contended' : event.reason).inc();
      },
    },
    tracedSeeds: [
      [TRACED_MODE, 'contended'],
      [TRACED_MODE, 'wait_limit'],
    ],
  },
  acquire_retries_total: {
    type: 'counter',
    ...COUNT,
    ...OR_ALWAYS_TRACED,
    help: 'Attempts to acquire beyond the first of each call.',
    on: {
      acquire: ({ attempts }, series) => {
        if (attempts > 1) series.get().inc(attempts - 1);
      },
    },
  },
  acquire_wait_seconds: {
    type: 'histogram',
    ...SECONDS,
    ...OR_ALWAYS_TRACED,
    buckets: WAIT_SECONDS,
    help: 'Time from the call to acquire until the lock was granted or the wait timed out. Contended tries, aborts and errors are left out: they say nothing about the wait.',
    on: {
      acquire: ({ outcome, waitMs }, series) => {
        if (outcome === 'acquired' || outcome === 'timeout') series.get().observe(waitMs / MS_PER_SECOND);
      },
    },
  },
  hold_seconds: {
    type: 'histogram',
    ...SECONDS,
    ...OR_WATCHED,
    buckets: HOLD_SECONDS,
    help: 'Time from the send of the granting command until the work settled, also after a loss. Of a watched lock: from its grant until its release, or until its expiry if its holder was seen alive afterwards. Of a traced lock: until its release, also a late one.',
    onAny: atEnd(({ holdMs }, series) => series.get().observe(holdMs / MS_PER_SECOND)),
  },
  hold_lease_ratio: {
    type: 'histogram',
    ...RATIO,
    ...OR_WATCHED,
    labels: [...RESOURCE, 'renewed'],
    seeds: [['false']],
    buckets: LEASE_RATIO,
    help: 'Hold time divided by the lease. renewed="false": above 1 the work outlived its lease. renewed="true" (extended at least once): for how many leases it was held; above 1 is normal, judge it by redis_lock_lease_peak_use_ratio.',
    onAny: atEnd(({ renewals, holdMs, leaseMs }, series) => {
      if (leaseMs !== undefined) series.get(String(renewals > 0)).observe(holdMs / leaseMs);
    }),
  },
  lease_peak_use_ratio: {
    type: 'histogram',
    ...RATIO,
    ...OR_WATCHED,
    buckets: PEAK_USE_RATIO,
    help: 'Largest share of a lease that a hold used before it was extended or its work settled; of a hold without renewals, hold time divided by lease. Above 1 the lease had ended.',
    onAny: atEnd(({ peakUse }, series) => {
      if (peakUse !== undefined) series.get().observe(peakUse);
    }),
  },
  release_total: {
    type: 'counter',
    ...COUNT,
    ...OR_ALWAYS_TRACED,
    help: 'Holds whose work settled, whatever the release returned.',
    onAny: { release: (_, series) => series.get().inc() },
  },
  release_not_owned_total: {
    type: 'counter',
    ...COUNT,
    ...OR_TRACED,
    labels: [...RESOURCE, 'cause'],
    seeds: NOT_OWNED_OUTCOMES.map((cause) => [cause]),
    help: 'Releases that found the lock gone (expired) or another\'s (stolen): "unlock returned 0". A traced release counts only if it proves a loss; see also redis_lock_release_unmatched_total.',
    on: {
      release: ({ outcome }, series) => {
        if (outcome === 'expired' || outcome === 'stolen') series.get(outcome).inc();
      },
    },
  },
  release_failures_total: {
    type: 'counter',
    ...COUNT,
    labels: [...RESOURCE, 'reason'],
    seeds: [['connection'], ['command_timeout']],
    help: 'Releases that Redis did not answer, or refused with an error. The key, if still held, ends with its lease.',
    on: {
      release: (event, series) => {
        if (event.outcome === 'error' || event.outcome === 'unknown') series.get(event.reason).inc();
      },
    },
  },
  lost_total: {
    type: 'counter',
    ...COUNT,
    sources: ['client', 'trace', 'watch'],
    labels: [...RESOURCE, 'detected_by'],
    seeds: [...LOST_BY, 'sample'].map((by) => [by]),
    help: 'Holds whose lease ended, or whose key became another\'s, while the work went on. Once per hold. detected_by="max_hold": the client gave it up on purpose; detected_by="sample": a sample of Redis found it before the client did. A traced hold counts when its holder sends a command after the end of the lock, with its token or as the only possible sender. detected_by="watch": Redis dropped the lock by a flush, a restart or an eviction. detected_by="failover": a lock that no client reports was lost in a failover, by whatever evidence. detected_by="report": an application posted the loss. detected_by="note": a lock client left a note of the loss in Redis. These four series appear with their first loss; with the trace, "failover" appears earlier on a server that has replicas, and "note" appears with a resource of lock clients while notes can be read.',
    on: {
      lost: (event, series) => {
        // Skip a second loss event after maxHoldMs, because the hold was already counted when it reached that limit.
        if (!('isAfterMaxHold' in event && event.isAfterMaxHold)) series.get(event.by).inc();
      },
      ghost_holder: (_, series) => series.get('sample').inc(),
    },
    tracedSeeds: [['renew'], ['check'], ['release']],
  },
  overlaps_total: {
    type: 'counter',
    ...COUNT,
    help: 'Holds during which another was granted the same lock: mutual exclusion was violated. Once per hold.',
    on: { overlap: (_, series) => series.get().inc() },
  },
  last_acquired_timestamp_seconds: {
    type: 'gauge',
    ...COUNT,
    ...OR_WATCHED,
    unit: 'timestamp_seconds',
    help: "When the exporter last heard of a grant, by the exporter's own clock.",
    onAny: {
      acquire: ({ outcome }, series, nowS) => {
        if (outcome === 'acquired') series.get().set(nowS());
      },
    },
  },
  last_hold_lease_ratio: {
    type: 'gauge',
    ...RATIO,
    ...OR_WATCHED,
    help: 'Largest share of a lease that the hold released last used: its hold time divided by its lease, or, when it was renewed, its peak use. For locks too rare for a quantile.',
    onAny: atEnd(({ renewals, peakUse, holdMs, leaseMs }, series) => {
      if (leaseMs !== undefined && peakUse !== undefined)
        series.get().set(renewals > 0 ? peakUse : holdMs / leaseMs);
    }),
  },
  renewals_total: {
    type: 'counter',
    ...COUNT,
    ...OR_WATCHED,
    ...OF_RENEWALS,
    help: 'Confirmed extensions of a lease.',
    onAny: {
      renew: ({ outcome }, series) => {
        if (outcome === 'renewed') series.get().inc();
      },
    },
  },
  renewal_failures_total: {
    type: 'counter',
    ...COUNT,
    ...OR_TRACED,
    ...OF_RENEWALS,
    labels: [...RESOURCE, 'reason'],
    seeds: [['expired'], ['stolen'], ['connection'], ['command_timeout']],
    help: "Tries to extend a lease that found the lock gone (expired) or another's (stolen), or that Redis failed to answer.",
    on: {
      renew: (event, series) => {
        if (event.outcome === 'renewed') return;
        series.get('reason' in event ? event.reason : event.outcome).inc();
      },
    },
    tracedSeeds: [['expired'], ['stolen']],
  },
  renewals_per_hold: {
    type: 'histogram',
    ...COUNT,
    ...OR_WATCHED,
    ...OF_RENEWALS,
    buckets: RENEWALS,
    help: 'Confirmed extensions of one hold, of the holds extended at least once.',
    onAny: atEnd(({ renewals }, series) => {
      if (renewals > 0) series.get().observe(renewals);
    }),
  },
  renewal_margin_ratio: {
    type: 'histogram',
    ...RATIO,
    ...OR_WATCHED,
    ...OF_RENEWALS,
    buckets: MARGIN_RATIO,
    help: 'Lease left when a renewal was sent, divided by the lease it asked for. A watchdog at a third of the lease shows about 0.67.',
    onAny: {
      renew: ({ leftMs, leaseMs }, series) => {
        if (leftMs !== undefined && leaseMs !== undefined) series.get().observe(leftMs / leaseMs);
      },
    },
  },
  renewal_lateness_seconds: {
    type: 'histogram',
    ...SECONDS,
    ...OF_RENEWALS,
    buckets: LATENESS_SECONDS,
    help: 'How much later than planned a renewal was sent: a busy event loop or a pause.',
    on: {
      renew: ({ lateMs }, series) => {
        if (lateMs !== undefined) series.get().observe(lateMs / MS_PER_SECOND);
      },
    },
  },
  checks_total: {
    type: 'counter',
    ...COUNT,
    ...LAZY,
    labels: [...RESOURCE, 'outcome'],
    seeds: CHECK_OUTCOMES.map((outcome) => [outcome]),
    help: 'Pre-commit checks asked of Redis, by what it replied.',
    on: { check: ({ outcome }, series) => series.get(outcome).inc() },
  },
  fence_rejections_total: {
    type: 'counter',
    ...COUNT,
    ...LAZY,
    help: 'Writes that a fenced store refused because it had seen a later fencing token.',
    // An accepted write adds 0: the series exists before the first rejection, which `increase()` then sees.
    on: { fence: ({ outcome }, series) => series.get().inc(outcome === 'rejected' ? 1 : 0) },
  },
  duplicate_executions_total: {
    type: 'counter',
    ...COUNT,
    ...LAZY,
    labels: [...RESOURCE, 'absorbed'],
    seeds: [['true'], ['false']],
    help: 'Business actions that ran twice. absorbed="false": nothing made the second one harmless.',
    on: { duplicate: ({ outcome }, series) => series.get(String(outcome === 'absorbed')).inc() },
  },
} as const satisfies FamilyTable;
