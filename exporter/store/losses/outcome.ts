// Classifies a hold that ended without a release, for example as lost or merely expired. Sources such as MONITOR and
// change notifications only ever add facts, so the order of their evidence cannot change the result. A "late" command
// is one that the holder sends after its lock is gone.

import type { Disturbance, DroppedEvent, FailoverEffect } from '../../model/events.js';
import type { ExpiryMeaning } from '../usage/expiry-meaning.js';

/** Evidence about one hold. A fact that is absent is not known, and no fact is ever taken back. */
export interface HoldFacts {
  /**
   * Whether the holder should have released the lock, or the key may be meant to expire. Decided when the hold ended.
   */
  readonly meaning: ExpiryMeaning;

  /** Its lease ran out. */
  readonly hasExpired?: boolean;
  /**
   * The expiry may be a normal release, because this lock library also ends healthy holds by letting the key expire.
   */
  readonly mayBeRelease?: boolean;
  /**
   * The expiry is ready to be counted, because every source that could blame it on a Redis stall or a failover has been
   * consulted.
   */
  readonly isExpirySettled?: boolean;
  /**
   * The lease ended while the key was not monitored. An expiry is likely, because the hold had already lasted longer
   * than any released hold of its resource.
   */
  readonly mayHaveExpired?: boolean;
  readonly disturbedBy?: Disturbance | undefined;
  /** Its key was deleted or overwritten within the lease, perhaps by somebody else. */
  readonly wasRemoved?: boolean;
  readonly wasEvicted?: boolean;

  /** Redis dropped the key within its lease, by a flush, restart, eviction or failover. */
  readonly drop?: Pick<DroppedEvent, 'cause' | 'failover'>;
  /** A holder was probably working when Redis dropped the key, because it is a mutex that is normally released. */
  readonly hadHolder?: boolean;
  /**
   * The drop certainly took the lock from its holder: the key cannot be missing because the holder released it on a new
   * master.
   */
  readonly isDropCertain?: boolean;
  /**
   * The key was never replicated to the new master, and the holder's work probably lasted until that master took over.
   */
  readonly outlastedFailover?: boolean;
  /** MONITOR will not show the commands that the holder sends to the new master. */
  readonly isUntraced?: boolean;
  /**
   * After a failover, the key existed only on the old master when the holder sent a command for it to the new master.
   */
  readonly wasStranded?: boolean;

  /** A late command was seen that had the hold's token, or came on the holder's connection. */
  readonly hasLateCommand?: boolean;
  readonly hasLateToken?: boolean;
  /** The lock is a mutex, and nobody but its holder can have sent the late command. */
  readonly isOnlySender?: boolean;
  /** MONITOR was off for part of the wait for a late command, so one may have been missed. */
  readonly wasTraceOff?: boolean;
  /** A time after the expiry, by Redis's clock, at which the holder's process was known to be alive. */
  readonly aliveUs?: number;
  /** Like `aliveUs`, but shown only by open connections, which a proxy may keep for a killed holder. */
  readonly connectedUs?: number;
  /** The application has reported the loss to `/v1/losses`. */
  readonly isReported?: boolean;
}

/**
 * - `lost`: its holder worked on without the lock. `likely_lost`: the evidence for that may have another explanation.
 * - `dropped`, `removed`: Redis or a client took the key away, and nothing shows a holder. The end counts as unknown.
 * - `overrun`: it expired, and its holder's process was alive afterwards.
 * - `expired`: its holder died, or worked on unseen.
 * - `meant_to_expire`: healthy holds of this kind expire too.
 * - `may_have_expired`: it was released or has expired.
 * - `open`: no source has confirmed an end yet.
 */
export type Outcome =
  | 'lost'
  | 'likely_lost'
  | 'dropped'
  | 'meant_to_expire'
  | 'overrun'
  | 'expired'
  | 'may_have_expired'
  | 'removed'
  | 'open';

/** Each outcome with its condition. The first row whose condition is true decides. */
const OUTCOMES: readonly (readonly [Outcome, (facts: HoldFacts) => boolean | undefined])[] = [
  ['lost', (facts) => facts.isReported],
  ['lost', (facts) => isProvenByCommand(facts)],
  ['lost', (facts) => facts.isDropCertain],
  ['lost', (facts) => facts.outlastedFailover && (facts.isUntraced || cameBack(facts))],
  ['likely_lost', (facts) => cameBack(facts) || facts.hadHolder],
  ['dropped', (facts) => facts.drop !== undefined],
  ['open', (facts) => facts.wasStranded],
  ['meant_to_expire', (facts) => facts.hasExpired && (facts.mayBeRelease || mayBeMeant(facts))],
  ['overrun', (facts) => facts.hasExpired && aliveUsOf(facts) !== undefined],
  ['expired', (facts) => facts.hasExpired],
  ['may_have_expired', (facts) => facts.mayHaveExpired && !mayBeMeant(facts)],
  ['removed', (facts) => facts.wasRemoved],
];

export function outcomeOf(facts: HoldFacts): Outcome {
  return OUTCOMES.find(([, applies]) => applies(facts))?.[0] ?? 'open';
}

/** Adds facts. Those that are false or undefined add nothing. */
export function withFacts(known: HoldFacts, more: Partial<HoldFacts>): HoldFacts {
  const added = Object.entries(more).filter(([, value]) => value !== undefined && value !== false);
  return { ...known, ...Object.fromEntries(added) };
}

export function isProvenByCommand(facts: HoldFacts): boolean {
  if (facts.hasLateToken) return true;
  return facts.isOnlySender === true && facts.meaning === 'unreleased' && failoverOf(facts) === undefined;
}

/**
 * Whether the holder is considered to have sent a late command. If it is uncertain that the keys are locks which should
 * be released, only a command that provably came from the holder counts.
 */
export function cameBack(facts: HoldFacts): boolean {
  const isKindKnown = !['in_question', 'guessed', 'learned'].includes(facts.meaning);
  return isProvenByCommand(facts) || (facts.hasLateCommand === true && isKindKnown);
}

/** When the holder was known to be alive after the expiry. Open connections count only together with a late command. */
export function aliveUsOf({ aliveUs, connectedUs, hasLateCommand }: HoldFacts): number | undefined {
  return aliveUs ?? (hasLateCommand ? connectedUs : undefined);
}

export function mayBeMeant({ meaning }: HoldFacts): boolean {
  return meaning !== 'unreleased' && meaning !== 'unexplained';
}

/** Whether the hold ended in a flush, restart, eviction or failover, whatever became of its lease. */
export function isDropped({ drop, wasStranded = false }: HoldFacts): boolean {
  return drop !== undefined || wasStranded;
}

export function failoverOf({ drop, wasStranded, disturbedBy }: HoldFacts): FailoverEffect | undefined {
  if (drop) return drop.failover;
  if (wasStranded) return 'old_master';
  return disturbedBy === 'failover' ? 'expired' : undefined;
}

/**
 * The event in Redis that explains the end of the hold, such as a flush, a failover or a stall. Undefined if there is
 * none.
 */
export function causeOf(facts: HoldFacts): DroppedEvent['cause'] | Disturbance | undefined {
  if (facts.drop) return facts.drop.cause;
  if (failoverOf(facts)) return 'failover';
  if (facts.wasEvicted) return 'eviction';
  // A Redis stall explains an expiry only if the caller timed out and never used the lock. A late command or a report
  // shows that the lock was used.
  return cameBack(facts) || facts.isReported ? undefined : facts.disturbedBy;
}
