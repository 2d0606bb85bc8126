// The trace reads the output of MONITOR (the stream). The stream is either continuous (mode `always`), or open only in
// windows (mode `after-expiry`), which wait to see whether the holder of an expired lock still sends commands. Mode
// `auto` chooses between the two by the load of the server.

import type { Clock } from '../../../contract/clock.js';
import { MAX_CPU, type TraceCost } from '../../model/source-states.js';
import type { StreamMode } from '../../model/traced-events.js';
import type { SampledNode } from '../../redis/deployment.js';
import { SAME_TICK_MS } from '../../redis/info-reader.js';
import { nextMultiple } from '../../sources/schedule.js';
import { ALERT_COST, AnswerTimes } from './answer-times.js';
import { AutoMode } from './auto-mode.js';
import { Budget, FIRST_WAIT_MS, type WindowNeed } from './budget.js';
import type { TracePort, WindowReach } from './events.js';
import type { readTotals } from './server-load.js';
import type { Stopped } from './stopped.js';
import { StreamCost, type StreamUse } from './stream-cost.js';

export interface TraceLimitsOptions {
  readonly mode: StreamMode | 'auto';
  readonly budgetBytesPerS: number;
  /** Whether the user has set `--trace-budget`. If not, `auto` may exceed the default budget. */
  readonly isBudgetSet: boolean;
  readonly windowMs: number;
  /** The share of time for which windows may be open. Undefined with `auto`, unless the user has set it. */
  readonly share: number | undefined;
  readonly server: { readonly readTotals: typeof readTotals };
  readonly port: Pick<TracePort, 'countCpu'>;
  readonly clock: Clock;
}

/**
 * Why a budget allows no window. `short_wait` is part of normal operation: the CPU budget now pays only for the first
 * 30 s after each expiry.
 */
export type Shortage = 'time_share' | 'over_budget' | 'short_wait';

const SAMPLE_MS = 1000;
/**
 * Sampling interval while the load is unknown and a holder is awaited. It is short, because no stream opens before the
 * load is known, and a holder may come back right after a restart or a failover.
 */
const URGENT_SAMPLE_MS = 100;
/** The share of the CPU budget that is available for windows on keys that are probably meant to expire. */
const GUESS_SHARE = 0.1;

/** Measures what the trace costs one server, and says which streams its load and its budgets allow. */
export class TraceLimits {
  readonly #node: SampledNode;
  readonly #options: TraceLimitsOptions;
  readonly #cost = new StreamCost();
  readonly #time: Budget | undefined;
  /** The state of mode `auto`; undefined in the other modes. */
  readonly #auto: { mode: AutoMode; answers: AnswerTimes; cpu: Budget; guesses: Budget } | undefined;
  #use: StreamUse = { bytes: 0, openMs: 0, closedMs: 0 };
  /** The share of a core that an open stream adds now. */
  #price = 0;
  #sampledMs = Number.NEGATIVE_INFINITY;

  constructor(node: SampledNode, isOpen: () => boolean, options: TraceLimitsOptions) {
    const { mode, clock, share, windowMs, isBudgetSet, budgetBytesPerS } = options;
    this.#node = node;
    this.#options = options;
    this.#time = share === undefined ? undefined : new Budget(share, () => 1, windowMs);
    if (mode !== 'auto') return;
    const ask = async () => !((await node.redis.batch([['TIME']]))[0] instanceof Error);
    this.#auto = {
      mode: new AutoMode(isBudgetSet ? budgetBytesPerS : undefined),
      answers: new AnswerTimes({ clock, ask, openCost: () => (isOpen() ? this.#price : undefined) }),
      cpu: new Budget(MAX_CPU.mean, () => this.#price),
      guesses: new Budget(MAX_CPU.mean * GUESS_SHARE, () => this.#price),
    };
  }

  /** False while `auto` does not know the load. */
  get isMeasured(): boolean {
    return this.#auto?.mode.isMeasured ?? true;
  }

  /** Whether a stream costs Redis so much CPU that it must be closed promptly once it exceeds a limit. */
  get isCostly(): boolean {
    return this.#price >= ALERT_COST;
  }

  /** Whether the stream should stay open. */
  get wantsAlways(): boolean {
    return this.#auto ? this.isMeasured && this.#auto.mode.isCheap : this.#options.mode === 'always';
  }

  /**
   * Whether a continuous stream that has become slightly too costly may stay open while holders are awaited. Replacing
   * it with a window would cost the same, and would miss the commands in between.
   */
  mayLinger(need: WindowNeed | undefined): boolean {
    const auto = this.#auto;
    return (
      need !== undefined &&
      need !== 'guess' &&
      auto?.mode.isNearlyCheap === true &&
      !auto.cpu.isSpent('longer')
    );
  }

  /** Why no stream may be open; undefined if one may. */
  get overload(): Stopped | undefined {
    return this.#auto?.mode.overload ?? this.#auto?.answers.stop;
  }

  /** The mean cost of a stream over the last minute; undefined while the server's traffic is not known. */
  get cost(): TraceCost | undefined {
    return this.#cost.intervals > 0 && this.#cost.knowsTraffic ? this.#cost.mean() : undefined;
  }

  /** How long a window would wait for the holder of a lock that expires now. */
  get reach(): WindowReach {
    const { windowMs } = this.#options;
    const lacks = (need: WindowNeed, ms: number) => this.#shortage(need, (one, as) => !one.paysFor(as, ms));
    const shortage = lacks('first', Math.min(windowMs, FIRST_WAIT_MS));
    if (shortage) return shortage === 'time_share' ? 'no_time' : 'no_cpu';
    return windowMs > FIRST_WAIT_MS && lacks('longer', windowMs) ? 'first' : 'whole';
  }

  /**
   * Whether a stream may exceed the default traffic budget, which only `auto` allows. A window may do so only if Redis
   * shows its CPU time. Otherwise that budget is the only protection of a server that is near a full core.
   */
  mayExceedBudget(mode: StreamMode): boolean {
    return (
      this.#auto !== undefined && !this.#options.isBudgetSet && (mode === 'always' || this.#cost.knowsCpu)
    );
  }

  whyNotOpen(need: WindowNeed): Shortage | undefined {
    return this.#shortage(need, (budget, as) => !budget.allowsOpening(as));
  }

  whyClose(need: WindowNeed): Shortage | undefined {
    return this.#shortage(need, (budget, as) => budget.isSpent(as));
  }

  /**
   * Accounts for elapsed time in the budgets.
   * @param stream the stream that was open during that time, if any, with the bytes that it sent
   */
  pass(elapsedMs: number, stream?: { mode: StreamMode; bytes: number; need: WindowNeed | undefined }): void {
    const windowMs = stream?.mode === 'after-expiry' ? elapsedMs : 0;
    this.#use[stream ? 'openMs' : 'closedMs'] += elapsedMs;
    this.#use.bytes += stream?.bytes ?? 0;
    this.#time?.pass(elapsedMs, windowMs);
    this.#auto?.cpu.pass(elapsedMs, 0);
    this.#auto?.guesses.pass(elapsedMs, stream?.need === 'guess' ? windowMs * this.#price : 0);
  }

  async sampleIfDue(awaitsHolder: () => boolean): Promise<void> {
    const { clock, server, port } = this.#options;
    const { isMeasured } = this;
    const dueMs = isMeasured
      ? nextMultiple(this.#sampledMs, SAMPLE_MS)
      : this.#sampledMs + (awaitsHolder() ? URGENT_SAMPLE_MS : SAMPLE_MS);
    if (clock.monoMs() < dueMs) return;
    const connection = this.#node.redis.connections();
    this.#sampledMs = Infinity;
    const totals = await server.readTotals(this.#node, isMeasured ? SAME_TICK_MS : 0);
    this.#sampledMs = totals?.readMs ?? clock.monoMs();
    if (totals === undefined || connection !== this.#node.redis.connections()) return;
    const { ownMs, allMs } = this.#cost.add(totals, this.#use, this.#sampledMs);
    this.#use = { bytes: 0, openMs: 0, closedMs: 0 };
    this.#price = this.#cost.recent().share;
    this.#auto?.cpu.pass(0, allMs);
    this.#auto?.mode.judge(this.#cost, this.#sampledMs);
    port.countCpu(ownMs);
  }

  /** Starts measuring the load again. Call it after a reconnection, which may lead to another server. */
  restart(): void {
    this.#cost.restart();
    if (this.#auto) this.#auto.mode.isMeasured = false;
  }

  close(): void {
    this.#auto?.answers.close();
  }

  #shortage(need: WindowNeed, lacks: (budget: Budget, need: WindowNeed) => boolean): Shortage | undefined {
    const auto = this.#auto;
    if (this.#time && lacks(this.#time, need)) return 'time_share';
    if (auto && lacks(auto.cpu, need)) return need === 'longer' ? 'short_wait' : 'over_budget';
    return auto && need === 'guess' && lacks(auto.guesses, 'first') ? 'over_budget' : undefined;
  }
}
