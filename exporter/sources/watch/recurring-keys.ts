/**
 * A key recurs if it is granted again within this time. Holds are postponed for at most a second, so a key that does
 * not recur hides at most a fifth of its time from the list of hot locks.
 */
const RECURS_MS = 5000;
/** Size limit of each generation. Further keys never count as recurring. */
const MAX_KEYS = 50_000;

/** Finds the keys that are granted again and again. */
export class RecurringKeys {
  /** Time of each key's last grant. Whole generations are dropped, because evicting single keys costs far more. */
  #young = new Map<string, number>();
  #old = new Map<string, number>();
  #youngUntilMs = Number.NEGATIVE_INFINITY;

  /** Records a grant, and returns whether the key recurs. */
  add(name: string, nowMs: number): boolean {
    if (nowMs >= this.#youngUntilMs)
      [this.#old, this.#young, this.#youngUntilMs] = [this.#young, new Map(), nowMs + RECURS_MS];
    const lastMs = this.#young.get(name) ?? this.#old.get(name);
    if (lastMs !== undefined || this.#young.size < MAX_KEYS) this.#young.set(name, nowMs);
    return lastMs !== undefined && nowMs - lastMs <= RECURS_MS;
  }
}
