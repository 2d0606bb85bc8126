import { HEX_32, UUID } from '../holder-names.js';
import { either, membersLike, setLike, valueLike } from '../holders.js';
import type { Library } from '../library.js';
import { PLAIN, removeHolder, removeMembers } from '../unlock.js';

const DISTRIBUTED_LOCK = new RegExp(`^(?<host>.+)_(?<process>\\d+)_${HEX_32}$`, 's');

/**
 * Maximum number of keys of one rueidislock lock that are unlocked. This covers a `KeyMajority` of up to 8; the default
 * is 2.
 */
const MAX_RUEIDIS_KEYS = 15;
const SYMFONY_WRITER = '__write__';

/** Matches an id in a Laravel key: a UUID, a hash or a ULID. */
const LARAVEL_ID = `(?:${UUID}|[0-9a-f]{32}|[0-9a-f]{40}|[0-9a-f]{64}|0[0-9A-Za-z]{25})(?![0-9a-f])`;
/** Matches one character of a class name. A digit counts only where it is part of a word, as in `S3` and `Sync2fa`. */
const LARAVEL_LETTER = String.raw`(?:[A-Za-z_]|(?<=[A-Z])\d(?!\d)|\d{1,2}(?=[A-Za-z]{2}))`;
/**
 * Extracts the job's class name from a Laravel lock key, as the resource. Laravel 8 appends the id to the class name
 * without a colon. The key of a job with a `displayName` has a hash instead of the class name, and does not match.
 */
const LARAVEL_JOB = new RegExp(
  String.raw`(?:laravel_unique_job|laravel-queue-overlap):(?!${LARAVEL_ID})(?<resource>(?:\w+\\)*[A-Za-z_]${LARAVEL_LETTER}*?)(?=_?(?:${LARAVEL_ID}|(?!${LARAVEL_LETTER})))`,
);

/** Go, .NET, PHP, and language-independent libraries. */
export const OTHERS: readonly Library[] = [
  {
    id: 'redsync',
    title: 'redsync',
    language: 'Go',
    trace: { cleansUp: true },
    checked: { read: 'commit 5560bd2' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: [],
    read: valueLike(/^[A-Za-z0-9+/]{22}==$/),
    expiry: '8 s, extended by hand',
    advice: {
      logs: {
        gone: ['failed to unlock, lock was already expired'],
        taken: ['lock already taken'],
        from: 'Unlock',
      },
      fix: 'Raise `WithExpiry` above the slowest work, or call `Extend` during the work.',
      fixIfRenewed: 'Call `Extend` more often, or raise `WithExpiry`.',
    },
    unlock: PLAIN,
  },
  {
    id: 'bsm-redislock',
    title: 'bsm/redislock',
    language: 'Go',
    checked: { run: '0.10.0' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: [],
    read: valueLike(/^[\w-]{22}(?<name>.*)$/s),
    // Discovery accepts only bare tokens of 22 characters, because a token with metadata appended could be nearly any
    // value.
    discover: { fits: ({ tokens }) => tokens.every((token) => token.length === 22) },
    shows: ['name'],
    expiry: 'given by the caller, refreshed by hand',
    advice: {
      logs: { goneOrTaken: ['redislock: lock not held'] },
      fix: 'Raise the `ttl` of `Obtain` above the slowest work, or call `Refresh` during the work.',
      fixIfRenewed: 'Call `Refresh` more often, or raise the `ttl` of `Obtain` and `Refresh`.',
    },
    note: 'The holder has a name when the application gives metadata.',
    unlock: { ...PLAIN, ranWith: '0.10.0' },
  },
  {
    id: 'rueidislock',
    title: 'rueidislock',
    language: 'Go',
    checked: { run: '1.0.80' },
    traced: { checked: 'run', losses: 'not always', failedCalls: 'yes' },
    keys: ['rueidislock:*'],
    hasUniqueNames: true,
    readsAnything: true,
    name: /^rueidislock:\d+:(?<resource>[^:]+):/s,
    read: valueLike(/^/),
    mainKeyOf: (key) => key.replace(/(?<=rueidislock\}?:)\d+:/, '0:'),
    expiry: '5 s, renewed every 2.5 s',
    advice: {
      fix: 'Raise `KeyValidity` of the `LockerOption` above the longest pause of the process or its connection.',
    },
    note: 'A lock has several numbered keys, which count as one lock if their prefix ends in `rueidislock`. After its lease has run out, a holder may send no further command, and nothing pages then.',
    unlock: {
      does: 'Deletes each numbered key that has the same token, one after the other.',
      writes: removeHolder,
      otherKeys: (key) => {
        const [, prefix, name] =
          /^(.*?rueidislock\}?):\d+:(.*)$/s.exec(key) ?? /^(.+?):\d+:(.*)$/s.exec(key) ?? [];
        if (prefix === undefined) return [];
        const all = Array.from({ length: MAX_RUEIDIS_KEYS }, (_, at) => `${prefix}:${at}:${name}`);
        return all.filter((other) => other !== key);
      },
      ranWith: '1.0.80',
    },
  },
  {
    id: 'dapr',
    title: 'Dapr',
    language: 'any language',
    checked: { read: 'commit 00d8492' },
    keys: ['lock||*'],
    hasUniqueNames: true,
    readsAnything: true,
    name: /^lock\|\|(?<resource>.+?)\|\|/s,
    read: valueLike(/^(?<name>.+)$/s),
    isTokenReused: true,
    hasNoOwnConnection: true,
    shows: ['name'],
    expiry: 'given by the caller, never renewed',
    advice: {
      fix: 'Raise `expiryInSeconds` above the slowest work, and log the status of each unlock: a late one gets `LockDoesNotExist`, or `LockBelongsToOthers` if another holder has the lock.',
    },
    note: 'The resource is the application id. The connection belongs to Dapr’s sidecar, so only the trace shows a late holder.',
    unlock: PLAIN,
  },
  {
    id: 'redlock-net',
    title: 'RedLock.net',
    language: '.NET',
    checked: { read: 'commit dcfe373' },
    traced: { checked: 'read', losses: 'yes', failedCalls: 'yes' },
    keys: ['redlock:*'],
    // The Python library pottery writes the same key names and tokens.
    isImitated: true,
    name: /^redlock:(?<resource>[^:]+):/s,
    read: valueLike(new RegExp(`^${UUID}$`)),
    trace: { retakesOnRenewal: true, cleansUp: true },
    expiry: 'given by the caller, renewed halfway',
    advice: {
      // A lock that is merely gone causes no error, because RedLock.net's renewal recreates a missing key.
      logs: { gone: [], taken: ['Failed to extend lock'] },
      fix: 'Raise `expiryTime` of `CreateLockAsync`, and look for a starved thread pool or a pause, which delay the timer that extends the lock.',
    },
    unlock: PLAIN,
  },
  {
    id: 'distributedlock',
    title: 'DistributedLock.Redis',
    language: '.NET',
    checked: { read: 'commit 3da3eaf' },
    traced: { checked: 'read', losses: 'yes', failedCalls: 'unless it retries' },
    keys: [],
    read: either(
      valueLike(DISTRIBUTED_LOCK),
      setLike(DISTRIBUTED_LOCK),
      membersLike(DISTRIBUTED_LOCK, 'endsAtMs'),
    ),
    isDistinct: true,
    helpers: [{ name: /\.writer$/s, value: /_WRITERWAITING$/ }],
    shows: ['host', 'process'],
    expiry: '30 s, renewed every 9 s',
    advice: {
      fix: 'Raise `Expiry` in the options of the lock above the longest pause of the process or its connection.',
    },
    unlock: { does: 'Deletes the key, or removes one reader or permit.', writes: removeHolder },
  },
  {
    id: 'laravel',
    title: 'Laravel',
    language: 'PHP',
    checked: { run: '8.83.26', read: 'commit bd71b45' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: ['*laravel_unique_job:*', '*laravel-queue-overlap:*', '*framework/schedule-*'],
    hasUniqueNames: true,
    name: LARAVEL_JOB,
    markers: /laravel_unique_job:/,
    fixedNames: /framework\/schedule-[0-9a-f]{40}$/,
    trace: { deletedKeys: /framework\/schedule-[0-9a-f]{40}$/ },
    read: valueLike(/^[A-Za-z0-9]{16}$/),
    hasNoOwnConnection: true,
    expiry: 'given by the caller; none when it is 0',
    advice: {
      fix: 'Raise the expiry above the slowest work: the seconds of `Cache::lock`, `expireAfter` of the `WithoutOverlapping` middleware, the minutes of a task’s `withoutOverlapping`, or `uniqueFor` of a unique job, which includes its time in the queue.',
    },
    note: 'Keys of `Cache::lock` are named like cache entries, so select them with `--key-pattern`. A job’s resource is its class, or `laravel` if the key has only a hash of the class name.',
    discover: {
      fits: ({ shape }) => /laravel|[_-](?:database|cache)/.test(shape),
      // `onOneServer` adds the hour and minute to the task's hash, and keeps the key so that no other server runs it.
      neverReleased: /framework\/schedule-[0-9a-f]{40}\d{4}$/,
    },
    unlock: { ...PLAIN, ranWith: '8.83.26' },
  },
  {
    id: 'symfony',
    title: 'Symfony Lock',
    language: 'PHP',
    checked: { run: '5.4.53' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: [],
    read: membersLike(/^[A-Za-z0-9+/]{43}=$/, 'endsAtMs'),
    isDistinct: true,
    trace: { setsLeaseAfterGrant: true },
    helpers: [{ name: /^symfony_check_support_time$/ }],
    hasNoOwnConnection: true,
    expiry: '300 s, refreshed by hand',
    advice: {
      logs: { goneOrTaken: ['LockConflictedException'], from: 'refresh()' },
      fix: 'Raise `$ttl` of `createLock` above the slowest work, or call `refresh()` during the work, because a late `release()` reports nothing.',
      fixIfRenewed: 'Call `refresh()` more often, or raise `$ttl` of `createLock`.',
    },
    unlock: {
      does: 'Removes the holder and the mark `__write__`. The key then expires with its last reader.',
      writes: (held) => removeMembers(held, [held.token, SYMFONY_WRITER], 0),
      ranWith: '5.4.53',
    },
  },
];
