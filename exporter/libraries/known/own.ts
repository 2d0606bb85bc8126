import { isQueued, isShared, LOCK_FORMS, type LockForm } from '../../../contract/forms.js';
import { REPORTING_MARK } from '../../../contract/token-mark.js';
import { SENDER_TAG, senderOfToken } from '../../../contract/token-sender.js';
import { FENCE_MARKER, fenceKey } from '../../../lua/fence-key.js';
import { helperKey } from '../../../lua/forms/helper-keys.js';
import { membersLike, type ReadHolders, valueLike } from '../holders.js';
import type { Companion, Library } from '../library.js';
import { PLAIN, removeMembers, type Unlock } from '../unlock.js';

const COMMON = {
  language: 'Node.js',
  checked: { run: 'this release' },
  traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
  keys: [],
  isDistinct: true,
  isOwnClient: true,
  expiry: 'given by the caller; `watchdog` renews after a third',
  advice: {
    fix: 'Raise `leaseMs` above the slowest work, or `maxHoldMs` if the lock has a `watchdog`.',
    fixIfRenewed:
      'No renewal came in time, so raise `maxHoldMs` if the hold reached it, and otherwise `leaseMs`.',
  },
} as const;

/**
 * The sorted set in which callers wait for a lock. If the key is missing, the number of waiters is unknown rather than
 * zero, because the queue has another name when the client uses an ioredis `keyPrefix`.
 */
const QUEUE: Companion = {
  says: 'waiters',
  command: 'ZCARD',
  keyOf: (name) => helperKey(fenceKey(Buffer.from(name, 'latin1')), 'queue').toString('latin1'),
  isRare: true,
};

const VERBS = ['acquire', 'renew', 'release', 'check'] as const;

const SHARED: Unlock = {
  does: 'Removes the holder. The key then expires with its last holder.',
  writes: (held) => removeMembers(held, [held.token], 1),
};

const THIS_VERSION = { ranWith: 'this one' };

const UNLOCKS: Readonly<Record<LockForm, Unlock>> = {
  reentrant: { ...SHARED, ...THIS_VERSION },
  multi: { ...PLAIN, does: 'Deletes this key of the set.' },
  fair: { ...PLAIN, ...THIS_VERSION },
  read: { ...SHARED, ...THIS_VERSION },
  write: { ...PLAIN, ...THIS_VERSION },
  redlock: { ...PLAIN, does: 'Deletes the key on this master.' },
};

const NOTES: Readonly<Record<LockForm, string>> = {
  reentrant: 'Each nested acquisition counts as a holder.',
  multi: 'Each lock of the set has its own key.',
  fair: 'With an ioredis `keyPrefix`, waiters are unknown.',
  read: 'Each reader is a holder. With an ioredis `keyPrefix`, waiters are unknown.',
  write: 'With an ioredis `keyPrefix`, waiters are unknown.',
  redlock: 'An exporter or a command sees only the master that it is connected to.',
};

/**
 * The lock types of this package's own client. The plain lock comes last, because its token pattern can also match the
 * tokens of the other lock types.
 */
export const OWN: readonly Library[] = [
  ...LOCK_FORMS.map(libraryOf),
  {
    ...COMMON,
    id: 'redis-lock-exporter',
    title: 'The lock client of this package',
    read: withSenders(valueLike(new RegExp(`^${REPORTING_MARK}`))),
    trace: {
      // All lock types except the plain lock use a script whose first argument names the operation, such as `renew`.
      roleOf: ({ keys, args: [verb] }) =>
        keys.some((key) => key.includes(FENCE_MARKER)) ? VERBS.find((one) => one === verb) : undefined,
    },
    note: 'The locks are recognised if the client has an emitter, even if no events arrive.',
    unlock: { ...PLAIN, ...THIS_VERSION },
  },
];

function libraryOf(form: LockForm): Library {
  const type = `\\.${form}(?:\\.[0-9a-f]{16})?`;
  const suffix = isShared(form) ? `(?:${SENDER_TAG})?${type}` : `${type}(?:\\.${SENDER_TAG})?`;
  const token = new RegExp(`^(?:${REPORTING_MARK})?[\\w-]{24}${suffix}$`);
  return {
    ...COMMON,
    id: `rle-${form}`,
    title: `The lock client of this package: ${form}`,
    read: withSenders(isShared(form) ? membersLike(token, 'endsAtMs') : valueLike(token)),
    companions: isQueued(form) ? [QUEUE] : [],
    trace: { cleansUp: true },
    isOnManyMasters: form === 'redlock',
    note: NOTES[form],
    unlock: UNLOCKS[form],
  };
}

/** Adds to each holder the `app` and `instance` that its token names. */
function withSenders(read: ReadHolders): ReadHolders {
  return (content) =>
    read(content)?.map((holder) => {
      const sender = senderOfToken(holder.token);
      return sender ? { ...holder, sender } : holder;
    });
}
