// Chooses which entries to evict when the table of discovered locks is full. An entry stands for a group of lock keys,
// such as `order:*`, and has the key patterns that select them for monitoring. This is unrelated to Redis's own
// eviction of keys.

import { OTHER_RESOURCE } from '../../../contract/resource.js';
import type { LiveSelection } from '../../libraries/live-selection.js';
import { matcherOf } from '../../libraries/patterns.js';
import { groupBy } from '../../model/basics.js';
import type { DiscoveredLock } from './saved-discovery.js';

/**
 * An entry may be evicted after this time without use. It is longer than the three days for which a job that runs on
 * weekday nights pauses.
 */
const UNUSED_MS = 4 * 86_400_000;

interface Usage {
  readonly live: LiveSelection;
  readonly watched: ReadonlyMap<string, { readonly key: string | undefined; readonly usedMs: number }>;
  readonly countOpen: (resource: string) => number;
  readonly nowMs: number;
}

export function resourcesOf({ family }: DiscoveredLock, live: LiveSelection): string[] {
  return [...new Set(family.keys.map(({ name }) => live.classify(Buffer.from(name, 'latin1'))))];
}

/** Resources of the evicted entries that no kept entry has. */
export function evictedResources(
  evicted: readonly DiscoveredLock[],
  kept: readonly DiscoveredLock[],
  live: LiveSelection,
): string[] {
  const staying = new Set([OTHER_RESOURCE, ...kept.flatMap((lock) => resourcesOf(lock, live))]);
  return evicted.flatMap((lock) => resourcesOf(lock, live)).filter((name) => !staying.has(name));
}

/**
 * Entries whose keys stay selected without them, because an earlier entry has the same library, patterns and resources.
 * The latest entries of the largest group come first.
 */
export function redundantLocks(locks: readonly DiscoveredLock[], live: LiveSelection): DiscoveredLock[] {
  const groups = groupBy(locks, (lock) =>
    JSON.stringify([lock.library?.id, lock.patterns, resourcesOf(lock, live)]),
  );
  return [...groups.values()]
    .flatMap((group) => group.slice(1).map((lock, rank) => ({ lock, rank })))
    .sort((a, b) => b.rank - a.rank)
    .map(({ lock }) => lock);
}

/** Entries that select no key which is held or was recently used. The least recently used come first. */
export function unusedLocks(
  locks: readonly DiscoveredLock[],
  { live, watched, countOpen, nowMs }: Usage,
): DiscoveredLock[] {
  const uses = locks
    .filter(({ sampledMs }) => nowMs - sampledMs > UNUSED_MS)
    .map((lock) => {
      // An entry is in use if any key that its patterns select is in use, even a key of another resource. The first
      // entry of a library also stands for the library's own patterns, because it keeps that library selected.
      const isFirst = locks.find(({ library }) => library === lock.library) === lock;
      const selects = matcherOf([...lock.patterns, ...((isFirst && lock.library?.keys) || [])]);
      const sampled = [lock, ...locks.filter(({ family }) => selects(family.keys[0]?.name ?? ''))];
      const resources = [
        ...resourcesOf(lock, live),
        ...[...watched].flatMap(([name, { key }]) => (key !== undefined && selects(key) ? [name] : [])),
      ];
      const usedMs = Math.max(
        ...sampled.map(({ sampledMs }) => sampledMs),
        ...resources.flatMap((name) => watched.get(name)?.usedMs ?? []),
      );
      return { lock, resources, usedMs };
    });
  return uses
    .filter(
      ({ usedMs, resources }) =>
        nowMs - usedMs > UNUSED_MS && resources.every((name) => countOpen(name) === 0),
    )
    .sort((a, b) => a.usedMs - b.usedMs)
    .map(({ lock }) => lock);
}
