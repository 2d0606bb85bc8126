import { UUID } from '../holder-names.js';
import { either, fieldsLike, fromSeconds, type Holder, type ReadHolders, valueLike } from '../holders.js';
import type { Library } from '../library.js';
import { type Held, leaseByType, PLAIN, relatedKey, removeHolder, UnlockRefused, write } from '../unlock.js';

/**
 * Reads a lock of redis_queued_locks: a hash whose fields all describe one holder. The field `acq_id` is
 * `rql:acq:<pid>/<thread>/<fiber>/<ractor>/<random>`.
 */
const readQueuedLock: ReadHolders = (content) => {
  if (content.type !== 'hash') return undefined;
  const { fields } = content;
  const token = fields.get('acq_id');
  if (token === undefined || !fields.has('hst_id') || !fields.has('ini_ttl')) return undefined;
  const [, process, thread] = /^rql:acq:(\d+)\/(\d+)\//.exec(token) ?? [];
  return [{ token, ...(process && thread ? { process, thread } : {}), ...startOf(fields.get('ts')) }];
};

/** TTL of the list that wakes a waiter after an unlock. sidekiq-unique-jobs uses the same value. */
const SIDEKIQ_SIGNAL_MS = '5000';

const expiryKey = (held: Held) => relatedKey(held, 'lock:owner:', 'lock:expire:', 'unlock of Redis::Lock');

export const RUBY: readonly Library[] = [
  {
    id: 'sidekiq-unique-jobs',
    title: 'sidekiq-unique-jobs',
    language: 'Ruby',
    checked: { read: '6.0.25, 8.1.0, commit 76aa8c9 of version 9' },
    traced: { checked: 'read', losses: 'yes', failedCalls: 'no' },
    // The key ends in `:EXISTS` in version 6, and in `:LOCKED` since version 7.
    keys: ['uniquejobs:*:LOCKED', 'uniquejobs:*:EXISTS'],
    hasUniqueNames: true,
    shape: /:[0-9a-f]{32}(?::RUN)?:(?:LOCKED|EXISTS)$/s,
    markers: /:[0-9a-f]{32,64}:(?:LOCKED|EXISTS)$/,
    readsAnything: true,
    read: either(fieldsLike(/^(?<job>.+)$/s, readSidekiqJob), valueLike(/^(?<job>[0-9a-f]{24})$/)),
    helpers: [
      {
        name: /^uniquejobs\}?:[0-9a-f]{32,}(?!.*:(?:LOCKED|EXISTS)$)/s,
        problem: { kind: 'leftover', keys: 'uniquejobs:*', lockKeysOf: sidekiqLockKeys },
      },
      { name: /^uniquejobs\}?:(?!.*:(?:LOCKED|EXISTS)$)/s },
    ],
    trace: { hidesCalls: true },
    shows: ['job', 'name', 'start'],
    hasNoExpiry: true,
    hasNoOwnConnection: true,
    expiry: 'none unless lock_ttl is given',
    advice: {
      fix: 'Raise `lock_ttl` in the job’s `sidekiq_options` above the longest time from enqueueing to the end of the work.',
    },
    unlock: {
      does: 'Removes the job, the keys beside the lock and its entry in `uniquejobs:digests`, and wakes a waiter.',
      writes: async (held) => {
        const { key, read } = held;
        const digest = key.replace(/:LOCKED$/, '');
        const digests = `${/^(.*?)uniquejobs:/s.exec(key)?.[1] ?? ''}uniquejobs:digests`;
        const queued = `${digest}:QUEUED`;
        if (digest === key || !['list', 'none'].includes((await read('TYPE', queued))[0] ?? ''))
          throw new UnlockRefused(
            'the keys are not those of sidekiq-unique-jobs 7 or later. Use SidekiqUniqueJobs::Digests.new.delete_by_digest',
          );
        const isLast = (await read('HLEN', key))[0] === '1';
        const isListed = isLast && (await read('ZSCORE', digests, digest)).length > 0;
        return [
          ...removeHolder(held),
          write('DEL', digest),
          write('DEL', `${digest}:INFO`),
          ...(isLast ? [write('DEL', `${digest}:PRIMED`)] : []),
          ...(isListed ? [write('ZREM', digests, digest)] : []),
          write('LPUSH', queued, '1'),
          write('PEXPIRE', queued, SIDEKIQ_SIGNAL_MS),
        ];
      },
    },
  },
  {
    id: 'redis_queued_locks',
    title: 'redis_queued_locks',
    language: 'Ruby',
    checked: { read: 'commit 4b35e2c' },
    keys: ['rql:lock:*'],
    name: /^rql:lock:(?<resource>[^:]+):/s,
    read: readQueuedLock,
    isDistinct: true,
    helpers: [
      {
        name: /^rql:lock_queue:/s,
        problem: {
          kind: 'queue_without_lock',
          keys: 'rql:lock_queue:*',
          lockKeysOf: (key) => [key.replace('rql:lock_queue:', 'rql:lock:')],
        },
      },
    ],
    companions: [
      {
        says: 'waiters',
        command: 'ZCARD',
        keyOf: (name) => name.replace('rql:lock:', 'rql:lock_queue:'),
      },
    ],
    shows: ['process', 'thread', 'start'],
    expiry: 'given by the caller',
    advice: { fix: 'Raise `ttl` of `lock` above the slowest work.' },
    unlock: {
      does: 'Deletes the lock and its queue, as `unlock` does.',
      isHeld: async ({ key, token, read }) => (await read('HGET', key, 'acq_id'))[0] === token,
      lease: ({ key }) => [
        ['PTTL', key],
        ['HGET', key, 'ts'],
      ],
      writes: (held) => [
        write('DEL', relatedKey(held, 'rql:lock:', 'rql:lock_queue:', 'unlock of the client')),
        write('DEL', held.key),
      ],
    },
  },
  {
    id: 'redlock-rb',
    title: 'redlock-rb',
    language: 'Ruby',
    checked: { read: 'commit f176e57' },
    keys: [],
    read: valueLike(new RegExp(`^${UUID}$`)),
    expiry: 'given by the caller, extended by hand',
    advice: { fix: 'Raise `ttl` of `lock` above the slowest work.' },
    // Discovery never attributes a lock to this library, because too many other libraries also write a plain UUID.
    discover: { fits: () => false },
    unlock: PLAIN,
  },
  {
    id: 'gitlab',
    title: 'GitLab ExclusiveLease',
    language: 'Ruby',
    checked: { read: 'commit 017a6c1' },
    keys: ['gitlab:exclusive_lease:*'],
    hasUniqueNames: true,
    name: /^gitlab:exclusive_lease:(?<resource>[^:]+)/s,
    read: valueLike(new RegExp(`^${UUID}$`)),
    expiry: 'given by the caller, renewed by hand',
    advice: { fix: 'Raise `timeout` of the `ExclusiveLease` above the slowest work.' },
    note: 'GitLab also uses these keys as throttles, which nobody releases.',
    unlock: PLAIN,
  },
  {
    id: 'redis-lock-rb',
    title: 'redis-lock (mlanett)',
    language: 'Ruby',
    checked: { read: 'commit 01b1b85' },
    keys: ['lock:owner:*'],
    name: /^lock:owner:(?<resource>[^:]+):/s,
    read: valueLike(/^(?<host>[^:]+):(?<process>\d+)$/s),
    isTokenReused: true,
    helpers: [{ name: /^lock:expire:/s, value: /^\d{10}(?:\.\d+)?$/ }],
    companions: [
      {
        says: 'expiry',
        command: 'GETRANGE',
        keyOf: (name) => name.replace('lock:owner:', 'lock:expire:'),
      },
    ],
    shows: ['host', 'process'],
    expiry: 'stored in a separate key, which other callers check',
    advice: { fix: 'Raise `life` of the lock above the slowest work.' },
    unlock: {
      does: 'Deletes the key of the owner and the key of the expiry.',
      lease: (held) => [...leaseByType(held), ['GETRANGE', expiryKey(held), '0', '63']],
      writes: (held) => [write('DEL', held.key), write('DEL', expiryKey(held))],
      fitsUnknown: ({ key, type }) => type === 'string' && key.startsWith('lock:owner:'),
    },
  },
];

/**
 * Parses the value of a job's field in a sidekiq-unique-jobs lock. Up to version 8 the value is the time of the grant.
 * Since version 9 it is a JSON object with that time and the worker.
 */
function readSidekiqJob(value: string): Partial<Holder> {
  if (!value.startsWith('{')) return startOf(value);
  try {
    const { time, worker } = JSON.parse(value);
    return { ...startOf(String(time)), ...(typeof worker === 'string' ? { name: worker } : {}) };
  } catch {
    return {};
  }
}

function sidekiqLockKeys(helperKey: string): readonly string[] {
  const digest = helperKey.replace(/:(?:QUEUED|PRIMED|INFO|GRABBED|AVAILABLE|VERSION)$/, '');
  return [`${digest}:LOCKED`, `${digest}:EXISTS`];
}

function startOf(seconds: string | undefined): Partial<Holder> {
  const startedAtMs = fromSeconds(seconds);
  return startedAtMs === undefined ? {} : { startedAtMs };
}
