import type { OwnerInfo } from '../../model/events.js';
import type { TracedWaiter } from '../../model/source-states.js';

/** A long-held lock, with the callers that still wait for it. */
export interface WaitedLock {
  readonly holder: OwnerInfo | undefined;
  readonly waiters: readonly Pick<TracedWaiter, 'ownerInfo' | 'isBlocked' | 'askedMs'>[];
}

/**
 * Finds cycles of threads that wait for each other: the holder of each lock waits for the next lock, and the last for
 * the first. Threads are identified by lock tokens, not by connections, which a pool shares among threads.
 */
export function findDeadlocks<Lock extends WaitedLock>(locks: readonly Lock[]): Lock[][] {
  const wanted = wantedLocks(locks);
  const visited = new Set<Lock>();
  const cycles: Lock[][] = [];
  for (const first of locks) {
    const path: Lock[] = [];
    let lock: Lock | undefined = first;
    for (; lock && !visited.has(lock); lock = wanted.get(threadOf(lock.holder))) {
      visited.add(lock);
      path.push(lock);
    }
    const start = lock ? path.indexOf(lock) : -1;
    if (start >= 0) cycles.push(path.slice(start));
  }
  return cycles;
}

/** Maps each blocked thread to the lock that it asked for last, because a thread waits for one lock at a time. */
function wantedLocks<Lock extends WaitedLock>(locks: readonly Lock[]): Map<string | undefined, Lock> {
  const waits = locks
    .flatMap((lock) => lock.waiters.map((waiter) => ({ lock, ...waiter })))
    .filter(({ isBlocked, ownerInfo }) => isBlocked && threadOf(ownerInfo) !== undefined)
    .sort((a, b) => b.askedMs - a.askedMs);
  return new Map(waits.map(({ ownerInfo, lock }) => [threadOf(ownerInfo), lock]));
}

function threadOf({ process, thread }: OwnerInfo = {}): string | undefined {
  return process && thread && `${process} ${thread}`;
}
