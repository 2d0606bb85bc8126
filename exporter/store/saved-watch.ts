import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { Clock } from '../../contract/clock.js';
import { writeRedisAddress } from '../config/redis-url.js';
import type { Settings } from '../config/settings.js';
import type { Findings } from '../findings/findings.js';
import { savedDiscoverySchema } from '../inference/discovery/saved-discovery.js';
import type { StoreDiscovery } from '../inference/discovery/store-discovery.js';
import { type LargeValues, savedLargeValueSchema } from '../inference/trace/large-values.js';
import type { StoreMetrics } from '../metrics/recorder.js';
import { COUNT_NAMES } from '../model/counts.js';
import { RECENT_MS } from '../model/figures.js';
import { type SavedHold, savedHoldSchema, saveHold } from '../sources/keys/saved-hold.js';
import type { RedisSources } from '../sources/redis-sources.js';
import type { CountHistory } from './records/count-history.js';
import type { Coverage } from './records/coverage.js';
import { savedHabitsSchema } from './uses/resource-habits.js';

/** Maximum number of open holds in the state file, which is rewritten every few seconds. The oldest holds are kept. */
const MAX_HOLDS = 2000;

const count = z.number().finite().min(0);
const resourceSchema = z.object({
  resource: z.string(),
  library: z.string().optional(),
  leaseMs: count.optional(),
  isMarked: z.boolean(),
  ends: z.object({ released: count, expired: count, cameBack: z.boolean(), longestMs: count }),
  /** Replaces `cameBack` and `longestMs`, which older exporters still read. */
  habits: savedHabitsSchema.optional(),
  /** Wall time at which each counter that decides the verdict (are the locks safe?) last rose. */
  counts: z.partialRecord(z.enum(COUNT_NAMES), count),
});

const savedWatchSchema = z.object({
  /** Digest of the Redis address and database, so that the state of another Redis is not restored. */
  redis: z.string(),
  finds: savedDiscoverySchema.optional(),
  resources: z.array(resourceSchema),
  holds: z.array(savedHoldSchema),
  omittedHolds: count,
  largeValue: savedLargeValueSchema.optional(),
});
type SavedWatch = z.infer<typeof savedWatchSchema>;

interface Store {
  readonly settings: Settings;
  readonly sampling: RedisSources | undefined;
  readonly coverage: Coverage;
  readonly history: CountHistory;
  readonly discovery: StoreDiscovery;
  readonly findings: Findings;
  readonly largeValues: LargeValues;
}

interface SavingContext {
  readonly clock: Clock;
  readonly metrics: Pick<StoreMetrics, 'count'>;
}

/**
 * Collects the state that the exporter needs to continue after a restart: discovered locks, statistics of each
 * resource, and open holds. Open holds contain key names, so they are saved only with `--reveal-keys`.
 */
export function saveWatch(store: Store, { clock }: SavingContext): SavedWatch {
  const { settings, sampling, coverage, history, discovery } = store;
  const open = settings.revealKeys ? [...(sampling?.watch.openHolds() ?? [])] : [];
  const oldest = open.sort((a, b) => a.key.heldSince.monoMs - b.key.heldSince.monoMs).slice(0, MAX_HOLDS);
  const risen = history.lastRisen();
  const wallOf = (monoMs: number) => Math.floor((clock.wallMs() - clock.monoMs() + monoMs) / 1000) * 1000;
  const resources = [...coverage.all].flatMap(([resource, record]) => {
    const { library, leaseMs, isMarked, habits, earlierCounts, sources } = record;
    const ends = {
      ...record.ends,
      cameBack: habits.whole.counts.late > 0,
      longestMs: habits.whole.longestMs,
    };
    const counts = Object.fromEntries([
      ...Object.entries(earlierCounts).filter(([, atMs]) => clock.wallMs() - atMs < RECENT_MS),
      ...(risen.get(resource) ?? []).map(([name, monoMs]) => [name, wallOf(monoMs)] as const),
    ]);
    const isListed = settings.policies.has(resource) || discovery.policies.has(resource);
    // Save a configured or discovered resource even if none of its locks was seen since the start, so that a rarely
    // used one keeps its history across several restarts.
    const isKept = isListed || sources !== undefined || Object.keys(counts).length > 0;
    return isKept ? [{ resource, library, leaseMs, isMarked, ends, habits: habits.save(), counts }] : [];
  });
  return {
    redis: redisOf(settings),
    finds: discovery.save(),
    resources,
    holds: oldest.flatMap((hold) => saveHold(hold, clock) ?? []),
    omittedHolds: open.length - oldest.length,
    largeValue: store.largeValues.saved,
  };
}

/**
 * Restores the state of {@link saveWatch}. Call it before the store starts. Returns false if the content is damaged.
 * @param isStillWatched the exporter that saved the state still runs and monitors its open holds, so they are skipped
 */
export function restoreWatch(
  store: Store,
  content: unknown,
  { clock, metrics, isStillWatched }: SavingContext & { readonly isStillWatched: boolean },
): boolean {
  const { data: saved } = savedWatchSchema.safeParse(content);
  if (saved?.redis !== redisOf(store.settings)) return saved !== undefined;
  const { coverage, discovery, sampling } = store;
  for (const { resource, ends, habits, counts, ...facts } of saved.resources) {
    const record = Object.assign(coverage.of(resource), facts, { earlierCounts: counts });
    Object.assign(record.ends, { released: ends.released, expired: ends.expired });
    if (habits) record.habits.restore(habits);
    else record.habits.inherit(ends);
  }
  store.largeValues.saved ??= saved.largeValue;
  if (saved.finds) discovery.restore(saved.finds);
  for (const { name, example } of discovery.view()?.resources ?? []) {
    const record = coverage.of(name);
    record.key = example;
    record.traced();
  }
  if (isStillWatched) return true;
  metrics.count('exporter_ledger_evicted_total', saved.omittedHolds, 'interrupted');
  const isFresh = ({ heardAtMs }: SavedHold) => clock.wallMs() - heardAtMs < RECENT_MS;
  // Skip holds that already have a finding, and so have ended. After a crash they can still be saved as open, because
  // the saved holds may be older than the saved findings.
  const ended = new Set(store.findings.shown().map(({ holder, hold }) => `${holder.owner} ${hold?.sinceUs}`));
  const holds = saved.holds.filter(
    (hold) => isFresh(hold) && !ended.has(`${hold.owner} ${hold.since.serverUs}`),
  );
  sampling?.view.restore(
    holds.filter(({ key }) => sampling.selects(key)),
    clock,
  );
  return true;
}

function redisOf({ redisUrl }: Settings): string {
  return createHash('sha256')
    .update(`${writeRedisAddress(redisUrl)} ${redisUrl.db}`)
    .digest('hex')
    .slice(0, 16);
}
