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
  readonly lost?: boolean;
}

/** The least use above the bucket that ends at the whole lease. */
const BEYOND_LEASE = 1.002;

/**
 * Rounds up the lease use of a hold whose lease ran out. Work that stops at its signal ends a moment later, and would
 * otherwise look like slow work that ended just in time.
 */
function publishedUse(use: number, { lost, peakUse = 0 }: MeasuredEnd): number {
  return lost && peakUse >= 1 ? Math.max(use, BEYOND_LEASE) : use;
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
    help: 'Calls to acquire a lock, whatever their outcome. A call with retries counts once. Traced calls have mode="unknown", and are not counted if a library’s retries look like new calls.',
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
    help: 'Calls that did not get their lock. reason="contended" is a normal result: the lock was held, and the call gave up after one attempt or was a leader’s standby.',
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
    help: 'Attempts to acquire a lock, without the first attempt of each call.',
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
    help: 'Time that a call waited until it got its lock or timed out. Contended tries, aborted calls and errors are left out.',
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
    help: 'Time from sending the command that got a lock until the work ended, even if the lock was lost. A traced hold ends at its release, even a late one. A watched hold ends at its release, or at its expiry if the holder was seen alive afterwards.',
    onAny: atEnd(({ holdMs }, series) => series.get().observe(holdMs / MS_PER_SECOND)),
  },
  hold_lease_ratio: {
    type: 'histogram',
    ...RATIO,
    ...OR_WATCHED,
    labels: [...RESOURCE, 'renewed'],
    seeds: [['false']],
    buckets: LEASE_RATIO,
    help: 'Hold time divided by the lease. With renewed="false", a value above 1 means that the work outlasted its lease. With renewed="true", values above 1 are normal, so use redis_lock_lease_peak_use_ratio.',
    onAny: atEnd(({ renewals, holdMs, leaseMs }, series) => {
      if (leaseMs !== undefined) series.get(String(renewals > 0)).observe(holdMs / leaseMs);
    }),
  },
  lease_peak_use_ratio: {
    type: 'histogram',
    ...RATIO,
    ...OR_WATCHED,
    buckets: PEAK_USE_RATIO,
    help: 'Largest share of a lease that a hold used before a renewal or the end of its work. A value above 1 means that the lease ran out.',
    onAny: atEnd((end, series) => {
      if (end.peakUse !== undefined) series.get().observe(publishedUse(end.peakUse, end));
    }),
  },
  release_total: {
    type: 'counter',
    ...COUNT,
    ...OR_ALWAYS_TRACED,
    help: 'Holds whose work ended, whatever the release returned.',
    onAny: { release: (_, series) => series.get().inc() },
  },
  release_not_owned_total: {
    type: 'counter',
    ...COUNT,
    ...OR_TRACED,
    labels: [...RESOURCE, 'cause'],
    seeds: NOT_OWNED_OUTCOMES.map((cause) => [cause]),
    help: 'Releases that found the lock gone (expired) or held by somebody else (stolen): "unlock returned 0". A traced release counts only if it proves a loss.',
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
    help: 'Releases that got an error or no reply from Redis. The key may stay until its lease ends.',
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
    help: 'Locks that were lost while their holder was working, counted once per hold. The label detected_by says how the loss was found. Leave out detected_by="max_hold", which counts the holds that reached maxHoldMs, lost or not.',
    on: {
      lost: (event, series) => series.get(event.by).inc(),
      ghost_holder: (_, series) => series.get('sample').inc(),
    },
    tracedSeeds: [['renew'], ['check'], ['release']],
  },
  overlaps_total: {
    type: 'counter',
    ...COUNT,
    help: 'Holds during which a second holder got the same lock, counted once per hold.',
    on: { overlap: (_, series) => series.get().inc() },
  },
  last_acquired_timestamp_seconds: {
    type: 'gauge',
    ...COUNT,
    ...OR_WATCHED,
    unit: 'timestamp_seconds',
    help: 'Time at which the exporter last learned that a lock was acquired, by its own clock.',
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
    help: 'Largest share of a lease that the most recently released hold used. Use it for locks that are too rare for a quantile.',
    onAny: atEnd((end, series) => {
      const { renewals, peakUse, holdMs, leaseMs } = end;
      if (leaseMs !== undefined && peakUse !== undefined)
        series.get().set(publishedUse(renewals > 0 ? peakUse : holdMs / leaseMs, end));
    }),
  },
  renewals_total: {
    type: 'counter',
    ...COUNT,
    ...OR_WATCHED,
    ...OF_RENEWALS,
    help: 'Successful renewals of a lease.',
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
    help: 'Renewals that found the lock gone (expired) or held by somebody else (stolen), or that failed in Redis.',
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
    help: 'Successful renewals per hold. Holds without a renewal are left out.',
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
    help: 'Time left on the lease when a renewal was sent, divided by the requested lease.',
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
    help: 'How much later than planned a renewal was sent.',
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
    help: 'Checks in Redis that a holder still has its lock, by their outcome.',
    on: { check: ({ outcome }, series) => series.get(outcome).inc() },
  },
  fence_rejections_total: {
    type: 'counter',
    ...COUNT,
    ...LAZY,
    help: 'Writes that your storage refused because it had seen a later fencing token.',
    // An accepted write adds 0: the series exists before the first rejection, which `increase()` then sees.
    on: { fence: ({ outcome }, series) => series.get().inc(outcome === 'rejected' ? 1 : 0) },
  },
  duplicate_executions_total: {
    type: 'counter',
    ...COUNT,
    ...LAZY,
    labels: [...RESOURCE, 'absorbed'],
    seeds: [['true'], ['false']],
    help: 'Actions that the application reported as run twice. absorbed="false" means that nothing made the second run harmless.',
    on: { duplicate: ({ outcome }, series) => series.get(String(outcome === 'absorbed')).inc() },
  },
} as const satisfies FamilyTable;
