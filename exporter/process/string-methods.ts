/**
 * Works around a V8 slow path. A class that extends `String` (ioredis has one) turns every call of a string method into
 * a dictionary lookup, which shows in the ingest bench. Writing to a `String` object restores the fast path. Call it
 * after all modules are loaded.
 */
export function quickenStringMethods(): void {
  const text: { written?: boolean } = Object('');
  text.written = true;
}
