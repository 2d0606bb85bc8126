import { sleep } from '../../../exporter/model/sleep.js';
import type { Chance } from '../chance.js';
import { SECOND } from '../clock.js';
import type { Words } from '../redis/protocol.js';
import { modelScript } from '../redis/script.js';
import type { ModelRedis } from '../redis/server.js';
import type { LookAlike } from '../scenario.js';
import { ORDINARY_DATA } from './ordinary-data.js';

const HOST = '10.0.0.6';

interface Request {
  readonly chance: Chance;
  /** Runs a command at once. */
  readonly send: (...words: Words) => void;
  readonly pause: (leastMs: number, mostMs: number) => Promise<void>;
}

/** Data that is written and deleted much as a lock is. */
export interface Data {
  /** The beginning of its keys. */
  readonly prefix: string;
  readonly everyMs: number;
  readonly use: (prefix: string, request: Request) => Promise<void>;
}

/** Changes a number by one, and deletes its key at 0. */
export const COUNT = modelScript(
  `local count = (tonumber(redis.call('GET', KEYS[1])) or 0) + (ARGV[1] == 'up' and 1 or -1)
   if count == 0 then return redis.call('DEL', KEYS[1]) end
   return redis.call('SET', KEYS[1], tostring(count))`,
  (call, [key = ''], [direction]) => {
    const count = Number(call('GET', key)) + (direction === 'up' ? 1 : -1);
    return count === 0 ? call('DEL', key) : call('SET', key, String(count));
  },
);

/** Counts waiting tasks. @param limit a further argument of the script, which looks like a token if it equals the count */
function counter(prefix: string, limit: string): Data {
  return {
    prefix,
    everyMs: 4 * SECOND,
    use: async (_, { chance, send, pause }) => {
      const count = (direction: string) =>
        send('EVAL', COUNT.source, '1', `${prefix}:waiting:total`, direction, limit);
      count('up');
      await (chance.random() < 0.01 ? pause(120 * SECOND, 180 * SECOND) : pause(300, 700));
      count('down');
    },
  };
}

export const LOOK_ALIKES: Readonly<Record<LookAlike, Data>> = {
  // Each request extends the session, and some users log out.
  sessions: {
    prefix: 'session',
    everyMs: 15 * SECOND,
    use: async (prefix, { chance, send, pause }) => {
      const key = `${prefix}:${chance.hex(32)}`;
      send('SET', key, chance.uuid(), 'EX', '300');
      for (let left = chance.between(1, 4); left > 0; left -= 1) {
        await pause(2 * SECOND, 20 * SECOND);
        send('GET', key);
        send('PEXPIRE', key, '300000');
      }
      if (chance.random() < 0.3) send('DEL', key);
    },
  },
  // Most are used once and deleted. Some users come too late.
  'one-time-tokens': {
    prefix: 'confirm',
    everyMs: 8 * SECOND,
    use: async (prefix, { chance, send, pause }) => {
      const key = `${prefix}:${chance.hex(32)}`;
      send('SET', key, chance.uuid(), 'NX', 'EX', '180');
      await (chance.random() < 0.2 ? pause(185 * SECOND, 220 * SECOND) : pause(2 * SECOND, 30 * SECOND));
      send('GET', key);
      send('DEL', key);
    },
  },
  // The key keeps the answer for a repeat. Only a request that fails deletes it.
  'idempotency-keys': {
    prefix: 'idempotency',
    everyMs: 8 * SECOND,
    use: async (prefix, { chance, send, pause }) => {
      const key = `${prefix}:${chance.uuid()}`;
      send('SET', key, chance.uuid(), 'NX', 'EX', '240');
      await pause(100, 1500);
      if (chance.random() < 0.1) send('DEL', key);
      else send('SET', key, `{"status":201,"id":${chance.between(1, 99_999)}}`, 'EX', '240');
    },
  },
  counter: counter('backlog', '50'),
  'counter-with-limit-1': counter('tasks', '1'),
  ...ORDINARY_DATA,
};

/** Starts a service that uses such data, on one connection that stays open. */
export function startLookAlike(name: LookAlike, server: ModelRedis, chance: Chance): void {
  const { prefix, everyMs, use } = LOOK_ALIKES[name];
  const client = server.connect(HOST);
  const request: Request = {
    chance,
    send: (...words) => void server.execute(client, words),
    pause: (leastMs, mostMs) => sleep(server.clock, chance.between(leastMs, mostMs)),
  };
  const next = () => {
    void use(prefix, request);
    server.clock.setTimer(next, chance.gap(everyMs));
  };
  server.clock.setTimer(next, chance.gap(everyMs));
}
