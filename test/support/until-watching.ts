import type { ExporterProcess } from './exporter-process.js';

/**
 * Waits until the exporter gets change notifications, and has finished its first scan. That scan may have been
 * sent before the subscription, and the exporter then cannot record the grant of a lock that it finds.
 */
export async function untilWatching({ process: { stdout } }: ExporterProcess): Promise<void> {
  await stdout.next(/every change of a lock is seen/);
  await stdout.next(/sampling works/);
}
