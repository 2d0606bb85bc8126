import type { Clock, Random } from '../../../contract/clock.js';
import { fullJitterMs } from '../../acquire/retry.js';
import type { Verdict } from './response.js';

/** The transport to the exporter. */
export interface PostPort {
  /** One attempt, limited in time and in the size of the response. Never rejects. */
  post(body: Buffer): Promise<Verdict>;
  /** Aborts the attempt in flight, and closes the connection. */
  close(): void;
}

/** How the pauses between attempts grow. */
export interface BackoffCurve {
  /** Shortest pause. */
  readonly floorMs: number;
  /** Upper bound of the first pause; it doubles with each attempt. */
  readonly baseMs: number;
  /** Maximum of the upper bound. */
  readonly capMs: number;
}

/** For transient failures such as a restart, overload or packet loss. The floor prevents a busy loop. */
export const TRANSIENT_BACKOFF: BackoffCurve = { floorMs: 20, baseMs: 200, capMs: 10_000 };
/** For a wrong token or address, which a person has to fix. Slow retries cause little load and still recover unattended. */
export const CONFIGURATION_BACKOFF: BackoffCurve = { floorMs: 5000, baseMs: 10_000, capMs: 60_000 };

/** Longest Retry-After that is honoured. */
export const MAX_RETRY_AFTER_MS = 60_000;

/** The random pause after failure number `failures` (from 1), plus any Retry-After. */
export function backoffMs(failures: number, curve: BackoffCurve, random: Random, retryAfterMs = 0): number {
  const pauseMs = fullJitterMs(failures, curve.baseMs, curve.capMs, random);
  return Math.min(MAX_RETRY_AFTER_MS, retryAfterMs) + Math.max(curve.floorMs, pauseMs);
}

/** Delivers one batch at a time to the exporter. */
export class BatchSender {
  readonly #port: PostPort;
  readonly #clock: Clock;
  readonly #random: Random;
  #isClosed = false;
  #endPause = () => {};

  constructor(port: PostPort, clock: Clock, random: Random) {
    this.#port = port;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Posts a batch until the exporter accepts or refuses it. Each attempt posts the same bytes, so that the exporter
   * recognises a resend by its number and counts the batch once.
   * @param onFailed an attempt failed; another follows. Not called for a stale connection, which is replaced at once
   * @returns undefined when the sender was closed; the exporter may or may not have the batch
   */
  async send(
    body: Buffer,
    onFailed: (text: string) => void,
  ): Promise<Exclude<Verdict, { kind: 'retry' }> | undefined> {
    let failures = 0;
    while (!this.#isClosed) {
      const verdict = await this.#port.post(body);
      if (this.#isClosed) break;
      if (verdict.kind !== 'retry') return verdict;
      // No busy loop is possible, because the next attempt opens a new connection, which cannot be stale.
      if (verdict.cause === 'stale_socket') continue;
      failures += 1;
      const curve = verdict.cause === 'configuration' ? CONFIGURATION_BACKOFF : TRANSIENT_BACKOFF;
      const pause = this.#pause(backoffMs(failures, curve, this.#random, verdict.retryAfterMs));
      onFailed(verdict.text);
      await pause;
    }
    return undefined;
  }

  /** Ends the pause between two attempts, if there is one. */
  hurry(): void {
    this.#endPause();
  }

  /** Aborts the batch in flight. */
  close(): void {
    this.#isClosed = true;
    this.#endPause();
    this.#port.close();
  }

  #pause(pauseMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(resolve, pauseMs);
      this.#endPause = () => {
        timer.cancel();
        resolve();
      };
    });
  }
}
