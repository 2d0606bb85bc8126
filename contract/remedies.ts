// What to change after a lost lock. The client's errors and all views of the exporter take their remedies from here.
// Each is made of whole sentences, with code in backticks. `exporter/libraries/` adds the settings of other libraries.

import type { RedisReason } from './wire/outcomes.js';

const USE_WATCHDOG = 'renew the lease with `watchdog: true`, and set `maxHoldMs` above the slowest run.';
const SHORTEN_PAUSE = 'Move blocking work off the event loop, or raise `leaseMs` to twice the pause';
const RELEASE = 'Make sure that every path calls `release()`, as `withLock` does.';
const RAISE_MAX_HOLD = 'Raise `maxHoldMs` above the slowest run, unless the work hung.';

export const REMEDIES = {
  // For a holder of any library.
  longerLease: 'Make the lease longer than the slowest work, or renew it during the work.',
  longerLeaseThanPause: 'Make the lease longer than the slowest work and the longest pause.',
  longerLeaseThanGap: 'Make the lease longer than the longest gap between renewals.',
  lateRenewals:
    'The renewals stopped or came late, so look for a pause or a lost connection, and make the lease longer than that.',
  findPause:
    'Find out why the process stood still: garbage collection, a blocked event loop or a CPU limit. If that cannot be avoided, raise `leaseMs`.',
  checkConnection:
    'Check the connection between the holder and Redis. Raise `leaseMs` to outlast short outages.',
  releaseOnce:
    'Release once, after all the work: look for a nested unlock or a missing `await`. Stop the renewals before the release.',
  acquireWithNx:
    'The key was written without `NX` while it was held, so this lock keeps nobody out. Take it with `SET … NX PX …`, and renew it only by a script that checks its owner.',

  // For what happened to Redis.
  findDeleter: 'Find out who deleted or overwrote the key, and whether Redis evicts keys.',
  stopBeforeFreeing: 'Stop a holder before you free its lock.',
  findFlusher: 'Find out who flushed Redis, and let that program delete only its own keys.',
  persistLocks:
    'Find out why Redis restarted. To keep locks across restarts, run `CONFIG SET appendonly yes` while it has memory and disk to spare, and only then add that to its file.',
  separateFromCache:
    'Move the locks to a Redis without a cache. Do not set `noeviction` on a full Redis, which would then refuse every lock.',
  fenceAfterFailover: 'A failover can lose locks, so let your storage check the fencing token.',
  refuseStaleWrites: 'A failover can lose locks, so let your storage refuse stale writes.',
  findStall: 'Find out why Redis did not answer: a slow command, a fork, a restart or the network.',

  // For our lock client, which has measured the loss.
  shortenPause: `${SHORTEN_PAUSE}.`,
  // Without renewals, the work before the pause has already used up part of the lease.
  shortenPauseAndRenew: `${SHORTEN_PAUSE} and set \`watchdog: true\`.`,
  useWatchdog: `If a call hung or the process was short of CPU, fix that. Otherwise ${USE_WATCHDOG}`,
  releaseOrUseWatchdog: `${RELEASE} If the work was only slow, or short of CPU, ${USE_WATCHDOG}`,
  renewSooner: 'Call `renew()` more often, or raise `leaseMs` above the slowest step between two calls.',
  releaseOrRenewSooner: `${RELEASE} If a step was only slow, call \`renew()\` more often, or raise \`leaseMs\` above that step.`,
  raiseMaxHold: RAISE_MAX_HOLD,
  releaseOrRaiseMaxHold: `${RELEASE} ${RAISE_MAX_HOLD}`,
  findEvictionOrDeleter:
    'Look at `evicted_keys` in `INFO stats`. If it rises, move the locks to a Redis without a cache. Otherwise find who deletes the key.',
  fenceAfterServerChange: 'Let your storage check the fencing token, because no lease prevents this.',
  outlastConnection:
    'Raise `leaseMs` to twice the longest outage of the connection. If other commands, such as `BLPOP`, share it, give the locks their own. If other processes got no reply either, look at Redis and the network.',
  closeAfterWork:
    'At a shutdown, follow `close()` with `process.exit()`, and call no `disconnect()` or `quit()` while work runs. If nobody closed the connection, let its `retryStrategy` keep reconnecting.',
  outlastFailover: 'Raise `leaseMs` to twice the time that a failover takes.',
  outlastRestart: 'Find out why Redis restarted, and raise `leaseMs` to twice the time that a restart takes.',
  outlastStall:
    'Raise `leaseMs` to twice that outage, or remove its cause. `SLOWLOG GET` shows a slow command, and the log of Redis a restart or a failover.',
  findRenewalReason: 'Look at the `reason` of `redis_lock_renewal_failures_total`.',
  findRefusal: 'The `cause` of the holder’s `LeaseLostError` has the whole reply of Redis.',
  checkCpu: 'Look at the CPU of the holder’s process at that time.',
} as const;

type Refusal = readonly [words: string, remedy: string];

const REFUSALS: Readonly<Record<string, Refusal>> = {
  no_permission: ['NOPERM', 'Give the client’s Redis user the permission that `ACL LOG` names.'],
  no_auth: ['WRONGPASS or NOAUTH', 'Correct the client’s password, or turn its Redis user on again.'],
  no_replicas: ['NOREPLICAS', 'Bring back the replicas that `min-replicas-to-write` asks for.'],
  readonly: [
    'READONLY',
    'Connect the client through Sentinel or the primary endpoint, because it reached a replica. If it already connects that way, restart it, because a connection can stay with the old master.',
  ],
  out_of_memory: ['OOM', 'Give Redis more memory.'],
  busy: ['BUSY', 'Shorten the script that blocked Redis, which `SLOWLOG GET` shows.'],
  loading: ['LOADING', 'Raise `leaseMs` to twice the time in which Redis starts and loads its data.'],
  cluster_down: ['CLUSTERDOWN', 'Bring back the master that `CLUSTER NODES` marks with `fail`.'],
  master_down: ['MASTERDOWN', 'Connect the client to the master, because it reached a replica without one.'],
  moved: [
    'MOVED, ASK or TRYAGAIN',
    'Use a Cluster client, and raise `leaseMs` to twice the time in which a slot moves to another node.',
  ],
  cross_slot: ['CROSSSLOT', REMEDIES.findRefusal],
  wrong_type: ['WRONGTYPE', 'Find the program that wrote a value of another type to the lock’s key.'],
  max_clients: [
    '“max number of clients reached”',
    'Raise `maxclients`, or close unused connections, which `CLIENT LIST` shows.',
  ],
  script: ['an error in the script', REMEDIES.findRefusal],
  bad_reply: ['a reply that the client could not read', 'Look for a proxy that changes replies.'],
  other: ['ERR', REMEDIES.findRefusal],
  MISCONF: [
    'MISCONF',
    'Remove what keeps Redis from saving, such as a full disk. If `INFO persistence` then still shows `rdb_last_bgsave_status:err`, run `BGSAVE`.',
  ],
} satisfies Record<Exclude<RedisReason, 'connection' | 'command_timeout'> | 'MISCONF', Refusal>;

/**
 * Redis's own words for a refused renewal, and its remedy.
 * @param error a reason of the contract, or the first word of a reply that has no reason
 */
export function refusalOf(error: string): Refusal {
  return (Object.hasOwn(REFUSALS, error) && REFUSALS[error]) || [error, REMEDIES.findRefusal];
}
