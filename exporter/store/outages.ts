import { sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { RECENT_MS } from '../model/figures.js';
import type { SamplerState } from '../sources/sweep/sampler.js';

type Sampling = Pick<SamplerState, 'status' | 'last'>;

const ADVICE = 'Calls may have failed in that time. The log of Redis may have the reason.';
/**
 * After a good sample, a lock that was lost in the outage shows within this time: the held keys are read again, and their
 * holders reconnect, report or leave a note.
 */
const SETTLE_MS = 15_000;

/**
 * How far a store has recovered from an interruption. `unread`: no good sample has followed it. `settling`: one has, but
 * a loss may not have shown yet.
 */
export type Recovery = 'unread' | 'settling';

/**
 * The periods of the last 15 minutes in which a store's Redis could not be read, and the recovery from the latest
 * interruption. They change only the status. Pages depend on the samples, so that a short outage wakes nobody.
 */
export class Outages {
  #periods: { readonly fromMs: number; untilMs: number }[] = [];
  /** The last good sample at the latest failure. Until a newer one arrives, further failures are the same outage. */
  #sample: Sampling['last'];
  #isDown = false;
  /** The last good sample before the latest interruption, and when a newer one was first seen. */
  #doubt: { readonly sample: Sampling['last']; readMs?: number } | undefined;
  #stalledMs = Number.NEGATIVE_INFINITY;

  /** Undefined once any loss in the latest interruption would have shown. */
  get recovery(): Recovery | undefined {
    return this.#doubt && (this.#doubt.readMs === undefined ? 'unread' : 'settling');
  }

  /** Records a sign that Redis may have lost locks, such as a timeout or a new server process. */
  interrupted(sample: Sampling['last']): void {
    // Before the first sample, the status already says that Redis has not been read.
    if (sample) this.#doubt = { sample };
  }

  /** Records that Redis cannot be reached now. A connection can notice that between two samples. */
  note(nowMs: number, sample: Sampling['last']): void {
    const latest = this.#periods.at(-1);
    if (latest && (this.#isDown || sample === this.#sample)) latest.untilMs = nowMs;
    else this.#periods.push({ fromMs: nowMs, untilMs: nowMs });
    this.#sample = sample;
    this.interrupted(sample);
  }

  /** Records that Redis replies on a new connection, which dates the end of an outage between two samples. */
  reconnected(nowMs: number, sample: Sampling['last']): void {
    const latest = this.#periods.at(-1);
    if (latest && sample === this.#sample) latest.untilMs = nowMs;
  }

  /**
   * Call it every second.
   * @param sampling undefined if sampling is off
   * @param stalledMs the last time at which the watch's pings got no reply. Default: never
   */
  tick(nowMs: number, sampling: Sampling | undefined, stalledMs = Number.NEGATIVE_INFINITY): void {
    const { status, last } = sampling ?? {};
    const isDown = status === 'failed' || status === 'stale' || Boolean(last?.failedNodes.length);
    if (isDown) this.note(nowMs, last);
    this.#isDown = isDown;
    if (stalledMs > this.#stalledMs) this.interrupted(last);
    this.#stalledMs = Math.max(stalledMs, this.#stalledMs);
    const doubt = this.#doubt;
    if (doubt && status === 'ok' && last !== doubt.sample) doubt.readMs ??= nowMs;
    if (nowMs - (doubt?.readMs ?? nowMs) >= SETTLE_MS) this.#doubt = undefined;
    this.#periods = this.#periods.filter(({ untilMs }) => nowMs - untilMs < RECENT_MS);
  }

  /** One statement about all outages; undefined if there was none. */
  describe(nowMs: number): { statement: string; advice: string } | undefined {
    const { length } = this.#periods;
    const latest = this.#periods.at(-1);
    if (latest === undefined) return undefined;
    const downMs = sumBy(
      this.#periods,
      ({ fromMs, untilMs }) => untilMs - Math.max(fromMs, nowMs - RECENT_MS),
    );
    const [times, total] = length > 1 ? [` ${length} times,`, ' in all'] : ['', ''];
    const duration = downMs >= 1000 ? ` for at least ${shortTime(downMs)}${total},` : '';
    const ago = `${times || duration ? 'most recently ' : ''}${shortTime(nowMs - latest.untilMs)} ago`;
    const end = this.#isDown ? 'and still cannot' : ago;
    return { statement: `Redis could not be read${times}${duration} ${end}`, advice: ADVICE };
  }
}
