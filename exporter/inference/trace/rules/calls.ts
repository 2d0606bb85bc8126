// Reconstructs calls from the output of MONITOR (the stream). A call is one request of the application for a lock, and
// consists of one or more attempts, such as SET NX. Redis never sees a caller give up, so that is inferred from
// silence. A caller is listening if it waits for a message, by SUBSCRIBE or BLPOP, instead of polling.

import { REPORTING_MARK } from '../../../../contract/token-mark.js';
import { LIBRARIES } from '../../../libraries/all.js';
import { US_PER_MS } from '../../../model/basics.js';
import { BoundedMap } from '../../../model/bounded-map.js';
import { copyOf } from '../../../model/cached.js';
import type { Call, TracerOptions } from '../events.js';
import { isOutdated, learn } from './habits.js';
import type { KeyGroups } from './key-groups.js';
import { RecentReleases } from './recent-releases.js';
import {
  type EndedToken,
  FOLLOW_UP_US,
  hostOf,
  type Identity,
  type InferredHold,
  keyOf,
  type Lock,
  type OpenCall,
  owesCleanUp,
  REACTION_US,
  type Sighting,
} from './state.js';
import { BARE_UUID, isRandom } from './tokens.js';

/**
 * A call counts as failed after this time without an attempt. The time depends on the caller's retry interval, between
 * `least` and `most`. `beforeRetry` applies while that interval is not known yet.
 */
const QUIET_US = {
  least: 1_500_000,
  beforeRetry: 5_000_000,
  most: 15_000_000,
  listening: 600_000_000,
} as const;
const GAPS_UNTIL_FAILED = 3;
/**
 * This many attempts on one connection, less than `gapUs` apart, may be retries of one call although their tokens
 * differ.
 */
const SUSPECT_RUN = { attempts: 4, gapUs: 1_000_000 } as const;
const NO_JITTER = { gaps: 4, share: 0.03, leastUs: 5000 } as const;
/** A caller that sleeps until the holder's lease ends makes its next attempt within this time of that end. */
const WAKE_US = 1_000_000;
/**
 * `calls_unknown` is emitted at most this often. It is repeated so that the exporter keeps ignoring the resource's
 * calls, also those seen on other masters.
 */
const REPEAT_US = 60_000_000;
const MAX_SLEEPERS_EACH = 32;
const MAX_CALLS_EACH = 1000;
const MAX_CONNECTIONS = 10_000;

/** A refused or granted attempt. */
export interface Attempt extends Sighting {
  readonly token: string;
  readonly leaseMs: number | undefined;
}

type Caller = Pick<OpenCall, 'library' | 'token'>;

/** Groups attempts into calls, and detects the resources for which that is impossible. */
export class Calls {
  /** Recent releases by token. A token is removed when it makes a new attempt. */
  readonly releases = new RecentReleases();
  readonly #groups: KeyGroups;
  readonly #options: TracerOptions;
  /** The process behind each subscribed connection, identified by the part of its tokens before the first colon. */
  readonly #processes = new BoundedMap<string, string>(MAX_CONNECTIONS);
  /** Connections that have recently tried to take a lock. */
  readonly #takers = new BoundedMap<string, true>(MAX_CONNECTIONS);

  constructor(groups: KeyGroups, options: TracerOptions) {
    this.#groups = groups;
    this.#options = options;
  }

  isMarked(token: string): boolean {
    return !this.#options.includesOwnClient && token.startsWith(REPORTING_MARK);
  }

  isTaker(client: string): boolean {
    return this.#takers.has(client);
  }

  refuse(lock: Lock, attempt: Attempt, identify: () => Identity | undefined): void {
    const { atUs, client, leaseMs } = attempt;
    const earlier = this.#take(lock, attempt);
    const call = earlier ?? this.#open(lock, attempt, identify());
    if (earlier) this.#notePace(lock, call, atUs);
    call.refusedAttempts += 1;
    call.lastUs = atUs;
    call.waitMs = (atUs - call.firstUs) / US_PER_MS;
    call.leaseMs = leaseMs;
    if (call.client !== client) call.client = copyOf(client);
    call.isListening ||= (lock.listeners?.size ?? 0) > 0;
    if (lock.listeners?.size) learn(lock.group, 'hasChannel', true, atUs);
    call.endsUs = atUs + this.#quietUsOf(lock, call);
    if (call.library?.channelsOf && !lock.listeners?.size) this.#noteWake(lock, call);
    lock.refusal = { client: call.client, atUs, call };
    for (const hold of lock.live) hold.wasContended = true;
    this.reopen(lock, call);
    const isMarked = this.isMarked(call.token) || undefined;
    this.#options.onRefused?.({ ...keyOf(lock, call.library), isMarked }, atUs);
  }

  /**
   * Adds a call to the lock's open calls. Also used for a call that seemed to be granted, but was refused after all.
   */
  reopen(lock: Lock, call: OpenCall): void {
    lock.calls ??= new Map();
    const id = callerOf(call);
    if (lock.calls.has(id) || lock.calls.size < MAX_CALLS_EACH) lock.calls.set(id, call);
    else if (!lock.group.withheld) this.#options.onEvicted?.();
  }

  /** Ends and returns the call that this granted attempt belongs to. Undefined if no refused attempt came before. */
  succeed(lock: Lock, attempt: Attempt): OpenCall | undefined {
    const call = this.#take(lock, attempt);
    lock.wakeUs?.delete(attempt.token);
    if (call === undefined) {
      this.#noteReusedToken(lock, attempt);
      forgetDeadListeners(lock, attempt.atUs);
      return undefined;
    }
    if (call.refusedAttempts === 0) return undefined;
    if (call.isRandom) learn(lock.group, 'hasRetries', true, attempt.atUs);
    return call;
  }

  /**
   * Returns the wait time and the refusals that led to a grant; undefined if the resource's calls cannot be
   * reconstructed.
   */
  ofGrant(lock: Lock, { call, library, token = '' }: InferredHold, grantedUs: number): Call | undefined {
    if (library?.trace?.hidesCalls) this.#markCallsUnknown(lock, { library, token }, grantedUs);
    if (call) this.#checkGrouping(lock, call, call.refusedAttempts + 1);
    if (!this.#admit(lock, { library, token }, grantedUs)) return undefined;
    const waitMs = call ? (grantedUs - call.firstUs) / US_PER_MS : 0;
    return { waitMs, refusedAttempts: call?.refusedAttempts ?? 0 };
  }

  noteEnded({ group }: Lock, token: string, ended: EndedToken): void {
    group.endedTokens.delete(token);
    group.endedTokens.set(token, ended);
  }

  subscribe(lock: Lock, { client, atUs }: Sighting): void {
    const calls = [...(lock.calls?.values() ?? [])];
    const newest = calls.findLast(({ isListening }) => !isListening);
    learn(lock.group, 'hasChannel', true, atUs);
    lock.listeners ??= new Set();
    if (lock.listeners.size < MAX_CALLS_EACH) lock.listeners.add(copyOf(client));
    if (newest === undefined) return;
    this.#processes.set(copyOf(client), processOf(newest.token));
    newest.isListening = true;
    newest.hasBegunToWait = true;
    newest.endsUs = atUs + QUIET_US.listening;
    if (newest.library?.trace?.hasTokenPerAttempt && lock.listeners.size > 1)
      this.#markCallsUnknown(lock, newest, atUs);
  }

  /**
   * Fails the open calls of the waiter or process that unsubscribes. A process leaves a channel only when its last
   * waiter has the lock or has given up.
   */
  unsubscribe(lock: Lock, channel: string, { client, atUs }: Sighting): void {
    lock.listeners?.delete(client);
    const calls = [...(lock.calls?.values() ?? [])];
    const isPerWaiter = /\}:[^}]+:\d+$/.test(channel);
    const process = this.#processes.get(client);
    for (const call of calls) {
      const isOfProcess = processOf(call.token) === process || (call.isListening && !lock.listeners?.size);
      if (!(isPerWaiter ? channel.endsWith(call.token) : isOfProcess)) continue;
      call.waitMs = (atUs - call.firstUs) / US_PER_MS;
      this.#fail(lock, call, atUs);
    }
  }

  /** Handles a BLPOP that waits for the release of the lock. It is attributed to the caller that was refused last. */
  block({ refusal }: Lock, atUs: number, timeoutS: number): void {
    if (refusal === undefined) return;
    refusal.call.isListening = true;
    refusal.call.hasBegunToWait = true;
    refusal.call.endsUs = atUs + Math.min(QUIET_US.listening, timeoutS * 1e6 || Infinity) + QUIET_US.least;
  }

  /** Ends the calls that have been quiet for long enough. Returns the time at which the next one may end. */
  advance(lock: Lock, nowUs: number): number {
    let nextUs = Infinity;
    for (const call of lock.calls?.values() ?? []) {
      if (call.endsUs <= nowUs) this.#fail(lock, call, call.lastUs);
      else nextUs = Math.min(nextUs, call.endsUs);
    }
    return nextUs;
  }

  /** At the end of the stream, a call has failed if its next attempt is overdue. */
  finish(lock: Lock, nowUs: number): void {
    for (const call of lock.calls?.values() ?? []) {
      const paceUs = call.lastGapUs * GAPS_UNTIL_FAILED || (lock.group.hasRetries ? QUIET_US.least : 0);
      if (!call.isListening && nowUs - call.lastUs >= paceUs) this.#fail(lock, call, call.lastUs);
    }
  }

  #take(lock: Lock, { token, client, atUs }: Attempt): OpenCall | undefined {
    const { calls, group, listeners } = lock;
    if (!this.isTaker(client)) this.#takers.set(copyOf(client), true);
    lock.pendingUnlocks?.delete(client);
    this.releases.delete(token);
    if (!calls?.size) return undefined;
    const byClient = calls.get(client);
    const call = calls.get(token) ?? calls.get('') ?? (byClient && !isRandom(token) ? byClient : undefined);
    if (call === undefined) return undefined;
    // Longest gap at which an attempt without a subscription still counts as a retry. A spin lock retries quickly.
    // Where releases are published, a waiter whose process subscribed before the stream began retries at once.
    const retryUs = group.announcesReleases ? REACTION_US : FOLLOW_UP_US;
    // If waiters of this lock normally subscribe, a refused caller that did not has given up, and this is a new call.
    const wouldSubscribe = group.hasChannel || (canSubscribe(call) && atUs - call.lastUs > retryUs);
    const isOver = call.endsUs < atUs || (wouldSubscribe && !call.isListening && !listeners?.size);
    if (isOver) this.#fail(lock, call, call.lastUs);
    else calls.delete(callerOf(call));
    return isOver ? undefined : call;
  }

  #open(lock: Lock, attempt: Attempt, identity: Identity | undefined): OpenCall {
    const { atUs, client, token } = attempt;
    const { refusal } = lock;
    const isInRun = refusal?.client === client && atUs - refusal.atUs < SUSPECT_RUN.gapUs;
    this.#noteReusedToken(lock, attempt);
    return {
      token: copyOf(token),
      isRandom: isRandom(token),
      library: identity?.library,
      ownerInfo: identity?.ownerInfo,
      client: copyOf(client),
      firstUs: atUs,
      lastUs: atUs,
      endsUs: atUs,
      waitMs: 0,
      refusedAttempts: 0,
      leaseMs: undefined,
      lastGapUs: 0,
      evenGaps: 0,
      precedingAttempts: isInRun ? refusal.call.precedingAttempts + 1 : 0,
    };
  }

  /**
   * Learns from a token that begins a new call after its earlier call or hold has ended: tokens may be reused or
   * shared.
   */
  #noteReusedToken(lock: Lock, { token, client, atUs }: Attempt): void {
    const { group } = lock;
    const ended = group.endedTokens.get(token);
    if (ended === undefined) return;
    if (hostOf(ended.client) !== hostOf(client)) group.sharedToken = copyOf(token);
    if (ended.call === undefined) learn(group, 'reusesTokens', true, atUs);
    // The token had a single refused attempt, so this may be a slow retry and no new call: stop reporting calls. That
    // is not done if the earlier call had quick retries, because its caller was then only paused.
    else if (
      ended.call.refusedAttempts === 1 &&
      ended.call.isRandom &&
      !group.reusesTokens &&
      !group.hasChannel &&
      !canSubscribe(ended.call)
    )
      this.#markCallsUnknown(lock, ended.call, atUs);
  }

  /**
   * Detects a listening caller whose SUBSCRIBE came before the stream began. Such a caller retries just when the lease
   * that it was waiting for would have ended.
   */
  #noteWake(lock: Lock, call: OpenCall): void {
    const { token, lastUs } = call;
    const hasWoken = Math.abs(lastUs - (lock.wakeUs?.get(token) ?? Infinity)) < WAKE_US;
    const wakeUs = lock.live[0]?.expiresUs ?? Infinity;
    if (!Number.isFinite(wakeUs) || wakeUs - lastUs < 2 * WAKE_US) return;
    lock.wakeUs ??= new BoundedMap(MAX_SLEEPERS_EACH);
    lock.wakeUs.set(token, wakeUs);
    if (hasWoken)
      Object.assign(call, { isListening: true, hasBegunToWait: true, endsUs: wakeUs + QUIET_US.least });
  }

  #notePace(lock: Lock, call: OpenCall, atUs: number): void {
    const gapUs = atUs - call.lastUs;
    const isEven = gapUs > NO_JITTER.leastUs && Math.abs(gapUs - call.lastGapUs) <= gapUs * NO_JITTER.share;
    if (call.isRandom) learn(lock.group, 'hasRetries', true, atUs);
    call.evenGaps = isEven ? call.evenGaps + 1 : Math.min(0, call.evenGaps);
    call.lastGapUs = gapUs;
    if (call.evenGaps !== NO_JITTER.gaps - 1 || call.isListening || this.isMarked(call.token)) return;
    // Report the missing jitter only once for each call.
    call.evenGaps = -Infinity;
    const detail = `every ${Number((gapUs / US_PER_MS).toPrecision(2))} ms`;
    const { client, library } = call;
    this.#groups.emit(lock, {
      ...keyOf(lock, library),
      kind: 'mistake',
      mistake: 'no_jitter',
      atUs,
      client,
      detail,
    });
  }

  #quietUsOf({ group, listeners }: Lock, call: OpenCall): number {
    if (listeners?.size) return QUIET_US.listening;
    if (!call.isRandom || group.reusesTokens || call.library?.trace?.triesOnce) return QUIET_US.least;
    if (call.refusedAttempts === 1) return QUIET_US.beforeRetry;
    return Math.min(QUIET_US.most, Math.max(QUIET_US.least, call.lastGapUs * GAPS_UNTIL_FAILED));
  }

  #fail(lock: Lock, call: OpenCall, atUs: number): void {
    const { token, client, library, waitMs, refusedAttempts } = call;
    lock.calls?.delete(callerOf(call));
    this.#checkGrouping(lock, call, refusedAttempts);
    this.noteEnded(lock, token, { client, call });
    lock.group.failedCalls += 1;
    expectCleanUp(lock, call);
    if (!this.#admit(lock, call, atUs)) return;
    this.#groups.emit(lock, {
      ...keyOf(lock, library),
      kind: 'failed_call',
      isMarked: this.isMarked(token) || undefined,
      atUs,
      call: { waitMs, refusedAttempts },
      client,
    });
  }

  /**
   * Stops reporting the resource's calls if this call may be grouped wrongly. Grouping is reliable only if each call
   * has exactly one token of its own, or if subscriptions show where a call ends.
   */
  #checkGrouping(lock: Lock, call: OpenCall, attempts: number): void {
    const { group } = lock;
    if (group.hasChannel || call.library?.trace?.triesOnce) return;
    const mayBeManyCalls = attempts > 1 && (!call.isRandom || group.reusesTokens);
    const mayBeRetry =
      !group.hasRetries && call.precedingAttempts + 1 >= SUSPECT_RUN.attempts && !keepsToken(call);
    if (mayBeManyCalls || mayBeRetry || call.library?.trace?.hidesCalls)
      this.#markCallsUnknown(lock, call, call.lastUs);
  }

  #markCallsUnknown(lock: Lock, caller: Caller, atUs: number): void {
    if (this.isMarked(caller.token)) return;
    lock.group.unknownCalls = { atUs, usesSince: 0 };
    this.#reportUnknown(lock, caller, atUs);
  }

  /**
   * Returns whether a finished call may be reported, which it may not while `unknownCalls` is set. Each suppressed call
   * counts towards the expiry of `unknownCalls`.
   */
  #admit(lock: Lock, caller: Caller, atUs: number): boolean {
    const { group } = lock;
    if (group.unknownCalls && isOutdated(group.unknownCalls, atUs)) group.unknownCalls = undefined;
    if (group.unknownCalls === undefined) return true;
    group.unknownCalls.usesSince += 1;
    this.#reportUnknown(lock, caller, atUs);
    return false;
  }

  #reportUnknown(lock: Lock, { library }: Caller, atUs: number): void {
    if (atUs - (lock.group.unknownCallsReportedUs ?? -Infinity) < REPEAT_US) return;
    lock.group.unknownCallsReportedUs = atUs;
    this.#groups.emit(lock, { ...keyOf(lock, library), kind: 'calls_unknown', atUs });
  }
}

/** Whether the caller is a thread of a library whose waiters subscribe to a channel. */
function canSubscribe({ library, ownerInfo }: OpenCall): boolean {
  return library?.channelsOf !== undefined && ownerInfo?.thread !== undefined;
}

/** Whether the caller's library is known to retry with the same token. A bare UUID does not identify a library. */
function keepsToken({ library, token, isRandom }: OpenCall): boolean {
  if (!isRandom || BARE_UUID.test(token) || library?.readsAnything) return false;
  const known = library ?? LIBRARIES.find(({ discover }) => discover?.ownToken?.test(token));
  return known?.traced?.failedCalls === 'yes' && !known.trace?.hasTokenPerAttempt;
}

/**
 * Records a failed call on the holds of the same connection, if refused callers of this resource also send a release.
 * That release may come at any later time, and must not be mistaken for the holder's.
 */
function expectCleanUp({ group, live, lapsed }: Lock, call: OpenCall): void {
  if (!group.cleansUp) return;
  for (const hold of [...live, ...lapsed])
    if (hold.client === call.client)
      hold.failedCalls = [...(hold.failedCalls ?? []), call].filter(owesCleanUp).slice(0, MAX_SLEEPERS_EACH);
}

/**
 * Clears the subscribers of a lock that stayed free for a while before this grant, because a live subscriber would have
 * taken it. They are left over from killed processes, which do not unsubscribe.
 */
function forgetDeadListeners(
  { listeners, isKnown, live, lapsed, seenUs = Infinity }: Lock,
  grantedUs: number,
): void {
  const wasReleased = isKnown && live.length === 1 && lapsed.every(({ expiresUs }) => expiresUs < seenUs);
  if (wasReleased && grantedUs - seenUs > QUIET_US.least) listeners?.clear();
}

function callerOf({ token, client, isRandom, library, firstUs }: OpenCall): string {
  if (library?.trace?.hasTokenPerAttempt) return '';
  if (isRandom) return token;
  return library?.trace?.triesOnce ? `${client} ${firstUs}` : client;
}

function processOf(token: string): string {
  return token.split(':', 1)[0] ?? '';
}
