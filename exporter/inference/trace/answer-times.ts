import type { Clock, Timer } from '../../../contract/clock.js';
import { msToMultiple, SLOW_TICK_MS } from '../../sources/schedule.js';
import { overBudget, type Stopped } from './stopped.js';

export interface AnswerTimesOptions {
  readonly clock: Clock;
  /** Sends a cheap command as a latency probe. Resolves with whether Redis has replied. Never rejects. */
  readonly ask: () => Promise<boolean>;
  /** Returns the CPU load that the open MONITOR stream adds to Redis, in cores; undefined while none is open. */
  readonly openCost: () => number | undefined;
}

/** Time between probes. Neither is a multiple of 100 ms, the period in which Linux applies a CPU limit. */
const PROBE_MS = { calm: 1030, alert: 230 };
/** A stream that adds at least this share of a core may be the cause of slow replies, so it is probed more often. */
export const ALERT_COST = 0.01;
/** A reply is slow if it takes longer than the usual latency times `factor`, plus `ms`. */
const SLOW = { factor: 1.5, ms: 25 };
/**
 * The stream is closed when `slow` of the last `of` probes were slow. Probes are sent one at a time, so a single stall
 * of Redis delays only one of them, however long it is.
 */
const EVIDENCE = { slow: 3, of: 4 };
/** Number of probes in a trial. The first `skipped` are ignored, because Redis is still working off its backlog. */
const TRIAL = { skipped: 2, judged: 6 };
const KEPT_LATENCIES = 16;
/**
 * How long MONITOR stays closed after a trial has shown that it slows Redis down. The pause grows by `factor` each
 * time, and starts again at `firstMs` once `forgetMs` have passed since the last pause.
 */
const BACKOFF = { firstMs: 10_000, factor: 4, longestMs: 600_000, forgetMs: 3_600_000 };

const SLOWER = overBudget(
  'its replies got slower while MONITOR was open, as they do under a CPU limit. Give Redis more CPU',
);

/**
 * Measures the latency of one server, and stops its MONITOR stream when replies get slower, which is the only sign that
 * Redis has hit a CPU limit. A trial follows: a few more probes, with the stream closed. If the replies are fast again,
 * the stream was the cause, and stays closed for a while. If not, the higher latency becomes the usual one, and the
 * stream may open again at once.
 */
export class AnswerTimes {
  readonly #options: AnswerTimesOptions;
  /**
   * The latest latencies. Values measured while a stream is open are capped at `#untracedMs`, so that a gradual
   * slowdown caused by the stream never becomes the usual latency.
   */
  #latenciesMs: number[] = [];
  /** The usual latency while no stream was open. */
  #untracedMs = Number.POSITIVE_INFINITY;
  /** For each of the latest probes while the stream was open, whether it was slow. */
  #evidence: boolean[] = [];
  /** Undefined unless a trial is running. */
  #trial: { readonly limitMs: number; probes: number; slow: number } | undefined;
  #backoff = { forMs: 0, untilMs: Number.NEGATIVE_INFINITY };
  #timer: Timer | undefined;

  constructor(options: AnswerTimesOptions) {
    this.#options = options;
    this.#probeAfter(0);
  }

  /** Why no stream may be open; undefined if one may. */
  get stop(): Stopped | undefined {
    return this.#trial || this.#options.clock.monoMs() < this.#backoff.untilMs ? SLOWER : undefined;
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #probeAfter(delayMs: number): void {
    this.#timer = this.#options.clock.setTimer(() => void this.#probe(), delayMs);
  }

  async #probe(): Promise<void> {
    const { clock, ask, openCost } = this.#options;
    // Skip the probe if the usual latency is already known and the stream is too cheap to be blamed for slow replies.
    const isCheap = this.#trial === undefined && (openCost() ?? Infinity) < ALERT_COST;
    if (isCheap && this.#latenciesMs.length === KEPT_LATENCIES) {
      this.#evidence = [];
      return this.#probeAfter(msToMultiple(clock.monoMs(), 2 * SLOW_TICK_MS));
    }
    const limitMs = this.#trial?.limitMs ?? this.#usualMs() * SLOW.factor + SLOW.ms;
    const isTraced = openCost() !== undefined || (this.#trial?.probes ?? Infinity) < TRIAL.skipped;
    const sentMs = clock.monoMs();
    const answer = ask();
    this.#judge({ isSlow: await isLate(answer, limitMs, clock), limitMs });
    const isAnswered = await answer;
    const tookMs = clock.monoMs() - sentMs;
    if (isAnswered) this.#learn(tookMs, { isTraced });
    const isAlert = this.#trial !== undefined || (openCost() ?? 0) >= ALERT_COST;
    if (this.#timer) this.#probeAfter((isAlert ? PROBE_MS.alert : PROBE_MS.calm) - tookMs);
  }

  #judge({ isSlow, limitMs }: { readonly isSlow: boolean; readonly limitMs: number }): void {
    const trial = this.#trial;
    const isSuspect = trial === undefined && (this.#options.openCost() ?? 0) >= ALERT_COST;
    this.#evidence = isSuspect ? [...this.#evidence, isSlow].slice(-EVIDENCE.of) : [];
    if (this.#evidence.filter(Boolean).length >= EVIDENCE.slow) this.#trial = { limitMs, probes: 0, slow: 0 };
    if (trial === undefined) return;
    trial.probes += 1;
    if (isSlow && trial.probes > TRIAL.skipped) trial.slow += 1;
    if (trial.slow > 1) this.#trial = undefined;
    else if (trial.probes === TRIAL.skipped + TRIAL.judged) this.#backOff();
  }

  #backOff(): void {
    const nowMs = this.#options.clock.monoMs();
    const isRepeated = nowMs - this.#backoff.untilMs < BACKOFF.forgetMs;
    const forMs = isRepeated
      ? Math.min(BACKOFF.longestMs, this.#backoff.forMs * BACKOFF.factor)
      : BACKOFF.firstMs;
    this.#backoff = { forMs, untilMs: nowMs + forMs };
    this.#trial = undefined;
  }

  #learn(tookMs: number, { isTraced }: { readonly isTraced: boolean }): void {
    const learnedMs = isTraced ? Math.min(tookMs, this.#untracedMs) : tookMs;
    this.#latenciesMs = [...this.#latenciesMs, learnedMs].slice(-KEPT_LATENCIES);
    if (!isTraced || this.#untracedMs === Infinity) this.#untracedMs = this.#usualMs();
  }

  /**
   * Returns the usual latency: the second slowest of the latest replies. That includes the jitter of a distant server,
   * but ignores a single stall.
   */
  #usualMs(): number {
    const [slowest = Infinity, second = slowest] = this.#latenciesMs.toSorted((a, b) => b - a);
    return second;
  }
}

/**
 * Resolves with whether the reply is still missing after `limitMs`. The event loop polls the sockets once more first,
 * so a reply that arrived while this process was busy does not count as late.
 */
function isLate(answer: Promise<unknown>, limitMs: number, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.setTimer(() => setImmediate(resolve, true), limitMs);
    void answer.then(() => {
      timer.cancel();
      resolve(false);
    });
  });
}
