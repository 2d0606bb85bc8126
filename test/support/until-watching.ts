import { setTimeout as sleep } from 'node:timers/promises';
import type { ExporterProcess } from './exporter-process.js';

/** The exporter knows Redis's clock only to within a round trip, which this exceeds even on a busy machine. */
const CLOCK_MARGIN_MS = 1000;

/**
 * Waits until the exporter would record the grant of a new lock. It does not if a scan finds the lock first, and cannot
 * tell that the lock is younger than the subscription to change notifications.
 */
export async function untilWatching({ process: { stdout } }: ExporterProcess): Promise<void> {
  const { time } = JSON.parse(await stdout.next(/every change of a lock is seen/));
  await stdout.next(/sampling works/);
  await sleep(Math.max(0, Date.parse(time) + CLOCK_MARGIN_MS - Date.now()));
}
