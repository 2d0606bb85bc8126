// A key has one of four uses. A `mutex` is released when its work is done, a `leader` lock is renewed and kept, an
// `expiring` key is left to expire, and a `marker` is held from the queueing of a job until the job is done. Keys that
// differ only in their ids form a group, and a `Habit` is the usage pattern that was observed for a group.

import type { Clock } from '../../../contract/clock.js';
import { DEFAULT_RESOURCE } from '../../../contract/resource.js';
import type { ResourcePolicy } from '../../config/policy.js';
import { libraryById } from '../../libraries/all.js';
import { isCatchAll, isFixedName } from '../../libraries/fixed-names.js';
import { US_PER_MS } from '../../model/basics.js';
import type { ClientEvent, ExpiredEvent, ObservedEnd, ObservedEvent } from '../../model/events.js';
import type { Use } from '../../model/figures.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import type { Coverage } from '../resources/coverage.js';
import { groupOfKey, type KeyGroup } from './key-group.js';
import type { EndedHold, Habit } from './pattern.js';

/** How a key is used. */
export interface KeyUse {
  readonly use: Use;
  /** True if the settings or the lock library determine `use`, and false if it was inferred from the usage pattern. */
  readonly isKnown: boolean;
  readonly habit: Habit;
  /** The resource's `hold-limit`, if that setting is why the key counts as a mutex. */
  readonly holdLimitMs?: number | undefined;
  /** The key has a fixed name, and `habit` has only the hold times of other keys, which say nothing about its work. */
  readonly isUntimed?: true;
}

/** The earlier runs of the work that a lock protects. */
export interface Runs {
  readonly habit: Habit;
  readonly group: KeyGroup;
}

/** The properties of a hold that decide the use of its key. */
interface UsedKey {
  readonly resource: string;
  readonly key: string | undefined;
  readonly library?: string | undefined;
  readonly isRenewed: boolean;
  readonly isFiniteWork?: boolean | undefined;
}

type KeyEvent = Pick<ObservedEnd, 'resource' | 'key'> & Partial<ObservedEnd> & { readonly kind: string };

interface UsesContext {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly coverage: Pick<Coverage, 'of'>;
  /** The policy by the user's settings alone. */
  readonly ownPolicyOf: (resource: string) => ResourcePolicy;
  readonly lockOf: (key: string) => string;
}

/**
 * Decides the use of each key in one Redis database, for all checks that depend on it. The first of these that applies
 * wins:
 *
 * - The settings: `kind: leader`, `kind: cron`, or a `hold-limit`, which implies a mutex. `kind: mutex` decides nothing
 *   here, because it is the default, and the `discover` command writes it.
 * - The lock library, if it is known to use such keys as leader locks, markers or expiring keys.
 * - The usage pattern of the key's group.
 */
export class Uses {
  readonly #context: UsesContext;
  readonly #groups = new WeakMap<KnownKey, KeyGroup>();

  constructor(context: UsesContext) {
    this.#context = context;
  }

  ofKey(known: KnownKey): KeyUse {
    const { resource, name: key, facts, isRenewed, leftMs } = known;
    const group = this.#groups.get(known) ?? groupOf(key, { hasLease: leftMs !== null });
    this.#groups.set(known, group);
    const isFiniteWork = showsFiniteWork(facts, group);
    const use = this.#decide({ resource, key, library: facts.library, isRenewed, isFiniteWork }, group);
    if (!group.isFixed) return use;
    // A sidecar has no groups, because it sees no releases in Redis.
    const { habits } = this.#context.coverage.of(resource);
    const isUntimed = use.habit === habits.whole && habits.isUsualOfOthers(this.#context.lockOf(key));
    return isUntimed ? { ...use, isUntimed } : use;
  }

  /**
   * The earlier runs by which a hold of our lock client is judged. A key with a fixed name is a job of its own, so the
   * other keys of its resource do not count for it.
   */
  runsOf({ resource, key = '', lock }: { resource: string; key: string | undefined; lock: string }): Runs {
    const group = groupOf(key, { hasLease: true });
    const seen = this.#decide({ resource, key, isRenewed: true }, group).habit;
    const { habits } = this.#context.coverage.of(resource);
    const reported = group.isFixed ? habits.ofLock(lock) : undefined;
    if (reported === undefined) return { group, habit: seen };
    const knowsMore = seen.usualMs === undefined && reported.counts.released >= seen.counts.released;
    return { group, habit: seen === habits.whole || knowsMore ? reported : seen };
  }

  /** The use of a key whose hold has ended, or for which a caller was refused. */
  ofEvent(event: KeyEvent): KeyUse {
    const { resource, key, library, renewals } = event;
    return this.#decide({ resource, key, library, isRenewed: Boolean(renewals) }, groupOfEvent(event));
  }

  /** The uses that a resource's keys have shown so far, each once. */
  ofResource(resource: string): Use[] {
    const { habits } = this.#context.coverage.of(resource);
    const groups = habits.groups.length > 0 ? habits.groups : [{ ...groupOfKey(''), habit: habits.whole }];
    return [...new Set(groups.flatMap((group) => this.#shownBy(resource, group) ?? []))].sort();
  }

  /** The use that one key has shown so far. */
  ofName(resource: string, key: string): Use | undefined {
    const group = this.#context.coverage.of(resource).habits.find(groupOf(key, { hasLease: true }));
    return group && this.#shownBy(resource, group);
  }

  /**
   * Lists a resource's fixed keys (those without an id, such as `lock:backup`) that were seen in Redis since the
   * exporter started.
   */
  fixedNames(resource: string) {
    return this.#context.coverage.of(resource).habits.groups.flatMap((group) => {
      const { key, usedMs, habit } = group;
      if (key === undefined || !isFixedName(key)) return [];
      const use = this.#shownBy(resource, group) ?? null;
      return [{ key, use, usualHoldMs: habit.longestMs || null, usedAtMs: usedMs }];
    });
  }

  /**
   * Infers the `kind` of a discovered resource; undefined while the evidence is insufficient. Renewed keys with ids
   * give `leader` only after a hold as long as a leader's has ended, because they could belong to a first long job. A
   * wrong `leader` would mute the alerts on hung locks for half an hour.
   */
  kindOf(resource: string): 'mutex' | 'leader' | 'unknown' | undefined {
    const uses = this.ofResource(resource);
    const { groups } = this.#context.coverage.of(resource).habits;
    if (uses.includes('mutex') || uses.includes('marker')) return 'mutex';
    if (!uses.includes('leader')) return uses.length > 0 ? 'unknown' : undefined;
    const isSure = groups.every(
      ({ isFixed, habit: { counts } }) => counts.renewals > 0 && (isFixed || counts.terms > 0),
    );
    return isSure && resource !== DEFAULT_RESOURCE ? 'leader' : undefined;
  }

  isNormallyReleased(event: KeyEvent): boolean {
    return this.ofEvent(event).habit.isNormallyReleased(this.#context.clock.wallMs());
  }

  /**
   * Whether a holder was probably working under a key that Redis dropped, as in a flush. That is assumed if the key's
   * group is normally released. Because Redis has certainly failed, weaker evidence also counts: if the group never had
   * an expiry, it is enough that the resource as a whole is normally released.
   */
  hadHolder(drop: KeyEvent): boolean {
    const { clock, coverage } = this.#context;
    const [group, { habit }] = [groupOfEvent(drop), this.ofEvent(drop)];
    const isUnrelated = group.isApart || (isCatchAll(drop.resource) && group.isFixed);
    const judged =
      isUnrelated || habit.counts.expired > 0 ? [habit] : [habit, coverage.of(drop.resource).habits.whole];
    return judged.some((one) => one.isNormallyReleased(clock.wallMs()));
  }

  /**
   * Updates the usage patterns with an event that was read from Redis.
   * @param isReported a lock client also reports this hold, but without its key, so only the group's pattern is updated
   *   here
   */
  observed(event: ObservedEvent, { isReported = false } = {}): void {
    if (isReported && event.source !== 'watch') return;
    const nowMs = this.#context.clock.wallMs();
    const { habits } = this.#context.coverage.of(event.resource);
    const group = groupOfEvent(event);
    const own = habits.open(event.resource, group, nowMs);
    habits.noteKey(group, event.key);
    if (own) learn(own, event, nowMs);
    if (own && showsFiniteWork(event, group)) own.hasFiniteWork = true;
    if (!isReported && group.use !== 'expiring') learn(habits.whole, event, nowMs);
  }

  /** Learns from a release that a lock client reports. */
  reported(
    { resource, lock, owner, holdMs, leaseMs, renewals }: ClientEvent & { kind: 'release' },
    nowMs: number,
  ): void {
    const hold = { owner, heldMs: holdMs, leaseMs, isRenewed: renewals > 0 };
    this.#context.coverage.of(resource).habits.reported(lock, hold, nowMs);
  }

  /** Records that a holder sent a command for its lock after the lock was gone. */
  cameBack(end: KeyEvent): void {
    const { habits } = this.#context.coverage.of(end.resource);
    habits.open(end.resource, groupOfEvent(end), this.#context.clock.wallMs())?.cameBack();
    habits.whole.cameBack();
  }

  #shownBy(resource: string, group: KeyGroup & { readonly habit: Habit }): Use | undefined {
    const { library } = this.#context.coverage.of(resource);
    const { counts, hasFiniteWork: isFiniteWork } = group.habit;
    const held = { resource, key: undefined, library, isRenewed: counts.renewals > 0, isFiniteWork };
    const { use, isKnown, habit } = this.#decide(held, group);
    return isKnown || isFiniteWork || hasShown(use, group, habit) ? use : undefined;
  }

  #decide({ resource, key, library, isRenewed, isFiniteWork }: UsedKey, group: KeyGroup): KeyUse {
    const { clock, coverage, ownPolicyOf } = this.#context;
    const { kind, holdLimitMs } = ownPolicyOf(resource);
    const { habits, hasClient } = coverage.of(resource);
    const own = habits.of(group, clock.wallMs());
    // For a lock client's keys with ids, use the pattern of the whole resource until the group has enough releases. The
    // client reports every release, even those missed in Redis, but without the key, so the reports cannot be assigned
    // to a group.
    const habit = hasClient && !group.isFixed && own.usualMs === undefined ? habits.whole : own;
    const known = (use: Use) => ({ use, isKnown: true, habit });
    const learned = (use: Use) => ({ use, isKnown: false, habit });
    if (kind === 'leader') return known('leader');
    if (kind === 'cron' || group.use === 'expiring') return known('expiring');
    if (holdLimitMs !== undefined) return { ...known('mutex'), holdLimitMs };
    if (libraryById(library)?.discover?.isLeader) return known('leader');
    if (!isRenewed && habit.isLeftToExpire(clock.wallMs())) return learned('expiring');
    if (group.use === 'marker') return known('marker');
    if (!isRenewed || !habit.isKept(key)) return learned('mutex');
    return learned(isFiniteWork ? 'mutex' : 'leader');
  }
}

/** A name that says "leader" outranks the token's mark. */
function showsFiniteWork({ isFiniteWork }: Pick<ObservedEvent, 'isFiniteWork'>, group: KeyGroup): boolean {
  return isFiniteWork === true && !group.isApart;
}

/**
 * Whether enough was observed to show an inferred use to users. For `leader`, a few renewals of a key with an id are
 * not enough, because they could belong to a first long job.
 */
function hasShown(use: Use, { isFixed }: KeyGroup, { counts }: Habit): boolean {
  if (use !== 'leader') return use !== 'mutex' || counts.released > 0;
  return (
    isFixed || counts.terms > 0 || counts.renewals > TROUBLE_LIMITS.stuckLeases * Math.max(1, counts.granted)
  );
}

/**
 * The group of a key. Markers with a TTL are kept apart from those without, because a library uses the same key names
 * in a mode in which markers are meant to expire.
 */
function groupOf(key: string, { hasLease }: { readonly hasLease: boolean }): KeyGroup {
  const group = groupOfKey(key);
  return group.use === 'marker' && hasLease ? { ...group, id: `${group.id}+` } : group;
}

function groupOfEvent(event: KeyEvent): KeyGroup {
  return groupOf(event.key, { hasLease: event.kind === 'expired' || event.leaseMs !== undefined });
}

function learn(habit: Habit, event: ObservedEvent, nowMs: number): void {
  const { leaseMs } = event;
  switch (event.kind) {
    case 'acquire':
      // Count only acquisitions from change notifications, because scans may find the same hold more than once.
      if (event.source === 'watch') habit.granted(nowMs);
      break;
    case 'renew':
      if (leaseMs !== undefined && event.leftMs !== undefined) habit.renewed(leaseMs - event.leftMs, nowMs);
      break;
    case 'release':
      if (event.renewals && leaseMs && event.peakUse) habit.wasSilent(event.peakUse * leaseMs, nowMs);
      habit.released(endedOf(event), nowMs);
      break;
    case 'expired':
      if (event.endsMinimumHold && event.reports === 'yes') habit.released(endedOf(event), nowMs);
      else if (event.mayBeRelease || event.disturbedBy) habit.endedUnseen();
      else habit.expired(endedOf(event));
      break;
    case 'dropped':
    case 'unwatched':
      if (event.kind === 'dropped' || event.hasEnded) habit.endedUnseen();
      break;
    default:
      event satisfies never;
  }
}

/**
 * Converts an event to an `EndedHold`. If only a scan saw the end, a duration up to `longHoldMs` counts as 0, because a
 * scan notices the end many seconds late. So does the life of a key that may have stayed for its minimum hold.
 */
function endedOf({
  key,
  owner,
  holdMs,
  workMs,
  mayBeMinimumHold,
  leaseMs,
  renewals,
  source,
  sinceUs,
  serverUs,
}: ObservedEnd & Pick<ExpiredEvent, 'mayBeMinimumHold'>): EndedHold {
  const seenMs = (serverUs - sinceUs) / US_PER_MS;
  const keyMs = holdMs ?? (source !== 'sweep' || seenMs > TROUBLE_LIMITS.longHoldMs ? seenMs : 0);
  const heldMs = workMs ?? (mayBeMinimumHold ? 0 : keyMs);
  return {
    key,
    owner,
    heldMs,
    isEstimated: holdMs === undefined && source === 'watch',
    leaseMs: leaseMs ?? (holdMs === undefined ? undefined : null),
    isRenewed: Boolean(renewals),
  };
}
