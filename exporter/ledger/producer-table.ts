/** Start times within this tolerance are one run, because some emitters recompute theirs for each batch. */
export const SAME_START_MS = 1000;

/** `evicted`: the table was full. `ended`: the client was idle for too long, or has restarted. */
export type ForgetReason = 'evicted' | 'ended';

/** Bounded state by client, least recently heard from first. Ingest and the ledger each have one. */
export class ProducerTable<State extends { readonly name: string }> {
  readonly #known = new Map<string, State>();
  readonly #limit: number;
  readonly #onForget: (state: State, reason: ForgetReason) => void;

  constructor(limit: number, onForget: (state: State, reason: ForgetReason) => void) {
    this.#limit = limit;
    this.#onForget = onForget;
  }

  get size(): number {
    return this.#known.size;
  }

  values(): Iterable<State> {
    return this.#known.values();
  }

  get(name: string): State | undefined {
    return this.#known.get(name);
  }

  /** Stores a state as the most recent one. Another state of the same name is forgotten. */
  put(state: State): void {
    const known = this.#known.get(state.name);
    if (known && known !== state) this.forget(known);
    this.#known.delete(state.name);
    this.#known.set(state.name, state);
    const [oldest] = this.#known.values();
    if (oldest && this.#known.size > this.#limit) this.forget(oldest, 'evicted');
  }

  forget(state: State, reason: ForgetReason = 'ended'): void {
    this.#known.delete(state.name);
    this.#onForget(state, reason);
  }
}
