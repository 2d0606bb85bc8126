import type { Random } from '../../../contract/clock.js';

const FIRST_MS = 50;
/** An exporter samples every few seconds; waiting longer only delays the recovery. */
const LONGEST_MS = 2000;

/**
 * Backoff between connection attempts. It grows until Redis replies, not only until it accepts the connection, because
 * a server with too many clients accepts, sends an error and hangs up.
 */
export class ReconnectPauses {
  readonly #random: Random;
  #tries = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  nextMs(): number {
    this.#tries += 1;
    const capMs = Math.min(LONGEST_MS, FIRST_MS * 2 ** Math.min(this.#tries, 10));
    return Math.ceil(capMs * (0.5 + this.#random() / 2));
  }

  reset(): void {
    this.#tries = 0;
  }
}
