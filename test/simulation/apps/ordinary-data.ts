import { SECOND } from '../clock.js';
import type { Words } from '../redis/protocol.js';
import { modelScript } from '../redis/script.js';
import type { OrdinaryData } from '../scenario.js';
import type { Data } from './look-alikes.js';

const TTL_MS = '20000';
/** The share of users who leave without a word, so that their key expires. It is low, as that of a lock's losses is. */
const ABANDONED = 0.015;
const USERS = 40;
const SERVER_ID = '7f9c2ba4-e88f-4a1d-9c3b-5d1e6f2a8b40';

/** Counts a login attempt, as rate-limiter-flexible does. */
export const COUNT_ATTEMPT = modelScript(
  `redis.call('set', KEYS[1], '0', 'NX', 'PX', '${TTL_MS}')
   return redis.call('incrby', KEYS[1], '1')`,
  (call, [key = '']) => {
    call('set', key, '0', 'NX', 'PX', TTL_MS);
    return call('incrby', key, '1');
  },
);

/** The commands with which a user creates a key, and the command that removes the key a few seconds later. */
interface Visit {
  readonly begin: readonly Words[];
  readonly end?: Words;
}

/** Users come back under the same key. No prefix says that its keys are data, because that would make it easy. */
function visits(prefix: string, visitOf: (key: string, id: string) => Visit): Data {
  const busy = new WeakMap<object, Set<string>>();
  return {
    prefix,
    everyMs: SECOND,
    use: async (_, { chance, send, pause }) => {
      const key = `${prefix}:${100 + chance.between(1, USERS)}`;
      const keys = busy.get(chance) ?? new Set();
      if (keys.has(key)) return;
      busy.set(chance, keys.add(key));
      const { begin, end = ['DEL', key] } = visitOf(key, chance.uuid());
      for (const words of begin) send(...words);
      await pause(2 * SECOND, 5 * SECOND);
      if (chance.random() < ABANDONED) await pause(22 * SECOND, 40 * SECOND);
      else send(...end);
      keys.delete(key);
    },
  };
}

function expiring(...words: Words): Words[] {
  return [words, ['PEXPIRE', words[1] ?? '', TTL_MS]];
}

export const ORDINARY_DATA: Readonly<Record<OrdinaryData, Data>> = {
  // The field names a server and a socket, and so looks like a holder of node-redisson.
  presence: visits('viewers', (key, socket) => ({
    begin: expiring('HSET', key, `${SERVER_ID}:${socket}`, '1'),
    end: ['HDEL', key, `${SERVER_ID}:${socket}`],
  })),
  baskets: visits('basket', (key, item) => ({
    begin: expiring('HINCRBY', key, `${SERVER_ID}:${item}`, '1'),
  })),
  // The field names a shop and an article, and so looks like a holder of Redisson.
  'baskets-by-number': visits('trolley', (key) => ({
    begin: expiring('HINCRBY', key, `${SERVER_ID}:4711`, '1'),
  })),
  'short-sessions': visits('visit', (key, id) => ({ begin: [['SET', key, id, 'PX', TTL_MS]] })),
  'login-counters': visits('attempts', (key) => ({ begin: [['EVAL', COUNT_ATTEMPT.source, '1', key]] })),
  'running-uploads': visits('uploads', (key) => ({ begin: expiring('INCR', key) })),
  quotas: visits('credits', (key) => ({
    begin: [
      ['SET', key, '2', 'NX', 'PX', TTL_MS],
      ['DECR', key],
    ],
  })),
  spending: visits('spent', (key) => ({ begin: expiring('INCRBYFLOAT', key, '1') })),
  // A fixed window, which always expires.
  'rate-limiters': visits('calls', (key) => ({ begin: expiring('INCR', key), end: ['INCR', key] })),
};
