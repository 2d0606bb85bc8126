import type { Clock } from '../../contract/clock.js';

/** Resolves after `ms` of this clock. */
export function sleep(clock: Pick<Clock, 'setTimer'>, ms: number): Promise<void> {
  return new Promise((resolve) => void clock.setTimer(resolve, ms));
}
