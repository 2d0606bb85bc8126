import type { ExporterProcess } from './exporter-process.js';
import { waitFor } from './wait-for.js';

/**
 * Waits until the exporter gets change notifications, and has finished the scan that follows its subscription. A lock
 * that this scan finds may be older than the subscription, so the exporter may not record its grant.
 */
export async function untilWatching(exporter: ExporterProcess): Promise<void> {
  const line = await exporter.process.stdout.next(/every change of a lock is seen/);
  const sinceS = Date.parse(JSON.parse(line).time) / 1000;
  await waitFor(async () => ((await exporter.value('redis_lock_sample_timestamp_seconds')) ?? 0) > sinceS, {
    what: 'the scan after the subscription',
  });
}
