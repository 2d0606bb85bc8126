import { sumBy } from '../../exporter/model/basics.js';
import { type BenchResult, judgeTime } from './result.js';
import { ratios } from './statistics.js';
import { tenths } from './value-result.js';

/** Locks a second. */
export type Rate = 10 | 100 | 1000;

/** Highest values that pass. */
export interface Guard {
  /** CPU time, divided by the minimal reader's. */
  readonly againstReader: number;
  /** CPU time, divided by that of an exporter with `--sample-mode off`. */
  readonly againstOff?: number;
  /** Commands added for each lock. */
  readonly commands: number;
  readonly peakMb: number;
}

/** Usage of one observer and its Redis during one measurement. */
export interface Usage {
  /** In each round. */
  readonly cpuMs: readonly number[];
  /** All commands of its Redis, also those inside scripts. */
  readonly commands: number;
  /** Holds that it counted. */
  readonly holds: number;
  /** Since its start. */
  readonly peakBytes: number;
  /** At the end of the measurement. */
  readonly trace: string;
}

export interface Measurement {
  readonly rate: Rate;
  readonly locks: number;
  /** Time that the load took. */
  readonly loadMs: number;
  readonly exporter: Usage;
  /** The minimal reader, which adds no commands to its Redis. */
  readonly reader: Usage;
  /** An exporter with `--sample-mode off`. Only our client has one. */
  readonly off?: Usage | undefined;
}

/** Largest error of the count of holds, because an observer that misses holds is cheap. */
const COUNT_TOLERANCE = 0.02;
/** Least share of the rate that the load must reach, because a slower load is cheaper too. */
export const MIN_LOAD = 0.9;

/** Judges one exporter at one rate. `failed` names the figures that do not pass. */
export function judgeRate(name: string, measured: Measurement, guard: Guard): BenchResult {
  const { rate, locks, loadMs, exporter, reader, off } = measured;
  const isCounted = ({ holds }: Usage) => Math.abs(holds / locks - 1) <= COUNT_TOLERANCE;
  const title = `${name}, ${rate} locks a second: CPU time against a minimal reader`;
  const against = (other: Usage | undefined, bar: number | null = null) =>
    judgeTime('rates', title, ratios(exporter.cpuMs, other?.cpuMs ?? []), bar, {}, 'at_most');
  const [result, againstOff] = [against(reader, guard.againstReader), against(off, guard.againstOff)];
  const figures = {
    locksPerSecond: tenths((locks * 1000) / loadMs),
    cpuPercent: hundredths((sumBy(exporter.cpuMs, Number) * 100) / loadMs),
    readerCpuPercent: hundredths((sumBy(reader.cpuMs, Number) * 100) / loadMs),
    againstOff: off && againstOff.ratio,
    againstOffSpread: off && againstOff.spread,
    peakMb: Math.round(exporter.peakBytes / 1_000_000),
    addedCommandsPerLock: hundredths((exporter.commands - reader.commands) / locks),
    applicationCommandsPerLock: hundredths(reader.commands / locks),
    countedShare: Math.round((exporter.holds * 1000) / locks) / 1000,
    trace: exporter.trace,
  };
  const passes = {
    ratio: result.pass,
    againstOff: guard.againstOff === undefined || againstOff.pass,
    peakMb: figures.peakMb <= guard.peakMb,
    addedCommandsPerLock: figures.addedCommandsPerLock <= guard.commands,
    countedShare: isCounted(exporter),
    referenceCountedShare: isCounted(reader) && (off === undefined || isCounted(off)),
    locksPerSecond: figures.locksPerSecond >= rate * MIN_LOAD,
  };
  const failed = Object.entries(passes).flatMap(([figure, passed]) => (passed ? [] : [figure]));
  return { ...result, ...figures, failed, pass: failed.length === 0 };
}

function hundredths(value: number): number {
  return Math.round(value * 100) / 100;
}
