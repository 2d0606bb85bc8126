// The twin of the one script that serves our client's other lock types.
import { TEXTS } from '../../../lua/texts.js';
import type { Reply, Words } from '../redis/protocol.js';
import { callTime, type ModelScript, modelScript, type ScriptCall } from '../redis/script.js';
import { ACQUIRE, RELEASE, RENEW } from './our-client.js';

/** Covers only readers without a fencing token, who meet no writer and release in time. */
const read: ModelScript['run'] = (call, [key = ''], [operation, token = '', leaseMs = '']) => {
  const nowUs = callTime(call);
  if (operation === 'release') return call('ZREM', key, token) ? `released ${nowUs}` : `expired ${nowUs} - -`;
  call('ZADD', key, String(Math.floor(nowUs / 1000) + Number(leaseMs)), token);
  call('PEXPIRE', key, leaseMs);
  return `granted ${nowUs} - ${(call('ZRANGE', key) as string[]).length / 2}`;
};

/** A fair lock is a plain lock with a queue. Covers only waiters who live, and a queue that is never full. */
const fair: ModelScript['run'] = (call, keys, args) => {
  const [operation, token = '', leaseMs = '', , waiterTimeoutMs = '', , , fenceLife = ''] = args;
  const [key = '', , , queue = ''] = keys;
  if (operation === 'renew') return RENEW.run(call, keys, [token, leaseMs, fenceLife]);
  if (operation === 'release') {
    call('ZREM', queue, token);
    return RELEASE.run(call, keys, [token]);
  }
  if (operation !== 'acquire') throw new Error(`The model of a fair lock lacks ${operation}`);
  const [holder, [first = token]] = [call('GET', key), call('ZRANGE', queue) as Words];
  if (holder === token || (holder === null && first === token)) {
    call('ZREM', queue, token);
    return `${ACQUIRE.run(call, keys, [token, leaseMs])} 1`;
  }
  const refusal = `${callTime(call)} ${Math.max(0, Number(call('PTTL', key)))}`;
  if (waiterTimeoutMs === '0') return `held ${refusal}`;
  return `queued ${refusal} ${waitInQueue(call, queue, token, waiterTimeoutMs)}`;
};

/** Returns the caller's position, its ticket, and the ticket that is next. */
function waitInQueue(call: ScriptCall, queue: string, token: string, timeoutMs: string): Reply {
  const words = call('ZRANGE', queue) as Words;
  const at = words.includes(token) ? words.indexOf(token) : words.length;
  const ticket = words[at + 1] ?? String(Number(words.at(-1) ?? 0) + 1);
  call('ZADD', queue, ticket, token);
  call('PEXPIRE', queue, timeoutMs);
  return `${at / 2 + 1} ${ticket} ${words[1] ?? ticket}`;
}

export const FORMS = modelScript(
  TEXTS['forms/holders'] +
    TEXTS['fence-life'] +
    TEXTS['forms/fence-life'] +
    TEXTS['forms/queue'] +
    TEXTS['forms/operations'],
  (call, keys, args) => (args[1]?.split('.')[1] === 'fair' ? fair : read)(call, keys, args),
);
