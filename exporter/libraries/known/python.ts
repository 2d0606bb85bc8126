import { HEX_32, UUID } from '../holder-names.js';
import { fieldsLike, type ReadHolders, valueLike } from '../holders.js';
import type { Library, SeenLocks } from '../library.js';
import { type Held, leaseByType, PLAIN, relatedKey, removeHolder, UnlockRefused, write } from '../unlock.js';

const redisPyToken = valueLike(new RegExp(`^${HEX_32}$`));
const ANY_VALUE = /^/;

/**
 * Reads a Dramatiq limiter. Its value is the number of holders, who have no tokens, and is 0 after the last release.
 */
const readDramatiqCount: ReadHolders = (content) =>
  content.type === 'string' && /^(?:0|[1-9]\d{0,2})$/.test(content.value)
    ? Array.from({ length: Number(content.value) }, () => ({ token: '1' }))
    : undefined;

/**
 * Matches RQ's keys that are not locks: jobs, queues, registries and workers. It includes the `clean_` keys, because
 * they only throttle and are never released.
 */
const RQ_DATA =
  /^rq\}?:(?:(?:job|queue|worker|execution|group|result|scheduler)s?|wip|started|finished|failed|deferred|scheduled|canceled|suspended|cron\w*|clean_\w+)(?::(?!.*lock$)|$)/s;

/** python-redis-lock's default of `signal_expire`. */
const SIGNAL_MS = '1000';

export const PYTHON: readonly Library[] = [
  {
    id: 'redis-py',
    title: 'redis-py and django-redis',
    language: 'Python',
    checked: { run: 'redis-py 8.2.1, django-redis 7.0.0' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: [],
    read: redisPyToken,
    expiry: 'none unless the caller gives a timeout',
    advice: {
      logs: { goneOrTaken: ['LockNotOwnedError', 'no longer owned'] },
      fix: 'Raise `timeout` of the lock above the slowest work, or call `reacquire()` during the work.',
      fixIfRenewed: 'Renew the lock more often, or raise its `timeout`.',
    },
    note: 'django-redis puts its key prefix and a version before the name, such as `:1:report`.',
    // redis-py's token is a version 1 UUID without dashes.
    discover: { fits: isRedisPy, ownToken: /^[0-9a-f]{12}1[0-9a-f]{3}[89ab][0-9a-f]{15}$/ },
    unlock: { ...PLAIN, ranWith: '8.2.1' },
  },
  {
    id: 'python-redis-lock',
    title: 'python-redis-lock',
    language: 'Python',
    checked: { read: 'commit e448f12' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: ['lock:*'],
    hasCommonNames: true,
    readsAnything: true,
    read: valueLike(/^(?<name>.*)$/s),
    helpers: [
      {
        name: /^lock-signal:/s,
        problem: {
          kind: 'leftover',
          keys: 'lock-signal:*',
          lockKeysOf: (key) => [key.replace('lock-signal:', 'lock:')],
        },
      },
    ],
    trace: {
      // The renewal and release scripts both get the signal key and a number. For a renewal the number is the lease in
      // seconds. For a release it is the signal's TTL in ms, which is 1000 by default.
      roleOf: ({ keys, args }) => {
        if (!keys[1]?.startsWith('lock-signal:')) return undefined;
        return args.length === 1 || args[1] === '1000' ? 'release' : undefined;
      },
      locksOfChannel: (list) =>
        list.startsWith('lock-signal:') ? [list.replace('lock-signal:', 'lock:')] : [],
    },
    // A Lock object keeps its id for all its holds, and applications give their host as the id.
    isTokenReused: true,
    shows: ['name'],
    expiry: 'none unless the caller gives expire; auto_renewal renews after two thirds',
    advice: {
      logs: { goneOrTaken: ['is not acquired or it already expired'] },
      fix: 'Raise `expire` of the lock above the slowest work, or set `auto_renewal=True`.',
      fixIfRenewed:
        'No renewal came in time, so look for a pause of the process or a lost connection, and raise `expire` of the lock.',
    },
    note: 'The holder has a name when the application gives an id.',
    unlock: {
      does: 'Deletes the lock, and wakes a waiter through the list `lock-signal:…`, as `reset()` does.',
      writes: (held) => {
        const signal = relatedKey(held, 'lock:', 'lock-signal:', 'reset() of the lock');
        return [
          write('DEL', signal),
          write('LPUSH', signal, '1'),
          write('PEXPIRE', signal, SIGNAL_MS),
          write('DEL', held.key),
        ];
      },
      fitsUnknown: ({ key, type, token }) =>
        type === 'string' && key.startsWith('lock:') && /^(?![0-9a-f]+$)[A-Za-z0-9+/]{24}$/.test(token),
    },
  },
  {
    id: 'celery-redbeat',
    title: 'celery-redbeat',
    language: 'Python',
    checked: { run: '2.4.2' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: ['redbeat::lock'],
    hasUniqueNames: true,
    shape: /:lock$(?<=(?::|redbeat[^:]*):lock)/s,
    read: redisPyToken,
    helpers: [{ name: /^redbeat\}?:(?!.*lock$)/s }],
    expiry: '25 minutes, renewed at each tick',
    advice: {
      logs: { goneOrTaken: ['LockNotOwnedError'] },
      fix: 'Raise `redbeat_lock_timeout` above the longest time between two ticks of beat.',
    },
    note: 'One scheduler holds the lock permanently, so it counts as a leader.',
    discover: { isLeader: true },
    unlock: { ...PLAIN, ranWith: '2.4.2' },
  },
  {
    id: 'celery-once',
    title: 'celery-once',
    language: 'Python',
    checked: { run: '3.0.1' },
    traced: { checked: 'run', losses: 'likely', failedCalls: 'yes' },
    keys: ['qo_*'],
    markers: /(?<![A-Za-z0-9])qo_/,
    // Stop before the task's arguments, which would create one resource per call.
    name: /^qo_(?<resource>(?:\w+\.)*[A-Za-z0-9]+)/,
    read: redisPyToken,
    trace: { triesOnce: true, releasesByDelete: true },
    hasNoOwnConnection: true,
    expiry: 'one hour, never renewed',
    advice: {
      fix: 'Raise `timeout` in the task’s `once` options, or `default_timeout`, above the longest time from enqueueing to the end of the work.',
    },
    note: 'The resource is the task’s name up to its first underscore.',
    unlock: { ...PLAIN, ranWith: '3.0.1' },
  },
  {
    id: 'celery-singleton',
    title: 'celery-singleton',
    language: 'Python',
    checked: { run: '0.3.1' },
    traced: { checked: 'run', losses: 'likely', failedCalls: 'yes' },
    keys: ['SINGLETONLOCK_*'],
    markers: /SINGLETONLOCK_/,
    hasUniqueNames: true,
    read: valueLike(new RegExp(`^(?<job>${UUID})$`)),
    trace: { triesOnce: true, releasesByDelete: true },
    shows: ['job'],
    hasNoExpiry: true,
    hasNoOwnConnection: true,
    expiry: 'none by default',
    advice: {
      fix: 'Raise `lock_expiry` of the task above the longest time from enqueueing to the end of the work.',
    },
    unlock: { ...PLAIN, ranWith: '0.3.1' },
  },
  {
    id: 'kombu',
    title: 'kombu, the transport of Celery',
    language: 'Python',
    checked: { run: '5.7.0' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: ['unacked_mutex'],
    hasUniqueNames: true,
    shape: /unacked_mutex$/s,
    read: redisPyToken,
    helpers: [{ name: /^(?:unacked(?:_index)?$|_kombu\.binding|celery-task(?:set)?-meta-)/s }],
    expiry: '300 s, never renewed',
    advice: {
      fix: 'Raise `unacked_mutex_expire` in the transport options above the time that restoring messages takes.',
    },
    unlock: { ...PLAIN, ranWith: '5.7.0' },
  },
  {
    id: 'dramatiq',
    title: 'Dramatiq ConcurrentRateLimiter',
    language: 'Python',
    checked: { run: '2.2.1' },
    traced: { checked: 'run', losses: 'likely', failedCalls: 'unless it retries' },
    keys: ['distributed-mutex*'],
    read: readDramatiqCount,
    isTokenReused: true,
    // These keys hold the broker's messages, acknowledgements and heartbeats, and are not locks.
    helpers: [{ name: /^dramatiq:(?:__|.*\.(?:msgs|DQ|XQ)$)/s }],
    expiry: '15 minutes, from the last acquire or release',
    advice: { fix: 'Raise `ttl` of the `ConcurrentRateLimiter` above the slowest work.' },
    note: 'Select names other than `distributed-mutex` with `--key-pattern`.',
    unlock: {
      does: 'Lowers the count from 1 to 0. Refuses any other count.',
      isHeld: async (held) => (await countOf(held)) > 0,
      writes: async (held) => {
        if ((await countOf(held)) === 1) return [write('DECRBY', held.key, '1')];
        throw new UnlockRefused(
          "Dramatiq stores only the number of holders, and it is not 1. Wait for the key to expire, or use decr() of the limiter's backend",
        );
      },
      ranWith: '2.2.1',
    },
  },
  {
    id: 'huey',
    title: 'huey lock_task',
    language: 'Python',
    checked: { run: '3.5.5' },
    traced: { checked: 'run', losses: 'no', failedCalls: 'unless it retries' },
    keys: ['huey.results.*', 'huey.r.*.lock.*'],
    hasUniqueNames: true,
    readsAnything: true,
    name: /^huey\.(?:results|r)\.(?<resource>[^.]+)/,
    read: (content) =>
      content.type === 'hash' ? fieldsLike(/\.lock\.(?<job>.+)$/s)(content) : valueLike(ANY_VALUE)(content),
    isTokenReused: true,
    sharesHash: true,
    trace: { triesOnce: true },
    // These keys hold task results, queues and schedules, and are not locks.
    helpers: [{ name: /^huey\.(?:r\.(?!.*\.lock\.)|redis\.|schedule\.)/s }],
    shows: ['job'],
    hasNoExpiry: true,
    expiry: 'none, unless ttl is given',
    advice: { fix: 'Raise `ttl` of `lock_task` above the slowest work.' },
    note: 'An application’s locks are fields of one hash, which counts as one key and expires with its last lock. If the hash also holds large results, or about a thousand, it is too large to read.',
    unlock: {
      does: 'Removes the field of the lock, or its key. Results and other locks stay.',
      lease: async (held) => {
        if (held.type !== 'hash') return leaseByType(held);
        const expiry = ['HPTTL', held.key, 'FIELDS', '1', held.token] as const;
        // Use the field's TTL only if HPTTL works, because hash fields cannot expire before Redis 7.4 and Valkey 9.
        return (await held.peek(...expiry)).length > 0 ? [expiry] : [];
      },
      writes: removeHolder,
      ranWith: '3.5.5',
    },
  },
  {
    id: 'rq-scheduler',
    title: 'RQ scheduler',
    language: 'Python',
    checked: { run: '3.1.0' },
    traced: { checked: 'run', losses: 'likely', failedCalls: 'unless it retries' },
    keys: ['rq:scheduler-lock:*'],
    hasUniqueNames: true,
    shape: /:scheduler-lock:/s,
    name: /:scheduler-lock:(?<resource>.+)$/s,
    read: valueLike(new RegExp(`^(?<process>[1-9]\\d{0,6}|${HEX_32})$`)),
    helpers: [{ name: RQ_DATA }],
    isTokenReused: true,
    shows: ['process'],
    expiry: 'the scheduler’s interval plus 60 s, renewed every interval',
    advice: {
      fix: 'Find what stalled the scheduler for over a minute, because its lease is always the `interval` of `RQScheduler` plus 60 s.',
    },
    note: 'One scheduler holds the lock permanently.',
    discover: { isLeader: true },
    unlock: { ...PLAIN, ranWith: '3.1.0' },
  },
  {
    id: 'arq',
    title: 'arq',
    language: 'Python',
    checked: { run: '0.28.0' },
    traced: { checked: 'run', losses: 'likely', failedCalls: 'none: a job has one worker' },
    keys: ['arq:in-progress:*'],
    hasUniqueNames: true,
    // arq's locks are recognised by key name only, because their value is always 1, which any other key may have too.
    read: () => undefined,
    helpers: [{ name: /^arq:(?:(?:job|result|retry):|.*:health-check$)/s }],
    isTokenReused: true,
    staysAfterRelease: true,
    trace: { triesOnce: true, releasesByDelete: true, hidesCalls: true },
    expiry: 'the longest job timeout plus 10 s, never renewed',
    advice: {
      fix: 'Find what blocked the event loop of the worker, because arq cancels a job at `job_timeout` only while that runs.',
    },
    note: 'If a job’s key expires, a second worker runs the job. A cron job’s key stays for a minute after the job ends.',
    unlock: PLAIN,
  },
  {
    id: 'sentry',
    title: 'Sentry',
    language: 'Python',
    checked: { read: 'commit 008af59' },
    keys: ['l:*'],
    name: /^l:(?<resource>[^:]+)/s,
    read: valueLike(new RegExp(`^(?<process>${HEX_32})$`)),
    isTokenReused: true,
    shows: ['process'],
    hasRunId: true,
    expiry: 'given by the caller, never renewed',
    advice: {
      logs: { gone: ['No lock at key exists'], taken: ['cannot be released by'] },
      fix: 'Raise `duration` of the lock above the slowest work.',
    },
    unlock: PLAIN,
  },
];

async function countOf({ key, read }: Held): Promise<number> {
  return Number((await read('GETRANGE', key, '0', '19'))[0]);
}

/**
 * Whether these locks look like redis-py's: all tokens are UUIDs without dashes, or the key begins with Django's cache
 * version, such as `:1:`.
 */
export function isRedisPy({ shape, tokens }: SeenLocks): boolean {
  return /^:\d+:/.test(shape) || tokens.every((token) => token.hasUuidVersion);
}
