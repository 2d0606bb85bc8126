import { sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { RECENT_MS } from '../model/figures.js';
import type { SamplerState } from '../sources/sweep/sampler.js';

type Sampling = Pick<SamplerState, 'status' | 'last'>;

const ADVICE = 'Calls may have failed in that time. The exporter’s log has the reason.';

/**
 * The periods of the last 15 minutes in which a store's Redis could not be read. They change no status, because a lock
 * client reports its losses also during an outage. Each runs from the first to the last failure that was noticed.
 */
export class Outages {
  #periods: { readonly fromMs: number; untilMs: number }[] = [];
  /** The last good sample at the latest failure. Until a newer one arrives, further failures are the same outage. */
  #sample: Sampling['last'];
  #isDown = false;

  /** Records that Redis cannot be reached now. A connection can notice that between two samples. */
  note(nowMs: number, sample: Sampling['last']): void {
    const latest = this.#periods.at(-1);
    if (latest && (this.#isDown || sample === this.#sample)) latest.untilMs = nowMs;
    else this.#periods.push({ fromMs: nowMs, untilMs: nowMs });
    this.#sample = sample;
  }

  /** Call it every second. @param sampling undefined if sampling is off */
  tick(nowMs: number, sampling: Sampling | undefined): void {
    const { status, last } = sampling ?? {};
    const isDown = status === 'failed' || status === 'stale' || Boolean(last?.failedNodes.length);
    if (isDown) this.note(nowMs, last);
    this.#isDown = isDown;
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
