// The figures of the overview, worked out from the pods' own log. Each is a range, from the tolerances below.

import { PEAK_USE_RATIO } from '../../../exporter/metrics/catalogue/spec.js';
import { MINUTE } from '../../simulation/clock.js';
import { SCRAPE_MS } from '../../simulation/scrapes.js';
import type { Call } from './shop.js';
import { isWithin, WORKLOAD } from './workload.js';

export type Range = readonly [least: number, most: number];

/** Rates and shares cover this time. */
export const WINDOW_MS = 5 * MINUTE;

/** An event shows with the next scrape. So it may or may not count if it is this close to an end of the window. */
export const LAG_MS = SCRAPE_MS;
/** A new pod's counters may show 0 for this time, which is the default of `--first-increment-hold`. */
export const FIRST_HOLD_MS = MINUTE;
/** The samples in a window span one scrape less than the window, and `rate()` extrapolates them to all of it. */
const EXTRAPOLATION = WINDOW_MS / (WINDOW_MS - SCRAPE_MS);

export interface Event {
  readonly pod: string;
  readonly atMs: number;
  /** Start of its counter. Default: the start of its pod. */
  readonly countedFromMs?: number | undefined;
}

function shownByMs({ pod, atMs, countedFromMs }: Event): number {
  const startMs = countedFromMs ?? WORKLOAD.pods.find(({ name }) => name === pod)?.fromMs ?? 0;
  return Math.max(atMs, startMs + FIRST_HOLD_MS) + LAG_MS;
}

/** The events that must count in a window that ends now, and those that may. */
function inWindow<E extends Event>(events: readonly E[], nowMs: number, windowMs: number) {
  const fromMs = nowMs - windowMs;
  return {
    must: events.filter((one) => one.atMs > fromMs + LAG_MS && shownByMs(one) <= nowMs),
    may: events.filter((one) => shownByMs(one) > fromMs + LAG_MS && one.atMs <= nowMs),
  };
}

/** A count may lag, but never exceeds the truth. */
export function total(events: readonly Event[], nowMs: number): Range {
  const { must, may } = inWindow(events, nowMs, Infinity);
  return [must.length, may.length];
}

export function rate(events: readonly Event[], nowMs: number, unitMs: number): Range {
  const { must, may } = inWindow(events, nowMs, WINDOW_MS);
  return [(must.length * unitMs) / WINDOW_MS, (EXTRAPOLATION * may.length * unitMs) / WINDOW_MS];
}

export function share(calls: readonly Call[], nowMs: number, outcome: Call['outcome']): Range {
  const [least, most] = rate(
    calls.filter((call) => call.outcome === outcome),
    nowMs,
    WINDOW_MS,
  );
  const [fewestOthers, mostOthers] = rate(
    calls.filter((call) => call.outcome !== outcome),
    nowMs,
    WINDOW_MS,
  );
  return [least && least / (least + mostOthers), most && most / (most + fewestOthers)];
}

/** The P99 of the lease used. A histogram knows only its bucket, so the range ends at the bucket's bounds. */
export function leaseUsed(calls: readonly Call[], nowMs: number, windowMs = WINDOW_MS): Range {
  const holds = granted(calls).map((call) => ({
    pod: call.pod,
    atMs: call.atMs + call.workMs,
    used: Math.max(...leasesOf(call).map(({ usedMs }) => usedMs)) / call.leaseMs,
  }));
  const { must, may } = inWindow(holds, nowMs, windowMs);
  const isExceeded = (bound: number, slow: typeof holds, fast: typeof holds, weight: number) =>
    99 * weight * slow.filter(({ used }) => used > bound).length >
    fast.filter(({ used }) => used <= bound).length;
  return [
    PEAK_USE_RATIO.findLast((bound) => isExceeded(bound, must, may, 1 / EXTRAPOLATION)) ?? 0,
    // The client measures from its request, so a hold that is exactly at a bound is in the next bucket.
    PEAK_USE_RATIO.find((bound) => !isExceeded(bound - 1e-9, may, must, EXTRAPOLATION)) ??
      Math.max(...PEAK_USE_RATIO),
  ];
}

export function granted(calls: readonly Call[]): Call[] {
  return calls.filter(({ outcome }) => outcome === 'granted');
}

/** Each lease of a hold, with the time from its start to the next renewal or the end of the work. */
function leasesOf({ atMs, workMs, renewalsMs }: Call) {
  return [atMs, ...renewalsMs].map((fromMs, at) => ({
    fromMs,
    usedMs: (renewalsMs[at] ?? atMs + workMs) - fromMs,
  }));
}

/** A lock is lost when a lease ends before the work does. */
export function losses(calls: readonly Call[]): (Event & { readonly workEndMs: number })[] {
  return granted(calls).flatMap((call) => {
    const ended = leasesOf(call).find(({ usedMs }) => usedMs > call.leaseMs);
    return ended
      ? { pod: call.pod, atMs: ended.fromMs + call.leaseMs, workEndMs: call.atMs + call.workMs }
      : [];
  });
}

/** The counter of a resource's renewals begins with the first one. */
export function renewals(calls: readonly Call[]): Event[] {
  const events = calls.flatMap(({ pod, renewalsMs }) => renewalsMs.map((atMs) => ({ pod, atMs })));
  const firstMs = new Map(events.toReversed().map(({ pod, atMs }) => [pod, atMs]));
  return events.map((event) => ({ ...event, countedFromMs: firstMs.get(event.pod) }));
}

/** Whether the work ended while Redis was down, so that its unlock failed. */
export function endsInOutage({ atMs, workMs }: Call): boolean {
  return isWithin(WORKLOAD.outage, atMs + workMs);
}

/** Leaves out the client's clean-up after a failed unlock, whose reply says nothing about the work. */
export function zeroUnlocks(calls: readonly Call[]): Event[] {
  return calls
    .filter((call) => !endsInOutage(call))
    .flatMap(({ pod, notOwnedMs }) => (notOwnedMs === undefined ? [] : { pod, atMs: notOwnedMs }));
}
