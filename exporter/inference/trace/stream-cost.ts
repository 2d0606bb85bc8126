import { MS_PER_SECOND, sumBy, US_PER_MS } from '../../model/basics.js';
import type { TraceCost } from '../../model/source-states.js';
import { type ServerTotals, streamBytesOf, type Traffic, trafficOfBytes } from './server-load.js';

/** This trace's use of one server between two samples. */
export interface StreamUse {
  bytes: number;
  openMs: number;
  closedMs: number;
}

/** CPU time and size of a stream. */
interface Amount {
  readonly cpuMs: number;
  readonly bytes: number;
}

/** The time between two samples. */
interface Interval extends Traffic {
  readonly endMs: number;
  readonly ms: number;
  /** All CPU time of Redis; undefined if INFO does not show it. */
  readonly cpuMs: number | undefined;
  /** The part of it in which a stream was open, from 0 to 1. */
  readonly open: number;
  /** From the traffic alone. */
  readonly predicted: Amount;
  /** Set if this trace's stream was open throughout. */
  measured?: Amount;
}

export const MEAN_MS = 60_000;
/** The median of this many intervals follows a change within two seconds, and ignores one large value. */
export const RECENT_INTERVALS = 3;
/**
 * Cost of printing one command with a request of `bytes`. A pipelined command needs no system call and costs far less,
 * so the commands of an interval are taken to add at most `ofOwnTime` of Redis's own CPU time.
 */
const COMMAND = { us: 5, bytes: 30, ofOwnTime: 0.6 };
/** Cost of printing one byte of compressed data, and the bytes by which its escapes lengthen the stream. */
const BINARY = { us: 0.06, extraBytes: 1.86 };
/** A measurement is believed up to this factor from the table of costs. Beyond it, Redis's other work has changed. */
const MAX_ERROR = 2;
/** Weight of the uncorrected prediction, so that the noise of a nearly idle server corrects nothing. */
const PRIOR: Amount = { cpuMs: 50, bytes: 1e6 };
/** Measurements are forgotten after this time, because a correction that keeps the stream closed would otherwise stay. */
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

  /** Whether so few intervals are known that the exporter's own start would decide their mean. */
  get isYoung(): boolean {
    return this.#all.length <= RECENT_INTERVALS;
  }

  get knowsTraffic(): boolean {
    return (this.#last?.traffic ?? this.#last?.trafficPerS) !== undefined;
  }

  /** The load of the last seconds. `total`: Redis's whole share of a core with an open stream, as far as it is known. */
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

  /** The mean of the last minute. @param leastMs a shorter history counts as this long */
  mean(leastMs = 1): TraceCost {
    const ms = Math.max(leastMs, lengthOf(this.#all));
    const { cpuMs, bytes } = totalOf(this.#all.map((one) => this.#amountOf(one)));
    return { share: cpuMs / ms, bytesPerS: (bytes * MS_PER_SECOND) / ms };
  }

  /** The connection may now lead to another server, with other totals. The applications' traffic will follow it. */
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
    // An interval can fall between two calls of another stream.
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

  /** @param bytes the size of the stream, which shows how much of the traffic is binary */
  #measure(interval: Interval, bytes: number, textUs: number): Amount {
    const { predicted, cpuMs, commands, inputBytes } = interval;
    const binaryBytes = clamp((bytes - predicted.bytes) / BINARY.extraBytes, 0, inputBytes);
    const expectedMs = predicted.cpuMs + (binaryBytes * (BINARY.us - textUs)) / US_PER_MS;
    if (cpuMs === undefined) return { cpuMs: expectedMs, bytes };
    const dearestMs = (commands * COMMAND.us + Math.max(inputBytes, bytes) * BINARY.us) / US_PER_MS;
    const own = this.#ownWork(interval);
    const addedMs = clamp(expectedMs, cpuMs - own.mostMs, cpuMs - own.leastMs);
    return { cpuMs: Math.min(cpuMs, clamp(addedMs, expectedMs / MAX_ERROR, dearestMs * MAX_ERROR)), bytes };
  }

  /**
   * Bounds the CPU time that Redis would have used without a stream. Since it last had none, that time has stayed the
   * same, or has changed in step with its commands, or something in between.
   */
  #ownWork({ ms, commands }: Interval): { readonly leastMs: number; readonly mostMs: number } {
    const before = this.#untraced;
    if (lengthOf(before) < MS_PER_SECOND) return { leastMs: 0, mostMs: Infinity };
    const cpuMs = sumBy(before, (one) => one.cpuMs ?? 0);
    const sameMs = (cpuMs * ms) / lengthOf(before);
    const inStepMs = (cpuMs * (commands + 1)) / sumBy(before, (one) => one.commands + 1);
    return { leastMs: Math.min(sameMs, inStepMs, this.#leastShare * ms), mostMs: Math.max(sameMs, inStepMs) };
  }
}

/** Takes all values for text, because only an open stream shows otherwise. */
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
