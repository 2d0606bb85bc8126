import type { ExporterProcess } from './exporter-process.js';

/**
 * Waits until the exporter gets change notifications, and has finished its first scan. A lock that this scan finds may
 * be older than the subscription, so the exporter may not record its grant.
 */
export async function untilWatching({ process: { stdout } }: ExporterProcess): Promise<void> {
  await stdout.next(/every change of a lock is seen/);
  await stdout.next(/sampling works/);
}
