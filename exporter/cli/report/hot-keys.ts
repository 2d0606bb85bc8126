import { adviceOfMinute } from '../../model/hot-advice.js';
import type { ShownKey } from '../../model/revealed.js';
import type { HotAnswer } from '../../store/queries/answers.js';
import type { ShownTimeline } from '../../text/timeline.js';
import type { ExporterClient } from '../exporter-client.js';
import type { ReportedHotLock } from './series.js';

/**
 * Only this many locks at the top of the list get their own request if the exporter's current hot list lacks their key.
 */
const MAX_ASKED = 30;

/** Adds the keys that a running exporter remembers and may show. Prometheus has only lock ids. @throws CommandError */
export async function withKeys(
  exporter: ExporterClient,
  locks: readonly ReportedHotLock[],
): Promise<ReportedHotLock[]> {
  const now = (await exporter.ask('/api/v1/hot?limit=100')) as HotAnswer;
  const named: ReportedHotLock[] = [];
  for (const [at, lock] of locks.entries()) {
    const hot = now.locks.find((one) => one.lock === lock.lock);
    const mayAsk = hot === undefined && now.keysRevealed && at < MAX_ASKED;
    const { key, keyBase64, maskedKey }: ShownKey = mayAsk
      ? ((await exporter.ask(
          `/api/v1/timeline?${new URLSearchParams({ lock: lock.lock })}`,
        )) as ShownTimeline)
      : (hot ?? {});
    // Prometheus does not know of callers that wait for another library's lock without trying again.
    const hasWaiters = lock.advice === 'nearly_full' && hot && adviceOfMinute(hot) === 'saturated';
    named.push({
      ...lock,
      key,
      keyBase64,
      maskedKey,
      ...(hasWaiters && { isSaturated: true, advice: 'saturated' }),
    });
  }
  return named;
}
