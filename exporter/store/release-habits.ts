import { MAX_RESOURCES } from './resource-sources.js';

const MIN_ENDS = 3;
/** Both counts are halved at this sum, so that the latest ends decide. */
const MAX_ENDS = 1000;
/** A resource that is never released gets a window of the trace this often. */
const WINDOW_EVERY_MS = 600_000;

interface Habit {
  release: number;
  expired: number;
  /** A holder has come back late. */
  cameBack: boolean;
  windowMs: number;
}

/** Knows for each resource whether its holds normally end by a release. If not, its keys may be meant to expire, or be no locks. */
export class ReleaseHabits {
  readonly #habits = new Map<string, Habit>();

  ended(resource: string, how: 'release' | 'expired'): void {
    const habit = this.#of(resource);
    habit[how] += 1;
    if (habit.release + habit.expired >= MAX_ENDS)
      Object.assign(habit, { release: habit.release / 2, expired: habit.expired / 2 });
  }

  cameBack(resource: string): void {
    this.#of(resource).cameBack = true;
  }

  hasExpired(resource: string): boolean {
    return (this.#habits.get(resource)?.expired ?? 0) > 0;
  }

  isNormallyReleased(resource: string): boolean {
    const { release = 0, expired = 0 } = this.#habits.get(resource) ?? {};
    return release >= MIN_ENDS && release > expired;
  }

  /** Whether the trace may wait for a holder of this resource now. Keys that only ever expire would take all its time. */
  claimWindow(resource: string, nowMs: number): boolean {
    const habit = this.#of(resource);
    const isNeverReleased = habit.release === 0 && habit.expired >= MIN_ENDS && !habit.cameBack;
    if (isNeverReleased && nowMs - habit.windowMs < WINDOW_EVERY_MS) return false;
    habit.windowMs = nowMs;
    return true;
  }

  #of(resource: string): Habit {
    const known = this.#habits.get(resource);
    if (known) return known;
    const habit = { release: 0, expired: 0, cameBack: false, windowMs: Number.NEGATIVE_INFINITY };
    if (this.#habits.size < MAX_RESOURCES) this.#habits.set(resource, habit);
    return habit;
  }
}
