/** Notification classes that are needed to follow a lock: generic commands, strings, and expiries. */
const NEEDED = ['g', '$', 'x'];

/** Events that end a lock. An eviction is not a release, so an evicted key disappears without a reason. */
export const END_EVENTS: ReadonlyMap<string, 'released' | 'expired'> = new Map([
  ['del', 'released'],
  ['rename_from', 'released'],
  ['move_from', 'released'],
  ['expired', 'expired'],
]);

/** Whether the reply to CONFIG GET notify-keyspace-events has all required classes. */
export function publishesAll(reply: unknown): boolean {
  const [, flags]: unknown[] = Array.isArray(reply) ? reply : [];
  const text = Buffer.isBuffer(flags) ? flags.toString('latin1') : '';
  return text.includes('K') && (text.includes('A') || NEEDED.every((flag) => text.includes(flag)));
}
