import { HEX_32, UUID } from '../holder-names.js';
import { either, valueLike } from '../holders.js';
import type { Library } from '../library.js';
import { optionalWrite, PLAIN, pairsOf, write } from '../unlock.js';
import { REDISSON, REDISSON_UNLOCK, redissonChannels, redissonHolders } from './redisson.js';

export const JAVA: readonly Library[] = [
  ...REDISSON,
  {
    id: 'shedlock',
    title: 'ShedLock',
    language: 'Java',
    checked: { run: '6.10.0' },
    traced: { checked: 'run', losses: 'likely', failedCalls: 'yes' },
    keys: ['job-lock:*'],
    name: /^job-lock:[^:]*:(?<resource>.+)$/s,
    read: valueLike(new RegExp(`^ADDED:(?<started>[-\\dT:.]+Z)@(?<host>.+?)(?::${UUID})?$`, 's')),
    isDistinct: true,
    staysAfterRelease: true,
    trace: { triesOnce: true, releasesByDelete: true },
    shows: ['host', 'start'],
    expiry: 'lockAtMostFor of the job',
    advice: {
      fix: 'Raise `lockAtMostFor` of the job far above its slowest run.',
    },
    note: 'Because of lockAtLeastFor, an expiry counts only if the key was watched from its grant and never rewritten.',
    unlock: { ...PLAIN, does: 'Deletes the key, also before `lockAtLeastFor` is over.', ranWith: '6.10.0' },
  },
  {
    id: 'spring-integration',
    title: 'Spring Integration RedisLockRegistry',
    language: 'Java',
    checked: { run: '6.5.2' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'unless it retries' },
    keys: [],
    read: valueLike(new RegExp(`^(?<process>${UUID})$`)),
    isTokenReused: true,
    shows: ['process'],
    hasRunId: true,
    expiry: '60 s; renewed every 20 s only with a TaskScheduler',
    advice: {
      logs: { goneOrTaken: ['Lock was released in the store due to expiration'] },
      fix: 'Raise `expireAfter` of the `RedisLockRegistry` above the slowest work, or call its `setRenewalTaskScheduler`.',
      fixIfRenewed:
        'No renewal came in time, so look for a long GC pause or a busy scheduler, and raise `expireAfter` of the `RedisLockRegistry`.',
    },
    note: 'All locks of one registry have the same value.',
    discover: { fits: ({ isTokenReused }) => isTokenReused },
    unlock: {
      does: 'Deletes the key, and announces that on the channel of the registry and on that of the key, for `PUB_SUB_LOCK` of older and newer versions.',
      writes: async ({ key, peek }) => {
        const channels = springChannels(key);
        const listeners = pairsOf(await peek('PUBSUB', 'NUMSUB', ...channels));
        // If a channel has no subscribers, the PUBLISH may fail, so that the Redis user needs no ACL permission for it.
        // It is still sent, because NUMSUB does not count subscribers on other nodes of a cluster.
        const announce = (channel: string) =>
          (Number(listeners.get(channel)) > 0 ? write : optionalWrite)('PUBLISH', channel, key);
        // Always try the key's own channel too. Newer versions subscribe to it by pattern, which NUMSUB does not count.
        const ofKey = channels.map((channel) => optionalWrite('PUBLISH', `${channel}:${key}`, key));
        return [...channels.map(announce), ...ofKey, write('DEL', key)];
      },
      fitsUnknown: async ({ key, type, token, peek }) => {
        if (type !== 'string' || !new RegExp(`^${UUID}$`).test(token)) return false;
        const listeners = pairsOf(await peek('PUBSUB', 'NUMSUB', ...springChannels(key)));
        return [...listeners.values()].some((count) => count !== '0');
      },
      ranWith: '6.5.2 and 6.5.3',
    },
  },
  {
    id: 'lock4j',
    title: 'lock4j',
    language: 'Java',
    checked: { run: '2.2.7' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: ['lock4j:*'],
    hasUniqueNames: true,
    name: /^lock4j:(?<resource>[^#]+)/s,
    read: either(valueLike(new RegExp(`^${HEX_32}$`)), redissonHolders),
    channelsOf: redissonChannels,
    hasRunId: true,
    expiry: '30 s; renewed every 10 s when its expire is -1',
    advice: {
      logs: { goneOrTaken: ['releaseLock fail'] },
      fix: 'Raise `expire` of `@Lock4j` above the slowest work.',
      fixIfRenewed:
        'No renewal came in time, so look for a long GC pause or a lost connection, or set `expire` of `@Lock4j` above the slowest work.',
    },
    unlock: {
      does: 'Deletes the key. With the Redisson executor: as for Redisson.',
      writes: (held) => (held.type === 'hash' ? REDISSON_UNLOCK : PLAIN).writes(held),
      ranWith: '2.2.7',
    },
  },
];

/**
 * Lists the channels that the registry of this key may use. A key is `registry:name`, and both parts may contain
 * colons, so the text before any colon may be the registry.
 */
function springChannels(key: string): string[] {
  return [...key.matchAll(/:/g)].map(({ index }) => `${key.slice(0, index)}-channel`);
}
