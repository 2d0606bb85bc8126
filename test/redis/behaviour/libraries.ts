import type { Redis } from 'ioredis';

/** One holder's commands for one lock. Each resolves with whether Redis did what was asked. */
export interface ScriptedLock {
  acquire(leaseMs: number): Promise<boolean>;
  renew(leaseMs: number): Promise<boolean>;
  release(): Promise<boolean>;
}

/** MONITOR shows whether this succeeded. After a plain SET NX the trace would report the grant seconds later. */
const SET_IF_FREE = `if redis.call('exists', KEYS[1]) == 1 then return 0 end
  redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])
  return 1`;

/** A string with a random token, like the locks of redis-py, redsync and BullMQ. */
export function tokenLock(redis: Redis, key: string, token: string): ScriptedLock {
  const ifOwned = async (command: string, ...args: number[]) => {
    const script = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(${command}) end return 0`;
    return (await redis.eval(script, 1, key, token, ...args)) === 1;
  };
  return {
    acquire: async (leaseMs) => (await redis.eval(SET_IF_FREE, 1, key, token, leaseMs)) === 1,
    renew: (leaseMs) => ifOwned(`'pexpire', KEYS[1], ARGV[2]`, leaseMs),
    release: () => ifOwned(`'del', KEYS[1]`),
  };
}

/** A hash with the field `process:thread`, as Redisson writes it. */
export function redissonLock(redis: Redis, key: string, holder: string): ScriptedLock {
  const run = async (script: string, leaseMs = 0) =>
    (await redis.eval(script, 1, key, holder, leaseMs)) === 1;
  const unlessOwned = `if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end`;
  return {
    acquire: (leaseMs) =>
      run(
        `if redis.call('exists', KEYS[1]) == 0 or redis.call('hexists', KEYS[1], ARGV[1]) == 1 then
           redis.call('hincrby', KEYS[1], ARGV[1], 1)
           return redis.call('pexpire', KEYS[1], ARGV[2])
         end
         redis.call('pttl', KEYS[1])
         return 0`,
        leaseMs,
      ),
    renew: (leaseMs) => run(`${unlessOwned} return redis.call('pexpire', KEYS[1], ARGV[2])`, leaseMs),
    release: () =>
      run(`${unlessOwned} redis.call('hincrby', KEYS[1], ARGV[1], -1) return redis.call('del', KEYS[1])`),
  };
}

/** Ids of processes, in the form that Redisson and BullMQ use. */
export const PROCESSES = {
  ann: 'aaaaaaaa-9152-4c83-822a-67ee2f116a79',
  bob: 'bbbbbbbb-b0bc-46fc-b29d-3072b8afb3ce',
};

export const TOKENS = {
  ann: '046a05d5d0ab46b4b01583470a545b65',
  bob: '6cc38ec55af845359c55af94f27fd90e',
  cat: '9d1f7be2c4a04e0b8f35a6c7d2e81b43',
};
