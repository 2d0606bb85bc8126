import type { ObservedGrant } from '../../model/events.js';

/** A deploy hands a lock to another process once, so one or two changes show no competition. */
const MIN_CHANGES = 3;
/** Covers the last full minute of the hot locks, and the running one. */
const WITHIN_MS = 120_000;
const MAX_LOCKS = 10_000;

/**
 * Notices the locks that several processes take in turn, by the holders' names in Redis. Refused calls leave no sign
 * there, so this is how a central exporter tells a contended key from one that a single worker takes again and again.
 */
export class Turns {
  /** By lock id: its latest holder, and the monotonic times of its latest changes to another process. */
  readonly #locks = new Map<string, { holder: string; changesMs: readonly number[] }>();

  granted(lock: string, { ownerInfo }: Pick<ObservedGrant, 'ownerInfo'>, nowMs: number): void {
    if (ownerInfo?.sender === undefined) return;
    const holder = `${ownerInfo.sender.app} ${ownerInfo.sender.instance}`;
    const last = this.#locks.get(lock);
    if (last?.holder === holder) return;
    if (last === undefined && this.#locks.size >= MAX_LOCKS) this.#makeRoom(nowMs);
    this.#locks.set(lock, { holder, changesMs: last ? [...last.changesMs, nowMs].slice(-MIN_CHANGES) : [] });
  }

  areTaken(lock: string, nowMs: number): boolean {
    return nowMs - (this.#locks.get(lock)?.changesMs.at(-MIN_CHANGES) ?? -Infinity) < WITHIN_MS;
  }

  /** Keeps the locks that are taken in turn, up to half of the limit, so that a flood of new keys does not hide them. */
  #makeRoom(nowMs: number): void {
    for (const lock of this.#locks.keys()) if (!this.areTaken(lock, nowMs)) this.#locks.delete(lock);
    if (this.#locks.size > MAX_LOCKS / 2) this.#locks.clear();
  }
}
