import { getEventListeners } from 'node:events';
import { LeaseLostError } from '../errors.js';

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
  #hasShownLoss = false;

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get isAborted(): boolean {
    return this.#isAborted;
  }

  /** True if something was waiting for the signal when a loss aborted it, or has checked the signal since. */
  get hasShownLoss(): boolean {
    return this.#hasShownLoss;
  }

  /** The first reason stays. */
  abort(reason: unknown): void {
    if (this.#isAborted) return;
    this.#isAborted = true;
    if (reason instanceof LeaseLostError)
      for (const signal of [this.signal, ...dependentsOf(this.signal)]) this.#watchReaders(signal);
    this.#controller.abort(reason);
  }

  #watchReaders(signal: AbortSignal): void {
    this.#hasShownLoss ||= getEventListeners(signal, 'abort').length > 0;
    for (const name of ['aborted', 'reason', 'throwIfAborted'] as const) {
      const get = (): unknown => {
        this.#hasShownLoss = true;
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
