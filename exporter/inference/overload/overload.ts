import type { Clock, Timer } from '../../../contract/clock.js';
import { MS_PER_SECOND, sumBy } from '../../model/basics.js';
import { GIVEN_UP, type GivenUp } from '../../model/source-states.js';
import { msToMultiple, SLOW_TICK_MS } from '../../sources/schedule.js';

/** The load of one store. */
export interface Load {
  /** How far its slowest source is behind Redis. */
  readonly lagMs: number;
  /** Bytes of the trace that wait for their turn. */
  readonly backlogBytes: number;
  /** Changes of its locks since the start. */
  readonly changes: number;
}

interface OverloadOptions {
  readonly clock: Clock;
  /** Returns the time for which the event loop has been busy since the start. It includes the pauses of a CPU limit. */
  readonly busyMs: () => number;
  readonly loads: () => readonly Load[];
  readonly onChange: () => void;
}

/** Work that is given up. */
interface Cut {
  readonly sinceMs: number;
  /** Changes a second that were too many for it. */
  readonly rate: number;
}

const ORDER = Object.keys(GIVEN_UP) as readonly GivenUp[];
/**
 * The exporter is overloaded if it lags while it is this busy. A slow Redis causes lag too, but leaves it idle. While it
 * catches up, as after a pause, it may lag for longer.
 */
const OVERLOADED = { busyShare: 0.85, lagMs: 750, catchingUpMs: 3000, gainMs: 250 };
/** For each piece of work: the checks in a row that must find an overload. One stall, however long, is one check. */
const PATIENCE: Readonly<Record<GivenUp, number>> = { search: 2, stream: 1, counts: 3, following: 16 };
/** With this lag, a short lease soon ends before its grant is read, so the counts are given up at the next check. */
const URGENT_LAG_MS = 1200;
/** Work comes back after this time with spare CPU, if the changes have fallen to this share of the rate that was too much. */
const CALM = { ms: 5000, busyShare: 0.6, rateShare: 0.6 };
/** It is also tried at the same rate, because the machine may have been the cause. Each failure doubles the time. */
const RETRY_MS = { first: 120_000, longest: 1_800_000 };
/** The rate is a mean over about this many checks. */
const RATE_CHECKS = 4;

/**
 * Decides how much work the process gives up so that it keeps answering. It takes one step at a time, in the order of
 * `GIVEN_UP`, and returns in the opposite order. Scrapes, clients' events and reported losses are never given up.
 */
export class Overload {
  readonly #options: OverloadOptions;
  readonly #cuts: Cut[] = [];
  #last: Omit<Load, 'lagMs'> & { readonly atMs: number; readonly busyMs: number };
  #rate = 0;
  /** The checks in a row that found an overload, and the lag at the first. They start anew when the lag has fallen. */
  #overloadedChecks = 0;
  #firstLagMs = 0;
  /** When it last had no spare CPU, or took a step. */
  #tightMs: number;
  #retryMs = RETRY_MS.first;
  /** When work last came back although the rate had not fallen. */
  #retriedMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(options: OverloadOptions) {
    this.#options = options;
    this.#tightMs = options.clock.monoMs();
    this.#last = { atMs: this.#tightMs, busyMs: options.busyMs(), changes: 0, backlogBytes: 0 };
  }

  givesUp(work: GivenUp): boolean {
    return ORDER.indexOf(work) < this.#cuts.length;
  }

  /** Starts the checks. Safe to repeat. */
  start(): void {
    if (this.#timer === undefined) this.#checkLater();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #checkLater(): void {
    const { clock } = this.#options;
    this.#timer = clock.setTimer(() => this.#check(), msToMultiple(clock.monoMs(), SLOW_TICK_MS));
  }

  #check(): void {
    this.#checkLater();
    const nowMs = this.#options.clock.monoMs();
    const { isOverloaded, isCalm, lagMs } = this.#measure(nowMs);
    const isGaining = lagMs < this.#firstLagMs - OVERLOADED.gainMs;
    this.#overloadedChecks = isOverloaded ? (isGaining ? 0 : this.#overloadedChecks) + 1 : 0;
    if (this.#overloadedChecks === 1) this.#firstLagMs = lagMs;
    if (!isCalm) this.#tightMs = nowMs;
    const [next, last] = [ORDER[this.#cuts.length], this.#cuts.at(-1)];
    const isUrgent = next === 'counts' && lagMs >= URGENT_LAG_MS;
    if (next && this.#overloadedChecks >= (isUrgent ? 1 : PATIENCE[next])) this.#giveUp(nowMs);
    else if (last && nowMs - this.#tightMs >= CALM.ms) this.#takeBack(last, nowMs);
  }

  #measure(atMs: number): {
    readonly isOverloaded: boolean;
    readonly isCalm: boolean;
    readonly lagMs: number;
  } {
    const loads = this.#options.loads();
    const before = this.#last;
    const now = {
      atMs,
      busyMs: this.#options.busyMs(),
      changes: sumBy(loads, ({ changes }) => changes),
      backlogBytes: sumBy(loads, ({ backlogBytes }) => backlogBytes),
    };
    const elapsedMs = Math.max(1, atMs - before.atMs);
    const busyShare = (now.busyMs - before.busyMs) / elapsedMs;
    const mostLagMs = now.backlogBytes < before.backlogBytes ? OVERLOADED.catchingUpMs : OVERLOADED.lagMs;
    const rate = (Math.max(0, now.changes - before.changes) * MS_PER_SECOND) / elapsedMs;
    const lagMs = Math.max(0, ...loads.map((load) => load.lagMs));
    this.#last = now;
    this.#rate += (rate - this.#rate) / RATE_CHECKS;
    return {
      isOverloaded: busyShare >= OVERLOADED.busyShare && lagMs >= mostLagMs,
      lagMs,
      isCalm: busyShare < CALM.busyShare,
    };
  }

  #giveUp(nowMs: number): void {
    const sinceRetryMs = nowMs - this.#retriedMs;
    if (sinceRetryMs < RETRY_MS.first) this.#retryMs = Math.min(RETRY_MS.longest, 2 * this.#retryMs);
    else if (this.#cuts.length === 0) this.#retryMs = RETRY_MS.first;
    this.#retriedMs = Number.NEGATIVE_INFINITY;
    this.#cuts.push({ sinceMs: nowMs, rate: this.#rate });
    this.#changed(nowMs);
  }

  #takeBack({ sinceMs, rate }: Cut, nowMs: number): void {
    const hasFallen = this.#rate < CALM.rateShare * rate;
    if (!hasFallen && nowMs - sinceMs < this.#retryMs) return;
    if (!hasFallen) this.#retriedMs = nowMs;
    this.#cuts.pop();
    this.#changed(nowMs);
  }

  #changed(nowMs: number): void {
    this.#overloadedChecks = 0;
    this.#tightMs = nowMs;
    this.#options.onChange();
  }
}
