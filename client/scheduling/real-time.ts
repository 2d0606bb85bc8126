// Real clocks and timers for the client, even when an application's tests use fake timers. A lease runs in real time in
// Redis, so a fake clock would report false losses. Also, a fake timer is discarded after its test, while the client
// still waits for it.
//
// The timers are imported from Node's modules, because Jest and Vitest may have replaced the globals before this file
// is loaded.
import { performance } from 'node:perf_hooks';
import * as timers from 'node:timers';
import type { Clock, Timer } from '../../contract/clock.js';
import { monotonicTimer } from '../../contract/monotonic-timer.js';

export const { setTimeout, clearTimeout, setImmediate, clearImmediate, setInterval, clearInterval } = timers;

/**
 * Whether a test framework has replaced this function. Fake timers add a `clock` or `mock` property to their
 * replacements.
 */
function isFake(replaceable: object): boolean {
  return 'clock' in replaceable || 'mock' in replaceable;
}

/**
 * The real `process.nextTick`. If a test has already replaced it, a promise is used instead, because no module exports
 * the original.
 */
export const nextTick: (callback: () => void) => void = isFake(process.nextTick)
  ? (callback) => void Promise.resolve().then(callback)
  : process.nextTick;

const monoMs = performance.now.bind(performance);
const TIMEOUTS = { setTimeout, clearTimeout };

/** The default clock of lock clients and emitters. */
export const REAL_CLOCK: Clock = {
  wallMs: isFake(Date) ? () => Math.floor(performance.timeOrigin + monoMs()) : Date.now,
  monoMs,
  setTimer: (callback, delayMs) => monotonicTimer(callback, delayMs, monoMs, TIMEOUTS),
};

/** Runs `connect` with a working `process.nextTick`. ioredis opens its socket in the next tick, which Jest may never run. */
export function withRealTicks<Result>(connect: () => Result): Result {
  const current = process.nextTick;
  if (!isFake(current)) return connect();
  process.nextTick = (callback, ...args) => nextTick(() => callback(...args));
  try {
    return connect();
  } finally {
    process.nextTick = current;
  }
}

/**
 * The wall time as the application sees it, for comparison with its `deadline` option. It is the fake time while a test
 * replaces `Date`.
 */
export function applicationWallMs(clock: Clock): number {
  return clock === REAL_CLOCK ? Date.now() : clock.wallMs();
}

/** Calls back when a test has advanced its fake timers this far. Undefined with real timers. */
export function setFakeTimer(callback: () => void, delayMs: number): Timer | undefined {
  const { setTimeout: set, clearTimeout: clear } = globalThis;
  if (!isFake(set)) return undefined;
  const timer = set(callback, delayMs);
  return { cancel: () => clear(timer) };
}
