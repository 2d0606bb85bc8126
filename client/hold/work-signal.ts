import { getEventListeners } from 'node:events';
import { LeaseLostError } from '../errors.js';

/** Streams pass an error on by `process.nextTick`, a few times for each stream of a pipeline. */
const UNWINDING_TICKS = 32;

/**
 * The abort signal of the work under a lease, which also knows whether a loss can have reached the work through it.
 *
 * `await using` needs that answer, because a disposal cannot see how its block has ended. If it always threw, the error
 * of an aborted step would turn into a `SuppressedError`. If it never threw, a block whose steps ignore the signal, or
 * had ended before the loss, would seem to have succeeded.
 */
export class WorkSignal {
  readonly #controller = new AbortController();
  #isAborted = false;
  #wasRead = false;
  #isUnwinding = false;

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get isAborted(): boolean {
    return this.#isAborted;
  }

  /** True if the work has checked the signal since a loss, or while the errors of the aborted steps are on their way. */
  get hasShownLoss(): boolean {
    return this.#wasRead || this.#isUnwinding;
  }

  /** The first reason stays. */
  abort(reason: unknown): void {
    if (this.#isAborted) return;
    this.#isAborted = true;
    const watched = reason instanceof LeaseLostError ? [this.signal, ...dependentsOf(this.signal)] : [];
    if (watched.some((signal) => getEventListeners(signal, 'abort').length > 0)) void this.#unwind();
    this.#controller.abort(reason);
    // Listeners read the signal too, so only later reads count.
    for (const signal of watched) this.#watchReaders(signal);
  }

  /**
   * A listener proves nothing, because steps such as `fetch` leave theirs behind when they end. It counts only if the
   * block ends before the event loop goes on to its next timer or reply.
   */
  async #unwind(): Promise<void> {
    this.#isUnwinding = true;
    for (let tick = 0; tick < UNWINDING_TICKS; tick++)
      await new Promise((resolve) => process.nextTick(resolve));
    this.#isUnwinding = false;
  }

  #watchReaders(signal: AbortSignal): void {
    for (const name of ['aborted', 'reason', 'throwIfAborted'] as const) {
      const get = (): unknown => {
        this.#wasRead = true;
        return Reflect.get(AbortSignal.prototype, name, signal);
      };
      Object.defineProperty(signal, name, { get, configurable: true });
    }
  }
}

/**
 * The signals that `AbortSignal.any` has made from this one, to which it adds no listener. Node.js has no public way to
 * list them. Without its private field, the disposal throws once too often, so no loss is hidden.
 */
function dependentsOf(signal: AbortSignal): AbortSignal[] {
  const field = Object.getOwnPropertySymbols(signal).find(
    ({ description }) => description === 'kDependantSignals',
  );
  const references: Iterable<WeakRef<AbortSignal>> | undefined = field && Reflect.get(signal, field);
  return [...(references ?? [])].flatMap((reference) => reference.deref() ?? []);
}
