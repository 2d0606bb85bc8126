import { z } from 'zod';
import { isCatchAll } from '../../libraries/fixed-names.js';
import { MAX_KEPT_KEY_BYTES } from '../../model/revealed.js';
import type { KeyGroup } from './key-group.js';
import { longestOf, usualMsOf, withDuration } from './longest.js';
import { type EndedHold, Habit, MIN_ENDS, savedHabitSchema } from './pattern.js';

/**
 * Maximum number of groups in a resource. If there are more, the words in which their keys differ are assumed to be
 * ids, such as user names.
 */
const MAX_GROUPS = 100;
/**
 * A group with a history of its own may be evicted after this time without use. It is longer than a week, so that a
 * weekly job keeps its history.
 */
const UNUSED_MS = 8 * 24 * 3_600_000;

const groupSchema = z.object({
  id: z.string(),
  use: z.enum(['marker', 'expiring']).optional(),
  isFixed: z.boolean(),
  isApart: z.boolean(),
  usedMs: z.number().finite(),
  habit: savedHabitSchema,
});
export const savedHabitsSchema = z.object({
  whole: savedHabitSchema,
  groups: z.array(groupSchema),
  locks: z.array(z.object({ lock: z.string(), habit: savedHabitSchema })).optional(),
});
type SavedHabits = z.infer<typeof savedHabitsSchema>;

export interface UsedGroup extends KeyGroup {
  usedMs: number;
  /** The last key of a group with a fixed name. It is never saved. */
  key?: string;
  readonly habit: Habit;
}

/**
 * The usage patterns (`Habit`) of one resource: one for all its keys together, and one for each group of keys that
 * differ only in their ids. Each group is normally judged by its own history, because one prefix may contain both locks
 * and keys that are never released. A new group starts with the pattern of the whole resource in only two cases:
 * `MAX_GROUPS` is reached, or the history comes from an older state file without groups.
 */
export class ResourceHabits {
  whole = new Habit();
  readonly #groups = new Map<string, UsedGroup>();
  #hasUnnamedHistory = false;
  /** The reported holds of each lock, by its id. It is given up beyond `MAX_GROUPS` locks, whose names must be ids. */
  #locks: Map<string, Habit> | undefined = new Map();
  /**
   * The longest and the shortest usual hold time, from holds whose acquisition was seen. The shortest is tracked as the
   * largest inverse (1 / ms). These are kept apart from the usage patterns, which also learn from estimated hold times,
   * and an estimate across a failover includes the time without a master.
   */
  #measured = { holds: longestOf(), inverses: longestOf() };

  get groups(): UsedGroup[] {
    return [...this.#groups.values()];
  }

  get all(): Habit[] {
    return [this.whole, ...this.groups.map(({ habit }) => habit)];
  }

  /** Whether the holders of any of the keys normally release them. */
  isAnyReleased(nowMs: number): boolean {
    return this.all.some((habit) => habit.isNormallyReleased(nowMs));
  }

  /** Records the duration of a hold whose acquisition and release were both seen. */
  measured(holdMs: number, nowMs: number): void {
    const { holds, inverses } = this.#measured;
    this.#measured = {
      holds: withDuration(holds, holdMs, nowMs),
      inverses: withDuration(inverses, 1 / holdMs, nowMs),
    };
  }

  /**
   * Whether a hold that is `ageMs` old could end within the next `withinMs`, going by the usual hold times. True until
   * a hold was measured.
   */
  mayEndWithin(ageMs: number, withinMs: number): boolean {
    const { holds, inverses } = this.#measured;
    if (holds.period.count === 0) return true;
    return ageMs < usualMsOf(holds) && ageMs + withinMs >= 1 / usualMsOf(inverses);
  }

  /** Learns from a release that a lock client reports. Such a report names its lock only by id. */
  reported(lock: string, hold: EndedHold, nowMs: number): void {
    this.whole.released(hold, nowMs);
    if (this.#locks === undefined) return;
    const own = this.#locks.get(lock) ?? new Habit();
    this.#locks.set(lock, own);
    own.released(hold, nowMs);
    if (this.#locks.size > MAX_GROUPS) this.#locks = undefined;
  }

  /** The reported holds of one lock, which may be none. Undefined if the resource's locks are not kept apart. */
  ofLock(lock: string): Habit | undefined {
    return this.#locks?.size ? (this.#locks.get(lock) ?? new Habit()) : undefined;
  }

  /** Whether the usual hold time comes from a few other locks, such as the frequent jobs beside a nightly one. */
  isUsualOfOthers(lock: string): boolean {
    const own = this.ofLock(lock);
    return own !== undefined && (own.counts.released === 0 || own.longestMs > this.whole.longMs);
  }

  find({ id }: KeyGroup): UsedGroup | undefined {
    return this.#groups.get(id);
  }

  /** The usage pattern by which a group's keys are judged: the group's own, or that of the whole resource. */
  of({ id }: KeyGroup, nowMs: number): Habit {
    const { habit, isApart } = this.#groups.get(id) ?? {};
    const isOwn = habit && (isApart || habit.usualMs !== undefined || habit.isLeftToExpire(nowMs));
    return isOwn ? habit : this.whole;
  }

  /**
   * Returns a group's own usage pattern for updating, and adds the group if it is new. Undefined if there are too many
   * groups.
   */
  open(resource: string, group: KeyGroup, nowMs: number): Habit | undefined {
    const used = this.#groups.get(group.id) ?? this.#add(resource, group, nowMs);
    if (used) used.usedMs = nowMs;
    return used?.habit;
  }

  /** Remembers the key of a group that {@link open} has added, if the group has a fixed name. */
  noteKey({ id, isFixed }: KeyGroup, key: string): void {
    const used = isFixed && this.#groups.get(id);
    if (used && key.length <= MAX_KEPT_KEY_BYTES) used.key = key;
  }

  save(): SavedHabits {
    const groups = this.groups.filter(({ isApart, habit }) => isApart || habit.counts.granted >= MIN_ENDS);
    return {
      whole: this.whole.saved,
      groups: groups.map(({ key: _, ...group }) => ({ ...group, habit: group.habit.saved })),
      locks: [...(this.#locks ?? [])]
        .filter(([, { counts }]) => counts.released >= MIN_ENDS)
        .map(([lock, { saved }]) => ({ lock, habit: saved })),
    };
  }

  restore({ whole, groups, locks = [] }: SavedHabits): void {
    this.whole = new Habit(whole);
    this.#locks = new Map(locks.slice(0, MAX_GROUPS).map(({ lock, habit }) => [lock, new Habit(habit)]));
    for (const group of groups.slice(0, MAX_GROUPS))
      this.#groups.set(group.id, { ...group, use: group.use, habit: new Habit(group.habit) });
  }

  /**
   * Adds counts of releases and expiries from a resource that this one replaces, or from an older state file without
   * usage patterns.
   */
  inherit(
    ends: { readonly released: number; readonly expired: number; readonly longestMs: number },
    groups: readonly UsedGroup[] = [],
  ): void {
    for (const group of groups)
      if (this.#groups.size < MAX_GROUPS && !this.#groups.has(group.id)) this.#groups.set(group.id, group);
    const { saved, longestMs } = this.whole;
    const { counts } = saved;
    counts.granted += ends.released + ends.expired;
    counts.released += ends.released;
    counts.expired += ends.expired;
    saved.holds = longestOf(Math.max(longestMs, ends.longestMs));
    // 1 is a time long past. With it, the keys count as normally released only while releases outnumber expiries.
    if (counts.released >= MIN_ENDS) saved.trustedUntilMs ||= 1;
    this.#hasUnnamedHistory ||= ends.released > 0 && groups.length === 0;
  }

  #add(resource: string, group: KeyGroup, nowMs: number): UsedGroup | undefined {
    const isFull = this.#groups.size >= MAX_GROUPS;
    if (isFull) {
      const spare = this.#groupToEvict(nowMs);
      if (spare === undefined) return undefined;
      this.#groups.delete(spare.id);
    }
    const isApart =
      !(isFull || this.#hasUnnamedHistory) || group.isApart || (isCatchAll(resource) && group.isFixed);
    const used = { ...group, isApart, usedMs: nowMs, habit: new Habit() };
    this.#groups.set(group.id, used);
    return used;
  }

  /** Picks a group to evict: the oldest one that has long been unused, or that has no history of its own. */
  #groupToEvict(nowMs: number): UsedGroup | undefined {
    for (const group of this.#groups.values()) {
      const { released, expired, renewals } = group.habit.counts;
      const hasHistory = group.isApart && released + expired + renewals >= MIN_ENDS;
      if (!hasHistory || nowMs - group.usedMs > UNUSED_MS) return group;
    }
    return undefined;
  }
}
