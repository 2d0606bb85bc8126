import { createHash } from 'node:crypto';
import { z } from 'zod';
import { writeRedisAddress } from '../config/redis-url.js';
import type { Settings } from '../config/settings.js';
import type { SavedWatchPort } from '../findings/state-file.js';
import { COUNT_NAMES } from '../model/counts.js';
import { RECENT_MS } from '../model/figures.js';
import { type SavedHold, savedHoldSchema } from '../sources/keys/saved-hold.js';
import type { Inference } from './inference-port.js';
import { savedNoteProgressSchema } from './losses/note-progress.js';
import type { StoreState } from './state.js';
import { savedHabitsSchema } from './usage/resource-patterns.js';

/** Maximum number of saved owners whose locks an operator freed with the `release` command. The latest are kept. */
const MAX_SAVED_FREED = 100;

const count = z.number().finite().min(0);
const resourceSchema = z.object({
  resource: z.string(),
  library: z.string().optional(),
  leaseMs: count.optional(),
  isMarked: z.boolean(),
  ends: z.object({
    released: count,
    expired: count,
    /** Read only from older files that have no `habits`. */
    longestMs: count.optional(),
  }),
  /** Statistics of how the resource's keys are used. */
  habits: savedHabitsSchema.optional(),
  /** Wall time of the last increase of each counter that decides whether the resource is shown as safe. */
  counts: z.partialRecord(z.enum(COUNT_NAMES), count),
});

const savedWatchSchema = z.object({
  /** Digest of the Redis address and database, so that the state of another Redis is not restored. */
  redis: z.string(),
  resources: z.array(resourceSchema),
  /** Absent in the files of 0.5, whose resources may be named after personal data that the user did not choose. */
  hasSafeNames: z.boolean().optional(),
  holds: z.array(savedHoldSchema),
  omittedHolds: count,
  /**
   * Owners whose locks an operator freed on purpose. They are saved so that the loss records which their clients wrote
   * to Redis do not page after a restart.
   */
  freed: z.array(z.string()).optional(),
  /** How far the loss notes were applied. Absent in the files of 0.6 and earlier. */
  notes: savedNoteProgressSchema.optional(),
  // The next two fields belong to the inference, which validates them itself.
  finds: z.unknown().optional(),
  largeValue: z.unknown().optional(),
});
type Content = z.infer<typeof savedWatchSchema>;

/**
 * Saves and restores the state that the exporter needs to continue after a restart. It consists of the usage statistics
 * of each resource, the open holds of the watch, and the fields of the inference.
 */
export class SavedWatch implements SavedWatchPort {
  readonly #state: StoreState;
  /**
   * A saved field of the inference, which keeps MONITOR from harming a Redis with very large values. It is kept here so
   * that a run without the inference saves it again for the next run.
   */
  #largeValue: unknown;

  constructor(state: StoreState) {
    this.#state = state;
  }

  save(): Content {
    const state = this.#state;
    return {
      redis: redisOf(state.settings),
      resources: saveResources(state),
      hasSafeNames: true,
      holds: [],
      omittedHolds: 0,
      ...(state.reports.freed.size > 0 && { freed: [...state.reports.freed.keys()].slice(-MAX_SAVED_FREED) }),
      notes: state.noteProgress.save(),
      largeValue: this.#largeValue,
      ...state.watched?.save(),
      ...state.inference?.save(),
    };
  }

  /**
   * Restores the saved state, and returns false if it is damaged. Call it before monitoring starts.
   * @param isStillWatched the exporter that saved the state still runs and monitors its open holds, so they are skipped
   */
  restore(content: unknown, { isStillWatched }: { readonly isStillWatched: boolean }): boolean {
    const state = this.#state;
    const { data: saved } = savedWatchSchema.safeParse(content);
    if (saved?.redis !== redisOf(state.settings)) return saved !== undefined;
    restoreResources(state, saved);
    for (const owner of saved.freed ?? []) state.reports.freed.set(owner, {});
    state.noteProgress.restore(saved.notes);
    if (state.inference?.restore(saved) === false) return false;
    this.#largeValue = saved.largeValue;
    if (!isStillWatched) restoreHolds(state, saved);
    return true;
  }

  /** Passes the saved `largeValue` to an inference that was created after the start, by a reload of the settings. */
  handOver(inference: Inference): void {
    inference.restore({ largeValue: this.#largeValue });
  }
}

function saveResources({ settings, coverage, history, inference, clock }: StoreState): Content['resources'] {
  const risen = history.lastRisen();
  const wallOf = (monoMs: number) => Math.floor((clock.wallMs() - clock.monoMs() + monoMs) / 1000) * 1000;
  return [...coverage.all].flatMap(([resource, record]) => {
    const { library, leaseMs, isMarked, ends, habits, earlierCounts, sources } = record;
    const counts = Object.fromEntries([
      ...Object.entries(earlierCounts).filter(([, atMs]) => clock.wallMs() - atMs < RECENT_MS),
      ...(risen.get(resource) ?? []).map(([name, monoMs]) => [name, wallOf(monoMs)] as const),
    ]);
    const isListed = settings.policies.has(resource) || inference?.discovery.policies.has(resource);
    // Save a configured or discovered resource even if none of its locks was seen since the start, so that a rarely
    // used one keeps its history across several restarts.
    const isKept = isListed || sources !== undefined || Object.keys(counts).length > 0;
    return isKept
      ? [{ resource, library, leaseMs, isMarked, ends: { ...ends }, habits: habits.save(), counts }]
      : [];
  });
}

function restoreResources({ coverage, clientNames }: StoreState, saved: Content): void {
  for (const { resource, ends, habits, counts, ...facts } of saved.resources) {
    const record = Object.assign(
      coverage.of(saved.hasSafeNames ? resource : clientNames.ofSaved(resource)),
      facts,
      {
        earlierCounts: counts,
      },
    );
    Object.assign(record.ends, { released: ends.released, expired: ends.expired });
    if (habits) record.habits.restore(habits);
    else record.habits.inherit({ ...ends, longestMs: ends.longestMs ?? 0 });
  }
}

function restoreHolds({ clock, metrics, findings, sampling }: StoreState, saved: Content): void {
  metrics.count('exporter_ledger_evicted_total', saved.omittedHolds, 'interrupted');
  const isFresh = ({ heardAtMs }: SavedHold) => clock.wallMs() - heardAtMs < RECENT_MS;
  // Skip holds that already have a finding (a listed loss or expiry), because they have ended. After a crash they can
  // still be saved as open, because the saved holds may be older than the saved findings.
  const ended = new Set(findings.shown().map(({ holder, hold }) => `${holder.owner} ${hold?.sinceUs}`));
  const holds = saved.holds.filter(
    (hold) => isFresh(hold) && !ended.has(`${hold.owner} ${hold.since.serverUs}`),
  );
  sampling?.view.restore(
    holds.filter(({ key }) => sampling.selects(key)),
    clock,
  );
}

function redisOf({ redisUrl }: Settings): string {
  return createHash('sha256')
    .update(`${writeRedisAddress(redisUrl)} ${redisUrl.db}`)
    .digest('hex')
    .slice(0, 16);
}
