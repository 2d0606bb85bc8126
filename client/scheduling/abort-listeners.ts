/** The callbacks of one signal, and the single listener that calls them. */
interface Waiters {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

/** With a listener for each waiter, Node would warn of a leak from the eleventh on. */
const WAITERS = new WeakMap<AbortSignal, Waiters>();

/** Calls `callback` when the signal aborts. The callback must not throw. */
export function onAbort(signal: AbortSignal, callback: () => void): void {
  let waiters = WAITERS.get(signal);
  if (waiters === undefined) {
    const callbacks = new Set<() => void>();
    waiters = { callbacks, listener: () => callAll(signal, callbacks) };
    WAITERS.set(signal, waiters);
    signal.addEventListener('abort', waiters.listener, { once: true });
  }
  waiters.callbacks.add(callback);
}

/** Removes a callback added by {@link onAbort}. Safe to repeat. */
export function offAbort(signal: AbortSignal, callback: () => void): void {
  const waiters = WAITERS.get(signal);
  if (!waiters?.callbacks.delete(callback) || waiters.callbacks.size > 0) return;
  WAITERS.delete(signal);
  signal.removeEventListener('abort', waiters.listener);
}

function callAll(signal: AbortSignal, callbacks: Set<() => void>): void {
  WAITERS.delete(signal);
  for (const callback of callbacks) callback();
}
