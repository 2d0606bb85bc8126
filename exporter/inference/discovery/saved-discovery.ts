import { z } from 'zod';
import { libraryById } from '../../libraries/all.js';
import { shapeOf } from '../../libraries/key-shape.js';
import type { LiveSelection } from '../../libraries/live-selection.js';
import { groupBy } from '../../model/basics.js';
import { asJavaString, isJavaString } from '../../model/serialized.js';
import type { SelectedLock } from './candidate.js';
import { KeyHistory, total } from './seen-keys.js';

const count = z.number().finite().min(0);
const COUNTED = ['released', 'expired', 'renewed', 'returned', 'regranted', 'replaced'] as const;

const lockSchema = z.object({
  shape: z.string(),
  look: z.enum(['library', 'token', 'flag', 'brief', 'data']),
  /** `shownLibrary` was recognised from the keys. `library` is the one in use, which may be a guess. */
  shownLibrary: z.string().optional(),
  library: z.string().optional(),
  reason: z.string(),
  patterns: z.array(z.string()),
  /** One example key for each resource, with `0` in place of each id, as in `order:0`. */
  examples: z.array(z.string()).min(1),
  changes: z.record(z.enum(COUNTED), count),
  release: z.enum(['plain', 'compared']).optional(),
  wasReleased: z.boolean(),
  hasExpired: z.boolean(),
  isEarned: z.boolean().optional(),
  /** `isEarned` stores `DiscoveredLock.isConfirmed`. Older files lack it, and this field is read instead. */
  isOfKnownLibrary: z.boolean().optional(),
  /** Wall time at which the lock was last in use. */
  usedAtMs: count,
});

/** One database's discovered locks as saved in `--state-dir`. Key names have their ids masked; no token is saved. */
export const savedDiscoverySchema = z.object({
  locks: z.array(lockSchema),
  locksOf: z.array(z.string()),
  resourceRules: z.array(z.object({ pattern: z.string(), name: z.string() })),
  ignore: z.array(z.string()),
  siblings: z.array(z.object({ pattern: z.string(), name: z.string() })).optional(),
  /** Other databases in which locks were found. */
  databases: z.array(count.int()).optional(),
});
export type SavedDiscovery = z.infer<typeof savedDiscoverySchema>;

/** Discovered locks with one name pattern, such as `order:*`, and the evidence that outlives a sample of keys. */
export interface DiscoveredLock extends SelectedLock {
  /** Monotonic times at which discovery first found the locks, last added a key pattern for them, and last saw them. */
  readonly foundMs: number;
  readonly selectedMs: number;
  readonly sampledMs: number;
  readonly wasReleased: boolean;
  readonly hasExpired: boolean;
  /**
   * The keys are proven to be locks, so a loss may page even if MONITOR did not show the holder using its token after
   * the expiry. Never reset.
   */
  readonly isConfirmed: boolean;
  /** Loaded from `--state-dir`, and discovery has not seen the keys in Redis since. */
  readonly isRestored: boolean;
}

/**
 * Converts a lock to its form for `--state-dir`, where example keys have `0` in place of each id. Undefined if no such
 * example would map to the same resource as the real keys.
 */
export function saveLock(
  { family, library, reason, patterns, wasReleased, hasExpired, isConfirmed }: DiscoveredLock,
  { live, usedAtMs }: { readonly live: LiveSelection; readonly usedAtMs: number },
): SavedDiscovery['locks'][number] | undefined {
  const { shape, category, keys, release } = family;
  const resourceOf = (name: string) => live.classify(Buffer.from(name, 'latin1'));
  const examples = [...groupBy(keys, ({ name }) => resourceOf(name))].flatMap(
    ([resource, [{ name }]]) =>
      [shape, shapeOf(name)]
        .map((one) => (isJavaString(name) ? asJavaString(exampleOf(one.slice(1))) : exampleOf(one)))
        .find((one) => live.lockKeys.matches(one) && resourceOf(one) === resource) ?? [],
  );
  if (examples.length === 0) return undefined;
  const changes = Object.fromEntries(COUNTED.map((change) => [change, total(keys, change)]));
  return {
    shape,
    // Keys of the category `hash` are never selected, so the saved format has no name for it.
    look: category === 'hash' ? 'data' : category,
    shownLibrary: family.library?.id,
    library: library?.id,
    reason,
    examples,
    patterns: [...new Set(patterns)],
    wasReleased,
    hasExpired,
    isEarned: isConfirmed,
    usedAtMs,
    release,
    changes: changes as Record<(typeof COUNTED)[number], number>,
  };
}

function exampleOf(shape: string): string {
  return Buffer.from(shape.replaceAll('*', '0')).toString('latin1');
}

export function restoreLock(
  saved: SavedDiscovery['locks'][number],
  times: Pick<DiscoveredLock, 'foundMs' | 'sampledMs'>,
): DiscoveredLock {
  const {
    shape,
    look: category,
    reason,
    release,
    patterns,
    wasReleased,
    hasExpired,
    isEarned: isConfirmed = saved.isOfKnownLibrary === true,
  } = saved;
  const keys = saved.examples.map((name, at) =>
    Object.assign(new KeyHistory(name), at === 0 && saved.changes),
  );
  const library = libraryById(saved.shownLibrary);
  return {
    family: { shape, category, library, keys, release, hasMore: false, hasKeyWithoutExpiry: false },
    library: libraryById(saved.library),
    reason,
    patterns,
    wasReleased,
    hasExpired,
    isConfirmed,
    ...times,
    selectedMs: Number.NEGATIVE_INFINITY,
    isRestored: true,
  };
}
