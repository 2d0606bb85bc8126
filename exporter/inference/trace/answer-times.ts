import type { Clock, Timer } from '../../../contract/clock.js';
import { msToMultiple, SLOW_TICK_MS } from '../../sources/schedule.js';
import { overBudget, type Stopped } from './stopped.js';

export interface AnswerTimesOptions {
  readonly clock: Clock;
  /** Sends a cheap command. Resolves with whether Redis has answered. Never rejects. */
  readonly ask: () => Promise<boolean>;
  /** Returns the share of a core that the open stream adds; undefined while none is open. */
  readonly openCost: () => number | undefined;
}

/** Time between probes. Neither is a multiple of 100 ms, the period in which Linux applies a CPU limit. */
const PROBE_MS = { calm: 1030, alert: 230 };
/** From this share of a core on, the stream may be the cause of slow answers, and probes are frequent. */
export const ALERT_COST = 0.01;
/** An answer is slow if it takes `factor` times the usual time, and `ms` more. */
const SLOW = { factor: 1.5, ms: 25 };
/** The stream is closed when this many of the last probes were slow. A stall delays only one, however long it is. */
const EVIDENCE = { slow: 3, of: 4 };
/** Probes after the stream was closed. Redis works off its backlog during the skipped ones. */
const TRIAL = { skipped: 2, judged: 6 };
const USUAL_ANSWERS = 16;
/** The pause after a trial that blamed the stream. It grows each time, until none has for `forgetMs`. */
const AWAY = { firstMs: 10_000, factor: 4, longestMs: 600_000, forgetMs: 3_600_000 };

const SLOWER = overBudget(
  'its answers got slower while MONITOR was open, as they do under a CPU limit. Give Redis more CPU',
);

/**
 * Closes the stream of one server when its answers get slower, which is the only sign of a CPU limit. A trial without
 * the stream follows. If the answers are fast again, the stream was the cause, and stays away for a while. If not, the
 * slow answers count as usual, and the stream may open again at once.
 */
export class AnswerTimes {
  readonly #options: AnswerTimesOptions;
  /** The latest answer times. None of an open stream is above `#untracedMs`, so that a slow rise is not learned. */
  #answersMs: number[] = [];
  /** The usual time when no stream was open. */
  #untracedMs = Number.POSITIVE_INFINITY;
  /** Whether each of the latest probes beside the stream was slow. */
  #evidence: boolean[] = [];
  /** Undefined unless a trial is running. */
  #trial: { readonly limitMs: number; probes: number; slow: number } | undefined;
  #away = { forMs: 0, untilMs: Number.NEGATIVE_INFINITY };
  #timer: Timer | undefined;

  constructor(options: AnswerTimesOptions) {
    this.#options = options;
    this.#probeAfter(0);
  }

  /** Why no stream may be open; undefined if one may. */
  get stop(): Stopped | undefined {
    return this.#trial || this.#options.clock.monoMs() < this.#away.untilMs ? SLOWER : undefined;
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
    // A cheap stream is never blamed, so once the usual time is known an answer would decide nothing.
    const isCheap = this.#trial === undefined && (openCost() ?? Infinity) < ALERT_COST;
    if (isCheap && this.#answersMs.length === USUAL_ANSWERS) {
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
    else if (trial.probes === TRIAL.skipped + TRIAL.judged) this.#stayAway();
  }

  #stayAway(): void {
    const nowMs = this.#options.clock.monoMs();
    const isRepeated = nowMs - this.#away.untilMs < AWAY.forgetMs;
    const forMs = isRepeated ? Math.min(AWAY.longestMs, this.#away.forMs * AWAY.factor) : AWAY.firstMs;
    this.#away = { forMs, untilMs: nowMs + forMs };
    this.#trial = undefined;
  }

  #learn(tookMs: number, { isTraced }: { readonly isTraced: boolean }): void {
    const learnedMs = isTraced ? Math.min(tookMs, this.#untracedMs) : tookMs;
    this.#answersMs = [...this.#answersMs, learnedMs].slice(-USUAL_ANSWERS);
    if (!isTraced || this.#untracedMs === Infinity) this.#untracedMs = this.#usualMs();
  }

  /** The second slowest answer, which covers the jitter of a distant server but not one stall. */
  #usualMs(): number {
    const [slowest = Infinity, second = slowest] = this.#answersMs.toSorted((a, b) => b - a);
    return second;
  }
}

/**
 * Whether the answer is still missing after this time. The sockets are read once more before that is decided, so an
 * answer that only waits for this process is not late.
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
