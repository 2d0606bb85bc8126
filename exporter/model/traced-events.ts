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

/** The mode of an open stream. Only `always` shows whole holds; a window of `after-expiry` shows what follows their end. */
export type StreamMode = Exclude<TraceMode, 'off'>;

type OfLock = Pick<
  Observation,
  'source' | 'resource' | 'key' | 'owner' | 'reports' | 'serverUs' | 'serverId'
>;

/** One call to acquire a lock, with all its attempts. The grant of a successful call is an event of its own. */
export type CallEvent = OfLock & {
  readonly kind: 'acquire';
  /** A call that is granted at once does not show whether it would have waited. */
  readonly mode: 'unknown';
  readonly attempts: number;
  /** Of the caller's connection. */
  readonly address?: string | undefined;
  readonly waitMs: number;
} & (
    | { readonly outcome: 'acquired' }
    | { readonly outcome: 'contended' }
    | { readonly outcome: 'timeout'; readonly reason: 'wait_limit' }
  );

/** One attempt that met a holder. It is known also where the attempts cannot be joined to calls. */
export type RefusedAttempt = OfLock & { readonly kind: 'refused' };

/** A hold that has ended without a release, measured up to the time of the event. */
export interface AfterEnd extends ObservedEnd {
  /** `removed`: the key was deleted or overwritten within its lease. */
  readonly endedBy: 'expired' | 'removed';
  /** It was removed by Redis, for lack of memory. Default false. */
  readonly isEvicted?: boolean;
  /** It was removed by the next holder's write, which had no condition. Default false. */
  readonly isOverwritten?: boolean;
  /** The same hold, measured up to its end. */
  readonly end: ExpiredEvent;
  /** Our lock client took it with `holdAtLeastMs`. Default false. */
  readonly hasMinimumHold?: boolean;
}

/** A command of a holder whose lock was gone. */
export type LateCommand = AfterEnd & {
  /** `connection`: the command has no token that identifies the holder, so another thread may have sent it. */
  readonly proof: 'token' | 'connection';
  /** It came on the connection of the grant, where nothing else explains it. Default false. */
  readonly isOnlySender?: boolean;
  /** It is a DEL that compared nothing. Default false. */
  readonly isPlainDelete?: boolean;
  /** The first grant to another since the end. It has the time of the late command if its own is not known. */
  readonly next: ObservedGrant | undefined;
  /** Only a deposed master has the lock, and the command went to the new one. Default false. */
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
      /** For a part of the wait no stream was allowed. */
      readonly wasTraceOff?: boolean;
    });

/** The way in which a resource is locked hides its calls, its losses or its whole holds from the trace. */
type BlindSpot = OfLock & { readonly kind: 'blind_spot'; readonly hides: 'calls' | 'losses' | 'holds' };

/**
 * Why a release freed nothing although no lock was lost. `wrong_token`: it probably came from the holder, with a token that
 * differs from the stored one. `not_holder`: its caller never had the lock, or had already released it.
 */
export type UnmatchedCause = 'wrong_token' | 'not_holder';

/** Its `owner` is that of the hold that it was probably meant for. */
export type UnmatchedRelease = OfLock & {
  readonly kind: 'unmatched_release';
  readonly cause: UnmatchedCause;
  readonly isPlainDelete: boolean;
};

/** A holder has used its token after its own release, while another had the lock. */
export type EarlyRelease = OfLock & {
  readonly kind: 'early_release';
  readonly by: 'release' | 'renew';
  /** The hold up to that release. */
  readonly released: ExpiredEvent;
  readonly next: ObservedGrant;
};

/** An event of the trace. It describes holds as the watch does, and calls and losses as clients do. */
export type TracedEvent = {
  readonly streamMode: StreamMode;
} & ( // `isKnownByConnection`, of a release: a late holder would be recognised without a random token.
  | (Exclude<ObservedEvent, ExpiredEvent | DroppedEvent> & {
      readonly isKnownByConnection?: boolean | undefined;
      /** Of a release: such holds are released with their random token. */
      readonly hasToken?: boolean | undefined;
    })
  | CallEvent
  | RefusedAttempt
  | UnreleasedEvent
  | BlindSpot
  | UnmatchedRelease
  | EarlyRelease
);

/** The trace's answer to an event of the watch or a sweep. */
export interface TraceAnswer {
  /** Redis's clock since which all commands for the key are traced without a gap; undefined if they are not. */
  readonly tracedSinceUs: number | undefined;
  /** The event is an expiry, or a drop in a failover, whose holder is looked for, so a last {@link UnreleasedEvent} follows or has come. */
  readonly isFollowed: boolean;
  /** The event is an expiry whose holder should be looked for, and is not. Default false. */
  readonly isUnfollowed?: boolean;
  /** The event is a release or an eviction, and an open stream may show which. Default false. */
  readonly mayExplain?: boolean;
  /** Events that the trace held back until this one confirmed their hold. Apply them next. */
  readonly confirmed: readonly TracedEvent[];
}

export const NOT_TRACED: TraceAnswer = { tracedSinceUs: undefined, isFollowed: false, confirmed: [] };
