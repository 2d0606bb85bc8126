import { HEX_32, UUID } from '../holder-names.js';
import { either, membersLike, valueLike } from '../holders.js';
import type { Library } from '../library.js';
import { PLAIN, removeHolder, type Unlock, write } from '../unlock.js';
import { isRedisPy } from './python.js';
import { NODE_REDISSON } from './redisson.js';

/** A token of redis-semaphore: a UUID, to which the application may add a suffix that names the holder. */
const SEMAPHORE_TOKEN = new RegExp(`^${UUID}(?:-(?<name>.+))?$`, 's');

/**
 * Extracts the queue name from the key of a job's lock. With the default prefix, the queue is the segment after
 * `bull:`. With a custom prefix, it is the segment before the job id; the id of a repeating job itself contains colons.
 */
const BULL_QUEUE = /(?:^bull:|:(?=[^:]+:(?:repeat:.+|[^:]+):lock$))(?<resource>[^:]+):.+:lock$/s;

const JOB_LOCK: Unlock = {
  ...PLAIN,
  does: 'Deletes the key. A worker takes the job again after its next check for stalled jobs.',
};

export const NODE: readonly Library[] = [
  {
    id: 'redlock',
    title: 'redlock and redlock-universal',
    language: 'Node.js',
    checked: { run: 'redlock 5.0.0-beta.2, redlock-universal 0.8.5' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: [],
    read: valueLike(new RegExp(`^${HEX_32}$`)),
    expiry: 'given by the caller; renewed shortly before its end with `using`',
    advice: {
      // The errors of redlock 5 and 4. redlock-universal only returns false.
      logs: {
        goneOrTaken: ['unable to achieve a quorum', 'Unable to fully release the lock'],
        from: 'release',
      },
      fix: 'Raise the `duration` of `acquire` above the slowest work, or extend the lock during the work, as `using` does in redlock 5, and do not block the event loop.',
      fixIfRenewed:
        'No extension came in time, so look for a blocked event loop, and raise the `duration` of the lock.',
    },
    discover: { fits: (seen) => !isRedisPy(seen) },
    unlock: PLAIN,
  },
  {
    id: 'redis-semaphore',
    title: 'redis-semaphore',
    language: 'Node.js',
    checked: { run: '5.8.0' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: ['mutex:*', 'semaphore:*'],
    name: /^(?:mutex|semaphore):(?<resource>[^:]+):/s,
    read: either(valueLike(SEMAPHORE_TOKEN), membersLike(SEMAPHORE_TOKEN, 'startedAtMs')),
    trace: { cleansUp: true },
    // A Mutex or Semaphore object keeps its identifier for all its holds.
    isTokenReused: true,
    shows: ['name', 'start'],
    expiry: '10 s, renewed every 8 s',
    advice: {
      logs: {
        goneOrTaken: [
          'Lost mutex for key',
          'Lost semaphore for key',
          'Lost multi-semaphore',
          'Lost redlock-',
        ],
      },
      fix: 'Raise `lockTimeout` above the longest time for which the event loop is blocked, because that stops the refresh.',
    },
    unlock: {
      does: 'Deletes a mutex. Of a semaphore, it removes all permits of the holder.',
      writes: async (held) => {
        const { key, type, token, read } = held;
        // A MultiSemaphore stores a holder's permits as `<identifier>_0`, `<identifier>_1` and so on. Remove them all.
        const [, identifier] = /^(.+)_\d+$/s.exec(token) ?? [];
        if (type !== 'zset' || identifier === undefined) return removeHolder(held);
        const permits = new Set([token]);
        for (let at = 0; (await read('ZSCORE', key, `${identifier}_${at}`)).length > 0; at += 1)
          permits.add(`${identifier}_${at}`);
        return [write('ZREM', key, ...permits)];
      },
    },
  },
  NODE_REDISSON,
  {
    id: 'bullmq',
    title: 'BullMQ',
    language: 'Node.js',
    checked: { run: '6.9.0' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'none: a job has one worker' },
    keys: ['bull:*:lock'],
    hasUniqueNames: true,
    shape: /:[^:]+:[^:]+:lock$/s,
    name: BULL_QUEUE,
    read: valueLike(new RegExp(`^(?<process>${UUID}|${HEX_32}):\\d+$`)),
    trace: {
      // Scripts that renew or release a job's lock get the `:stalled` key. If a script also gets the `:active` list, it
      // moves the job out of that list and releases the lock. This applies to Bull too, which has the same scripts.
      roleOf: ({ keys }) => {
        if (!keys.some((key) => key.endsWith(':stalled'))) return undefined;
        return keys.some((key) => key.endsWith(':active')) ? 'release' : 'renew';
      },
    },
    // These keys hold the jobs, states and counters of queues, and are not locks.
    helpers: [{ name: /^(?:bull|bullmq|BULL|BULLMQ)\}?:[^:]+:(?!.*:lock$)/s }, { name: /:stalled-check$/s }],
    shows: ['process'],
    hasRunId: true,
    expiry: '30 s, renewed every 15 s',
    advice: {
      logs: { gone: ['Missing lock for job'], taken: ['Lock mismatch for job'] },
      fix: 'Raise `lockDuration` of the worker, or move work that blocks the event loop into a sandboxed processor.',
    },
    // The field `pb` (`processedBy`) of the job's hash contains the worker's `name` option.
    processName: { keyOf: (key) => key.replace(/:lock$/, ''), field: 'pb' },
    note: 'If the queue has another prefix, use `--key-pattern "myprefix:*:lock"`.',
    unlock: { ...JOB_LOCK, ranWith: '6.9.0' },
  },
  {
    id: 'bull',
    title: 'Bull',
    language: 'Node.js',
    checked: { run: '4.16.5' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'none: a job has one worker' },
    keys: ['bull:*:lock'],
    hasUniqueNames: true,
    // Require "bull" in a custom prefix, because any other key with a plain UUID could be a hand-written lock.
    shape: /:lock$(?<=(?:[Bb]ull|BULL)[^:]*:[^:]+:.+:lock)/s,
    name: BULL_QUEUE,
    read: valueLike(new RegExp(`^(?<process>${UUID})$`)),
    isTokenReused: true,
    shows: ['process'],
    hasRunId: true,
    expiry: '30 s, renewed every 15 s',
    advice: {
      logs: { gone: ['Missing lock for job'], taken: ['Lock mismatch for job'] },
      fix: 'Raise `settings.lockDuration` of the queue, or move work that blocks the event loop into a sandboxed processor.',
    },
    note: 'Each Queue object counts as a process. If the queue has another prefix, use `--key-pattern "myprefix:*:lock"`.',
    unlock: { ...JOB_LOCK, ranWith: '4.16.5' },
  },
];
