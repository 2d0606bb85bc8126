import type { HolderText, ReadHolders } from './holders.js';
import type { Unlock } from './unlock.js';

/**
 * Describes a lock library: how it names and stores its locks, how to unlock them, and what to advise its users. Code
 * outside this folder uses these descriptions, and never refers to a specific library.
 */
export interface Library {
  /** Name of the library in `--locks-of`, HTTP responses and metrics. */
  readonly id: string;
  /** Display name. */
  readonly title: string;
  readonly language: string;
  /** Patterns of its keys with default settings, in which `*` is any text. Empty: the application names each lock. */
  readonly keys: readonly string[];
  /**
   * Other libraries use the same key names, so a name points to this library only if it was selected. Default false.
   */
  readonly hasCommonNames?: boolean;
  /**
   * Only this library uses such key names. So any string key with a matching name counts as its lock, even if another
   * version of the library wrote a value that `read` rejects. Default false.
   */
  readonly hasUniqueNames?: boolean;
  /**
   * Another library writes the same key names and tokens. So attributing a lock to this library is only a guess, unless
   * the user names it in `--locks-of`. Default false.
   */
  readonly isImitated?: boolean;
  /**
   * Matches the library's key names when the application uses a custom prefix. Such a key counts only if `read` accepts
   * its content. Write the expression to match the literal end first and look behind from there, because a leading
   * wildcard takes quadratic time on a long name.
   */
  readonly shape?: RegExp;
  /**
   * `read` accepts nearly any content. So a key without the library's usual name is attributed to this library only if
   * no other library is selected. Default false.
   */
  readonly readsAnything?: boolean;
  /** Extracts the group `resource` from a key name without its namespace. The resource defaults to the library's id. */
  readonly name?: RegExp;
  readonly read: ReadHolders;
  /** No other library writes content in this format, so the locks are recognised under any key name. Default false. */
  readonly isDistinct?: boolean;
  /**
   * The token identifies a process or thread, and is reused for successive holds. If a key's expiry moves later while
   * its token stays the same, that may be a renewal or a new hold. Default false.
   */
  readonly isTokenReused?: boolean;
  /**
   * The holder's `process` is a random id that changes with each restart, unlike a pid or a host name. Default false.
   */
  readonly hasRunId?: boolean;
  /**
   * An open connection does not show that a holder is alive. The connection may outlive the request, as in PHP, or
   * belong to a sidecar, or the lock may be handed to another process. Default false.
   */
  readonly hasNoOwnConnection?: boolean;
  /** For a lock that is a hash: whether these fields admit only one holder. Default: not known. */
  readonly isExclusiveHash?: (fields: ReadonlyMap<string, string>) => boolean;
  /**
   * With Sentinel, the library treats an acquire as failed if no replica acknowledges it, but leaves the key in Redis.
   * Default false.
   */
  readonly waitsForReplica?: boolean;
  /** Each lock is also stored on other, independent masters. Default false. */
  readonly isOnManyMasters?: boolean;
  /** For a lock that consists of several keys: maps each of them to the one key under which the lock is tracked. */
  readonly mainKeyOf?: (key: string) => string;
  /** A release may only shorten the TTL, so an expired key does not mean a lost lock. Default false. */
  readonly staysAfterRelease?: boolean;
  /** The library's locks normally have no TTL, so a lock without one is not a problem. Default false. */
  readonly hasNoExpiry?: boolean;
  /**
   * Matches the keys of locks that are held from the time a job is enqueued until it is done, however long it is
   * queued.
   */
  readonly markers?: RegExp;
  /**
   * Matches key names that seem to contain an id, although each is the permanent name of one task. An example is the
   * hash in the key of a scheduled Laravel task.
   */
  readonly fixedNames?: RegExp;
  /** The key has no TTL. Each holder has its own end time, and the lock ends with the latest of them. Default false. */
  readonly endsWithHolders?: boolean;
  /**
   * The locks are fields of a hash that also holds other data, so they may be missed if the hash is too large to read.
   * Default false.
   */
  readonly sharesHash?: boolean;
  readonly helpers?: readonly HelperKeys[];
  readonly companions?: readonly Companion[];
  /** The channels on which processes wait for the lock with this key. */
  readonly channelsOf?: (lockKey: string) => readonly string[];
  /**
   * How the `release` command frees the library's locks: `PLAIN` if deleting the key is enough. If undefined, the way
   * to unlock is not known, and the command refuses.
   */
  readonly unlock: Unlock | undefined;
  readonly trace?: TraceHints;
  readonly discover?: DiscoverHints;
  /** The lock client of this package, which can report its own events. Default false. */
  readonly isOwnClient?: boolean;
  /** Holder details that the library stores besides the token. For the docs; checked by a test. */
  readonly shows?: readonly (HolderText | 'start')[];
  /** How long its locks live, and who renews them. For the docs. */
  readonly expiry: string;
  /** Advice for a lock that expired while its holder was working. */
  readonly advice: Advice;
  /** Where the library stores a readable name for the holder's `process`: the key of a hash, and the field in it. */
  readonly processName?: { readonly keyOf: (lockKey: string) => string; readonly field: string };
  /**
   * The library version against which this description was checked: `run` if the real library was run, `read` if only
   * its source was read.
   */
  readonly checked:
    | { readonly run: string; readonly read?: string }
    | { readonly run?: never; readonly read: string };
  /**
   * What MONITOR can show for this library. Used by the docs, and by the rules that detect acquire calls in MONITOR's
   * output. Undefined if that was never checked for this library.
   */
  readonly traced?: Traced;
  /** Remark for the docs. */
  readonly note?: string;
}

/** The events of a library that MONITOR can show, besides grants, renewals and hold times. */
interface Traced {
  /** How this was checked: `run` with the real library, or `read` if only the commands in its source were compared. */
  readonly checked: 'run' | 'read';
  /**
   * Whether lost locks are detected. `likely`: a loss cannot be proven, because holders release without a token.
   * `not always`: a holder may send no command after its loss.
   */
  readonly losses: 'yes' | 'likely' | 'not always' | 'no';
  readonly failedCalls: 'yes' | 'no' | 'unless it retries' | 'none: a job has one worker';
}

/**
 * Substrings of the errors that a holder gets when it uses a lock that has expired. The entries of a list are
 * alternatives, of which the application's logs would show one.
 */
type LateErrors = {
  /** The library call that raises the error. Given only if a failed acquire raises the same error. */
  readonly from?: string;
} & (
  | { readonly goneOrTaken: readonly string[] }
  /**
   * `gone` lists the errors for a lock that nobody holds, and is empty if that causes no error. `taken` lists the
   * errors for a lock that another holder has acquired meanwhile.
   */
  | { readonly gone: readonly string[]; readonly taken: readonly string[] }
);

/** Advice to users, in the terms of one library. Names of its settings and methods are in backticks. */
interface Advice {
  /**
   * Errors to search the logs for. Left out if the library neither throws nor logs when a holder uses an expired lock.
   */
  readonly logs?: LateErrors;
  /**
   * One sentence that names the setting to change. It must not suggest renewing if the library always renews by itself.
   */
  readonly fix: string;
  /** Replaces `fix` for a hold that was renewed, which shows that the library's renewal is turned on. */
  readonly fixIfRenewed?: string;
}

/** Keys of a library that are never locks, even if a pattern selects them. */
export interface HelperKeys {
  /** Matches the key name. A leading `^` also matches after a namespace that the application adds, such as `shop:`. */
  readonly name: RegExp;
  /** If given, the key's value must match too. Use it if unrelated keys may have the same name. */
  readonly value?: RegExp;
  readonly problem?: HelperProblem;
}

/** A problem that a helper key causes if it remains after its lock is gone. The CLI commands report such keys. */
export interface HelperProblem {
  /** `queue_without_lock`: dead waiters block new callers. `leftover`: the key has no TTL, and so stays forever. */
  readonly kind: 'queue_without_lock' | 'leftover';
  /** Pattern of these keys with default settings. */
  readonly keys: string;
  /** Returns the possible keys of the lock that a helper key belongs to, the likeliest first. */
  readonly lockKeysOf: (helperKey: string) => readonly string[];
  /**
   * For a queue that is not itself a sorted set: returns the key of the sorted set with the waiters' deadlines. Each
   * score is the time in ms at which the library drops that waiter.
   */
  readonly deadlinesOf?: (helperKey: string) => string;
}

/** A separate key with more information about a lock. */
export interface Companion {
  /**
   * What the key shows about the lock:
   * - `waiters`: its length is the number of waiting callers.
   * - `expiry`: its value is the Unix time at which the lock ends.
   * - `check`: whether a condition holds, which it does if the reply to `command` equals `expected`.
   */
  readonly says: 'waiters' | 'expiry' | 'check';
  readonly command: 'LLEN' | 'ZCARD' | 'GETRANGE' | 'PTTL';
  readonly expected?: number;
  readonly keyOf: (lockKey: string) => string;
  /** Only some locks of the library have this key, so its absence does not mean zero waiters. Default false. */
  readonly isRare?: boolean;
}

export type ScriptRole = 'acquire' | 'renew' | 'release' | 'check';

/** The keys and the other arguments of a script. */
export interface ScriptCall {
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

/**
 * Hints for interpreting a library's commands in MONITOR's output, where the commands alone are not enough. The
 * functions are called for all keys and scripts, including those of other libraries.
 */
interface TraceHints {
  /** Returns what a call of one of the library's scripts does to the lock; undefined for any other script. */
  readonly roleOf?: (script: ScriptCall) => ScriptRole | undefined;
  /**
   * Given a channel or list on which callers wait, returns the possible keys of their lock. Empty for any other name.
   */
  readonly locksOfChannel?: (channel: string) => readonly string[];
  /**
   * Returns the name that the application gave to a lock, if it differs from the key. A pattern that selects this name
   * also selects the key.
   */
  readonly nameOf?: (key: string) => string | undefined;
  /** The library never retries an acquire, so each refused attempt is a failed call. Default false. */
  readonly triesOnce?: boolean;
  /** The library releases with a plain DEL, from any connection. Default: learnt from MONITOR's output. */
  readonly releasesByDelete?: boolean;
  /**
   * Matches the keys that the library releases with a plain DEL, although it sends a token to release its other locks.
   */
  readonly deletedKeys?: RegExp;
  /** The library sends a release even after a refused attempt to acquire. Default false. */
  readonly cleansUp?: boolean;
  /** Each retry within one acquire call uses a new token. Default false. */
  readonly hasTokenPerAttempt?: boolean;
  /** A second script sets the lease right after the grant, and must not count as a renewal. Default false. */
  readonly setsLeaseAfterGrant?: boolean;
  /** The library's renewal recreates the key if it is missing. Default: learnt from MONITOR's output. */
  readonly retakesOnRenewal?: boolean;
  /**
   * A refused acquire looks like the library's other script calls, or a retry like a new call. So failed calls and
   * wait times are unknown. Default false.
   */
  readonly hidesCalls?: boolean;
}

export interface TokenForm {
  readonly length: number;
  /** The token has the version and variant digits of a UUID that is written without dashes. */
  readonly hasUuidVersion: boolean;
}

/** A group of locks whose key names differ only in their ids, as `discover` saw them. */
export interface SeenLocks {
  /** The key name with `*` in place of each id, such as `order:*:lock`. */
  readonly shape: string;
  /** The format of the latest token of each key. */
  readonly tokens: readonly TokenForm[];
  /** One token was seen in several holds. */
  readonly isTokenReused: boolean;
}

/** Facts about a library that `discover` needs, and cannot learn by reading the library's keys. */
interface DiscoverHints {
  /**
   * Decides whether this library wrote a group of locks whose content `read` has accepted. Needed if another library
   * writes tokens of the same format.
   */
  readonly fits?: (seen: SeenLocks) => boolean;
  /**
   * Matches a token format that is typical of this library. Other data seldom has this format, so a match is stronger
   * evidence of a lock than a value that merely looks random.
   */
  readonly ownToken?: RegExp;
  /**
   * The library's lock elects a leader. It is renewed too seldom for `discover` to detect that in a short observation.
   * Default false.
   */
  readonly isLeader?: boolean;
  /**
   * Data can have the same content, such as a cart with one product. So keys that are not named like a lock are only
   * a guess: `always`, or once MONITOR has shown them `overwritten`, which the library never does. Default never.
   */
  readonly mayBeData?: 'always' | 'overwritten';
  /** Matches the names of its locks that are meant to expire, and are never released. */
  readonly neverReleased?: RegExp;
}
