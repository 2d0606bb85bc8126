const MIN_PAUSE_MS = 2000;
const MAX_PAUSE_MS = 30_000;

/**
 * Decides when a sidecar or shard reads the loss notes: only while one of its holders is silent. One read is not
 * enough, because a paused process writes its note when it wakes up. So the reads repeat, with a growing pause.
 */
export class OwnNoteSchedule {
  #silentHolds = 0;
  #pauseMs = 0;
  #readMs = Number.NEGATIVE_INFINITY;

  /** Returns whether to read now, and then assumes that the caller does. */
  takeTurn(silentHolds: number, nowMs: number): boolean {
    if (silentHolds > this.#silentHolds) this.#pauseMs = 0;
    this.#silentHolds = silentHolds;
    if (silentHolds === 0 || nowMs - this.#readMs < Math.max(MIN_PAUSE_MS, this.#pauseMs)) return false;
    this.#readMs = nowMs;
    this.#pauseMs = Math.min(MAX_PAUSE_MS, this.#pauseMs + MIN_PAUSE_MS);
    return true;
  }
}
