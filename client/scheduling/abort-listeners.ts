interface AbortWaiter {
  /** Must not throw. */
  onAbort(): void;
}

/** All waiters of a signal share one listener, because Node warns of a leak above ten listeners. */
const BY_SIGNAL = new WeakMap<AbortSignal, { waiters: Set<AbortWaiter>; listener: () => void }>();

/** Notifies the waiter when the signal aborts. */
export function onAbort(signal: AbortSignal, waiter: AbortWaiter): void {
  let entry = BY_SIGNAL.get(signal);
  if (entry === undefined) {
    const waiters = new Set<AbortWaiter>();
    entry = { waiters, listener: () => notifyAll(signal, waiters) };
    BY_SIGNAL.set(signal, entry);
    signal.addEventListener('abort', entry.listener, { once: true });
  }
  entry.waiters.add(waiter);
}

/** Removes a waiter added by {@link onAbort}. Safe to repeat. */
export function offAbort(signal: AbortSignal, waiter: AbortWaiter): void {
  const entry = BY_SIGNAL.get(signal);
  if (!entry?.waiters.delete(waiter) || entry.waiters.size > 0) return;
  BY_SIGNAL.delete(signal);
  signal.removeEventListener('abort', entry.listener);
}

function notifyAll(signal: AbortSignal, waiters: Set<AbortWaiter>): void {
  BY_SIGNAL.delete(signal);
  for (const waiter of waiters) waiter.onAbort();
}
