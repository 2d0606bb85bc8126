// The events that the trace derives from Redis's MONITOR stream. MONITOR runs either all the time, or for a short while
// after a lock expires. In both modes the trace waits for a late command: a release, renewal or check from a holder
// whose lock is already gone, which shows that the holder was still working.

import type { NotOwnedOutcome } from '../../contract/wire/outcomes.js';
import type {
  DroppedEvent,
  ExpiredEvent,
  Observation,
  ObservedEnd,
  ObservedEvent,
  ObservedGrant,
  TraceMode,
} from './events.js';

/** Why MONITOR is running. `always` shows whole holds; `after-expiry` shows only the commands that follow an expiry. */
export type StreamMode = Exclude<TraceMode, 'off'>;

type OfLock = Pick<
  Observation,
  'source' | 'resource' | 'key' | 'owner' | 'reports' | 'serverUs' | 'serverId'
>;

/** One call to acquire a lock, with all its attempts. The grant of a successful call is an event of its own. */
export type CallEvent = OfLock & {
  readonly kind: 'acquire';
  /**
   * Always `unknown` instead of `try` or `wait`: if a call succeeds at once, nothing shows whether it would have
   * waited.
   */
  readonly mode: 'unknown';
  readonly attempts: number;
  /** Address of the caller's connection. */
  readonly address?: string | undefined;
  readonly waitMs: number;
} & (
    | { readonly outcome: 'acquired' }
    | { readonly outcome: 'contended' }
    | { readonly outcome: 'timeout'; readonly reason: 'wait_limit' }
  );

/** One attempt that found the lock held. It is reported even if the attempts cannot be grouped into calls. */
export type RefusedAttempt = OfLock & { readonly kind: 'refused' };

/** A hold that has ended without a release, measured up to the time of the event. */
export interface AfterEnd extends ObservedEnd {
  /** `removed`: the key was deleted or overwritten within its lease. */
  readonly endedBy: 'expired' | 'removed';
  /** It was removed by Redis, for lack of memory. Default false. */
  readonly isEvicted?: boolean;
  /** The next holder overwrote the key with an unconditional write. Default false. */
  readonly isOverwritten?: boolean;
  /** The same hold, measured only until its key expired or was removed. */
  readonly end: ExpiredEvent;
  /** Our lock client took it with `holdAtLeastMs`. Default false. */
  readonly hasMinimumHold?: boolean;
}

/** A command of a holder whose lock was gone. */
export type LateCommand = AfterEnd & {
  /** Evidence that the holder sent the command. `connection` is weaker than `token`: another thread may have sent it. */
  readonly proof: 'token' | 'connection';
  /** The command came on the connection that acquired the lock, and only the holder can have sent it. Default false. */
  readonly isOnlySender?: boolean;
  /** The command is a DEL that did not check the token first. Default false. */
  readonly isPlainDelete?: boolean;
  /**
   * The first grant to another holder since the lock ended. If its time is unknown, it has that of the late command.
   */
  readonly next: ObservedGrant | undefined;
  /** After a failover, the lock exists only on the old master, and the command went to the new one. Default false. */
  readonly isStranded?: boolean;
} & (
    | { readonly kind: 'lost'; readonly by: 'release' | 'renew' | 'check' }
    | { readonly kind: 'renew'; readonly outcome: NotOwnedOutcome; readonly lateMs?: undefined }
    | { readonly kind: 'release'; readonly outcome: NotOwnedOutcome }
  );

/**
 * The events of a hold from its end on: `ended`, then `lost` at the first late command, then the late renewals. The last
 * event is the late release, or `wait_ended`.
 */
export type UnreleasedEvent =
  | (AfterEnd & { readonly kind: 'ended' })
  | LateCommand
  | (AfterEnd & {
      readonly kind: 'wait_ended';
      readonly holder: 'not_seen' | 'unfollowed';
      /** The hold ended in a failover, and the trace did not reach the new master in time. */
      readonly isUntraced?: boolean;
      /** MONITOR was not allowed to run for part of the wait, so a late command may have been missed. */
      readonly wasTraceOff?: boolean;
    });

/** Reports that MONITOR cannot show a resource's calls, losses or whole holds, because of the way it is locked. */
type BlindSpot = OfLock & { readonly kind: 'blind_spot'; readonly hides: 'calls' | 'losses' | 'holds' };

/**
 * Why a release freed nothing although no lock was lost. `wrong_token`: it probably came from the holder, with a token that
 * differs from the stored one. `not_holder`: its caller never had the lock, or had already released it.
 */
export type UnmatchedCause = 'wrong_token' | 'not_holder';

/**
 * A release that freed nothing although no lock was lost. `owner` identifies the hold that it was probably meant for.
 */
export type UnmatchedRelease = OfLock & {
  readonly kind: 'unmatched_release';
  readonly cause: UnmatchedCause;
  readonly isPlainDelete: boolean;
};

/** A holder has used its token after its own release, while another had the lock. */
export type EarlyRelease = OfLock & {
  readonly kind: 'early_release';
  readonly by: 'release' | 'renew';
  /** The hold, measured up to its first release. */
  readonly released: ExpiredEvent;
  readonly next: ObservedGrant;
};

/**
 * Any event of the trace. Holds have the same fields as in change notifications, calls and losses as in client reports.
 */
export type TracedEvent = {
  readonly streamMode: StreamMode;
} & ( // `isKnownByConnection`, on a release: the connection alone would identify a late holder of this resource.
  | (Exclude<ObservedEvent, ExpiredEvent | DroppedEvent> & {
      readonly isKnownByConnection?: boolean | undefined;
      /** Set on a release: the holders of this resource send their random token when they release. */
      readonly hasToken?: boolean | undefined;
    })
  | CallEvent
  | RefusedAttempt
  | UnreleasedEvent
  | BlindSpot
  | UnmatchedRelease
  | EarlyRelease
);

/** The trace's response to an event from change notifications or from a scan. */
export interface TraceAnswer {
  /** Since when, by Redis's clock, MONITOR has shown every command on the key. Undefined if the key is not traced. */
  readonly tracedSinceUs: number | undefined;
  /**
   * The lock expired or was dropped in a failover, and the trace waits for a late command of its holder. A final {@link
   * UnreleasedEvent} will follow, or has already been emitted.
   */
  readonly isFollowed: boolean;
  /** The lock expired and the trace should wait for a late command of its holder, but does not. Default false. */
  readonly isUnfollowed?: boolean;
  /** The key was either released or evicted, and MONITOR is running, so it may show which. Default false. */
  readonly mayExplain?: boolean;
  /** Events that the trace delayed until the given event confirmed their hold. The caller must apply them next. */
  readonly confirmed: readonly TracedEvent[];
}

export const NOT_TRACED: TraceAnswer = { tracedSinceUs: undefined, isFollowed: false, confirmed: [] };
