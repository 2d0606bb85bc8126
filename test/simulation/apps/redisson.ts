import type { Timer } from '../../../contract/clock.js';
import { modelScript } from '../redis/script.js';
import { type Caller, evalScript, type Lock, type LockRequest, type Recipe } from './recipe.js';

// These scripts send the commands that MONITOR shows for Redisson's. No caller takes a lock twice, so they lack that case.
const ACQUIRE = modelScript(
  `local key, lease, holder = KEYS[1], ARGV[1], ARGV[2]
   local is_taken = redis.call('exists', key) == 1 and redis.call('hexists', key, holder) == 0
   if is_taken then return redis.call('pttl', key) end
   redis.call('hincrby', key, holder, 1)
   redis.call('pexpire', key, lease)`,
  (call, [key = ''], [leaseMs = '', holder = '']) => {
    if (call('exists', key) === 1 && call('hexists', key, holder) === 0) return call('pttl', key);
    call('hincrby', key, holder, '1');
    call('pexpire', key, leaseMs);
    return null;
  },
);

const RENEW = modelScript(
  `return redis.call('hexists', KEYS[1], ARGV[2]) == 1 and redis.call('pexpire', KEYS[1], ARGV[1]) or 0`,
  (call, [key = ''], [leaseMs = '', holder = '']) =>
    call('hexists', key, holder) === 1 ? call('pexpire', key, leaseMs) : 0,
);

const RELEASE = modelScript(
  `local key, channel, latch = unpack(KEYS)
   redis.call('get', latch)
   if redis.call('hexists', key, ARGV[3]) == 0 then return end
   redis.call('hincrby', key, ARGV[3], -1)
   redis.call('del', key)
   redis.call(ARGV[4], channel, ARGV[1])
   redis.call('set', latch, 1, 'px', ARGV[5])
   return 1`,
  (call, [key = '', channel = '', latch = ''], [message = '', , holder = '', publish = '', latchMs = '']) => {
    call('get', latch);
    if (call('hexists', key, holder) === 0) return null;
    call('hincrby', key, holder, '-1');
    call('del', key);
    call(publish, channel, message);
    call('set', latch, '1', 'px', latchMs);
    return 1;
  },
);

const WATCHDOG_LEASE_MS = 30_000;
const LATCH_MS = 18_000;

const channelOf = (key: string) => `redisson_lock__channel:{${key}}`;
const holderOf = ({ process, thread }: Caller) => `${process.uuid}:${70 + thread}`;

/** A waiter subscribes, tries again, and then sleeps until a release, the expiry or its time limit. */
async function take(caller: Caller, { key, leaseMs, waitMs }: LockRequest): Promise<boolean> {
  const { process, send } = caller;
  const untilMs = process.monoMs() + waitMs;
  const attempt = () => evalScript(send, ACQUIRE, [key], [String(leaseMs), holderOf(caller)]);
  if ((await attempt()) === null) return true;
  if (waitMs === 0) return false;
  let wake = () => {};
  const unsubscribe = caller.subscribe(channelOf(key), () => wake());
  let leftMs = await attempt();
  while (leftMs !== null && process.monoMs() < untilMs) {
    await new Promise<void>((resolve) => {
      wake = resolve;
      process.setTimer(resolve, Math.min(Number(leftMs), untilMs - process.monoMs()));
    });
    if (process.monoMs() < untilMs) leftMs = await attempt();
  }
  unsubscribe();
  return leftMs === null;
}

async function release(caller: Caller, { key, leaseMs }: LockRequest): Promise<void> {
  const latch = `redisson_unlock_latch:{${key}}`;
  const keys = [key, channelOf(key), `${latch}:${caller.chance.hex(32)}`];
  const args = ['0', String(leaseMs), holderOf(caller), 'PUBLISH', String(LATCH_MS)];
  await evalScript(caller.send, RELEASE, keys, args);
  await caller.send('DEL', `${latch}:${caller.process.uuid}`);
}

/** Renews at each third of the lease, until the lock is released or found gone. */
function withWatchdog(caller: Caller, request: LockRequest): Lock {
  const args = [String(request.leaseMs), holderOf(caller)];
  let isHeld = true;
  let timer: Timer;
  const renewLater = () => {
    timer = caller.process.setTimer(async () => {
      if ((await evalScript(caller.send, RENEW, [request.key], args)) !== 1) isHeld = false;
      if (isHeld) renewLater();
    }, request.leaseMs / 3);
  };
  renewLater();
  return {
    keep: () => Promise.resolve(isHeld),
    release: () => {
      isHeld = false;
      timer.cancel();
      return release(caller, request);
    },
  };
}

function withLease(caller: Caller, request: LockRequest): Lock {
  return { keep: () => Promise.resolve(true), release: () => release(caller, request) };
}

function redisson(hold: typeof withLease): Recipe {
  return {
    keyOf: (resource, id) => `${resource}:${id}`,
    lateSign: 'token',
    namesProcess: true,
    scripts: [ACQUIRE, RENEW, RELEASE],
    open: (caller) => ({
      acquire: async (request) => ((await take(caller, request)) ? hold(caller, request) : undefined),
    }),
  };
}

export const REDISSON_RECIPES = {
  redisson: redisson(withLease),
  watchdog: { ...redisson(withWatchdog), watchdogLeaseMs: WATCHDOG_LEASE_MS },
};
