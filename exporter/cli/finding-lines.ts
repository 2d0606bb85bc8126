import type { Clock } from '../../contract/clock.js';
import { BoundedMap } from '../model/bounded-map.js';

/** How long the line about a possibly lost lock is held back, in case a confirmation replaces it. */
const WAIT_MS = 30_000;
const MAX_REMEMBERED = 1000;

/**
 * Prints one terminal line per finding (a detected incident, such as a lost lock), although the log has an entry for
 * each new piece of evidence. Only a loss that is confirmed later than {@link WAIT_MS} gets a second line.
 */
export class FindingLines {
  readonly #clock: Pick<Clock, 'setTimer'>;
  readonly #write: (line: string) => void;
  /** Lines that are held back, by finding id. The map stays small, because the log of findings is rate-limited. */
  readonly #pending = new Map<string, string>();
  readonly #printed = new BoundedMap<string, 'possible' | 'confirmed'>(MAX_REMEMBERED);

  constructor(clock: Pick<Clock, 'setTimer'>, write: (line: string) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  addPossible(id: string, line: string): void {
    if (this.#printed.has(id)) return;
    if (!this.#pending.has(id)) this.#clock.setTimer(() => this.#printPending(id), WAIT_MS);
    this.#pending.set(id, line);
  }

  addConfirmed(id: string, line: string): void {
    if (this.#printed.get(id) !== 'confirmed') this.#print(id, line, 'confirmed');
  }

  flush(): void {
    for (const id of this.#pending.keys()) this.#printPending(id);
  }

  #printPending(id: string): void {
    const line = this.#pending.get(id);
    if (line !== undefined) this.#print(id, line, 'possible');
  }

  #print(id: string, line: string, state: 'possible' | 'confirmed'): void {
    this.#pending.delete(id);
    this.#printed.set(id, state);
    this.#write(line);
  }
}
