import { MS_PER_SECOND, sumBy, US_PER_MS } from '../../model/basics.js';
import type { TraceCost } from '../../model/source-states.js';
import { type ServerTotals, streamBytesOf, type Traffic, trafficOfBytes } from './server-load.js';

/** This exporter's MONITOR stream between two samples: the bytes received, and the time that it was open and closed. */
export interface StreamUse {
  bytes: number;
  openMs: number;
  closedMs: number;
}

/** The CPU time that a stream costs Redis, and the bytes that it sends. */
interface Amount {
  readonly cpuMs: number;
  readonly bytes: number;
}

/** The time between two samples. */
interface Interval extends Traffic {
  readonly endMs: number;
  readonly ms: number;
  /** All CPU time that Redis used in the interval; undefined if INFO does not show it. */
  readonly cpuMs: number | undefined;
  /** The share of the interval in which a stream was open, from 0 to 1. */
  readonly open: number;
  /** The cost of a stream, as predicted from the traffic alone. */
  readonly predicted: Amount;
  /** The measured cost. Set only if this exporter's stream was open for the whole interval. */
  measured?: Amount;
}

export const MEAN_MS = 60_000;
/**
 * The recent cost is the median of this many intervals. It follows a change within two seconds, and ignores one spike.
 */
export const RECENT_INTERVALS = 3;
/**
 * MONITOR takes `us` µs to print one command whose request has `bytes` bytes. A pipelined command needs no system call
 * and costs far less, so the sum for an interval is capped at `ofOwnTime` times Redis's CPU time without MONITOR.
 */
const COMMAND = { us: 5, bytes: 30, ofOwnTime: 0.6 };
/** Cost of printing one byte of compressed data, and the bytes by which its escapes lengthen the stream. */
const BINARY = { us: 0.06, extraBytes: 1.86 };
/**
 * A measured cost may differ by at most this factor from what the constants above predict. A larger difference is put
 * down to a change in Redis's other work.
 */
const MAX_ERROR = 2;
/**
 * Added to both sides of the ratio of measured to predicted cost. It keeps that correction near 1 on a nearly idle
 * server, whose measurements are mostly noise.
 */
const PRIOR: Amount = { cpuMs: 50, bytes: 1e6 };
/**
 * Measurements are forgotten after this time. Otherwise a high one could keep the stream closed forever, because only
 * an open stream gives new measurements.
 */
const FORGET_MS = 3_600_000;

/**
 * Estimates what MONITOR costs one server. The cost is predicted from commands and bytes. While a stream is open, it is
 * also measured, as the rise of Redis's CPU time, and that corrects later predictions. Times are monotonic.
 */
export class StreamCost {
  /** Intervals since the connection was made. */
  intervals = 0;
  #last: (ServerTotals & { readonly atMs: number }) | undefined;
  /** Intervals of the last minute, of the last minute with a stream, and of the last minute without any. */
  #all: Interval[] = [];
  #traced: Interval[] = [];
  #untraced: Interval[] = [];
  /** The smallest share of a core that Redis has used since it was last without a stream. */
  #leastShare = Number.POSITIVE_INFINITY;
  #hadOtherStream = false;
  #correction: Amount = { cpuMs: 1, bytes: 1 };

  get knowsCpu(): boolean {
    return this.#last?.cpuMs !== undefined;
  }

  /** Whether there are so few intervals that the exporter's own startup traffic would dominate their mean. */
  get isYoung(): boolean {
    return this.#all.length <= RECENT_INTERVALS;
  }

  get knowsTraffic(): boolean {
    return (this.#last?.traffic ?? this.#last?.trafficPerS) !== undefined;
  }

  /**
   * Returns the cost of a stream in the last seconds. `total` is the share of a core that Redis would use in all with a
   * stream open, as far as that is known.
   */
  recent(): TraceCost & { readonly total: number } {
    const recent = this.#all.slice(-RECENT_INTERVALS);
    const rateOf = (of: (amount: Amount, interval: Interval) => number) =>
      lowerMedian(recent.map((one) => of(this.#amountOf(one), one) / one.ms));
    return {
      share: rateOf(({ cpuMs }) => cpuMs),
      bytesPerS: rateOf(({ bytes }) => bytes * MS_PER_SECOND),
      total: rateOf(({ cpuMs }, one) => (one.cpuMs ?? 0) + (1 - one.open) * cpuMs),
    };
  }

  /**
   * Returns the mean cost of a stream over the last minute.
   * @param leastMs the cost is spread over at least this time, even if less was measured
   */
  mean(leastMs = 1): TraceCost {
    const ms = Math.max(leastMs, lengthOf(this.#all));
    const { cpuMs, bytes } = totalOf(this.#all.map((one) => this.#amountOf(one)));
    return { share: cpuMs / ms, bytesPerS: (bytes * MS_PER_SECOND) / ms };
  }

  /**
   * Forgets the server's counters after a reconnection, which may lead to another server. The history of costs is kept,
   * because the applications' traffic moves to that server too.
   */
  restart(): void {
    this.#last = undefined;
    this.#untraced = [];
    this.intervals = 0;
  }

  /** Takes a sample. Returns the CPU time that this trace, and the streams of all exporters, have added since the last. */
  add(
    totals: ServerTotals,
    use: StreamUse,
    atMs: number,
  ): { readonly ownMs: number; readonly allMs: number } {
    const before = this.#last;
    this.#last = { ...totals, atMs };
    // CONFIG RESETSTAT sets the totals back.
    if (before === undefined || (totals.traffic?.commands ?? 0) < (before.traffic?.commands ?? 0))
      return { ownMs: 0, allMs: 0 };
    const ms = atMs - before.atMs;
    const ownOpen = use.openMs && use.openMs / (use.openMs + use.closedMs);
    // A rising count of MONITOR calls shows another exporter's stream. That stream counts as open for one more
    // interval, because an interval can fall between two of its calls.
    const hasOtherStream = ownOpen === 0 && totals.monitorCalls !== before.monitorCalls;
    const open = ownOpen || Number(hasOtherStream || this.#hadOtherStream);
    this.#hadOtherStream = hasOtherStream;
    const traffic = trafficBetween(before, totals, ms) ?? trafficOfBytes(use.bytes);
    const cpuMs =
      totals.cpuMs === undefined || before.cpuMs === undefined ? undefined : totals.cpuMs - before.cpuMs;
    const facts = { ...traffic, endMs: atMs, ms, cpuMs, open };
    const interval: Interval = { ...facts, predicted: predict(facts, totals.textUs) };
    this.#leastShare = open === 0 ? Infinity : Math.min(this.#leastShare, (cpuMs ?? Infinity) / ms);
    if (ownOpen === 1) interval.measured = this.#measure(interval, use.bytes, totals.textUs);
    this.#keep(interval);
    const costMs = this.#amountOf(interval).cpuMs;
    return { ownMs: ownOpen * costMs, allMs: open * costMs };
  }

  #keep(interval: Interval): void {
    this.intervals += 1;
    this.#all = lastMinute([...this.#all, interval]);
    if (interval.open === 0) this.#untraced = lastMinute([...this.#untraced, interval]);
    if (interval.measured) this.#traced = lastMinute([...this.#traced, interval]);
    this.#traced = this.#traced.filter(({ endMs }) => interval.endMs - endMs < FORGET_MS);
    const measured = totalOf([PRIOR, ...this.#traced.map((one) => this.#amountOf(one))]);
    const predicted = totalOf([PRIOR, ...this.#traced.map((one) => one.predicted)]);
    this.#correction = { cpuMs: measured.cpuMs / predicted.cpuMs, bytes: measured.bytes / predicted.bytes };
  }

  #amountOf({ measured, predicted }: Interval): Amount {
    const { cpuMs, bytes } = this.#correction;
    return measured ?? { cpuMs: predicted.cpuMs * cpuMs, bytes: predicted.bytes * bytes };
  }

  /**
   * Measures what the stream cost in an interval in which it was open.
   * @param bytes the size of the stream. What exceeds the prediction is taken for the escapes of binary values.
   */
  #measure(interval: Interval, bytes: number, textUs: number): Amount {
    const { predicted, cpuMs, commands, inputBytes } = interval;
    const binaryBytes = clamp((bytes - predicted.bytes) / BINARY.extraBytes, 0, inputBytes);
    const expectedMs = predicted.cpuMs + (binaryBytes * (BINARY.us - textUs)) / US_PER_MS;
    if (cpuMs === undefined) return { cpuMs: expectedMs, bytes };
    const worstCaseMs = (commands * COMMAND.us + Math.max(inputBytes, bytes) * BINARY.us) / US_PER_MS;
    const own = this.#cpuWithoutStream(interval);
    const addedMs = clamp(expectedMs, cpuMs - own.mostMs, cpuMs - own.leastMs);
    return { cpuMs: Math.min(cpuMs, clamp(addedMs, expectedMs / MAX_ERROR, worstCaseMs * MAX_ERROR)), bytes };
  }

  /**
   * Returns bounds for the CPU time that Redis would have used in this interval without a stream. They come from the
   * last intervals without a stream: one bound assumes the same CPU time per second, and the other the same per
   * command.
   */
  #cpuWithoutStream({ ms, commands }: Interval): { readonly leastMs: number; readonly mostMs: number } {
    const before = this.#untraced;
    if (lengthOf(before) < MS_PER_SECOND) return { leastMs: 0, mostMs: Infinity };
    const cpuMs = sumBy(before, (one) => one.cpuMs ?? 0);
    const sameMs = (cpuMs * ms) / lengthOf(before);
    const inStepMs = (cpuMs * (commands + 1)) / sumBy(before, (one) => one.commands + 1);
    return { leastMs: Math.min(sameMs, inStepMs, this.#leastShare * ms), mostMs: Math.max(sameMs, inStepMs) };
  }
}

/**
 * Predicts the cost of a stream from the traffic. It assumes that all values are text, because only an open stream
 * reveals binary ones.
 */
function predict(interval: Omit<Interval, 'predicted'>, textUs: number): Amount {
  const { commands, inputBytes, cpuMs = Infinity, open } = interval;
  const ownMs = cpuMs / (1 + open * COMMAND.ofOwnTime);
  const commandsMs = Math.min((commands * COMMAND.us) / US_PER_MS, ownMs * COMMAND.ofOwnTime);
  const valuesMs = (Math.max(0, inputBytes - commands * COMMAND.bytes) * textUs) / US_PER_MS;
  return { cpuMs: commandsMs + valuesMs, bytes: streamBytesOf(interval) };
}

function trafficBetween(before: ServerTotals, now: ServerTotals, ms: number): Traffic | undefined {
  const [from, to, rate] = [before.traffic, now.traffic, now.trafficPerS];
  if (from && to)
    return { commands: to.commands - from.commands, inputBytes: to.inputBytes - from.inputBytes };
  const seconds = ms / MS_PER_SECOND;
  return rate && { commands: rate.commands * seconds, inputBytes: rate.inputBytes * seconds };
}

function lastMinute(intervals: Interval[]): Interval[] {
  while (lengthOf(intervals) - (intervals[0]?.ms ?? 0) >= MEAN_MS) intervals.shift();
  return intervals;
}

function lengthOf(intervals: readonly Interval[]): number {
  return sumBy(intervals, ({ ms }) => ms);
}

function totalOf(amounts: readonly Amount[]): Amount {
  return { cpuMs: sumBy(amounts, ({ cpuMs }) => cpuMs), bytes: sumBy(amounts, ({ bytes }) => bytes) };
}

function lowerMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? 0;
}

function clamp(value: number, least: number, most: number): number {
  return Math.min(most, Math.max(least, value));
}
