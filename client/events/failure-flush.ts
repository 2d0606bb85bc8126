import type { ClientContext } from '../client-context.js';
import { type AcquireFailure, countedAs } from '../results.js';

const LONGEST_WAIT_MS = 100;
/** A wait takes at most this share of the time that any held lock has left, because that lock's work may be the caller. */
const HELD_LEASE_SHARE = 0.1;
const WAITS_PER_PERIOD = 20;
const PERIOD_MS = 60_000;

/**
 * Lets a failed call wait until its event is posted. An uncaught error ends the process without the emitter's last flush,
 * so a service that crashes on every failed call would otherwise show no failure at all.
 *
 * Only a few calls in each period wait, because a process that has survived many failures will survive the next, and an
 * outage of Redis must not cause a request for each call. A slow exporter ends the waits for the rest of the period.
 */
export class FailureFlush {
  readonly #context: Pick<ClientContext, 'clock' | 'events' | 'holds'>;
  #periodEndMs = Number.NEGATIVE_INFINITY;
  #waitsLeft = 0;

  constructor(context: Pick<ClientContext, 'clock' | 'events' | 'holds'>) {
    this.#context = context;
  }

  /** Returns undefined if the call need not wait. Refused and aborted calls have not failed. */
  after(failure: AcquireFailure): Promise<void> | undefined {
    const { clock, events } = this.#context;
    const { outcome } = countedAs(failure);
    if (outcome === 'contended' || outcome === 'aborted' || !events.isRemote) return undefined;
    const nowMs = clock.monoMs();
    if (nowMs >= this.#periodEndMs) {
      this.#periodEndMs = nowMs + PERIOD_MS;
      this.#waitsLeft = WAITS_PER_PERIOD;
    }
    return this.#waitsLeft > 0 ? this.#wait(nowMs) : undefined;
  }

  async #wait(startMs: number): Promise<void> {
    const { clock, events, holds } = this.#context;
    this.#waitsLeft -= 1;
    const limitMs = Math.min(LONGEST_WAIT_MS, holds.findLeastLeftMs() * HELD_LEASE_SHARE);
    await events.flushForCaller(limitMs);
    if (clock.monoMs() - startMs >= limitMs) this.#waitsLeft = 0;
  }
}
