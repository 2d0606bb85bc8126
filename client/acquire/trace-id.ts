/** The trace ids that the exporter accepts: 1 to 64 visible ASCII characters. */
const TRACE_ID = /^[\x21-\x7e]{1,64}$/;

/** Wraps the application's hook, so that an exception or an invalid trace id becomes undefined. */
export function traceIdHook(hook: (() => string | undefined) | undefined): () => string | undefined {
  if (hook === undefined) return () => undefined;
  return () => {
    try {
      return readTraceId(hook());
    } catch {
      // A tracer's fault must not fail a lock.
      return undefined;
    }
  };
}

/** Returns the value if it is a valid trace id, otherwise undefined. */
export function readTraceId(id: unknown): string | undefined {
  return typeof id === 'string' && TRACE_ID.test(id) ? id : undefined;
}
