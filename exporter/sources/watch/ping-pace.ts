// Redis's change notifications have no timestamp, so the exporter dates them with PINGs on the same connection: if a
// notification arrives after the reply to a ping, the change happened after that ping was sent. More frequent pings
// give more precise times.

import type { Clock, Timer } from '../../../contract/clock.js';
import { type Disturbances, STALL_MS } from '../keys/disturbances.js';
import { msToMultiple, SLOW_TICK_MS } from '../schedule.js';

/**
 * Interval between pings at each pace. It limits how precisely a change can be dated, which matters most around a
 * lock's expiry.
 */
const PING_MS = { idle: SLOW_TICK_MS, coarse: 300, calm: 100, nearExpiry: 20 };
/** From this long before a lock expires, pings are sent at least every `PING_MS.calm`. */
const BEFORE_EXPIRY_MS = 1000;
/** The pace may drop to `idle` after this time without a notification. */
const IDLE_AFTER_MS = 10_000;

interface PingPaceOptions {
  readonly clock: Clock;
  /** Whether changes must be dated precisely, which rules out the paces `coarse` and `idle`. Default: always. */
  readonly needsCloseTiming?: (() => boolean) | undefined;
  /** Object in which a stall of Redis is recorded when pings get no reply. Default: none. */
  readonly disturbances?: Disturbances | undefined;
  /** Whether any tracked lock expires by this monotonic time. */
  readonly expiresBy: (monoMs: number) => boolean;
  /** Sends a ping, and must call {@link PingPace.answered} when the reply arrives. */
  readonly ping: () => void;
  /** Called whenever the timer has run, also if it sent no ping. */
  readonly onTick: (nowMs: number) => void;
}

/** Decides when to ping: often around a lock's expiry, and seldom while no key changes. */
export class PingPace {
  /** Monotonic time up to which every message has arrived. */
  heardMs: number;
  readonly #options: PingPaceOptions;
  /**
   * Time since the last reply to a ping. It sums the planned timer delays, so that a pause of this process does not
   * look like a stall of Redis.
   */
  #silentMs = 0;
  /** The part of `#silentMs` in which no ping was sent on purpose, because the pace was slow. */
  #unaskedMs = 0;
  #messageMs = Number.NEGATIVE_INFINITY;
  /** Timer of the next tick. Undefined after {@link close}. */
  #timer: Timer | undefined;
  /** When `#timer` was set, and when it is due. */
  #slept = { fromMs: 0, untilMs: 0 };

  constructor(options: PingPaceOptions) {
    this.#options = options;
    this.heardMs = options.clock.monoMs();
    this.#tickLater();
  }

  messageArrived(nowMs: number): void {
    this.#messageMs = nowMs;
  }

  answered(sentMs: number): void {
    this.heardMs = sentMs;
    this.#silentMs = this.#unaskedMs = 0;
  }

  /**
   * Returns how much of the time since `heardMs` passed without pings on purpose. At the `idle` pace this includes the
   * current wait for the timer.
   */
  unaskedMsAt(nowMs: number): number {
    const { fromMs, untilMs } = this.#slept;
    return this.#unaskedMs + (untilMs - fromMs > PING_MS.calm ? Math.min(nowMs, untilMs) - fromMs : 0);
  }

  /** Cuts short the long wait of the `idle` pace, if a faster pace is needed now. */
  wakeIfNeeded(): void {
    const nowMs = this.#options.clock.monoMs();
    if (!this.#timer || this.#slept.untilMs - nowMs <= PING_MS.calm || this.#pace() === 'idle') return;
    this.#timer.cancel();
    this.#silentMs += nowMs - this.#slept.fromMs;
    this.#unaskedMs += nowMs - this.#slept.fromMs;
    this.#tickLater();
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #pace(): keyof typeof PING_MS {
    const { clock, needsCloseTiming, expiresBy } = this.#options;
    const nowMs = clock.monoMs();
    if (expiresBy(nowMs + PING_MS.calm * 2)) return 'nearExpiry';
    if (expiresBy(nowMs + BEFORE_EXPIRY_MS) || needsCloseTiming?.() !== false) return 'calm';
    return nowMs - this.#messageMs < IDLE_AFTER_MS ? 'coarse' : 'idle';
  }

  /**
   * Schedules the next tick at a multiple of the interval. The ticks of all monitored databases on a server then
   * coincide, and can share one ping.
   */
  #tickLater(): void {
    const { clock } = this.#options;
    const [fromMs, pace] = [clock.monoMs(), this.#pace()];
    const waitMs = msToMultiple(fromMs, PING_MS[pace === 'coarse' ? 'calm' : pace]);
    this.#slept = { fromMs, untilMs: fromMs + waitMs };
    this.#timer = clock.setTimer(() => this.#tick(waitMs), waitMs);
  }

  #tick(waitedMs: number): void {
    const { clock, disturbances = {}, ping, onTick } = this.#options;
    const nowMs = clock.monoMs();
    const pace = this.#pace();
    this.#tickLater();
    this.#silentMs += waitedMs;
    if (this.#silentMs >= STALL_MS + (pace === 'idle' ? PING_MS.idle : 0))
      Object.assign(disturbances, { stall: nowMs, stallMs: this.#silentMs });
    const isDue = Math.floor(nowMs / PING_MS.coarse) > Math.floor(this.heardMs / PING_MS.coarse);
    if (isDue || pace !== 'coarse') ping();
    else this.#unaskedMs += waitedMs;
    onTick(nowMs);
  }
}
