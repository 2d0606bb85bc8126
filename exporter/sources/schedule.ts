import { createTask, type Logger } from 'node-cron';
import type { Clock, Random, Timer } from '../../contract/clock.js';

/** Calls `tick` repeatedly. */
export interface Schedule {
  /** Ms until the next tick by the schedule; undefined when there is none. */
  msToNext(): number | undefined;
  stop(): void;
}

/** Starts a schedule. A `tick` never rejects. */
export type StartSchedule = (tick: () => Promise<void>) => Schedule;

/** An idle exporter wakes only at the multiples of this time, at which all its sources do their checks together. */
export const SLOW_TICK_MS = 500;
/**
 * Shorter interval between checks while the exporter waits for something, such as a new connection or a late release.
 */
export const FAST_TICK_MS = 100;

/** UTC has no daylight saving time, so no hour is skipped or repeated. */
const TIME_ZONE = 'Etc/UTC';
/**
 * Longest random delay of cron ticks, which spreads out exporters with the same schedule. A longer delay would surprise
 * the user who chose the time.
 */
const MAX_PHASE_MS = 5000;
/** A jump of the wall clock is noticed within this time. */
const MAX_SLEEP_MS = 10_000;

/** node-cron logs to the console unless it is given a logger. */
const SILENT: Logger = { info() {}, warn() {}, error() {}, debug() {} };

/**
 * Schedules ticks by a cron expression in UTC: five fields, or six with seconds first. All ticks are delayed by the
 * same random phase. A tick fires even while the previous one runs, so that the caller can count it as skipped.
 */
export function cronSchedule(expression: string, clock: Clock, random: Random): StartSchedule {
  return (tick) => new CronSchedule(expression, clock, random, tick);
}

/**
 * Uses node-cron only to compute the next run. Its own timers round down with `Date.setMilliseconds`, which is an hour
 * off in the repeated hour at the end of daylight saving time. If TZ has such an hour, node-cron would spin through it
 * without one run, whatever the time zone of the expression.
 */
class CronSchedule implements Schedule {
  readonly #clock: Clock;
  readonly #phaseMs: number;
  readonly #tick: () => Promise<void>;
  readonly #task: ReturnType<typeof createTask>;
  #sleep: Timer | undefined;
  #phase: Timer | undefined;
  /** Wall time of the next run. */
  #dueAtMs: number | undefined;

  constructor(expression: string, clock: Clock, random: Random, tick: () => Promise<void>) {
    this.#clock = clock;
    this.#tick = tick;
    this.#task = createTask(expression, () => {}, { timezone: TIME_ZONE, logger: SILENT });
    const [first, second] = this.#task.getNextRuns(2);
    const gapMs = first && second ? second.getTime() - first.getTime() : 0;
    this.#phaseMs = random() * Math.min(gapMs / 2, MAX_PHASE_MS);
    this.#sleepUntilDue();
  }

  msToNext(): number | undefined {
    const dueAtMs = this.#nextRunMs();
    return dueAtMs === undefined ? undefined : Math.max(0, dueAtMs - this.#clock.wallMs()) + this.#phaseMs;
  }

  stop(): void {
    this.#sleep?.cancel();
    this.#phase?.cancel();
    void this.#task.destroy();
  }

  #nextRunMs(): number | undefined {
    return this.#task.getNextRuns(1)[0]?.getTime();
  }

  /** Sleeps in short steps, so that a jump of the wall clock is noticed and does not delay the next run. */
  #sleepUntilDue(): void {
    this.#dueAtMs = this.#nextRunMs();
    if (this.#dueAtMs === undefined) return;
    const leftMs = this.#dueAtMs - this.#clock.wallMs();
    this.#sleep = this.#clock.setTimer(() => this.#wake(), Math.min(leftMs, MAX_SLEEP_MS));
  }

  #wake(): void {
    const isDue = this.#dueAtMs !== undefined && this.#clock.wallMs() >= this.#dueAtMs;
    if (isDue) this.#phase = this.#clock.setTimer(() => void this.#tick(), this.#phaseMs);
    this.#sleepUntilDue();
  }
}

/**
 * Ms until the next multiple of the interval, at least 1. Timers that are set this way fire together, so monitoring
 * many Redis databases wakes the process no more often than monitoring one.
 */
export function msToMultiple(nowMs: number, intervalMs: number): number {
  return intervalMs - (Math.floor(nowMs) % intervalMs);
}

/**
 * The time about one interval after `lastMs`, rounded to a multiple of the interval so that different checks run
 * together.
 */
export function nextMultiple(lastMs: number, intervalMs: number): number {
  return (Math.round(lastMs / intervalMs) + 1) * intervalMs;
}

/** Ticks at the multiples of an interval of the monotonic clock; with `random`, at a random phase. */
export function intervalSchedule(intervalMs: number, clock: Clock, random?: Random): StartSchedule {
  return (tick) => {
    let dueMs = clock.monoMs() + (random ? random() * intervalMs : msToMultiple(clock.monoMs(), intervalMs));
    let timer: Timer;
    const arm = () => {
      timer = clock.setTimer(run, dueMs - clock.monoMs());
    };
    const run = () => {
      // After a stall, continue from now instead of catching up on all missed ticks.
      dueMs = Math.max(dueMs, clock.monoMs() - intervalMs) + intervalMs;
      arm();
      void tick();
    };
    arm();
    return {
      msToNext: () => Math.max(0, dueMs - clock.monoMs()),
      stop: () => timer.cancel(),
    };
  };
}

/** A schedule that ticks every `SLOW_TICK_MS`, or every `FAST_TICK_MS` while something is due soon. */
export class PacedSchedule {
  readonly #clock: Clock;
  readonly #isSoon: () => boolean;
  #tick: (() => Promise<void>) | undefined;
  #timer: Timer | undefined;
  #dueMs = 0;

  /** @param isSoon whether anything may be due before the next slow tick */
  constructor(clock: Clock, isSoon: () => boolean) {
    this.#clock = clock;
    this.#isSoon = isSoon;
  }

  readonly start: StartSchedule = (tick) => {
    this.#tick = tick;
    this.#arm();
    return {
      msToNext: () => Math.max(0, this.#dueMs - this.#clock.monoMs()),
      stop: () => {
        this.#tick = undefined;
        this.#timer?.cancel();
      },
    };
  };

  /** Schedules the next tick sooner if `isSoon` is now true. Call it when something may have become due soon. */
  review(): void {
    if (this.#tick && this.#dueMs - this.#clock.monoMs() > FAST_TICK_MS && this.#isSoon()) this.#arm();
  }

  #arm(): void {
    const nowMs = this.#clock.monoMs();
    const waitMs = msToMultiple(nowMs, this.#isSoon() ? FAST_TICK_MS : SLOW_TICK_MS);
    this.#timer?.cancel();
    this.#dueMs = nowMs + waitMs;
    this.#timer = this.#clock.setTimer(() => {
      this.#arm();
      void this.#tick?.();
    }, waitMs);
  }
}

export interface RepeatOptions {
  readonly schedule: StartSchedule;
  /** Called when a sample rejects, which means a bug in the exporter. */
  readonly onInternalError: (error: unknown) => void;
  /** Called when a tick comes while a sample is running. */
  readonly onBusy?: () => void;
}

/** Runs samples on a schedule, one at a time. */
export class RepeatedSample {
  readonly #options: RepeatOptions;
  readonly #sample: () => Promise<void>;
  #schedule: Schedule | undefined;
  #running: Promise<void> | undefined;

  constructor(options: RepeatOptions, sample: () => Promise<void>) {
    this.#options = options;
    this.#sample = sample;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  start(): void {
    this.#schedule = this.#options.schedule(() => this.tick());
  }

  async stop(): Promise<void> {
    this.#schedule?.stop();
    await this.#running;
  }

  /** Ms until the next tick by the schedule; 0 without one. */
  msToNext(): number {
    return this.#schedule?.msToNext() ?? 0;
  }

  tick(): Promise<void> {
    if (this.#running !== undefined) this.#options.onBusy?.();
    return this.run();
  }

  /** Starts a sample, or joins the running one. Never rejects. */
  run(): Promise<void> {
    this.#running ??= this.#sample()
      .catch(this.#options.onInternalError)
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  }
}
