/** A channel that can deliver its last events when the process runs out of work. */
interface ExitChannel {
  flushAtExit(timeoutMs: number): void;
}

/**
 * Open channels of all emitters, each with the time by which it may delay the exit. They share one listener, because Node
 * warns of a leak above ten.
 */
const OPEN = new Map<ExitChannel, number>();

const flushAll = (): void => {
  for (const [channel, timeoutMs] of OPEN) channel.flushAtExit(timeoutMs);
};

/** Flushes the channel, for at most `timeoutMs`, when the process has nothing left to do; 0: never. */
export function flushAtExit(channel: ExitChannel, timeoutMs: number): void {
  if (timeoutMs === 0) return;
  if (OPEN.size === 0) process.on('beforeExit', flushAll);
  OPEN.set(channel, timeoutMs);
}

/** Unregisters a closed channel, and removes the listener after the last one. */
export function forgetAtExit(channel: ExitChannel): void {
  if (OPEN.delete(channel) && OPEN.size === 0) process.off('beforeExit', flushAll);
}
