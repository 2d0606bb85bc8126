import type { Clock } from '../../../contract/clock.js';
import { DEFAULT_RESOURCE } from '../../../contract/resource.js';
import type { ResourcePolicy } from '../../config/policy.js';
import { libraryById } from '../../libraries/all.js';
import { isCatchAll, isFixedName } from '../../libraries/fixed-names.js';
import { US_PER_MS } from '../../model/basics.js';
import type { ClientEvent, ObservedEnd, ObservedEvent } from '../../model/events.js';
import type { Use } from '../../model/figures.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import type { Coverage } from '../records/coverage.js';
import type { EndedHold, Habit } from './habit.js';
import { groupOfKey, type KeyGroup } from './key-group.js';

/** How a key is used. */
export interface KeyUse {
  readonly use: Use;
  /** The settings or the library say so. Otherwise it follows from the habit. */
  readonly isKnown: boolean;
  readonly habit: Habit;
  /** The `hold-limit` that has made it a mutex. */
  readonly holdLimitMs?: number | undefined;
}

/** A hold, as far as it decides the use of its key. */
interface UsedKey {
  readonly resource: string;
  readonly key: string | undefined;
  readonly library?: string | undefined;
  readonly isRenewed: boolean;
}

type KeyEvent = Pick<ObservedEnd, 'resource' | 'key'> & Partial<ObservedEnd> & { readonly kind: string };

interface UsesContext {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly coverage: Pick<Coverage, 'of'>;
  /** The policy by the user's settings alone. */
  readonly ownPolicyOf: (resource: string) => ResourcePolicy;
}

/**
 * Decides how each key of a store is used, for every rule that depends on it. The first that applies wins:
 *
 * 1. The settings: `kind: leader`, `kind: cron`, or a `hold-limit`, which makes a mutex. `kind: mutex` decides nothing
 *    here, because it is the default, and `discover` writes it.
 * 2. The library: its leaders, its markers, and its keys that are meant to expire.
 * 3. The habit of the keys that differ only in their ids.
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
    return this.#decide({ resource, key, library: facts.library, isRenewed }, group);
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

  /** The keys without an id that were used since the start, as Redis has shown them. */
  fixedNames(resource: string) {
    return this.#context.coverage.of(resource).habits.groups.flatMap((group) => {
      const { key, usedMs, habit } = group;
      if (key === undefined || !isFixedName(key)) return [];
      const use = this.#shownBy(resource, group) ?? null;
      return [{ key, use, usualHoldMs: habit.longestMs || null, usedAtMs: usedMs }];
    });
  }

  /**
   * The `kind` of a discovered resource; undefined until its keys have shown one. The alerts on hangs skip a leader for
   * half an hour, so keys with ids must first have had a whole term: they may be those of a first long job.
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
   * Whether a holder was at work on a key that Redis has dropped. Redis has failed then, so for a name that was never
   * seen to expire, the releases of its neighbours are enough.
   */
  hadHolder(drop: KeyEvent): boolean {
    const { clock, coverage } = this.#context;
    const [group, { habit }] = [groupOfEvent(drop), this.ofEvent(drop)];
    const isUnrelated = group.isApart || (isCatchAll(drop.resource) && group.isFixed);
    const judged =
      isUnrelated || habit.counts.expired > 0 ? [habit] : [habit, coverage.of(drop.resource).habits.whole];
    return judged.some((one) => one.isNormallyReleased(clock.wallMs()));
  }

  /** Learns from a change in Redis. @param isReported a lock client reports the hold too, though not its key */
  observed(event: ObservedEvent, { isReported = false } = {}): void {
    if (isReported && event.source !== 'watch') return;
    const nowMs = this.#context.clock.wallMs();
    const { habits } = this.#context.coverage.of(event.resource);
    const group = groupOfEvent(event);
    const own = habits.open(event.resource, group, nowMs);
    habits.noteKey(group, event.key);
    if (own) learn(own, event, nowMs);
    if (!isReported && group.use !== 'expiring') learn(habits.whole, event, nowMs);
  }

  /** Learns from a release that a lock client reports. */
  reported(
    { resource, owner, holdMs, leaseMs, renewals }: ClientEvent & { kind: 'release' },
    nowMs: number,
  ): void {
    const hold = { owner, heldMs: holdMs, leaseMs, isRenewed: renewals > 0 };
    this.#context.coverage.of(resource).habits.whole.released(hold, nowMs);
  }

  /** The holder of a lock that was gone has sent a command for it. */
  cameBack(end: KeyEvent): void {
    const { habits } = this.#context.coverage.of(end.resource);
    habits.open(end.resource, groupOfEvent(end), this.#context.clock.wallMs())?.cameBack();
    habits.whole.cameBack();
  }

  #shownBy(resource: string, group: KeyGroup & { readonly habit: Habit }): Use | undefined {
    const { library } = this.#context.coverage.of(resource);
    const held = { resource, key: undefined, library, isRenewed: group.habit.counts.renewals > 0 };
    const { use, isKnown, habit } = this.#decide(held, group);
    return isKnown || hasShown(use, group, habit) ? use : undefined;
  }

  #decide({ resource, key, library, isRenewed }: UsedKey, group: KeyGroup): KeyUse {
    const { clock, coverage, ownPolicyOf } = this.#context;
    const { kind, holdLimitMs } = ownPolicyOf(resource);
    const { habits, hasClient } = coverage.of(resource);
    const own = habits.of(group, clock.wallMs());
    // A lock client reports every release, also those that Redis does not show, but without its key.
    const habit = hasClient && !group.isFixed && own.usualMs === undefined ? habits.whole : own;
    const known = (use: Use) => ({ use, isKnown: true, habit });
    const learned = (use: Use) => ({ use, isKnown: false, habit });
    if (kind === 'leader') return known('leader');
    if (kind === 'cron' || group.use === 'expiring') return known('expiring');
    if (holdLimitMs !== undefined) return { ...known('mutex'), holdLimitMs };
    if (libraryById(library)?.discover?.isLeader) return known('leader');
    if (!isRenewed && habit.isLeftToExpire(clock.wallMs())) return learned('expiring');
    if (group.use === 'marker') return known('marker');
    return learned(isRenewed && habit.isKept(key) ? 'leader' : 'mutex');
  }
}

/** A few renewals of a key with an id may be those of a first long job. */
function hasShown(use: Use, { isFixed }: KeyGroup, { counts }: Habit): boolean {
  if (use !== 'leader') return use !== 'mutex' || counts.released > 0;
  return (
    isFixed || counts.terms > 0 || counts.renewals > TROUBLE_LIMITS.stuckLeases * Math.max(1, counts.granted)
  );
}

/** Markers with a lease are a group of their own, because a library's mode that lets them expire has the same names. */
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
      // A scan may find the same hold again.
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
      if (event.mayBeRelease || event.disturbedBy) habit.endedUnseen();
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

/** If only a scan saw the end, a duration up to `longHoldMs` counts as 0, because a scan notices it many seconds late. */
function endedOf({
  key,
  owner,
  holdMs,
  leaseMs,
  renewals,
  source,
  sinceUs,
  serverUs,
}: ObservedEnd): EndedHold {
  const seenMs = (serverUs - sinceUs) / US_PER_MS;
  const heldMs = holdMs ?? (source !== 'sweep' || seenMs > TROUBLE_LIMITS.longHoldMs ? seenMs : 0);
  return {
    key,
    owner,
    heldMs,
    isEstimated: holdMs === undefined && source === 'watch',
    leaseMs: leaseMs ?? (holdMs === undefined ? undefined : null),
    isRenewed: Boolean(renewals),
  };
}
