// Decides how a hold ended that was not released. Sources only add facts, so the order of their evidence cannot matter.
// A "late" command is one that the holder sends after its lock is gone.

import type { Disturbance, DroppedEvent, FailoverEffect } from '../../model/events.js';
import type { ExpiryMeaning } from '../uses/expiry-meaning.js';

/** Evidence about one hold. A fact that is absent is not known, and no fact is ever taken back. */
export interface HoldFacts {
  /** Whether its holder should have released it, or its key may be meant to expire. As of the time at which it ended. */
  readonly meaning: ExpiryMeaning;

  /** Its lease ran out. */
  readonly hasExpired?: boolean;
  /** Its library also ends healthy holds by an expiry. */
  readonly mayBeRelease?: boolean;
  /** Every source that could know of a stall or a failover before the expiry has had its turn. */
  readonly isExpirySettled?: boolean;
  /** It had outlasted every released hold of its resource, and its lease ended while it was not watched. */
  readonly mayHaveExpired?: boolean;
  readonly disturbedBy?: Disturbance | undefined;
  /** Its key was deleted or overwritten within the lease, perhaps by somebody else. */
  readonly wasRemoved?: boolean;
  readonly wasEvicted?: boolean;

  /** Redis has dropped its key. */
  readonly drop?: Pick<DroppedEvent, 'cause' | 'failover'>;
  /** It was dropped as a mutex whose locks are normally released, so a holder was at work. */
  readonly hadHolder?: boolean;
  /** That holder cannot have released it on a new master. */
  readonly isDropCertain?: boolean;
  /** A new master never got its grant, and that holder's work probably lasted until there was a master again. */
  readonly outlastedFailover?: boolean;
  /** The trace is not going to show what that holder does on the new master. */
  readonly isUntraced?: boolean;
  /** Only a deposed master had it when its holder asked the new one. */
  readonly wasStranded?: boolean;

  /** A late command came with its token, or on its connection. */
  readonly hasLateCommand?: boolean;
  readonly hasLateToken?: boolean;
  /** It is a mutex, and nobody but its holder can have sent that command. */
  readonly isOnlySender?: boolean;
  /** The trace was off for a part of its wait, so it may have missed a late command. */
  readonly wasTraceOff?: boolean;
  /** Redis's clock at a time after the expiry at which its holder's process was alive. */
  readonly aliveUs?: number;
  /** The application has posted its loss. */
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

/** The first row that applies decides. */
const OUTCOMES: readonly (readonly [Outcome, (facts: HoldFacts) => boolean | undefined])[] = [
  ['lost', (facts) => facts.isReported],
  ['lost', (facts) => isProvenByCommand(facts)],
  ['lost', (facts) => facts.isDropCertain],
  ['lost', (facts) => facts.outlastedFailover && (facts.isUntraced || cameBack(facts))],
  ['likely_lost', (facts) => cameBack(facts) || facts.hadHolder],
  ['dropped', (facts) => facts.drop !== undefined],
  ['open', (facts) => facts.wasStranded],
  ['meant_to_expire', (facts) => facts.hasExpired && (facts.mayBeRelease || mayBeMeant(facts))],
  ['overrun', (facts) => facts.hasExpired && facts.aliveUs !== undefined],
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

/** Whether a late command is taken for the holder's. Where it is not known what the keys are, that needs proof. */
export function cameBack(facts: HoldFacts): boolean {
  const isKindKnown = !['in_question', 'guessed', 'learned'].includes(facts.meaning);
  return isProvenByCommand(facts) || (facts.hasLateCommand === true && isKindKnown);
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

/** What Redis did to the hold, if anything. */
export function causeOf(facts: HoldFacts): DroppedEvent['cause'] | Disturbance | undefined {
  if (facts.drop) return facts.drop.cause;
  if (failoverOf(facts)) return 'failover';
  if (facts.wasEvicted) return 'eviction';
  // A stall explains an expiry only if the caller gave up and never used the lock.
  return cameBack(facts) || facts.isReported ? undefined : facts.disturbedBy;
}
